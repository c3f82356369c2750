package answer

import (
	"maps"
	"slices"
	"testing"
	"time"
)

// Visits are in the first bucket that is as long as they took, and the longest in none.
func TestDurations(t *testing.T) {
	t.Parallel()
	var a, b durations
	a.add(-time.Second) // as no clock should
	a.add(8 * time.Microsecond)
	a.add(9 * time.Microsecond)
	b.add(3 * time.Second)
	b.add(time.Hour)
	histogram := histogramOf([]*durations{&a, &b})
	upTo := map[time.Duration]uint64{}
	for seconds, visits := range histogram.Within {
		upTo[time.Duration(seconds*1e9).Round(time.Microsecond)] = visits / timedEvery
	}
	for bound, want := range map[time.Duration]uint64{
		8 * time.Microsecond: 2, 16 * time.Microsecond: 3, 2147484 * time.Microsecond: 3, 4294967 * time.Microsecond: 4,
	} {
		if got, ok := upTo[bound]; !ok || got != want {
			t.Errorf("%d visits took up to %v, want %d; bounds: %v", got, bound, want, slices.Sorted(maps.Keys(upTo)))
		}
	}
	if n := histogram.Visits; n != 5*timedEvery {
		t.Errorf("%d visits, want %d", n, 5*timedEvery)
	}
}

// The time within which most redirects are answered follows those of the last minute, and ends with them.
func TestRedirectTime(t *testing.T) {
	t.Parallel()
	r := &Answerer{visits: make([]visit, 2)}
	add := func(slot, n int, took time.Duration) {
		for range n {
			r.visits[slot].counters.redirects.add(took)
		}
	}
	expect := func(what string, want time.Duration) {
		t.Helper()
		if got := r.RedirectTime(); got != want {
			t.Errorf("%s: %v, want %v", what, got, want)
		}
	}
	expect("no visits", 0)
	add(0, 500, time.Microsecond)
	add(1, 499, time.Microsecond)
	add(1, 5, time.Second)
	expect("few are slow", 1<<firstBucketBits)
	add(0, 50, 20*time.Microsecond)
	expect("some are slower", 4<<firstBucketBits)
	for range 100 {
		r.RedirectTime()
		add(0, 50, time.Microsecond)
	}
	expect("all are fast again", 1<<firstBucketBits)
	for range 400 {
		r.RedirectTime()
	}
	expect("none for long", 0)
}

// As visit.count does it; most of the time is that for reading the clock.
func BenchmarkDurations(b *testing.B) {
	var d durations
	began := time.Now()
	for i := 0; b.Loop(); i++ {
		if i%timedEvery == 0 {
			d.add(time.Since(began))
		}
	}
}
