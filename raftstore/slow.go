package raftstore

import (
	"errors"
	"fmt"
	"time"
)

// A disk is slow when, of the last slowWindow ticks, there were slowShare in which a write had been pending for more
// than slowTicks. With the default HangTimeout that is 5 of the last 20 seconds, counted after each write's first
// second: a disk that is merely busy, or that stalls once for a few seconds, stays below that.
const (
	slowTicks  = 4
	slowWindow = 80
	slowShare  = 20
)

// ErrSlow says that writes to this node's disk end, but take seconds again and again.
var ErrSlow = errors.New("the disk is slow")

// slowness remembers in which of the last ticks a write was overdue. It is used by one goroutine.
type slowness struct {
	overdue [slowWindow]bool
	next    int
	count   int // of the true values in overdue
}

// tick records the age, in ticks, of the oldest pending write, and reports whether the disk is slow.
func (w *slowness) tick(age int) bool {
	if w.overdue[w.next] {
		w.count--
	}
	w.overdue[w.next] = age > slowTicks
	if w.overdue[w.next] {
		w.count++
	}
	w.next = (w.next + 1) % slowWindow
	return w.count >= slowShare
}

// Slow returns an ErrSlow while writes to the disk keep taking seconds, and nil otherwise. Every change waits for the
// leader's disk, so a leader should then hand over.
func (s *Store) Slow() error {
	if !s.slow.Load() {
		return nil
	}
	overdue := (slowTicks * s.tickLength()).Round(time.Millisecond)
	return fmt.Errorf("%w: writes to %s keep taking more than %s", ErrSlow, s.config.Dir, overdue)
}

// setSlow records whether the disk is slow. The log may be on the same disk, and the caller times its writes, so it
// does not wait for the message.
func (s *Store) setSlow(slow bool) {
	if s.slow.Swap(slow) == slow {
		return
	}
	s.watchers.Go(func() {
		if slow {
			s.logger.Warn("the disk is slow", "folder", s.config.Dir)
		} else {
			s.logger.Info("the disk is quick again", "folder", s.config.Dir)
		}
	})
}
