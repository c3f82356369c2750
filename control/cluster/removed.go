package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"suodi/control/cluster/peer"
	"suodi/control/protocol/feed/feedpb"
)

// ErrRemoved says that the node was removed from its cluster. It can never rejoin.
var ErrRemoved = errors.New("this node was removed from its cluster")

func (n *Node) removedError() error {
	return fmt.Errorf("%w: the data of %s is out of date; let a new node join in its place, with an empty data folder and a different --node-id",
		ErrRemoved, n.config.NodeID)
}

// membershipCheckInterval is how often a node without contact to its leader checks whether it
// was removed.
const membershipCheckInterval = time.Second

// watchMembership makes the node fail once it was removed, because its state becomes stale and
// its edges must connect to another node. It asks other members, because Raft sends nothing to a
// removed node, not even its removal.
func (n *Node) watchMembership(ctx context.Context) {
	ticker := time.NewTicker(membershipCheckInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		if n.Standing() != feedpb.Standing_STANDING_BEHIND || !n.askRemoved(ctx) {
			continue
		}
		removed := *n.file
		removed.Removed = true // so that the node refuses to start again
		if err := removed.write(n.config.Dir); err != nil {
			n.logger.Warn("cannot record that this node was removed", "error", err)
		}
		n.config.Failed(n.removedError())
		return
	}
}

// askRemoved reports whether this node was removed. It asks to join again: the leader refuses that
// to a removed node, and for a member it changes nothing.
func (n *Node) askRemoved(ctx context.Context) bool {
	for _, m := range n.others() {
		ctx, cancel := context.WithTimeout(ctx, statusTimeout)
		_, err := n.peers.Join(ctx, m.Address, n.joinRequest())
		cancel()
		switch {
		case errors.Is(err, peer.ErrRemoved):
			return true
		case err == nil, errors.Is(err, peer.ErrTaken): // taken: for example after a restore with the ID of a former node
			return false
		}
	}
	return false
}
