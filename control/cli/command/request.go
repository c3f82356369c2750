package command

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"

	"suodi/control/client"
)

// Ask connects, makes one request and explains any error.
func Ask[Request, Answer any](
	ctx context.Context, c *Line, method func(*client.Client, context.Context, Request) (*Answer, *client.Response, error), request Request,
) (*Answer, *client.Response, error) {
	s, err := c.Connect()
	if err != nil {
		return nil, nil, err
	}
	answer, got, err := method(s.Client, ctx, request)
	return answer, got, s.Explain(err)
}

// Get is Ask for requests without parameters.
func Get[Answer any](
	ctx context.Context, c *Line, method func(*client.Client, context.Context) (*Answer, *client.Response, error),
) (*Answer, *client.Response, error) {
	return Ask(ctx, c, func(api *client.Client, ctx context.Context, _ struct{}) (*Answer, *client.Response, error) {
		return method(api, ctx)
	}, struct{}{})
}

// Send is Ask for requests whose answer has no body.
func Send[Request any](
	ctx context.Context, c *Line, method func(*client.Client, context.Context, Request) (*client.Response, error), request Request,
) (*client.Response, error) {
	_, got, err := Ask(ctx, c, func(api *client.Client, ctx context.Context, request Request) (*struct{}, *client.Response, error) {
		got, err := method(api, ctx, request)
		return nil, got, err
	}, request)
	return got, err
}

// Do is Ask for requests with fields by name, as flags and files give them.
func (c *Line) Do(ctx context.Context, call client.Call, result any) (*client.Response, error) {
	s, err := c.Connect()
	if err != nil {
		return nil, err
	}
	got, err := s.Do(ctx, call, result)
	return got, s.Explain(err)
}

// WriteAnswer writes the API's own JSON, indented.
func (c *Line) WriteAnswer(got *client.Response) error {
	if len(got.Body) == 0 {
		return nil
	}
	var b bytes.Buffer
	if err := json.Indent(&b, bytes.TrimSpace(got.Body), "", "  "); err != nil {
		return err
	}
	b.WriteByte('\n')
	_, err := c.Stdout.Write(b.Bytes())
	return err
}

// ReadWhole reads a thing that is changed by sending it back as a whole: its fields
// without the read-only ones in shown, and its ETag.
func (s *Session) ReadWhole(ctx context.Context, path string, shown ...string) (fields map[string]any, etag string, err error) {
	fields = map[string]any{}
	got, err := s.Do(ctx, client.Call{Method: http.MethodGet, Path: path}, &fields)
	if err != nil {
		return fields, "", err
	}
	for _, field := range shown {
		delete(fields, field)
	}
	return fields, got.ETag(), nil
}

func domainPath(name string) string { return "/v1/domains/" + url.PathEscape(name) }

// ChangeDomain changes some fields of a domain, or registers it.
func (s *Session) ChangeDomain(ctx context.Context, name string, fields map[string]any, change client.Change) (*client.Domain, *client.Response, error) {
	return s.ChangeDomainUnder(ctx, Guard{}, name, fields, change)
}

// ChangeDomainUnder is ChangeDomain for a change that may decide visits.
func (s *Session) ChangeDomainUnder(
	ctx context.Context, guard Guard, name string, fields map[string]any, change client.Change,
) (*client.Domain, *client.Response, error) {
	whole, etag, err := s.ReadWhole(ctx, domainPath(name), "name", "revision")
	if err != nil && !errors.Is(err, client.ErrNotFound) {
		return nil, nil, s.Explain(err)
	}
	maps.Copy(whole, fields)
	d := &client.Domain{}
	put := client.Call{
		Method: http.MethodPut, Path: domainPath(name), Query: guard.AddTo(nil),
		Change: change, Body: whole, IfMatch: etag,
	}
	got, err := s.Do(ctx, put, d)
	return d, got, s.Explain(err)
}
