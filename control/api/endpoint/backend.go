package endpoint

import (
	"context"
	"errors"
	"fmt"
	"time"

	"suodi/control/cluster"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Backend is the control plane as the API uses it.
type Backend interface {
	// Propose stamps a command with the time, replicates it and returns the result of applying it.
	Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error)
	// ProposeOn is Propose for a command that was checked against the view of the
	// catalog with this mark; nil: against none. When the catalog has changed since, it
	// fails with peer.ErrStaleCatalog and proposes nothing.
	ProposeOn(ctx context.Context, catalog []byte, command *statepb.Command) (*statepb.Result, error)
	// ReadLatest calls read with a view of the state that has everything acknowledged before the call.
	ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error
	// ReadLocal calls read with this node's own view of the state, which may lag behind.
	ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error
	// Edges lists the connected edges.
	Edges() []feed.Edge
	// Census lists them, too, and says which nodes could not be asked for theirs.
	Census() feed.Census
	// Fleet returns the revision of the last change that is sent to edges, and a channel
	// that is closed when the result of Edges has changed.
	Fleet() (head link.Revision, changed <-chan struct{}, err error)
	// Closing is closed when long-running responses must end.
	Closing() <-chan struct{}
	// WaitEdges waits until every connected edge has a revision, and returns
	// the ids of those that have not when ctx ends.
	WaitEdges(ctx context.Context, revision link.Revision) (behind []string)
	// Ask sends a question to one connected edge, any when edge is empty, as feed.Server does.
	Ask(ctx context.Context, edge string, ask *feedpb.Ask) (*feedpb.Answer, error)
}

// Guard returns a backend for requests: it adds the caller to commands, and keeps reads to what they may see.
func Guard(backend Backend) Backend { return guardedBackend{backend} }

// ErrRevoked means that the token of a request was revoked, or has expired, since authentication.
var ErrRevoked = errors.New("the token has been revoked or has expired in the meantime")

// ErrDryRun ends a request that only tries whether it is valid, where it would change something.
var ErrDryRun = errors.New("the request is valid; nothing was changed because of Suodi-Dry-Run")

// guardedBackend is the backend that requests use: commands contain their caller, and reads fail when
// the caller's token is not valid in the view that is read.
type guardedBackend struct{ Backend }

func (g guardedBackend) Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error) {
	return g.ProposeOn(ctx, nil, command)
}

// ProposeOn adds the caller to a command, and records in it that the request may have changed
// something.
func (g guardedBackend) ProposeOn(
	ctx context.Context, catalog []byte, command *statepb.Command,
) (*statepb.Result, error) {
	c := CallerOf(ctx)
	if c.hash != nil || c.id == GuestID {
		command.Token = c.hash
		command.Origin = c.AuditOrigin()
	}
	if c.dryRun {
		return g.dryRun(ctx, command)
	}
	result, err := g.Backend.ProposeOn(ctx, catalog, command)
	if err == nil || errors.Is(err, raftstore.ErrOutcomeUnknown) {
		c.noteChange()
	}
	c.noteRecorded(err == nil && command.GetIdempotency() != nil)
	return result, err
}

// dryRun returns ErrDryRun with the result if a command would be accepted as a whole, or else what it would be refused
// for.
func (g guardedBackend) dryRun(ctx context.Context, command *statepb.Command) (result *statepb.Result, err error) {
	command.Time = time.Now().UnixNano()
	err = g.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		version, err := state.ClusterVersion(r)
		if err == nil && state.RequiredVersion(command) > version {
			return fmt.Errorf("%w: run `suodi cluster finalize` first", cluster.ErrNotFinalized)
		}
		if err != nil {
			return err
		}
		areSame, err := state.KeepsParams(r, command)
		if err != nil {
			return err
		}
		CallerOf(ctx).noteSameParams(areSame)
		result, err = state.DryRun(r, command)
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, out := range result.GetOutcomes() {
		if refused := state.Refused(out); refused != nil {
			if len(command.GetOperations()) > 1 || CallerOf(ctx).operation == "create-links" {
				return nil, refused // the answer would be that something was done
			}
			return result, nil
		}
	}
	return result, ErrDryRun
}

// ReadLatest implements Backend.
func (g guardedBackend) ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error {
	return g.Backend.ReadLatest(ctx, asCaller(ctx, read))
}

// ReadLocal implements Backend.
func (g guardedBackend) ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error {
	return g.Backend.ReadLocal(ctx, asCaller(ctx, read))
}

// asCaller returns read for a request's caller: it fails if their token is not valid in the view, and leaves out the
// links that they may not see.
func asCaller(ctx context.Context, read func(raftstore.Reader) error) func(raftstore.Reader) error {
	c := CallerOf(ctx)
	return func(r raftstore.Reader) error {
		if c.hash != nil {
			valid, err := IsValid(r, c.hash)
			if err != nil {
				return err
			}
			if !valid {
				return ErrRevoked
			}
		}
		return read(state.Seen(r, c.grant.See))
	}
}

// ReadFunc is a way to read the state: ReadLatest or ReadLocal.
type ReadFunc func(ctx context.Context, read func(raftstore.Reader) error) error

// ReadAsAsked returns the way to read that a request's parameter stale asks for.
func (s *Core) ReadAsAsked(stale string) ReadFunc {
	if stale != "" {
		return s.Backend.ReadLocal
	}
	return s.Backend.ReadLatest
}

// IsValid reports whether the token with a hash is valid, and the user or token that it depends on.
func IsValid(r raftstore.Reader, hash []byte) (bool, error) {
	token, err := state.GetToken(r, hash)
	if err != nil || token == nil || state.Expired(token, time.Now().UnixNano()) {
		return false, err
	}
	by, err := state.HolderOf(r, token, time.Now().UnixNano())
	return by != nil, err
}

// Latest returns what a function finds in the latest state.
func Latest[T any](ctx context.Context, core *Core, find func(raftstore.Reader) (T, error)) (T, error) {
	return findWith(ctx, core.Backend.ReadLatest, find)
}

// Local returns what a function finds in this node's state, which may lag behind.
func Local[T any](ctx context.Context, core *Core, find func(raftstore.Reader) (T, error)) (T, error) {
	return findWith(ctx, core.Backend.ReadLocal, find)
}

func findWith[T any](ctx context.Context, read ReadFunc, find func(raftstore.Reader) (T, error)) (T, error) {
	var found T
	err := read(ctx, func(r raftstore.Reader) (err error) {
		found, err = find(r)
		return err
	})
	return found, err
}
