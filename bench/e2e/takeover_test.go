package e2e_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/lib/await"
)

// TestClusterTakeOver repeatedly replaces a running edge by a new process under load, on new and on kept
// connections: no visit may be dropped or get the fallback of a quota that is not used up, the edge is
// ready throughout, and the new process gets the changes made meanwhile. suodi-bench cluster does the
// same ten times at 1,000 visits a second.
func TestClusterTakeOver(t *testing.T) {
	t.Parallel()
	const rounds = 5
	ways := []string{"auto", "off", "off", "auto"} // --io-uring: each value follows each
	c := newCluster(t)
	c.link(fields{"slug": "steady"})
	c.link(fields{"slug": "counted", "quota": fields{"visits": 10_000_000}, "fallback_url": "https://www.example.net/over"})
	for _, slug := range []string{"steady", "counted"} {
		await.Until(t, "the link is on the edge", func() bool { return c.visitor(t).browse("/"+slug).Status == http.StatusFound })
	}
	visitors := startLoad(c)
	c.failedTakeOver(t)
	for round := range rounds {
		before := c.node
		c.node = launch(t, nil, program(t, "suodi-edge"), "--data", filepath.Join(c.dir, "edge"), "--listen", c.edge,
			"--admin", c.admin, "--upstream", c.feed, "--id", "edge-1", "--log-level", "warn", "--take-over", "--io-uring", ways[round%len(ways)])
		if code := before.exit(); code != 0 {
			t.Fatalf("round %d: the process that was replaced exits with %d", round, code)
		}
		slug := fmt.Sprint("after-", round)
		c.link(fields{"slug": slug})
		await.Until(t, "a link made afterwards is on the edge", func() bool {
			return c.visitor(t).browse("/"+slug).Status == http.StatusFound
		})
	}
	visits, failed := visitors.stop()
	if failed != nil {
		t.Errorf("after %d visits: %v", visits, failed)
	}
	if visits < 100*rounds {
		t.Errorf("only %d visits were made meanwhile", visits)
	}
}

// failedTakeOver starts a process that fails during the take-over: the old one must keep serving and
// receive further changes.
func (c *cluster) failedTakeOver(t *testing.T) {
	t.Helper()
	cmd := exec.Command(program(t, "suodi-edge"), "--data", filepath.Join(c.dir, "edge"), "--listen", c.edge, "--admin", c.admin,
		"--upstream", c.feed, "--id", "edge-1", "--take-over", "--tls", "127.0.0.1:0", "--certificates", "/nowhere.crt:/nowhere.key")
	if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), "/nowhere.crt") {
		t.Fatalf("an edge without its certificate ended with %v: %s", err, out)
	}
	c.link(fields{"slug": "not-replaced"})
	await.Until(t, "a link made after the failure is on the edge", func() bool {
		return c.visitor(t).browse("/not-replaced").Status == http.StatusFound
	})
}

// steadyLoad makes constant visits to /steady and /counted, and readiness checks like a load balancer.
type steadyLoad struct {
	visits atomic.Int64
	ended  chan struct{}
	group  sync.WaitGroup
	mu     sync.Mutex
	failed error
}

func startLoad(c *cluster) *steadyLoad {
	l := &steadyLoad{ended: make(chan struct{})}
	for i := range 4 {
		client := &http.Client{
			Timeout:       patience,
			Transport:     &http.Transport{DisableKeepAlives: i%2 == 0},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		}
		l.group.Go(func() {
			defer client.CloseIdleConnections()
			for pause := time.NewTicker(25 * time.Millisecond); ; {
				select {
				case <-l.ended:
					pause.Stop()
					return
				case <-pause.C:
				}
				if err := errors.Join(visitSteady(client, c.edge, "/steady"), visitSteady(client, c.edge, "/counted")); err != nil {
					l.mu.Lock()
					l.failed = errors.Join(l.failed, err)
					l.mu.Unlock()
					return
				}
				l.visits.Add(2)
			}
		})
	}
	l.group.Go(func() {
		for pause := time.NewTicker(20 * time.Millisecond); ; {
			select {
			case <-l.ended:
				pause.Stop()
				return
			case <-pause.C:
			}
			if err := askReady(c.admin); err != nil {
				l.mu.Lock()
				l.failed = errors.Join(l.failed, err)
				l.mu.Unlock()
				return
			}
		}
	})
	return l
}

// askReady does a readiness check on a new connection.
func askReady(admin string) error {
	client := &http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Get("http://" + admin + "/readyz")
	if err != nil {
		return fmt.Errorf("readyz: %w", err)
	}
	text, err := io.ReadAll(response.Body)
	if err = errors.Join(err, response.Body.Close()); err != nil || response.StatusCode != http.StatusOK {
		return fmt.Errorf("readyz is %d %q: %w", response.StatusCode, text, err)
	}
	return nil
}

func visitSteady(client *http.Client, edge, path string) error {
	request, err := http.NewRequest(http.MethodGet, "http://"+edge+path, nil)
	if err != nil {
		return err
	}
	request.Host = domain
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, response.Body)
	if err = errors.Join(err, response.Body.Close()); err != nil {
		return err
	}
	if response.StatusCode != http.StatusFound {
		return fmt.Errorf("%s: status %d", path, response.StatusCode)
	}
	if to := response.Header.Get("Location"); strings.HasSuffix(to, "/over") {
		return fmt.Errorf("%s: a visit gets the fallback although the quota is not used up", path)
	}
	return nil
}

// stop ends the visits and returns the number of successful ones and the errors.
func (l *steadyLoad) stop() (int64, error) {
	close(l.ended)
	l.group.Wait()
	return l.visits.Load(), l.failed
}
