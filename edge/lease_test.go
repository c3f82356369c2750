package edge_test

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// Concurrent visits take each number of a lease once, none after the lease, and none of the
// lease of a recreated link or of a returned one.
func TestLeaseIsNeverExceeded(t *testing.T) {
	t.Parallel()
	server, err := edge.Offline(edge.Config{Dir: t.TempDir(), ID: "edge-test"})
	check(t, err)
	t.Cleanup(func() { check(t, server.Close()) })
	key, expires := []byte("go.example\x00a"), time.Now().Add(time.Hour).UnixNano()
	give := func(id, from, to uint64, expires int64) {
		server.GiveLease(key, &feedpb.Lease{Id: id, From: from, To: to, CreatedAt: 7, ExpiresAt: expires})
	}
	take := func(times int, quota uint64, created int64) int64 {
		var taken atomic.Int64
		var visiting sync.WaitGroup
		for range 8 {
			visiting.Go(func() {
				for range times {
					if server.TakeVisit(key, quota, created) {
						taken.Add(1)
					}
				}
			})
		}
		visiting.Wait()
		return taken.Load()
	}
	if n := take(10, 1000, 7); n != 0 {
		t.Errorf("without a lease %d visits are served", n)
	}
	give(1, 0, 100, expires)
	give(2, 100, 150, expires) // ahead
	if n := take(100, 1000, 7); n != 150 {
		t.Errorf("of two leases of 150 visits %d are served", n)
	}
	give(3, 150, 250, expires)
	if n := take(100, 200, 7); n != 50 {
		t.Errorf("of a quota that became 200 at visit 150, %d more are served", n)
	}
	give(4, 250, 300, expires)
	if n := take(10, 1000, 8); n != 0 {
		t.Errorf("of another link's lease %d visits are served", n)
	}
	give(5, 300, 400, time.Now().Add(time.Second).UnixNano()) // within the margin
	if n := take(10, 1000, 7); n != 0 {
		t.Errorf("of a lease that ends %d visits are served", n)
	}
	give(6, 400, 500, expires)
	server.GiveBack()
	if n := take(10, 1000, 7); n != 0 {
		t.Errorf("of returned leases %d visits are served", n)
	}
}

// While a quota is lower than before, visits are refused, and use up none of what is left when it
// is raised again.
func TestLoweredQuota(t *testing.T) {
	t.Parallel()
	server, err := edge.Offline(edge.Config{Dir: t.TempDir(), ID: "edge-test"})
	check(t, err)
	t.Cleanup(func() { check(t, server.Close()) })
	key := []byte("go.example\x00a")
	server.GiveLease(key, &feedpb.Lease{Id: 1, To: 1000, CreatedAt: 7, ExpiresAt: time.Now().Add(time.Hour).UnixNano()})
	for _, step := range []struct {
		quota uint64
		want  int64
	}{{300, 300}, {200, 0}, {1000, 700}} {
		var taken atomic.Int64
		var visiting sync.WaitGroup
		for range 8 {
			visiting.Go(func() {
				for range 200 {
					if server.TakeVisit(key, step.quota, 7) {
						taken.Add(1)
					}
				}
			})
		}
		visiting.Wait()
		if n := taken.Load(); n != step.want {
			t.Errorf("with a quota of %d, %d visits are served, want %d", step.quota, n, step.want)
		}
	}
}

func TestBudgetLeaseAllocs(t *testing.T) {
	server, err := edge.Offline(edge.Config{Dir: t.TempDir(), ID: "edge-test"})
	check(t, err)
	t.Cleanup(func() { check(t, server.Close()) })
	key := []byte("go.example\x00a")
	server.GiveLease(key, &feedpb.Lease{Id: 1, To: 1 << 40, CreatedAt: 7, ExpiresAt: time.Now().Add(time.Hour).UnixNano()})
	if n := testing.AllocsPerRun(100, func() {
		if !server.TakeVisit(key, 1<<41, 7) {
			t.Error("no visit is left")
		}
	}); n != 0 {
		t.Errorf("%v allocations per visit; want none", n)
	}
}

// lender leases visits, ten at a time, and records returned ones.
type lender struct {
	mu      sync.Mutex
	last    uint64
	rests   []*feedpb.LeaseRest
	nonces  []uint64  // of claims
	lose    int       // how many replies get lost
	until   time.Time // when leases expire; zero: in a minute
	places  uint64    // per lease; 0: ten
	created int64     // creation time of the link, Unix seconds
}

func (l *lender) Lease(_ context.Context, _ string, claims []*feedpb.LeaseClaim) (leases []*feedpb.Lease, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, claim := range claims {
		l.nonces = append(l.nonces, claim.GetNonce())
	}
	if l.lose > 0 {
		l.lose--
		return nil, errors.New("the leader was lost: it may have granted them")
	}
	until := l.until
	if until.IsZero() {
		until = time.Now().Add(time.Minute)
	}
	places := cmp.Or(l.places, 10)
	for range claims {
		l.last++
		leases = append(leases, &feedpb.Lease{Id: l.last, From: places * (l.last - 1), To: places * l.last, CreatedAt: l.created, ExpiresAt: until.UnixNano()})
	}
	return leases, nil
}

func (l *lender) Return(_ context.Context, _ string, rests []*feedpb.LeaseRest) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.rests = append(l.rests, rests...)
	return nil
}

func (l *lender) returned() []*feedpb.LeaseRest {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.rests
}

// limited is the record of a link with a quota.
func limited(t *testing.T, quota uint64) []byte {
	t.Helper()
	record, err := link.EncodeRecord(link.RecordFields{
		Kind: link.KindRedirect, State: link.StateActive, Status: 302, Revision: link.Revision{Epoch: 1, Index: 1}, Destination: destination, Quota: quota,
	})
	check(t, err)
	return record
}

// visitOnce returns the status of a visit that does not follow redirects; 0 without an answer.
func visitOnce(t *testing.T, url string) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Error(err)
		return 0
	}
	request.Header.Set("User-Agent", "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0")
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		t.Error(err)
		return 0
	}
	_ = response.Body.Close()
	return response.StatusCode
}

// Unused visits of a deleted link are returned at once, so that they are available when the
// link is restored. A lease that may have been granted but was not received is requested again
// with the same nonce.
func TestClusterLeaseOfDeletedLinkGoesBack(t *testing.T) {
	// Even on a busy machine no lease must be renewed and no reply be late.
	p, lends := newPlane(t, nil), &lender{lose: 1, until: time.Now().Add(9 * time.Minute)}
	p.server = feed.NewServer(feed.ServerConfig{Source: p, Leaser: lends, Heartbeat: time.Second})
	p.listen(t, "127.0.0.1:0")
	server := openEdge(t, "a", func(c *edge.Config) { c.Upstream, c.LeaseWait = []string{p.address}, patience })
	key := link.Key{Domain: siteDomain, Slug: "a"}.Bytes()
	visit := func() bool { return visitOnce(t, "http://"+server.Address()+"/a") == http.StatusFound }
	for round := range uint64(2) {
		p.put(link.Bucket(key), string(key), limited(t, 100))
		await.Until(t, "a visit", visit)
		for range 2 {
			if !visit() {
				t.Error("a visit is refused")
			}
		}
		p.put(link.Bucket(key), string(key), nil)
		await.Until(t, "the unused visits", func() bool { return len(lends.returned()) > int(round) })
		if rest := lends.returned()[round]; string(rest.GetKey()) != string(key) || rest.GetLease() != round+1 || rest.GetNext() != 10*round+3 {
			t.Errorf("after three visits of lease %d, %v is returned", round+1, rest)
		}
	}
	if n := lends.nonces; len(n) != 3 || n[0] == 0 || n[1] != n[0] || n[2] == n[1] {
		t.Errorf("the leases were requested with the nonces %v", n)
	}
}

// However few places each lease has, visits wait until they get one: none is answered as if
// the quota were used up.
func TestClusterVisitsWaitForPlaces(t *testing.T) {
	p := newPlane(t, nil)
	p.server = feed.NewServer(feed.ServerConfig{Source: p, Leaser: &lender{places: 1}, Heartbeat: time.Second})
	p.listen(t, "127.0.0.1:0")
	server := openEdge(t, "a", func(c *edge.Config) { c.Upstream, c.LeaseWait = []string{p.address}, patience })
	key := link.Key{Domain: siteDomain, Slug: "a"}.Bytes()
	p.put(link.Bucket(key), string(key), limited(t, 1<<40))
	url := "http://" + server.Address() + "/a"
	await.Until(t, "the link", func() bool { return visitOnce(t, url) == http.StatusFound })
	var visitors sync.WaitGroup
	for range 8 {
		visitors.Go(func() {
			for range 50 {
				if got := visitOnce(t, url); got != http.StatusFound {
					t.Errorf("a visit is answered with %d", got)
				}
			}
		})
	}
	visitors.Wait()
}
