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
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
	"suodi/edge/cert"
	"suodi/edge/clicks"
	"suodi/edge/limit"
	"suodi/edge/page"
	"suodi/edge/sales"
	"suodi/edge/table"
	"suodi/wasm"
	"suodi/wasm/visit"
)

// Limits of a request. Larger ones are answered with 431, 414 and 413.
const (
	maxHead = 16 << 10 // bytes of request line and headers
	maxURI  = 8 << 10  // bytes of the request target
	maxBody = 4 << 10  // bytes; following a link needs no body
	maxPost = 64 << 10 // bytes of a POST, which clients repeat at the target of a link with status 307 or 308
)

// linkTable is the part of the link table that visits use.
type linkTable interface {
	// Lookup returns the record of a flat link key; nil when this program cannot serve
	// the link. It neither waits nor allocates.
	Lookup(key []byte) (record link.Record, found bool)
	// Complete reports whether the table has every change that it once had. If not, it finds no link.
	Complete() bool
}

// Server is one edge.
type Server struct {
	config     Config
	table      *table.Table
	links      linkTable // the table, for visits
	host       *wasm.Host
	classifier *visit.Classifier
	pages      *page.Set
	routing    atomic.Pointer[routingSnapshot] // nil until there is a default domain
	blocked    atomic.Pointer[safety.Set]      // nil: nothing is blocked
	lists      atomic.Pointer[list.Sets]
	clock      clusterClock
	keys       atomic.Pointer[keys] // of the fleet; nil until its secret is known
	country    *country.Database
	zones      link.Zones // of routes
	passwords  *passwords
	orders     orderLimits
	samples    samples
	traced     chan struct{} // holds one for each visit that is being explained
	visits     []visitState  // one per slot
	replica    *replica
	leases     *leases
	clicks     *clicks.Recorder // nil: clicks are not counted
	sales      *sales.Queue
	customers  [1024]atomic.Uint64 // hashes of their last visits
	collector  feed.ClickSender    // of the upstream
	visitors   *visitorKeys
	codes      codes // of groups
	metrics    *metrics
	registry   *prometheus.Registry

	rates       rates
	connections *limit.Connections
	log         *accessLog  // nil: no access log
	certs       *cert.Store // nil: no TLS
	challenges  atomic.Pointer[challenges]
	consoles    atomic.Pointer[map[string]bool] // names of the console
	hiding      atomic.Pointer[netip.Addr]      // a proxy that hides visitors; nil: none was seen
	console     *consoleProxy                   // nil: not configured
	identity    *identity.Keys                  // nil: not joined; upstreams must be on this machine

	http      *fasthttp.Server
	admin     *http.Server
	adminOpen atomic.Int64 // its connections
	listen    listeners
	ring      ringServing
	handover  *net.UnixListener
	handed    chan struct{} // closed when another process has taken over
	follower  follower
	relay     *relay // nil: not a relay
	probe     *probe.Server

	draining atomic.Bool
	leaving  atomic.Bool // another process answers new connections: see linger
	stopping atomic.Bool // each response closes its connection
	owned    sync.WaitGroup
	closing  context.Context // done when the edge is closed
	cancel   context.CancelFunc
	failed   chan error
	close    sync.Once
	closeErr error
}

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

// now returns the cluster's time.
func (s *Server) now() time.Time {
	return s.clock.now()
}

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
	s.close.Do(func() {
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
			s.replica.filterInstaller.wait()
			s.replica.listInstaller.wait()
		}
		if s.table != nil {
			errs = append(errs, s.table.Close())
		}
		if s.host != nil {
			errs = append(errs, s.host.Close())
		}
		s.closeErr = errors.Join(errs...)
	})
	return s.closeErr
}
