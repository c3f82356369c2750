package limit_test

import (
	"errors"
	"net"
	"net/netip"
	"testing"

	"suodi/edge/limit"
)

// queue is a listener for connections sent to a channel.
type queue struct {
	conns chan net.Conn
}

func (q queue) Accept() (net.Conn, error) {
	conn, ok := <-q.conns
	if !ok {
		return nil, net.ErrClosed
	}
	return conn, nil
}
func (q queue) Close() error   { close(q.conns); return nil }
func (q queue) Addr() net.Addr { return &net.TCPAddr{} }

// peer is a connection from an address.
type peer struct {
	net.Conn
	address string
	closed  int
}

func (p *peer) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(p.address), Port: 1} }
func (p *peer) Close() error         { p.closed++; return nil }

func TestConnections(t *testing.T) {
	t.Parallel()
	limits := limit.NewConnections(3, 2, nil)
	q := queue{make(chan net.Conn, 16)}
	var refused []string
	l := limits.Listener(q, func(c net.Conn, _ bool) { refused = append(refused, c.(*peer).address) })
	accept := func(address string) net.Conn {
		t.Helper()
		q.conns <- &peer{address: address}
		c, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	first := accept("192.0.2.1")
	accept("192.0.2.1")
	q.conns <- &peer{address: "192.0.2.1"} // a third from one address
	second := accept("2001:db8::1")
	if len(refused) != 1 || refused[0] != "192.0.2.1" || limits.Refused() != 1 || limits.Open() != 3 {
		t.Fatalf("refused %v, %d open", refused, limits.Open())
	}
	q.conns <- &peer{address: "198.51.100.7"} // a fourth in total
	q.conns <- &peer{address: "198.51.100.8"}
	if err := q.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := l.Accept(); !errors.Is(err, net.ErrClosed) || len(refused) != 3 {
		t.Fatalf("refused %v, %v", refused, err)
	}
	// A connection is uncounted once, however often it is closed.
	for range 3 {
		if err := errors.Join(first.Close(), second.Close()); err != nil {
			t.Fatal(err)
		}
	}
	if limits.Open() != 1 {
		t.Errorf("%d open; want 1", limits.Open())
	}
}

// TestConnectionsOfProxies checks that the limit per address does not apply to
// proxies.
func TestConnectionsOfProxies(t *testing.T) {
	t.Parallel()
	proxy := netip.MustParseAddr("10.0.0.1")
	limits := limit.NewConnections(3, 1, func(a netip.Addr) bool { return a == proxy })
	q := queue{make(chan net.Conn, 16)}
	l := limits.Listener(q, func(net.Conn, bool) {})
	for _, address := range []string{"10.0.0.1", "10.0.0.1", "192.0.2.1", "192.0.2.1", "10.0.0.1"} {
		q.conns <- &peer{address: address}
	}
	if err := q.Close(); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		conn, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := conn.Close(); err != nil {
				t.Error(err)
			}
		}()
	}
	if _, err := l.Accept(); !errors.Is(err, net.ErrClosed) || limits.Refused() != 2 { // the visitor's second, and a fourth in total
		t.Errorf("%d refused, %v", limits.Refused(), err)
	}
}
