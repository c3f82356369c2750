package identity

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"sync"
	"time"
)

const (
	defaultHandshakeTimeout = 5 * time.Second
	defaultAnonymousTimeout = 20 * time.Second
	maxHandshakes           = 1024 // concurrent; more wait in the listen backlog
	// maxHandshakesPerAddress is how many of them one address may have; more are
	// refused, so that clients that connect and send nothing do not block others.
	maxHandshakesPerAddress = 256
)

// errTooManyHandshakes is logged at debug level only: there may be very many.
var errTooManyHandshakes = errors.New("too many unfinished handshakes from this address")

// Listener shares a port between protocols. Every connection that a protocol's
// listener accepts is a *Conn whose handshake is complete and whose peer the
// protocol's policy allows.
type Listener struct {
	// HandshakeTimeout bounds a handshake; default 5 s. Like AnonymousTimeout, it may be
	// changed until Run is called.
	HandshakeTimeout time.Duration
	// AnonymousTimeout is how long a connection without a valid client certificate, or one
	// that is forwarded, may last; default 20 s. Joining and renewing take one call, and
	// clients do not wait longer for it.
	AnonymousTimeout time.Duration

	inner     net.Listener
	keys      *Keys
	logger    *slog.Logger
	tls       *tls.Config
	protocols map[string]*protocolListener
	passed    []Policy // of the protocols that are forwarded

	handshakes  chan struct{}      // holds one item for each running handshake
	handshaking *connectionLimiter // connections in a handshake
	anonymous   *connectionLimiter // connections without a valid client certificate
	forwarded   *connectionLimiter // forwarded connections
	open        context.Context    // until Close
	end         context.CancelFunc
	close       sync.Once
	closeErr    error
	wg          sync.WaitGroup // handshakes and forwarded connections
}

// Listen shares a listener between protocols, one per policy. Call Run to
// accept connections. A nil logger discards.
func (k *Keys) Listen(inner net.Listener, logger *slog.Logger, policies ...Policy) *Listener {
	logger = cmp.Or(logger, slog.New(slog.DiscardHandler))
	var spoken, passed []Policy
	for _, p := range policies {
		if p.Pass != nil {
			passed = append(passed, p)
		} else {
			spoken = append(spoken, p)
		}
	}
	l := &Listener{
		HandshakeTimeout: defaultHandshakeTimeout, AnonymousTimeout: defaultAnonymousTimeout,
		inner: inner, keys: k, logger: logger, tls: k.ServerTLS(spoken...), passed: passed, protocols: map[string]*protocolListener{},
		handshakes: make(chan struct{}, maxHandshakes), handshaking: newConnectionLimiter(maxHandshakes, maxHandshakesPerAddress),
		anonymous: newConnectionLimiter(maxAnonymous, maxAnonymousPerAddress), forwarded: newConnectionLimiter(maxForwarded, maxForwardedPerAddress),
	}
	l.open, l.end = context.WithCancel(context.Background())
	for _, p := range spoken {
		l.protocols[p.Protocol] = &protocolListener{listener: l, conns: make(chan *Conn), closed: make(chan struct{})}
	}
	return l
}

// Protocol returns the listener of one protocol that is not forwarded. Closing
// it closes only that protocol.
func (l *Listener) Protocol(name string) net.Listener {
	p, found := l.protocols[name]
	if !found {
		panic("identity: no policy for protocol " + name)
	}
	return p
}

// Run accepts and dispatches connections until the listener is closed or fails.
func (l *Listener) Run() error {
	defer l.wg.Wait()
	for {
		select {
		case l.handshakes <- struct{}{}:
		case <-l.open.Done():
			return nil
		}
		raw, err := l.inner.Accept()
		if err != nil {
			select {
			case <-l.open.Done():
				return nil
			default:
				return errors.Join(err, l.Close())
			}
		}
		l.wg.Go(func() {
			defer func() { <-l.handshakes }()
			l.handle(raw)
		})
	}
}

// handle makes the TLS handshake of a connection and hands it to its protocol.
func (l *Listener) handle(raw net.Conn) {
	ctx, cancel := context.WithTimeout(l.open, l.HandshakeTimeout)
	defer cancel()
	if err := l.dispatch(ctx, raw); err != nil {
		level := slog.LevelDebug // such as a port scan
		if isRefusal(err) {
			level = slog.LevelWarn
		}
		l.logger.Log(ctx, level, "connection refused", "from", raw.RemoteAddr().String(), "error", err)
	}
}

func (l *Listener) dispatch(ctx context.Context, raw net.Conn) error {
	leave, err := l.handshaking.acquire(raw)
	if err != nil {
		return errors.Join(errTooManyHandshakes, raw.Close())
	}
	defer leave()
	raw, err = l.passThrough(ctx, raw)
	if err != nil || raw == nil {
		return err
	}
	secure := tls.Server(raw, l.tls)
	if err := secure.HandshakeContext(ctx); err != nil {
		return errors.Join(err, raw.Close())
	}
	ended := func() {}
	if peer, err := l.keys.PeerOf(secure.ConnectionState()); err != nil || peer.Invalid {
		if ended, err = l.anonymous.acquire(raw); err != nil {
			return errors.Join(err, raw.Close())
		}
	}
	c, err := l.keys.track(secure, l.AnonymousTimeout, ended)
	if err != nil {
		return err
	}
	protocol := l.protocols[secure.ConnectionState().NegotiatedProtocol]
	select {
	case protocol.conns <- c:
		return nil
	case <-protocol.closed:
		return errors.Join(net.ErrClosed, c.Close())
	case <-ctx.Done():
		return errors.Join(ctx.Err(), c.Close())
	}
}

// isRefusal reports whether an error is about a peer's certificate.
func isRefusal(err error) bool {
	for _, why := range []error{ErrUntrusted, ErrWrongCluster, ErrWrongRole, ErrExpired, ErrNotYet, ErrRevoked, errTooMany} {
		if errors.Is(err, why) {
			return true
		}
	}
	return false
}

// Close closes the listeners of all protocols, but not the connections that
// they have accepted. It is idempotent.
func (l *Listener) Close() error {
	l.close.Do(func() {
		l.end()
		l.closeErr = l.inner.Close()
		for _, p := range l.protocols {
			_ = p.Close() // cannot fail
		}
	})
	return l.closeErr
}

// protocolListener accepts the connections of one protocol.
type protocolListener struct {
	listener *Listener
	conns    chan *Conn
	closed   chan struct{}
	close    sync.Once
}

// Accept implements net.Listener; every connection is a *Conn.
func (p *protocolListener) Accept() (net.Conn, error) {
	select {
	case <-p.closed:
		return nil, net.ErrClosed
	default:
	}
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (p *protocolListener) Close() error {
	p.close.Do(func() { close(p.closed) })
	return nil
}

// Addr implements net.Listener.
func (p *protocolListener) Addr() net.Addr { return p.listener.inner.Addr() }
