package admission

import (
	"context"
	"errors"
	"fmt"

	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// Log reports changes of the replicated state.
type Log interface {
	// Next waits until an entry after the given index is applied on this node, and returns
	// the index of the last applied entry.
	Next(ctx context.Context, after uint64) (uint64, error)
}

// FollowRevoked keeps a node's list of revoked certificates up to date until ctx ends or the log
// is closed.
func (s State) FollowRevoked(ctx context.Context, log Log, keys *identity.Keys) error {
	known, applied := (*link.Revision)(nil), uint64(0)
	for {
		err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
			at, err := state.RevokedAt(r)
			if err != nil || known != nil && at == *known {
				return err
			}
			all, err := state.Revocations(r)
			if err == nil {
				keys.Revoke(enroll.Revocations(all))
				known = &at
			}
			return err
		})
		if err == nil {
			applied, err = log.Next(ctx, applied)
		}
		if ctx.Err() != nil || errors.Is(err, raftstore.ErrClosed) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("follow revocations: %w", err)
		}
	}
}
