package e2e_test

import (
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"suodi/control/lib/await"
)

// addEdge starts another edge and returns it and its address.
func (c *cluster) addEdge(id string) (*process, string) { return c.addEdgeTo(c.feed, id) }

// addEdgeTo is addEdge with another upstream and additional flags.
func (c *cluster) addEdgeTo(upstream, id string, more ...string) (*process, string) {
	c.t.Helper()
	listen := freeAddress(c.t)
	p := launch(c.t, nil, c.program(c.t, "suodi-edge"), slices.Concat([]string{
		"--data", filepath.Join(c.dir, id), "--listen", listen, "--admin", freeAddress(c.t), "--upstream", upstream, "--id", id, "--log-level", "warn",
	}, c.flags, more)...)
	return p, listen
}

// awaitEdges waits until n edges are connected.
func (c *cluster) awaitEdges(n int) {
	c.t.Helper()
	await.Until(c.t, "the edges are connected", func() bool {
		var fleet struct{ Edges []struct{ Revision string } }
		return c.call(http.MethodGet, "/v1/fleet", nil, &fleet).status == http.StatusOK && len(fleet.Edges) == n
	})
}

// visitCounts counts the visits to a link by outcome.
type visitCounts struct{ served, refused, failed atomic.Int64 }

// visitAt visits a link at an edge.
func (n *visitCounts) visitAt(t *testing.T, edge, path string) {
	switch status, _ := ask(t, http.MethodGet, edge, path); status {
	case http.StatusFound:
		n.served.Add(1)
	case http.StatusGone:
		n.refused.Add(1)
	default:
		n.failed.Add(1)
	}
}

// begin visits a link until the edge has a lease: the first visits may not wait until a busy machine
// has fetched one.
func (n *visitCounts) begin(t *testing.T, edge, path string) {
	t.Helper()
	before := n.served.Load()
	await.Until(t, "an edge has a lease", func() bool {
		n.visitAt(t, edge, path)
		return n.served.Load() > before
	})
}

// ask visits a link at an edge and returns the status, 0 without an answer, and the Location.
func ask(t *testing.T, method, edge, path string) (status int, location string) {
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+edge+path, nil)
	if err != nil {
		t.Error(err)
		return 0, ""
	}
	request.Host = domain
	request.Header.Set("User-Agent", browser)
	response, err := http.DefaultTransport.RoundTrip(request) // it follows no redirects
	if err != nil {
		return 0, ""
	}
	_ = response.Body.Close()
	return response.StatusCode, response.Header.Get("Location")
}

// TestClusterQuotaIsNeverExceeded visits links with quotas at three edges, one of which is killed,
// while the control plane is paused, killed and restarted.
func TestClusterQuotaIsNeverExceeded(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "--lease-wait", "200ms") // visitors must not wait for a paused control plane
	second, secondAt := c.addEdge("edge-2")
	_, thirdAt := c.addEdge("edge-3")
	c.awaitEdges(3)
	const quota = 400
	var strict, lax made
	c.want(http.StatusCreated, c.call(http.MethodPost, "/v1/links?wait=edges", fields{"url": target, "quota": fields{"visits": quota}}, &strict))
	c.want(http.StatusCreated, c.call(http.MethodPost, "/v1/links?wait=edges", fields{"url": target, "quota": fields{"visits": quota, "when_unsure": "serve"}}, &lax))
	var strictly, laxly visitCounts
	path := strict.request(t)
	edges := []string{c.edge, secondAt, thirdAt}
	visit := func(times int, edges ...string) {
		var visiting sync.WaitGroup
		for _, edge := range edges {
			for range 4 {
				visiting.Go(func() {
					for range times {
						strictly.visitAt(t, edge, path)
					}
				})
			}
		}
		visiting.Wait()
	}
	for _, edge := range edges {
		strictly.begin(t, edge, path)
	}
	visit(5, edges...)
	if served := strictly.served.Load(); served != 63 {
		t.Errorf("%d of the 63 visits for the edges were served", served)
	}

	second.kill()
	visit(5, c.edge, thirdAt)
	c.control.signal(syscall.SIGSTOP)
	visit(5, c.edge, thirdAt)
	laxly.visitAt(t, c.edge, lax.request(t))
	if laxly.served.Load() != 1 {
		t.Error("a link with when_unsure serve is not served while the control plane is paused")
	}
	c.control.signal(syscall.SIGCONT)
	visit(5, c.edge, thirdAt)
	c.control.kill()
	visit(5, c.edge, thirdAt)
	c.startControl()
	c.awaitEdges(2)
	_, edges[1] = c.addEdge("edge-2b")
	c.awaitEdges(3)

	// Until all edges know that the quota is used up.
	await.Until(t, "the quota is used up", func() bool {
		before := strictly.served.Load()
		visit(5, edges...)
		time.Sleep(50 * time.Millisecond)
		return strictly.served.Load() == before && c.left(strict) == 0
	})
	served := strictly.served.Load()
	t.Logf("served %d of %d, %d refused, %d failed", served, quota, strictly.refused.Load(), strictly.failed.Load())
	if served > quota {
		t.Errorf("%d visits were served; the quota is %d", served, quota)
	}
	if served < quota/2 {
		t.Errorf("only %d of %d visits were served", served, quota)
	}
}

// left returns how many visits of a link's quota are not leased.
func (c *cluster) left(m made) uint64 {
	c.t.Helper()
	var shown struct {
		Left *uint64 `json:"visits_left"`
	}
	c.want(http.StatusOK, c.call(http.MethodGet, m.path(), nil, &shown))
	if shown.Left == nil {
		c.t.Fatal("the API does not return how many visits are left")
	}
	return *shown.Left
}

// TestClusterQuotaIsGivenBack stops an edge cleanly: others serve the visits that it returns, and a
// webhook reports when all are spent.
func TestClusterQuotaIsGivenBack(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	second, secondAt := c.addEdge("edge-2")
	c.awaitEdges(2)
	const hook = "/v1/webhooks/quota"
	c.want(http.StatusOK, c.call(http.MethodPut, hook, fields{"url": target, "events": []string{"link.quota_reached"}, "paused": true}, nil))
	waiting := func() int {
		var shown struct{ Waiting int }
		c.want(http.StatusOK, c.call(http.MethodGet, hook, nil, &shown))
		return shown.Waiting
	}
	const quota = 24
	var m made
	c.want(http.StatusCreated, c.call(http.MethodPost, "/v1/links?wait=edges", fields{"url": target, "quota": fields{"visits": quota}}, &m))
	path := m.request(t)
	var n visitCounts
	n.begin(t, secondAt, path)
	n.begin(t, c.edge, path)
	// Neither bots nor HEAD requests count.
	for range 2 * quota {
		ask(t, http.MethodHead, c.edge, path)
	}
	if left := c.left(m); left >= quota-2 {
		t.Errorf("%d visits are left while two edges hold some", left)
	}
	second.signal(syscall.SIGTERM)
	if code := second.exit(); code != 0 {
		t.Errorf("exit code %d: %s", code, second.log())
	}
	if strings.Contains(second.log(), "count as spent") {
		t.Error(second.log())
	}
	await.Until(t, "the other edge serves all visits that are left", func() bool {
		n.visitAt(t, c.edge, path)
		return n.served.Load() == quota
	})
	n.visitAt(t, c.edge, path)
	if served := n.served.Load(); served != quota {
		t.Errorf("%d visits were served; the quota is %d", served, quota)
	}
	await.Until(t, "the webhook has an event", func() bool { return waiting() == 1 })
}
