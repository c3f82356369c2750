package ring

import (
	"errors"
	"io"
	"net"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Conn is a TCP connection that a loop serves.
type Conn struct {
	loop     *loop
	listener *Listener
	fd       int
	remote   net.TCPAddr
	ip       [16]byte // of remote

	in       inbound
	out      outbound
	closed   atomic.Bool
	returned atomic.Bool  // its goroutine has returned it to the loop
	watched  atomic.Int64 // the loop checks deadlines by this time
	moved    atomic.Bool  // watched must be updated by the loop

	detaching atomic.Bool              // its goroutine waits for the loop to release the socket
	detached  atomic.Pointer[detached] // nil: the loop serves it

	// Used by the goroutine that has it.
	first int64 // when the first request must be complete, for the next SetReadDeadline

	// Set by the loop before any goroutine has the connection.
	channel Channel // nil: the Service has no Layer, or nothing has been received

	marked atomic.Bool // it is in the loop's list of marked connections
	next   *Conn       // the next one in that list

	// Used by the loop only.
	enrolled, gone       bool
	attended             bool   // a goroutine has it; otherwise only the loop uses it
	admitted             bool   // by the listener's Service
	isInLine             bool   // what it has sent waits for the next step of its handshake
	asked                bool   // it has sent a request
	steady               bool   // the loop has answered the last one
	sentIn               uint32 // the last call that sent a response with sendNow
	stopping, stoppedOut bool   // its waiting requests to receive, or to send, are being cancelled
	slot                 uint32
}

func newConn(l *loop, fd int, listener *Listener) *Conn {
	c := &Conn{loop: l, fd: fd, listener: listener, attended: listener.service == nil}
	c.setRemote(&listener.peer)
	c.in.init()
	c.out.init()
	c.first = never
	c.watched.Store(never)
	return c
}

// setRemote sets the peer's address.
func (c *Conn) setRemote(from *unix.RawSockaddrAny) {
	switch from.Addr.Family {
	case unix.AF_INET:
		four := (*unix.RawSockaddrInet4)(unsafe.Pointer(from))
		c.remote.IP = append(c.ip[:0], four.Addr[:]...)
		c.remote.Port = port(four.Port)
	case unix.AF_INET6:
		six := (*unix.RawSockaddrInet6)(unsafe.Pointer(from))
		c.remote.IP = append(c.ip[:0], six.Addr[:]...)
		c.remote.Port = port(six.Port)
		if six.Scope_id != 0 {
			c.remote.Zone = strconv.Itoa(int(six.Scope_id))
		}
	}
}

// port converts a port from network byte order.
func port(n uint16) int {
	b := *(*[2]byte)(unsafe.Pointer(&n))
	return int(b[0])<<8 | int(b[1])
}

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	if d := c.detached.Load(); d != nil {
		return d.Read(p)
	}
	n, err := c.in.read(c, p)
	return n, c.wrap("read", err)
}

// Write buffers all of p to be sent, and blocks while the buffer is full.
func (c *Conn) Write(p []byte) (int, error) {
	if d := c.detached.Load(); d != nil {
		return d.Write(p)
	}
	n, err := c.out.write(c, p)
	return n, c.wrap("write", err)
}

// wrap wraps errors like package net.
func (c *Conn) wrap(op string, err error) error {
	if err == nil || errors.Is(err, io.EOF) {
		return err
	}
	return &net.OpError{Op: op, Net: "tcp", Source: c.listener.address, Addr: &c.remote, Err: err}
}

// Close ends reading and writing. Written data is still sent.
func (c *Conn) Close() error {
	if !c.closed.CompareAndSwap(false, true) {
		return c.wrap("close", net.ErrClosed)
	}
	c.in.close()
	c.out.close(c.loop.clock.now.Load())
	if d := c.detached.Load(); d != nil {
		return d.Close()
	}
	c.loop.mark(c)
	return nil
}

// endSoon closes the connection, and bounds the time for sending written data.
func (c *Conn) endSoon(until int64) {
	_ = c.Close() // it may be closed
	c.out.endBy(until)
	c.moved.Store(true)
	c.loop.list(c)
}

// LocalAddr returns the address to which the client connected.
func (c *Conn) LocalAddr() net.Addr {
	if d := c.detached.Load(); d != nil {
		return d.LocalAddr()
	}
	if !c.listener.address.IP.IsUnspecified() {
		return c.listener.address
	}
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	if c.out.freed { // the descriptor may have been reused
		return c.listener.address
	}
	name, err := unix.Getsockname(c.fd)
	if err != nil {
		return c.listener.address
	}
	switch name := name.(type) {
	case *unix.SockaddrInet4:
		return &net.TCPAddr{IP: name.Addr[:], Port: name.Port}
	case *unix.SockaddrInet6:
		return &net.TCPAddr{IP: name.Addr[:], Port: name.Port}
	}
	return c.listener.address
}

// RemoteAddr returns the client's address.
func (c *Conn) RemoteAddr() net.Addr { return &c.remote }

// SetDeadline sets both deadlines.
func (c *Conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

// SetReadDeadline sets when reading fails. The time for a first request began before a goroutine had
// the connection.
func (c *Conn) SetReadDeadline(t time.Time) error {
	if d := c.detached.Load(); d != nil {
		return d.SetReadDeadline(t)
	}
	first := c.first
	if first != never {
		c.first = never
	}
	return c.setDeadline(&c.in.direction, t, first)
}

// SetWriteDeadline sets when writing fails, and until when data written from now on
// may be sent.
func (c *Conn) SetWriteDeadline(t time.Time) error {
	if d := c.detached.Load(); d != nil {
		return d.SetWriteDeadline(t)
	}
	return c.setDeadline(&c.out.direction, t, never)
}

func (c *Conn) setDeadline(d *direction, t time.Time, latest int64) error {
	if c.closed.Load() {
		return c.wrap("set", net.ErrClosed)
	}
	at := min(c.loop.clock.at(t), latest)
	d.set(at, c.loop.clock.now.Load())
	c.checkBy(at)
	return nil
}

// checkBy makes the loop check deadlines by this time.
func (c *Conn) checkBy(at int64) {
	if at < c.watched.Load() {
		c.moved.Store(true)
		c.loop.mark(c)
	}
}

// alarm returns when the connection must be checked next if there are no events.
func (c *Conn) alarm() int64 {
	return min(c.in.alarm(), c.out.alarm(), c.out.lingering(c.attended))
}

// expire expires the deadlines that have passed.
func (c *Conn) expire(now int64) {
	c.in.expire(now)
	c.out.expire(now)
	c.out.expireLingering(now, c.attended)
}

// direction is the common part of receiving and sending.
type direction struct {
	mu       sync.Mutex
	changed  sync.Cond // of mu; broadcast when there may be data, space or a turn
	busy     bool      // a goroutine reads, or writes: others wait for their turn
	closed   bool
	failed   error // permanent error
	deadline int64
	expired  bool // the deadline has passed
	pending  bool // the kernel has a request
}

func (d *direction) init() {
	d.changed.L = &d.mu
	d.deadline = never
}

// begin waits for a reader's or writer's turn.
func (d *direction) begin() {
	d.mu.Lock()
	for d.busy {
		d.changed.Wait()
	}
	d.busy = true
}

func (d *direction) end() {
	d.busy = false
	d.changed.Broadcast()
	d.mu.Unlock()
}

// refusal returns why reading, or writing, is not possible now.
func (d *direction) refusal() error {
	switch {
	case d.closed:
		return net.ErrClosed
	case d.expired:
		return os.ErrDeadlineExceeded
	}
	return nil
}

func (d *direction) close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closed = true
	d.changed.Broadcast()
}

// set changes the deadline.
func (d *direction) set(at, now int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.deadline, d.expired = at, at <= now
	if d.expired {
		d.changed.Broadcast()
	}
}

// alarm returns when the deadline passes, unless it has.
func (d *direction) alarm() int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.expired || d.closed {
		return never
	}
	return d.deadline
}

func (d *direction) expire(now int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.deadline <= now && !d.expired {
		d.expired = true
		d.changed.Broadcast()
	}
}
