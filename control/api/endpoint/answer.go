package endpoint

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// ChangeResult has the headers that every response to a change has.
type ChangeResult struct {
	Status int
	ETag   string `header:"ETag"`
	Behind string `header:"Suodi-Edges-Behind" doc:"With 202: comma-separated ids of the edges that did not receive the change in time."`
}

// Output is a response with a body. It repeats the fields of ChangeResult because the
// API framework looks for them at the top level.
type Output[B any] struct {
	Status int
	ETag   string `header:"ETag"`
	Behind string `header:"Suodi-Edges-Behind" doc:"With 202: comma-separated ids of the edges that did not receive the change in time."`
	Body   B
}

// Answer returns the response with a body.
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
	location := "/v1/" + strings.Join(path, "/")
	return &Created[B]{Status: w.Status, Location: location, ETag: w.ETag, Behind: w.Behind, Body: body}
}

// Found returns the status and ETag for a resource that was read.
func Found(revision link.Revision) ChangeResult {
	return ChangeResult{Status: http.StatusOK, ETag: ETag(revision)}
}

// ETag returns the ETag of something that was last changed at a revision.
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
