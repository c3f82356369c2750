package edge

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
	"suodi/edge/limit"
	"suodi/edge/site"
)

// maxSiteHead is how many bytes of request line and headers a site takes: it has more cookies than short links do.
const maxSiteHead = 64 << 10

// siteDoor is the door for domains with an origin. It is net/http's server, which streams bodies and speaks HTTP/2. It
// has no socket of its own: sortedConn hands it connections, on which it then answers for all domains.
type siteDoor struct {
	server   *Server
	http     http.Server
	listener handedListener
	abort    context.CancelFunc // ends all requests, also those that net/http has let go of, such as WebSockets
	running  sync.WaitGroup

	taken atomic.Uint64 // connections so far
	open  atomic.Int64  // connections
	fresh atomic.Int64  // connections that came with a request which has not reached the handler yet

	// Transfers outlive the edge's links and filters. Visits hold the lock for reading while they use these.
	answering sync.RWMutex
	isStopped bool
}

type siteConnKey struct{}

func (s *Server) newSiteDoor() *siteDoor {
	ctx, abort := context.WithCancel(context.Background())
	door := &siteDoor{
		server:   s,
		listener: handedListener{conns: make(chan net.Conn), closed: make(chan struct{})},
		abort:    abort,
	}
	protocols := &http.Protocols{}
	protocols.SetHTTP1(true)
	protocols.SetUnencryptedHTTP2(true) // it is decrypted already
	http2 := &http.HTTP2Config{
		WriteByteTimeout:              site.DefaultVisitorTimeout,
		MaxReceiveBufferPerConnection: site.UploadWindow,
	}
	door.http = http.Server{
		Handler:                      door,
		Protocols:                    protocols,
		HTTP2:                        http2,
		ReadHeaderTimeout:            s.config.ReadTimeout,
		IdleTimeout:                  s.config.IdleTimeout,
		MaxHeaderBytes:               maxSiteHead,
		DisableGeneralOptionsHandler: true,
		ErrorLog:                     slog.NewLogLogger(s.config.Logger.Handler(), slog.LevelDebug),
		BaseContext:                  func(net.Listener) context.Context { return ctx },
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, siteConnKey{}, conn)
		},
	}
	return door
}

// offersHTTP2 reports whether the name in a handshake is a site's. For redirects HTTP/2 only costs.
func (s *Server) offersHTTP2(name string) bool {
	routing := s.settings.Routing.Load()
	if name == "" && routing.HasSites() { // the client asks by address
		name = routing.DefaultDomain()
	}
	return routing.IsSite([]byte(name)) && !s.isConsole(name)
}

// isConsole reports whether the edge forwards a host to the console.
func (s *Server) isConsole(host string) bool {
	if s.console == nil {
		return false
	}
	name, _, _ := strings.Cut(host, ":")
	return s.replica.ConsoleNames()[strings.ToLower(name)]
}

// start serves the connections that the door is handed.
func (d *siteDoor) start() {
	d.running.Go(func() { _ = d.http.Serve(&d.listener) }) // it always returns ErrServerClosed
}

// take serves a connection from now on.
func (d *siteDoor) take(conn *siteConn) {
	conn.door = d
	conn.affinity = d.taken.Add(1)
	conn.settle = func() {}
	if len(conn.unread) > 0 {
		d.fresh.Add(1)
		conn.settle = sync.OnceFunc(func() { d.fresh.Add(-1) })
	}
	d.open.Add(1)
	if conn.detach() != nil || conn.SetDeadline(time.Time{}) != nil {
		_ = conn.Close() // the visitor has gone
		return
	}
	conn.limitUnsent()
	select {
	case d.listener.conns <- conn:
	case <-d.listener.closed:
		_ = conn.Close() // the edge is stopping
	}
}

// stop lets connections end after their current requests, and waits for that until ctx ends. Afterwards no visit is
// answered, but transfers go on.
func (d *siteDoor) stop(ctx context.Context) {
	awaitZero(ctx, &d.fresh) // net/http drops a request that it reads after a shutdown has begun
	_ = d.http.Shutdown(ctx) // what does not end in time is left to close
	_ = d.listener.Close()   // it cannot fail
	d.awaitClosed(ctx)
	d.answering.Lock()
	defer d.answering.Unlock()
	d.isStopped = true
}

// awaitClosed returns when all connections are closed, or ctx ends.
func (d *siteDoor) awaitClosed(ctx context.Context) { awaitZero(ctx, &d.open) }

func awaitZero(ctx context.Context, count *atomic.Int64) {
	for count.Load() > 0 && ctx.Err() == nil {
		repeat.Sleep(ctx, 20*time.Millisecond)
	}
}

// close ends the transfers that are left.
func (d *siteDoor) close() {
	d.abort()
	_ = d.http.Close() // its only listener cannot fail
	d.running.Wait()
}

// ServeHTTP answers one request, or passes it to its origin.
func (d *siteDoor) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	conn := r.Context().Value(siteConnKey{}).(*siteConn)
	conn.settle()
	conn.identified.Do(func() { conn.caller.IsShared = d.server.isProxy(limit.AddressOf(conn.RemoteAddr())) })
	visit := &siteVisit{door: d, conn: conn, writer: w, received: r}
	if d.server.isConsole(r.Host) && r.ProtoMajor == 2 { // browsers reuse a connection for all names of its certificate
		visit.refuse(http.StatusMisdirectedRequest)
		return
	}
	visit.readHead(conn)
	if r.ContentLength != 0 && !d.server.settings.Routing.Load().IsSite(visit.request.Host) && !visit.readShortBody() {
		return
	}
	if !d.whileAnswering(func() { d.server.answerer.Answer(&visit.request, &visit.response) }) {
		visit.refuse(http.StatusServiceUnavailable)
		return
	}
	if visit.response.Passage.Site == nil {
		visit.send(&visit.response)
		return
	}
	d.server.origins.Pass(w, r, visit)
}

// whileAnswering calls a function that uses links and filters, unless the door has stopped.
func (d *siteDoor) whileAnswering(use func()) (called bool) {
	d.answering.RLock()
	defer d.answering.RUnlock()
	if !d.isStopped {
		use()
	}
	return !d.isStopped
}
