package command

import (
	"sync"

	"suodi/control/cli/output"
	"suodi/control/lib/buildinfo"
)

// Line is the command line being run.
type Line struct {
	output.Printer
	Abort <-chan struct{} // closed: stop at once; nil: never
	// Labels maps fields of requests, such as body.url, to their names on the
	// command line.
	Labels map[string]string
	// Language is that of texts from the control plane; default: English.
	Language string

	addr, token string // --addr, --token
	Key         string // --idempotency-key
	keys        sync.Mutex
	changes     int    // number of changes that got a key
	ca          string // --ca

	toldOfWorkers sync.Once
}

// Version is the program's version.
func Version() string { return buildinfo.Version() }
