package auth

import (
	"math"
	"sync"
	"time"
)

// bucket is a token bucket. A new one is full.
type bucket struct {
	level float64
	at    time.Time // of the level
}

// fill updates the level to now. A clock that steps back adds nothing.
func (b *bucket) fill(rate, size float64, now time.Time) {
	if passed := now.Sub(b.at); passed > 0 {
		b.level = math.Min(size, b.level+rate*passed.Seconds())
		b.at = now
	}
}

// after returns how long it takes to fill the bucket up to a level.
func (b *bucket) after(level, rate float64) time.Duration {
	if b.level >= level {
		return 0
	}
	return time.Duration(math.Ceil((level - b.level) / rate * float64(time.Second)))
}

// Rate limits the requests of a token on one node.
type Rate struct {
	PerSecond float64 // 0: no limit
	Burst     int     // at once
}

// Allowance is the result of Limiter.Take.
type Allowance struct {
	OK    bool          // the request is allowed
	Left  int           // further requests that are allowed at once
	Full  time.Duration // until the whole burst is available again
	Retry time.Duration // until a refused request is allowed
}

// maxLimited is for how many tokens requests are counted. There are always fewer tokens.
const maxLimited = 16_384

// Limiter limits the request rates of tokens. The zero value is ready to use. It is safe for
// concurrent use.
type Limiter struct {
	mu      sync.Mutex
	buckets map[string]*bucket
}

// Take counts a request of a token, if its rate allows it.
func (l *Limiter) Take(id string, rate Rate, now time.Time) Allowance {
	l.mu.Lock()
	defer l.mu.Unlock()
	size := float64(rate.Burst)
	b := l.buckets[id]
	if b == nil {
		if len(l.buckets) >= maxLimited {
			clear(l.buckets) // most of them belong to tokens that no longer exist
		}
		if l.buckets == nil {
			l.buckets = map[string]*bucket{}
		}
		b = &bucket{level: size, at: now}
		l.buckets[id] = b
	}
	b.fill(rate.PerSecond, size, now)
	a := Allowance{OK: b.level >= 1}
	if a.OK {
		b.level--
	}
	a.Left, a.Full, a.Retry = int(b.level), b.after(size, rate.PerSecond), b.after(1, rate.PerSecond)
	return a
}
