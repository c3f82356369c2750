package bulk

import (
	"context"
	"errors"
	"time"

	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Store is the replicated state as jobs use it.
type Store interface {
	// Propose proposes a command and returns its result.
	Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error)
	// ReadLatest calls read with a view of the state that has everything acknowledged before the call.
	ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error
	// ReadLocal calls read with this node's own view of the state, which may lag behind.
	ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error
}

// Jobs runs the imports, edits and exports of one node, and reports the jobs of other nodes.
type Jobs struct {
	store   Store
	catalog *catalog.Cache
	node    string
	local   registry
}

// New returns the jobs of the node with this id.
func New(store Store, cache *catalog.Cache, node string) *Jobs {
	return &Jobs{store: store, catalog: cache, node: node}
}

// retryFor is how long a command whose outcome is unknown is retried.
const retryFor = time.Minute

// propose proposes an operation, retries until its outcome is known, and returns that. The
// operation may be applied twice: those of jobs have no effect the second time.
func (j *Jobs) propose(ctx context.Context, actor string, operation *statepb.Operation) (*statepb.Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, retryFor)
	defer cancel()
	command := &statepb.Command{Actor: actor, Operations: []*statepb.Operation{operation}}
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		result, err := j.store.Propose(ctx, command)
		if err == nil {
			return result.GetOutcomes()[0], nil
		}
		if !errors.Is(err, raftstore.ErrOutcomeUnknown) && !errors.Is(err, raftstore.ErrNotLeader) || errors.Is(err, raftstore.ErrHalted) {
			return nil, err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return nil, err
		}
	}
}
