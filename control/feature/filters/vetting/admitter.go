package vetting

import (
	"context"
	"slices"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Backend is the control plane as vetting and forecasts use it.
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

// EdgeTimeout is how long an edge may take to answer a question.
const EdgeTimeout = time.Second

// Admitter checks versions of filters against the state and the connected edges.
type Admitter struct {
	Backend Backend
	// GoFilters admits modules of class go.
	GoFilters bool
	// Patience is the least time that each step of a forecast gets; 0: its usual few seconds.
	Patience time.Duration
}

// Within returns a context for a step of a forecast, which ends after the time that the step usually gets.
func (a *Admitter) Within(ctx context.Context, usual time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, max(usual, a.Patience))
}

// latest returns what a function finds in the latest state.
func latest[T any](ctx context.Context, a *Admitter, find func(raftstore.Reader) (T, error)) (T, error) {
	var found T
	err := a.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		found, err = find(r)
		return err
	})
	return found, err
}

// AnsweringEdges returns the connected edges that answer questions.
func (a *Admitter) AnsweringEdges() []feed.Edge {
	return slices.DeleteFunc(a.Backend.Edges(), func(edge feed.Edge) bool { return !edge.Answers })
}

// IsForAll reports whether a promotion leaves the active version no visits to be compared with, so that nothing would
// halt the new one. Without a canary, that is so.
func (a *Admitter) IsForAll(canary *statepb.Trial) bool {
	if canary == nil || canary.GetShare() == state.FullShare {
		return true
	}
	isLeftOut := func(edge feed.Edge) bool { return !slices.Contains(canary.GetEdges(), edge.ID) }
	return len(canary.GetEdges()) > 0 && !slices.ContainsFunc(a.Backend.Edges(), isLeftOut)
}
