package feed_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// A relay that lost its files must not reset the edges behind it to the state
// that it has reached: it refuses them, and they keep their data.
func TestRelayBehind(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name    string
		changes int
		held    link.Revision
	}{
		{"has nothing, the edge something", 0, link.Revision{Epoch: 1, Index: 9}},
		{"has nothing, nor has the edge", 0, link.Revision{}},
		{"has less", 2, link.Revision{Epoch: 1, Index: 1 << 40}},
		{"is of an older epoch", 2, link.Revision{Epoch: 7, Index: 1}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := newSource()
				for range test.changes {
					s.change(1, "a", "b")
				}
				address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: s, Relay: true}))
				e := dial(t, address)
				e.hello(&feedpb.Hello{
					EdgeId: "edge-1", ClusterId: s.ClusterID(), Revision: feed.FromRevision(test.held),
					RecordFormats: []uint32{link.RecordFormat}, Frames: true,
				})
				if message, err := e.Recv(); status.Code(err) != codes.Unavailable {
					t.Errorf("the relay answers %v, %v; want %v", message, err, codes.Unavailable)
				}
			})
		})
	}
}

// A control node that may be behind its cluster must not reset an edge that is
// ahead of it; one that is up to date does.
func TestNodeBehind(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name     string
		held     link.Revision
		confirm  func(s *source) error
		sent     codes.Code
		snapshot bool
	}{
		{"cannot tell", at(9), func(*source) error { return errors.New("no leader") }, codes.Unavailable, false},
		{"cannot tell, of a later epoch", link.Revision{Epoch: 7, Index: 1}, func(*source) error { return errors.New("no leader") }, codes.Unavailable, false},
		{"catches up", at(3), func(s *source) error { s.change(1, "a", "c"); return nil }, codes.OK, false},
		{"has all there is", at(9), func(*source) error { return nil }, codes.OK, true},
		{"is not behind", at(2), func(*source) error { return errors.New("no leader") }, codes.OK, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := newSource()
				s.change(1, "a", "b")
				s.change(1, "a", "b")
				address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{
					Source: s, Confirm: func(context.Context) error { return test.confirm(s) },
				}))
				e := dial(t, address)
				e.hello(hello("e", s.ClusterID(), test.held))
				message, err := e.Recv()
				if status.Code(err) != test.sent || err == nil && message.GetWelcome().GetSnapshot() != test.snapshot {
					t.Errorf("the node answers %v, %v", message, err)
				}
			})
		})
	}
}

// A node that lost its cluster sends edges its data, but no heartbeats: edges
// would consider the data current.
func TestNoHeartbeatOutOfTouch(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var lost atomic.Bool
		s := newSource()
		s.change(1, "a", "b")
		address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{
			Source: s, Heartbeat: 10 * time.Millisecond, Standing: behindIf(&lost),
		}))
		first := dial(t, address)
		first.hello(hello("first", s.ClusterID(), at(1)))
		until(first, (*feedpb.ControlMessage).GetHeartbeat)
		lost.Store(true)
		second := dial(t, address)
		second.hello(hello("second", s.ClusterID(), at(1)))
		for range 5 {
			s.change(1, "a", "c")
		}
		for deltas := 0; deltas < 5; {
			message, err := second.Recv()
			if err != nil {
				t.Fatal(err)
			}
			if message.GetDelta() != nil {
				deltas++
			}
			if message.GetHeartbeat() != nil || message.GetBeat() != nil {
				t.Fatalf("received a heartbeat: %v", message)
			}
		}
		lost.Store(false)
		until(second, (*feedpb.ControlMessage).GetHeartbeat)
	})
}

// behindIf returns the standing of a node that is behind while lost is set.
func behindIf(lost *atomic.Bool) func() feedpb.Standing {
	return func() feedpb.Standing {
		if lost.Load() {
			return feedpb.Standing_STANDING_BEHIND
		}
		return feedpb.Standing_STANDING_UNSPECIFIED
	}
}

// Edges that are too old to look for a better node are disconnected by one that has lost its cluster.
func TestLostNodeSendsOldEdgesAway(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var lost atomic.Bool
		s := newSource()
		s.change(1, "a", "b")
		address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: s, Standing: behindIf(&lost)}))
		e := dial(t, address)
		e.hello(hello("edge", s.ClusterID(), at(1)))
		time.Sleep(10 * time.Second)
		lost.Store(true)
		for began := time.Now(); ; {
			if _, err := e.Recv(); status.Code(err) == codes.Unavailable && time.Since(began) < 1500*time.Millisecond {
				return
			} else if err != nil {
				t.Fatalf("after %s: %v", time.Since(began), err)
			}
		}
	})
}
