package load

import (
	"time"

	"golang.org/x/sys/unix"
)

// off is the shortest time without its core that counts as an interruption of the loop's
// thread.
const off = int64(100 * time.Microsecond)

// presence detects when the loop's thread was kept off its core by other threads or the
// system: the server is not to blame for the latencies of that time. It does not detect
// when a host takes a virtual core away, nor when a thread that sleeps, as it does between
// visits that are far apart, is woken late.
type presence struct {
	clock func() int64 // processor time of the thread, in nanoseconds
	// clear is since when interruptions have had no effect. One has an effect after it
	// has ended, too: the visits that became due meanwhile begin all at once, and keep the
	// server busy for a while.
	clear  int64
	behind bool  // an interruption still has an effect
	lost   int64 // the longest of the interruptions that last had an effect
	wall   int64 // when processor time was last read,
	cpu    int64 // its value then,
	slept  int64 // and how long the thread has slept on purpose since
	looked int64 // when look was last called
}

// look compares wall time with processor time, which it reads only at intervals and after a
// gap between two calls.
func (p *presence) look(now int64) {
	gap := now - p.looked
	p.looked = now
	if gap <= off && now-p.wall < 10*off {
		return
	}
	cpu := p.clock()
	if lost := now - p.wall - p.slept - (cpu - p.cpu); gap > off && lost > off {
		if !p.behind {
			p.lost = 0
		}
		p.lost = max(p.lost, lost)
		p.behind = true
	}
	p.wall, p.cpu, p.slept = now, cpu, 0
}

// idle records that all visits that are due have been answered.
func (p *presence) idle(now int64) {
	if p.behind {
		p.behind, p.clear = false, now
	}
}

// aftermath is how many times its own length an interruption may delay a visit.
const aftermath = 4

// undisturbed reports whether no interruption explains the latency of a visit that should have begun at intended. The
// generator is always interrupted at some time while a server is frozen, and that is not why its visits wait.
func (p *presence) undisturbed(intended, now int64) bool {
	return !p.behind && intended >= p.clear || now-intended > aftermath*p.lost
}

// sleep records a time that the thread slept on purpose.
func (p *presence) sleep(from, until int64) {
	p.slept += until - from
	p.looked = until
}

// threadTime returns the processor time of this thread, in nanoseconds.
func threadTime() int64 {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // cannot fail with these arguments
	return t.Nano()
}
