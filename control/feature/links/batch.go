package links

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links/newlink"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// maxDetailedRows is how many failed rows list all their problems; later ones list the first.
const maxDetailedRows = 100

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
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	sent := ctx.Value(endpoint.SentBatchKey{}).(*endpoint.SentBatch)
	b := &batch{
		service: s,
		checker: checker,
		request: endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/links/batch", string(sent.Body)),
		sent:    sent.Rows,
		rows:    in.Body.Links,
		results: make([]batchResult, len(in.Body.Links)),
	}
	if err := b.run(ctx); err != nil {
		return nil, err
	}
	body := showBatch(ctx, b.results)
	result := s.Finish(ctx, b.request, b.revision)
	result.ETag = "" // There is none for several links.
	return endpoint.Answer(result, body), nil
}

// showBatch counts the results, and translates their problems.
func showBatch(ctx context.Context, results []batchResult) batchBody {
	body := batchBody{Results: results}
	for i, result := range results {
		switch {
		case result.Problem != nil:
			body.Results[i].Problem = endpoint.ModelToReader(ctx, result.Problem)
			body.Failed++
		case result.Status == http.StatusCreated:
			body.Created++
		}
	}
	return body
}

// batch is a batch in progress.
type batch struct {
	service *Service
	checker *catalog.Checker
	request *endpoint.Request

	sent     []json.RawMessage // the rows as sent; nil: they are decoded already
	rows     []BatchRow        // only those of the current command are decoded
	results  []batchResult
	failures int           // of rows so far
	revision link.Revision // of the last change
}

func (b *batch) run(ctx context.Context) error {
	command := 0
	for from, to := range newlink.Cut(len(b.rows), b.decodeRow) {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := b.send(ctx, command, from, to); err != nil {
			return err
		}
		clear(b.rows[from:to])
		command++
	}
	return nil
}

// decodeRow decodes a row unless that has been done, and returns its size.
func (b *batch) decodeRow(i int) int {
	if b.sent != nil && b.sent[i] != nil {
		b.rows[i] = BatchRow{}
		_ = b.rows[i].UnmarshalJSON(b.sent[i]) // The row keeps its error.
		b.sent[i] = nil
	}
	return b.rows[i].size
}

// send creates the links of some rows with one of the batch's commands, and records their results.
func (b *batch) send(ctx context.Context, command, from, to int) error {
	build := func() ([]*statepb.Operation, error) { return b.operations(ctx, from, to) }
	result, err := b.service.ProposeFor(ctx, b.request, command, build)
	if err != nil {
		return err
	}
	for _, outcome := range result.GetOutcomes() {
		row := int(outcome.GetRow())
		if err := b.record(ctx, row, outcome); err != nil {
			b.fail(row, err)
		}
	}
	for i := from; i < to; i++ {
		if hasResult := b.results[i].Status != 0; !hasResult {
			b.fail(i, b.earlierRefusal(ctx, i))
		}
	}
	return nil
}

// operations returns those that create the valid ones of some rows. The others fail.
func (b *batch) operations(ctx context.Context, from, to int) ([]*statepb.Operation, error) {
	var ops []*statepb.Operation
	for i := from; i < to; i++ {
		l, err := b.check(ctx, i)
		if err != nil {
			b.fail(i, err)
			continue
		}
		op, err := b.rows[i].operation(b.checker.View, l, i)
		if err != nil {
			return nil, err
		}
		ops = append(ops, op)
	}
	return ops, nil
}

// check completes a row, and returns its link or what is wrong with it.
func (b *batch) check(ctx context.Context, i int) (*link.Link, error) {
	row := &b.rows[i]
	if row.Err != nil {
		return nil, RowProblem(row.Err)
	}
	fields, err := b.service.prepare(ctx, row.NewLink, row.raw)
	if err != nil {
		return nil, err
	}
	row.NewLink = fields
	return newlink.Check(ctx, b.checker, &row.LinkFields)
}

// earlierRefusal returns why a row has no outcome in the cached result of a retried batch.
func (b *batch) earlierRefusal(ctx context.Context, i int) error {
	if _, err := b.check(ctx, i); err != nil {
		return err
	}
	return endpoint.Problem(http.StatusConflict,
		"the row was rejected when the batch was first sent; send it again without this Idempotency-Key")
}

// record sets the result of a row whose link was created or found, and otherwise returns why it was not.
func (b *batch) record(ctx context.Context, i int, outcome *statepb.Outcome) (err error) {
	if b.rows[i].needsAnotherSlug(outcome) {
		outcome, err = b.createAlone(ctx, i)
		if err != nil {
			return err
		}
	}
	if err := endpoint.RefusedLink(outcome, b.rows[i].Aliases); err != nil {
		return err
	}
	body := showOutcome(b.checker.View, outcome)
	body.nameCreator(endpoint.CallerOf(ctx))
	if body.Revision.Compare(b.revision) > 0 {
		b.revision = body.Revision
	}
	b.results[i] = batchResult{Row: i, Status: http.StatusCreated, Link: &body}
	if outcome.GetFound() {
		b.results[i].Status = http.StatusOK
	}
	return nil
}

// createAlone creates a row with commands of its own. It is rarely needed.
func (b *batch) createAlone(ctx context.Context, i int) (*statepb.Outcome, error) {
	row := strconv.Itoa(i)
	retry := endpoint.NewRequest(b.request.WriteInput, 0, string(b.request.Digest[:]), row)
	if retry.IdempotencyKey != "" {
		retry.IdempotencyKey += "\x00row " + row
	}
	return b.service.createWith(ctx, retry, b.checker, &b.rows[i].NewLink)
}

func (b *batch) fail(i int, err error) {
	b.failures++
	problem := endpoint.FromError(err)
	if problems, ok := errors.AsType[link.Problems](err); ok && b.failures > maxDetailedRows {
		problem = endpoint.FirstProblems(problems, 1)
	}
	b.results[i] = batchResult{Row: i, Status: problem.Status, Problem: problem}
}
