package identity

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
)

// Limits on a Listener's open connections without a valid client certificate,
// and on those that it forwards: in total, and per address. Connections that
// come through a relay all have the relay's address, so a relay forwards fewer
// per address than the server behind it accepts from the relay.
const (
	maxAnonymous           = 256
	maxAnonymousPerAddress = 64
	maxForwarded           = 256
	maxForwardedPerAddress = 16
)

var errTooMany = errors.New("too many connections without a valid certificate")

// connectionLimiter limits open connections, in total and per source address.
type connectionLimiter struct {
	all, perAddress int // limits

	mu   sync.Mutex
	open int
	from map[netip.Addr]int
}

func newConnectionLimiter(all, each int) *connectionLimiter {
	return &connectionLimiter{all: all, perAddress: each, from: map[netip.Addr]int{}}
}

// acquire counts a connection until leave is called, once; it returns errTooMany
// when a limit is reached.
func (c *connectionLimiter) acquire(conn net.Conn) (leave func(), err error) {
	source := sourceOf(conn)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.from[source] >= c.perAddress:
		return nil, fmt.Errorf("%w from %s", errTooMany, source)
	case c.open >= c.all:
		return nil, errTooMany
	}
	c.open++
	c.from[source]++
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.open--
		if c.from[source]--; c.from[source] == 0 {
			delete(c.from, source)
		}
	}, nil
}

// sourceOf returns the address that a connection is counted under: for IPv6 its
// /64 network, as one machine can use all its addresses.
func sourceOf(conn net.Conn) netip.Addr {
	tcp, ok := conn.RemoteAddr().(*net.TCPAddr)
	if !ok {
		return netip.Addr{}
	}
	address := tcp.AddrPort().Addr().Unmap().WithZone("")
	if address.Is6() {
		network, _ := address.Prefix(64) // every IPv6 address has one
		return network.Addr()
	}
	return address
}
