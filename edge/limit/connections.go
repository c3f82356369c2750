package limit

import (
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
)

// Connections limits open connections, in total and per address.
type Connections struct {
	total, perAddress int // 0: no limit
	shared            func(netip.Addr) bool

	open    atomic.Int64
	refused atomic.Uint64
	shards  [64]shard
}

// shard counts the connections of some addresses.
type shard struct {
	mu   sync.Mutex
	open map[netip.Addr]int
}

// NewConnections allows total connections altogether and perAddress from each
// address; 0 means no limit. Addresses shared by many visitors, such as a proxy's,
// are only subject to the total limit; shared reports which are, nil: none.
func NewConnections(total, perAddress int, shared func(netip.Addr) bool) *Connections {
	if shared == nil {
		shared = func(netip.Addr) bool { return false }
	}
	c := &Connections{total: total, perAddress: perAddress, shared: shared}
	for i := range c.shards {
		c.shards[i].open = map[netip.Addr]int{}
	}
	return c
}

// Open returns how many connections are open.
func (c *Connections) Open() int { return int(c.open.Load()) }

// Refused returns how many connections were refused.
func (c *Connections) Refused() uint64 { return c.refused.Load() }

// Listener returns a listener that accepts the connections of l within the
// limits. Others are passed to refuse, which must close them without blocking;
// overAddress is true if the address has too many connections, false for the
// total limit.
func (c *Connections) Listener(l net.Listener, refuse func(conn net.Conn, overAddress bool)) net.Listener {
	return &listener{Listener: l, limits: c, refuse: refuse}
}

type listener struct {
	net.Listener
	limits *Connections
	refuse func(conn net.Conn, overAddress bool)
}

// Accept returns the next connection within the limits.
func (l *listener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		peer := AddressOf(conn.RemoteAddr())
		ok, overAddress := l.limits.Admit(peer)
		if ok {
			return &countedConn{Conn: conn, limits: l.limits, peer: peer}, nil
		}
		l.refuse(conn, overAddress)
	}
}

// Admit counts a new connection until Leave is called with the same address. It reports false if the
// connection is over a limit; overAddress says which.
func (c *Connections) Admit(peer netip.Addr) (ok, overAddress bool) {
	if open := c.open.Add(1); c.total > 0 && open > int64(c.total) {
		c.open.Add(-1)
		c.refused.Add(1)
		return false, false
	}
	if c.byAddress(peer) && !c.shardOf(Prefix(peer)).add(Prefix(peer), c.perAddress) {
		c.open.Add(-1)
		c.refused.Add(1)
		return false, true
	}
	return true, false
}

// Leave records that an admitted connection is closed.
func (c *Connections) Leave(peer netip.Addr) {
	if c.byAddress(peer) {
		c.shardOf(Prefix(peer)).remove(Prefix(peer))
	}
	c.open.Add(-1)
}

func (c *Connections) byAddress(peer netip.Addr) bool { return c.perAddress > 0 && !c.shared(peer) }

func (c *Connections) shardOf(address netip.Addr) *shard {
	b := address.As16()
	return &c.shards[(b[15]^b[14]^b[7]^b[6])%byte(len(c.shards))]
}

func (s *shard) add(address netip.Addr, limit int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open[address] >= limit {
		return false
	}
	s.open[address]++
	return true
}

func (s *shard) remove(address netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open[address]--; s.open[address] <= 0 {
		delete(s.open, address)
	}
}

// countedConn is counted until it is closed.
type countedConn struct {
	net.Conn
	limits *Connections
	peer   netip.Addr
	closed atomic.Bool
}

// Close closes the connection.
func (c *countedConn) Close() error {
	if c.closed.CompareAndSwap(false, true) {
		c.limits.Leave(c.peer)
	}
	return c.Conn.Close()
}

// NetConn returns the connection that is counted.
func (c *countedConn) NetConn() net.Conn { return c.Conn }

// AddressOf returns the IP address of a peer, without zone; invalid if it has
// none.
func AddressOf(peer net.Addr) netip.Addr {
	if tcp, ok := peer.(*net.TCPAddr); ok {
		if a, ok := netip.AddrFromSlice(tcp.IP); ok {
			return a.Unmap()
		}
	}
	return netip.Addr{}
}

// Prefix returns the address by which a peer is counted: itself, or the first
// 64 bits of an IPv6 address.
func Prefix(address netip.Addr) netip.Addr {
	if address.Is6() && !address.Is4In6() {
		p, _ := address.WithZone("").Prefix(64) // cannot fail for an IPv6 address without zone
		return p.Addr()
	}
	return address.Unmap()
}
