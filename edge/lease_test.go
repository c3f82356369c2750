package edge_test

import (
	"net/http"
	"sync"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
	"suodi/edge/lease/leasetest"
)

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
	p, lends := newPlane(t, nil), &leasetest.Leaser{Lose: 1, Until: time.Now().Add(9 * time.Minute)}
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
		await.Until(t, "the unused visits", func() bool { return len(lends.Returned()) > int(round) })
		if rest := lends.Returned()[round]; string(rest.GetKey()) != string(key) || rest.GetLease() != round+1 || rest.GetNext() != 10*round+3 {
			t.Errorf("after three visits of lease %d, %v is returned", round+1, rest)
		}
	}
	if n := lends.Nonces; len(n) != 3 || n[0] == 0 || n[1] != n[0] || n[2] == n[1] {
		t.Errorf("the leases were requested with the nonces %v", n)
	}
}

// However few places each lease has, visits wait until they get one: none is answered as if
// the quota were used up.
func TestClusterVisitsWaitForPlaces(t *testing.T) {
	p := newPlane(t, nil)
	p.server = feed.NewServer(feed.ServerConfig{Source: p, Leaser: &leasetest.Leaser{Places: 1}, Heartbeat: time.Second})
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

// However often a waiting visit is restarted, its response sets the cookie of its split share
// once.
func TestWaitingSetsOneCookie(t *testing.T) {
	t.Parallel()
	server := newSiteWith(t, func(c *edge.Config) { c.LeaseWait = patience })
	putChain(t, server, &feedpb.Chain{})
	defer server.LendFrom(&leasetest.Lender{Leaser: leasetest.Leaser{Places: 1}})()
	putLink(t, server, "a", func(f *link.RecordFields) {
		f.Quota, f.SplitByCookie, f.Split = 100, true, []link.ShareFields{{Weight: 1, To: destination}, {Weight: 1, To: elsewhere}}
	})
	for range 3 {
		if got := fetch(t, server, "/a", request{}); got.status != http.StatusFound || len(got.header.Values("Set-Cookie")) != 1 {
			t.Errorf("status %d, cookies %q", got.status, got.header.Values("Set-Cookie"))
		}
	}
}
