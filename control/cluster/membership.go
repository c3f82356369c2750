package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"suodi/control/cluster/peer"
	"suodi/control/cluster/peer/peerpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxVoters bounds the voters of a cluster, because every change waits for more than half of
// them.
const maxVoters = 7

// Join implements peer.Leader: it records the node and makes it a member without a vote. For a
// member it only updates the address.
func (s *peerService) Join(ctx context.Context, r *peerpb.JoinRequest) (*peerpb.JoinResponse, error) {
	if err := checkJoin(r); err != nil {
		return nil, fmt.Errorf("%w: %w", peer.ErrInvalid, err)
	}
	if err := s.store.ReadIndex(ctx); err != nil {
		return nil, err
	}
	version, err := s.ClusterVersion()
	if err != nil {
		return nil, err
	}
	if latestVersionOf(r) < version {
		return nil, fmt.Errorf("%w: node %s runs a program too old for cluster version %d; upgrade it first", peer.ErrInvalid, r.GetNodeId(), version)
	}
	members := s.store.Members()
	for _, m := range members {
		if m.Address == r.GetAddress() && m.ID != r.GetNodeId() {
			return nil, fmt.Errorf("%w: %s is the address of node %s; if that node is gone, remove it with `suodi cluster remove %s`",
				peer.ErrInvalid, m.Address, m.ID, m.ID)
		}
	}
	if err := s.recordMember(ctx, &statepb.Member{Id: r.GetNodeId(), Address: r.GetAddress(), Incarnation: r.GetIncarnation()}); err != nil {
		return nil, err
	}
	upToDate := slices.ContainsFunc(members, func(m raftstore.Member) bool {
		return m.ID == r.GetNodeId() && m.Address == r.GetAddress()
	})
	if !upToDate {
		// A voter stays one: only its address changes.
		if err := s.store.AddNonvoter(ctx, raftstore.Peer{ID: r.GetNodeId(), Address: r.GetAddress()}); err != nil {
			return nil, err
		}
		s.logger.Info("node joined", "node", r.GetNodeId(), "address", r.GetAddress())
	}
	return &peerpb.JoinResponse{ClusterId: s.store.ClusterID(), Epoch: s.store.Epoch()}, nil
}

// EnsureAddress updates the address at which others reach this node, if it has changed since the
// node became a member. This node must lead; a follower's address is updated when the follower asks
// to join again (askRemoved).
func (n *Node) EnsureAddress(ctx context.Context) error {
	if n.file == nil || slices.ContainsFunc(n.store.Members(), func(m raftstore.Member) bool {
		return m.ID == n.id && m.Address == n.config.Advertise
	}) {
		return nil
	}
	_, err := (&peerService{n}).Join(ctx, n.joinRequest())
	return err
}

func checkJoin(r *peerpb.JoinRequest) error {
	if id := r.GetNodeId(); id == "" || len(id) > 128 {
		return errors.New("node id: must be 1 to 128 bytes long")
	}
	host, port, err := net.SplitHostPort(r.GetAddress())
	if err != nil || host == "" || port == "" || port == "0" {
		return fmt.Errorf("address: %q: must be the host:port at which other nodes reach this node", r.GetAddress())
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		return fmt.Errorf("address: %q is not an address that other nodes can connect to; set one with --advertise", r.GetAddress())
	}
	if n := len(r.GetIncarnation()); n == 0 || n > 64 {
		return errors.New("incarnation: must be 1 to 64 bytes long")
	}
	return nil
}

// recordMember records in the replicated state which data directory a node ID belongs to.
func (n *Node) recordMember(ctx context.Context, m *statepb.Member) error {
	upToDate, removed := false, false
	err := n.View(func(v *raftstore.View) error {
		members, err := state.Members(v)
		for _, old := range members {
			if old.GetId() == m.GetId() && bytes.Equal(old.GetIncarnation(), m.GetIncarnation()) {
				removed = old.GetRemoved()
				upToDate = !removed && old.GetAddress() == m.GetAddress()
			}
		}
		return err
	})
	switch {
	case err != nil || upToDate:
		return err
	case removed:
		return peer.ErrRemoved
	}
	out, err := n.Do(ctx, &statepb.Operation{Operation: &statepb.Operation_PutMember{PutMember: &statepb.PutMember{Member: m}}})
	if err != nil {
		return err
	}
	switch out.GetRefusal() {
	case statepb.Refusal_REFUSAL_UNSPECIFIED:
		return nil
	case statepb.Refusal_REFUSAL_OTHER_NODE:
		// A node with another data directory does not know the votes that it has cast.
		return fmt.Errorf("%w: %s was removed, or belongs to another data directory; choose another ID with --node-id", peer.ErrTaken, m.GetId())
	default:
		return fmt.Errorf("%w: %s", peer.ErrInvalid, out.GetRefusal())
	}
}

// system is the actor of operations that the program proposes on its own.
const system = "system"

// Do commits one operation with the system as its actor.
func (n *Node) Do(ctx context.Context, op *statepb.Operation) (*statepb.Outcome, error) {
	result, err := n.propose(ctx, &statepb.Command{Actor: system, Operations: []*statepb.Operation{op}})
	if err != nil {
		return nil, err
	}
	return result.GetOutcomes()[0], nil
}

// Change implements peer.Leader.
func (s *peerService) Change(ctx context.Context, r *peerpb.ChangeRequest) error {
	switch change := r.GetChange().(type) {
	case *peerpb.ChangeRequest_Remove:
		return s.remove(ctx, change.Remove)
	case *peerpb.ChangeRequest_Lead:
		return s.lead(ctx, change.Lead)
	case *peerpb.ChangeRequest_Voters:
		return s.setVoters(ctx, change.Voters)
	default:
		return fmt.Errorf("%w: unknown change: the leader runs an older version", peer.ErrInvalid)
	}
}

func (s *peerService) member(id string) (raftstore.Member, error) {
	members := s.store.Members()
	i := slices.IndexFunc(members, func(m raftstore.Member) bool { return m.ID == id })
	if i < 0 {
		return raftstore.Member{}, fmt.Errorf("%w: there is no node %s; `suodi cluster status` lists the nodes", peer.ErrInvalid, id)
	}
	return members[i], nil
}

// remove removes a node from the cluster, unless the remaining voters would have no quorum.
func (s *peerService) remove(ctx context.Context, id string) error {
	if err := s.store.ReadIndex(ctx); err != nil {
		return err
	}
	m, err := s.member(id)
	if err != nil {
		if removed, readErr := s.removed(id); removed || readErr != nil {
			return readErr // a repeated request succeeds
		}
		return err
	}
	if m.Voter {
		if err := s.checkQuorumWithout(ctx, id); err != nil {
			return err
		}
	}
	if id == s.id { // the next leader removes this node
		if err := s.transferTo(ctx, ""); err != nil {
			return fmt.Errorf("%w: node %s is the leader and cannot transfer leadership: %w", peer.ErrInvalid, id, err)
		}
		return raftstore.ErrNotLeader
	}
	// Recorded first: the ID must never be used again, even if the removal is interrupted.
	if _, err := s.Do(ctx, &statepb.Operation{Operation: &statepb.Operation_RemoveMember{RemoveMember: &statepb.RemoveMember{Id: id}}}); err != nil {
		return err
	}
	if err := s.store.Remove(ctx, id); err != nil {
		return err
	}
	s.logger.Info("node removed", "node", id)
	return nil
}

// removed reports whether a node was removed from the cluster.
func (s *peerService) removed(id string) (removed bool, err error) {
	err = s.View(func(v *raftstore.View) error {
		members, err := state.Members(v)
		removed = slices.ContainsFunc(members, func(m *statepb.Member) bool { return m.GetId() == id && m.GetRemoved() })
		return err
	})
	return removed, err
}

// checkQuorumWithout returns an error if the cluster would have no quorum without a voter.
func (s *peerService) checkQuorumWithout(ctx context.Context, id string) error {
	voters, alive := 0, 0
	for _, h := range s.Health(ctx) {
		if h.Voter && h.ID != id {
			voters++
			if h.Healthy() {
				alive++
			}
		}
	}
	if need := voters/2 + 1; voters == 0 || alive < need {
		return fmt.Errorf("%w: without %s, there would be %d voters, of which %d are healthy, but %d are needed; restart the unhealthy nodes or let new nodes join first",
			peer.ErrInvalid, id, voters, alive, need)
	}
	return nil
}

func (s *peerService) lead(ctx context.Context, id string) error {
	if id == s.id {
		return nil
	}
	if id != "" {
		m, err := s.member(id)
		if err != nil {
			return err
		}
		if !m.Voter {
			return fmt.Errorf("%w: node %s is not a voter and cannot lead", peer.ErrInvalid, id)
		}
		if err := s.checkClockOf(ctx, id); err != nil {
			return fmt.Errorf("%w: %w", peer.ErrInvalid, err)
		}
	}
	if err := s.transferTo(ctx, id); err != nil {
		return fmt.Errorf("%w: cannot transfer leadership: %w", peer.ErrInvalid, err)
	}
	return nil
}

// checkClockOf returns an error if a member's clock is wrong: as the leader it would hand over at once.
func (s *peerService) checkClockOf(ctx context.Context, id string) error {
	for _, h := range s.Health(ctx) {
		if h.ID == id {
			return s.clock.clockError(h)
		}
	}
	return nil
}

func (s *peerService) setVoters(ctx context.Context, voters uint32) error {
	if voters%2 == 0 || voters > maxVoters {
		return fmt.Errorf("%w: voters: %d: must be 1, 3, 5 or 7, because an even number tolerates no more failures than the odd number below it", peer.ErrInvalid, voters)
	}
	current := uint32(0)
	for _, m := range s.store.Members() {
		if m.Voter {
			current++
		}
	}
	if voters < current {
		return fmt.Errorf("%w: there are %d voters; remove some first", peer.ErrInvalid, current)
	}
	c, err := s.DesiredCluster()
	if err != nil {
		return err
	}
	_, err = s.Do(ctx, PutCluster(&statepb.Cluster{Voters: voters, Formed: c.GetFormed()}, false))
	return err
}

// PutCluster returns the operation that sets the desired cluster; initial: only if it is unset.
func PutCluster(c *statepb.Cluster, initial bool) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutCluster{PutCluster: &statepb.PutCluster{Cluster: c, Initial: initial}}}
}

// DesiredCluster returns the desired number of voters, and whether that many have joined once; nil
// if it is not set yet.
func (n *Node) DesiredCluster() (c *statepb.Cluster, err error) {
	err = n.View(func(v *raftstore.View) error {
		c, err = state.GetCluster(v)
		return err
	})
	return c, err
}

// changeTimeout bounds a change of membership or leadership.
const changeTimeout = 20 * time.Second

// change has the leader make a change.
func (n *Node) change(ctx context.Context, r *peerpb.ChangeRequest) error {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	return n.withLeader(ctx, false, func(address string) error {
		if address == "" {
			return (&peerService{n}).Change(ctx, r)
		}
		return n.peers.Change(ctx, address, r)
	})
}

// RemoveNode removes a node from the cluster. It cannot join again under the same ID.
func (n *Node) RemoveNode(ctx context.Context, id string) error {
	return n.change(ctx, &peerpb.ChangeRequest{Change: &peerpb.ChangeRequest_Remove{Remove: id}})
}

// Lead transfers leadership to a node; an empty ID means any other than the leader.
func (n *Node) Lead(ctx context.Context, id string) error {
	return n.change(ctx, &peerpb.ChangeRequest{Change: &peerpb.ChangeRequest_Lead{Lead: id}})
}

// SetVoters sets how many voters the cluster should have.
func (n *Node) SetVoters(ctx context.Context, voters int) error {
	if err := n.change(ctx, &peerpb.ChangeRequest{Change: &peerpb.ChangeRequest_Voters{Voters: uint32(voters)}}); err != nil {
		return err
	}
	return n.ReadIndex(ctx) // so that this node's status shows it, too
}
