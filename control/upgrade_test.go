package control_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control"
	"suodi/control/cluster"
	"suodi/control/lib/await"
	"suodi/control/state"
)

// versions are the fields of the cluster's status that concern upgrades.
type versions struct {
	InForce     uint32     `json:"cluster_version"`
	Available   uint32     `json:"available_version"`
	FinalizesAt *time.Time `json:"finalizes_at"`
	Hints       []string
}

func (c *testCluster) versions(i int) (v versions) {
	c.t.Helper()
	if err := json.Unmarshal([]byte(c.ask(i, "GET", "/v1/cluster", "", http.StatusOK)), &v); err != nil {
		c.t.Fatal(err)
	}
	return v
}

// upgrade restarts a node with the newest cluster version, which makes it an upgraded one.
func (c *testCluster) upgrade(i int) {
	c.t.Helper()
	c.stop(i)
	c.configs[i].LatestVersion = 0
	c.start(i)
	c.complete(len(c.nodes))
}

// A cluster is upgraded node by node, and each node can be downgraded until the upgrade is finalized.
func TestClusterUpgradeByNode(t *testing.T) {
	const older = state.LatestVersion - 1
	c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken, latest: older}
	c.found(3)
	for i := range c.nodes {
		c.upgrade(i)
		c.create(i, "during-"+c.configs[i].NodeID)
		if i == len(c.nodes)-1 {
			break
		}
		await.Until(t, "finalizing fails and names the older nodes", func() bool {
			text := c.ask(i, "POST", "/v1/cluster/finalize", "", http.StatusConflict)
			if strings.Contains(text, c.configs[i].NodeID+" runs") {
				t.Fatalf("%s is upgraded: %s", c.configs[i].NodeID, text)
			}
			return strings.Contains(text, "n3 runs an older version: upgrade it first")
		})
	}
	await.Until(t, "the upgrade can be finalized", func() bool {
		v := c.versions(0)
		return v.InForce == older && v.Available == state.LatestVersion && v.FinalizesAt != nil && time.Until(*v.FinalizesAt) > 23*time.Hour &&
			strings.Contains(strings.Join(v.Hints, "\n"), "suodi cluster finalize")
	})

	c.stop(1) // downgrade a node, then upgrade it again
	c.configs[1].LatestVersion = older
	c.start(1)
	c.complete(3)
	c.create(1, "back")
	c.upgrade(1)

	c.ask(2, "POST", "/v1/cluster/finalize", "", http.StatusOK)
	for i := range c.nodes {
		await.Until(t, "the new version is active on every node", func() bool {
			v := c.versions(i)
			return v.InForce == state.LatestVersion && v.Available == state.LatestVersion && v.FinalizesAt == nil
		})
	}
	c.stop(1)
	c.configs[1].LatestVersion = older
	if _, err := control.Open(t.Context(), c.configs[1]); !errors.Is(err, cluster.ErrOlderProgram) {
		t.Errorf("the older program starts again: %v", err)
	}
	c.configs[1].LatestVersion = 0
	c.start(1)
	if log := c.ask(0, "GET", "/v1/audit", "", http.StatusOK); strings.Count(log, fmt.Sprintf(`"raise-cluster-version","name":"%d"`, state.LatestVersion)) != 1 || !strings.Contains(log, `"admin"`) {
		t.Errorf("the audit log has %s", log)
	}
}

// An upgrade is finalized automatically after 24 hours by the cluster's clock. A restart does not
// extend that time, a downgrade does.
func TestClusterFinalizesAutomatically(t *testing.T) {
	t.Parallel()
	const older = state.LatestVersion - 1
	var ahead atomic.Int64
	c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken, latest: older}
	c.found(1)
	c.configs[0].Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	c.upgrade(0)
	restart := func(latest uint32, down time.Duration) {
		c.stop(0)
		ahead.Add(int64(down))
		c.configs[0].LatestVersion = latest
		c.start(0)
	}
	restart(older, 20*time.Hour)
	restart(0, 0)
	restart(0, 20*time.Hour) // 40 hours after the first upgrade, 20 after the last
	if v := c.versions(0); v.InForce != older || v.FinalizesAt == nil {
		t.Fatalf("%+v; want the older version, as the node was downgraded 20 hours ago", v)
	}
	restart(0, 5*time.Hour)
	await.Until(t, "the version is raised", func() bool { return c.versions(0).InForce == state.LatestVersion })
}

// A day is left for a downgrade even if the clock was wrong when the upgraded node started.
func TestClusterUpgradeWithWrongClock(t *testing.T) {
	t.Parallel()
	for name, wrong := range map[string]time.Duration{"behind": -48 * time.Hour, "ahead": 48 * time.Hour} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const older = state.LatestVersion - 1
			var ahead atomic.Int64
			c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken, latest: older}
			c.found(1)
			c.configs[0].Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
			ahead.Store(int64(wrong))
			c.upgrade(0)
			ahead.Store(0) // the clock is corrected
			await.Until(t, "the upgrade will be finalized in a day", func() bool {
				v := c.versions(0)
				if v.InForce != older {
					t.Fatalf("the upgrade is finalized at once: %+v", v)
				}
				left := time.Until(*v.FinalizesAt)
				return left > 23*time.Hour && left < 25*time.Hour
			})
		})
	}
}

// With FinalizeAtStart a single-node cluster has the newest version as soon as it answers.
func TestClusterFinalizesAtStart(t *testing.T) {
	t.Parallel()
	c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken, latest: state.ClicksVersion - 1}
	c.found(1)
	hints := func() string { return c.ask(0, "GET", "/v1/stats/totals", "", http.StatusOK) }
	if got := hints(); !strings.Contains(got, `"not_finalized"`) || !strings.Contains(got, "suodi cluster finalize") {
		t.Errorf("nothing says why no clicks are counted: %s", got)
	}
	c.configs[0].FinalizeAtStart = true
	c.upgrade(0)
	if v := c.versions(0); v.InForce != state.LatestVersion {
		t.Errorf("%+v", v)
	}
	if got := hints(); strings.Contains(got, "not_finalized") {
		t.Errorf("clicks are counted, but: %s", got)
	}
}
