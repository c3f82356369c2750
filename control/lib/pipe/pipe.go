// Package pipe is an in-memory network for tests: servers and clients connect
// without real ports. Unlike real connections, it works with a fake clock
// (testing/synctest).
package pipe

import (
	"context"
	"fmt"
	"net"
	"sync"
	"syscall"
)

// Nobody is an address that is never listened on.
const Nobody = "127.0.0.1:1"

// Network connects dialers with listeners. Every listener is at 127.0.0.1 with
// its own port. The zero Network is ready to use.
type Network struct {
	mu        sync.Mutex
	listeners map[string]*listener // by address
	ports     int                  // assigned so far
}

// Listen returns a listener at an address, such as a closed listener's, or at a new
// one if address is empty.
func (n *Network) Listen(address string) (net.Listener, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if address == "" {
		n.ports++
		address = fmt.Sprintf("127.0.0.1:%d", 1+n.ports)
	}
	at, err := net.ResolveTCPAddr("tcp", address)
	if err != nil {
		return nil, err
	}
	if n.listeners[address] != nil {
		return nil, &net.OpError{Op: "listen", Net: "tcp", Addr: at, Err: syscall.EADDRINUSE}
	}
	l := &listener{at: at, dialled: make(chan net.Conn), closed: make(chan struct{})}
	l.close = sync.OnceFunc(func() {
		close(l.closed)
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.listeners, address)
	})
	if n.listeners == nil {
		n.listeners = map[string]*listener{}
	}
	n.listeners[address] = l
	return l, nil
}

// Dial connects to the listener at an address. The network's name is ignored.
func (n *Network) Dial(ctx context.Context, _, address string) (net.Conn, error) {
	n.mu.Lock()
	l := n.listeners[address]
	n.mu.Unlock()
	refused := &net.OpError{Op: "dial", Net: "tcp", Err: fmt.Errorf("%w: %s", syscall.ECONNREFUSED, address)}
	if l == nil {
		return nil, refused
	}
	near, far := net.Pipe()
	select {
	case l.dialled <- conn{far, l.at}:
		return conn{near, l.at}, nil
	case <-l.closed:
		return nil, refused
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

type listener struct {
	at      net.Addr
	dialled chan net.Conn
	closed  chan struct{}
	close   func()
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.dialled:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. Accepted connections stay open.
func (l *listener) Close() error {
	l.close()
	return nil
}

func (l *listener) Addr() net.Addr { return l.at }

// conn is a connection with the listener's address at both ends.
type conn struct {
	net.Conn
	at net.Addr
}

func (c conn) LocalAddr() net.Addr  { return c.at }
func (c conn) RemoteAddr() net.Addr { return c.at }
