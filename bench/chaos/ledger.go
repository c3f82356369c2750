package chaos

import (
	"fmt"
	"sync"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// ledger records every change of the feed as the first follower received it.
type ledger struct {
	mu      sync.Mutex
	changes map[link.Revision]change
}

// change is the content of one delta.
type change struct {
	previous link.Revision
	hash     uint64 // of its entries
	entries  int
	follower string // the follower that received it first
}

func newLedger() *ledger { return &ledger{changes: map[link.Revision]change{}} }

// record records a delta, and returns an error if another follower received a different
// one for the same revision.
func (l *ledger) record(follower string, delta *feedpb.Delta) error {
	c := change{previous: feed.ToRevision(delta.GetPrevious()), follower: follower, entries: len(delta.GetEntries())}
	for _, e := range delta.GetEntries() {
		value := e.GetValue()
		if e.GetBucket() == feed.BucketChain && string(e.GetKey()) == feed.VisitorsKey {
			value = []byte{} // the next keys remove these from the changelog
		}
		key := append([]byte{byte(e.GetBucket()), byte(e.GetBucket() >> 8), byte(len(value))}, e.GetKey()...)
		if value == nil {
			key[2] = 0xff
		}
		c.hash += feed.EntryHash(key, value)
	}
	revision := feed.ToRevision(delta.GetRevision())
	l.mu.Lock()
	defer l.mu.Unlock()
	first, known := l.changes[revision]
	switch {
	case !known:
		l.changes[revision] = c
	case first.hash != c.hash || first.previous != c.previous:
		return fmt.Errorf("%s and %s received different changes for revision %s: %d entries after revision %s, and %d after %s",
			first.follower, follower, revision, first.entries, first.previous, c.entries, c.previous)
	}
	return nil
}

func (l *ledger) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.changes)
}
