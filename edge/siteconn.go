package edge

import (
	"errors"
	"net"
	"sync"
	"syscall"

	"github.com/pires/go-proxyproto"

	"suodi/edge/limit"
	"suodi/edge/site"
)

// maxSiteUnsent is how many bytes of answers may wait in a visitor's socket, beside those that are on their way.
const maxSiteUnsent = 64 << 10

// siteConn is a connection that has moved to the door for sites. If it is encrypted, net/http does not know.
type siteConn struct {
	net.Conn
	unread []byte // what was read to find out where it belongs; used by the reader only
	isTLS  bool

	// These are set by the door that takes it.
	door     *siteDoor
	affinity uint64
	caller   site.Caller
	settle   func() // says, once, that its first request has reached the handler, or never will
	closed   sync.Once

	identified sync.Once // finds out whether the caller is a proxy, which may take its PROXY header
}

// Read implements net.Conn.
func (c *siteConn) Read(p []byte) (int, error) {
	if len(c.unread) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	if len(c.unread) == 0 {
		c.unread = nil
	}
	return n, nil
}

// Close implements net.Conn.
func (c *siteConn) Close() error {
	defer c.closed.Do(func() {
		c.settle()
		c.caller.Close()
		c.door.open.Add(-1)
	})
	return c.Conn.Close()
}

// CloseWrite ends the sending side. net/http does so before it closes a connection whose visitor is still sending: the
// reset would otherwise overtake the answer.
func (c *siteConn) CloseWrite() error {
	if layer, found := layerOf[interface{ CloseWrite() error }](c.Conn); found {
		return layer.CloseWrite()
	}
	return errors.ErrUnsupported
}

// detach takes the connection off io_uring, if it is there: large bodies cost three times as much on it.
func (c *siteConn) detach() error {
	if layer, found := layerOf[interface{ Detach() error }](c.Conn); found {
		return layer.Detach()
	}
	return nil
}

// limitUnsent keeps the system from holding megabytes for a visitor who reads slowly. They would count as the edge's
// memory, and copying them as its time.
func (c *siteConn) limitUnsent() {
	if socket, found := layerOf[syscall.Conn](c.Conn); found {
		limit.Unsent(socket, maxSiteUnsent)
	}
}

// layerOf returns the outermost of the layers of a connection that has some methods.
func layerOf[Layer any](conn net.Conn) (layer Layer, found bool) {
	for {
		layer, found = conn.(Layer)
		if found {
			return layer, true
		}
		switch outer := conn.(type) {
		case interface{ NetConn() net.Conn }:
			conn = outer.NetConn()
		case *proxyproto.Conn:
			conn = outer.Raw()
		default:
			return layer, false
		}
	}
}
