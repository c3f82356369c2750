package statetest

import (
	"context"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"

	"suodi/control/lib/pipe"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
)

// edges serves the feed of a cluster.
type edges struct {
	*Cluster
	server *feed.Server
	served func() string // serves the feed, once, and returns the address
	pipes  pipe.Network
}

func newEdges(c *Cluster) *edges {
	e := &edges{Cluster: c}
	e.server = feed.NewServer(feed.ServerConfig{Source: e})
	e.served = sync.OnceValue(e.serve)
	return e
}

// Dial connects to the cluster's feed, ignoring the address, for the Dial of a feed.FollowConfig.
// No port is used.
func (c *Cluster) Dial(ctx context.Context, _ string) (net.Conn, error) {
	return c.edges.pipes.Dial(ctx, "", c.edges.served())
}

// serve serves the feed until the test ends.
func (e *edges) serve() string {
	listener, err := e.pipes.Listen("")
	if err != nil {
		e.t.Error(err)
		return ""
	}
	server := grpc.NewServer(feed.ServerOptions()...)
	e.server.Register(server)
	done := make(chan error, 1)
	go func() { done <- server.Serve(listener) }()
	e.t.Cleanup(func() {
		server.Stop()
		if err := <-done; err != nil {
			e.t.Errorf("feed: %v", err)
		}
	})
	return listener.Addr().String()
}

func (*edges) ClusterID() string { return "statetest" }

func (*edges) Now() time.Time { return time.Now() }

func (e *edges) Head() (link.Revision, error) {
	at, _ := e.now()
	return state.Head(at.view())
}

func (e *edges) Wait(ctx context.Context, after link.Revision) error {
	for {
		at, applied := e.now()
		if head, err := state.Head(at.view()); err != nil || head.Compare(after) > 0 {
			return err
		}
		select {
		case <-applied:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (e *edges) Deltas(after link.Revision, yield func(*feedpb.Delta) bool) error {
	at, _ := e.now()
	return state.Deltas(at.view(), after, yield)
}

func (e *edges) Snapshot() (feed.Snapshot, error) {
	at, _ := e.now()
	head, err := state.Head(at.view())
	return snapshot{at.view(), head}, err
}

// snapshot is a view as a feed.Snapshot.
type snapshot struct {
	view
	revision link.Revision
}

func (s snapshot) Revision() link.Revision { return s.revision }

func (s snapshot) Bucket(number uint16, yield func(key, value []byte) bool) error {
	return state.Bucket(s.view, number, yield)
}

func (s snapshot) NextUsed(from uint16) (uint16, error) { return state.NextUsedBucket(s.view, from) }

func (snapshot) Close() error { return nil }
