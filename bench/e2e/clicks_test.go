package e2e_test

import (
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/lib/await"
)

// clicker visits a link constantly and counts the answered visits. Each visit has a connection of
// its own: on a kept one, the client might retry a visit automatically.
type clicker struct {
	answered, unsure atomic.Uint64 // unsure: visits that the edge may have counted
	ended            chan struct{}
	group            sync.WaitGroup
}

// startClicking starts visits to a path on edges.
func startClicking(path string, edges ...string) *clicker {
	c := &clicker{ended: make(chan struct{})}
	for _, edge := range edges {
		for range 3 {
			client := &http.Client{
				Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
			}
			c.group.Go(func() {
				for pause := time.NewTicker(5 * time.Millisecond); ; {
					select {
					case <-c.ended:
						pause.Stop()
						return
					case <-pause.C:
						c.click(client, "http://"+edge+path)
					}
				}
			})
		}
	}
	return c
}

func (c *clicker) click(client *http.Client, url string) {
	request, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return
	}
	request.Host = domain
	request.Header.Set("User-Agent", "Mozilla/5.0 (Linux; Android 14; Pixel 8) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Mobile Safari/537.36")
	response, err := client.Do(request)
	if err != nil {
		if !strings.Contains(err.Error(), "refused") { // else no edge was running
			c.unsure.Add(1)
		}
		return
	}
	_, err = io.Copy(io.Discard, response.Body)
	_ = response.Body.Close() // it was read
	if err == nil && response.StatusCode == http.StatusFound {
		c.answered.Add(1)
	} else {
		c.unsure.Add(1)
	}
}

// stop ends the visits.
func (c *clicker) stop() {
	close(c.ended)
	c.group.Wait()
}

// clicked returns the number of people's clicks that the control plane has counted for a link.
func (c *cluster) clicked(slug string) (people uint64) {
	var totals struct{ People uint64 }
	c.call(http.MethodGet, "/v1/stats/totals?slug="+slug, nil, &totals)
	return totals.People
}

// TestClusterClicks repeatedly kills the edge and the control plane, and replaces the edge, while
// people visit it and another one behind a relay: every answered visit must be counted once, and
// each interrupted one at most once.
func TestClusterClicks(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.link(fields{"slug": "clicked"})
	relay := freeAddress(t)
	c.addEdgeTo(c.feed, "relay-1", "--relay", relay)
	_, behind := c.addEdgeTo(relay, "edge-2")
	for _, edge := range []string{c.edge, behind} {
		await.Until(t, "the link is on the edge", func() bool {
			status, _ := ask(t, http.MethodHead, edge, "/clicked")
			return status == http.StatusFound
		})
	}
	people := startClicking("/clicked", c.edge, behind)
	more := func() {
		t.Helper()
		before := people.answered.Load()
		await.Until(t, "people go on clicking", func() bool { return people.answered.Load() >= before+100 })
	}
	for range 3 {
		more()
		c.node.kill()
		c.startEdge()
		more()
		c.control.kill()
		more()
		c.startControl()
	}
	before := c.node
	c.node = launch(t, nil, program(t, "suodi-edge"), "--data", filepath.Join(c.dir, "edge"), "--listen", c.edge,
		"--admin", c.admin, "--upstream", c.feed, "--id", "edge-1", "--log-level", "warn", "--take-over")
	before.exit()
	more()
	people.stop()
	answered, unsure := people.answered.Load(), people.unsure.Load()
	await.Until(t, "all clicks are counted", func() bool { return c.clicked("clicked") >= answered })
	await.Until(t, "the edge has sent all", func() bool {
		_, metrics := c.adminGet("/metrics")
		return strings.Contains(metrics, "\nsuodi_edge_clicks_unsent 0\n")
	})
	got := uint64(0) // lower for a moment if the other edge, which may still have some, answers too late
	await.Until(t, "all clicks stay counted", func() bool {
		got = c.clicked("clicked")
		return got >= answered
	})
	if got > answered+unsure {
		t.Errorf("%d clicks were counted; %d visits were answered and %d interrupted", got, answered, unsure)
	}
}
