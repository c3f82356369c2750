package endpoint

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/sse"
)

const (
	// MaxBody is the size of a body, in bytes, for operations that set no other limit.
	MaxBody = 1 << 20
	// BodyTimeout is how long a client may take to send a body, for operations that set no other limit.
	BodyTimeout = 30 * time.Second
)

// Keys of an operation's Metadata.
const (
	// HasRows marks an operation whose body is a batch: see SplitBatch.
	HasRows = "rows"
	// TooLargeDetail is what an operation says about a body that is too large, instead of naming MaxBodyBytes.
	TooLargeDetail = "too large"
)

// Operation returns an operation of the API with its defaults. Everything else finds it by its id, such as
// "list-links". The route is a method and a path, such as "GET /v1/links"; the tag is its chapter in the documentation.
func Operation(id, route, tag, summary string) huma.Operation {
	method, path, _ := strings.Cut(route, " ")
	return huma.Operation{
		OperationID:                  id,
		Method:                       method,
		Path:                         path,
		Summary:                      summary,
		Tags:                         []string{tag},
		MaxBodyBytes:                 MaxBody,
		BodyReadTimeout:              BodyTimeout,
		RejectUnknownQueryParameters: true,
	}
}

// Operations collects the operations of one API.
type Operations struct {
	// Framework is what they are described to. It is nil if another API of the process has done that.
	Framework huma.API
	// handlers has a func(context.Context, *I) (*O, error) for each operation's id.
	handlers map[string]any
	// problems know the features' own errors.
	problems []ProblemFunc
}

// ProblemFunc returns the problem for an error of a feature's own, and nil for all others.
type ProblemFunc func(error) *huma.ErrorModel

// NewOperations returns an empty collection. With a framework, operations are also described to that.
func NewOperations(framework huma.API) *Operations {
	return &Operations{Framework: framework, handlers: map[string]any{}}
}

// Explain adds a feature's errors to those that handlers may return, in whichever operation.
func (o *Operations) Explain(problemOf ProblemFunc) {
	o.problems = append(o.problems, problemOf)
}

type operationsKey struct{}

// WithOperations returns the context of a request that these operations answer. The framework's routes are shared by
// all APIs of a process, and find their handlers through it.
func WithOperations(ctx context.Context, all *Operations) context.Context {
	return context.WithValue(ctx, operationsKey{}, all)
}

func operationsFor(ctx context.Context) *Operations { return ctx.Value(operationsKey{}).(*Operations) }

// Register registers an operation. Errors that its handler returns are converted by FromError.
func Register[I, O any](to *Operations, op huma.Operation, handle func(context.Context, *I) (*O, error)) {
	to.handlers[op.OperationID] = handle
	if to.Framework == nil {
		return
	}
	huma.Register(to.Framework, op, func(ctx context.Context, in *I) (*O, error) {
		all := operationsFor(ctx)
		handle := all.handlers[op.OperationID].(func(context.Context, *I) (*O, error))
		out, err := handle(ctx, in)
		if err == nil {
			return out, nil
		}
		model := FromError(err, all.problems...)
		var with huma.HeadersError
		if errors.As(err, &with) {
			return nil, huma.ErrorWithHeaders(model, with.GetHeaders())
		}
		return nil, model
	})
}

// RegisterEvents registers an operation that answers with server-sent events. Events has an example of each one's data,
// by its name.
func RegisterEvents(
	to *Operations, op huma.Operation, events map[string]any, stream func(context.Context, sse.Sender),
) {
	to.handlers[op.OperationID] = stream
	if to.Framework == nil {
		return
	}
	sse.Register(to.Framework, op, events, func(ctx context.Context, _ *struct{}, send sse.Sender) {
		stream := operationsFor(ctx).handlers[op.OperationID].(func(context.Context, sse.Sender))
		stream(ctx, send)
	})
}
