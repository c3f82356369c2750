package site

import (
	"slices"
	"sync"
	"time"
)

// pool has the idle connections to one origin that fetch uses. The zero value is empty.
type pool struct {
	mu       sync.Mutex
	idle     []*connection // the one that was used last is last
	sweeping *time.Timer   // nil: none is set
	isClosed bool
}

// take returns an idle connection that the origin has not closed; nil if there is none.
func (p *pool) take() *connection {
	for {
		c := p.pop()
		if c == nil || c.isQuiet() {
			return c
		}
		c.close()
	}
}

func (p *pool) pop() *connection {
	p.mu.Lock()
	defer p.mu.Unlock()
	last := len(p.idle) - 1
	if last < 0 {
		return nil
	}
	c := p.idle[last]
	p.idle = slices.Delete(p.idle, last, last+1)
	return c
}

// put keeps a connection for another request, or closes it.
func (p *pool) put(c *connection) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.isClosed || len(p.idle) >= maxIdle {
		c.close()
		return
	}
	c.idleSince = time.Now()
	p.idle = append(p.idle, c)
	if p.sweeping == nil {
		p.sweeping = time.AfterFunc(idleTimeout, p.sweep)
	}
}

// sweep closes the connections that have been idle for too long.
func (p *pool) sweep() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sweeping = nil
	old := 0
	for old < len(p.idle) && time.Since(p.idle[old].idleSince) >= idleTimeout {
		p.idle[old].close()
		old++
	}
	p.idle = slices.Delete(p.idle, 0, old)
	if len(p.idle) > 0 {
		p.sweeping = time.AfterFunc(idleTimeout-time.Since(p.idle[0].idleSince), p.sweep)
	}
}

// close closes the idle connections, and those that are put back later.
func (p *pool) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.isClosed = true
	if p.sweeping != nil {
		p.sweeping.Stop()
	}
	for _, c := range p.idle {
		c.close()
	}
	p.idle = nil
}
