package peer

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"

	"suodi/bench/load"
)

// Host is the domain in visits' Host headers.
const Host = "go.example"

// Location is the beginning of every link's destination; its slug follows. Destinations
// have about a hundred bytes.
const Location = "https://www.example.org/campaigns/2026/spring/landing-page?utm_source=short&utm_medium=link&id="

// Guard is the platform in every link's guard set. No default user agent has it.
const Guard = "dingtalk"

// Setup is the configuration of a server.
type Setup struct {
	Dir    string // for the server's files
	Plain  string // loopback address for plain connections
	Secure string // loopback address for TLS; "": none
	Admin  string // loopback address for an edge's metrics and profiles; "": the edge chooses
	// Upstream is the feed from which an edge gets its links, with destinations as ready
	// checks them; "": its table is filled.
	Upstream string
	Origin   string // host and port of the server that gets what is not a link; "": that is not found
	Links    uint64 // number of links, with load.AppendSlug's slugs
	Cert     string // file: certificate chain and key in PEM
	Key      string // file: only the key
	Chain    string // file: only the certificate chain
	Program  string // path

	// These connect a worker and the edge that supplies it.
	workerToken, supplierAddress string
}

// Server is a kind of server.
type Server struct {
	Name string
	// Most is the maximum number of links; 0: no limit.
	Most uint64
	// Constant says that it answers every visit with the same Location.
	Constant bool
	// Passes says that it can be set up with an origin.
	Passes bool
	// WayOut says how to install it.
	WayOut string
	// Note is a remark for reports.
	Note string
	// versionFlag makes its program print its version; "": it is this program.
	versionFlag string
	// supplier runs beside it, with the same links; nil: none.
	supplier *Server
	// find returns the program to run.
	find func() (string, error)
	// prepare writes the server's files and returns its arguments.
	prepare func(Setup) (args []string, err error)
}

// All returns all servers, ours first. Self is the path of this program, which is also the
// bare fasthttp handler.
func All(self string) []Server {
	return []Server{suodi(self), nginx(self), haproxy(), caddy(), workerd(), bare(self), suodiWorker(self)}
}

// Find returns the program of the server; an error when it is not installed.
func (s Server) Find() (string, error) { return s.find() }

// Given returns how many of count links the server gets.
func (s Server) Given(count uint64) uint64 {
	if s.Most > 0 {
		return min(count, s.Most)
	}
	return count
}

// inPath returns a function that finds the first installed program of several.
func inPath(names ...string) func() (string, error) {
	return func() (string, error) {
		for _, name := range names {
			if path, err := exec.LookPath(name); err == nil {
				return filepath.Abs(path)
			}
		}
		return "", errors.New("not installed")
	}
}

// visitLinks calls yield with the path and the destination of each link.
func visitLinks(count uint64, yield func(path, location string) error) error {
	path, location := []byte("/"), []byte(Location)
	for n := range count {
		path, location = load.AppendSlug(path[:1], n), load.AppendSlug(location[:len(Location)], n)
		if err := yield(string(path), string(location)); err != nil {
			return err
		}
	}
	return nil
}

var errNotReady = errors.New("wrong answer")

func notReady(format string, args ...any) error {
	return fmt.Errorf("%w: "+format, append([]any{errNotReady}, args...)...)
}
