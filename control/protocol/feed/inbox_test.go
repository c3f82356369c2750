package feed_test

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
	"suodi/control/protocol/link"
)

// installer is a replica that takes until finish is closed to install a snapshot.
type installer struct {
	*teller
	installing, finish chan struct{}
}

func newInstaller() installer {
	explain := func(context.Context, *feedpb.ExplainVisit) (*feed.Explanation, error) {
		return &feed.Explanation{}, nil
	}
	return installer{&teller{replica: newReplica(), explain: explain}, make(chan struct{}), make(chan struct{})}
}

func (r installer) End(revision link.Revision) error {
	close(r.installing)
	<-r.finish
	return r.teller.End(revision)
}

// leaser grants one visit of every link.
type leaser struct{}

func (leaser) Lease(_ context.Context, _ string, claims []*feedpb.LeaseClaim) ([]*feedpb.Lease, error) {
	leases := make([]*feedpb.Lease, len(claims))
	for i := range leases {
		leases[i] = &feedpb.Lease{Id: 1, To: 1}
	}
	return leases, nil
}

func (leaser) Return(context.Context, string, []*feedpb.LeaseRest) error { return nil }

// While an edge installs a snapshot, it gets leases and answers asks. Changes and
// heartbeats wait, in order.
func TestRequestsWhileASnapshotIsInstalled(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		s.change(1, "k", "v")
		server := feed.NewServer(feed.ServerConfig{Source: s, Leaser: leaser{}})
		address, stop := serve(t, "", server)
		r, leases := newInstaller(), &feed.Leases{}
		followWith(t, r, feed.FollowConfig{EdgeID: "e", Upstreams: []string{address}, Leases: leases})
		finish := sync.OnceFunc(func() { close(r.finish) })
		t.Cleanup(finish)
		<-r.installing
		lease := func() error {
			ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond) // as long as a visit waits
			defer cancel()
			_, err := leases.Lease(ctx, "", []*feedpb.LeaseClaim{{}})
			return err
		}
		for range 60 {
			time.Sleep(time.Second)
			check(t, lease())
		}
		_, err := server.Ask(t.Context(), "e", explainAsk("a"))
		check(t, err)
		r.mu.Lock()
		if len(r.heartbeats) > 1 || len(r.downs) > 0 {
			t.Errorf("%d heartbeats before the snapshot is installed, disconnected by %v", len(r.heartbeats), r.downs)
		}
		r.mu.Unlock()
		head := s.change(1, "k", "w")

		// Requests fail immediately when the stream ends.
		stop()
		synctest.Wait()
		if err := lease(); !errors.Is(err, feed.ErrNoLeases) {
			t.Errorf("without an upstream: %v", err)
		}
		serve(t, address, server)
		finish()
		r.awaitRevision(t, s, head)
		check(t, lease())
		if begun := r.begun; len(begun) != 2 || begun[1] {
			t.Errorf("begun %v; want one snapshot", begun)
		}
	})
}

// flood is a control plane that sends messages without waiting for acknowledgements.
type flood struct {
	feedrpc.UnimplementedFeedServer
	sent atomic.Int64 // bytes
}

func (f *flood) Follow(stream grpc.BidiStreamingServer[feedpb.EdgeMessage, feedpb.ControlMessage]) error {
	for _, message := range []*feedpb.ControlMessage{welcome(false), delta(5, 6)} {
		if err := stream.Send(message); err != nil {
			return err
		}
	}
	const size = 100 << 10
	for part := uint32(0); ; part++ {
		message := bucket(&feedpb.Bucket{Part: part, Entries: []*feedpb.Entry{{Value: bytes.Repeat([]byte("v"), size)}}})
		if err := stream.Send(message); err != nil {
			return err
		}
		f.sent.Add(size)
	}
}

// busy is a replica that takes until finish is closed to apply a change.
type busy struct {
	*replica
	finish chan struct{}
}

func (r busy) Delta(d *feedpb.Delta) error {
	<-r.finish
	return r.replica.Delta(d)
}

// An edge that applies changes more slowly than they arrive stores a limited number of
// them.
func TestBusyEdgeStopsReading(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f, r := &flood{}, busy{newReplica(), make(chan struct{})}
		r.cluster, r.revision = "cluster-1", at(5)
		address, _ := serve(t, "", f)
		stop := followAs(t, r, "e", address)
		time.Sleep(time.Minute)
		if sent := f.sent.Load(); sent < 8<<20 || sent > 16<<20 {
			t.Errorf("the edge read %d KiB", sent>>10)
		}
		close(r.finish)
		stop()
	})
}
