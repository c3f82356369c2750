package endpoint

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/cluster/peer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// BuildFunc checks a request against the state as it is now, and returns the operations that it asks for.
type BuildFunc = func() ([]*statepb.Operation, error)

// ProposeFor proposes the operations that build returns, if any, as the request's n-th command. A
// retried request gets the result of the first without calling build, because what was valid
// then may be invalid by now.
func (s *Core) ProposeFor(ctx context.Context, r *Request, n int, build BuildFunc) (*statepb.Result, error) {
	id := r.Idempotency(ctx, n)
	if r.Catalog != nil {
		return s.proposeOn(ctx, r, id, build)
	}
	if cached, err := s.CachedResult(ctx, r, id); cached != nil || err != nil {
		return cached, err
	}
	operations, err := build()
	if err != nil || len(operations) == 0 {
		return &statepb.Result{}, err
	}
	return s.Backend.Propose(ctx, r.command(ctx, id, operations))
}

// UpdateTries is how often a change without If-Match is retried when what it changes has changed in
// between.
const UpdateTries = 5

// ProposeUpdate is propose for changing something that build reads first, and returns the first
// operation's outcome. It tries again when that has changed in between, unless the request wants a
// certain revision.
func (s *Core) ProposeUpdate(
	ctx context.Context, r *Request, want *feedpb.Revision, build BuildFunc,
) (*statepb.Outcome, error) {
	for try := 0; ; try++ {
		result, err := s.ProposeFor(ctx, r, try, build)
		if err != nil {
			return nil, err
		}
		out := result.GetOutcomes()[0]
		if out.GetRefusal() != statepb.Refusal_REFUSAL_CHANGED || want != nil || try == UpdateTries {
			return out, nil
		}
	}
}

// proposeOn is propose for a request that was checked against this node's catalog without asking
// the leader first. The idempotency cache is checked when the command is applied. It fails with
// peer.ErrStaleCatalog, and proposes nothing, when the catalog may be stale.
func (s *Core) proposeOn(
	ctx context.Context, r *Request, id *statepb.Idempotency, build BuildFunc,
) (*statepb.Result, error) {
	operations, err := build()
	if err != nil {
		return nil, peer.ErrStaleCatalog // it may be valid on the leader, or have been on the first attempt
	}
	result, err := s.Backend.ProposeOn(ctx, r.Catalog, r.command(ctx, id, operations))
	if err == nil && result.GetOutcomes()[0].GetRefusal() == statepb.Refusal_REFUSAL_KEY_REUSED {
		return s.CachedResult(ctx, r, id)
	}
	return result, err
}

func (r *Request) command(
	ctx context.Context, id *statepb.Idempotency, operations []*statepb.Operation,
) *statepb.Command {
	return &statepb.Command{Actor: Actor(ctx), Owner: r.Owner, Idempotency: id, Operations: operations}
}

// CachedResult returns the result of an earlier request with this idempotency key, also of one that came
// before the cluster was upgraded; nil: there was none.
func (s *Core) CachedResult(
	ctx context.Context, r *Request, id *statepb.Idempotency,
) (result *statepb.Result, err error) {
	if id == nil {
		return nil, nil // without a key nothing is cached
	}
	err = s.Backend.ReadLatest(ctx, func(from raftstore.Reader) (err error) {
		now := time.Now().UnixNano()
		result, err = state.CachedResult(from, id, now)
		if err == nil && result != nil && len(result.GetOutcomes()) == 0 {
			result, err = state.CachedResult(from, &statepb.Idempotency{Key: id.GetKey(), Request: r.raw[:]}, now)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if result != nil && len(result.GetOutcomes()) == 0 {
		return nil, &state.RefusedError{Refusal: statepb.Refusal_REFUSAL_KEY_REUSED}
	}
	if result != nil {
		CallerOf(ctx).noteChange()
	}
	return result, nil
}

// Change proposes one operation, and waits for edges if the request asks for it.
func (s *Core) Change(ctx context.Context, r *Request, op *statepb.Operation) (*statepb.Outcome, ChangeResult, error) {
	build := func() ([]*statepb.Operation, error) { return []*statepb.Operation{op}, nil }
	result, err := s.ProposeFor(ctx, r, r.First, build)
	if err != nil {
		return nil, ChangeResult{}, err
	}
	out := result.GetOutcomes()[0]
	if err := state.Refused(out); err != nil {
		return out, ChangeResult{}, err
	}
	return out, s.Finish(ctx, r, feed.ToRevision(out.GetRevision())), nil
}

// Finish waits for edges if the request asks for it, and returns the headers of the response.
func (s *Core) Finish(ctx context.Context, r *Request, revision link.Revision) ChangeResult {
	w := ChangeResult{Status: r.Status, ETag: ETag(revision)}
	if r.Wait == "" {
		return w
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(r.WaitTimeout)*time.Second)
	defer cancel()
	if behind := s.Backend.WaitEdges(ctx, revision); len(behind) > 0 {
		w.Status, w.Behind = http.StatusAccepted, strings.Join(behind, ",")
	}
	return w
}

// FenceEarlierAttempt stores the result that the link does not exist under the request's idempotency
// key, by an operation that changes nothing. Otherwise an earlier attempt that is still in flight
// could change a link that is created after this response.
func (r *Request) FenceEarlierAttempt(key link.Key, err error) ([]*statepb.Operation, error) {
	if p, ok := errors.AsType[*huma.ErrorModel](err); !ok || p.Status != http.StatusNotFound || r.IdempotencyKey == "" {
		return nil, err
	}
	return []*statepb.Operation{{Operation: &statepb.Operation_UpdateLink{UpdateLink: &statepb.UpdateLink{
		Link: &statepb.Link{Domain: string(key.Domain), Slug: string(key.Slug)}, Expected: &feedpb.Revision{},
	}}}}, nil
}

// ChangeWithoutBody is Change for a request whose answer shows nothing, and therefore has no ETag.
func (s *Core) ChangeWithoutBody(ctx context.Context, r *Request, op *statepb.Operation) (*ChangeResult, error) {
	_, w, err := s.Change(ctx, r, op)
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return &w, nil
}
