package identity

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// passthroughTries is how many addresses can be tried before the client gives up: each may
// take this part of the connection's time to start its response, by default 4 s.
const passthroughTries = 5

// Passthrough returns a Policy.Pass function that forwards connections to one of the
// addresses that responds. Only the two ends can read the traffic, and they learn
// nothing but the address of the process between them.
func Passthrough(addresses []string) func(ctx context.Context, from net.Conn, hello []byte) error {
	return (&passthrough{addresses: addresses}).pass
}

// passthrough forwards connections.
type passthrough struct {
	addresses []string
	// next is the index of the address to try first. The process cannot see
	// whether a server helps the client, so a retry starts with another one.
	next   atomic.Uint32
	active sync.Map // ClientHellos of forwarded connections, up to the end of their random
}

// errLoop says that a connection was forwarded by this process before.
var errLoop = errors.New("the connection looped back: relays have each other, or themselves, as upstreams")

// randomEnd is the offset in a ClientHello record at which its random, which is
// unique, ends: RFC 8446, sections 4.1.2 and 5.1.
const randomEnd = 5 + 4 + 2 + 32

func (p *passthrough) pass(ctx context.Context, from net.Conn, hello []byte) error {
	client := string(hello[:min(randomEnd, len(hello))])
	if _, back := p.active.LoadOrStore(client, nil); back {
		return errLoop
	}
	defer p.active.Delete(client)
	timeout := defaultAnonymousTimeout / passthroughTries
	if end, limited := ctx.Deadline(); limited {
		timeout = time.Until(end) / passthroughTries
	}
	var errs []error
	turn := p.next.Add(1) - 1
	for i := range p.addresses {
		address := p.addresses[(turn+uint32(i))%uint32(len(p.addresses))]
		to, first, err := begin(ctx, timeout, address, hello)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", address, err))
			continue
		}
		splice(ctx, from, to, first)
		return nil
	}
	return errors.Join(errs...)
}

// begin connects to an address, sends the ClientHello and returns the first
// bytes of the response: until they arrive, another address can be tried
// instead. All of this takes timeout at most.
func begin(ctx context.Context, timeout time.Duration, address string, hello []byte) (to net.Conn, first []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	to, err = (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = to.Close() }) // makes the read below fail
	first = make([]byte, 4<<10)
	n := 0
	if _, err = to.Write(hello); err == nil {
		n, err = to.Read(first)
	}
	if !stop() {
		err = errors.Join(context.Cause(ctx), err)
	}
	if err != nil {
		return nil, nil, errors.Join(err, to.Close())
	}
	return to, first[:n], nil
}

// splice copies between two connections until one of them is closed or ctx ends.
// It first writes first to from.
func splice(ctx context.Context, from, to net.Conn, first []byte) {
	hangUp := sync.OnceFunc(func() { _, _ = from.Close(), to.Close() }) // which stops both copies
	defer context.AfterFunc(ctx, hangUp)()
	defer hangUp()
	var copying sync.WaitGroup
	copying.Go(func() {
		defer hangUp()
		_, _ = io.Copy(to, from) // either way the connection is over
	})
	if _, err := from.Write(first); err == nil {
		_, _ = io.Copy(from, to)
	}
	hangUp()
	copying.Wait()
}

// helloRecorder is a connection that records the ClientHello.
type helloRecorder struct {
	net.Conn
	hello bytes.Buffer
}

func (g *helloRecorder) Read(b []byte) (int, error) {
	n, err := g.Conn.Read(b)
	g.hello.Write(b[:n])
	return n, err
}

// Write discards: another process will respond to the client.
func (*helloRecorder) Write(b []byte) (int, error) { return len(b), nil }

// errHelloRead aborts a handshake after the ClientHello.
var errHelloRead = errors.New("the ClientHello was read")

// peekClientHello returns the protocols that a client offers, and the bytes read so far.
func peekClientHello(ctx context.Context, raw net.Conn) (protocols []string, said []byte, err error) {
	g := &helloRecorder{Conn: raw}
	err = tls.Server(g, &tls.Config{
		MinVersion: tls.VersionTLS13,
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			protocols = slices.Clone(hello.SupportedProtos)
			return nil, errHelloRead
		},
	}).HandshakeContext(ctx)
	if errors.Is(err, errHelloRead) {
		err = nil
	}
	return protocols, g.hello.Bytes(), err
}

// replayedConn is a connection whose first bytes are read again.
type replayedConn struct {
	net.Conn
	hello io.Reader
}

func (r *replayedConn) Read(b []byte) (int, error) {
	if n, err := r.hello.Read(b); err == nil {
		return n, nil
	}
	return r.Conn.Read(b)
}

// passThrough forwards a connection if its protocol's policy says so, and returns
// nil; otherwise it returns the connection to continue with.
func (l *Listener) passThrough(ctx context.Context, raw net.Conn) (rest net.Conn, err error) {
	if len(l.passed) == 0 {
		return raw, nil
	}
	protocols, said, err := peekClientHello(ctx, raw)
	if err != nil {
		return nil, errors.Join(err, raw.Close())
	}
	at := slices.IndexFunc(l.passed, func(p Policy) bool { return slices.Contains(protocols, p.Protocol) })
	if at < 0 {
		return &replayedConn{Conn: raw, hello: bytes.NewReader(said)}, nil
	}
	leave, err := l.forwarded.acquire(raw)
	if err != nil {
		return nil, errors.Join(err, raw.Close())
	}
	l.wg.Go(func() {
		defer leave()
		defer func() { _ = raw.Close() }() // it may be closed already
		ctx, cancel := context.WithTimeout(l.open, l.AnonymousTimeout)
		defer cancel()
		if err := l.passed[at].Pass(ctx, raw, said); err != nil {
			l.logger.Warn("cannot forward connection", "from", raw.RemoteAddr().String(), "protocol", l.passed[at].Protocol, "error", err)
		}
	})
	return nil, nil // the goroutine above closes it
}
