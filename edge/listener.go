package edge

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/pires/go-proxyproto"

	"suodi/edge/answer"
	"suodi/edge/limit"
	"suodi/edge/wire"
	"suodi/edge/wire/ring"
	"suodi/edge/wire/secured"
)

// listeners are an edge's listening sockets.
type listeners struct {
	edge, tls, admin net.Listener // tls may be nil
}

// open listens at the configured addresses, except those that another process has handed over.
func (l *listeners) open(config Config) error {
	for _, open := range []struct {
		to            *net.Listener
		what, address string
	}{
		{&l.edge, "edge", config.Listen}, {&l.tls, "TLS", config.TLS}, {&l.admin, "admin", config.Admin},
	} {
		if *open.to != nil && !sameAddress((*open.to).Addr(), open.address) {
			// The configuration has changed: the old process answers or refuses the connections
			// queued at the old address.
			if err := (*open.to).Close(); err != nil {
				return err
			}
			*open.to = nil
		}
		if *open.to != nil || open.address == "" {
			continue
		}
		l, err := wire.Listen(context.Background(), open.address)
		if err != nil {
			return fmt.Errorf("%s address: %w", open.what, err)
		}
		*open.to = l
	}
	return nil
}

// sameAddress reports whether a socket listens at an address, whose port may be 0 for any.
func sameAddress(has net.Addr, wanted string) bool {
	want, err := net.ResolveTCPAddr("tcp", wanted)
	got, ok := has.(*net.TCPAddr)
	if err != nil || !ok || wanted == "" {
		return false
	}
	anywhere := len(want.IP) == 0 || want.IP.IsUnspecified()
	sameIP := want.IP.Equal(got.IP) || anywhere && got.IP.IsUnspecified()
	return sameIP && (want.Port == 0 || want.Port == got.Port)
}

// linger lets visitors move to the process that has taken over: it accepts new connections, and
// each response on an old one closes it, so that no request is sent on a connection that is
// being closed. After a third of DrainTimeout, idle connections are closed, too.
func (s *Server) linger() {
	select {
	case <-s.handed:
	default:
		return
	}
	s.leaving.Store(true)
	for _, l := range []net.Listener{s.listen.edge, s.listen.tls, s.listen.admin} {
		if tcp, ok := l.(*net.TCPListener); ok {
			_ = tcp.SetDeadline(time.Unix(1, 0)) // cannot fail on an open socket
		}
	}
	end := time.Now().Add(s.config.DrainTimeout / 3)
	ctx, cancel := context.WithDeadline(context.Background(), end)
	defer cancel()
	s.ring.stop(ctx)
	s.admin.SetKeepAlivesEnabled(false)
	if err := s.leases.ReturnAll(ctx); err != nil {
		s.config.Logger.Warn("cannot return leases, their unused visits count as spent", "error", err)
	}
	for open := true; open && time.Now().Before(end); {
		time.Sleep(20 * time.Millisecond) // also the first time: a connection accepted just now is not counted yet
		open = s.connections.Open() > 0 || s.adminOpen.Load() > 0
	}
}

// close closes the sockets that are still open.
func (l *listeners) close() error {
	var errs []error
	for _, one := range []net.Listener{l.edge, l.tls, l.admin} {
		if one == nil {
			continue
		}
		if err := one.Close(); !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// visitListeners returns the listeners for visits: limited, with addresses from PROXY headers,
// decrypted.
func (s *Server) visitListeners() []net.Listener {
	var all []net.Listener
	if s.listen.tls != nil { // first: plain visits, which may be answered from then on, ask for its address
		raw, loops := s.limitedListener(&s.listen.tls, refuseSilently, s.tlsService())
		var decrypted net.Listener = secured.Listener{Listener: raw}
		if !loops {
			// Half of the time for the handshake is left for the visitor's part of it.
			decrypted = tls.NewListener(secured.InTurns(raw, s.config.ReadTimeout/2), s.certs.TLS())
		}
		if s.config.Console != "" {
			decrypted = consoleListener{decrypted, s.replica.ConsoleNames}
		}
		all = append(all, decrypted)
	}
	plain, _ := s.limitedListener(&s.listen.edge, refusePlain, s.plainService())
	return append(all, plain)
}

// limitedListener limits a socket's connections. It reports whether the loops of io_uring do so, which
// then provide the service.
func (s *Server) limitedListener(raw *net.Listener, refuse func(conn net.Conn, perAddress bool), service *ring.Service) (l net.Listener, loops bool) {
	if s.config.ProxyProtocol {
		service = nil
	}
	if l, loops = s.accepting(raw, service); loops {
		return l, true
	}
	l = s.connections.Listener(l, refuse)
	if !s.config.ProxyProtocol {
		return l, false
	}
	return &proxyproto.Listener{
		Listener: l, ReadHeaderTimeout: s.config.ReadTimeout,
		ConnPolicy: func(o proxyproto.ConnPolicyOptions) (proxyproto.Policy, error) {
			if s.isProxy(limit.AddressOf(o.Upstream)) {
				return proxyproto.REQUIRE, nil
			}
			return proxyproto.SKIP, nil // from others such a header is a malformed request
		},
	}, false
}

// The responses to connections over a limit: for the limit on all connections, and for that per
// address.
var (
	totalRefusal   = []byte("HTTP/1.1 503 Service Unavailable" + refusalHead)
	addressRefusal = []byte("HTTP/1.1 429 Too Many Requests" + refusalHead)
)

const refusalHead = "\r\nRetry-After: " + answer.RetryAfter + "\r\nCache-Control: no-store\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"

// refusalTimeout bounds sending a refusal. None takes nearly as long: whatever the client does, an
// empty socket buffer has space for it. A short timeout would pass on a busy machine before the
// refusal is written.
const refusalTimeout = 30 * time.Second

// refusePlain answers a connection that is over a limit, and closes it.
func refusePlain(conn net.Conn, perAddress bool) {
	response := totalRefusal
	if perAddress {
		response = addressRefusal
	}
	_ = conn.SetWriteDeadline(time.Now().Add(refusalTimeout))
	_, _ = conn.Write(response)
	_ = conn.Close()
}

// refuseSilently closes a TLS connection, on which a response would need a handshake first.
func refuseSilently(conn net.Conn, _ bool) { _ = conn.Close() }

// retryListener keeps accepting after temporary errors, such as running out of file descriptors,
// and blocks until Close after the socket's deadline was set to stop accepting. fasthttp would
// stop serving in both cases.
type retryListener struct {
	net.Listener
	logger *slog.Logger
	closed chan struct{}
	once   *sync.Once
	paced  bool // the Listener pauses by itself: meanwhile it may have other connections
}

func newRetryListener(l net.Listener, logger *slog.Logger) retryListener {
	return retryListener{Listener: l, logger: logger, closed: make(chan struct{}), once: &sync.Once{}}
}

// Close makes Accept return.
func (l retryListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return l.Listener.Close()
}

// Pauses between attempts to accept.
const (
	firstPause = 5 * time.Millisecond
	lastPause  = time.Second
)

// Accept returns the next connection.
func (l retryListener) Accept() (net.Conn, error) {
	for pause := firstPause; ; pause = min(2*pause, lastPause) {
		conn, err := l.Listener.Accept()
		if errors.Is(err, os.ErrDeadlineExceeded) { // another process accepts now
			<-l.closed
			return nil, net.ErrClosed
		}
		if err == nil || !isTemporary(err) {
			return conn, err
		}
		if pause == firstPause {
			l.logger.Warn("cannot accept connections, retrying", "error", err)
		}
		if l.paced {
			continue
		}
		select {
		case <-time.After(pause):
		case <-l.closed:
		}
	}
}

// isTemporary reports whether Accept may succeed again without intervention.
func isTemporary(err error) bool {
	for _, e := range []syscall.Errno{
		syscall.EMFILE, syscall.ENFILE, syscall.ENOBUFS, syscall.ENOMEM, syscall.ECONNABORTED,
	} {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}
