package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"suodi/control/cluster/peer"
	"suodi/control/cluster/peer/peerpb"
)

// publishMembership makes the membership in the node's file visible to membership.
func (n *Node) publishMembership() {
	m := &peer.Membership{}
	if n.file != nil {
		m.ClusterID, m.Epoch = n.file.ClusterID, n.file.Epoch
	}
	n.fileMembership.Store(m)
}

// membership returns the cluster's ID and its latest epoch known to this node.
func (n *Node) membership() peer.Membership {
	m := *n.fileMembership.Load()
	if store := n.ready.Load(); store != nil {
		if id := store.ClusterID(); id != "" {
			m.ClusterID = id
		}
		m.Epoch = max(m.Epoch, store.Epoch())
	}
	return m
}

func (n *Node) joinRequest() *peerpb.JoinRequest {
	return &peerpb.JoinRequest{NodeId: n.config.NodeID, Address: n.config.Advertise, Incarnation: n.file.incarnation(), LatestVersion: n.config.LatestVersion}
}

// join makes the node a member, unless it has been one before.
func (n *Node) join(ctx context.Context) error {
	if n.file == nil || n.file.ClusterID != "" {
		return nil
	}
	addresses := n.file.Join
	if n.config.JoinToken == "" && n.config.Secrets.Nodes == "" { // with either, the configured addresses are those of feeds
		addresses = slices.Concat(n.config.Join, addresses)
	}
	if len(addresses) == 0 {
		how := "specify one of its nodes with --join"
		if n.secure.keys != nil { // an older program was killed after it had used up the token
			how = "specify the Raft addresses of its nodes with --join, without a token"
		}
		return fmt.Errorf("data directory: node %s has not joined its cluster yet; %s", n.file.NodeID, how)
	}
	got, err := askToJoin(ctx, n.peers, addresses, n.joinRequest(), func(err error) {
		n.logger.Warn("cannot join cluster, retrying", "error", err)
	})
	if err != nil {
		return fmt.Errorf("join: %w", err)
	}
	joined := *n.file
	joined.Join = nil
	joined.ClusterID, joined.Epoch = got.GetClusterId(), got.GetEpoch()
	if err := joined.write(n.config.Dir); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	n.file = &joined
	n.publishMembership()
	return nil
}

// askToJoin asks the nodes at some addresses for membership, and repeats that until one grants or
// refuses it. It calls report with every other error.
func askToJoin(ctx context.Context, pool *peer.Pool, addresses []string, r *peerpb.JoinRequest, report func(error)) (*peerpb.JoinResponse, error) {
	for {
		for _, address := range addresses {
			try, cancel := context.WithTimeout(ctx, proposeTimeout)
			got, err := pool.Join(try, address, r)
			cancel()
			if err == nil || errors.Is(err, peer.ErrTaken) || errors.Is(err, peer.ErrInvalid) {
				return got, err
			}
			if ctx.Err() == nil {
				report(fmt.Errorf("ask %s: %w", address, err))
			}
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}
