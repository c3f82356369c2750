package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"suodi/control/lib/repeat"
	"suodi/raftstore"
)

const (
	// fitnessInterval is how often a leader checks whether another node would lead better.
	fitnessInterval = time.Second
	// unreachedFor is how long a majority must report that it cannot reach the leader. Their reports are up to
	// examineEvery old, and may be of a partition that has healed.
	unreachedFor = examineEvery + time.Second
)

// watchFitness hands the leadership over whenever this node leads and should not, until ctx ends. The Raft library
// keeps a leader as long as its heartbeats arrive, however badly it serves.
func (n *Node) watchFitness(ctx context.Context) {
	var unreached time.Time // since when a majority has not reached this leader; zero: it has
	repeat.NowAndEvery(ctx, fitnessInterval, func() {
		if !n.Leads() || n.IsOnlyVoter() {
			unreached = time.Time{}
			return
		}
		members := n.Health(ctx)
		switch {
		case isReached(n.id, members):
			unreached = time.Time{}
		case isUnreached(n.id, members) && unreached.IsZero():
			unreached = time.Now()
		}
		switch {
		case n.store.Distrusted() != nil:
			n.transferToFitVoter(ctx, members, "its state differs from the majority's")
		case n.store.Slow() != nil:
			n.transferToFitVoter(ctx, members, "the disk is slow")
		case isUnreached(n.id, members) && time.Since(unreached) >= unreachedFor:
			n.transferToFitVoter(ctx, members, "the other nodes cannot connect to this one")
		}
	})
}

// isUnreached reports whether a majority of the voters says that it cannot connect to a node.
func isUnreached(id string, members []MemberHealth) bool {
	return isMajority(members, func(h MemberHealth) bool { return slices.Contains(h.Status.GetUnreachable(), id) })
}

// isReached reports whether a majority of the voters answers, and says no such thing. With a voter that is slow to
// answer, neither may hold.
func isReached(id string, members []MemberHealth) bool {
	return isMajority(members, func(h MemberHealth) bool {
		return h.Status != nil && !slices.Contains(h.Status.GetUnreachable(), id)
	})
}

func isMajority(members []MemberHealth, holds func(MemberHealth) bool) bool {
	voters, count := 0, 0
	for _, h := range members {
		if !h.Voter {
			continue
		}
		voters++
		if holds(h) {
			count++
		}
	}
	return count > voters/2
}

// transferTo transfers leadership to a voter; empty: to any. One whose state is known to differ would accept it and
// then ask for no votes, which leaves the cluster without a leader until the others notice.
func (n *Node) transferTo(ctx context.Context, id string) error {
	isDiverged := n.examined.Load().diverged
	if isDiverged[id] {
		return fmt.Errorf("node %s: %s", id, ErrDiverged.Error()) // Wrapped, it would mean this node.
	}
	hasDiverged := func(m raftstore.Member) bool { return m.Voter && isDiverged[m.ID] }
	if id != "" || !slices.ContainsFunc(n.others(), hasDiverged) {
		return n.store.Lead(ctx, id)
	}
	if !n.transferToFitVoter(ctx, n.Health(ctx), "it was asked to") {
		return errors.New("no other voter is fit to lead")
	}
	return nil
}

// transferToFitVoter transfers leadership to the first voter among members that could lead, and accepts it.
func (n *Node) transferToFitVoter(ctx context.Context, members []MemberHealth, reason string) bool {
	mustGo := n.store.Distrusted() != nil // Even a slow disk is better than that.
	for _, h := range members {
		if h.ID == n.id || !h.Voter || !h.follows() || h.Status.GetSlowDisk() != "" && !mustGo {
			continue
		}
		err := n.store.Lead(ctx, h.ID)
		if err == nil {
			n.logger.Warn("leadership transferred", "node", h.ID, "reason", reason)
			return true
		}
		n.logger.Warn("cannot transfer leadership", "node", h.ID, "error", err)
	}
	return false
}
