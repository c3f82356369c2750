package e2e_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"suodi/control/lib/await"
)

// TestClusterDrain stops the edge while requests are in progress, with and without io_uring: they
// finish, new connections are refused, and it exits with 0.
func TestClusterDrain(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.link(fields{"slug": "slow"})
	c.drain(t)
	// The control plane stops cleanly too, and both start again.
	c.control.signal(syscall.SIGTERM)
	if code := c.control.exit(); code != 0 {
		t.Errorf("the control plane exits with %d", code)
	}
	c.startControl()
	c.flags = []string{"--io-uring", "off"}
	c.startEdge()
	c.awaitFeed()
	c.drain(t)
}

// drain stops the edge, and repeats that if the machine was so busy that a request took longer than
// an edge waits for one.
func (c *cluster) drain(t *testing.T) {
	t.Helper()
	const longest = 10 * time.Second
	for try := 1; ; try++ {
		begun := time.Now()
		problems := c.drainOnce(t)
		if len(problems) == 0 {
			return
		}
		if time.Since(begun) < longest || try == 5 {
			t.Errorf("after %s: %s", time.Since(begun), strings.Join(problems, "; "))
			return
		}
		c.startEdge()
		c.awaitFeed()
	}
}

func (c *cluster) drainOnce(t *testing.T) (problems []string) {
	t.Helper()
	request := "GET /slow HTTP/1.1\r\nHost: " + domain + "\r\n\r\n"

	// Requests whose last bytes are sent later.
	var half []net.Conn
	for range 8 {
		conn, err := net.Dial("tcp", c.edge)
		must(t, err)
		defer func() { _ = conn.Close() }() // the edge closes it first
		must(t, conn.SetDeadline(time.Now().Add(patience)))
		_, err = io.WriteString(conn, request[:len(request)-2])
		must(t, err)
		half = append(half, conn)
	}
	// An idle connection, which must not delay the exit.
	idle, err := net.Dial("tcp", c.edge)
	must(t, err)
	defer func() { _ = idle.Close() }() // the edge closes it first
	_, err = io.WriteString(idle, request)
	must(t, err)
	response, err := http.ReadResponse(bufio.NewReader(idle), nil)
	must(t, err)
	must(t, response.Body.Close())
	// An answer on another connection shows that the edge has accepted all before it.
	if a := c.visitor(t).browse("/slow"); a.Status != 302 {
		t.Fatalf("before: %d", a.Status)
	}

	c.node.signal(syscall.SIGTERM)
	await.Until(t, "new connections are refused", func() bool {
		conn, err := net.Dial("tcp", c.edge)
		if err == nil {
			_ = conn.Close() // accepted before the listener closed
		}
		return errors.Is(err, syscall.ECONNREFUSED)
	})
	for i, conn := range half {
		_, err := io.WriteString(conn, request[len(request)-2:])
		if err == nil {
			response, err = http.ReadResponse(bufio.NewReader(conn), nil)
		}
		if err != nil {
			problems = append(problems, fmt.Sprintf("request %d in flight is not answered: %v", i, err))
			continue
		}
		must(t, response.Body.Close())
		if response.StatusCode != 302 || !response.Close {
			problems = append(problems, fmt.Sprintf("request %d in flight is answered %d, close %v", i, response.StatusCode, response.Close))
		}
	}
	// It would not be 0 if the edge had waited for the idle connection until its time-out.
	if code := c.node.exit(); code != 0 {
		problems = append(problems, fmt.Sprintf("the edge exits with %d", code))
	}
	return problems
}

// TestClusterAdmin checks the endpoints for load balancers and Prometheus, and that only the admin
// address has them.
func TestClusterAdmin(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.link(fields{"slug": "counted"})
	c.link(fields{"slug": "guarded", "guard": []string{"desktop"}})
	v := c.visitor(t)
	for range 3 {
		v.browse("/counted")
	}
	v.browse("/guarded")
	v.browse("/none")
	if status, text := c.adminGet("/healthz"); status != 200 || text != "ok\n" {
		t.Errorf("/healthz: %d %q", status, text)
	}
	if status, text := c.adminGet("/readyz"); status != 200 || !strings.Contains(text, "with 2 links") {
		t.Errorf("/readyz: %d %q", status, text)
	}
	await.Until(t, "the edge has just heard from the control plane", func() bool {
		_, text := c.adminGet("/metrics")
		return strings.Contains(text, "suodi_edge_feed_stale 0\n")
	})
	status, text := c.adminGet("/metrics")
	for _, line := range []string{
		`suodi_edge_visits_total{answer="redirected"} 3`, `suodi_edge_visits_total{answer="guided"} 1`,
		`suodi_edge_visits_total{answer="not_found"} 1`, `suodi_edge_visits_total{answer="panic"} 0`,
		`suodi_edge_platform_visits_total{platform="browser"} 5`, `suodi_edge_links 2`, `suodi_edge_feed_connected 1`,
		`suodi_edge_table_saved 1`, `suodi_edge_filter_tripped{filter="platform",version="1"} 0`,
	} {
		if !strings.Contains(text, line+"\n") {
			t.Errorf("/metrics (%d) lacks %s", status, line)
		}
	}
	for _, path := range []string{"/healthz", "/readyz", "/metrics", "/debug/pprof/"} {
		if a := v.browse(path); a.Status != 404 {
			t.Errorf("visitors get %d for %s", a.Status, path)
		}
	}
	if status, _ := c.adminGet("/debug/pprof/cmdline"); status == 200 {
		t.Error("pprof shows the command line")
	}
}
