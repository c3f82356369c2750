package e2e_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"suodi/control/lib/await"
)

// TestClusterVisitsAreNumberedOnce visits a link whose first visits each have a destination of their
// own, at edges that follow the control plane and a relay.
func TestClusterVisitsAreNumberedOnce(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	relay := freeAddress(t)
	relaying, relayAt := c.addEdgeTo(c.feed, "relay", "--relay", relay)
	leaving, leavingAt := c.addEdgeTo(relay, "behind-1")
	_, behindAt := c.addEdgeTo(relay, "behind-2")
	c.awaitEdges(4)
	edges := []string{c.edge, relayAt, leavingAt, behindAt}

	const numbered = 24
	var routes []fields
	for n := 1; n <= numbered; n++ {
		routes = append(routes, fields{"when": fields{"visit": fmt.Sprint(n)}, "to": fmt.Sprint("https://example.org/", n)})
	}
	m := c.link(fields{"routes": routes})
	path := m.request(t)
	var explained struct {
		Location string
		Number   struct {
			Number uint64
			From   string
		}
	}
	explain := func(visit, number int, from, location string) {
		t.Helper()
		c.want(http.StatusOK, c.call(http.MethodPost, m.path()+"/explain?edge=edge-1", fields{"visit": visit}, &explained))
		if explained.Location != location || explained.Number.Number != uint64(number) || explained.Number.From != from {
			t.Errorf("explained as %+v; want number %d to %s", explained, number, location)
		}
	}
	explain(0, 1, "next", "https://example.org/1")
	explain(99, 99, "assumed", target)

	var mu sync.Mutex
	seen := map[string]int{}
	visit := func(edges ...string) {
		var visiting sync.WaitGroup
		for _, edge := range edges {
			for range 2 {
				visiting.Go(func() {
					ask(t, http.MethodHead, edge, path)
					status, location := ask(t, http.MethodGet, edge, path)
					if status != http.StatusFound {
						t.Errorf("a visit is answered %d", status)
					}
					mu.Lock()
					defer mu.Unlock()
					seen[location]++
				})
			}
		}
		visiting.Wait()
	}
	visit(edges...)
	leaving.signal(syscall.SIGTERM) // others get the numbers that it has not used
	if code := leaving.exit(); code != 0 || strings.Contains(leaving.log(), "count as spent") {
		t.Errorf("exit code %d: %s", code, leaving.log())
	}
	left := []string{c.edge, relayAt, behindAt}
	await.Until(t, "every number is used", func() bool { visit(left...); return len(seen) == numbered+1 })
	for location, times := range seen {
		if location != target && times != 1 {
			t.Errorf("%d visits went to %s", times, location)
		}
	}
	explain(0, numbered+1, "next", target)

	// Without its relay an edge gets no numbers, but still serves visits.
	relaying.kill()
	next := c.link(fields{"routes": routes[:1]}) // only edge-1 has it
	if _, location := ask(t, http.MethodGet, c.edge, next.request(t)); location != "https://example.org/1" {
		t.Errorf("the first visit goes to %s", location)
	}
	if status, location := ask(t, http.MethodGet, behindAt, path); status != http.StatusFound || location != target {
		t.Errorf("behind the relay a visit is answered %d to %s", status, location)
	}
}

// TestClusterQuotaAfterRestore restores a control plane from before most of a quota was spent: edges
// report the spent visits, also one that was killed meanwhile.
func TestClusterQuotaAfterRestore(t *testing.T) {
	t.Parallel()
	c := newClusterOf(t, plainProgram)
	second, secondAt := c.addEdge("edge-2")
	c.awaitEdges(2)
	const quota = 200
	m := c.link(fields{"quota": fields{"visits": quota}})
	path := m.request(t)
	var n visitCounts
	visit := func(times int) {
		for range times {
			n.visitAt(t, c.edge, path)
			n.visitAt(t, secondAt, path)
		}
	}
	suodi := func(args ...string) {
		t.Helper()
		if p := launchTool(t, []string{"SUODI_TOKEN=" + token, "SUODI_ADDR=" + c.api}, plainProgram(t, "suodi"), args...); p != "" {
			t.Fatalf("suodi %s: %s", strings.Join(args, " "), p)
		}
	}
	visit(5)
	backup := filepath.Join(c.dir, "backup")
	suodi("cluster", "backup", backup)
	const spent = 110
	await.Until(t, "more than half is spent", func() bool { visit(5); return n.served.Load() >= spent })
	second.kill()
	_, secondAt = c.addEdge("edge-2")
	edges := c.dir
	haveReported := func(epoch int) {
		t.Helper()
		for _, edge := range []string{"edge", "edge-2"} {
			await.Until(t, "the edge has reported to the new epoch", func() bool {
				ledger, err := os.ReadFile(filepath.Join(edges, edge, "visits.jsonl"))
				return err == nil && strings.Contains(string(ledger), fmt.Sprintf(`"epoch":%d`, epoch))
			})
		}
	}
	haveReported(1)
	c.control.kill()

	c.dir = filepath.Join(c.dir, "restored")
	suodi("cluster", "restore", backup, "--data", filepath.Join(c.dir, "control"), "--raft", c.raft)
	c.startControl()
	c.awaitEdges(2)
	haveReported(2) // both: either may have had the later visits
	await.Until(t, "the spent visits are known", func() bool { return c.left(m) <= quota-spent })

	// The time for edges to report is over.
	c.control.kill()
	c.startControl("SUODI_CLOCK_STEP=2m")
	await.Until(t, "visits are served again", func() bool {
		before := n.served.Load()
		visit(1)
		return n.served.Load() > before
	})
	await.Until(t, "the quota is used up", func() bool { visit(5); return c.left(m) == 0 })
	visit(quota)
	if served := n.served.Load(); served > quota || served < quota/2 {
		t.Errorf("%d visits were served; the quota is %d", served, quota)
	}
}
