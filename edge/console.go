package edge

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/pires/go-proxyproto"

	"suodi/control/protocol/feed"
	"suodi/edge/wire/secured"
)

// protocolConsole marks connections for the console, so that the HTTP server passes them to the
// console's proxy. No client negotiates it.
const protocolConsole = "suodi console"

const (
	consoleDialTimeout   = 5 * time.Second // for connecting to the control node
	consoleHeaderTimeout = 10 * time.Second
	consoleIdleTimeout   = 2 * time.Minute
)

// parseConsole parses the API's address: HOST:PORT, or https://HOST:PORT if it is served over TLS.
// It must be on this machine: the API trusts the visitor's address that it is sent.
func parseConsole(text string) (address string, secure bool, err error) {
	address, secure = strings.CutPrefix(text, "https://")
	address = strings.TrimSuffix(strings.TrimPrefix(address, "http://"), "/")
	if err := feed.CheckLoopback(address); err != nil {
		return "", false, fmt.Errorf("console: %w", err)
	}
	return address, secure, nil
}

// consoleListener marks TLS connections for the console's name.
type consoleListener struct {
	net.Listener // of *tls.Conn
	names        func() map[string]bool
}

func (l consoleListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if encrypted, ok := conn.(tlsConn); ok {
		return &consoleConn{encrypted, l.names}, err
	}
	return conn, err
}

type consoleConn struct {
	tlsConn
	names func() map[string]bool
}

// tlsConn is what the HTTP server knows TLS connections by.
type tlsConn interface {
	net.Conn
	Handshake() error
	ConnectionState() tls.ConnectionState
}

// NetConn returns the connection that is marked.
func (c *consoleConn) NetConn() net.Conn { return c.tlsConn }

// SetIdle is ring.Handed's.
func (c *consoleConn) SetIdle(idle bool) {
	if handed, ok := c.tlsConn.(*secured.Conn); ok {
		handed.SetIdle(idle)
	}
}

// ConnectionState reports the protocol by which the HTTP server selects a handler.
func (c *consoleConn) ConnectionState() tls.ConnectionState {
	state := c.tlsConn.ConnectionState()
	if isForConsole(state, c.names()) {
		state.NegotiatedProtocol = protocolConsole
	}
	return state
}

func isForConsole(state tls.ConnectionState, names map[string]bool) bool {
	return names[strings.ToLower(state.ServerName)]
}

// consoleProxy forwards requests to the console to the API.
type consoleProxy struct {
	http.Server
	listener   handedListener
	endStreams context.CancelFunc // of events, which last as long as a page is open
}

// newConsoleProxy returns a proxy to the API at an address in the form of parseConsole.
func newConsoleProxy(console string, idle time.Duration, logger *slog.Logger) (*consoleProxy, error) {
	address, secure, err := parseConsole(console)
	if err != nil {
		return nil, err
	}
	to := &url.URL{Scheme: "http", Host: address}
	if secure {
		to.Scheme = "https"
	}
	ending, end := context.WithCancel(context.Background())
	proxy := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(to)
			r.Out.Host, r.Out.URL.RawQuery = r.In.Host, r.In.URL.RawQuery
		},
		Transport: connTransport{},
		ModifyResponse: func(r *http.Response) error {
			if strings.HasPrefix(r.Header.Get("Content-Type"), "text/event-stream") {
				stop := context.AfterFunc(ending, func() { _ = r.Body.Close() })
				context.AfterFunc(r.Request.Context(), func() { stop() })
			}
			return nil
		},
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			if r.Context().Err() != nil {
				return // the client disconnected
			}
			logger.Warn("cannot reach console", "address", address, "error", err)
			http.Error(w, "The control node is unavailable. Try again in a moment.", http.StatusBadGateway)
		},
		ErrorLog: slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
	}
	p := &consoleProxy{listener: handedListener{conns: make(chan net.Conn), closed: make(chan struct{})}, endStreams: end}
	p.Handler, p.ErrorLog = proxy, proxy.ErrorLog
	p.ReadHeaderTimeout, p.IdleTimeout = consoleHeaderTimeout, max(idle, consoleIdleTimeout)
	p.ConnContext = func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, visitorKey{}, c) }
	return p, nil
}

// run serves until the proxy is closed.
func (p *consoleProxy) run() { _ = p.Serve(&p.listener) } // always returns ErrServerClosed

// pass serves a decrypted connection and returns when it is closed.
func (p *consoleProxy) pass(visitor net.Conn) error {
	c := &consoleVisitor{Conn: visitor, closed: make(chan struct{})}
	c.api = &http.Transport{DialContext: c.dial, DisableCompression: true, TLSClientConfig: &tls.Config{
		InsecureSkipVerify: true, MinVersion: tls.VersionTLS12, // loopback only
	}}
	defer c.api.CloseIdleConnections()
	select {
	case p.listener.conns <- c:
		<-c.closed
		return nil
	case <-p.listener.closed:
		return visitor.Close()
	}
}

// leave closes connections as soon as they are idle, since open pages keep them alive. New ones
// are served for one request each.
func (p *consoleProxy) leave() {
	p.endStreams()
	p.SetKeepAlivesEnabled(false)
}

// close waits until responses in flight have been sent, at most until ctx ends.
func (p *consoleProxy) close(ctx context.Context) {
	if p.Shutdown(ctx) != nil {
		_ = p.Close() // out of time
	}
}

// handedListener accepts connections sent to a channel.
type handedListener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func (l *handedListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *handedListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

func (*handedListener) Addr() net.Addr { return &net.TCPAddr{} }

// consoleVisitor is a visitor's connection with its own connections to the API, each of which
// begins with a PROXY header with the visitor's address.
type consoleVisitor struct {
	net.Conn
	api    *http.Transport
	once   sync.Once
	closed chan struct{}
}

func (c *consoleVisitor) Close() error {
	defer c.once.Do(func() { close(c.closed) })
	return c.Conn.Close()
}

func (c *consoleVisitor) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: consoleDialTimeout}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	if _, err := proxyproto.HeaderProxyFromAddrs(2, c.RemoteAddr(), c.LocalAddr()).WriteTo(conn); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

type visitorKey struct{}

// connTransport sends requests on the API connections of their visitor.
type connTransport struct{}

func (connTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	return r.Context().Value(visitorKey{}).(*consoleVisitor).api.RoundTrip(r)
}
