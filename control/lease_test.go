package control_test

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
	"suodi/control/protocol/link"
)

// lease requests a lease of a link's visits from a node, as an edge does, and returns it and how long
// that took. Like real edges it retries if the node closes the connection or grants nothing, as happens
// when a leader on a busy machine is deposed.
func (c *testCluster) lease(i int, slug link.Slug, nonce uint64) (lease *feedpb.Lease, took time.Duration) {
	c.t.Helper()
	conn, err := grpc.NewClient("passthrough:///"+c.nodes[i].FeedAddress(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		c.t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	claims := []*feedpb.LeaseClaim{{Key: link.Key{Domain: "go.example.com", Slug: slug}.Bytes(), Nonce: nonce}}
	await.Until(c.t, "a lease is granted", func() bool {
		lease, took, err = leaseOnce(c.t.Context(), feedrpc.NewFeedClient(conn), claims)
		return err == nil && lease.GetTo() > 0
	})
	return lease, took
}

func leaseOnce(ctx context.Context, from feedrpc.FeedClient, claims []*feedpb.LeaseClaim) (*feedpb.Lease, time.Duration, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := from.Follow(ctx)
	if err != nil {
		return nil, 0, err
	}
	hello := &feedpb.Hello{EdgeId: "edge", RecordFormats: []uint32{link.RecordFormat}, Runs: true}
	if err := stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Hello{Hello: hello}}); err != nil {
		return nil, 0, err
	}
	for complete := false; !complete; {
		m, err := stream.Recv()
		if err != nil {
			return nil, 0, err
		}
		complete = m.GetSnapshotEnd() != nil
	}
	asked := time.Now()
	if err := stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_LeaseRequest{LeaseRequest: &feedpb.LeaseRequest{Id: 1, Claims: claims}}}); err != nil {
		return nil, 0, err
	}
	for {
		m, err := stream.Recv()
		if err != nil {
			return nil, 0, err
		}
		if grant := m.GetLeaseGrant(); len(grant.GetLeases()) > 0 {
			return grant.GetLeases()[0], time.Since(asked), nil
		} else if grant != nil {
			return nil, 0, errors.New("no leases")
		}
	}
}

// Leases do not wait for a node that accepts connections but answers nothing, as one does whose
// process is stopped.
func TestClusterLeaseWhileNodeHangs(t *testing.T) {
	c := newCluster(t, 3, false)
	c.ask(0, "POST", "/v1/links", `{"slug":"a","url":"https://example.org/","quota":{"visits":1000000}}`, 201) // of which each lease takes a share
	leader := c.leader()
	hanging := (leader + 1) % len(c.nodes)
	const edgesTimeout = time.Second // how long a node waits for another's edges
	await.Until(t, "a lease does not wait for the hanging node, and a request for the fleet does", func() bool {
		if c.nodes[hanging] == nil { // the leader's connection was refused before the test listened, so it did not wait
			c.start(hanging)
			c.complete(3)
		}
		c.stop(hanging)
		silent, err := net.Listen("tcp", c.configs[hanging].Raft)
		if err != nil {
			t.Fatal(err)
		}
		_, took := c.lease(leader, "a", 0)
		asked := time.Now()
		c.ask(leader, "GET", "/v1/fleet", "", 200)
		if took < edgesTimeout && time.Since(asked) >= edgesTimeout {
			t.Cleanup(func() { _ = silent.Close() })
			return true
		}
		if err := silent.Close(); err != nil {
			t.Fatal(err)
		}
		return false
	})

	// If the answer is lost, another node grants the same lease.
	lost, _ := c.lease(leader, "a", 7)
	again, _ := c.lease(3-leader-hanging, "a", 7)
	next, _ := c.lease(leader, "a", 8)
	if again.GetId() != lost.GetId() || again.GetFrom() != lost.GetFrom() || next.GetFrom() < lost.GetTo() {
		t.Errorf("the lease %v is repeated as %v, the next is %v", lost, again, next)
	}
}
