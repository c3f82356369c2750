package load_test

import (
	"testing"
	"time"

	"suodi/bench/load"
)

// TestPresence simulates a generator that works, sleeps and is kept off its core: only the last counts
// as an interruption, until all visits that it delayed are answered.
func TestPresence(t *testing.T) {
	t.Parallel()
	const ms = int64(time.Millisecond)
	now, cpu := int64(0), int64(0)
	p := load.NewPresence(func() int64 { return cpu })
	works := func(d int64) { now, cpu = now+d, cpu+d; p.Look(now) }
	p.Look(now)
	expect := func(what string, intended int64, want bool) {
		t.Helper()
		if got := p.Undisturbed(intended, now); got != want {
			t.Errorf("%s: a visit due at %d ns is undisturbed: %t", what, intended, got)
		}
	}
	works(5 * ms)
	expect("a long piece of work", 0, true)
	p.Sleep(now, now+20*ms)
	now += 20 * ms
	works(ms / 100)
	expect("a sleep", 0, true)
	for range 100 {
		works(ms / 100)
	}
	before := now
	now += 3 * ms // another thread runs
	p.Look(now)
	expect("kept off", before, false)
	works(ms / 10)
	expect("visits are still waiting", now, false)
	expect("a server that was frozen long before", now-1000*ms, true)
	p.Idle(now)
	expect("a visit from before", before, false)
	expect("a new one", now, true)
}
