package feed

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/feed/feedpb"
)

// MaxClaims is the maximum number of claims, or rests, per message.
const MaxClaims = 256

const (
	// maxLeasing is how many requests of one edge are processed at a time; a
	// relay sends those of many edges.
	maxLeasing      = 16
	maxLeasingRelay = 512
	// leaseTimeout bounds the processing of a request.
	leaseTimeout = 5 * time.Second
)

// ErrNoLeases says that no upstream is granting leases at the moment.
var ErrNoLeases = errors.New("no upstream is granting leases at the moment")

// Leaser leases visits of links that count them. Its methods must be safe for
// concurrent use.
type Leaser interface {
	// Lease grants an edge leases, one for each claim in the same order, or
	// extends existing ones.
	Lease(ctx context.Context, edge string, claims []*feedpb.LeaseClaim) ([]*feedpb.Lease, error)
	// Return takes back unused visits of an edge.
	Return(ctx context.Context, edge string, rests []*feedpb.LeaseRest) error
}

// requester returns the edge that a request is from: the subscriber itself, or
// one behind it.
func requester(sub *subscriber, named string) (string, error) {
	switch {
	case named == "":
		return sub.edge.ID, nil
	case !sub.hello.GetRelay() || len(named) > 128:
		return "", status.Error(codes.InvalidArgument, "edge: only a relay may request leases for another edge, with an id of at most 128 bytes")
	}
	return named, nil
}

// lease processes a request in the background.
func (s *Server) lease(ctx context.Context, sub *subscriber, request *feedpb.LeaseRequest) error {
	edge, err := requester(sub, request.GetEdge())
	if err != nil {
		return err
	}
	if len(request.GetClaims()) > MaxClaims {
		return status.Errorf(codes.InvalidArgument, "lease: claims: there can be at most %d", MaxClaims)
	}
	s.answerLease(ctx, sub, request.GetId(), func(ctx context.Context, grant *feedpb.LeaseGrant) (err error) {
		grant.Leases, err = s.config.Leaser.Lease(ctx, edge, request.GetClaims())
		return err
	})
	return nil
}

// returnLeases takes back unused visits of an edge in the background, even if the
// edge disconnects.
func (s *Server) returnLeases(ctx context.Context, sub *subscriber, report *feedpb.LeaseReport) error {
	edge, err := requester(sub, report.GetEdge())
	if err != nil {
		return err
	}
	if len(report.GetRests()) > MaxClaims {
		return status.Errorf(codes.InvalidArgument, "lease: rests: there can be at most %d", MaxClaims)
	}
	s.answerLease(context.WithoutCancel(ctx), sub, report.GetId(), func(ctx context.Context, _ *feedpb.LeaseGrant) error {
		return s.config.Leaser.Return(ctx, edge, report.GetRests())
	})
	return nil
}

// answerLease calls do in the background, unless too many requests are running, and
// sends the answer.
func (s *Server) answerLease(ctx context.Context, sub *subscriber, id uint64, do func(context.Context, *feedpb.LeaseGrant) error) {
	answer := func(grant *feedpb.LeaseGrant) *feedpb.ControlMessage {
		return &feedpb.ControlMessage{Message: &feedpb.ControlMessage_LeaseGrant{LeaseGrant: grant}}
	}
	if s.config.Leaser == nil {
		sub.leasing.refuse(answer(&feedpb.LeaseGrant{Id: id, Error: ErrNoLeases.Error()}))
		return
	}
	begun := sub.leasing.run(func() *feedpb.ControlMessage {
		ctx, cancel := context.WithTimeout(ctx, leaseTimeout)
		defer cancel()
		grant := &feedpb.LeaseGrant{Id: id}
		if err := do(ctx, grant); err != nil {
			grant.Leases, grant.Error = nil, err.Error()
		}
		return answer(grant)
	})
	if !begun {
		sub.leasing.refuse(answer(&feedpb.LeaseGrant{Id: id, Error: "too many requests for leases at once"}))
	}
}

// Leases is a Leaser that sends requests to the upstream that an edge follows:
// its own and, on a relay, those of the edges behind it. The zero value has no
// upstream until it is passed to Follow.
type Leases struct {
	upstream calls[*feedpb.LeaseGrant]
	epoch    atomic.Uint32
}

// Epoch returns the last known epoch of the cluster that grants the leases; 0:
// unknown.
func (l *Leases) Epoch() uint32 { return l.epoch.Load() }

// Available reports whether the upstream grants leases.
func (l *Leases) Available() bool { return l.upstream.available() }

// ask sends the message that encode returns for an ID, and returns its answer. A grant that
// arrives after the caller gave up counts as spent.
func (l *Leases) ask(ctx context.Context, encode func(id uint64) *feedpb.EdgeMessage) (*feedpb.LeaseGrant, error) {
	grant, err := l.upstream.call(ctx, encode)
	switch {
	case errors.Is(err, errNoUpstream):
		return nil, fmt.Errorf("%w: %w", ErrNoLeases, err)
	case err != nil:
		return nil, err
	case grant.GetError() != "":
		return nil, errors.New("leases: " + grant.GetError())
	}
	return grant, nil
}

// Lease asks for leases; edge is empty for the edge's own.
func (l *Leases) Lease(ctx context.Context, edge string, claims []*feedpb.LeaseClaim) ([]*feedpb.Lease, error) {
	grant, err := l.ask(ctx, func(id uint64) *feedpb.EdgeMessage {
		return &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_LeaseRequest{LeaseRequest: &feedpb.LeaseRequest{Id: id, Claims: claims, Edge: edge}}}
	})
	if err != nil {
		return nil, err
	}
	if len(grant.GetLeases()) != len(claims) {
		return nil, fmt.Errorf("leases: %d responses for %d claims", len(grant.GetLeases()), len(claims))
	}
	return grant.GetLeases(), nil
}

// Return returns unused visits; edge is empty for the edge's own.
func (l *Leases) Return(ctx context.Context, edge string, rests []*feedpb.LeaseRest) error {
	_, err := l.ask(ctx, func(id uint64) *feedpb.EdgeMessage {
		return &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_LeaseReport{LeaseReport: &feedpb.LeaseReport{Id: id, Rests: rests, Edge: edge}}}
	})
	return err
}
