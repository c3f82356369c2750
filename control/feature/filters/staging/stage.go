package staging

import (
	"context"
	"slices"
	"time"

	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/list"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// Backend is the control plane as staging uses it.
type Backend interface {
	// ReadLatest calls read with a view of the state that has everything acknowledged before the call.
	ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error
	// ReadLocal calls read with this node's own view of the state, which may lag behind.
	ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error
	// Edges lists the connected edges, sorted by id. One with two connections is there twice.
	Edges() []feed.Edge
	// Ask sends a question to a connected edge.
	Ask(ctx context.Context, edge string, ask *feedpb.Ask) (*feedpb.Answer, error)
}

// edgeTimeout is how long an edge may take to answer a question.
const edgeTimeout = time.Second

// Stage checks versions of filters against the state and the connected edges.
type Stage struct {
	Backend Backend
	Runner  rollout.Runner
	// Patience is the least time that each step of a forecast gets; 0: its usual few seconds.
	Patience time.Duration

	// Sets has the lists that filters were last tried with.
	Sets namedlist.Cache
}

// Within returns a context for a step of a forecast, which ends after the time that the step usually gets.
func (s *Stage) Within(ctx context.Context, usual time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, max(usual, s.Patience))
}

// latest returns what a function finds in the latest state.
func latest[T any](ctx context.Context, s *Stage, find func(raftstore.Reader) (T, error)) (T, error) {
	var found T
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		found, err = find(r)
		return err
	})
	return found, err
}

// Lists returns the lists that filters ask.
func (s *Stage) Lists(ctx context.Context, asks []abi.Ask) (sets list.Sets, err error) {
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		sets, err = s.Sets.Sets(r, asks)
		return err
	})
	return sets, err
}

// answeringEdges returns the connected edges that answer questions.
func (s *Stage) answeringEdges() []feed.Edge {
	return slices.DeleteFunc(s.Backend.Edges(), func(edge feed.Edge) bool { return !edge.Answers })
}

// IsForAll reports whether a promotion leaves the active version no visits to be compared with, so that nothing would
// halt the new one. Without a canary, that is so.
func (s *Stage) IsForAll(canary *statepb.Trial) bool {
	if canary == nil || canary.GetShare() == state.FullShare {
		return true
	}
	isLeftOut := func(edge feed.Edge) bool { return !slices.Contains(canary.GetEdges(), edge.ID) }
	return len(canary.GetEdges()) > 0 && !slices.ContainsFunc(s.Backend.Edges(), isLeftOut)
}
