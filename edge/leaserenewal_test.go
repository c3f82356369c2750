package edge_test

import (
	"context"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// plainLender is a lender without a feed.
type plainLender struct {
	lender
	recalls bool // a repeated request gets the lost lease again
	hangs   int  // how many requests for leases are not answered
	resting bool // the quota is used up by expired leases
	delay   time.Duration
}

func (l *plainLender) Available() bool { return true }

func (l *plainLender) Epoch() uint32 { return 1 }

func (l *plainLender) Lease(ctx context.Context, edge string, claims []*feedpb.LeaseClaim) ([]*feedpb.Lease, error) {
	l.mu.Lock()
	l.hangs--
	hangs := l.hangs >= 0
	l.mu.Unlock()
	if hangs {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	select {
	case <-time.After(l.delay):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if l.resting {
		return []*feedpb.Lease{{UsedUp: true, Resting: true}}, nil
	}
	leases, err := l.lender.Lease(ctx, edge, claims)
	for _, one := range leases {
		one.Recalls = l.recalls
	}
	return leases, err
}

func (l *plainLender) Return(ctx context.Context, edge string, rests []*feedpb.LeaseRest) error {
	select {
	case <-time.After(l.delay):
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return l.lender.Return(ctx, edge, rests)
}

// If visits may wait long for a lease, its request may take as long.
func TestVisitsWaitForSlowAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leases := edge.NewLeasesWithWait(t.TempDir(), &plainLender{delay: 9 * time.Second}, 10*time.Second)
		stop := leases.Run()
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
		leases := edge.NewLeasesWithWait(t.TempDir(), &plainLender{delay: 2 * time.Second}, 200*time.Millisecond)
		defer leases.Run()()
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
		lends := &plainLender{lender: lender{until: time.Now().Add(20 * time.Second)}}
		leases := edge.NewLeasesWithWait(t.TempDir(), lends, 200*time.Millisecond)
		check(t, leases.Request(t.Context(), "renewed"))
		leases.Visit("renewed", time.Now())
		check(t, leases.Request(t.Context(), "returned"))
		lends.delay = 150 * time.Millisecond
		defer leases.Run()()
		time.Sleep(5*time.Second + time.Millisecond)
		if !leases.Await("a") {
			t.Error("a visit gets no place in time")
		}
	})
}

// slowReturns is a lender that takes leases back only when it is released.
type slowReturns struct {
	plainLender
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
	leases := edge.NewLeasesWithWait(t.TempDir(), lends, patience)
	const links = 200
	for i := range links {
		check(t, leases.Request(t.Context(), fmt.Sprint(i)))
	}
	defer leases.Run()()
	defer close(lends.released)
	for i := range links {
		leases.Delete(fmt.Sprint(i))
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
		leases := edge.NewLeasesWithWait(t.TempDir(), &plainLender{delay: 10 * time.Millisecond, lender: lender{places: 1}}, time.Minute)
		defer leases.Run()()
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

// However often a waiting visit is restarted, its response sets the cookie of its split share
// once.
func TestWaitingSetsOneCookie(t *testing.T) {
	t.Parallel()
	server := newSiteWith(t, func(c *edge.Config) { c.LeaseWait = patience })
	putChain(t, server, &feedpb.Chain{})
	defer server.LendFrom(&plainLender{lender: lender{places: 1}})()
	putLink(t, server, "a", func(f *link.RecordFields) {
		f.Quota, f.SplitByCookie, f.Split = 100, true, []link.ShareFields{{Weight: 1, To: destination}, {Weight: 1, To: elsewhere}}
	})
	for range 3 {
		if got := fetch(t, server, "/a", request{}); got.status != http.StatusFound || len(got.header.Values("Set-Cookie")) != 1 {
			t.Errorf("status %d, cookies %q", got.status, got.header.Values("Set-Cookie"))
		}
	}
}

// An edge that does not know yet that a link was recreated does not request one lease after
// another, but requests one again soon: an import may have set back the link's creation time.
func TestLeaseOfRecreatedLink(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		leases, start := edge.NewLeases(t.TempDir(), &plainLender{lender: lender{created: 9}}), time.Now()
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
	lends := &plainLender{}
	leases := edge.NewLeases(t.TempDir(), lends)
	for range 3 {
		check(t, leases.Request(t.Context(), "a"))
	}
	if rests := lends.returned(); len(rests) != 1 || rests[0].GetLease() != 3 || rests[0].GetNext() != 20 {
		t.Errorf("returned are %v", rests)
	}
}

// lostLease returns leases after the reply to one request was lost.
func lostLease(t *testing.T, of *plainLender) edge.Leases {
	t.Helper()
	leases := edge.NewLeases(t.TempDir(), of)
	check(t, leases.Request(t.Context(), "held"))
	of.lose = 1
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
		if n := lostLease(t, &plainLender{recalls: recalls}).Repeated(); n != want {
			t.Errorf("with recalls %t, %d requests are repeated", recalls, n)
		}
	}
}

// A link is remembered for as long as the control plane may keep a lost lease of it.
func TestLostLeaseIsRemembered(t *testing.T) {
	t.Parallel()
	for _, visited := range []bool{true, false} { // leases are also requested for previews and by an edge that takes over
		leases, start := lostLease(t, &plainLender{recalls: true}), time.Now()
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
		lends := &plainLender{recalls: true}
		leases := lostLease(t, lends)
		lends.hangs = 100
		if leases.Close() == nil {
			t.Error("Close does not report the lost lease")
		}
		if rests := lends.returned(); len(rests) != 1 || string(rests[0].GetKey()) != "held" {
			t.Errorf("returned are %v", rests)
		}
	})
}

// If visits may wait long for the control plane, so does a closing edge.
func TestClosingEdgeWaitsForSlowAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lends := &plainLender{}
		leases := edge.NewLeasesWithWait(t.TempDir(), lends, 10*time.Second)
		check(t, leases.Request(t.Context(), "held"))
		lends.delay = 9 * time.Second
		check(t, leases.Close())
		if rests := lends.returned(); len(rests) != 1 {
			t.Errorf("returned are %v", rests)
		}
	})
}

// A closing edge repeats unanswered requests to get and return their leases.
func TestClosingEdgeRepeatsRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lends := &plainLender{recalls: true}
		leases := edge.NewLeases(t.TempDir(), lends)
		check(t, leases.Request(t.Context(), "held"))
		lends.hangs = 1
		stop := leases.Run()
		leases.Visit("requested", time.Now())
		synctest.Wait() // until the request hangs
		check(t, leases.Close())
		stop()
		if rests := lends.returned(); !slices.ContainsFunc(rests, func(rest *feedpb.LeaseRest) bool { return string(rest.GetKey()) == "requested" }) {
			t.Errorf("returned are %v", rests)
		}
	})
}

// The control plane counts earlier leases as spent once a later one is in use, so they are
// returned first.
func TestEarlierLeaseIsReturnedFirst(t *testing.T) {
	t.Parallel()
	lends, start := &plainLender{}, time.Now()
	leases := edge.NewLeases(t.TempDir(), lends)
	visit := func(at time.Time) {
		t.Helper()
		if !leases.Visit("a", at) {
			t.Error("no visit is left")
		}
	}
	check(t, leases.Request(t.Context(), "a"))
	visit(start)
	lends.until = start.Add(time.Hour)
	check(t, leases.Request(t.Context(), "a"))
	visit(start.Add(2 * time.Minute)) // the first has expired and waits
	check(t, leases.Renew(t.Context(), start.Add(2*time.Hour)))
	var order []uint64
	for _, rest := range lends.returned() {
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
	leases, start := edge.NewLeases(t.TempDir(), &plainLender{resting: true}), time.Now()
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
	lends := &plainLender{}
	leases := edge.NewLeases(t.TempDir(), lends)
	check(t, leases.Request(t.Context(), "a"))
	check(t, leases.Request(t.Context(), "a")) // ahead of need
	leases.Visit("a", ahead)
	check(t, leases.Renew(t.Context(), right))
	if rests := lends.returned(); len(rests) != 1 || rests[0].GetLease() != 2 {
		t.Errorf("of a lease in use and an unused one, %v are returned", rests)
	}

	lends.lose = 1
	if leases.Request(t.Context(), "b") == nil {
		t.Fatal("a lost reply was received")
	}
	leases.Visit("b", right)
	if n := leases.Waiting(); n != 1 {
		t.Errorf("%d requests for a visit, want 1", n)
	}
}
