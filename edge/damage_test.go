package edge_test

import (
	"bytes"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// A table file that another process truncates causes errors, but no crash.
func TestTruncatedTable(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	v := newVisitor(t, server, "/plain", agent(t, "chrome-windows"))
	v.visit()
	if got := v.ctx.Response.StatusCode(); got != fasthttp.StatusFound {
		t.Fatalf("answered %d before", got)
	}
	files, err := filepath.Glob(filepath.Join(server.Dir(), "table", "base-*"))
	check(t, err)
	if len(files) != 1 {
		t.Fatalf("%q", files)
	}
	check(t, os.Truncate(files[0], 0))
	for range 100 {
		v.visit()
		if got := v.ctx.Response.StatusCode(); got != fasthttp.StatusServiceUnavailable {
			t.Fatalf("answered %d", got)
		}
	}
	await.Until(t, "the segment to be given up", func() bool {
		_, held := server.Replica().Held()
		return held.IsZero()
	})
	expectReady(t, server, http.StatusServiceUnavailable, "changes to links were lost")
}

// One flipped byte costs one link, also without the control plane, which then repairs it.
func TestClusterDamagedEntry(t *testing.T) {
	p := newPlane(t, nil)
	for _, slug := range []string{"a", "b", "c"} {
		p.link(t, slug, "https://example.org/to-"+slug)
	}
	server := openEdge(t, "e", func(c *edge.Config) { c.Upstream = []string{p.address} })
	await.Until(t, "the links", func() bool { return location(t, server, "c") != "" })
	p.stop()
	files, err := filepath.Glob(filepath.Join(server.Dir(), "table", "base-*"))
	check(t, err)
	data, err := os.ReadFile(files[0])
	check(t, err)
	file, err := os.OpenFile(files[0], os.O_WRONLY, 0)
	check(t, err)
	_, err = file.WriteAt([]byte("X"), int64(bytes.Index(data, []byte("to-b"))))
	check(t, errors.Join(err, file.Close()))

	expectOthers := func() {
		t.Helper()
		if location(t, server, "a") == "" || location(t, server, "c") == "" {
			t.Fatal("another link fails")
		}
	}
	for range 20 {
		if got := location(t, server, "b"); got != "" {
			t.Fatalf("the damaged link leads to %q", got)
		}
		expectOthers()
	}
	expectReady(t, server, http.StatusOK, "a few links are damaged")
	metrics := scrape(t, server)
	for _, want := range []string{"suodi_edge_table_whole 0", "suodi_disk_free_bytes ", "suodi_disk_size_bytes "} {
		if !strings.Contains(metrics, "\n"+want) {
			t.Errorf("the metrics lack %q", want)
		}
	}
	p.listen(t, p.address)
	await.Until(t, "the repair", func() bool {
		expectOthers()
		return location(t, server, "b") == "https://example.org/to-b"
	})
	await.Until(t, "a whole table", func() bool { return strings.Contains(scrape(t, server), "suodi_edge_table_whole 1") })
}

func expectReady(t *testing.T, server *edge.Server, status int, text string) {
	t.Helper()
	w := httptest.NewRecorder()
	server.Ready(w, nil)
	if w.Code != status || !strings.Contains(w.Body.String(), text) {
		t.Errorf("/readyz answers %d %q, want %d with %q", w.Code, w.Body, status, text)
	}
}

// A damaged log loses a change: until the feed resends it, the edge cannot vouch for any link, and
// is not ready.
func TestDamagedLog(t *testing.T) {
	t.Parallel()
	config := edge.Config{Dir: t.TempDir(), ID: "edge-test"}
	server, err := edge.Offline(config)
	check(t, err)
	feedSite(t, server)
	putDomain(t, server, func(d *feedpb.Domain) { d.Prefixes = true })
	putLink(t, server, "docs/*", func(*link.RecordFields) {})
	putLink(t, server, "lost", func(*link.RecordFields) {})
	_, held := server.Replica().Held()
	check(t, server.Close())
	logs, err := filepath.Glob(filepath.Join(config.Dir, "table", "changes-*"))
	check(t, err)
	if len(logs) != 1 {
		t.Fatalf("%q", logs)
	}
	b, err := os.ReadFile(logs[0])
	check(t, err)
	b[len(b)-1] ^= 1
	check(t, os.WriteFile(logs[0], b, 0o600))

	server, err = edge.Offline(config)
	check(t, err)
	t.Cleanup(func() { check(t, server.Close()) })
	expect := func(when, path string, status int) {
		t.Helper()
		v := newVisitor(t, server, path, agent(t, "chrome-windows"))
		if v.visit(); v.ctx.Response.StatusCode() != status {
			t.Errorf("%s: %s is answered with %d, want %d", when, path, v.ctx.Response.StatusCode(), status)
		}
	}
	expectReady(t, server, http.StatusServiceUnavailable, "changes to links were lost")
	expect("damaged", "/plain", fasthttp.StatusServiceUnavailable)
	expect("damaged", "/docs/a", fasthttp.StatusServiceUnavailable)
	expect("damaged", "/lost", fasthttp.StatusServiceUnavailable)
	expect("damaged", "/none", fasthttp.StatusServiceUnavailable)
	putLink(t, server, "lost", func(*link.RecordFields) {})
	server.Replica().Heartbeat(held, time.Now())
	expectReady(t, server, http.StatusOK, "ready")
	expect("repaired", "/docs/a", fasthttp.StatusFound)
	expect("repaired", "/lost", fasthttp.StatusFound)
	expect("repaired", "/none", fasthttp.StatusNotFound)
}
