package control_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/lib/repeat"
)

// awaitOtherLeader waits until the second node knows a leader other than the first.
func (c *testCluster) awaitOtherLeader() {
	c.t.Helper()
	await.Until(c.t, "another node leads", func() bool {
		leader := c.status(1).Leader
		return leader != "" && leader != "n1"
	})
}

func TestClusterSlowLeaderHandsOver(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, false)
	var slow atomic.Bool
	c.stop(0)
	c.configs[0].Step = func(name string) error {
		if slow.Load() && name == "append log" {
			repeat.Sleep(t.Context(), 4*time.Second)
		}
		return nil
	}
	c.start(0)
	c.complete(3)
	c.ask(0, "POST", "/v1/cluster/leader", `{"node":"n1"}`, http.StatusOK)

	slow.Store(true)
	defer slow.Store(false)
	defer c.keepChanging(1)()
	c.awaitOtherLeader()
	await.Until(t, "the status blames the slow node, and no other", func() bool {
		nodes := c.status(1).Nodes
		return len(nodes) == 3 && !nodes[0].Healthy && nodes[1].Healthy && nodes[2].Healthy
	})
	c.awaitText(1, "/v1/cluster", "node n1 reports an error: the disk is slow")
	c.awaitText(0, "/metrics", "\nsuodi_raftstore_disk_slow 1")
	metrics := c.ask(2, "GET", "/metrics", "", http.StatusOK)
	isExported := strings.Contains(metrics, "\nsuodi_raftstore_elections_total ")
	if !isExported || strings.Contains(metrics, "elections_total 0") {
		t.Errorf("the metrics count no election: %s", metrics)
	}
}

// Raft is content with such a leader, which connects to its followers itself. But they cannot pass requests on to it.
func TestClusterUnreachableLeaderHandsOver(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, false)
	c.stop(0)
	door, shut := forwardedAddress(t, c.configs[0].Raft, 0)
	c.configs[0].Advertise = door
	c.start(0)
	c.complete(3)
	c.ask(0, "POST", "/v1/cluster/leader", `{"node":"n1"}`, http.StatusOK)
	c.awaitText(1, "/v1/cluster", door) // A leader announces its new address.

	shut()
	c.awaitText(1, "/v1/fleet", `"silent_nodes":["n1"]`)
	c.awaitOtherLeader()
	c.create(1, "afterwards")
}
