package site

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"suodi/control/lib/dial"
	"suodi/control/protocol/feed"
	"suodi/edge/answer"
)

// Outcome is how a request that was passed to an origin has ended.
type Outcome struct {
	Domain    string
	Method    string
	Path      string // as it was sent, without the query
	Target    string // with it
	Referrer  string
	UserAgent string
	// HasCredentials says that the request had an Authorization header.
	HasCredentials bool

	Result Result
	// Status is what the visitor got, and OriginStatus what the origin answered; 0 if it did not. They also differ if a
	// link has replaced a 404 or 410.
	Status, OriginStatus int
	ContentType          string // of the origin's answer
}

// Result says whether a request was answered, or why not. It is a label of metrics: changing one breaks compatibility.
type Result string

// The results of a request.
const (
	Answered    Result = "answered"     // by the origin, with any status
	Unreachable Result = "unreachable"  // no connection, or no certificate that is accepted
	Forbidden   Result = "forbidden"    // the origin has a private address that the edge's operator does not allow
	Loop        Result = "loop"         // the origin leads back to an edge
	Timeout     Result = "timeout"      // the origin was silent for too long
	BadAnswer   Result = "bad_answer"   // the origin sent something else than HTTP, too many headers, or nothing
	CutOff      Result = "cut_off"      // the origin did not send all of the body
	Busy        Result = "busy"         // the site has its share of the requests that the edge can hold
	BadRequest  Result = "bad_request"  // the visitor's body was broken or incomplete, or the path unclear
	VisitorLeft Result = "visitor_left" // or was silent for too long
)

// statusLeft is what the access log says of a visitor who left before there was an answer, as nginx's does.
const statusLeft = 499

// outcomeOf returns what is known of an outcome before the request is passed.
func outcomeOf(site *answer.Site, r *http.Request) Outcome {
	target := withoutHost(r.RequestURI)
	path, _, _ := strings.Cut(target, "?")
	return Outcome{
		Domain: site.Domain, Method: r.Method, Path: path, Target: target,
		Referrer: r.Referer(), UserAgent: r.UserAgent(), HasCredentials: r.Header["Authorization"] != nil,
	}
}

// resultOf returns the result of a transfer with a failure, and the status for the visitor if none has been sent.
func resultOf(failure error) (result Result, status int) {
	if failure == nil || errors.Is(failure, errReplaced) {
		return Answered, 0
	}
	network, isNetwork := errors.AsType[net.Error](failure)
	switch {
	case errors.Is(failure, errBadBody), errors.Is(failure, errUnclearPath):
		return BadRequest, http.StatusBadRequest
	case errors.Is(failure, errVisitorSilent):
		return VisitorLeft, http.StatusRequestTimeout
	case errors.Is(failure, context.Canceled):
		return VisitorLeft, statusLeft
	case errors.Is(failure, errBusy), isEdgesFault(failure):
		return Busy, http.StatusServiceUnavailable
	case errors.Is(failure, errOriginSilent), isNetwork && network.Timeout():
		return Timeout, http.StatusGatewayTimeout
	case errors.Is(failure, errLoop):
		return Loop, http.StatusBadGateway
	case errors.Is(failure, dial.ErrForbidden):
		return Forbidden, http.StatusBadGateway
	case errors.Is(failure, errUnreachable):
		return Unreachable, http.StatusBadGateway
	case errors.Is(failure, errCutOff):
		return CutOff, http.StatusBadGateway
	}
	return BadAnswer, http.StatusBadGateway
}

// report is the one place that sees the outcome of every passed request. It runs on the request's goroutine, after
// the answer has been written, so what is added here must not wait.
func (p *Proxy) report(t *transfer) {
	outcome := &t.outcome
	t.origin.metrics.count(outcome)
	if p.config.Report != nil {
		p.config.Report(outcome)
	}
	switch outcome.Result {
	case Answered:
		if outcome.OriginStatus < http.StatusInternalServerError { // the 502 of a loop comes back as an answer
			t.pool.noteAnswer()
		}
	case BadRequest, VisitorLeft:
	default:
		p.noteTrouble(t)
	}
}

// trouble is the last failure of a pool.
type trouble struct {
	text string
	at   time.Time
}

const (
	troubleLasts = 5 * time.Minute  // if no request follows
	warnEvery    = 10 * time.Second // for each pool
	maxReason    = 200              // characters; the errors about a malformed answer quote it
)

func (p *pool) noteAnswer() {
	if p.trouble.Load() != nil {
		p.trouble.Store(nil)
	}
}

// reasonOf returns what operators are told of a failure.
func reasonOf(failure error) string {
	if errors.Is(failure, dial.ErrForbidden) {
		return "it has a private address: add its network to the edge's private-origins setting"
	}
	return fmt.Sprintf("%.*s", maxReason, strings.ToValidUTF8(failure.Error(), "?"))
}

// noteTrouble keeps why a request has failed, and logs it now and then.
func (p *Proxy) noteTrouble(t *transfer) {
	domain, reason, now := t.outcome.Domain, reasonOf(t.failure), time.Now()
	t.pool.trouble.Store(&trouble{text: feed.OriginTrouble(domain, reason), at: now})
	last := t.pool.warned.Load()
	if now.UnixNano()-last >= int64(warnEvery) && t.pool.warned.CompareAndSwap(last, now.UnixNano()) {
		p.config.Logger.Warn("cannot pass a request to an origin",
			"domain", domain, "origin", t.trip.lastURL, "result", t.outcome.Result, "error", reason)
	}
}

// Trouble says what is wrong with a pool whose last request has failed; it is empty if there is none.
func (p *Proxy) Trouble() string {
	origins := *p.origins.Load()
	for _, domain := range slices.Sorted(maps.Keys(origins)) {
		for _, pool := range origins[domain].pools {
			if last := pool.trouble.Load(); last != nil && time.Since(last.at) < troubleLasts {
				return last.text
			}
		}
	}
	return ""
}
