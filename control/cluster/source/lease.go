package source

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"suodi/control/cluster"
	"suodi/control/lib/repeat"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
)

// edgeCountInterval is how often the cluster's edges are counted; their number only
// affects the size of leases.
const edgeCountInterval = time.Second

// LeaseGranter leases visits of links that count them: it is a feed.Leaser.
type LeaseGranter struct {
	node      *cluster.Node
	connected atomic.Uint32 // edges of the cluster when last counted
}

// NewLeaseGranter returns a LeaseGranter; Run must run in the background.
func NewLeaseGranter(node *cluster.Node) *LeaseGranter { return &LeaseGranter{node: node} }

// Run counts edges until ctx ends. Lease does not count them itself, because
// visits wait for leases and a hanging node would delay them all.
func (g *LeaseGranter) Run(ctx context.Context) {
	repeat.NowAndEvery(ctx, edgeCountInterval, func() {
		var n uint32
		for _, h := range g.node.Health(ctx) {
			n += h.Status.GetEdges()
		}
		g.connected.Store(n)
	})
}

// Lease implements feed.Leaser.
func (g *LeaseGranter) Lease(ctx context.Context, edge string, claims []*feedpb.LeaseClaim) ([]*feedpb.Lease, error) {
	out, err := g.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_LeaseVisits{
		LeaseVisits: &statepb.LeaseVisits{Edge: edge, Edges: g.connected.Load(), Claims: claims},
	}})
	return out.GetLeases(), err
}

// Return implements feed.Leaser.
func (g *LeaseGranter) Return(ctx context.Context, edge string, rests []*feedpb.LeaseRest) error {
	_, err := g.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_ReturnVisits{
		ReturnVisits: &statepb.ReturnVisits{Edge: edge, Rests: rests},
	}})
	return err
}

func (g *LeaseGranter) propose(ctx context.Context, op *statepb.Operation) (*statepb.Outcome, error) {
	result, err := g.node.Propose(ctx, &statepb.Command{Actor: "system", Operations: []*statepb.Operation{op}})
	if err != nil {
		return nil, err
	}
	out := result.GetOutcomes()[0]
	if refusal := out.GetRefusal(); refusal != statepb.Refusal_REFUSAL_UNSPECIFIED && refusal != statepb.Refusal_REFUSAL_NO_LEASE {
		return nil, fmt.Errorf("%s: %s", refusal, out.GetDetail())
	}
	return out, nil
}
