package wasm

import (
	"math"
	"sync"
	"sync/atomic"
	"time"
)

// breaker is a filter's circuit breaker. It trips when the filter fails too often: the
// filter is not called, and its visits follow its fail mode. After each CoolDown one
// visit tries it; when that succeeds the breaker closes.
type breaker struct {
	limits TripLimits
	open   atomic.Bool

	mu    sync.Mutex
	since time.Time // when the window began
	count int       // failures in it
	retry time.Time // when a visit may try it, while open
}

// TripLimits says when a filter trips.
type TripLimits struct {
	Failures int           // number of failures that trip it; 0 means 50
	Window   time.Duration // in which they must happen; 0 means 10 s
	CoolDown time.Duration // until a visit tries it again; 0 means 10 s
}

// NeverTrip is for hosts that try filters out.
var NeverTrip = TripLimits{Failures: math.MaxInt32}

func (l TripLimits) withDefaults() TripLimits {
	if l.Failures == 0 {
		l.Failures = 50
	}
	if l.Window == 0 {
		l.Window = 10 * time.Second
	}
	if l.CoolDown == 0 {
		l.CoolDown = 10 * time.Second
	}
	return l
}

// slowCall is the time after which a call of class go counts as a failure, and again for
// each further slowCall that it takes.
const slowCall = 20 * time.Millisecond

// failed counts a failure.
func (b *breaker) failed(now time.Time) { b.fail(now, 1) }

// slow counts a slow call as failures, and reports whether it was slow.
func (b *breaker) slow(now time.Time, took time.Duration) bool {
	n := int(took / slowCall)
	if n > 0 {
		b.fail(now, n)
	}
	return n > 0
}

func (b *breaker) fail(now time.Time, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if now.Sub(b.since) >= b.limits.Window {
		b.since, b.count = now, 0
	}
	if b.count += n; b.count >= b.limits.Failures || b.open.Load() {
		b.retry = now.Add(b.limits.CoolDown)
		b.open.Store(true)
	}
}

// admits reports whether a visit may try the tripped filter.
func (b *breaker) admits(now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if now.Before(b.retry) {
		return false
	}
	b.retry = now.Add(b.limits.CoolDown) // for the next visit, if this one does not succeed
	return true
}

// reset closes the breaker after a visit that succeeded.
func (b *breaker) reset() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.count = 0
	b.open.Store(false)
}
