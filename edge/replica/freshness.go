package replica

import (
	"time"

	"suodi/control/protocol/link"
)

// freshness tracks when an edge was last known to be up to date with the control
// plane. Being connected does not prove it: the feed may reject the edge, or the
// edge may be far behind.
type freshness struct {
	known time.Time // when the edge was last up to date, or started

	// The oldest heartbeat whose head the edge has not reached; awaited is zero if
	// there is none.
	awaited link.Revision
	epoch   uint32 // of the cluster
	since   time.Time

	// The newest revision that any upstream was seen to have, in the cluster's epoch of that time.
	newest      link.Revision
	newestEpoch uint32
}

// observed records the head of an upstream that the edge does not follow.
func (f *freshness) observed(head link.Revision, epoch uint32, held link.Revision, now time.Time) {
	if epoch < f.newestEpoch || epoch == f.newestEpoch && head.Compare(f.newest) <= 0 {
		return
	}
	f.newest, f.newestEpoch = head, epoch
	if !covers(held, head, epoch) && f.awaited.IsZero() {
		f.awaited, f.epoch, f.since = head, epoch, now
	}
}

// head returns the newest revision known, given the last one announced by the edge's upstream.
func (f *freshness) head(announced link.Revision, epoch uint32) link.Revision {
	if epoch > f.newestEpoch || announced.Compare(f.newest) > 0 {
		return announced
	}
	return f.newest
}

// heard records a heartbeat: the head and epoch of the cluster, 0 if unknown, and
// the revision that the edge holds. The upstream may lack changes that another one has.
func (f *freshness) heard(head link.Revision, epoch uint32, held link.Revision, now time.Time) {
	head = f.head(head, epoch)
	switch {
	case covers(held, head, epoch):
		f.known, f.awaited = now, link.Revision{}
	case f.awaited.IsZero():
		f.awaited, f.epoch, f.since = head, epoch, now
	}
}

// holds records the revision that the edge now holds.
func (f *freshness) holds(held link.Revision) {
	if !f.awaited.IsZero() && covers(held, f.awaited, f.epoch) {
		f.known, f.awaited = f.since, link.Revision{}
	}
}

// covers reports whether a held revision includes everything up to head. A higher
// revision of an earlier epoch does not: the cluster lost it when it was restored.
func covers(held, head link.Revision, epoch uint32) bool {
	return held == head || held.Compare(head) > 0 && held.Epoch >= epoch
}
