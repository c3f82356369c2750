package feed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
)

var (
	// ErrNoEdge says that no connected edge can answer, or that the requested
	// one is not connected.
	ErrNoEdge = errors.New("none of the connected edges responded")
	// ErrEdgeGone says that the edge disconnected before it responded.
	ErrEdgeGone = errors.New("the edge disconnected before it responded")
	// ErrRefused wraps the reason why an edge did not answer.
	ErrRefused = errors.New("the edge has no answer")
	// ErrBusy says that an edge has too many pending asks.
	ErrBusy = errors.New("the edge is busy with other requests")
)

// maxAsks is how many asks may be pending at one edge.
const maxAsks = 16

// Ask sends an ask to one connected edge, any if edgeID is empty, and returns its answer. It
// sets the ask's ID. Errors: ErrNoEdge, ErrEdgeGone, ErrBusy, ErrRefused with the edge's reason,
// and the context's. An ask for waiting clicks is sent to all edges.
func (s *Server) Ask(ctx context.Context, edgeID string, ask *feedpb.Ask) (*feedpb.Answer, error) {
	if ask.GetClicks() != nil {
		return s.askAll(ctx, ask), nil
	}
	sub, err := s.chooseEdge(edgeID)
	if err != nil {
		return nil, err
	}
	return sub.ask(ctx, ask)
}

// ask asks one edge.
func (sub *subscriber) ask(ctx context.Context, ask *feedpb.Ask) (*feedpb.Answer, error) {
	ask = proto.CloneOf(ask)
	answered, err := sub.asked.begin(ask)
	if err != nil {
		return nil, err
	}
	defer sub.asked.end(ask)
	select {
	case answer := <-answered:
		if reason := answer.GetError(); reason != "" {
			return nil, fmt.Errorf("%w: %s", ErrRefused, reason)
		}
		return answer, nil
	case <-sub.gone:
		return nil, ErrEdgeGone
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// chooseEdge returns an edge that answers asks: the requested one, else the
// first by ID, so that repeated asks go to the same edge.
func (s *Server) chooseEdge(edgeID string) (*subscriber, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var able []*subscriber
	for sub := range s.edges {
		if sub.edge.Answers && (edgeID == "" || sub.edge.ID == edgeID) {
			able = append(able, sub)
		}
	}
	if len(able) == 0 {
		return nil, ErrNoEdge
	}
	return slices.MinFunc(able, func(a, b *subscriber) int {
		// Of two connections of one edge, the newer one works.
		if c := strings.Compare(a.edge.ID, b.edge.ID); c != 0 {
			return c
		}
		return b.edge.ConnectedAt.Compare(a.edge.ConnectedAt)
	}), nil
}
