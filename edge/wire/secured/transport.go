package secured

import (
	"net"
	"time"
)

// errNoBytes says that everything which the loop has received is read.
var errNoBytes error = noBytesError{}

// noBytesError is temporary, so that crypto/tls can go on reading later.
type noBytesError struct{}

func (noBytesError) Error() string   { return "no more bytes have been received" }
func (noBytesError) Timeout() bool   { return true }
func (noBytesError) Temporary() bool { return true }

// transport is what TLS reads and writes: the loop's buffers during its turn, and otherwise the socket.
type transport struct {
	net.Conn

	isOnLoop bool
	received []byte // not read yet
	out      []byte
	// awaitBytes returns to the loop until it has received more, and reports false if it never will. It is nil outside
	// the handshake.
	awaitBytes func() bool
}

// begin begins a turn of the loop.
func (t *transport) begin(received, out []byte) {
	t.isOnLoop, t.received, t.out = true, received, out
}

// end ends the turn, and returns the number of unread bytes and what is to be sent.
func (t *transport) end() (unread int, out []byte) {
	unread, out = len(t.received), t.out
	t.isOnLoop, t.received, t.out = false, nil, nil
	return unread, out
}

// Read implements net.Conn.
func (t *transport) Read(p []byte) (int, error) {
	if !t.isOnLoop {
		return t.Conn.Read(p)
	}
	for len(t.received) == 0 {
		if t.awaitBytes == nil {
			return 0, errNoBytes
		}
		if !t.awaitBytes() {
			return 0, net.ErrClosed
		}
	}
	n := copy(p, t.received)
	t.received = t.received[n:]
	return n, nil
}

// Write implements net.Conn.
func (t *transport) Write(p []byte) (int, error) {
	if !t.isOnLoop {
		return t.Conn.Write(p)
	}
	t.out = append(t.out, p...)
	return len(p), nil
}

// SetWriteDeadline implements net.Conn. TLS sets one around its closing alert, but the loop has its own.
func (t *transport) SetWriteDeadline(at time.Time) error {
	if t.isOnLoop {
		return nil
	}
	return t.Conn.SetWriteDeadline(at)
}

// NetConn returns the socket.
func (t *transport) NetConn() net.Conn { return t.Conn }
