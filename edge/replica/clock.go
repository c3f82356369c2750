package replica

import (
	"sync"
	"sync/atomic"
	"time"
)

// setBackAfter is how long heartbeats must be behind the clock before it is set back.
const setBackAfter = 10 * time.Second

// Clock is the cluster's time, set by heartbeats. Between them it advances
// with the monotonic clock: changes to this machine's clock do not affect it.
// Before the first heartbeat it is this machine's clock. The zero value is ready.
//
// A heartbeat that is behind the clock was delayed, or the leader's clock was set back, or a new
// leader's clock is behind the old one's. Only if a clock is behind do all later heartbeats stay
// behind, so they must do so for some time before the clock is set back. A relay that repeats
// heartbeats of a longer time looks the same, but the edge is stale each time it starts over.
type Clock struct {
	last atomic.Pointer[clockReading]

	mu       sync.Mutex
	newest   time.Time     // cluster time of the newest heartbeat, or of the last one that set the clock back
	previous time.Time     // cluster time of the previous heartbeat
	behind   *clockReading // the least delayed of successive heartbeats behind the clock; nil: the last one was not
	since    time.Time     // time of the first of them
	latest   *clockReading // the last heartbeat
}

// clockReading pairs the cluster's time with this machine's. It is immutable.
type clockReading struct{ cluster, here time.Time }

// at returns the cluster's time at a moment returned by time.Now.
func (r *clockReading) at(here time.Time) time.Time { return r.cluster.Add(here.Sub(r.here)) }

// heartbeat sets the clock to the time of a heartbeat that has just arrived, unless it was delayed.
// It returns how far the heartbeat is behind the clock, and whether it is newer than those before it:
// a relay can repeat old ones. mayQueue says that heartbeats queue behind other data, perhaps for long.
func (c *Clock) heartbeat(cluster time.Time, mayQueue bool) (delay time.Duration, isNew bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	reading := &clockReading{cluster: cluster.Round(0), here: time.Now()}
	repeated := !reading.cluster.After(c.previous)
	c.previous, c.latest = reading.cluster, reading
	last := c.last.Load()
	if last == nil || !reading.cluster.Before(last.at(reading.here)) {
		c.set(reading)
		return 0, true
	}
	switch {
	case mayQueue:
		c.behind = nil
	case c.behind == nil || repeated:
		c.behind, c.since = reading, reading.here
	case reading.cluster.After(c.behind.at(reading.here)):
		c.behind = reading
	}
	isNew = reading.cluster.After(c.newest)
	if c.behind != nil && reading.here.Sub(c.since) >= setBackAfter {
		c.set(c.behind)
		isNew = true
	}
	if isNew {
		c.newest = reading.cluster
	}
	return c.At(reading.here).Sub(reading.cluster), isNew
}

// SetBack sets the clock back to the heartbeats at once: something else has shown that it is ahead.
func (c *Clock) SetBack() {
	c.mu.Lock()
	defer c.mu.Unlock()
	reading := c.behind
	if reading == nil {
		reading = c.latest
	}
	if here := time.Now(); reading != nil && reading.at(here).Before(c.At(here)) {
		c.set(reading)
	}
}

// set sets the clock. The mutex is held.
func (c *Clock) set(reading *clockReading) {
	c.last.Store(reading)
	c.newest, c.behind = reading.cluster, nil
}

// Now returns the cluster's time.
func (c *Clock) Now() time.Time { return c.At(time.Now()) }

// At returns the cluster's time at a moment returned by time.Now.
func (c *Clock) At(here time.Time) time.Time {
	last := c.last.Load()
	if last == nil {
		return here
	}
	return last.at(here)
}
