package site

import (
	"slices"
	"sync"
	"time"
)

// idleList has connections to one server that wait for the next request.
type idleList struct {
	most   int     // that it keeps
	shares *shares // bound the idle connections of all lists

	mu          sync.Mutex
	connections []*connection // the one that was used last is last
	sweeping    *time.Timer   // nil: none is set
	sweepsAt    time.Time
	isClosed    bool
}

// take returns a connection that the server has not closed, and is not about to; nil if there is none.
func (l *idleList) take() *connection {
	for {
		c := l.pop()
		if c == nil || time.Now().Before(c.expires) && c.isQuiet() {
			return c
		}
		c.close()
	}
}

func (l *idleList) pop() *connection {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := len(l.connections) - 1
	if last < 0 {
		return nil
	}
	c := l.connections[last]
	l.connections = slices.Delete(l.connections, last, last+1)
	l.shares.releaseIdle()
	return c
}

// put keeps a connection until it expires, or closes it.
func (l *idleList) put(c *connection) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isClosed || len(l.connections) >= l.most || !l.shares.admitIdle(len(l.connections)) {
		c.close()
		return
	}
	l.connections = append(l.connections, c)
	l.sweepBy(c.expires)
}

// sweepBy makes sure that there is a sweep at a time or before; mu is held.
func (l *idleList) sweepBy(at time.Time) {
	switch {
	case l.sweeping == nil:
		l.sweeping, l.sweepsAt = time.AfterFunc(time.Until(at), l.sweep), at
	case at.Before(l.sweepsAt):
		l.sweeping.Reset(time.Until(at))
		l.sweepsAt = at
	}
}

// sweep closes the connections that have expired.
func (l *idleList) sweep() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sweeping = nil
	now := time.Now()
	left := l.connections[:0]
	for _, c := range l.connections {
		if now.Before(c.expires) {
			left = append(left, c)
			l.sweepBy(c.expires)
		} else {
			c.close()
			l.shares.releaseIdle()
		}
	}
	clear(l.connections[len(left):])
	l.connections = left
}

// close closes the connections, and those that are put back later.
func (l *idleList) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.isClosed = true
	if l.sweeping != nil {
		l.sweeping.Stop()
	}
	for _, c := range l.connections {
		c.close()
		l.shares.releaseIdle()
	}
	l.connections = nil
}

// isOpen reports whether the list still keeps connections.
func (l *idleList) isOpen() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.isClosed
}
