package ring

import (
	"sync/atomic"
	"time"
)

// youngTimeout is how long a new connection may take to send its first request when its listener is
// being closed.
const youngTimeout = 5 * time.Second

// maxSpare is how many empty buffers a loop keeps.
const maxSpare = 2 * maxBatch

// take handles what a connection has sent that no goroutine has. It reports whether the connection needs
// nothing more.
func (l *loop) take(c *Conn, received []byte) bool {
	if c.stage() != Established {
		l.lineUp(c, received)
		return false
	}
	return l.answer(c, received)
}

// answer answers what a connection has sent, or hands it over. It reports whether the connection needs
// nothing more.
func (l *loop) answer(c *Conn, received []byte) bool {
	service, now := c.listener.service, l.clock.now.Load()
	out, together := c.out.waiting, l.canSendNow(c)
	switch {
	case together:
		out = l.next.memory[len(l.next.memory):]
	case out == nil:
		out = l.buffer()
	}
	if !c.out.unsent() {
		c.out.until = 0
	}
	reply := l.ask(c, received, out)
	if reply.HasAnswered {
		c.asked, c.in.deadline, c.in.expired = true, now+int64(service.IdleTimeout), false
		l.checkBy(c, c.in.deadline)
	}
	switch {
	case len(reply.Out) > len(out):
		c.out.until = max(c.out.until, now+int64(service.WriteTimeout))
		if together && !reply.Leaves && !reply.Closes {
			l.sendNow(c, reply.Out)
			return true
		}
		c.out.waiting = reply.Out
		if together {
			c.out.waiting = append(l.buffer(), reply.Out...)
		}
	case c.out.waiting == nil && !together:
		l.keep(out)
	}
	c.steady = reply.HasAnswered && !reply.Leaves
	switch {
	case reply.Closes:
		_ = c.Close()
	case reply.Leaves:
		c.in.rest = append(c.in.rest, received[reply.Taken:]...)
		l.hand(c)
	}
	return false
}

// ask gives received bytes to the connection's channel, or without one to the loop's Answerer.
func (l *loop) ask(c *Conn, received, out []byte) Reply {
	if c.channel == nil {
		response, answered, closing := c.listener.answerers[l.number].Answer(c, received, out)
		return Reply{
			Out: response, Taken: answered, HasAnswered: answered > 0,
			Closes: closing, Leaves: answered < len(received),
		}
	}
	wasNew := c.channel.Stage() == New
	reply := c.channel.Receive(received, out)
	if wasNew && c.channel.Stage() != New {
		l.renew(c)
	}
	return reply
}

// buffer returns an empty buffer.
func (l *loop) buffer() []byte {
	if n := len(l.spare); n > 0 {
		b := l.spare[n-1]
		l.spare = l.spare[:n-1]
		return b
	}
	return make([]byte, 0, 512)
}

// keep keeps a buffer for other connections.
func (l *loop) keep(b []byte) {
	if cap(b) > 0 && cap(b) <= maxKept && len(l.spare) < maxSpare {
		l.spare = append(l.spare, b[:0])
	}
}

// attend does what deadlines and errors require on a connection that no goroutine has.
func (l *loop) attend(c *Conn) {
	switch {
	case c.in.failed != nil || c.out.failed != nil:
		_ = c.Close()
	case !c.in.expired:
	case c.asked || c.listener.closed.Load():
		_ = c.Close()
	default:
		c.out.waiting = l.dismissal(c)
		c.out.until = l.clock.now.Load() + int64(c.listener.service.WriteTimeout)
		_ = c.Close()
	}
}

// dismissal returns what is to be sent on a connection whose first request has not come in time.
func (l *loop) dismissal(c *Conn) []byte {
	if c.listener.layers != nil {
		l.openChannel(c)
		return c.channel.Dismiss(c.out.waiting)
	}
	return c.listener.answerers[l.number].Dismiss(c, l.buffer())
}

// hand gives a connection to a goroutine.
func (l *loop) hand(c *Conn) {
	if !c.asked {
		c.first = c.in.deadline
	}
	c.attended, c.asked = true, true
	c.in.deadline, c.in.expired = never, false
	c.listener.arrivals.push(&session{Conn: c})
	c.listener.leave()
}

// takeBack continues to serve a connection that its goroutine has returned.
func (l *loop) takeBack(c *Conn) {
	c.returned.Store(false)
	c.listener.unattended.Add(1)
	c.attended = false
	now := l.clock.now.Load()
	c.in.idle, c.in.parked, c.in.wanted = false, false, false
	c.in.deadline, c.in.expired = now+int64(c.listener.service.IdleTimeout), false
	if c.out.unsent() {
		c.out.until = min(c.out.until, now+int64(c.listener.service.WriteTimeout))
	}
	c.out.deadline, c.out.expired = never, false
	c.moved.Store(true)
	if c.listener.closed.Load() {
		l.dismiss(c)
		return
	}
	if rest := c.in.rest; len(rest) > 0 {
		c.in.rest = nil
		l.answer(c, rest)
	}
}

// dismiss closes a connection whose listener is closed if no goroutine has it. A new one may still
// send a request.
func (l *loop) dismiss(c *Conn) {
	switch {
	case c.attended || c.closed.Load():
	case c.asked:
		_ = c.Close()
	default:
		c.in.deadline = min(c.in.deadline, l.clock.now.Load()+int64(youngTimeout))
		c.moved.Store(true)
		l.todo = append(l.todo, c)
	}
}

// dismissFrom dismisses a listener's connections from a slot on, some at a time. New ones are dismissed by enrol.
func (l *loop) dismissFrom(slot int, of *Listener) {
	end := min(slot+maxBatch, len(l.conns))
	for _, c := range l.conns[slot:end] {
		if c != nil && c.listener == of {
			l.dismiss(c)
		}
	}
	if end < len(l.conns) {
		l.call(func() { l.dismissFrom(end, of) })
	}
}

// session is a connection while a goroutine has it.
type session struct {
	*Conn
	ended atomic.Bool
}

// SetIdle implements Handed.
func (s *session) SetIdle(idle bool) {
	if s.ended.Load() {
		return
	}
	s.in.mu.Lock()
	defer s.in.mu.Unlock()
	s.in.idle = idle
}

// Close returns an idle connection to its loop and closes others.
func (s *session) Close() error {
	isReturned := s.Return()
	if isReturned {
		return nil
	}
	wasEnded := s.ended.Swap(true)
	if wasEnded {
		return nil
	}
	return s.Conn.Close()
}

// Return implements Handed.
func (s *session) Return() bool {
	s.in.mu.Lock()
	idle := s.in.parked && !s.in.closed
	s.in.mu.Unlock()
	if !idle || !s.ended.CompareAndSwap(false, true) {
		return false
	}
	s.returned.Store(true)
	s.loop.mark(s.Conn)
	return true
}

// Channel implements Handed.
func (s *session) Channel() Channel { return s.channel }
