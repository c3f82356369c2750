package api

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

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

// changeResult has the headers that every response to a change has.
type changeResult struct {
	Status int
	ETag   string `header:"ETag"`
	Behind string `header:"Suodi-Edges-Behind" doc:"With 202: comma-separated ids of the edges that did not receive the change in time."`
}

// output is a response with a body. It repeats the fields of written because the
// API framework looks for them at the top level.
type output[B any] struct {
	Status int
	ETag   string `header:"ETag"`
	Behind string `header:"Suodi-Edges-Behind" doc:"With 202: comma-separated ids of the edges that did not receive the change in time."`
	Body   B
}

func answer[B any](w changeResult, body B) *output[B] {
	return &output[B]{Status: w.Status, ETag: w.ETag, Behind: w.Behind, Body: body}
}

// created is the response to a request that created something.
type created[B any] struct {
	Status   int
	Location string `header:"Location" doc:"Path of the new resource."`
	ETag     string `header:"ETag"`
	Behind   string `header:"Suodi-Edges-Behind" doc:"With 202: comma-separated ids of the edges that did not receive the change in time."`
	Body     B
}

// answerCreated returns the response for a new resource, whose path is /v1/ and the given segments.
func answerCreated[B any](w changeResult, body B, path ...string) *created[B] {
	for i, segment := range path {
		path[i] = url.PathEscape(segment)
	}
	return &created[B]{Status: w.Status, Location: "/v1/" + strings.Join(path, "/"), ETag: w.ETag, Behind: w.Behind, Body: body}
}

// found returns the status and ETag for a resource that was read.
func found(revision link.Revision) changeResult {
	return changeResult{Status: http.StatusOK, ETag: etag(revision)}
}

// request is a request for a change.
type request struct {
	WriteInput
	// digest identifies the request, apart from its idempotency key.
	digest [sha256.Size]byte
	// raw is the digest that earlier releases made: of the body as it was sent.
	raw [sha256.Size]byte
	// status is that of a successful response.
	status int
	// first is the number of the first command that change proposes for the request: a patch may need
	// several.
	first int
	// catalog is the mark of the view that the change was checked against if that may be
	// stale: the leader compares it with its own. Nil: the view was read for the request.
	catalog []byte
	// aliases are those that the changed link would have, to name the one that is taken.
	aliases []string
}

// newRequest returns a request that is identified by all parts that influence its result, such as
// method and path, If-Match and body.
func newRequest(in WriteInput, status int, parts ...string) *request {
	if in.Owner != "" {
		parts = append(parts, "for "+in.Owner)
	}
	r := &request{WriteInput: in, status: status, raw: digestOf(parts)}
	if r.digest = r.raw; in.IdempotencyKey != "" {
		sorted := make([]string, len(parts))
		for i, part := range parts {
			sorted[i] = sortedKeys(part)
		}
		r.digest = digestOf(sorted)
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
	if !strings.HasPrefix(text, "{") || len(text) > maxBatchBody {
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

// idempotency returns an idempotency key for the n-th command of a request; nil: the request has
// none.
func (r *request) idempotency(ctx context.Context, n int) *statepb.Idempotency {
	if r.IdempotencyKey == "" {
		return nil
	}
	key := sha256.Sum256(fmt.Appendf(nil, "%s\x00%s\x00%d", actor(ctx), r.IdempotencyKey, n))
	return &statepb.Idempotency{Key: key[:], Request: r.digest[:]}
}

// propose proposes the operations that build returns, if any, as the request's n-th command. A
// retried request gets the result of the first without calling build, because what was valid
// then may be invalid by now.
func (s *service) propose(ctx context.Context, r *request, n int, build func() ([]*statepb.Operation, error)) (*statepb.Result, error) {
	id := r.idempotency(ctx, n)
	if r.catalog != nil {
		return s.proposeOn(ctx, r, id, build)
	}
	if cached, err := s.cachedResult(ctx, r, id); cached != nil || err != nil {
		return cached, err
	}
	operations, err := build()
	if err != nil || len(operations) == 0 {
		return &statepb.Result{}, err
	}
	return s.backend.Propose(ctx, r.command(ctx, id, operations))
}

// updateTries is how often a change without If-Match is retried when what it changes has changed in
// between.
const updateTries = 5

// proposeUpdate is propose for changing something that build reads first, and returns the first
// operation's outcome. It tries again when that has changed in between, unless the request wants a
// certain revision.
func (s *service) proposeUpdate(ctx context.Context, r *request, want *feedpb.Revision, build func() ([]*statepb.Operation, error)) (*statepb.Outcome, error) {
	for try := 0; ; try++ {
		result, err := s.propose(ctx, r, try, build)
		if err != nil {
			return nil, err
		}
		out := result.GetOutcomes()[0]
		if out.GetRefusal() != statepb.Refusal_REFUSAL_CHANGED || want != nil || try == updateTries {
			return out, nil
		}
	}
}

// proposeOn is propose for a request that was checked against this node's catalog without asking
// the leader first. The idempotency cache is checked when the command is applied. It fails with
// peer.ErrStaleCatalog, and proposes nothing, when the catalog may be stale.
func (s *service) proposeOn(ctx context.Context, r *request, id *statepb.Idempotency, build func() ([]*statepb.Operation, error)) (*statepb.Result, error) {
	operations, err := build()
	if err != nil {
		return nil, peer.ErrStaleCatalog // it may be valid on the leader, or have been on the first attempt
	}
	result, err := s.backend.ProposeOn(ctx, r.catalog, r.command(ctx, id, operations))
	if err == nil && result.GetOutcomes()[0].GetRefusal() == statepb.Refusal_REFUSAL_KEY_REUSED {
		return s.cachedResult(ctx, r, id)
	}
	return result, err
}

func (r *request) command(ctx context.Context, id *statepb.Idempotency, operations []*statepb.Operation) *statepb.Command {
	return &statepb.Command{Actor: actor(ctx), Owner: r.Owner, Idempotency: id, Operations: operations}
}

// cachedResult returns the result of an earlier request with this idempotency key, also of one that came
// before the cluster was upgraded; nil: there was none.
func (s *service) cachedResult(ctx context.Context, r *request, id *statepb.Idempotency) (result *statepb.Result, err error) {
	if id == nil {
		return nil, nil // without a key nothing is cached
	}
	err = s.backend.ReadLatest(ctx, func(from raftstore.Reader) (err error) {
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
	if c := callerOf(ctx); result != nil && c.changed != nil {
		c.changed.Store(true)
	}
	return result, nil
}

// change proposes one operation, and waits for edges if the request asks for it.
func (s *service) change(ctx context.Context, r *request, op *statepb.Operation) (*statepb.Outcome, changeResult, error) {
	result, err := s.propose(ctx, r, r.first, func() ([]*statepb.Operation, error) { return []*statepb.Operation{op}, nil })
	if err != nil {
		return nil, changeResult{}, err
	}
	out := result.GetOutcomes()[0]
	if err := state.Refused(out); err != nil {
		return out, changeResult{}, err
	}
	return out, s.finish(ctx, r, feed.ToRevision(out.GetRevision())), nil
}

// finish waits for edges if the request asks for it, and returns the headers of the response.
func (s *service) finish(ctx context.Context, r *request, revision link.Revision) changeResult {
	w := changeResult{Status: r.status, ETag: etag(revision)}
	if r.Wait == "" {
		return w
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(r.WaitTimeout)*time.Second)
	defer cancel()
	if behind := s.backend.WaitEdges(ctx, revision); len(behind) > 0 {
		w.Status, w.Behind = http.StatusAccepted, strings.Join(behind, ",")
	}
	return w
}

func etag(r link.Revision) string { return strconv.Quote(r.String()) }

// errMissing refuses a change with If-Match: * of something that does not exist.
func errMissing(name string) error {
	return problem(http.StatusPreconditionFailed, "there is no "+name+" yet, and If-Match: * requires one; leave the header out to create it")
}

// mustExist reports whether an If-Match header requires that some version exists.
func mustExist(header string) bool { return strings.TrimSpace(header) == "*" }

// ifMatch parses an If-Match header: it returns nil for none or *, else the revision of its ETag.
func ifMatch(header string) (*feedpb.Revision, error) {
	header = strings.TrimSpace(header)
	if header == "" || header == "*" {
		return nil, nil
	}
	if text, err := strconv.Unquote(header); err == nil {
		if r, err := link.ParseRevision(text); err == nil {
			return feed.FromRevision(r), nil
		}
	}
	return nil, problem(http.StatusBadRequest, "If-Match must be an ETag that this API returned, or *")
}
