package peer_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"suodi/control/cluster/peer"
	"suodi/control/lib/pipe"
)

var network pipe.Network

// timeout is one that tests on a busy machine do not reach.
const timeout = 10 * time.Minute

func newPort(t *testing.T, membership func() peer.Membership) *peer.Port {
	t.Helper()
	l, err := network.Listen("")
	if err != nil {
		t.Fatal(err)
	}
	p := peer.NewPort(peer.PortConfig{
		Listener: l, Dial: func(ctx context.Context, to string) (net.Conn, error) { return network.Dial(ctx, "tcp", to) },
		NodeID: "n", Membership: membership, HandshakeTimeout: timeout,
	})
	t.Cleanup(func() {
		if err := p.Close(); err != nil {
			t.Error(err)
		}
	})
	return p
}

// A leader that dials a former member's address, which now belongs to a node of
// another cluster, does not reach that node's Raft, however early it connects: it
// would take the node over.
func TestRaftOfAnotherCluster(t *testing.T) {
	leader := newPort(t, func() peer.Membership { return peer.Membership{ClusterID: "theirs", Epoch: 1} }).Raft()
	for _, test := range []struct {
		name, cluster string // the cluster that the node learns of later
		reached       bool
	}{
		{"bootstrapping one", "", false},
		{"in another one", "ours", false},
		{"a new member", "theirs", true},
	} {
		t.Run(test.name, func(t *testing.T) {
			var known atomic.Value
			known.Store(peer.Membership{})
			node := newPort(t, func() peer.Membership { return known.Load().(peer.Membership) }).Raft()
			conn, err := leader.Dial(raft.ServerAddress(node.Addr().String()), timeout)
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = conn.Close() }()
			known.Store(peer.Membership{ClusterID: test.cluster})
			reached := make(chan bool, 1)
			go func() {
				c, err := node.Accept()
				if err == nil {
					_ = c.Close()
				}
				reached <- err == nil
			}()
			_, _ = conn.Read(make([]byte, 1)) // until the node closes the connection, in either case
			if !test.reached {
				_ = node.Close() // no other connection arrives
			}
			if got := <-reached; got != test.reached {
				t.Errorf("the node's Raft is reached: %t", got)
			}
		})
	}
}
