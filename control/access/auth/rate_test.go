package auth_test

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"suodi/control/access/auth"
)

var noon = time.Unix(1_800_000_000, 0)

func TestLimiter(t *testing.T) {
	var l auth.Limiter
	rate := auth.Rate{PerSecond: 2, Burst: 3}
	now := noon
	for left := 2; left >= 0; left-- {
		a := l.Take("a", rate, now)
		if !a.OK || a.Left != left {
			t.Fatalf("%+v; want %d left", a, left)
		}
	}
	if a := l.Take("a", rate, now); a.OK || a.Retry != 500*time.Millisecond || a.Full != 1500*time.Millisecond {
		t.Errorf("fourth request at once: %+v", a)
	}
	if a := l.Take("b", rate, now); !a.OK {
		t.Error("requests of one token count against another")
	}
	if a := l.Take("a", rate, now.Add(499*time.Millisecond)); a.OK {
		t.Error("a request is allowed too early")
	}
	if a := l.Take("a", rate, now.Add(500*time.Millisecond)); !a.OK || a.Left != 0 {
		t.Errorf("half a second later: %+v", a)
	}
	if a := l.Take("a", rate, now.Add(-time.Hour)); a.OK {
		t.Error("a request is allowed because the clock stepped back")
	}
	if a := l.Take("a", rate, now.Add(time.Hour)); !a.OK || a.Left != 2 {
		t.Errorf("after an hour: %+v; want no more than the burst", a)
	}
	// In the long run the rate is kept, however fast requests arrive.
	taken := 0
	for i := range 10_000 {
		if l.Take("c", rate, noon.Add(time.Duration(i)*10*time.Millisecond)).OK {
			taken++
		}
	}
	if taken < 200 || taken > 203 {
		t.Errorf("%d requests in 100 s at 2 a second", taken)
	}
}

func TestNetwork(t *testing.T) {
	for _, test := range []struct{ a, b string }{
		{"192.0.2.1", "::ffff:192.0.2.1"},
		{"2001:db8::1", "2001:db8::ffff:1"},
		{"fe80::1%eth0", "fe80::1%eth1"},
	} {
		if auth.Network(netip.MustParseAddr(test.a)) != auth.Network(netip.MustParseAddr(test.b)) {
			t.Errorf("%s and %s differ", test.a, test.b)
		}
	}
	for _, test := range []struct{ a, b string }{{"192.0.2.1", "192.0.2.2"}, {"2001:db8::1", "2001:db8:0:1::1"}} {
		if auth.Network(netip.MustParseAddr(test.a)) == auth.Network(netip.MustParseAddr(test.b)) {
			t.Errorf("%s and %s are one", test.a, test.b)
		}
	}
	auth.Network(netip.Addr{}) // does not panic
}

// guess returns the hash of a token that does not exist.
func guess(i int) []byte { return auth.Hash(fmt.Sprint("guess ", i)) }

func TestThrottle(t *testing.T) {
	th := auth.NewThrottle()
	attacker, good := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
	now := noon
	for i := range 60 {
		if wait := th.Wait(attacker, guess(i), now); wait != 0 {
			t.Fatalf("failure %d must wait %s", i, wait)
		}
		th.Fail(attacker, guess(i), now)
	}
	if wait := th.Wait(attacker, guess(60), now); wait != time.Second {
		t.Errorf("after sixty failures: wait %s", wait)
	}
	if wait := th.Wait(good, guess(60), now); wait != 0 {
		t.Errorf("the neighbouring address must wait %s", wait)
	}
	for i := range 1000 {
		th.Fail(attacker, guess(i), now) // further failures do not extend the wait
	}
	if wait := th.Wait(attacker, guess(2000), now.Add(time.Second)); wait != 0 {
		t.Errorf("a second later: wait %s", wait)
	}
}

// A client that repeats an old token is refused early, but not others at its address.
func TestThrottleOfOneToken(t *testing.T) {
	th := auth.NewThrottle()
	shared := netip.MustParseAddr("192.0.2.1")
	old, chosen := auth.Hash("old-token"), auth.Hash("chosen-token")
	for range 1000 {
		th.Fail(shared, old, noon)
	}
	if wait := th.Wait(shared, old, noon); wait != time.Second {
		t.Errorf("the old token must wait %s", wait)
	}
	if wait, ok := th.Turn(shared, chosen, noon); wait != 0 || !ok {
		t.Errorf("another token at its address must wait %s, %v", wait, ok)
	}
}

// At an address that is guessing, checking a chosen token is delayed, unless it was valid before.
func TestThrottleTurns(t *testing.T) {
	th := auth.NewThrottle()
	shared := netip.MustParseAddr("192.0.2.1")
	chosen := auth.Hash("chosen-token")
	for i := range 100 {
		th.Fail(shared, guess(i), noon)
	}
	for want := time.Second; want <= 10*time.Second; want += time.Second {
		if wait, ok := th.Turn(shared, chosen, noon); wait != want || !ok {
			t.Errorf("delayed by %s, %v; want %s", wait, ok, want)
		}
	}
	if _, ok := th.Turn(shared, chosen, noon); ok {
		t.Error("the number of waiting requests is not limited")
	}
	th.Pass(shared, chosen, noon)
	if wait, ok := th.Turn(shared, chosen, noon.Add(time.Hour)); wait != 0 || !ok {
		t.Errorf("a token that was valid before must wait %s, %v", wait, ok)
	}
}

// Memory is bounded, and filling it does not make the throttle forget an address that keeps failing.
func TestThrottleIsBounded(t *testing.T) {
	th := auth.NewThrottle()
	attacker := netip.MustParseAddr("192.0.2.1")
	now := noon
	for i := range 30_000 {
		from := netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)})
		th.Fail(from, guess(i), now)
		th.Pass(from, auth.Hash(fmt.Sprint(i)), now)
		now = now.Add(10 * time.Millisecond) // the failure of each address expires within a minute
		th.Fail(attacker, guess(-i), now)
	}
	if th.Wait(attacker, guess(1), now) == 0 {
		t.Error("an address that keeps failing is forgotten because of many that failed once")
	}
	if n := th.Size(); n > 3*8192 {
		t.Errorf("the throttle has %d entries", n)
	}
}
