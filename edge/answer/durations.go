package answer

import (
	"math/bits"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// timedEvery is how many visits there are to each that is timed: reading the clock costs more than the count. It is
	// a power of two.
	timedEvery = 8
	// firstBucketBits is the power of two, in nanoseconds, at which the first bucket ends: 8 µs. Each bucket ends at
	// twice the time of the one before, and the last has no end.
	firstBucketBits = 13
	durationBuckets = 21
)

// durations counts how long visits took, from when their request was read until their response was ready to be sent.
type durations struct {
	buckets     [durationBuckets]atomic.Uint64
	nanoseconds atomic.Uint64
}

func (d *durations) add(took time.Duration) {
	nanoseconds := uint64(max(took, 0))
	bucket := min(bits.Len64(nanoseconds>>firstBucketBits), durationBuckets-1)
	d.buckets[bucket].Add(1)
	d.nanoseconds.Add(nanoseconds)
}

// bucketEnd returns the time within which the visits of a bucket were answered.
func bucketEnd(bucket int) time.Duration { return 1 << (firstBucketBits + bucket) }

// Histogram says how long visits took. One visit in eight is timed, and counts eight times.
type Histogram struct {
	Visits uint64
	Sum    time.Duration
	Within map[float64]uint64 // how many visits took at most so many seconds
}

// histogramOf adds up the durations of several slots.
func histogramOf(slots []*durations) Histogram {
	histogram := Histogram{Within: make(map[float64]uint64, durationBuckets-1)}
	var timed [durationBuckets]uint64
	for _, slot := range slots {
		addUp(timed[:], slot.buckets[:])
		histogram.Sum += time.Duration(slot.nanoseconds.Load() * timedEvery)
	}
	for bucket, visits := range timed {
		histogram.Visits += visits * timedEvery
		if bucket < durationBuckets-1 {
			histogram.Within[bucketEnd(bucket).Seconds()] = histogram.Visits
		}
	}
	return histogram
}

// recentRedirects is a histogram in which redirects weigh less the older they are.
type recentRedirects struct {
	mu      sync.Mutex
	counted [durationBuckets]uint64
	weights [durationBuckets]float64
}

const (
	// fading is what a redirect's weight is multiplied by each second: most of it is gone after a minute.
	fading = 0.95
	// leastWeight is the weight below which no redirect is recent.
	leastWeight = 0.01
)

// RedirectTime returns within what time 99 of 100 recent redirects were answered; 0: there were none. It must be called
// about once a second.
func (a *Answerer) RedirectTime() time.Duration {
	recent := &a.recent
	recent.mu.Lock()
	defer recent.mu.Unlock()
	var counted [durationBuckets]uint64
	for i := range a.visits {
		addUp(counted[:], a.visits[i].counters.redirects.buckets[:])
	}
	total := 0.0
	for bucket := range counted {
		recent.weights[bucket] = fading*recent.weights[bucket] + float64(counted[bucket]-recent.counted[bucket])
		total += recent.weights[bucket]
	}
	recent.counted = counted
	if total < leastWeight {
		return 0
	}
	bucket := 0
	for faster := recent.weights[0]; faster < 0.99*total; faster += recent.weights[bucket] {
		bucket++
	}
	return bucketEnd(bucket)
}
