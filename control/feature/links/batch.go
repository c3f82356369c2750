package links

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"strconv"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/validation"

	"suodi/control/api/endpoint"
	"suodi/control/lib/shape"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

const (

	// maxDetailedRows is how many failed rows list all their problems; later ones list the first.
	maxDetailedRows = 100
	// A batch is split into Raft entries by the size of its rows as sent, so that a retry is
	// split in the same places. Rows may triple in size when they are normalized and still fit
	// into an entry.
	maxEntryText = 128 << 10 // bytes of rows
	maxEntryRows = 1000
)

// BatchRow is a link of a batch. A row that cannot be decoded fails alone, not the whole batch.
type BatchRow struct {
	NewLink
	size int    // bytes as sent
	raw  []byte // the row as sent, if it has a template
	Err  error
}

// UnmarshalJSON decodes a row and stores the error in it.
func (r *BatchRow) UnmarshalJSON(data []byte) error {
	r.size = len(data)
	r.Err = shape.CheckJSON(data, shape.MaxValues)
	if r.Err != nil {
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if r.Err = decoder.Decode(&r.NewLink); r.Err == nil {
		r.Err = exactFields(data)
	}
	if r.Template != "" {
		r.raw = bytes.Clone(data)
		r.size += catalog.MaxTemplate / 16 // templates seldom add more than a few hundred bytes
	}
	r.size += len(r.Filters) * link.MaxParams // defaults may add as much
	return nil
}

// unknownFieldError names a field that links do not have.
type unknownFieldError string

func (e unknownFieldError) Error() string { return string(e) + " is not a field of a link" }

// rowSchema is the schema of the body of POST /v1/links, and the registry of its types.
var rowSchema = sync.OnceValues(func() (huma.Registry, *huma.Schema) {
	registry := huma.NewMapRegistry("#/components/schemas/", huma.DefaultSchemaNamer)
	return registry, huma.SchemaFromType(registry, reflect.TypeFor[NewLink]())
})

// exactFields refuses field names that differ in case, which encoding/json accepts: two of them
// could set the same field.
func exactFields(data []byte) error {
	var row any
	if err := json.Unmarshal(data, &row); err != nil {
		return err
	}
	registry, schema := rowSchema()
	at, found := huma.NewPathBuffer(nil, 0), &huma.ValidateResult{}
	huma.Validate(registry, schema, at, huma.ModeWriteToServer, row, found)
	for _, err := range found.Errors {
		if detail := (*huma.ErrorDetail)(nil); errors.As(err, &detail) && detail.Message == validation.MsgUnexpectedProperty {
			return unknownFieldError(detail.Location)
		}
	}
	return nil
}

// Schema declares a row as just an object: its fields are checked row by row.
func (BatchRow) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Description: "A link as in the body of POST /v1/links."}
}

type batchInput struct {
	endpoint.WriteInput
	Body struct {
		Links []BatchRow `json:"links" minItems:"1" maxItems:"10000" doc:"Links to create."`
	}
}

// batchResult is the result of one row.
type batchResult struct {
	Row     int              `json:"row" doc:"Index of the row, from 0."`
	Status  int              `json:"status" doc:"201 if the link was created, 200 if an existing link was found, otherwise the status of the problem."`
	Link    *LinkBody        `json:"link,omitempty"`
	Problem *huma.ErrorModel `json:"problem,omitempty"`
}

// batchBody is the result of a batch.
type batchBody struct {
	Created int           `json:"created" doc:"Number of links created."`
	Failed  int           `json:"failed" doc:"Number of rows that failed."`
	Results []batchResult `json:"results" doc:"One per row, in order."`
}

func (s *Service) registerBatches(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-links", "POST /v1/links/batch", "links",
		"Create up to 10,000 links; rows fail independently",
	)
	create.MaxBodyBytes = endpoint.MaxBatchBody
	create.BodyReadTimeout = time.Minute
	create.Metadata = map[string]any{endpoint.HasRows: true}
	endpoint.Register(to, create, s.createLinks)
}

func (s *Service) createLinks(ctx context.Context, in *batchInput) (*endpoint.Output[batchBody], error) {
	d, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	sent := ctx.Value(endpoint.SentBatchKey{}).(*endpoint.SentBatch)
	b := &batch{
		Service: s, catalog: d, sent: sent.Rows, rows: in.Body.Links, results: make([]batchResult, len(in.Body.Links)),
		request: endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/links/batch", string(sent.Body)),
	}
	if err := b.run(ctx); err != nil {
		return nil, err
	}
	body := batchBody{Results: b.results}
	for i, result := range b.results {
		switch {
		case result.Problem != nil:
			body.Results[i].Problem = endpoint.ModelToReader(ctx, result.Problem)
			body.Failed++
		case result.Status == http.StatusCreated:
			body.Created++
		}
	}
	w := s.Finish(ctx, b.request, b.revision)
	w.ETag = "" // there is none for several links
	return endpoint.Answer(w, body), nil
}

// batch is a batch in progress.
type batch struct {
	*Service
	catalog  *catalog.Checker
	request  *endpoint.Request
	sent     []json.RawMessage // the rows as sent; nil: they are decoded already
	rows     []BatchRow        // only those of the current entry are decoded
	failed   int               // rows so far
	results  []batchResult
	revision link.Revision // of the last change
}

func (b *batch) run(ctx context.Context) error {
	for from, n := 0, 0; from < len(b.rows); n++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		to := b.endOfEntry(from)
		if err := b.send(ctx, n, from, to); err != nil {
			return err
		}
		clear(b.rows[from:to])
		from = to
	}
	return nil
}

// endOfEntry decodes the rows that share an entry with one, and returns the index after the last.
func (b *batch) endOfEntry(from int) int {
	size := 0
	for to := from; to < len(b.rows); to++ {
		if to-from == maxEntryRows {
			return to
		}
		if b.sent != nil && b.sent[to] != nil {
			b.rows[to] = BatchRow{}
			_ = b.rows[to].UnmarshalJSON(b.sent[to]) // keeps its error
			b.sent[to] = nil
		}
		size += b.rows[to].size
		if to > from && size > maxEntryText {
			return to
		}
	}
	return len(b.rows)
}

// RowProblem returns the problem for a row that could not be decoded.
func RowProblem(err error) *huma.ErrorModel {
	var wrong *json.UnmarshalTypeError
	if errors.As(err, &wrong) && wrong.Field == "" {
		return endpoint.Problem(http.StatusUnprocessableEntity, "the row must be an object; its type is "+wrong.Value)
	}
	if misspelled := unknownFieldError(""); errors.As(err, &misspelled) {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, endpoint.ShortenedLocation(string(misspelled)), "", "is not a field of a link")
	}
	if field := (*link.FieldError)(nil); errors.As(catalog.DecodeError(err), &field) {
		return endpoint.FromError(field)
	}
	return endpoint.Problem(http.StatusUnprocessableEntity, "the row is not a link: "+err.Error())
}

// check returns the row's link, or what is wrong with the row.
func (b *batch) check(ctx context.Context, i int) (*link.Link, error) {
	row := &b.rows[i]
	if row.Err != nil {
		return nil, RowProblem(row.Err)
	}
	if err := row.findable(); err != nil {
		return nil, err
	}
	fields, err := b.Fill(ctx, row.NewLink, row.raw)
	if err != nil {
		return nil, err
	}
	if row.NewLink = fields; fields.FindOrCreate {
		row.SteadyTimes(time.Now())
	}
	l, err := b.catalog.NewLink(ctx, &row.LinkFields)
	if err != nil {
		return nil, err
	}
	return l, b.catalog.Normalize(l, &link.Link{})
}

func (b *batch) fail(i int, err error) {
	b.failed++
	model := endpoint.FromError(err)
	var problems link.Problems
	if b.failed > maxDetailedRows && errors.As(err, &problems) {
		model = endpoint.FirstProblems(problems, 1)
	}
	b.results[i] = batchResult{Row: i, Status: model.Status, Problem: model}
}

// send creates the links of some rows with the batch's n-th command, and records their
// results.
func (b *batch) send(ctx context.Context, n, from, to int) error {
	result, err := b.ProposeFor(ctx, b.request, n, func() (ops []*statepb.Operation, err error) {
		for i := from; i < to; i++ {
			l, err := b.check(ctx, i)
			if err != nil {
				b.fail(i, err)
				continue
			}
			op := CreateOperation(l, b.rows[i].FindOrCreate, i)
			if b.rows[i].Slug == "" {
				if err := b.catalog.AddSpareSlugs(op.GetCreateLink()); err != nil {
					return nil, err
				}
			}
			ops = append(ops, op)
		}
		return ops, nil
	})
	if err != nil {
		return err
	}
	for _, out := range result.GetOutcomes() {
		b.setResult(ctx, int(out.GetRow()), out)
	}
	for i := from; i < to; i++ { // in the cached result of a retried batch, rows that failed have no outcome
		if b.results[i].Status != 0 {
			continue
		}
		_, err := b.check(ctx, i)
		if err == nil {
			err = endpoint.Problem(http.StatusConflict, "the row was rejected when the batch was first sent; send it again without this Idempotency-Key")
		}
		b.fail(i, err)
	}
	return nil
}

// setResult sets the result of a row.
func (b *batch) setResult(ctx context.Context, i int, out *statepb.Outcome) {
	if endpoint.SlugTaken(out) && b.rows[i].Slug == "" {
		// A generated slug was taken, which is rare: create this row on its own.
		row := strconv.Itoa(i)
		retry := endpoint.NewRequest(b.request.WriteInput, 0, string(b.request.Digest[:]), row)
		if retry.IdempotencyKey != "" {
			retry.IdempotencyKey += "\x00row " + row
		}
		var err error
		if out, err = b.create(ctx, retry, b.catalog, &b.rows[i].NewLink); err != nil {
			b.fail(i, err)
			return
		}
	}
	if err := endpoint.RefusedLink(out, b.rows[i].Aliases); err != nil {
		b.fail(i, err)
		return
	}
	revision := feed.ToRevision(out.GetRevision())
	if revision.Compare(b.revision) > 0 {
		b.revision = revision
	}
	body := ShowLink(b.catalog.View, state.ToLink(out.GetLink(), revision))
	body.named(endpoint.CallerOf(ctx))
	b.results[i] = batchResult{Row: i, Status: http.StatusCreated, Link: &body}
	if out.GetFound() {
		b.results[i].Status = http.StatusOK
	}
}
