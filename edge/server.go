package edge

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/valyala/fasthttp"

	"suodi/control/lib/country"
	"suodi/control/lib/probe"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/identity"
	"suodi/edge/answer"
	"suodi/edge/cert"
	"suodi/edge/clicks"
	"suodi/edge/lease"
	"suodi/edge/limit"
	"suodi/edge/missing"
	"suodi/edge/replica"
	"suodi/edge/sales"
	"suodi/edge/site"
	"suodi/edge/supply"
	"suodi/edge/table"
	"suodi/wasm"
	"suodi/wasm/visit"
)

// Server is one edge.
type Server struct {
	config   Config
	identity *identity.Keys // nil: not joined; upstreams must be on this machine
	// identityErr says why its identity cannot be used. It then serves what it has, and follows no feed.
	identityErr error

	// The cluster's data, which the replica keeps up to date.
	replica     *replica.Replica
	table       *table.Table
	settings    answer.Settings
	host        *wasm.Host
	classifier  *visit.Classifier
	clock       replica.Clock
	installStep func(name string) // is replica.Config.Step
	certs       *cert.Store       // nil: no TLS

	// What answers visits, and what they use and leave behind.
	answerer  *answer.Answerer
	exchanges sync.Pool // of *exchange
	country   *country.Database
	leases    *lease.Leases
	clicks    *clicks.Recorder // nil: clicks are off, and none are left to send
	sales     *sales.Queue
	missing   *missing.Tally
	supply    *supply.Supply
	log       *accessLog // nil: no access log
	disk      diskWatch
	metrics   *metrics
	registry  *prometheus.Registry

	// The connection to the control plane.
	follower   follower
	reporter   *reporter
	feedLeases feed.Leases
	lender     lease.Lender // is feedLeases, except in tests
	collector  feed.ClickSender

	// What the edge serves.
	http        *fasthttp.Server
	sites       *siteDoor
	origins     *site.Proxy
	siteConfig  site.Config // is empty, except in tests
	connections *limit.Connections
	listen      listeners
	ring        ringServing
	admin       *http.Server
	adminOpen   atomic.Int64  // its connections
	console     *consoleProxy // nil: not configured
	relay       *relay        // nil: not a relay
	probe       *probe.Server
	handover    *net.UnixListener

	// Its lifetime.
	draining atomic.Bool
	leaving  atomic.Bool   // another process answers new connections: see linger
	stopping atomic.Bool   // each response closes its connection
	handed   chan struct{} // closed when another process has taken over
	owned    sync.WaitGroup
	cancel   context.CancelFunc // ends the owned goroutines
	failed   chan error
	released sync.Once
	closeErr error
}

// isProxy reports whether an address is that of a trusted proxy.
func (s *Server) isProxy(address netip.Addr) bool { return contains(s.config.Proxies, address) }

// Failed receives errors after which the edge cannot continue; it should then be
// closed.
func (s *Server) Failed() <-chan error { return s.failed }

// HandedOver is closed when another process has taken over the addresses and the
// data; the edge should then be closed.
func (s *Server) HandedOver() <-chan struct{} { return s.handed }

// Reload reloads certificates and reopens the access log, which may have been rotated.
func (s *Server) Reload() error {
	var errs []error
	if s.certs != nil {
		errs = append(errs, s.certs.Reload())
	}
	if s.log != nil {
		errs = append(errs, s.log.reopen())
	}
	return errors.Join(errs...)
}

// Address is the address for visitors.
func (s *Server) Address() string { return s.listen.edge.Addr().String() }

// TLSAddress is the address for visitors over TLS; empty without TLS.
func (s *Server) TLSAddress() string {
	if s.listen.tls == nil {
		return ""
	}
	return s.listen.tls.Addr().String()
}

// AdminAddress is the address for health and metrics.
func (s *Server) AdminAddress() string { return s.listen.admin.Addr().String() }

// Drain makes /readyz answer 503, so that load balancers stop sending visits, and
// returns after the configured DrainDelay. Visits are answered in the meantime.
func (s *Server) Drain() {
	s.draining.Store(true)
	select {
	case <-time.After(s.config.DrainDelay):
	case <-s.handed: // another process answers visits
	case err := <-s.failed: // the edge does not answer anymore
		s.failed <- err
	}
}

// Close stops accepting visits, lets those in flight finish and releases all
// resources. It is idempotent.
func (s *Server) Close() error {
	s.release()
	if s.sites != nil {
		s.sites.close()
	}
	if s.origins != nil {
		s.origins.Close()
	}
	return s.closeErr
}

// maxRetirement is how long an edge that has been replaced goes on with downloads and WebSockets.
const maxRetirement = time.Hour

// Retire is Close for an edge that has handed over. What is on its way between visitors and origins, such as downloads
// and WebSockets, goes on until it ends, ctx ends or an hour has passed. Everything else is released before.
func (s *Server) Retire(ctx context.Context) error {
	s.release()
	if open := s.sites.open.Load(); open > 0 {
		s.config.Logger.Info("waiting for transfers from origins to end", "connections", open, "at_most", maxRetirement)
	}
	ctx, cancel := context.WithTimeout(ctx, maxRetirement)
	defer cancel()
	s.sites.awaitClosed(ctx)
	return s.Close()
}

// release ends everything but the transfers between visitors and origins.
func (s *Server) release() {
	s.released.Do(func() {
		var errs []error
		if s.console != nil {
			s.console.leave()
		}
		s.linger()
		s.draining.Store(true)
		ctx, cancel := context.WithTimeout(context.Background(), s.config.DrainTimeout)
		defer cancel()
		if s.console != nil { // leave the rest of the time to visits
			most, cancel := context.WithTimeout(ctx, s.config.DrainTimeout/2)
			defer cancel()
			s.owned.Go(func() { s.console.close(most) })
		}
		s.stopping.Store(true)
		if s.http != nil {
			errs = append(errs, s.http.ShutdownWithContext(ctx), s.admin.Shutdown(ctx))
		}
		if s.sites != nil { // only now: fasthttp hands it connections
			s.sites.stop(ctx)
		}
		// A shutdown before Serve has its listener would leave it open.
		errs = append(errs, s.listen.close(), s.ring.close(), s.probe.Close())
		if s.handover != nil {
			errs = append(errs, s.handover.Close())
		}
		s.cancel()
		s.owned.Wait() // a failed handover may have restarted the follower
		if s.clicks != nil {
			errs = append(errs, s.clicks.Close())
		}
		s.relay.stop()
		s.stopFollowing()
		if s.replica != nil {
			s.replica.Close()
		}
		if s.table != nil {
			errs = append(errs, s.table.Close())
		}
		if s.host != nil {
			errs = append(errs, s.host.Close())
		}
		s.closeErr = errors.Join(errs...)
	})
}
