package blocklist

import (
	"context"
	"errors"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Store is the replicated state as block lists use it.
type Store interface {
	// Propose proposes a command and returns its result.
	Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error)
	// ReadLatest calls read with a view of the state that has everything acknowledged before the call.
	ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error
}

// Limits on the parts of a list in one command.
const (
	maxContent = 256 << 10 // bytes
	maxParts   = 256
)

// Replacement is the new content of a block list.
type Replacement struct {
	Put     *statepb.PutBlocklist
	Entries *safety.List
	Actor   string // id of the token
	Owner   string // declaration that it is for; empty: none
	// Idempotency is passed with the last command only: until that is applied, the request is not
	// complete. Nil: none.
	Idempotency *statepb.Idempotency

	parts map[safety.Part][]byte // of Entries
}

// Replace replaces all entries of a block list, in as many commands as necessary, and returns the
// revision of the last change. If it fails halfway, some parts of the list are still old; replacing
// the list again completes the change.
func Replace(ctx context.Context, store Store, with Replacement) (revision link.Revision, err error) {
	with.parts = with.Entries.Parts() // this takes long if there are a million
	const tries = 3
	for try := 1; ; try++ {
		begun, err := false, error(nil)
		revision, begun, err = replace(ctx, store, with)
		var refused *state.RefusedError
		if !begun || try == tries || !errors.As(err, &refused) || refused.Refusal != statepb.Refusal_REFUSAL_CHANGED {
			return revision, err
		}
		with.Put.Expected = nil // another change came in between: the list must not stay half replaced
	}
}

// replace replaces a list once. begun reports that its properties were stored.
func replace(ctx context.Context, store Store, with Replacement) (revision link.Revision, begun bool, err error) {
	operations, err := with.operations(ctx, store)
	if err != nil {
		return revision, false, err
	}
	if len(operations) > 1 {
		// Parts of an earlier change may still be on their way. The list's new revision ends that, and only then
		// is it known which parts differ.
		put := with
		put.Idempotency = nil
		if revision, err = Send(ctx, store, operations[:1], put); err != nil {
			return revision, false, err
		}
		begun = true
		now, err := with.operations(ctx, store)
		if err != nil {
			return revision, true, err
		}
		if operations = operations[1:2]; len(now) > 1 {
			operations = now[1:]
		}
		state.Follow(operations, revision)
	}
	revision, err = Send(ctx, store, operations, with)
	return revision, begun, err
}

// operations returns the operations that replace the list as it is now.
func (with *Replacement) operations(ctx context.Context, store Store) (operations []*statepb.Operation, err error) {
	err = store.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		operations, err = state.ChangeBlocklist(r, with.Put, with.parts)
		return err
	})
	return operations, err
}

// Send proposes operations on a list in as many commands as necessary: its properties first, then its
// parts. Of with it needs only who makes the change.
func Send(ctx context.Context, store Store, operations []*statepb.Operation, with Replacement) (revision link.Revision, err error) {
	// The first operation stores the list's properties in a command of its own: if it is
	// refused, no part may follow.
	for n := min(1, len(operations)); n > 0; n = countFitting(operations) {
		command := &statepb.Command{Actor: with.Actor, Owner: with.Owner, Operations: operations[:n]}
		if n == len(operations) {
			command.Idempotency = with.Idempotency
		}
		result, err := store.Propose(ctx, command)
		if err != nil {
			return revision, err
		}
		for _, out := range result.GetOutcomes() {
			if err := state.Refused(out); err != nil {
				return revision, err
			}
			revision = feed.ToRevision(out.GetRevision())
		}
		if operations[0].GetPutBlocklistPart() == nil {
			state.Follow(operations[n:], revision)
		}
		operations = operations[n:]
	}
	return revision, nil
}

// countFitting returns how many of the operations fit into one command.
func countFitting(operations []*statepb.Operation) (n int) {
	for size := 0; n < len(operations) && n < maxParts && size < maxContent; n++ {
		size += len(operations[n].GetPutBlocklistPart().GetContent())
	}
	return n
}
