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

// ProposeFor proposes the operations that build returns, if any, for a request. A request may need several commands or
// tries; each has a number n, which keeps their idempotency keys apart. A request that a client repeats gets the result
// of the first without a call of build, because what was valid then may be invalid by now.
func (s *Core) ProposeFor(ctx context.Context, r *Request, n int, build BuildFunc) (*statepb.Result, error) {
	id := r.Idempotency(ctx, n)
	if r.CheckedAgainst != nil {
		return s.proposeOptimistically(ctx, r, id, build)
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

// ProposeUpdate is ProposeFor for changing something that build reads first, and returns the first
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

// proposeOptimistically is ProposeFor for a request that was checked against this node's catalog, its cached copy of
// domains, platforms, filters and block lists, without asking the leader first. The state looks up the idempotency key
// when it applies the command. If the catalog may be stale, this proposes nothing and fails with peer.ErrStaleCatalog:
// the handler then checks the request against the latest state, and proposes again without CheckedAgainst.
func (s *Core) proposeOptimistically(
	ctx context.Context, r *Request, id *statepb.Idempotency, build BuildFunc,
) (*statepb.Result, error) {
	operations, err := build()
	if err != nil {
		return nil, peer.ErrStaleCatalog // it may be valid on the leader, or have been on the first attempt
	}
	result, err := s.Backend.ProposeOn(ctx, r.CheckedAgainst, r.command(ctx, id, operations))
	if err == nil && result.GetOutcomes()[0].GetRefusal() == statepb.Refusal_REFUSAL_KEY_REUSED {
		return s.CachedResult(ctx, r, id)
	}
	return result, err
}

func (r *Request) command(
	ctx context.Context, id *statepb.Idempotency, operations []*statepb.Operation,
) *statepb.Command {
	declaration := r.Owner // It owns what the command creates: see WriteInput.
	return &statepb.Command{Actor: Actor(ctx), Owner: declaration, Idempotency: id, Operations: operations}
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
		if err == nil && isOfAnotherRequest(result) {
			// An earlier release may have stored the same request with another digest.
			asBefore := &statepb.Idempotency{Key: id.GetKey(), Request: r.legacyDigest[:]}
			result, err = state.CachedResult(from, asBefore, now)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	CallerOf(ctx).noteRecorded(result != nil)
	if isOfAnotherRequest(result) {
		return nil, &state.RefusedError{Refusal: statepb.Refusal_REFUSAL_KEY_REUSED}
	}
	if result != nil {
		// The first attempt has made the change, so an error from here on must not say that nothing was changed.
		CallerOf(ctx).noteChange()
	}
	return result, nil
}

// isOfAnotherRequest reports whether the state has found an idempotency key with another digest. It says so by a result
// without outcomes.
func isOfAnotherRequest(cached *statepb.Result) bool {
	return cached != nil && len(cached.GetOutcomes()) == 0
}

// Change proposes one operation, and waits for edges if the request asks for it.
func (s *Core) Change(ctx context.Context, r *Request, op *statepb.Operation) (*statepb.Outcome, ChangeResult, error) {
	build := func() ([]*statepb.Operation, error) { return []*statepb.Operation{op}, nil }
	result, err := s.ProposeFor(ctx, r, r.FirstCommand, build)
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
	// No link has the revision zero, so this update is always refused.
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
