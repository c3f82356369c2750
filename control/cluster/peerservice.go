package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/cluster/peer"
	"suodi/control/cluster/peer/peerpb"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/raftstore"
)

// peerService answers the other nodes.
type peerService struct{ *Node }

var (
	_ peer.Leader = (*peerService)(nil)
	_ peer.Node   = (*peerService)(nil)
)

// Propose implements peer.Leader. Commands of several nodes may share one entry.
func (s *peerService) Propose(ctx context.Context, proposals []*peerpb.Proposal) []*peerpb.Answer {
	received := make([]*proposal, len(proposals))
	for i, p := range proposals {
		received[i] = &proposal{forwarded: true, done: make(chan answer, 1)}
		received[i].Command, received[i].Touches, received[i].Alone, received[i].Directory = p.GetCommand(), p.GetTouches(), p.GetAlone(), p.GetDirectory()
		received[i].Background = p.GetBackground()
	}
	background, others := partition(received, func(one *proposal) bool { return one.Background })
	s.proposer.submit(others...)
	s.background.submit(background...)
	answers := make([]*peerpb.Answer, len(received))
	for i, one := range received {
		result, index, err := s.proposerOf(one).await(ctx, one)
		failed := err
		if out := result.GetOutcomes(); len(out) == 1 { // imports list what was refused
			failed = cmp.Or(err, state.Refused(out[0]))
		}
		if failed != nil {
			for _, from := range requestsOf(one.Command) {
				s.logger.Info("a change from another node failed", "request", from.GetRequest(), "operation", from.GetOperation(), "error", failed)
			}
		}
		if err != nil {
			answers[i] = peer.NewAnswer(err)
			continue
		}
		data, err := proto.Marshal(result)
		if err != nil {
			answers[i] = peer.NewAnswer(fmt.Errorf("%w: %w", raftstore.ErrOutcomeUnknown, err))
			continue
		}
		answers[i] = &peerpb.Answer{Result: data, Index: index}
	}
	return answers
}

// ReadIndex implements peer.Leader.
func (s *peerService) ReadIndex(ctx context.Context) (uint64, time.Time, error) {
	if err := s.store.ReadIndex(ctx); err != nil {
		return 0, time.Time{}, err
	}
	if err := s.clock.await(ctx); err != nil {
		return 0, time.Time{}, err
	}
	return s.store.Applied(), s.Now(), nil
}

// Status implements peer.Node.
func (s *peerService) Status(context.Context) *peerpb.StatusResponse { return s.status() }

// Edges implements peer.Node.
func (s *peerService) Edges() (edges [][]byte, left []string) {
	for _, e := range s.feed.Edges() {
		data, err := json.Marshal(e)
		if err != nil {
			s.logger.Error("cannot encode edge status", "edge", e.ID, "error", err)
			continue
		}
		edges = append(edges, data)
	}
	return edges, s.feed.Left()
}

// WaitEdges implements peer.Node.
func (s *peerService) WaitEdges(ctx context.Context, revision *feedpb.Revision) []string {
	ctx, cancel := s.UntilClosing(ctx)
	defer cancel()
	return s.feed.WaitEdges(ctx, feed.ToRevision(revision))
}

// Ask implements peer.Node.
func (s *peerService) Ask(ctx context.Context, edge string, ask *feedpb.Ask) (*feedpb.Answer, string, error) {
	ctx, cancel := s.UntilClosing(ctx)
	defer cancel()
	answer, err := s.feed.Ask(ctx, edge, ask)
	if errors.Is(err, feed.ErrRefused) || errors.Is(err, feed.ErrBusy) {
		return nil, err.Error(), nil
	}
	return answer, "", err
}

// UntilClosing returns a context that also ends when the node closes.
func (n *Node) UntilClosing(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(n.config.Closing, cancel)
	return ctx, func() { stop(); cancel() }
}
