package secured

import (
	"crypto/tls"
	"net"
	"sync/atomic"

	"suodi/edge/wire/ring"
)

// Listener returns the connections that the loops leave to goroutines. The Service of its listener must have a Layer
// of this package.
type Listener struct{ net.Listener }

// Accept returns the next connection as a *Conn.
func (l Listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	handed := conn.(ring.Handed)
	from := handed.Channel().(*channel)
	secured := &Conn{Conn: from.tls, handed: handed, unread: from.unread}
	from.unread = nil
	return secured, nil
}

// Conn is a TLS connection while a goroutine has it. Between requests it returns to its loop, with the state of TLS but
// without the goroutine and its buffers.
type Conn struct {
	*tls.Conn
	handed ring.Handed
	unread []byte // what the loop has decrypted; used by the reader only
	ended  atomic.Bool
}

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	if len(c.unread) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// SetIdle is ring.Handed's.
func (c *Conn) SetIdle(idle bool) { c.handed.SetIdle(idle) }

// Close returns an idle connection to its loop and closes others.
func (c *Conn) Close() error {
	wasEnded := c.ended.Swap(true)
	if wasEnded {
		return nil
	}
	isReturned := c.handed.Return()
	if isReturned {
		return nil
	}
	return c.Conn.Close()
}
