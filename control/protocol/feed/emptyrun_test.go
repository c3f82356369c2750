package feed_test

import (
	"testing"
	"testing/synctest"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
)

// A small cluster's snapshot needs only a few messages: empty buckets are reported by the one
// before them.
func TestEmptyBucketsAreCombined(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		s.change(7, "k", "v")
		s.change(8, "k", "v")
		s.change(feed.BucketDomains, "go.example.com", "a domain")
		address, _ := serve(t, "", newServer(s))
		e := dial(t, address)
		h := hello("e", "", at(0))
		h.Runs, h.Buckets = true, feed.Buckets
		e.hello(h)
		for _, want := range []struct{ number, emptyAfter uint32 }{
			{0, 6}, {7, 0}, {8, feed.BucketDomains - 9}, {feed.BucketDomains, feed.Buckets - feed.BucketDomains - 1},
		} {
			b := until(e, (*feedpb.ControlMessage).GetBucket)
			if b.GetNumber() != want.number || b.GetEmptyAfter() != want.emptyAfter || (len(b.GetEntries()) == 1) != (want.number > 0) {
				t.Fatalf("bucket %v; want %d and %d empty ones", b, want.number, want.emptyAfter)
			}
		}
		if end := until(e, (*feedpb.ControlMessage).GetSnapshotEnd); feed.ToRevision(end.GetRevision()) != at(3) {
			t.Errorf("ends at %v", end)
		}
	})
}

// An edge applies empty buckets once, even if a relay that does not support empty_after
// sends them as well. A bucket out of order is still refused.
func TestFollowTakesRunsOfEmptyBuckets(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		entry := []*feedpb.Entry{{Key: []byte("k"), Value: []byte("v")}}
		say := []*feedpb.ControlMessage{welcome(true)}
		for _, b := range []*feedpb.Bucket{
			{Number: 0, EmptyAfter: 2},
			{Number: 1, EmptyAfter: 1},
			{Number: 2, Entries: entry, Hash: feed.EntryHash([]byte("k"), []byte("v"))}, // changed since: a delta follows
			{Number: 3, Entries: entry, Hash: feed.EntryHash([]byte("k"), []byte("v")), EmptyAfter: 1 << 31},
		} {
			b.Last, b.Revision = true, feed.FromRevision(at(9))
			say = append(say, bucket(b))
		}
		say = append(say, &feedpb.ControlMessage{Message: &feedpb.ControlMessage_SnapshotEnd{
			SnapshotEnd: &feedpb.SnapshotEnd{Revision: feed.FromRevision(at(9))},
		}})
		address, _ := serve(t, "", &scripted{say: say, heard: make(chan *feedpb.EdgeMessage, 4)})
		r := newReplica()
		r.entries = entries{5: {"k": "old"}}
		follow(t, r, "e", address)
		r.await(t, "the snapshot", func() bool { return r.revision == at(9) })
		r.mu.Lock()
		defer r.mu.Unlock()
		if len(r.entries[2]) != 0 || r.entries[3]["k"] != "v" || len(r.entries[5]) != 0 {
			t.Errorf("holds %v", r.entries)
		}
	})
}
