package e2e_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"suodi/control/lib/await"
)

// maker creates links one after another until finish is called, and records the acknowledged ones.
type maker struct {
	c    *cluster
	stop chan struct{}
	wg   sync.WaitGroup

	mu    sync.Mutex
	acked []string // other links may exist or not
}

func (c *cluster) makeLinks(name string, wait string) *maker {
	m := &maker{c: c, stop: make(chan struct{})}
	m.wg.Go(func() {
		for i := 0; ; i++ {
			select {
			case <-m.stop:
				return
			default:
			}
			slug := fmt.Sprintf("%s-%d", name, i)
			r := c.call(http.MethodPost, "/v1/links"+wait, fields{"url": target + "-" + slug, "slug": slug}, nil)
			m.mu.Lock()
			if r.err == nil && (r.status == http.StatusCreated || r.status == http.StatusAccepted) {
				m.acked = append(m.acked, slug)
			}
			m.mu.Unlock()
			if r.err != nil {
				return
			}
		}
	})
	return m
}

// soFar returns the links acknowledged so far.
func (m *maker) soFar() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.acked)
}

func (m *maker) count() int { return len(m.soFar()) }

func (m *maker) finish() []string {
	close(m.stop)
	m.wg.Wait()
	return m.acked
}

// serves checks that the edge has every acknowledged link.
func (c *cluster) serves(t *testing.T, slugs []string) {
	t.Helper()
	v := c.visitor(t)
	for _, slug := range slugs {
		if a := v.browse("/" + slug); a.Status != 302 || a.Location != target+"-"+slug {
			t.Errorf("acknowledged link %s is answered %d to %q", slug, a.Status, a.Location)
		}
	}
}

// comesToServe is serves for links that were just created: changes do not wait for an edge that is
// switching to another node, so it may get the last link a moment later.
func (c *cluster) comesToServe(t *testing.T, slugs []string) {
	t.Helper()
	v := c.visitor(t)
	await.Until(t, "an edge has the last link", func() bool { return v.browse("/"+slugs[len(slugs)-1]).Status == http.StatusFound })
	c.serves(t, slugs)
}

// TestClusterControlKilled repeatedly kills the control plane while links are created.
func TestClusterControlKilled(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	var all []string
	for round := range 6 {
		m := c.makeLinks(fmt.Sprintf("control-%d", round), "")
		await.Until(t, "links are created", func() bool { return m.count() >= 3+7*round })
		c.control.kill()
		acked := m.finish()
		all = append(all, acked...)
		// The edge keeps serving its links.
		if a := c.visitor(t).browse("/none"); a.Status != 404 {
			t.Errorf("without the control plane the edge answers %d", a.Status)
		}
		c.startControl()
		for _, slug := range acked {
			c.want(http.StatusOK, c.call(http.MethodGet, "/v1/links/"+domain+"/"+slug, nil, nil))
		}
	}
	c.awaitFeed()
	c.link(fields{}) // behind all others
	c.serves(t, all)
}

// TestClusterEdgeKilled repeatedly kills the edge while it receives links.
func TestClusterEdgeKilled(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	var all []string
	for round := range 6 {
		m := c.makeLinks(fmt.Sprintf("edge-%d", round), "?wait=edges&wait_timeout=1")
		await.Until(t, "links are created", func() bool { return m.count() >= 3+5*round })
		c.node.kill()
		before := m.count()
		await.Until(t, "links are created without an edge", func() bool { return m.count() >= before+3 })
		all = append(all, m.finish()...)
		c.startEdge()
		c.awaitFeed()
		c.link(fields{}) // behind all others
		c.serves(t, all)
	}
	// Both at once, and only the edge is restarted: it has its links on disk.
	m := c.makeLinks("both", "?wait=edges")
	await.Until(t, "links are created", func() bool { return m.count() >= 20 })
	taken := m.soFar() // the edge has these; it may have been killed before later ones
	c.node.kill()
	c.control.kill()
	acked := m.finish()
	c.startEdge()
	c.serves(t, all)
	c.serves(t, taken)
	status, text := c.adminGet("/readyz")
	if status != 200 || !strings.Contains(text, "control plane cannot be reached") && !strings.Contains(text, "no contact with the control plane") { // the latter after 15 s
		t.Errorf("without the control plane the edge's /readyz says %d %s", status, text)
	}
	c.startControl()
	c.awaitFeed()
	c.link(fields{})
	c.serves(t, acked)
}

// TestClusterEdgeFileCut truncates the edge's log, as a power failure may, and then its whole base
// while it is mapped: the edge must start and keep serving, and the feed must send the rest.
func TestClusterEdgeFileCut(t *testing.T) {
	t.Parallel()
	c := newClusterOf(t, plainProgram)
	var slugs []string
	for i := range 5 {
		slug := fmt.Sprintf("cut-%d", i)
		c.link(fields{"slug": slug, "url": target + "-" + slug})
		slugs = append(slugs, slug)
	}
	c.node.kill()
	cut := func(pattern string, size func(was int64) int64) {
		paths, err := filepath.Glob(filepath.Join(c.dir, "edge", "table", pattern))
		must(t, err)
		if len(paths) == 0 {
			t.Fatalf("the edge has no %s", pattern)
		}
		for _, path := range paths {
			info, err := os.Stat(path)
			must(t, err)
			must(t, os.Truncate(path, size(info.Size())))
		}
	}
	cut("changes-*.log", func(was int64) int64 { return was - 7 })
	c.startEdge()
	c.awaitFeed()
	c.link(fields{})
	c.serves(t, slugs)

	c.node.kill() // so that its links are folded into a base
	cut("base-*.tbl", func(int64) int64 { return 0 })
	c.startEdge()
	c.awaitFeed()
	c.link(fields{})
	c.serves(t, slugs)
	cut("base-*.tbl", func(int64) int64 { return 0 }) // while it is mapped
	v := c.visitor(t)
	await.Until(t, "the feed sends the links again", func() bool { return v.browse("/"+slugs[0]).Status == http.StatusFound })
	c.serves(t, slugs)
}

// TestClusterWaitForEdges pauses the edge: a change that waits for edges must report that this one is
// behind, and the edge must catch up afterwards.
func TestClusterWaitForEdges(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.link(fields{"slug": "before"}) // 201, or the helper fails
	c.node.signal(syscall.SIGSTOP)
	start := time.Now()
	r := c.call(http.MethodPost, "/v1/links?wait=edges&wait_timeout=1", fields{"url": target + "-stopped", "slug": "stopped"}, nil)
	took := time.Since(start)
	c.node.signal(syscall.SIGCONT)
	if r.status != http.StatusAccepted || r.header.Get("Suodi-Edges-Behind") != "edge-1" {
		t.Errorf("with a stopped edge the API answers %d, behind %q: %s", r.status, r.header.Get("Suodi-Edges-Behind"), r.body)
	}
	if took < 900*time.Millisecond || took > patience/2 { // the maximum is a minute
		t.Errorf("it waited %s, asked for 1 s", took)
	}
	c.link(fields{"slug": "after"})
	c.serves(t, []string{"stopped"})
}

// TestClusterEdgeBeforeControl starts an edge with an empty folder before its control plane: it must
// answer 503, and serve once the control plane runs.
func TestClusterEdgeBeforeControl(t *testing.T) {
	t.Parallel()
	c := &cluster{
		t: t, dir: t.TempDir(), api: "http://" + freeAddress(t), edge: freeAddress(t),
		feed: freeAddress(t), raft: freeAddress(t), admin: freeAddress(t), program: plainProgram,
	}
	c.startEdge()
	a := c.visitor(t).browse("/any")
	if a.Status != http.StatusServiceUnavailable || a.Header.Get("Retry-After") == "" {
		t.Errorf("an empty edge answers %d %v", a.Status, a.Header)
	}
	if status, text := c.adminGet("/readyz"); status != http.StatusServiceUnavailable || !strings.Contains(text, "control plane") {
		t.Errorf("its /readyz says %d %s", status, text)
	}
	if status, _ := c.adminGet("/healthz"); status != http.StatusOK {
		t.Errorf("its /healthz says %d", status)
	}
	c.startControl()
	c.awaitFeed()
	c.link(fields{"slug": "any"})
	if a := c.visitor(t).browse("/any"); a.Status != http.StatusFound {
		t.Errorf("with the control plane it answers %d", a.Status)
	}
	// Another cluster's data must not mix with this one's.
	c.control.kill()
	must(t, os.RemoveAll(filepath.Join(c.dir, "control")))
	c.startControl()
	await.Until(t, "the edge reports the other cluster", func() bool {
		return strings.Contains(c.node.log(), "belongs to cluster")
	})
	if a := c.visitor(t).browse("/any"); a.Status != http.StatusFound {
		t.Errorf("with another cluster's control plane it answers %d", a.Status)
	}
}
