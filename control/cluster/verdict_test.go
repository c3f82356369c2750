package cluster

import (
	"fmt"
	"testing"

	"suodi/control/cluster/peer/peerpb"
	"suodi/raftstore"
)

func TestJudge(t *testing.T) {
	t.Parallel()
	// Each letter is a member's state, the judged node's first. Capitals have no vote, and - gave no digest.
	for states, want := range map[string]agreement{
		"aaa": agreed, "aab": agreed, "aa-": agreed, "Aa": agreed,
		"baa": diverged, "Ba": diverged, "bbaaa": diverged,
		"ab": disputed, "ab-": disputed, "abc": disputed, "aabb-": disputed, "abB": disputed,
		"a--": unproven, "-aa": unproven, "aA-": unproven,
	} {
		var members []raftstore.Member
		found := digests{byNode: map[string]*peerpb.DigestResponse{}}
		for i, state := range states {
			id := fmt.Sprint(i)
			members = append(members, raftstore.Member{Peer: raftstore.Peer{ID: id}, Voter: state < 'A' || state > 'Z'})
			if state != '-' {
				found.byNode[id] = &peerpb.DigestResponse{Hash: uint64(state | 0x20)}
			}
		}
		found.own = found.byNode["0"]
		if got := judge("0", members, found).Agreement; got != want {
			t.Errorf("%s: %q, want %q", states, got, want)
		}
	}
}
