package feed_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// roundTrip is the round-trip time to a relay's upstream in
// TestSnapshotBehindFarRelay.
const roundTrip = 100 * time.Millisecond

// farSource is a source that needs a round trip for every bucket.
type farSource struct{ *source }

func (s farSource) Snapshot() (feed.Snapshot, error) {
	snapshot, err := s.source.Snapshot()
	return farSnapshot{snapshot}, err
}

type farSnapshot struct{ feed.Snapshot }

func (s farSnapshot) Bucket(number uint16, yield func(key, value []byte) bool) error {
	time.Sleep(roundTrip)
	return s.Snapshot.Bucket(number, yield)
}

// A relay requests many buckets at a time from its upstream: an edge behind it gets a
// snapshot after some round trips, not after thousands.
func TestSnapshotBehindFarRelay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		head := s.change(1, "k", "v")
		address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: farSource{s}, Relay: true}))
		edge, begun := newReplica(), time.Now()
		follow(t, edge, "edge", address)
		edge.awaitFor(t, time.Hour, "the snapshot", func() bool { return edge.revision == head })
		if took := time.Since(begun); took > feed.Buckets*roundTrip/20 {
			t.Errorf("the snapshot took %s", took)
		}
	})
}

// farRelayed is a relay's source that needs a round trip for every bucket.
type farRelayed struct{ relayed }

func (s farRelayed) Snapshot() (feed.Snapshot, error) { return farSource{s.source}.Snapshot() }

// An edge behind a relay gets one snapshot, even if more changes pass meanwhile than the
// relay usually keeps. When the edge has caught up, the relay drops them.
func TestChangesDuringASnapshotBehindARelay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const keep, size = 64 << 10, 4 << 10
		s := newSource()
		s.change(1, "k", "v")
		address, _ := serve(t, "", newServer(s))
		held := holding(s)
		relay := feed.NewServer(feed.ServerConfig{Source: farRelayed{relayed{s, held}}, Relay: true, KeepBytes: keep})
		behind, _ := serve(t, "", relay)
		followWith(t, held, feed.FollowConfig{EdgeID: "relay", Upstreams: []string{address}, Relay: relay})
		edge := newReplica()
		follow(t, edge, "edge", behind)
		var head link.Revision
		for i := range 200 { // for 20 s; the snapshot takes 13 s
			head = s.change(uint16(i), "k", strings.Repeat("v", size))
			time.Sleep(100 * time.Millisecond)
		}
		edge.awaitRevision(t, s, head)
		edge.mu.Lock()
		if len(edge.begun) != 1 || edge.deltas < 2*keep/size || len(edge.downs) > 0 {
			t.Errorf("begun %v, %d deltas, disconnected by %v; want one snapshot", edge.begun, edge.deltas, edge.downs)
		}
		edge.mu.Unlock()

		late := dial(t, behind)
		late.hello(sealedHello("late", "cluster-1", at(head.Index-2*keep/size)))
		if !until(late, (*feedpb.ControlMessage).GetWelcome).GetSnapshot() {
			t.Error("the relay keeps the changes that no edge needs")
		}
	})
}

// An edge behind a relay resumes an interrupted snapshot, even if more changes passed
// meanwhile than the relay usually keeps.
func TestSnapshotResumesBehindARelay(t *testing.T) {
	t.Parallel()
	for wait, first := range map[time.Duration]uint32{time.Minute: 2000, 10 * time.Minute: 0} {
		t.Run(wait.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const keep, size = 64 << 10, 4 << 10
				s := newSource()
				s.change(1, "k", "v")
				address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: s}))
				held := holding(s)
				relay := feed.NewServer(feed.ServerConfig{Source: relayed{s, held}, Relay: true, KeepBytes: keep})
				behind, _ := serve(t, "", relay)
				followWith(t, held, feed.FollowConfig{EdgeID: "relay", Upstreams: []string{address}, Relay: relay})
				synctest.Wait()

				edge := dial(t, behind)
				edge.hello(sealedHello("edge", "", link.Revision{}))
				until(edge, (*feedpb.ControlMessage).GetChunk)
				check(t, edge.CloseSend())
				for range 2 * keep / size {
					held.awaitRevision(t, s, s.change(1, "k", strings.Repeat("v", size)))
				}
				time.Sleep(wait)
				held.awaitRevision(t, s, s.change(1, "k", "w"))
				again, hello := dial(t, behind), sealedHello("edge", "", link.Revision{})
				hello.Resume = &feedpb.Resume{ClusterId: "cluster-1", Next: 2000, Oldest: feed.FromRevision(at(1))}
				again.hello(hello)
				if w := until(again, (*feedpb.ControlMessage).GetWelcome); w.GetFirst() != first {
					t.Errorf("the snapshot continues at bucket %d, want %d", w.GetFirst(), first)
				}
			})
		})
	}
}
