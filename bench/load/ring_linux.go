package load

import (
	"encoding/binary"
	"fmt"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"suodi/edge/wire/uring"
)

// ring drives a loop's connections over io_uring: one system call sends requests and
// receives answers of many connections, so that the generator's core is not saturated
// before the server's.
type ring struct {
	loop    *loop
	queue   *uring.Queue
	buffers *uring.Buffers
	target  unix.RawSockaddrAny
	length  int // of target
	done    []uring.Completion
	pending int // requests
	err     error
}

const (
	ringEntries     = 1024
	ringCompletions = 4096
	ringBuffers     = 1024
	ringBufferSize  = 2048
)

func newRing(l *loop) (*ring, error) {
	queue, err := uring.Open(ringEntries, ringCompletions)
	if err != nil {
		return nil, err
	}
	r := &ring{loop: l, queue: queue}
	if r.buffers, err = queue.Provide(ringBuffers, ringBufferSize); err != nil {
		_ = queue.Close() // err matters more
		return nil, err
	}
	r.target, r.length = rawAddress(l.target)
	return r, nil
}

// rawAddress returns an address in the kernel's format, and its length.
func rawAddress(address unix.Sockaddr) (raw unix.RawSockaddrAny, length int) {
	switch a := address.(type) {
	case *unix.SockaddrInet4:
		four := (*unix.RawSockaddrInet4)(unsafe.Pointer(&raw))
		four.Family, four.Addr = unix.AF_INET, a.Addr
		binary.BigEndian.PutUint16((*[2]byte)(unsafe.Pointer(&four.Port))[:], uint16(a.Port))
		return raw, unix.SizeofSockaddrInet4
	case *unix.SockaddrInet6:
		six := (*unix.RawSockaddrInet6)(unsafe.Pointer(&raw))
		six.Family, six.Addr, six.Scope_id = unix.AF_INET6, a.Addr, a.ZoneId
		binary.BigEndian.PutUint16((*[2]byte)(unsafe.Pointer(&six.Port))[:], uint16(a.Port))
		return raw, unix.SizeofSockaddrInet6
	}
	return raw, 0
}

// A request's ID consists of its kind, its lane and the number of the lane's connection.
const (
	ringConnect = iota
	ringSend
	ringReceive

	ringKindBits = 2
	ringLaneBits = 20
)

// request returns an entry for a lane.
func (r *ring) request(i int32, kind uint64) *uring.Entry {
	e := r.queue.Next()
	for e == nil {
		if r.err = r.queue.Enter(); r.err != nil {
			return &uring.Entry{} // wait returns r.err
		}
		e = r.queue.Next()
	}
	if kind != ringSend { // sending completes only if it fails
		r.pending++
		r.loop.lanes[i].asked++
	}
	e.ID = uint64(r.loop.lanes[i].opened)<<(ringKindBits+ringLaneBits) | uint64(i)<<ringKindBits | kind
	return e
}

func (r *ring) connect(i int32) error {
	if r.queue.Room() < 3 { // linked requests must be submitted together
		if err := r.queue.Enter(); err != nil {
			return err
		}
	}
	e := r.request(i, ringConnect)
	e.Connect(r.loop.lanes[i].fd, &r.target, r.length)
	e.Then()
	r.sendAndReceive(i).Then() // otherwise receiving would fail first
	return nil
}

func (r *ring) send(i int32) { r.sendAndReceive(i) }

// sendAndReceive queues requests to send and to receive, and returns the first.
func (r *ring) sendAndReceive(i int32) *uring.Entry {
	c := &r.loop.lanes[i]
	e := r.request(i, ringSend)
	e.SendAll(c.fd, c.out)
	e.Quietly()
	r.receive(i, true)
	c.phase = laneReceive
	return e
}

func (r *ring) receive(i int32, later bool) {
	r.request(i, ringReceive).AwaitBytes(r.loop.lanes[i].fd, later)
}

func (r *ring) wait(ns int64) (int, error) {
	err := r.err
	if err == nil && ns > 0 {
		err = r.queue.EnterAndWait(time.Duration(ns))
	} else if err == nil {
		err = r.queue.Enter()
	}
	if err != nil {
		return 0, fmt.Errorf("io_uring: %w", err)
	}
	return r.queue.Reap(func(c uring.Completion) { r.done = append(r.done, c) }), nil
}

func (r *ring) handle() {
	for _, done := range r.done {
		kind, i := done.ID&(1<<ringKindBits-1), int32(done.ID>>ringKindBits&(1<<ringLaneBits-1))
		c := &r.loop.lanes[i]
		current := c.fd >= 0 && c.opened == uint32(done.ID>>(ringKindBits+ringLaneBits))
		if kind != ringSend {
			r.pending--
			if current {
				c.asked--
			}
		}
		if current && c.phase == laneReceive {
			r.take(i, c, kind, done)
		}
		r.buffers.Return(done)
	}
	r.done = r.done[:0]
}

// take handles the completion of a lane's request.
func (r *ring) take(i int32, c *lane, kind uint64, done uring.Completion) {
	err := done.Err()
	switch {
	case err == unix.ENOBUFS:
		r.receive(i, false)
	case err != 0:
		r.loop.broken(i, err)
	case kind == ringConnect:
		c.sent = len(c.out) // if not, the request to send completes with an error
	case kind == ringReceive:
		r.received(i, c, r.buffers.Bytes(done))
	}
}

// received handles bytes received on a lane.
func (r *ring) received(i int32, c *lane, b []byte) {
	if len(b) == 0 && c.answer.ended() {
		c.answer.close = true
		r.loop.answeredOn(i)
		return
	}
	if len(b) == 0 {
		r.loop.broken(i, nil)
		return
	}
	for len(b) > 0 {
		n := copy(c.in[c.have:], b)
		b = b[n:]
		done, err := r.loop.read(c, n)
		if err != nil {
			r.loop.failed(i, failBroken, err)
			return
		}
		if done || c.judged != "" {
			r.loop.answeredOn(i)
			return
		}
	}
	r.receive(i, false)
}

// hangUp shuts the connection down first if requests are pending: they would keep it open. They name it by its
// descriptor, which another connection may get next, so the kernel must have them before and end them before it is
// closed.
func (r *ring) hangUp(c *lane) {
	if c.asked > 0 {
		r.enter()
		_ = unix.Shutdown(c.fd, unix.SHUT_RDWR) // it may not be connected
		r.enter()
	}
	_ = unix.Close(c.fd) // the result does not matter
}

// enter submits what is queued. The next wait returns its error.
func (r *ring) enter() {
	if r.err == nil {
		r.err = r.queue.Enter()
	}
}

func (r *ring) close() {
	for end := r.loop.now() + int64(time.Second); r.pending > 0 && r.loop.now() < end; {
		if _, err := r.wait(int64(10 * time.Millisecond)); err != nil {
			return // the kernel may still write to the buffers
		}
		r.handle()
	}
	if r.pending == 0 {
		_ = r.queue.Close() // all connections are closed
	}
}
