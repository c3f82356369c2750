package endpoint

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/cluster/peer"
	"suodi/control/lib/shape"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// WriteInput has the parameters of every change.
type WriteInput struct {
	IdempotencyKey string `header:"Idempotency-Key" maxLength:"255" doc:"Makes retries safe: for 24 hours, the same request with the same key returns the first result."`
	Wait           string `query:"wait" enum:"edges" doc:"edges: respond once every connected edge has the change, or after wait_timeout with 202 and Suodi-Edges-Behind."`
	WaitTimeout    int    `query:"wait_timeout" default:"5" minimum:"1" maximum:"60" doc:"Seconds to wait for edges."`
	// DryRun is read by the middleware.
	DryRun bool   `header:"Suodi-Dry-Run" doc:"true: check the request and change nothing. If it would be accepted, the response is 412 with the type urn:suodi:problem:dry-run."`
	Owner  string `header:"Suodi-Owner" pattern:"^[a-z0-9][a-z0-9._-]{0,62}$" doc:"Declaration that the request is for. It owns what the request creates; changing anything that it does not own fails with 409."`
}

const dryRunHeader = "Suodi-Dry-Run"

// ChangeResult has the headers that every response to a change has.
type ChangeResult struct {
	Status int
	ETag   string `header:"ETag"`
	Behind string `header:"Suodi-Edges-Behind" doc:"With 202: comma-separated ids of the edges that did not receive the change in time."`
}

// Output is a response with a body. It repeats the fields of written because the
// API framework looks for them at the top level.
type Output[B any] struct {
	Status int
	ETag   string `header:"ETag"`
	Behind string `header:"Suodi-Edges-Behind" doc:"With 202: comma-separated ids of the edges that did not receive the change in time."`
	Body   B
}

func Answer[B any](w ChangeResult, body B) *Output[B] {
	return &Output[B]{Status: w.Status, ETag: w.ETag, Behind: w.Behind, Body: body}
}

// Created is the response to a request that created something.
type Created[B any] struct {
	Status   int
	Location string `header:"Location" doc:"Path of the new resource."`
	ETag     string `header:"ETag"`
	Behind   string `header:"Suodi-Edges-Behind" doc:"With 202: comma-separated ids of the edges that did not receive the change in time."`
	Body     B
}

// AnswerCreated returns the response for a new resource, whose path is /v1/ and the given segments.
func AnswerCreated[B any](w ChangeResult, body B, path ...string) *Created[B] {
	for i, segment := range path {
		path[i] = url.PathEscape(segment)
	}
	return &Created[B]{Status: w.Status, Location: "/v1/" + strings.Join(path, "/"), ETag: w.ETag, Behind: w.Behind, Body: body}
}

// Found returns the status and ETag for a resource that was read.
func Found(revision link.Revision) ChangeResult {
	return ChangeResult{Status: http.StatusOK, ETag: ETag(revision)}
}

// Request is a request for a change.
type Request struct {
	WriteInput
	// Digest identifies the request, apart from its idempotency key.
	Digest [sha256.Size]byte
	// raw is the digest that earlier releases made: of the body as it was sent.
	raw [sha256.Size]byte
	// Status is that of a successful response.
	Status int
	// First is the number of the first command that change proposes for the request: a patch may need
	// several.
	First int
	// Catalog is the mark of the view that the change was checked against if that may be
	// stale: the leader compares it with its own. Nil: the view was read for the request.
	Catalog []byte
	// Aliases are those that the changed link would have, to name the one that is taken.
	Aliases []string
}

// NewRequest returns a request that is identified by all parts that influence its result, such as
// method and path, If-Match and body.
func NewRequest(in WriteInput, status int, parts ...string) *Request {
	if in.Owner != "" {
		parts = append(parts, "for "+in.Owner)
	}
	r := &Request{WriteInput: in, Status: status, raw: digestOf(parts)}
	if r.Digest = r.raw; in.IdempotencyKey != "" {
		sorted := make([]string, len(parts))
		for i, part := range parts {
			sorted[i] = sortedKeys(part)
		}
		r.Digest = digestOf(sorted)
	}
	return r
}

func digestOf(parts []string) (digest [sha256.Size]byte) {
	h := sha256.New()
	for _, part := range parts {
		h.Write(binary.LittleEndian.AppendUint64(nil, uint64(len(part))))
		h.Write([]byte(part))
	}
	h.Sum(digest[:0])
	return digest
}

// maxSortedValues is how many values sortedKeys decodes at once: more than any body but a batch may have.
const maxSortedValues = 3 * shape.MaxValues

// sortedKeys returns the JSON of an object with its keys in order and without spaces, and any other text as it
// is: programs may write the same request in another order when they repeat it.
func sortedKeys(text string) string {
	if !strings.HasPrefix(text, "{") || len(text) > MaxBatchBody {
		return text
	}
	if shape.CheckJSON(text, maxSortedValues) != nil { // a large batch, or a file that only looks like JSON
		return sortedRows(text)
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	object := map[string]any{}
	if decoder.Decode(&object) != nil || decoder.More() {
		return text
	}
	sorted, err := json.Marshal(object)
	if err != nil {
		return text
	}
	return string(sorted)
}

// Idempotency returns an idempotency key for the n-th command of a request; nil: the request has
// none.
func (r *Request) Idempotency(ctx context.Context, n int) *statepb.Idempotency {
	if r.IdempotencyKey == "" {
		return nil
	}
	key := sha256.Sum256(fmt.Appendf(nil, "%s\x00%s\x00%d", Actor(ctx), r.IdempotencyKey, n))
	return &statepb.Idempotency{Key: key[:], Request: r.Digest[:]}
}

// ProposeFor proposes the operations that build returns, if any, as the request's n-th command. A
// retried request gets the result of the first without calling build, because what was valid
// then may be invalid by now.
func (s *Core) ProposeFor(ctx context.Context, r *Request, n int, build func() ([]*statepb.Operation, error)) (*statepb.Result, error) {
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
func (s *Core) ProposeUpdate(ctx context.Context, r *Request, want *feedpb.Revision, build func() ([]*statepb.Operation, error)) (*statepb.Outcome, error) {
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
func (s *Core) proposeOn(ctx context.Context, r *Request, id *statepb.Idempotency, build func() ([]*statepb.Operation, error)) (*statepb.Result, error) {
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

func (r *Request) command(ctx context.Context, id *statepb.Idempotency, operations []*statepb.Operation) *statepb.Command {
	return &statepb.Command{Actor: Actor(ctx), Owner: r.Owner, Idempotency: id, Operations: operations}
}

// CachedResult returns the result of an earlier request with this idempotency key, also of one that came
// before the cluster was upgraded; nil: there was none.
func (s *Core) CachedResult(ctx context.Context, r *Request, id *statepb.Idempotency) (result *statepb.Result, err error) {
	if id == nil {
		return nil, nil // without a key nothing is cached
	}
	err = s.Backend.ReadLatest(ctx, func(from raftstore.Reader) (err error) {
		result, err = state.CachedResult(from, id, time.Now().UnixNano())
		if err == nil && result != nil && len(result.GetOutcomes()) == 0 {
			result, err = state.CachedResult(from, &statepb.Idempotency{Key: id.GetKey(), Request: r.raw[:]}, time.Now().UnixNano())
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if result != nil && len(result.GetOutcomes()) == 0 {
		return nil, &state.RefusedError{Refusal: statepb.Refusal_REFUSAL_KEY_REUSED}
	}
	if c := CallerOf(ctx); result != nil && c.changed != nil {
		c.changed.Store(true)
	}
	return result, nil
}

// Change proposes one operation, and waits for edges if the request asks for it.
func (s *Core) Change(ctx context.Context, r *Request, op *statepb.Operation) (*statepb.Outcome, ChangeResult, error) {
	result, err := s.ProposeFor(ctx, r, r.First, func() ([]*statepb.Operation, error) { return []*statepb.Operation{op}, nil })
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

func ETag(r link.Revision) string { return strconv.Quote(r.String()) }

// MissingProblem refuses a change with If-Match: * of something that does not exist.
func MissingProblem(name string) error {
	return Problem(http.StatusPreconditionFailed, "there is no "+name+" yet, and If-Match: * requires one; leave the header out to create it")
}

// MustExist reports whether an If-Match header requires that some version exists.
func MustExist(header string) bool { return strings.TrimSpace(header) == "*" }

// IfMatch parses an If-Match header: it returns nil for none or *, else the revision of its ETag.
func IfMatch(header string) (*feedpb.Revision, error) {
	header = strings.TrimSpace(header)
	if header == "" || header == "*" {
		return nil, nil
	}
	if text, err := strconv.Unquote(header); err == nil {
		if r, err := link.ParseRevision(text); err == nil {
			return feed.FromRevision(r), nil
		}
	}
	return nil, Problem(http.StatusBadRequest, "If-Match must be an ETag that this API returned, or *")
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

func (s *Core) ChangeWithoutBody(ctx context.Context, r *Request, op *statepb.Operation) (*ChangeResult, error) {
	_, w, err := s.Change(ctx, r, op)
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return &w, nil
}
