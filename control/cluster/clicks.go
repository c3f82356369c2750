package cluster

import (
	"context"
	"errors"
	"fmt"

	"suodi/control/cluster/peer"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/raftstore"
)

// ForwardClicks sends a batch of clicks, from an edge connected to this node, to the leader, which
// adds up the clicks of all edges. It returns raftstore.ErrNotLeader if this node should count
// the batch itself.
func (n *Node) ForwardClicks(ctx context.Context, edge string, batch *clicks.Batch) (clicks.Receipt, error) {
	id, address, self := n.store.Leader()
	if self || id == "" || id == n.id || address == "" {
		return clicks.Receipt{}, raftstore.ErrNotLeader
	}
	ctx, cancel := n.whileLeads(ctx, address)
	defer cancel()
	receipt, err := n.peers.Collect(ctx, address, edge, feed.FromClickBatch(batch))
	if notProposed(err) {
		return clicks.Receipt{}, raftstore.ErrNotLeader
	}
	return feed.ToClickReceipt(receipt), err
}

// Collect implements peer.Node.
func (s *peerService) Collect(ctx context.Context, edge string, batch *feedpb.ClickBatch) (*feedpb.ClickReceipt, error) {
	if _, _, self := s.store.Leader(); !self || s.clicks == nil {
		return nil, raftstore.ErrNotLeader
	}
	if len(batch.GetSpool()) != len(clicks.Spool{}) {
		return nil, fmt.Errorf("%w: clicks: spool: must be 16 bytes long", peer.ErrInvalid)
	}
	ctx, cancel := s.UntilClosing(ctx)
	defer cancel()
	receipt, err := s.clicks.Collect(ctx, edge, feed.ToClickBatch(batch))
	if err != nil && !errors.Is(err, raftstore.ErrOutcomeUnknown) { // part of the batch may be counted
		err = fmt.Errorf("%w: %w", raftstore.ErrOutcomeUnknown, err)
	}
	return feed.FromClickReceipt(receipt), err
}
