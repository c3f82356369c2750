package client

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Errors of requests that the API refused: a *Problem matches the one for its status.
var (
	ErrInvalid      = errors.New("the request is invalid")               // 400 and 422
	ErrUnauthorized = errors.New("the token was rejected")               // 401
	ErrForbidden    = errors.New("the token is not allowed to do this")  // 403
	ErrNotFound     = errors.New("not found")                            // 404
	ErrConflict     = errors.New("it conflicts with an existing object") // 409
	ErrChanged      = errors.New("it was changed in the meantime")       // 412
	ErrTooMany      = errors.New("too many requests")                    // 429
	ErrUnavailable  = errors.New("the control plane is unavailable")     // 503
	// ErrDryRun: the change would be accepted, and was not made, because Change.DryRun asks for that.
	ErrDryRun = errors.New("nothing was changed")
)

// Errors of requests that the API did not answer.
var (
	ErrNotRunning      = errors.New("the control plane is not running")
	ErrLost            = errors.New("the connection was lost")
	ErrNotControlPlane = errors.New("the response is not from a control plane")
	ErrWantsTLS        = errors.New("the server expects TLS")
	// ErrAnswerTooLong: the API did what was asked, unless the status in the error's text
	// says otherwise.
	ErrAnswerTooLong = errors.New("the response is too long to read")
	// ErrOutcomeUnknown: a change may have been made or not. The error is an
	// *UnknownOutcomeError, which may wrap a *Problem.
	ErrOutcomeUnknown = errors.New("it is not known whether the change was made")
)

// outcomeUnknown is the type of problems after which a change may have been made.
const outcomeUnknown = "urn:suodi:problem:outcome-unknown"

// dryRun is the type of the answer to a valid request that was only to be checked.
const dryRun = "urn:suodi:problem:dry-run"

// NeedsConfirmation is the type of problems with a change that is made only when it is requested again with
// a confirmation.
const NeedsConfirmation = "urn:suodi:problem:needs-confirmation"

// statusErrors are the errors that problems match, by status.
var statusErrors = map[int]error{
	http.StatusBadRequest: ErrInvalid, http.StatusUnprocessableEntity: ErrInvalid, http.StatusUnauthorized: ErrUnauthorized,
	http.StatusForbidden: ErrForbidden, http.StatusNotFound: ErrNotFound, http.StatusConflict: ErrConflict,
	http.StatusPreconditionFailed: ErrChanged, http.StatusTooManyRequests: ErrTooMany, http.StatusServiceUnavailable: ErrUnavailable,
}

// Problem is the API's answer to a request that it refuses (RFC 9457).
type Problem struct {
	Type   string       `json:"type,omitempty"`
	Title  string       `json:"title,omitempty"`
	Status int          `json:"status,omitempty"` // HTTP status code
	Detail string       `json:"detail,omitempty"`
	Errors []FieldError `json:"errors,omitempty"` // one for each invalid field
}

// FieldError describes what is wrong with one field of a request.
type FieldError struct {
	Location string `json:"location,omitempty"` // as in body.url, query.limit or path.slug
	Message  string `json:"message,omitempty"`
	Value    any    `json:"value,omitempty"` // as it was sent
}

// Field returns the field's name without its part of the request: url for body.url.
func (f FieldError) Field() string {
	_, field, _ := strings.Cut(f.Location, ".")
	return field
}

// Hint returns the suggestion that follows a semicolon in the message; empty: none.
func (f FieldError) Hint() string {
	_, hint, _ := strings.Cut(f.Message, "; ")
	return hint
}

func (p *Problem) Error() string {
	if p.Detail != "" {
		return p.Detail
	}
	return p.Title
}

// Is reports whether target is the package's error for the problem's status or type.
func (p *Problem) Is(target error) bool {
	if p.Type == dryRun {
		return target == ErrDryRun
	}
	return target != nil && target == statusErrors[p.Status] || target == ErrOutcomeUnknown && p.Type == outcomeUnknown
}

// Field returns the error for a location in the request, such as body.url; nil: none.
func (p *Problem) Field(location string) *FieldError {
	for i := range p.Errors {
		if p.Errors[i].Location == location {
			return &p.Errors[i]
		}
	}
	return nil
}

// UnknownOutcomeError is a failure after which a change may have been made or not. It
// matches ErrOutcomeUnknown.
type UnknownOutcomeError struct {
	Err error
	// Refusal is the answer to a repetition, if it says nothing about the earlier try that Err is from. It is not
	// wrapped, so that nobody takes it for the outcome.
	Refusal *Problem
	// IdempotencyKey makes it safe to repeat the request; empty: check first whether the
	// change was made.
	IdempotencyKey string
}

func (e *UnknownOutcomeError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *UnknownOutcomeError) Unwrap() error { return e.Err }

// Is reports whether target is ErrOutcomeUnknown.
func (e *UnknownOutcomeError) Is(target error) bool { return target == ErrOutcomeUnknown }

// outcome returns the error of a request, given the answer and the error of its last try, and the error of an
// earlier one that may have been carried out. Only success, or a refusal that is stored under the idempotency key,
// tells what has become of that one. Any other refusal may have overtaken it, or be caused by it.
func outcome(unanswered error, got *Response, err error, key string) error {
	if unanswered == nil || err == nil || errors.Is(err, ErrAnswerTooLong) || got.isRecorded() {
		return err
	}
	refusal, isRefused := errors.AsType[*Problem](err)
	if isRefused && key != "" && refusal.isAboutContent() {
		return &UnknownOutcomeError{Err: unanswered, Refusal: refusal, IdempotencyKey: key}
	}
	return &UnknownOutcomeError{Err: err, IdempotencyKey: key}
}

// isAboutContent reports whether a request was refused for what it asks, not for who sent it or when.
func (p *Problem) isAboutContent() bool {
	switch p.Status {
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusRequestTimeout, http.StatusTooManyRequests:
		return false
	}
	return p.Status < http.StatusInternalServerError
}

// fromGateway reports whether a proxy answered because the control plane did not. With any
// of these statuses it may have passed the request on: Envoy answers 503 to a connection
// that broke.
func (r *Response) fromGateway(err error) bool {
	return errors.Is(err, ErrNotControlPlane) && r != nil && r.Status >= http.StatusBadGateway && r.Status <= http.StatusGatewayTimeout
}

// retryAfter returns the wait that the Retry-After header asks for, and whether it does.
func (r *Response) retryAfter() (wait time.Duration, found bool) {
	if r == nil {
		return 0, false
	}
	text := r.Header.Get("Retry-After")
	if at, err := http.ParseTime(text); err == nil {
		return max(0, time.Until(at)), true
	}
	seconds, err := strconv.ParseUint(text, 10, 32)
	return time.Duration(seconds) * time.Second, err == nil
}

// decode decodes the body of a successful answer into result, unless it has the accepted
// media type, and returns any other answer as an error.
func (r *Response) decode(result any, accept string) error {
	kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	switch {
	case r.Status == http.StatusBadRequest && kind == "" && bytes.Contains(r.Body, []byte("HTTP request to an HTTPS server")):
		return ErrWantsTLS // the text is that of Go's servers
	case r.Status >= http.StatusBadRequest:
		p := &Problem{}
		if !strings.HasSuffix(kind, "json") || json.Unmarshal(r.Body, p) != nil || p.Status == 0 {
			return r.notControlPlane(kind)
		}
		return p
	case accept != "" && kind == accept && r.Status >= http.StatusOK && r.Status < http.StatusMultipleChoices:
		return nil
	case r.Status < http.StatusOK || r.Status >= http.StatusMultipleChoices || len(r.Body) > 0 && !strings.HasSuffix(kind, "json"):
		return r.notControlPlane(kind)
	case result == nil || len(r.Body) == 0:
		return nil
	}
	if err := json.Unmarshal(r.Body, result); err != nil {
		return fmt.Errorf("%w: %w", ErrNotControlPlane, err)
	}
	return nil
}

// notControlPlane returns the error for an answer that no control plane gives.
func (r *Response) notControlPlane(kind string) error {
	return fmt.Errorf("%w: %d %s, %s", ErrNotControlPlane, r.Status, http.StatusText(r.Status), kind)
}
