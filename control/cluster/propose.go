package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/cluster/peer"
	"suodi/control/cluster/peer/peerpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// resumeProposals retries waiting proposals whenever the leader changes, until ctx ends.
func (n *Node) resumeProposals(ctx context.Context) {
	for {
		changed := n.store.LeaderChange()
		n.proposer.resume()
		n.background.resume()
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// propose commits a command, stamped with the leader's time, and returns its result once it is
// applied on this node.
func (n *Node) propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error) {
	return n.proposeOn(ctx, nil, command)
}

// proposeOn is propose for a command that was validated against the catalog with this digest;
// nil: against none.
func (n *Node) proposeOn(ctx context.Context, catalog []byte, command *statepb.Command) (*statepb.Result, error) {
	if err := n.checkClusterVersion(ctx, command); err != nil {
		return nil, err
	}
	one, err := newProposal(command)
	if err != nil {
		return nil, err
	}
	one.Directory = catalog
	proposer := n.proposerOf(one)
	proposer.submit(one)
	result, index, err := proposer.await(ctx, one)
	if err != nil {
		return nil, err
	}
	// Reads on this node should see the change. If that takes too long, it is committed
	// all the same.
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	_ = n.store.WaitApplied(ctx, index)
	return result, nil
}

// proposerOf returns the proposer for a proposal.
func (n *Node) proposerOf(one *proposal) *proposer {
	if one.Background {
		return n.background
	}
	return n.proposer
}

// send commits a batch, on this node or through the leader, and answers its proposals. It waits
// for a leader as long as nothing was proposed.
func (n *Node) send(batch []*proposal) {
	ctx, cancel := context.WithTimeout(context.Background(), proposeTimeout)
	defer cancel()
	if forwarded, own := partition(batch, func(one *proposal) bool { return one.forwarded }); len(forwarded) > 0 {
		err := n.withLeader(ctx, true, func(string) error { return n.commit(ctx, batch) })
		if err == nil {
			return
		}
		if !notProposed(err) {
			answerAll(batch, err)
			return
		}
		answerAll(forwarded, err) // the nodes that sent them ask the next leader
		if batch = own; len(batch) == 0 {
			return
		}
	}
	err := n.withLeader(ctx, false, func(address string) error {
		if address == "" {
			return n.commit(ctx, batch)
		}
		return n.forward(ctx, address, batch)
	})
	if err != nil {
		answerAll(batch, err)
	}
}

// withLeader calls do with the leader's address, "" if this node leads. It retries with the next
// leader as long as do fails because the node does not lead or cannot be reached. With local it
// returns raftstore.ErrNotLeader if this node does not lead.
func (n *Node) withLeader(ctx context.Context, local bool, do func(address string) error) error {
	waiting, cancel := context.WithTimeout(ctx, leaderTimeout)
	defer cancel()
	for {
		changed := n.store.LeaderChange()
		id, address, self := n.store.Leader()
		err := raftstore.ErrNotLeader
		switch {
		case self:
			err = do("")
		case local:
			return err
		case id != "" && id != n.id && address != "":
			err = do(address)
		}
		if !notProposed(err) {
			return err
		}
		if n.store.Err() != nil {
			return n.store.Err()
		}
		if hung := n.store.Hung(); hung != nil { // it learns of no other leader until its disk responds
			return fmt.Errorf("%w: %w", raftstore.ErrNotLeader, hung)
		}
		select {
		case <-changed:
		case <-time.After(25 * time.Millisecond): // an election may be in progress
		case <-n.config.Closing.Done():
			return raftstore.ErrClosed
		case <-waiting.Done():
			if errors.Is(err, peer.ErrUnreachable) {
				return fmt.Errorf("%w, and cannot connect to the leader, node %s at %s", raftstore.ErrNotLeader, id, address)
			}
			return fmt.Errorf("%w, and none is known", raftstore.ErrNotLeader)
		}
	}
}

// notProposed reports whether an error guarantees that the node that was asked proposed nothing,
// so that another can be asked.
func notProposed(err error) bool {
	return (errors.Is(err, raftstore.ErrNotLeader) || errors.Is(err, peer.ErrUnreachable)) && !errors.Is(err, raftstore.ErrOutcomeUnknown)
}

// partition splits proposals into those that match and the others.
func partition(batch []*proposal, match func(*proposal) bool) (matching, others []*proposal) {
	for _, one := range batch {
		if match(one) {
			matching = append(matching, one)
		} else {
			others = append(others, one)
		}
	}
	return matching, others
}

// commit appends a batch to the log as one entry; this node must lead. Proposals that were
// validated against an older catalog fail with peer.ErrStaleCatalog.
func (n *Node) commit(ctx context.Context, batch []*proposal) error {
	if n.store.Distrusted() != nil { // It is about to hand over.
		return raftstore.ErrNotLeader
	}
	if err := n.checkRoom(); err != nil {
		return err
	}
	if err := n.clock.await(ctx); err != nil {
		return err
	}
	var stale []*proposal
	result, index, err := n.store.ApplyFrom(ctx, func(r raftstore.Reader) (_ []byte, err error) {
		if batch, stale, err = splitStale(r, batch); err != nil {
			return nil, err
		}
		if len(batch) == 0 {
			return nil, peer.ErrStaleCatalog
		}
		return encodeEntry(batch, n.Now()), nil
	})
	if err != nil {
		return err
	}
	answerAll(stale, peer.ErrStaleCatalog)
	switch r := result.(type) {
	case *statepb.Result:
		batch[0].done <- answer{result: r, index: index}
	case []*statepb.Result:
		for i, one := range batch {
			one.done <- answer{result: r[i], index: index}
		}
	}
	return nil
}

// splitStale separates the proposals that were validated against another catalog than that of r.
func splitStale(r raftstore.Reader, batch []*proposal) (current, stale []*proposal, err error) {
	if !slices.ContainsFunc(batch, func(one *proposal) bool { return one.Directory != nil }) {
		return batch, nil, nil
	}
	digest, err := state.CatalogDigest(r)
	if err != nil {
		return nil, nil, err
	}
	current, stale = partition(batch, func(one *proposal) bool { return one.Directory == nil || bytes.Equal(one.Directory, digest[:]) })
	return current, stale, nil
}

// forward sends a batch to the leader, which commits it.
func (n *Node) forward(ctx context.Context, address string, batch []*proposal) error {
	ctx, cancel := n.whileLeads(ctx, address)
	defer cancel()
	proposals := make([]*peerpb.Proposal, len(batch))
	for i, one := range batch {
		proposals[i] = &one.Proposal
	}
	answers, err := n.peers.Propose(ctx, address, proposals)
	if errors.Is(err, context.Canceled) { // while dialing, or it would be ErrOutcomeUnknown
		return raftstore.ErrNotLeader
	}
	if err != nil {
		return err
	}
	var notLeader []*proposal
	for i, a := range answers {
		one := batch[i]
		err := peer.Failure(a)
		result := &statepb.Result{}
		if err == nil {
			if err = proto.Unmarshal(a.GetResult(), result); err != nil {
				err = fmt.Errorf("%w: result: %w", raftstore.ErrOutcomeUnknown, err)
			}
		}
		if err == raftstore.ErrNotLeader { //nolint:errorlint // only unwrapped does it say that nothing was proposed
			notLeader = append(notLeader, one)
			continue
		}
		one.done <- answer{result: result, index: a.GetIndex(), err: err}
	}
	if len(notLeader) == len(batch) {
		return raftstore.ErrNotLeader
	}
	answerAll(notLeader, raftstore.ErrNotLeader)
	return nil
}

// depositionGrace is how long a call to a leader may still take after it was deposed. Usually it
// answers within that time that it does not lead.
const depositionGrace = 500 * time.Millisecond

// whileLeads returns a context that ends depositionGrace after the node at an address has stopped
// leading, as far as this node knows. Without it, calls to a leader that hangs would not end.
func (n *Node) whileLeads(ctx context.Context, address string) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		for {
			changed := n.store.LeaderChange()
			if _, leader, _ := n.store.Leader(); leader != address {
				select {
				case <-time.After(depositionGrace):
					cancel()
				case <-ctx.Done():
				}
				return
			}
			select {
			case <-changed:
			case <-ctx.Done():
				return
			}
		}
	}()
	return ctx, cancel
}

// ReadIndex waits until this node has applied everything that was committed before the call.
func (n *Node) ReadIndex(ctx context.Context) error {
	if err := n.store.Distrusted(); err != nil {
		return err
	}
	return n.reads.join(ctx)
}

// confirmRead asks the leader for the read index and waits until this node has applied it.
func (n *Node) confirmRead() error {
	ctx, cancel := context.WithTimeout(context.Background(), proposeTimeout)
	defer cancel()
	return n.withLeader(ctx, false, func(address string) error {
		if address == "" {
			return n.store.ReadIndex(ctx)
		}
		ctx, cancel := n.whileLeads(ctx, address)
		defer cancel()
		index, _, err := n.peers.ReadIndex(ctx, address)
		if err == nil {
			err = n.store.WaitApplied(ctx, index)
		}
		if errors.Is(err, context.Canceled) { // the leader was deposed
			return raftstore.ErrNotLeader
		}
		return err
	})
}
