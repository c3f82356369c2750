package ring

import (
	"io"
	"os"

	"golang.org/x/sys/unix"

	"suodi/edge/wire/uring"
)

// kind is the kind of a request; together with a number, mostly a slot, it is the request's ID.
type kind uint64

const (
	receiving kind = iota
	sending
	watching  // of a listener, or the bell
	ignored   // only errors complete, and do not matter
	answering // only those complete that were not sent whole

	kindBits = 3
)

// bellNumber is the number of the request that watches the loop's eventfd.
const bellNumber = 1<<32 - 1

func (k kind) of(number uint32) uint64 { return uint64(number)<<kindBits | uint64(k) }

// watchInput makes the loop notice when a descriptor becomes readable.
func (l *loop) watchInput(fd int, number uint32) {
	e := l.queue.Next()
	e.WatchInput(fd)
	e.ID = watching.of(number)
}

// advance submits the requests that a connection needs.
func (l *loop) advance(c *Conn) {
	if c.gone { // its descriptor may have been reused
		return
	}
	l.enrol(c)
	if c.returned.Load() {
		l.takeBack(c)
	}
	if c.sentIn == l.turn {
		l.todo = append(l.todo, c) // its response goes first
		return
	}
	if !c.attended && !c.closed.Load() {
		l.attend(c)
	}
	if c.moved.Load() {
		c.moved.Store(false)
		l.watch(c)
	}
	l.send(c)
	l.receive(c)
	if c.closed.Load() {
		l.finish(c)
	} else if c.detaching.Load() {
		l.release(c)
	}
}

func (l *loop) send(c *Conn) {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	if b := c.out.take(); len(b) > 0 {
		e := l.queue.Next()
		e.SendSome(c.fd, b)
		e.ID = sending.of(c.slot)
		if !c.attended { // its client may not read
			l.checkBy(c, c.out.until)
		}
	}
}

func (l *loop) receive(c *Conn) {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	if c.in.closed || c.in.failed != nil {
		return
	}
	late := !c.attended && len(c.out.waiting) > 0 // its client reads too slowly
	switch {
	case c.in.pending:
		if c.in.repeated && (late || c.attended) {
			l.stopReceiving(c)
		}
		return
	case late || c.attended && !c.in.wanted || c.mustWait():
		return
	}
	c.in.wanted, c.in.pending = false, true
	e := l.queue.Next()
	e.AwaitBytes(c.fd, c.in.later)
	if c.in.repeated = c.steady && l.queue.ForThread(); c.in.repeated {
		e.Repeatedly()
	}
	e.ID = receiving.of(c.slot)
}

// finish closes a connection's descriptor when all data is sent or dropped, and no request is
// pending.
func (l *loop) finish(c *Conn) {
	if c.out.sends() {
		l.watch(c) // until its deadline
		return
	}
	if c.in.pending {
		l.stopReceiving(c)
	}
	if c.out.pending && !c.stoppedOut {
		c.stoppedOut = true
		l.cancel(sending.of(c.slot))
	}
	if c.in.pending || c.out.pending {
		return
	}
	c.out.free()
	e := l.queue.Next()
	e.Close(c.fd)
	e.Quietly()
	e.ID = ignored.of(0)
	l.forget(c)
}

func (l *loop) stopReceiving(c *Conn) {
	if !c.stopping {
		c.stopping = true
		l.cancel(receiving.of(c.slot))
	}
}

// cancel ends a waiting request.
func (l *loop) cancel(id uint64) {
	e := l.queue.Next()
	e.Cancel(id)
	e.Quietly()
	e.ID = ignored.of(0)
}

// complete processes the result of a request.
func (l *loop) complete(done uring.Completion) {
	number := uint32(done.ID >> kindBits)
	switch kind(done.ID & (1<<kindBits - 1)) {
	case receiving:
		c := l.conns[number]
		if !l.received(c, done) {
			l.todo = append(l.todo, c)
		}
		l.buffers.Return(done)
	case sending:
		c := l.conns[number]
		l.sent(c, done)
	case answering:
		l.notSent(number, done)
	case watching:
		l.noticed(number, done)
	}
}

// noticed handles that a watched descriptor became readable.
func (l *loop) noticed(number uint32, done uring.Completion) {
	switch {
	case number != bellNumber:
		l.listeners[number].noticed(done.More())
	case !done.More():
		l.call(func() { l.watchInput(l.bell, bellNumber) })
	}
}

// received handles a result of receiving, and reports whether the connection needs nothing more.
func (l *loop) received(c *Conn, done uring.Completion) bool {
	more := done.More()
	if !more {
		c.stopping, c.in.later = false, int(done.Result) < bufferSize
	}
	if done.Result > 0 && !c.attended && !c.closed.Load() {
		c.in.pending = more
		return l.take(c, l.buffers.Bytes(done))
	}
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	c.in.pending = more
	switch err := done.Err(); {
	case done.Result > 0:
		c.in.deliver(l.buffers.Bytes(done))
	case done.Result == 0:
		c.in.failed = io.EOF
	case err == unix.EINTR || err == unix.ECANCELED || err == unix.ENOMEM || err == unix.ENOBUFS:
		c.in.wanted = c.in.into != nil
	default:
		c.in.failed = os.NewSyscallError("read", err)
	}
	if c.in.busy && !c.in.wanted {
		c.in.changed.Broadcast()
	}
	return false
}

func (l *loop) sent(c *Conn, done uring.Completion) {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	c.out.pending = false
	switch err := done.Err(); err {
	case 0:
		c.out.settle(int(done.Result))
	case unix.EINTR, unix.ECANCELED, unix.ENOMEM, unix.ENOBUFS:
	default:
		c.out.failed, c.out.waiting = os.NewSyscallError("write", err), nil
	}
	switch {
	case c.out.unsent() || c.closed.Load() || c.out.failed != nil || c.detaching.Load():
		l.todo = append(l.todo, c)
	case !c.attended:
		one, other := c.out.release()
		l.keep(one)
		l.keep(other)
	}
	if c.out.busy {
		c.out.changed.Broadcast()
	}
}
