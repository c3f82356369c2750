package secured

import (
	"encoding/binary"
	"net"
	"runtime"
	"time"
)

// InTurns returns a listener for tls.NewListener whose connections begin their handshakes one after the other, each
// after all goroutines that can run. Without it, Go's scheduler would let a visit wait for every handshake that has
// arrived before. One whose turn does not come within the patience fails before it has cost anything.
func InTurns(l net.Listener, patience time.Duration) net.Listener {
	return &turnstile{Listener: l, patience: patience, taken: make(chan struct{}, 1)}
}

type turnstile struct {
	net.Listener
	patience time.Duration
	taken    chan struct{} // Goroutines get a channel in the order in which they have come.
}

// Accept implements net.Listener.
func (t *turnstile) Accept() (net.Conn, error) {
	conn, err := t.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &queuedConn{Conn: conn, turnstile: t}, nil
}

// pass waits for the caller's turn. It does not hold the turnstile for the handshake, so all processors can do some.
func (t *turnstile) pass() error {
	select {
	case t.taken <- struct{}{}:
	case <-time.After(t.patience):
		return errTooLate
	}
	runtime.Gosched()
	<-t.taken
	return nil
}

// queuedConn passes the turnstile when it has sent the first record, which begins the handshake.
type queuedConn struct {
	net.Conn
	turnstile *turnstile // nil after it has been passed; used by the reader only
	header    []byte     // of the first record, as far as it has been read
	read      int
}

// recordHeaderSize is that of a TLS record. Its last two bytes are the length of what follows.
const recordHeaderSize = 5

// Read implements net.Conn.
func (c *queuedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.turnstile == nil || err != nil {
		return n, err
	}
	c.read += n
	c.header = append(c.header, p[:min(n, recordHeaderSize-len(c.header))]...)
	if !c.hasSentRecord() {
		return n, nil
	}
	entrance := c.turnstile
	c.turnstile = nil
	if err := entrance.pass(); err != nil {
		return 0, err
	}
	return n, nil
}

// hasSentRecord reports whether the first record is whole. A browser's does not fit into one packet.
func (c *queuedConn) hasSentRecord() bool {
	if len(c.header) < recordHeaderSize {
		return false
	}
	return c.read >= recordHeaderSize+int(binary.BigEndian.Uint16(c.header[recordHeaderSize-2:]))
}

// NetConn returns the connection that has waited.
func (c *queuedConn) NetConn() net.Conn { return c.Conn }
