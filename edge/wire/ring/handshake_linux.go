package ring

import "time"

const (
	// maxShaking is the longest that a loop goes on with handshakes before it looks at its other connections.
	maxShaking = 5 * time.Millisecond
	// maxInLine is the number of bytes beyond which nothing more is received from a connection that waits in line.
	maxInLine = 2 * bufferSize
)

// handshakes are the connections of a loop whose bytes wait for the next step of their handshake.
type handshakes struct {
	fresh, begun line
	// pausedAt is when the loop last left some of them waiting; zero if it left none.
	pausedAt time.Time
}

func (h *handshakes) areWaiting() bool { return len(h.fresh) > 0 || len(h.begun) > 0 }

// line is connections in the order of their arrival.
type line []*Conn

// next removes the first connection that is still open; nil if there is none.
func (l *line) next() *Conn {
	for len(*l) > 0 {
		c := (*l)[0]
		(*l)[0] = nil
		*l = (*l)[1:]
		if !c.closed.Load() {
			return c
		}
	}
	return nil
}

// stage returns how far the handshake of a connection has come. One without a layer needs none.
func (c *Conn) stage() Stage {
	switch {
	case c.channel != nil:
		return c.channel.Stage()
	case c.listener.layers == nil:
		return Established
	}
	return New
}

// lineUp keeps what a connection has sent until it is its turn.
func (l *loop) lineUp(c *Conn, received []byte) {
	if c.isInLine {
		c.in.rest = append(c.in.rest, received...)
		return
	}
	c.isInLine = true
	c.in.rest = append(l.buffer(), received...)
	if c.stage() == New {
		l.handshakes.fresh = append(l.handshakes.fresh, c)
	} else {
		l.handshakes.begun = append(l.handshakes.begun, c)
	}
}

// mustWait reports whether nothing may be received until it is the connection's turn. A new one goes on receiving: its
// first message may come in pieces, and if its client gives up, it costs nothing. One that has begun may have sent its
// request and ended, and must still be answered.
func (c *Conn) mustWait() bool {
	return c.isInLine && (c.stage() == Begun || len(c.in.rest) >= maxInLine)
}

// shakeSome takes the next steps of waiting handshakes, those that have begun first. While both have work to do,
// handshakes get as much time as established connections, so that a flood of either does not starve the other.
func (l *loop) shakeSome() {
	h := &l.handshakes
	if !h.areWaiting() {
		return
	}
	until := time.Now()
	if !h.pausedAt.IsZero() {
		until = until.Add(min(until.Sub(h.pausedAt), maxShaking))
	}
	l.shakeUntil(&h.begun, until)
	l.shakeUntil(&h.fresh, until)
	h.pausedAt = time.Time{}
	if h.areWaiting() {
		h.pausedAt = time.Now()
	}
}

// shakeUntil serves the first connection of a line, and others until a time.
func (l *loop) shakeUntil(waiting *line, until time.Time) {
	for c := waiting.next(); c != nil; c = waiting.next() {
		l.shake(c)
		if len(*waiting) == 0 || !time.Now().Before(until) {
			return
		}
	}
}

// shake gives a connection's channel the bytes that have waited.
func (l *loop) shake(c *Conn) {
	received := c.in.rest
	c.in.rest, c.isInLine = nil, false
	l.openChannel(c)
	l.answer(c, received)
	l.keep(received)
	l.todo = append(l.todo, c)
}

// openChannel gives a connection its channel, unless it has one.
func (l *loop) openChannel(c *Conn) {
	if c.channel == nil {
		c.channel = c.listener.layers[l.number].Open(c)
	}
}

// renew gives a connection whose handshake has begun the whole time for the rest of it and its first request: it may
// have waited in line for most of that. A listener that is being closed waits no longer than before.
func (l *loop) renew(c *Conn) {
	if c.listener.closed.Load() {
		return
	}
	c.in.deadline, c.in.expired = l.clock.now.Load()+int64(c.listener.service.FirstTimeout), false
	l.checkBy(c, c.in.deadline)
}
