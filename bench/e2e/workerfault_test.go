package e2e_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"suodi/control/lib/await"
)

const redirected = "302 " + target

// workerTrial is a cluster with one worker, which reaches the edge through a tap.
type workerTrial struct {
	*cluster
	tap    *tap
	worker door
}

// TestClusterWorkerLife follows a worker from its first visit to the end of its edge, in each runtime.
func TestClusterWorkerLife(t *testing.T) {
	t.Parallel()
	for name := range runtimes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := workerTrial{cluster: newClusterOf(t, plainProgram)}
			w.link(fields{"slug": "plain"})
			w.tap = newTap(t, w.edge)
			w.worker = w.startWorker(t, name, "--edge", w.tap.url, "--domain", domain)
			w.firstVisitsAtOnce()
			w.countClicks()
			w.followChanges()
			w.keepQuota()
			w.learnNoSecret()
			w.outlastSpoiledEdge()
			w.outlastCluster()
		})
	}
}

func (w workerTrial) firstVisitsAtOnce() {
	const visitors = 1000
	outcomes := make([]string, visitors)
	var all sync.WaitGroup
	for i := range visitors {
		all.Go(func() { outcomes[i] = w.worker.try(visitTo("/plain")).outcome() })
	}
	all.Wait()
	for _, outcome := range outcomes {
		if outcome != redirected && outcome != "503" { // A busy machine's edge may be too slow.
			w.t.Fatalf("a first visit is answered with %s", outcome)
		}
	}
	w.worker.await("/plain", redirected)
	if shards := w.tap.count("shards"); shards > visitors/20 {
		w.t.Errorf("%d visits of one link have fetched %d shards", visitors, shards)
	}
}

func (w workerTrial) countClicks() {
	w.link(fields{"slug": "counted"})
	visits := uint64(0)
	await.Until(w.t, "clicks are counted", func() bool {
		visits++
		w.worker.try(visitTo("/counted"))
		return w.clicked("counted") > 0
	})
	await.Until(w.t, "the fleet has the worker's visits", func() bool {
		var list struct{ Workers []struct{ Visits uint64 } }
		w.want(http.StatusOK, w.call(http.MethodGet, "/v1/workers", nil, &list))
		return list.Workers[0].Visits > 0
	})
	if clicks := w.clicked("counted"); clicks > visits {
		w.t.Errorf("%d visits count as %d clicks", visits, clicks)
	}
}

func (w workerTrial) followChanges() {
	moved := w.link(fields{"slug": "moved"})
	w.worker.await("/moved", redirected)
	w.want(http.StatusOK, w.call(http.MethodPatch, moved.path(), fields{"url": "https://example.org/new"}, nil))
	w.worker.await("/moved", "302 https://example.org/new")
	w.pushRules("closing", "  - when: visit.path == \"/moved\"\n    then: deny\n", true)
	w.worker.await("/moved", "403")
}

func (w workerTrial) keepQuota() {
	const quota = 7
	w.link(fields{"slug": "quota", "quota": fields{"visits": quota}})
	taken := 0
	await.Until(w.t, "the quota is used up", func() bool {
		outcomes := []string{
			w.worker.try(visitTo("/quota")).outcome(),
			door{w.t, w.edge}.try(visitTo("/quota")).outcome(),
		}
		taken += strings.Count(strings.Join(outcomes, " "), redirected)
		return outcomes[0] == "410"
	})
	if taken == 0 || taken > quota {
		w.t.Errorf("%d visits have taken a quota of %d", taken, quota)
	}
}

func (w workerTrial) learnNoSecret() {
	const secret = "https://secret.example.org/"
	w.want(http.StatusOK, w.call(http.MethodPut, "/v1/domains/other.example?wait=edges", fields{}, nil))
	w.link(fields{"slug": "elsewhere", "url": secret + "elsewhere", "domain": "other.example"})
	w.link(fields{"slug": "later", "url": secret + "later", "not_before": future(time.Hour)})
	w.link(fields{"slug": "locked", "url": secret + "locked", "password": "open sesame"})
	w.worker.await("/locked", "200")
	elsewhere := visitTo("/elsewhere")
	elsewhere.host = "other.example"
	if got := w.worker.ask(elsewhere).outcome(); got != "421" {
		w.t.Errorf("another domain's link is answered with %s", got)
	}
	if !w.tap.hasSupplied(target) || !w.tap.hasSupplied("locked") {
		w.t.Error("the tap has not seen the links")
	}
	for _, text := range []string{secret, "argon2", "elsewhere", "other.example", token} {
		if w.tap.hasSupplied(text) {
			w.t.Errorf("the worker has been sent %q", text)
		}
	}
}

func (w workerTrial) outlastSpoiledEdge() {
	for name, spoil := range map[string]spoiler{
		"cut":     func(_ *http.Request, answer []byte) []byte { return answer[:len(answer)/2] },
		"garbage": func(_ *http.Request, answer []byte) []byte { return bytes.Repeat([]byte("<html>\n"), len(answer)) },
		"hanging": func(request *http.Request, _ []byte) []byte {
			<-request.Context().Done()
			return nil
		},
	} {
		w.worker.await("/locked", "200")
		w.tap.setSpoiler(spoil)
		w.link(fields{"slug": name})
		w.worker.await("/locked", "503")
		if got := w.worker.try(visitTo("/plain")).outcome(); got != redirected {
			w.t.Errorf("while the edge's answers are %s, a link that the worker has is answered with %s", name, got)
		}
		w.tap.setSpoiler(nil)
		w.worker.await("/"+name, redirected)
	}
}

func (w workerTrial) outlastCluster() {
	w.control.kill()
	w.worker.await("/locked", "200")
	w.node.kill()
	w.worker.await("/locked", "503")
	for path, want := range map[string]string{"/plain": redirected, "/moved": "403", "/unknown": "404"} {
		if got := w.worker.try(visitTo(path)).outcome(); got != want {
			w.t.Errorf("without an edge %s is answered with %s, want %s", path, got, want)
		}
	}
	w.startControl()
	w.startEdge()
	w.worker.await("/locked", "200")

	var list struct{ Workers []struct{ Name string } }
	w.want(http.StatusOK, w.call(http.MethodGet, "/v1/workers", nil, &list))
	w.want(http.StatusNoContent, w.call(http.MethodDelete, "/v1/workers/"+list.Workers[0].Name, nil, nil))
	w.worker.await("/plain", "503")
}

// breakingClock makes the module's first reading of the clock in a visit with the query "break" throw.
const breakingClock = `
const { encode } = TextEncoder.prototype;
const { setBigUint64 } = DataView.prototype;
let breaks = false;
TextEncoder.prototype.encode = function (text) {
	breaks = text.startsWith('p\nGET\n') && text.includes('?break');
	return encode.call(this, text);
};
DataView.prototype.setBigUint64 = function (...parameters) {
	if (!breaks) return setBigUint64.apply(this, parameters);
	breaks = false;
	throw new Error('the clock is broken');
};
`

// TestClusterWorkerBreaks has a worker whose first edge is gone and whose module fails in a visit.
func TestClusterWorkerBreaks(t *testing.T) {
	t.Parallel()
	c := newClusterOf(t, plainProgram)
	c.link(fields{"slug": "plain"})
	gone := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "this is somebody else's server now")
	}))
	t.Cleanup(gone.Close)
	between := newTap(t, c.edge)
	folder, address := c.buildWorker(t, "breaking", "--edge", gone.URL, "--edge", between.url)
	preload := filepath.Join(folder, "clock.cjs")
	must(t, os.WriteFile(preload, []byte(breakingClock), 0o600))
	startServer(t, address, "node", "--require", preload, filepath.Join(folder, "serve.mjs"))
	worker := door{t, address}

	isAnsweredItself := func() bool {
		before := between.count("visit")
		return worker.try(visitTo("/plain")).outcome() == redirected && between.count("visit") == before
	}
	for round := range 3 {
		await.Until(t, fmt.Sprint("instance ", round, " answers"), isAnsweredItself)
		before := between.count("visit")
		if got := worker.ask(visitTo("/plain?break")).outcome(); got != redirected || between.count("visit") == before {
			t.Fatalf("a visit in which the module fails is answered with %s, and is to be handed on", got)
		}
	}
}
