package cluster

import (
	"context"
	"errors"
	"sync"
	"time"

	"suodi/control/cluster/peer/peerpb"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	// digestTimeout is how long a node waits until it has applied the entry at which it is asked for a digest.
	digestTimeout = 3 * time.Second
	// digestTries is how often a comparison aims at a later entry, after some node had passed the one before.
	digestTries = 4
)

// digests are the digests of the members' states at one entry.
type digests struct {
	own    *peerpb.DigestResponse            // nil: this node has none
	byNode map[string]*peerpb.DigestResponse // of the other members that gave one, and have not diverged
	newest uint64                            // the newest entry of the nodes that were past it; 0: none was
}

// Digest implements peer.Node.
func (s *peerService) Digest(ctx context.Context, request *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	return s.digest(ctx, request)
}

// digest reads past OpenView, since a node whose state differs must still show the others that it does.
func (n *Node) digest(ctx context.Context, request *peerpb.DigestRequest) (_ *peerpb.DigestResponse, err error) {
	if err := n.store.Hung(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, digestTimeout)
	defer cancel()
	view, err := n.store.ViewAt(ctx, request.GetIndex())
	if errors.Is(err, raftstore.ErrPassed) {
		return &peerpb.DigestResponse{Index: n.store.Applied(), Passed: true}, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, view.Close()) }()
	digest, err := state.DigestFrom(view, request.GetFrom())
	if err != nil {
		return nil, err
	}
	return &peerpb.DigestResponse{
		Index: view.Applied(), Hash: digest.Hash, Next: digest.Next, Diverged: n.store.Distrusted() != nil,
	}, nil
}

// collectDigests returns the members' digests at one entry, with the stretch of keys that begins at from. Comparing
// writes nothing to the log: it aims at this node's last entry, and if changes come too quickly for that, at one that
// is still to come.
func (n *Node) collectDigests(ctx context.Context, from []byte) digests {
	request := &peerpb.DigestRequest{Index: n.store.Applied(), From: from}
	found := n.askDigests(ctx, request)
	for lead, try := uint64(0), 1; found.newest > 0 && try < digestTries; lead, try = 4*lead+4, try+1 {
		request.Index = max(found.newest, n.store.Applied()) + lead
		found = n.askDigests(ctx, request)
	}
	return found
}

// askDigests asks all members at once.
func (n *Node) askDigests(ctx context.Context, request *peerpb.DigestRequest) digests {
	ctx, cancel := context.WithTimeout(ctx, digestTimeout+statusTimeout)
	defer cancel()
	others := n.others()
	answers := make([]*peerpb.DigestResponse, len(others))
	var requests sync.WaitGroup
	for i, m := range others {
		requests.Go(func() {
			answers[i], _ = n.peers.Digest(ctx, m.Address, request) // One that is away, behind or older has no say.
		})
	}
	own, _ := n.digest(ctx, request) // The same holds for this node.
	requests.Wait()

	found := digests{byNode: map[string]*peerpb.DigestResponse{}}
	if own.GetPassed() {
		found.newest = own.GetIndex()
	} else {
		found.own = own
	}
	for i, answer := range answers {
		switch {
		case answer.GetPassed():
			found.newest = max(found.newest, answer.GetIndex())
		case answer != nil && !answer.GetDiverged() && answer.GetIndex() == found.own.GetIndex():
			found.byNode[others[i].ID] = answer
		}
	}
	return found
}
