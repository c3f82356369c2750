package ring

import (
	"errors"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"suodi/edge/wire"
)

// detached is a connection that its loop has given up, and that package net serves.
type detached struct {
	wire.Conn
	rest  []byte // what the loop had received and nobody had read; used by the reader only
	leave func() // tells the Service, once
}

// Read implements net.Conn.
func (d *detached) Read(p []byte) (int, error) {
	if len(d.rest) == 0 {
		return d.Conn.Read(p)
	}
	n := copy(p, d.rest)
	d.rest = d.rest[n:]
	return n, nil
}

// Close implements net.Conn.
func (d *detached) Close() error {
	d.leave()
	return d.Conn.Close()
}

// Detach takes the connection off its loop for good: from then on it behaves like one of package net, without
// deadlines at first, and outlives the loops. It waits until what has been written is sent, and must not be called
// while another goroutine reads or writes. If it fails, the connection is closed.
func (c *Conn) Detach() error {
	rest, err := c.awaitRelease()
	if err != nil {
		_ = c.Close() // it may be closed
		return c.wrap("detach", err)
	}
	leave := sync.OnceFunc(func() {
		if c.admitted {
			c.listener.service.Leave(&c.remote)
		}
	})
	tcp, err := adopt(c.fd)
	if err != nil {
		leave()
		_ = c.Close() // it may be closed
		return c.wrap("detach", err)
	}
	d := &detached{Conn: wire.Conn{TCPConn: tcp}, rest: rest, leave: leave}
	c.detached.Store(d)
	if c.closed.Load() { // Close may not have seen it
		_ = d.Close()
		return c.wrap("detach", net.ErrClosed)
	}
	return nil
}

// awaitRelease waits until the loop has given up the socket, and returns what it had received.
func (c *Conn) awaitRelease() (rest []byte, err error) {
	giveUp := time.AfterFunc(closeTimeout, func() { _ = c.Close() }) // the client does not read
	defer giveUp.Stop()
	c.detaching.Store(true)
	c.loop.mark(c)

	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	for !c.in.released && !c.in.closed {
		c.in.changed.Wait()
	}
	if !c.in.released {
		return nil, net.ErrClosed
	}
	rest, c.in.rest = c.in.rest, nil
	return rest, nil
}

// adopt returns a socket as a connection of package net, and closes the descriptor.
func adopt(fd int) (*net.TCPConn, error) {
	file := os.NewFile(uintptr(fd), "connection")
	defer func() { _ = file.Close() }() // the connection has a descriptor of its own
	conn, err := net.FileConn(file)
	if err != nil {
		return nil, err
	}
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return nil, errors.Join(errors.ErrUnsupported, conn.Close())
	}
	return tcp, nil
}

// CloseWrite ends the sending side of a connection that is detached.
func (c *Conn) CloseWrite() error {
	if d := c.detached.Load(); d != nil {
		return d.CloseWrite()
	}
	return c.wrap("close", errors.ErrUnsupported)
}

// SyscallConn returns the socket of a connection that is detached.
func (c *Conn) SyscallConn() (syscall.RawConn, error) {
	if d := c.detached.Load(); d != nil {
		return d.SyscallConn()
	}
	return nil, c.wrap("control", errors.ErrUnsupported)
}

// release gives up the socket of a connection that is being detached, once the kernel has no request for it. The
// result of each of those advances the connection again.
func (l *loop) release(c *Conn) {
	c.out.mu.Lock()
	isSending, hasFailed := c.out.unsent(), c.out.failed != nil
	c.out.mu.Unlock()
	if hasFailed {
		_ = c.Close()
		return
	}
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	if c.in.pending {
		l.stopReceiving(c)
	}
	if isSending || c.in.pending || c.in.closed {
		return
	}
	c.in.released = true
	l.forget(c)
	c.in.changed.Broadcast()
}
