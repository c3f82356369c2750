package edge

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"sync/atomic"
	"time"
)

// sortingListener returns connections that move to the door for sites when they ask for one.
type sortingListener struct {
	net.Listener
	sites *siteDoor
}

// Accept returns the next connection as a sortedConn or a sortedTLSConn.
func (l sortingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	c := &sortedConn{Conn: conn, sites: l.sites}
	c.isBetween.Store(true)
	_, c.isTLS = conn.(tlsConn)
	if c.isTLS {
		return sortedTLSConn{c}, nil
	}
	return c, nil
}

// sortedConn is a connection as fasthttp has it. While any domain has an origin, the beginning of each request is
// looked at before fasthttp gets it. If it is for a site, the connection moves to net/http for good, and to fasthttp it
// seems to have ended. Neither the name in a handshake nor the first request can decide: load balancers mix hosts.
//
// A request that fasthttp reads together with the one before it is not looked at. If it turns out to be an origin's,
// it is answered with 421, after which clients try a new connection.
type sortedConn struct {
	net.Conn
	sites *siteDoor
	isTLS bool

	isBetween atomic.Bool // the next byte begins a request
	isGone    atomic.Bool // it has been closed, or has moved

	// These are used by fasthttp's reader only.
	hasAsked bool  // it has sent a request
	failed   error // ended reading while a request was looked at
}

// sortedTLSConn is a sortedConn that fasthttp knows to be encrypted.
type sortedTLSConn struct{ *sortedConn }

// Handshake implements tlsConn.
func (c sortedTLSConn) Handshake() error { return c.Conn.(tlsConn).Handshake() }

// ConnectionState implements tlsConn.
func (c sortedTLSConn) ConnectionState() tls.ConnectionState {
	return c.Conn.(tlsConn).ConnectionState()
}

// sorted returns the sortedConn of a connection on which fasthttp has negotiated a protocol.
func sorted(conn net.Conn) *sortedConn { return conn.(sortedTLSConn).sortedConn }

// SetIdle is ring.Handed's.
func (c *sortedConn) SetIdle(idle bool) {
	if c.isGone.Load() {
		return
	}
	c.isBetween.Store(idle)
	if handed, ok := c.Conn.(interface{ SetIdle(idle bool) }); ok {
		handed.SetIdle(idle)
	}
}

// Read implements net.Conn.
func (c *sortedConn) Read(p []byte) (int, error) {
	if c.failed != nil {
		return 0, c.failed
	}
	n, err := c.Conn.Read(p)
	if n == 0 || err != nil || !c.isBetween.Load() {
		return n, err
	}
	isFirst := !c.hasAsked
	c.hasAsked = true
	routing := c.sites.server.settings.Routing.Load()
	if !routing.HasSites() {
		return n, nil
	}
	c.SetIdle(false)
	host, isKnown := hostOf(p[:n])
	if !isKnown && !isFirst { // the deadline is still that for an idle connection
		c.failed = c.SetReadDeadline(time.Now().Add(c.sites.server.config.ReadTimeout))
	}
	for !isKnown && n < len(p) && c.failed == nil {
		var more int
		more, c.failed = c.Conn.Read(p[n:])
		n += more
		host, isKnown = hostOf(p[:n])
	}
	if !routing.IsSite(host) || !c.isGone.CompareAndSwap(false, true) {
		return n, nil
	}
	c.sites.take(&siteConn{Conn: c.Conn, unread: bytes.Clone(p[:n]), isTLS: c.isTLS})
	c.failed = io.EOF
	return 0, io.EOF
}

// handOverHTTP2 moves a connection that has negotiated HTTP/2.
func (c *sortedConn) handOverHTTP2() error {
	if c.isGone.CompareAndSwap(false, true) {
		c.sites.take(&siteConn{Conn: c.Conn, isTLS: true})
	}
	return nil
}

// Close closes the connection unless it has moved.
func (c *sortedConn) Close() error {
	if !c.isGone.CompareAndSwap(false, true) {
		return nil
	}
	return c.Conn.Close()
}

// hostOf returns the host that the beginning of a request asks for; isKnown is false if more must be read. It only
// chooses a door, which reads the request properly.
func hostOf(head []byte) (host []byte, isKnown bool) {
	line, rest, isWhole := bytes.Cut(bytes.TrimLeft(head, "\r\n"), []byte{'\n'})
	if !isWhole {
		return nil, false
	}
	_, target, _ := bytes.Cut(line, []byte{' '})
	if !bytes.HasPrefix(target, []byte{'/'}) {
		_, host, isAbsolute := bytes.Cut(target, []byte("://"))
		if end := bytes.IndexAny(host, "/? "); isAbsolute && end >= 0 {
			return host[:end], true
		}
	}
	for {
		line, rest, isWhole = bytes.Cut(rest, []byte{'\n'})
		name, value, isField := bytes.Cut(line, []byte{':'})
		switch {
		case !isWhole:
			return nil, false
		case isField && bytes.EqualFold(name, []byte("Host")):
			return bytes.TrimSpace(value), true
		case len(line) <= len("\r"):
			return nil, true
		}
	}
}
