package edge

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"suodi/control/lib/probe"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/identity"
	"suodi/edge/answer"
	"suodi/edge/cert"
)

// Config configures an edge; zero means the default.
type Config struct {
	Dir    string // holds all data of the edge; required
	ID     string // names the edge in the fleet; default the name it joined with, or edge-1
	Listen string // address for visitors; default 127.0.0.1:8080
	TLS    string // address for visitors over TLS; empty: none
	Admin  string // address for health, metrics and pprof; default 127.0.0.1:8081
	// Probe is an address for load balancers and monitoring of other machines; it serves
	// health, and metrics to clients with ProbeToken; empty: none.
	Probe, ProbeToken string
	Upstream          []string // feed addresses of control nodes or relays; default 127.0.0.1:7071
	Version           string   // of the program, for display

	// Step is called at the steps of the table and the feed (table.Config and
	// feed.FollowConfig), and its error makes them fail; nil outside of tests.
	Step func(name string) error

	// Join is a join token, which an edge needs once to connect to other machines; the
	// identity it receives is kept in Dir.
	Join string
	// Secret is the cluster's for edges, with which they join without a token; empty: it needs one.
	Secret string

	// Relay is the address at which the edge serves the feed to other edges; empty: none.
	// It must be on this machine unless the edge has joined a cluster.
	Relay string
	// Verifier checks signatures on the feed; nil: the identity that the edge joined with.
	// Without either, upstreams are trusted unverified.
	Verifier feed.Verifier

	// TakeOver replaces the edge that is running with Dir, if there is one, without
	// dropping a visit: see handover.go.
	TakeOver bool

	// PostQuantumOff leaves the post-quantum key exchange out of TLS.
	PostQuantumOff bool
	// Certificates are served over TLS, by the name a client asks for. Other names get the
	// certificates that the cluster ordered.
	Certificates []cert.Pair

	// Console is the API address of a control node on this machine, such as 127.0.0.1:7070 or
	// https://127.0.0.1:7070: TLS connections for the console's name are forwarded there.
	// Empty: they are treated as visits.
	Console string

	// Proxies are the networks that are trusted to report a visitor's address: in
	// X-Forwarded-For, and with ProxyProtocol in a PROXY header that begins each of their
	// connections.
	Proxies       []netip.Prefix
	ProxyProtocol bool

	// PrivateOrigins are the networks beside the public internet in which domains' origins may be.
	PrivateOrigins []netip.Prefix

	// Limits; 0 is none. An address is an IPv4 address or the first 64 bits of an
	// IPv6 address.
	RatePerAddress        float64 // visits per second; bursts of twice as many
	Rate                  float64 // visits per second in total
	ConnectionsPerAddress int     // open at a time, except for Proxies
	Connections           int     // open at a time in total; default four fifths of the file descriptor limit

	// IOUring selects whether connections are served over Linux's io_uring, which needs
	// fewer system calls: auto, the default, where the system supports it; on, or Open
	// fails; off.
	IOUring string

	// GoFilters runs modules of class go. While the garbage collector waits for one of
	// their calls to end, all visits wait.
	GoFilters bool

	// CountryDB is a database in MaxMind's format that maps addresses to countries; it is
	// reloaded when it is replaced. Empty: countries are unknown.
	CountryDB string

	AccessLog    string // file for one line per visit; "-": standard output; empty: none
	AccessSample int    // log one visit in this many; default 1
	AccessFormat string // AccessJSON, which is the default, or AccessCombined
	// AccessAddresses logs visitors' whole addresses; by default only their networks are.
	AccessAddresses bool

	// Clicks are visits that are counted and reported to the control plane. ClickBytes is
	// the most disk space they may take; default 1 GiB. Visits from Uncounted networks are
	// left out.
	ClicksOff  bool
	ClickBytes int64
	Uncounted  []netip.Prefix
	// SharedMemory is a folder in memory that outlives the process, where clicks and sales wait for the disk. Empty: a
	// killed process loses the clicks of its last fifth of a second, and what has waited for a hung disk.
	SharedMemory string

	ReadTimeout  time.Duration // for a whole request; default 10 s
	WriteTimeout time.Duration // for a whole response; default 10 s
	IdleTimeout  time.Duration // between requests of a connection; default 75 s
	DrainDelay   time.Duration // from failing /readyz until connections are no longer accepted; see Drain
	DrainTimeout time.Duration // for requests in flight at shutdown; default 15 s
	LeaseWait    time.Duration // the most a visit to a link with a quota waits for the control plane; default 200 ms

	Logger *slog.Logger // nil discards
}

func (c Config) withDefaults() Config {
	if c.Listen == "" {
		c.Listen = "127.0.0.1:8080"
	}
	if c.Admin == "" {
		c.Admin = "127.0.0.1:8081"
	}
	if len(c.Upstream) == 0 {
		c.Upstream = []string{"127.0.0.1:7071"}
	}
	if c.Version == "" {
		c.Version = "dev"
	}
	if c.IOUring == "" {
		c.IOUring = IOUringAuto
	}
	for d, value := range map[*time.Duration]time.Duration{
		&c.ReadTimeout: 10 * time.Second, &c.WriteTimeout: 10 * time.Second,
		&c.IdleTimeout: 75 * time.Second, &c.DrainTimeout: 15 * time.Second, &c.LeaseWait: answer.DefaultLeaseWait,
	} {
		if *d == 0 {
			*d = value
		}
	}
	if c.Connections == 0 {
		c.Connections = maxConnections()
	}
	if c.AccessSample == 0 {
		c.AccessSample = 1
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c
}

// Check reports the configuration errors that Open would, without opening anything.
func (c Config) Check() error { return c.withDefaults().validate() }

func (c Config) validate() error {
	if c.Dir == "" {
		return errors.New("data directory: must be set")
	}
	if len(c.ID) > 128 {
		return errors.New("id: must be at most 128 bytes long")
	}
	if err := feed.CheckLoopback(c.Admin); err != nil {
		return fmt.Errorf("admin address: %w", err)
	}
	if err := probe.Check(c.Probe, c.ProbeToken); err != nil {
		return err
	}
	if err := identity.CheckSecret(c.Secret); err != nil && c.Secret != "" {
		return fmt.Errorf("cluster-secret: %w", err)
	}
	if c.TLS == "" && len(c.Certificates) > 0 {
		return errors.New("certificates: only used over TLS; specify a TLS address, too")
	}
	if c.Console != "" {
		if _, _, err := parseConsole(c.Console); err != nil {
			return err
		}
		if c.TLS == "" {
			return errors.New("console: only available over TLS; specify a TLS address, too")
		}
	}
	if c.IOUring != IOUringAuto && c.IOUring != IOUringOn && c.IOUring != IOUringOff {
		return fmt.Errorf("io_uring: %q: must be auto, on or off", c.IOUring)
	}
	if c.AccessFormat != "" && c.AccessFormat != AccessJSON && c.AccessFormat != AccessCombined {
		return fmt.Errorf("access-format: %q: must be json or combined", c.AccessFormat)
	}
	if c.IdleTimeout < 0 {
		return fmt.Errorf("idle-timeout: %s: must be positive, or 0 for the default", c.IdleTimeout)
	}
	if c.ProxyProtocol && len(c.Proxies) == 0 {
		return errors.New("PROXY protocol: specify the proxies that use it")
	}
	if c.RatePerAddress < 0 || c.Rate < 0 || c.ConnectionsPerAddress < 0 || c.Connections < 0 || c.AccessSample < 0 {
		return errors.New("rates, connections and samples: must be positive, or 0 for no limit")
	}
	for _, a := range []struct{ name, address string }{{"listen", c.Listen}, {"probe", c.Probe}, {"tls", c.TLS}, {"relay", c.Relay}} {
		if _, _, err := net.SplitHostPort(a.address); err != nil && a.address != "" {
			return fmt.Errorf("%s: %q: must be an address and a port, such as 127.0.0.1:8080 or :80", a.name, a.address)
		}
	}
	for _, upstream := range c.Upstream {
		if _, _, err := net.SplitHostPort(upstream); err != nil {
			return fmt.Errorf("upstream: %q: must be host:port", upstream)
		}
	}
	return nil
}
