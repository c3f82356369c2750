package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"suodi/control/cluster/peer"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// ErrForming says that the cluster accepts no changes until all its voters have joined.
var ErrForming = errors.New("the cluster is not complete yet")

// Propose commits a command, stamped with the leader's time, and returns its result once it is
// applied on this node.
func (n *Node) Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error) {
	return n.ProposeOn(ctx, nil, command)
}

// ProposeForming is Propose for commands that a cluster accepts before all its voters have joined.
func (n *Node) ProposeForming(ctx context.Context, command *statepb.Command) (*statepb.Result, error) {
	return n.propose(ctx, command)
}

// ProposeOn is Propose for a command that was validated against the catalog with this digest;
// nil: against none. If the catalog has changed since, it fails with peer.ErrStaleCatalog and
// proposes nothing.
func (n *Node) ProposeOn(ctx context.Context, catalog []byte, command *statepb.Command) (*statepb.Result, error) {
	if err := n.checkFormed(command); err != nil {
		return nil, err
	}
	if catalog != nil {
		if supported, err := n.supportsCatalogCheck(); err != nil || !supported {
			return nil, cmp.Or(err, peer.ErrStaleCatalog)
		}
	}
	return n.proposeOn(ctx, catalog, command)
}

// checkFormed refuses changes until all voters have joined, because changes stored on only one or
// two nodes could be lost with them. Commands that are needed to add the voters are allowed.
func (n *Node) checkFormed(command *statepb.Command) error {
	if n.formed.Load() || !state.WaitsForVoters(command) {
		return nil
	}
	wanted, err := n.DesiredCluster()
	if err != nil {
		return err
	}
	if wanted.GetFormed() {
		n.formed.Store(true)
		return nil
	}
	voters := 0
	for _, m := range n.store.Members() {
		if m.Voter {
			voters++
		}
	}
	return fmt.Errorf("%w: %d of %d voters have joined", ErrForming, voters, wanted.GetVoters())
}

// ReadLatest calls read with a view of the state that has everything committed before the call. The leader confirms
// that with a majority.
func (n *Node) ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error {
	if err := n.ReadIndex(ctx); err != nil {
		return err
	}
	return n.ReadLocal(ctx, read)
}

// ReadLocal calls read with a view of whatever this node has applied, which may lag behind. It asks no other node.
func (n *Node) ReadLocal(_ context.Context, read func(raftstore.Reader) error) error {
	return n.View(func(v *raftstore.View) error { return read(v) })
}

// OpenView returns a view of this node's state, which may be stale. The caller must close it. All that the node
// serves is read through here, so it fails with ErrDiverged while the state is known to be wrong.
func (n *Node) OpenView() (*raftstore.View, error) {
	if err := n.store.Distrusted(); err != nil {
		return nil, err
	}
	return n.store.View()
}

// unverified is a node that reads its state even while that is known to be wrong. Such a node still votes and stores
// entries, so it must go on refusing the certificates that were revoked.
type unverified struct{ *Node }

func (u unverified) ReadLocal(_ context.Context, read func(raftstore.Reader) error) error {
	return withView(u.store.View, func(v *raftstore.View) error { return read(v) })
}

// WaitNext waits until this node has applied an entry after the given index.
func (n *Node) WaitNext(ctx context.Context, applied uint64) error {
	_, err := n.store.Next(ctx, applied)
	return err
}

// View calls read with a view of this node's state, which may be stale.
func (n *Node) View(read func(*raftstore.View) error) error { return withView(n.OpenView, read) }

func withView(open func() (*raftstore.View, error), read func(*raftstore.View) error) (err error) {
	v, err := open()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	return read(v)
}

// Closing returns a channel that is closed when the node shuts down and streaming responses
// must end.
func (n *Node) Closing() <-chan struct{} { return n.config.Closing.Done() }
