package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"suodi/control/cluster/peer"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// FinalizeAfter is how long after the last node was upgraded the leader raises the cluster
// version automatically. Until then the older program can be started again.
const FinalizeAfter = 24 * time.Hour

var (
	// ErrOlderNodes says that a change is not possible while some nodes run an older program.
	ErrOlderNodes = errors.New("not every control node can make this change yet")
	// ErrOlderProgram says that the cluster was upgraded and finalized beyond this program.
	ErrOlderProgram = errors.New("the data directory belongs to a newer version of this program")
	// ErrNotFinalized says that a change is not possible until the upgrade is finalized.
	ErrNotFinalized = errors.New("this change needs a newer cluster version")
)

// latestVersionOf returns the newest cluster version that a node reports to support.
func latestVersionOf(node interface{ GetLatestVersion() uint32 }) uint32 {
	return max(1, node.GetLatestVersion())
}

// RaiseVersion returns the operation that activates a cluster version.
func RaiseVersion(to uint32) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: to}}}
}

// ClusterVersion returns the active cluster version as far as this node knows.
func (n *Node) ClusterVersion() (uint32, error) {
	if known := n.inForce.Load(); known >= n.config.LatestVersion { // it never decreases
		return known, nil
	}
	err := n.View(func(v *raftstore.View) error {
		version, err := state.ClusterVersion(v)
		for known := n.inForce.Load(); err == nil && version > known && !n.inForce.CompareAndSwap(known, version); { // another view may be newer
			known = n.inForce.Load()
		}
		return err
	})
	return n.inForce.Load(), err
}

// checkProgram returns ErrOlderProgram if the state needs a newer program.
func (n *Node) checkProgram() error {
	version, err := n.ClusterVersion()
	if err == nil && version > n.config.LatestVersion {
		return fmt.Errorf("%w: the cluster has version %d and this program supports versions up to %d: start the newer program again", ErrOlderProgram, version, n.config.LatestVersion)
	}
	return err
}

// checkClusterVersion returns an error if a command needs a newer cluster version than the active
// one. The error says what to do about it.
func (n *Node) checkClusterVersion(ctx context.Context, command *statepb.Command) error {
	inForce := max(1, n.inForce.Load())
	if inForce == state.LatestVersion { // looking through the rows of an import takes long
		return nil
	}
	required := state.RequiredVersion(command)
	if required <= inForce {
		return nil
	}
	if err := n.ReadIndex(ctx); err != nil { // this node may be behind
		return err
	}
	version, err := n.ClusterVersion()
	if err != nil || required <= version {
		return err
	}
	members := n.Health(ctx)
	if why := olderThan(members, required); why != nil {
		return fmt.Errorf("%w: %s", ErrOlderNodes, strings.Join(why, "; "))
	}
	return fmt.Errorf("%w: %s", ErrNotFinalized, howToFinalize(version, required, FinalizesAt(members)))
}

// howToFinalize explains to operators how and when a newer cluster version is activated.
func howToFinalize(version, newer uint32, at time.Time) string {
	return fmt.Sprintf("the cluster has version %d and all nodes support version %d: run `suodi cluster finalize` when you are sure that you will not go back to the older program; the upgrade is finalized automatically at %s",
		version, newer, at.UTC().Format(time.RFC3339))
}

// olderThan lists the members that may not support a cluster version, and what to do about each.
func olderThan(members []MemberHealth, version uint32) (why []string) {
	for _, h := range members {
		switch {
		case h.Status == nil:
			why = append(why, h.ID+" does not respond and may run an older version: bring it back or remove it")
		case latestVersionOf(h.Status) < version:
			why = append(why, h.ID+" runs an older version: upgrade it first")
		}
	}
	return why
}

// FinalizesAt returns when an upgrade is finalized automatically.
func FinalizesAt(members []MemberHealth) time.Time {
	last := int64(0)
	for _, h := range members {
		last = max(last, h.Status.GetUpgradedAt())
	}
	return time.Unix(last, 0).Add(FinalizeAfter)
}

// supportsCatalogCheck reports whether every possible leader compares the catalog that a proposal
// was validated against with the current one.
func (n *Node) supportsCatalogCheck() (bool, error) {
	if n.inForce.Load() >= state.CatalogCheckVersion {
		return true, nil
	}
	version, err := n.ClusterVersion()
	return version >= state.CatalogCheckVersion, err
}

// CommonVersion returns the newest cluster version that all members support; 0 if one of them
// does not answer.
func CommonVersion(members []MemberHealth) uint32 {
	newest := uint32(state.LatestVersion)
	for _, h := range members {
		if h.Status == nil {
			return 0
		}
		newest = min(newest, latestVersionOf(h.Status))
	}
	return newest
}

// Finalization returns the operation that finalizes an upgrade, nil if there is none to finalize.
// It activates the newest cluster version that all members support; older programs cannot be
// started again afterwards.
func (n *Node) Finalization(ctx context.Context) (*statepb.Operation, error) {
	if err := n.ReadIndex(ctx); err != nil {
		return nil, err
	}
	version, err := n.ClusterVersion()
	if err != nil || version >= n.config.LatestVersion {
		return nil, err
	}
	members := n.Health(ctx)
	if common := CommonVersion(members); common > version {
		return RaiseVersion(common), nil
	}
	if why := olderThan(members, version+1); why != nil {
		return nil, fmt.Errorf("%w: the upgrade is not complete: %s", peer.ErrInvalid, strings.Join(why, "; "))
	}
	return nil, nil
}
