package lease_test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/lease"
	"suodi/edge/lease/leasetest"
)

// If visits may wait long for a lease, its request may take as long.
func TestVisitsWaitForSlowAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leases := lease.NewProbeWithWait(t.TempDir(), &leasetest.Lender{Delay: 9 * time.Second}, 10*time.Second)
		stop := leases.Start()
		defer stop()
		if leases.Visit("slow", time.Now()) {
			t.Error("a visit is served before the answer")
		}
		time.Sleep(9500 * time.Millisecond)
		if !leases.Visit("slow", time.Now()) {
			t.Error("no visit is served after the answer")
		}
	})
}

// Visits wait for a limit of a filter no longer than for a quota.
func TestVisitsWaitBrieflyForLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leases := lease.NewProbeWithWait(t.TempDir(), &leasetest.Lender{Delay: 2 * time.Second}, 200*time.Millisecond)
		defer leases.Start()()
		began := time.Now()
		leases.Await(string(link.AppendDaily([]byte("\x00tea.0.3600"), 500, 1)))
		if took := time.Since(began); took != 200*time.Millisecond {
			t.Errorf("a visit waits %s", took)
		}
	})
}

// Visits that wait for a lease do not wait until others are renewed and returned, which takes
// longer.
func TestVisitsDoNotWaitForRenewals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lends := &leasetest.Lender{Leaser: leasetest.Leaser{Until: time.Now().Add(20 * time.Second)}}
		leases := lease.NewProbeWithWait(t.TempDir(), lends, 200*time.Millisecond)
		check(t, leases.Request(t.Context(), "renewed"))
		leases.Visit("renewed", time.Now())
		check(t, leases.Request(t.Context(), "returned"))
		lends.Delay = 150 * time.Millisecond
		defer leases.Start()()
		time.Sleep(5*time.Second + time.Millisecond)
		if !leases.Await("a") {
			t.Error("a visit gets no place in time")
		}
	})
}

// slowReturns is a lender that takes leases back only when it is released.
type slowReturns struct {
	leasetest.Lender
	released chan struct{}
}

func (l *slowReturns) Return(context.Context, string, []*feedpb.LeaseRest) error {
	<-l.released
	return nil
}

// Nor do they wait until the leases of deleted links are returned, however many these are.
func TestVisitsDoNotWaitForReturns(t *testing.T) {
	t.Parallel()
	lends := &slowReturns{released: make(chan struct{})}
	leases := lease.NewProbeWithWait(t.TempDir(), lends, patience)
	const links = 200
	for i := range links {
		check(t, leases.Request(t.Context(), fmt.Sprint(i)))
	}
	defer leases.Start()()
	defer close(lends.released)
	for i := range links {
		leases.Deleted([]byte(fmt.Sprint(i)))
		runtime.Gosched()
	}
	if !leases.Await("a") {
		t.Error("a visit gets no place")
	}
}

// Visits get places roughly in order of arrival: a visit that finds none on its turn does not go
// to the end of the queue.
func TestVisitsKeepTheirTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leases := lease.NewProbeWithWait(
			t.TempDir(),
			&leasetest.Lender{Delay: 10 * time.Millisecond, Leaser: leasetest.Leaser{Places: 1}},
			time.Minute,
		)
		defer leases.Start()()
		const visits, most = 100, 30 // the order of two woken visits is random
		var mu sync.Mutex
		var served []int
		var visitors sync.WaitGroup
		for i := range visits {
			visitors.Go(func() {
				if !leases.Await("a") {
					t.Errorf("visit %d gets no place", i)
				}
				mu.Lock()
				defer mu.Unlock()
				served = append(served, i)
			})
			synctest.Wait()
			time.Sleep(time.Microsecond)
		}
		visitors.Wait()
		for at, i := range served {
			if at-i > most {
				t.Errorf("visit %d is served as number %d", i, at)
			}
		}
	})
}

// An edge that does not know yet that a link was recreated does not request one lease after
// another, but requests one again soon: an import may have set back the link's creation time.
func TestLeaseOfRecreatedLink(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		leases := lease.NewProbe(t.TempDir(), &leasetest.Lender{Leaser: leasetest.Leaser{Created: 9}})
		start := time.Now()
		check(t, leases.Request(t.Context(), "a"))
		for after, requests := range []int{0, 0, 1} {
			if leases.Visit("a", start.Add(time.Duration(after)*700*time.Millisecond)); leases.Waiting() != requests {
				t.Errorf("after %d visits: %d requests, want %d", after+1, leases.Waiting(), requests)
			}
		}
	})
}

// A third lease is returned at once: it would never be used.
func TestThirdLeaseIsReturned(t *testing.T) {
	t.Parallel()
	lends := &leasetest.Lender{}
	leases := lease.NewProbe(t.TempDir(), lends)
	for range 3 {
		check(t, leases.Request(t.Context(), "a"))
	}
	if rests := lends.Returned(); len(rests) != 1 || rests[0].GetLease() != 3 || rests[0].GetNext() != 20 {
		t.Errorf("returned are %v", rests)
	}
}

// lostLease returns leases after the reply to one request was lost.
func lostLease(t *testing.T, of *leasetest.Lender) lease.Probe {
	t.Helper()
	leases := lease.NewProbe(t.TempDir(), of)
	check(t, leases.Request(t.Context(), "held"))
	of.Lose = 1
	if leases.Request(t.Context(), "lost") == nil {
		t.Fatal("a lost reply was received")
	}
	return leases
}

// Requests are repeated automatically only if that returns the lost lease instead of granting
// another one each time.
func TestLostLeaseIsRequestedAgain(t *testing.T) {
	t.Parallel()
	for _, recalls := range []bool{false, true} {
		want := 0
		if recalls {
			want = 1
		}
		if n := lostLease(t, &leasetest.Lender{Recalls: recalls}).Repeated(); n != want {
			t.Errorf("with recalls %t, %d requests are repeated", recalls, n)
		}
	}
}

// A link is remembered for as long as the control plane may keep a lost lease of it.
func TestLostLeaseIsRemembered(t *testing.T) {
	t.Parallel()
	// Leases are also requested without a visit: for previews, and by an edge that takes over.
	for _, visited := range []bool{true, false} {
		leases, start := lostLease(t, &leasetest.Lender{Recalls: true}), time.Now()
		if visited {
			leases.Visit("lost", start)
			leases.Visit("held", start)
		}
		for _, step := range []struct {
			after time.Duration
			links int
		}{{time.Minute, 2}, {70 * time.Minute, 1}, {3 * time.Hour, 0}} {
			for range 2 { // the first closes leases
				check(t, leases.Renew(t.Context(), start.Add(step.after)))
			}
			if n := leases.Links(); n != step.links {
				t.Errorf("visited %t: after %s %d links are remembered, want %d", visited, step.after, n, step.links)
			}
		}
	}
}

// A closing edge returns its leases, even if its requests for lost ones are not answered.
func TestClosingEdgeReturnsLeases(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lends := &leasetest.Lender{Recalls: true}
		leases := lostLease(t, lends)
		lends.Hangs = 100
		if leases.Pause() == nil {
			t.Error("Pause does not report the lost lease")
		}
		if rests := lends.Returned(); len(rests) != 1 || string(rests[0].GetKey()) != "held" {
			t.Errorf("returned are %v", rests)
		}
	})
}

// If visits may wait long for the control plane, so does a closing edge.
func TestClosingEdgeWaitsForSlowAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lends := &leasetest.Lender{}
		leases := lease.NewProbeWithWait(t.TempDir(), lends, 10*time.Second)
		check(t, leases.Request(t.Context(), "held"))
		lends.Delay = 9 * time.Second
		check(t, leases.Pause())
		if rests := lends.Returned(); len(rests) != 1 {
			t.Errorf("returned are %v", rests)
		}
	})
}

// A closing edge repeats unanswered requests to get and return their leases.
func TestClosingEdgeRepeatsRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lends := &leasetest.Lender{Recalls: true}
		leases := lease.NewProbe(t.TempDir(), lends)
		check(t, leases.Request(t.Context(), "held"))
		lends.Hangs = 1
		stop := leases.Start()
		leases.Visit("requested", time.Now())
		synctest.Wait() // until the request hangs
		check(t, leases.Pause())
		stop()
		isRequested := func(rest *feedpb.LeaseRest) bool { return string(rest.GetKey()) == "requested" }
		if rests := lends.Returned(); !slices.ContainsFunc(rests, isRequested) {
			t.Errorf("returned are %v", rests)
		}
	})
}

// The control plane counts earlier leases as spent once a later one is in use, so they are
// returned first.
func TestEarlierLeaseIsReturnedFirst(t *testing.T) {
	t.Parallel()
	lends, start := &leasetest.Lender{}, time.Now()
	leases := lease.NewProbe(t.TempDir(), lends)
	visit := func(at time.Time) {
		t.Helper()
		if !leases.Visit("a", at) {
			t.Error("no visit is left")
		}
	}
	check(t, leases.Request(t.Context(), "a"))
	visit(start)
	lends.Until = start.Add(time.Hour)
	check(t, leases.Request(t.Context(), "a"))
	visit(start.Add(2 * time.Minute)) // the first has expired and waits
	check(t, leases.Renew(t.Context(), start.Add(2*time.Hour)))
	var order []uint64
	for _, rest := range lends.Returned() {
		order = append(order, rest.GetLease())
	}
	if !slices.Equal(order, []uint64{1, 2}) {
		t.Errorf("the leases are returned in the order %d", order)
	}
}

// While hardly any visits can be returned, an edge requests once a minute, however many visits it
// gets.
func TestRestingLinkIsRequestedRarely(t *testing.T) {
	t.Parallel()
	leases, start := lease.NewProbe(t.TempDir(), &leasetest.Lender{Resting: true}), time.Now()
	leases.Visit("a", start)
	check(t, leases.Request(t.Context(), "a"))
	for _, step := range []struct {
		after    time.Duration
		requests int
	}{{30 * time.Second, 1}, {2 * time.Minute, 2}} { // the first one is still queued
		leases.Visit("a", start.Add(step.after))
		if n := leases.Waiting(); n != step.requests {
			t.Errorf("after %s: %d requests, want %d", step.after, n, step.requests)
		}
	}
}

// A leader's clock that was ahead for a while has no lasting effect: links are requested as soon
// as usual, and no edge keeps visits from others.
func TestClockSetBack(t *testing.T) {
	t.Parallel()
	ahead := time.Now()
	right := ahead.Add(-400 * 24 * time.Hour)
	lends := &leasetest.Lender{}
	leases := lease.NewProbe(t.TempDir(), lends)
	check(t, leases.Request(t.Context(), "a"))
	check(t, leases.Request(t.Context(), "a")) // ahead of need
	leases.Visit("a", ahead)
	check(t, leases.Renew(t.Context(), right))
	if rests := lends.Returned(); len(rests) != 1 || rests[0].GetLease() != 2 {
		t.Errorf("of a lease in use and an unused one, %v are returned", rests)
	}

	lends.Lose = 1
	if leases.Request(t.Context(), "b") == nil {
		t.Fatal("a lost reply was received")
	}
	leases.Visit("b", right)
	if n := leases.Waiting(); n != 1 {
		t.Errorf("%d requests for a visit, want 1", n)
	}
}
