package cluster

import (
	"sync"
	"time"

	"suodi/control/protocol/feed/feedpb"
)

const (
	// contactTimeout is how long a node may hear nothing from its leader until its state counts as
	// behind. It is longer than an election.
	contactTimeout = 1500 * time.Millisecond
	// applyTimeout is how long it may take to apply what the leader has applied.
	applyTimeout = 1500 * time.Millisecond
)

// Standing says whether edges should follow this node. It is behind if it was removed or cut off from
// the others, cannot apply changes, has diverged, or does not know the cluster's time yet, which edges take from it. A
// cluster's only voter never is, however long its machine was suspended.
func (n *Node) Standing() feedpb.Standing {
	only, leads, now := n.IsOnlyVoter(), n.Leads(), time.Now()
	if n.keeping.behind(leads, n.store.Applied(), n.store.Contact(), now) && (!only || !leads) {
		return feedpb.Standing_STANDING_BEHIND
	}
	if !n.clock.isKnown() || n.store.Distrusted() != nil {
		return feedpb.Standing_STANDING_BEHIND
	}
	if n.disk.Load() != nil && !only {
		return feedpb.Standing_STANDING_FULL
	}
	return feedpb.Standing_STANDING_UNSPECIFIED
}

// keeping judges whether a node keeps up with its leader.
type keeping struct {
	mu      sync.Mutex
	awaited uint64    // index that the leader had applied at since; 0: none
	since   time.Time // when the node learned that
	led     time.Time // when it last led; zero: never
}

// leaderApplied records what the leader has applied, while this node has applied less. The oldest
// index that is not reached yet stays.
func (k *keeping) leaderApplied(index, applied uint64, now time.Time) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.awaited <= applied {
		k.awaited, k.since = index, now
	}
}

// behind reports whether the node may lack changes, given what it has applied and when it last heard
// from a leader.
func (k *keeping) behind(leads bool, applied uint64, contact, now time.Time) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if leads {
		k.led = now
		return false
	}
	if k.led.After(contact) {
		contact = k.led
	}
	return now.Sub(contact) > contactTimeout || k.awaited > applied && now.Sub(k.since) > applyTimeout
}
