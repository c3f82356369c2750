package client

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"syscall"
	"time"
)

// maxBody is the longest answer that is read into memory, in bytes: 1,000 links with all
// their fields at the limit stay below it.
const maxBody = 64 << 20

// maxWait bounds the wait that an answer's Retry-After header can ask for before the
// request is sent again. An answer that asks for more is returned at once.
const maxWait = 30 * time.Second

// maxThrottled bounds the total wait of a request that is answered 429 again and again.
const maxThrottled = 5 * time.Minute

// DryRunHeader makes the API check a request without changing anything. Control planes that do not know it
// carry the request out: their OpenAPI document lacks the parameter.
const DryRunHeader = "Suodi-Dry-Run"

// Change holds the options of requests that change something.
type Change struct {
	// IdempotencyKey identifies the change: a request that repeats a key within 24 hours
	// changes nothing. Default: a fresh one.
	IdempotencyKey string
	// Owner is the declaration on whose behalf the change is made; empty: none.
	Owner string
	// DryRun only checks the change: if the API would accept it, the error is ErrDryRun.
	DryRun bool
	// WaitEdges delays the answer until every connected edge has the change;
	// Response.EdgesBehind returns those that did not have it in time.
	WaitEdges bool
	// WaitSeconds is how long the API waits for edges; 0: its default.
	WaitSeconds int
}

// Call is a request to the API, for callers that cannot use the operation's own method.
type Call struct {
	Method string
	Path   string // escaped, with its leading slash
	Query  url.Values
	// IfMatch is the ETag that the changed object must still have; empty: any.
	IfMatch string
	Change  Change
	// Body is sent as JSON, unless it is Content; nil: nothing is sent.
	Body any
	// Accept is the media type of an answer that is not JSON.
	Accept string
	// Once: the API cannot tell a repetition from a second request, so the client repeats
	// it only after 429. It generates no idempotency key, but sends the caller's.
	Once bool
	// NoKey: the API takes no idempotency key for this request. None is sent, and the
	// request is not repeated once it may have been carried out, unless it is Repeatable.
	NoKey bool
	// Repeatable: carrying out the request twice has the same effect as once.
	Repeatable bool
	// Safe: the request changes nothing, though its method is not GET.
	Safe bool
	// Endless: the request has no timeout.
	Endless bool
	// Upload is how much longer than Config.Timeout one try may take, because the API
	// gives the body that long to arrive.
	Upload time.Duration
}

// Content is a body that is not JSON. Only a request whose Reader is an io.Seeker can be
// repeated.
type Content struct {
	io.Reader
	Type string // media type; empty: application/octet-stream
	Size int64  // in bytes; 0: unknown
}

// Bytes returns content that can be sent repeatedly; kind is its media type.
func Bytes(data []byte, kind string) Content {
	return Content{Reader: bytes.NewReader(data), Type: kind, Size: int64(len(data))}
}

// Response is an answer of the API, beside the value that was decoded from it.
type Response struct {
	Status int
	Header http.Header
	// Trailer is complete when the caller has read the answer of Open to its end.
	Trailer http.Header
	Body    []byte // as received; empty for Open
}

// ETag returns the version of the object in the answer, for IfMatch.
func (r *Response) ETag() string { return r.Header.Get("ETag") }

// EdgesBehind returns the ids of edges that did not have a change in time, separated
// by commas.
func (r *Response) EdgesBehind() string { return r.Header.Get("Suodi-Edges-Behind") }

// HasSameParams reports of a dry run for a link, a domain, a template or the chain that it would leave the parameters
// of all filters as they are, secret ones included. Older control planes never say so.
func (r *Response) HasSameParams() bool {
	return r != nil && r.Header.Get("Suodi-Same-Params") == "true"
}

// isRecorded reports whether a refusal is stored under the request's idempotency key, so that it holds for all tries.
func (r *Response) isRecorded() bool { return r != nil && r.Header.Get("Suodi-Recorded") == "true" }

// HasWorkers reports of a change that waited for edges whether there are workers, which it did not wait for.
func (r *Response) HasWorkers() bool { return r.Header.Get("Suodi-Workers") != "" }

// Do sends a request and decodes the answer's JSON into result, unless that is nil.
func (c *Client) Do(ctx context.Context, call Call, result any) (*Response, error) {
	return c.retry(ctx, call, func(r *http.Request) (*Response, error) {
		response, _, err := c.send(r, &call) //nolint:bodyclose // readAll closes it
		if err != nil {
			return nil, err
		}
		got, err := readAll(response)
		if err != nil {
			return got, err
		}
		return got, got.decode(result, call.Accept)
	})
}

// Open sends a request whose answer may have any size, and returns when its header has
// arrived, for which the usual timeout holds. The caller closes the body. Size is in
// bytes, and negative when it is unknown.
func (c *Client) Open(ctx context.Context, call Call) (body io.ReadCloser, size int64, got *Response, err error) {
	got, err = c.retry(ctx, call, func(r *http.Request) (*Response, error) {
		response, expiry, err := c.send(r, &call) //nolint:bodyclose // readAll closes it, or the caller
		if err != nil {
			return nil, err
		}
		if response.StatusCode == http.StatusOK {
			expiry.Stop()
			body, size = response.Body, response.ContentLength
			return &Response{Status: response.StatusCode, Header: response.Header, Trailer: response.Trailer}, nil
		}
		got, err := readAll(response)
		if err != nil {
			return got, err
		}
		return got, cmp.Or(got.decode(nil, ""), ErrNotControlPlane)
	})
	if err != nil {
		return nil, 0, got, err
	}
	return body, size, got, nil
}

// retry sends a request until it is answered or may not be repeated.
func (c *Client) retry(ctx context.Context, call Call, try func(*http.Request) (*Response, error)) (*Response, error) {
	body, err := newBody(call.Body)
	if err != nil {
		return nil, err
	}
	header := c.header(&call, body)
	var unanswered error // of the last try that may have been carried out
	waits := backoff{config: &c.config, pause: c.config.Pause}
	for first := true; ; first = false {
		request, err := c.request(ctx, call, header, body)
		if err != nil {
			return nil, err
		}
		got, err := try(request)
		lost := errors.Is(err, ErrLost) || got.fromGateway(err)
		if call.changes() && !call.Change.DryRun && (lost || errors.Is(err, ErrOutcomeUnknown)) {
			unanswered = err
		}
		unavailable := lost || got != nil && got.Status == http.StatusServiceUnavailable ||
			!first && errors.Is(err, ErrNotRunning) // it may be restarting
		after, found := got.retryAfter()
		// After 429 nothing was done, whatever the method. The API omits Retry-After where it
		// cannot know how long to wait, as when too many imports are running.
		throttled := found && got.Status == http.StatusTooManyRequests
		again := throttled || unavailable && !call.Once && (!call.NoKey || call.Repeatable || unanswered == nil)
		wait, left := waits.next(after, throttled)
		if again && left && body.rewind(ctx) && ctx.Err() == nil {
			if throttled && c.config.Throttled != nil {
				c.config.Throttled(wait)
			}
			select {
			case <-time.After(wait):
				continue
			case <-ctx.Done():
				err = ctx.Err()
			}
		}
		return got, outcome(unanswered, got, err, header.Get("Idempotency-Key"))
	}
}

// backoff decides when a request is sent again, and how often.
type backoff struct {
	config    *Config
	failed    int           // tries that failed, without those that were throttled
	pause     time.Duration // before the next try, unless this one was throttled
	throttled time.Duration // total wait after 429
}

// next counts a failed try. It returns the wait before the next one, which is at least
// after, and whether there may be one.
func (b *backoff) next(after time.Duration, throttled bool) (wait time.Duration, left bool) {
	if !throttled {
		wait = max(b.pause, after)
		b.failed++
		b.pause *= 3
		return wait, b.failed < b.config.Tries && after <= maxWait
	}
	wait = max(b.config.Pause, after)
	wait += rand.N(wait/4 + 1) // requests that were refused together should not return together
	b.throttled += wait
	return wait, b.config.Tries > 1 && after <= maxWait && b.throttled <= maxThrottled
}

// changes reports whether the request may change something.
func (c *Call) changes() bool { return c.Method != http.MethodGet && !c.Safe }

// timeout bounds one try; 0: nothing does.
func (c *Client) timeout(call *Call) time.Duration {
	if call.Endless {
		return 0
	}
	// The API answers after it has waited for the edges, and the answer takes time as well.
	return call.Upload + max(c.config.Timeout, time.Duration(call.Change.WaitSeconds)*time.Second+c.config.Timeout/3)
}

func (c *Client) header(call *Call, body *body) http.Header {
	header, dryRun := http.Header{}, ""
	if call.Change.DryRun {
		dryRun = "true"
	}
	for name, value := range map[string]string{
		"Content-Type": body.kind, "If-Match": call.IfMatch, "Suodi-Owner": call.Change.Owner, DryRunHeader: dryRun, "User-Agent": c.config.UserAgent, "Accept-Language": c.config.Language,
		"Accept": cmp.Or(call.Accept, "application/json") + ", application/problem+json",
	} {
		if value != "" {
			header.Set(name, value)
		}
	}
	if c.config.Token != "" {
		header.Set("Authorization", "Bearer "+c.config.Token)
	}
	if call.NoKey {
		return header
	}
	key := call.Change.IdempotencyKey
	if key == "" && call.changes() && !call.Once {
		key = c.config.IdempotencyKey()
	}
	if key != "" {
		header.Set("Idempotency-Key", key)
	}
	return header
}

func (c *Client) request(ctx context.Context, call Call, header http.Header, body *body) (*http.Request, error) {
	query := url.Values{}
	for name, values := range call.Query {
		query[name] = values
	}
	if call.Change.WaitEdges {
		query.Set("wait", "edges")
	}
	if call.Change.WaitSeconds > 0 {
		query.Set("wait_timeout", strconv.Itoa(call.Change.WaitSeconds))
	}
	address := c.base + call.Path
	if len(query) > 0 {
		address += "?" + query.Encode()
	}
	request, err := http.NewRequestWithContext(ctx, call.Method, address, body.reader())
	if err != nil {
		return nil, fmt.Errorf("make request: %w", err)
	}
	request.Header, request.ContentLength = header.Clone(), body.size
	request.GetBody = nil // retry decides about repetitions, not the transport
	return request, nil
}

// send sends a request once and returns the answer when its header has arrived. The
// request is cancelled at its timeout, unless the caller stops expiry or closes the answer
// before.
func (c *Client) send(request *http.Request, call *Call) (response *http.Response, expiry *time.Timer, err error) {
	ctx, sent := request.Context(), false
	bounded, cancel := context.WithCancelCause(ctx)
	timeout := c.timeout(call)
	expiry = time.AfterFunc(cmp.Or(timeout, math.MaxInt64), func() { cancel(timeoutError(timeout)) })
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent = true }}
	response, err = c.http.Do(request.WithContext(httptrace.WithClientTrace(bounded, trace)))
	if err == nil {
		response.Body = &answer{response.Body, expiry, cancel, func() error { return expired(bounded) }}
		return response, expiry, nil
	}
	late := expired(bounded)
	expiry.Stop()
	cancel(nil)
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		err = fmt.Errorf("%w: %w", ErrNotRunning, err)
	case ctx.Err() != nil && sent:
		err = fmt.Errorf("%w: %w", ErrLost, ctx.Err())
	case ctx.Err() != nil:
		err = ctx.Err()
	case late != nil && sent && call.changes():
		err = fmt.Errorf("%w: %w", ErrLost, late)
	case late != nil:
		err = late
	case sent:
		err = fmt.Errorf("%w: %w", ErrLost, err)
	}
	return nil, nil, err
}

// timeoutError is the cause when a request is cancelled at its timeout, which is its value.
type timeoutError time.Duration

func (e timeoutError) Error() string { return "no response within " + time.Duration(e).String() }

// Timeout implements net.Error's method.
func (timeoutError) Timeout() bool { return true }

// expired returns the timeoutError that a request was cancelled with; nil: it was not.
func expired(ctx context.Context) error {
	var late timeoutError
	if errors.As(context.Cause(ctx), &late) {
		return late
	}
	return nil
}

// answer is the body of an answer. Close releases the request's timer and context.
type answer struct {
	io.ReadCloser
	expiry  *time.Timer
	cancel  context.CancelCauseFunc
	expired func() error // nil: the request has not timed out
}

// Read returns the timeout as the error where it is the reason. Over HTTP/2, the transport
// returns context.Canceled instead.
func (a *answer) Read(p []byte) (int, error) {
	n, err := a.ReadCloser.Read(p)
	if err == nil || errors.Is(err, io.EOF) {
		return n, err
	}
	return n, cmp.Or(a.expired(), err)
}

func (a *answer) Close() error {
	a.expiry.Stop()
	defer a.cancel(nil)
	return a.ReadCloser.Close()
}

// readAll reads an answer to its end. For one that is too long it returns the rest without
// the body.
func readAll(response *http.Response) (*Response, error) {
	defer func() { _ = response.Body.Close() }() // only read
	got := &Response{Status: response.StatusCode, Header: response.Header}
	data, err := io.ReadAll(io.LimitReader(response.Body, maxBody+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrLost, err)
	case len(data) > maxBody:
		return got, fmt.Errorf("%w: %d %s, more than %d MiB", ErrAnswerTooLong, got.Status, http.StatusText(got.Status), maxBody>>20)
	}
	got.Body = data
	return got, nil
}
