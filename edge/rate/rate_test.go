package rate_test

import (
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"suodi/edge/rate"
)

// start is when requests begin: like in an edge, after the limits were created.
var start = time.Now().Add(time.Hour)

func TestRate(t *testing.T) {
	t.Parallel()
	a, b := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
	r := rate.NewLimiter(10, 3, 0)
	for i := range 3 {
		if wait, ok := r.Allow(a, start); !ok {
			t.Fatalf("request %d of the burst is refused for %s", i, wait)
		}
	}
	if wait, ok := r.Allow(a, start); ok || wait != 100*time.Millisecond {
		t.Errorf("over the burst: wait %s, %t; want 100ms", wait, ok)
	}
	if _, ok := r.Allow(b, start); !ok {
		t.Error("another address is refused")
	}
	if _, ok := r.Allow(a, start.Add(99*time.Millisecond)); ok {
		t.Error("allowed before its time")
	}
	if _, ok := r.Allow(a, start.Add(100*time.Millisecond)); !ok {
		t.Error("refused at its time")
	}
	// After a long pause the full burst is available again, and no more.
	later, allowed := start.Add(time.Hour), 0
	for range 10 {
		if _, ok := r.Allow(a, later); ok {
			allowed++
		}
	}
	if allowed != 3 {
		t.Errorf("%d allowed after a rest; want 3", allowed)
	}
}

// TestRateWhenTheClockIsSet sets the wall clock back by an hour and forward by
// two: this must neither refuse requests nor reset limits.
func TestRateWhenTheClockIsSet(t *testing.T) {
	t.Parallel()
	r, address := rate.NewLimiter(1, 2, 0), netip.MustParseAddr("192.0.2.1")
	now := time.Now()
	r.Allow(address, now)
	if _, ok := r.Allow(address, wallAt(now, -time.Hour)); !ok {
		t.Error("refused after the clock was set back")
	}
	if wait, ok := r.Allow(address, wallAt(now, time.Hour)); ok || wait > time.Second {
		t.Errorf("after the clock was set forward: %s, %t; want to wait a second", wait, ok)
	}
}

// wallAt returns what time.Now would have returned if the wall clock had been
// changed: only its monotonic reading stays the same. Package time has no
// function for that.
func wallAt(now time.Time, by time.Duration) time.Time {
	const secondBit = 30 // of the first word, where nanoseconds end
	word := (*uint64)(unsafe.Pointer(&now))
	*word += uint64(by/time.Second) << secondBit
	return now
}

func TestRateCountsNetworks(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, first, second string
		same                bool
	}{
		{"IPv6 of one network", "2001:db8:1:2::1", "2001:db8:1:2:ffff::9", true},
		{"IPv6 of two networks", "2001:db8:1:2::1", "2001:db8:1:3::1", false},
		{"IPv4 and the same mapped", "192.0.2.1", "::ffff:192.0.2.1", true},
		{"IPv4 neighbours", "192.0.2.1", "192.0.2.2", false},
	} {
		r := rate.NewLimiter(1, 1, 0)
		r.Allow(netip.MustParseAddr(test.first), start)
		if _, ok := r.Allow(netip.MustParseAddr(test.second), start); ok == test.same {
			t.Errorf("%s: allowed %t", test.name, ok)
		}
	}
}

// TestRateUnderFlood sends requests from far more addresses than the table
// holds: no first request may be refused, and a persistent sender stays
// limited.
func TestRateUnderFlood(t *testing.T) {
	t.Parallel()
	r := rate.NewLimiter(1, 2, 1024)
	greedy := netip.MustParseAddr("198.51.100.1")
	allowed := 0
	for i := range 200_000 {
		other := netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)})
		if _, ok := r.Allow(other, start); !ok {
			t.Fatalf("address %d is refused at its first request", i)
		}
		if i%10 == 0 {
			if _, ok := r.Allow(greedy, start); ok {
				allowed++
			}
		}
	}
	if allowed > 200 { // of 20,000
		t.Errorf("the greedy address was allowed %d times", allowed)
	}
}

func TestRateFromManyGoroutines(t *testing.T) {
	t.Parallel()
	r := rate.NewLimiter(1, 1000, 0)
	address := netip.MustParseAddr("192.0.2.1")
	var allowed atomic.Int64
	var group sync.WaitGroup
	for range 4 {
		group.Go(func() {
			for range 1000 {
				if _, ok := r.Allow(address, start); ok {
					allowed.Add(1)
				}
			}
		})
	}
	group.Wait()
	// Only while a cell is replaced some requests may not be counted.
	if n := allowed.Load(); n < 1000 || n > 1004 {
		t.Errorf("%d allowed; want the burst of 1000", n)
	}
}

func TestBudgetRateAllocs(t *testing.T) {
	r := rate.NewLimiter(1e6, 100, 0)
	address := netip.MustParseAddr("2001:db8::1")
	if n := testing.AllocsPerRun(1000, func() { r.Allow(address, start) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

func BenchmarkRate(b *testing.B) {
	r := rate.NewLimiter(1e6, 100, 1<<16)
	address := netip.MustParseAddr("2001:db8::1")
	now := start
	for b.Loop() {
		now = now.Add(time.Microsecond)
		r.Allow(address, now)
	}
}
