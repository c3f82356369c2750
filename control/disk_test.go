package control_test

import (
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"suodi/control/lib/await"
)

// A node whose disk is full still answers and hears from its leader, so it looks healthy from
// outside. Its status must therefore report the error.
func TestClusterStatusReportsFullDisk(t *testing.T) {
	c := newCluster(t, 3, false)
	var full atomic.Bool
	c.stop(2)
	c.configs[2].Step = func(name string) error {
		if full.Load() && name == "append log" {
			return syscall.ENOSPC
		}
		return nil
	}
	c.start(2)
	c.complete(3)

	full.Store(true)
	c.create(0, "while-full")
	await.Until(t, "the cluster's status names the node with the full disk", func() bool {
		status, text, _ := c.try(0, "GET", "/v1/cluster", "")
		return status == 200 && strings.Contains(text, "node n3 reports an error: store log entries: no space left on device") &&
			strings.Contains(text, "2 of 3 voters are healthy")
	})
	full.Store(false)
	c.create(0, "with-free-space")
	c.complete(3)
}

// A leader whose disk fills up transfers leadership to a node with space. While too few nodes have
// space, every node refuses changes with 507.
func TestClusterFullDisks(t *testing.T) {
	c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken}
	c.found(3)
	full := make([]atomic.Bool, 3)
	for i := range c.nodes {
		c.stop(i)
		c.configs[i].DiskSpace = func(string) (free, size uint64, err error) {
			if full[i].Load() {
				return 10 << 20, 1 << 40, nil
			}
			return 1 << 39, 1 << 40, nil
		}
		c.start(i)
		c.complete(3)
	}
	c.ask(0, "POST", "/v1/cluster/leader", `{"node":"n1"}`, http.StatusOK)

	full[0].Store(true)
	await.Until(t, "a node with space leads", func() bool {
		_, text, _ := c.try(0, "GET", "/v1/cluster", "")
		return (strings.Contains(text, `"leader":"n2"`) || strings.Contains(text, `"leader":"n3"`)) && strings.Contains(text, "node n1 reports an error: the disk is full")
	})
	c.create(0, "while-one-is-full")

	full[1].Store(true)
	for i := range c.nodes {
		await.Until(t, "changes are refused", func() bool {
			status, text, _ := c.try(i, "POST", "/v1/links", `{"url":"https://example.org/"}`)
			return status == http.StatusInsufficientStorage && strings.Contains(text, "free up some space on n1, n2")
		})
		c.ask(i, "GET", "/v1/links", "", http.StatusOK)
	}

	full[0].Store(false)
	await.Until(t, "changes are accepted again", func() bool {
		status, _, _ := c.try(2, "POST", "/v1/links", `{"url":"https://example.org/"}`)
		return status == http.StatusCreated
	})
}

// hangingDisk restarts a node with a disk whose log writes wait from hang until thaw.
func (c *testCluster) hangingDisk(i int) (hang, thaw func()) {
	var hangs atomic.Bool
	thawed := make(chan struct{})
	thaw = sync.OnceFunc(func() { close(thawed) })
	c.t.Cleanup(thaw)
	c.stop(i)
	c.configs[i].Step = func(name string) error {
		if hangs.Load() && (name == "append log" || name == "save term") {
			<-thawed
		}
		return nil
	}
	c.start(i)
	return func() { hangs.Store(true) }, thaw
}

// A leader whose disk hangs is replaced, every node names it and no other, and it recovers with its disk.
func TestClusterHungDisk(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, false)
	log := c.captureLog(0)
	hang, thaw := c.hangingDisk(0)
	c.complete(3)
	c.ask(0, "POST", "/v1/cluster/leader", `{"node":"n1"}`, http.StatusOK)
	c.create(0, "before")

	hang()
	c.create(0, "while-it-hangs")
	log.await(t, "the disk hangs")
	for _, path := range []string{"/healthz", "/readyz"} {
		if status, text, _ := c.try(0, "GET", path, ""); status != http.StatusServiceUnavailable || !strings.Contains(text, c.configs[0].Dir) {
			t.Errorf("%s of the node whose disk hangs: %d %s", path, status, text)
		}
		c.ask(1, "GET", path, "", http.StatusOK)
	}
	if metrics := c.ask(0, "GET", "/metrics", "", http.StatusOK); !strings.Contains(metrics, "\nsuodi_raftstore_disk_hung 1") ||
		!strings.Contains(metrics, "\nsuodi_node_ready 0") {
		t.Errorf("the metrics do not say that the disk hangs: %s", metrics)
	}
	for i := range c.nodes {
		await.Until(t, "the status names the node, and calls the others healthy", func() bool {
			_, text, _ := c.try(i, "GET", "/v1/cluster", "")
			return strings.Contains(text, "node n1 reports an error: the disk hangs") && strings.Contains(text, "2 of 3 voters are healthy")
		})
	}

	thaw()
	c.complete(3)
	c.ask(0, "GET", "/healthz", "", http.StatusOK)
	c.ask(0, "GET", "/v1/links/go.example.com/while-it-hangs", "", http.StatusOK)
}

// The only voter has nobody to hand over to: it says what is wrong, and goes on when its disk does.
func TestClusterHungDiskOfOnlyVoter(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, false)
	hang, thaw := c.hangingDisk(0)
	hang()
	await.Until(t, "changes are refused because of the disk", func() bool {
		status, text, _ := c.try(0, "POST", "/v1/links", `{"url":"https://example.org/"}`)
		return status == http.StatusServiceUnavailable && strings.Contains(text, "the disk hangs")
	})
	c.ask(0, "GET", "/healthz", "", http.StatusServiceUnavailable)
	c.ask(0, "GET", "/v1/links?stale=ok", "", http.StatusOK)
	if text := c.ask(0, "GET", "/v1/cluster", "", http.StatusOK); !strings.Contains(text, "node n1 reports an error: the disk hangs") {
		t.Errorf("the status does not name the disk: %s", text)
	}
	thaw()
	c.create(0, "afterwards")
}
