package raftstore

import (
	"fmt"
	"sync"
	"time"
)

// A disk that hangs returns no error: a write just does not end. The Raft library sends heartbeats from
// goroutines of their own, so a leader that waits for its disk would lead for ever, and could not even be
// asked to hand over. The store therefore leaves the network until the write has ended. To the others, that
// is a partition, which Raft handles.

// hangTicks is the number of ticks in Config.HangTimeout. Writes are timed in ticks and not by a clock, so
// that a process that was suspended, or got no processor time, does not blame its disk.
const hangTicks = 28

// pendingWrites has the writes to the disk that have not ended yet.
type pendingWrites struct {
	mu    sync.Mutex
	ticks int
	begun map[int]int // the number of writes, by the tick in which they began; no zeros
}

// do calls write, which is pending until it returns.
func (p *pendingWrites) do(write func() error) error {
	tick := p.begin()
	defer p.end(tick)
	return write()
}

func (p *pendingWrites) begin() (tick int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.begun == nil {
		p.begun = map[int]int{}
	}
	p.begun[p.ticks]++
	return p.ticks
}

func (p *pendingWrites) end(tick int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.begun[tick]--
	if p.begun[tick] == 0 {
		delete(p.begun, tick)
	}
}

// tick lets one tick pass and returns the age, in ticks, of the oldest pending write; 0 if there is none.
func (p *pendingWrites) tick() (age int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ticks++
	for tick := range p.begun {
		age = max(age, p.ticks-tick)
	}
	return age
}

// hang is the state of the disk.
type hang struct {
	since time.Time // when the write began that does not end; zero: the disk responds
}

// Hung returns an ErrHung while a write to the disk has been pending for longer than Config.HangTimeout, and
// nil otherwise. It does not touch the disk.
func (s *Store) Hung() error { return s.hangError(s.hang.load()) }

func (s *Store) hangError(h hang) error {
	if h.since.IsZero() {
		return nil
	}
	return fmt.Errorf("%w: a write to %s has not ended after %s", ErrHung, s.config.Dir, time.Since(h.since).Round(time.Second))
}

func (s *Store) tickLength() time.Duration {
	return max(s.config.HangTimeout/hangTicks, time.Millisecond)
}

// watchWrites notices when the disk is slow or hangs, and when it responds again, until the store is closed.
func (s *Store) watchWrites() {
	ticker := time.NewTicker(s.tickLength())
	defer ticker.Stop()
	var recent slowness
	for {
		select {
		case <-ticker.C:
		case <-s.closed:
			return
		}
		age := s.writes.tick()
		s.setSlow(recent.tick(age))
		hangs := age > hangTicks
		since := s.hang.load().since
		switch {
		case hangs && since.IsZero():
			s.setHang(hang{since: time.Now().Add(-s.config.HangTimeout)})
			// This comes last, because the log may be on the same disk.
			s.logger.Error("the disk hangs; this node accepts no changes until it responds", "folder", s.config.Dir, "waited", s.config.HangTimeout)
		case !hangs && !since.IsZero():
			s.setHang(hang{})
			s.logger.Warn("the disk responds again", "folder", s.config.Dir, "after", time.Since(since).Round(time.Second))
		}
	}
}

// setHang records the state of the disk, disconnects or reconnects the node, and wakes waiting callers.
func (s *Store) setHang(next hang) {
	s.hang.update(func(h *hang) { *h = next })
	if s.stream != nil {
		s.stream.setOffline(!next.since.IsZero())
	}
	s.leadership.update(func(*leadership) {})
}

// hasResigned reports whether this node has left the leadership to the others because its disk hangs. The only
// voter has nobody to leave it to.
func (s *Store) hasResigned() bool { return !s.hang.load().since.IsZero() && !s.soleVoter() }
