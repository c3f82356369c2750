package cluster_test

import (
	"slices"
	"testing"

	"suodi/control/cluster"
	"suodi/control/cluster/peer/peerpb"
	"suodi/raftstore"
)

// A firewall between two nodes is told from a node that is down.
func TestCutOff(t *testing.T) {
	t.Parallel()
	node := func(id string, misses ...string) cluster.MemberHealth {
		return cluster.MemberHealth{Member: raftstore.Member{Peer: raftstore.Peer{ID: id}}, Status: &peerpb.StatusResponse{LeaderId: "n1", DiskFree: 1, Unreachable: misses}}
	}
	gone := cluster.MemberHealth{Member: raftstore.Member{Peer: raftstore.Peer{ID: "n3"}}}
	starting := node("n3")
	starting.Status.CatchingUp = true
	older := node("n2")
	older.Status.DiskFree = 0
	for _, test := range []struct {
		name   string
		first  cluster.MemberHealth
		second cluster.MemberHealth
		third  cluster.MemberHealth
		silent bool
		want   []string
	}{
		{"all well", node("n1"), node("n2"), node("n3"), false, nil},
		{"between others", node("n1"), node("n2", "n3"), node("n3"), false, []string{"n2"}},
		{"from the node that asks", node("n1", "n3"), node("n2"), gone, true, []string{"n1"}},
		{"down", node("n1", "n3"), node("n2", "n3"), gone, true, nil},
		{"down for a moment", node("n1"), node("n2"), gone, false, nil},
		{"just back", node("n1"), node("n2", "n3"), starting, false, nil},
		{"an older node does not say", node("n1", "n3"), older, gone, true, nil},
	} {
		if got := cluster.CutOff(2, test.silent, test.first, test.second, test.third); !slices.Equal(got, test.want) {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}
