package load

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"
)

// Config describes a load; zero means the default.
type Config struct {
	Address string // host:port; required
	Host    string // for the Host header and for TLS; default Address
	TLS     *TLS   // nil: plain connections

	// Fresh opens a connection for every visit, as most visitors do; else
	// connections are kept.
	Fresh       bool
	Connections int // maximum at a time; default 64
	// Rate is the visits a second of an open loop; 0: a closed loop.
	Rate float64
	// Stages change the rate from Rate on, and replace Duration.
	Stages   Stages
	Warmup   time.Duration // not counted; default 0
	Duration time.Duration // default 10 s
	Timeout  time.Duration // of a visit, and of the run while the server answers nothing; default 1 min
	Workers  int           // loops for plain connections, one core each; default 1
	Epoll    bool          // use epoll even if io_uring is available

	// Replay has the visits and their times, in place of Links, Agents, Statuses, Rate, Warmup and Duration. With
	// KeepsHosts, those that name a host are sent with it.
	Replay     *Replay
	KeepsHosts bool

	// Headers are lines that are sent with each visit. They replace those of the same name.
	Headers []string

	Links  *Links  // required without Replay
	Agents *Agents // default DefaultAgents
	// Statuses are the accepted statuses; default 301, 302, 303, 307 and 308. An
	// answer with a 3xx status also needs the right Location.
	Statuses []int
	Seed     uint64 // for choosing links and agents; default 1

	// Progress is called several times a second, from one goroutine; nil: not at all.
	Progress func(Progress)
}

// TLS configures TLS connections. They use TLS 1.3 and ALPN http/1.1, with the key shares of a browser:
// X25519MLKEM768 and X25519.
type TLS struct {
	// Resume is the share of connections that resume a session, 0 to 1.
	Resume float64
	// Sessions has the tickets of all connections; nil: each keeps its own, so that its first visit resumes nothing.
	Sessions tls.ClientSessionCache
	// IsClassic offers X25519 alone.
	IsClassic bool
	// Verifies checks the certificate, which costs the generator time, against Roots or else the system's.
	Verifies bool
	Roots    *x509.CertPool
}

// config returns that of a connection to a host that resumes no session.
func (t *TLS) config(host string) *tls.Config {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	groups := []tls.CurveID{tls.X25519MLKEM768, tls.X25519}
	if t.IsClassic {
		groups = groups[1:]
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, CurvePreferences: groups, NextProtos: []string{"http/1.1"}, ServerName: host,
		InsecureSkipVerify: !t.Verifies, RootCAs: t.Roots, ClientSessionCache: firstVisit{},
	}
}

// firstVisit are the sessions of a browser that has none yet. It asks for a ticket, which costs the server time.
type firstVisit struct{}

// Get implements tls.ClientSessionCache.
func (firstVisit) Get(string) (*tls.ClientSessionState, bool) { return nil, false }

// Put implements tls.ClientSessionCache.
func (firstVisit) Put(string, *tls.ClientSessionState) {}

func (c Config) withDefaults() Config {
	if c.Host == "" {
		c.Host = c.Address
	}
	if c.Connections == 0 {
		c.Connections = 64
	}
	if len(c.Stages) > 0 {
		c.Duration = c.Stages.Duration()
	} else if c.Replay != nil {
		c.Warmup, c.Duration = 0, c.Replay.Duration()
	} else if c.Duration == 0 {
		c.Duration = 10 * time.Second
	}
	if c.Timeout == 0 {
		c.Timeout = time.Minute
	}
	if c.Workers == 0 {
		c.Workers = 1
	}
	if c.Agents == nil {
		c.Agents = DefaultAgents()
	}
	if c.Statuses == nil {
		c.Statuses = []int{301, 302, 303, 307, 308}
	}
	if c.Seed == 0 {
		c.Seed = 1
	}
	if c.Progress == nil {
		c.Progress = func(Progress) {}
	}
	return c
}

func (c Config) validate() error {
	if _, _, err := net.SplitHostPort(c.Address); err != nil {
		return fmt.Errorf("address %q: must be host:port", c.Address)
	}
	if strings.ContainsFunc(c.Host, func(r rune) bool { return r <= ' ' || r >= 0x7f }) {
		return fmt.Errorf("host %q: must be an ASCII name", c.Host)
	}
	switch {
	case c.Links == nil && c.Replay == nil:
		return errors.New("links: must contain at least one")
	case c.Connections < 1 || c.Connections > 65_536:
		return fmt.Errorf("connections: must be from 1 to 65536, not %d", c.Connections)
	case c.Workers < 1 || c.Workers > c.Connections:
		return fmt.Errorf("workers: must be from 1 to the number of connections, %d, not %d", c.Connections, c.Workers)
	case !(c.Rate >= 0 && c.Rate <= maxRate):
		return fmt.Errorf("rate: must be from 0 (closed loop) to 10,000,000, not %v", c.Rate)
	case c.Duration < minDuration:
		return fmt.Errorf("duration: must be at least %v, not %v", minDuration, c.Duration)
	case c.Warmup < 0:
		return fmt.Errorf("warm-up: must be at least 0, not %v", c.Warmup)
	case c.Timeout < 10*time.Millisecond:
		return fmt.Errorf("timeout: must be at least 10ms, not %v", c.Timeout)
	case c.TLS != nil && !(c.TLS.Resume >= 0 && c.TLS.Resume <= 1):
		return fmt.Errorf("resume: must be a share from 0 to 1, not %v", c.TLS.Resume)
	case c.TLS != nil && !c.Fresh && c.TLS.Resume > 0:
		return errors.New("resume: only new connections can resume a session")
	}
	return CheckHeaders(c.Headers)
}

// CheckHeaders checks lines for Config.Headers.
func CheckHeaders(lines []string) error {
	for _, line := range lines {
		name, value, hasColon := strings.Cut(line, ":")
		if !hasColon || !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
			return fmt.Errorf("header %q: must be one line such as 'Referer: https://example.org/'", line)
		}
	}
	return nil
}

// meanRate returns the visits per second of an open loop; 0: the loop is closed.
func (c Config) meanRate() float64 {
	switch {
	case c.Replay != nil:
		return float64(c.Replay.Len()) / c.Duration.Seconds()
	case len(c.Stages) > 0:
		return c.Stages.visits(c.Rate) / c.Duration.Seconds()
	}
	return c.Rate
}

// usesLoops reports whether workers drive the connections. Otherwise each has a goroutine.
func (c Config) usesLoops() bool { return loopSupported && c.TLS == nil && c.Replay == nil }

const minDuration = 100 * time.Millisecond

// interval is the length of the intervals that have figures of their own.
func (c Config) interval() time.Duration {
	return min(max(c.Duration/100, 100*time.Millisecond), time.Second)
}

// Scenario describes the load in words.
func (c Config) Scenario() string {
	c = c.withDefaults()
	var parts []string
	switch {
	case c.TLS != nil && c.Fresh:
		parts = append(parts, "a new TLS 1.3 connection per visit")
		if c.TLS.Resume > 0 {
			parts = append(parts, fmt.Sprintf("%g%% resumed", 100*c.TLS.Resume))
		}
	case c.TLS != nil:
		parts = append(parts, "kept TLS 1.3 connections")
	case c.Fresh:
		parts = append(parts, "a new plain connection per visit")
	default:
		parts = append(parts, "kept plain connections")
	}
	parts = append(parts, fmt.Sprintf("at most %d at a time", c.Connections))
	if c.TLS != nil && !c.TLS.IsClassic { // Reports that do not say so had X25519 alone.
		parts = append(parts, "browsers' key shares")
	}
	switch {
	case c.Replay != nil:
		parts = append(parts, fmt.Sprintf("%d requests of a log in %.1f s", c.Replay.Len(), c.Duration.Seconds()))
	case len(c.Stages) > 0:
		parts = append(parts, fmt.Sprintf("open loop from %g per second in stages %v", c.Rate, c.Stages))
	case c.Rate > 0:
		parts = append(parts, fmt.Sprintf("open loop at %g per second", c.Rate))
	default:
		parts = append(parts, "closed loop")
	}
	if c.Links != nil {
		parts = append(parts, fmt.Sprintf("%d links", c.Links.Len()))
	}
	return strings.Join(parts, ", ")
}
