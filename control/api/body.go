package api

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"suodi/control/api/endpoint"
	"suodi/control/lib/shape"
)

// maxAnonymousValues is how many values a body may have that is sent without a token.
const maxAnonymousValues = 1000

// limitValues refuses JSON with more values than its operation can use. The API framework decodes
// all of a body, twice, before it looks at the limits of the schema.
func limitValues(api huma.API) func(huma.Context, func(huma.Context)) {
	return func(ctx huma.Context, next func(huma.Context)) {
		op := ctx.Operation()
		if op.RequestBody == nil || op.RequestBody.Content["application/json"] == nil {
			next(ctx)
			return
		}
		r, _ := humago.Unwrap(ctx)
		body, err := readBody(ctx, r)
		if err != nil { // the framework reports it
			r.Body = io.NopCloser(failingReader{err})
			next(ctx)
			return
		}
		if op.Metadata[endpoint.HasRows] != nil {
			sent := endpoint.SplitBatch(body)
			ctx, body = huma.WithValue(ctx, endpoint.SentBatchKey{}, sent), sent.Outline
		}
		most := maxValues(api, op)
		if c := endpoint.CallerOf(ctx.Context()); c.TokenHash() == nil && c.StaffLink() == nil {
			most = maxAnonymousValues
		}
		// What is not JSON is refused by the framework before anything is decoded.
		if err := shape.CheckJSON(body, most); err != nil && json.Valid(body) {
			// An error means that the client has disconnected.
			_ = huma.WriteErr(api, ctx, http.StatusUnprocessableEntity, "the request "+err.Error())
			return
		}
		r, _ = humago.Unwrap(ctx) // a context with another value has its own copy of the request
		r.Body = io.NopCloser(bytes.NewReader(body))
		next(ctx)
	}
}

// readBody reads the body of a request within the limits of its operation.
func readBody(ctx huma.Context, r *http.Request) ([]byte, error) {
	op := ctx.Operation()
	// Only bodies that are not read from a connection have no deadlines; those cannot stall.
	_ = ctx.SetReadDeadline(time.Now().Add(op.BodyReadTimeout))
	body, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, op.MaxBodyBytes))
	if err == nil {
		_ = ctx.SetReadDeadline(time.Time{})
	}
	return body, err
}

// failingReader repeats the error of another reader.
type failingReader struct{ err error }

func (r failingReader) Read([]byte) (int, error) { return 0, r.err }

// maxValues returns how many values the body of an operation may have: those of one thing, and the
// items of the lists that its schema allows at the top.
func maxValues(api huma.API, op *huma.Operation) int {
	schema := op.RequestBody.Content["application/json"].Schema
	if schema.Ref != "" {
		schema = api.OpenAPI().Components.Schemas.SchemaFromRef(schema.Ref)
	}
	most := shape.MaxValues
	for _, property := range schema.Properties {
		if property.MaxItems != nil {
			most += *property.MaxItems
		}
	}
	return most
}

// nameLimit replaces the detail for a body that is too large, if the operation has its own.
func nameLimit(ctx huma.Context, _ string, v any) (any, error) {
	model, ok := v.(*huma.ErrorModel)
	detail, _ := ctx.Operation().Metadata[endpoint.TooLargeDetail].(string)
	if !ok || model.Status != http.StatusRequestEntityTooLarge || detail == "" {
		return v, nil
	}
	return endpoint.Problem(model.Status, detail), nil
}
