package cluster

import (
	"errors"
	"fmt"

	"suodi/control/protocol/identity"
	"suodi/raftstore"
)

// withWayOut adds to an error about a damaged file what an operator can do with the member of that ID; empty: the node
// is standalone. It returns other errors as they are.
func withWayOut(err error, member string) error {
	if !errors.Is(err, raftstore.ErrCorrupt) && !errors.Is(err, identity.ErrDamaged) {
		return err
	}
	const restore = "restore a backup into an empty data folder (`suodi cluster restore`); edges serve their links meanwhile"
	if member == "" {
		return fmt.Errorf("%w; check the disk, then %s", err, restore)
	}
	return fmt.Errorf("%w; check the disk, then remove this node (`suodi cluster remove %s`) and let a new one join with an empty data folder and a different --node-id; if it was the only node, %s",
		err, member, restore)
}

// WithWayOut adds to an error about one of this node's damaged files what an operator can do.
func (n *Node) WithWayOut(err error) error { return withWayOut(err, n.Self().GetId()) }
