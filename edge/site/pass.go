package site

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httputil"
	"strings"
	"time"

	"suodi/edge/answer"
)

// Visit is a request that package answer passes to an origin, as its door has it.
type Visit interface {
	// Response returns what package answer has said: the Passage, and the headers to add.
	Response() *answer.Response
	// Caller returns the connection that the request came over.
	Caller() *Caller
	// IsLast reports whether the visitor's connection must be closed after the answer.
	IsLast() bool
	// MakeLast makes it so, where a connection has one request at a time.
	MakeLast()
	// AnswerMissing is called when the origin has answered 404 or 410 to a passage with IfMissing. If a link replaces
	// that answer, it is dropped, and End must send the link's.
	AnswerMissing() (status int, replaces bool)
	// End is called once, at the end. If nothing is sent yet, it must send an answer with the status.
	End(status int, isSent bool)
}

// streamTimeout is how long a stream of events or a WebSocket may be silent.
const streamTimeout = time.Hour

// Why a request gets no answer, or not all of it, beside the errors of connections.
var (
	errLoop        = errors.New("it leads back to the edge")
	errBusy        = errors.New("it has its share of the requests that the edge can hold")
	errUnclearPath = errors.New("servers could disagree about whose path it is")
	errReplaced    = errors.New("a link replaces the answer")
	errBadBody     = errors.New("the visitor's body is broken")
	errCutOff      = errors.New("it cut an answer off")
)

// transfer is one request on its way to an origin, and the answer on its way back.
type transfer struct {
	visit    Visit
	passage  *answer.Passage
	origin   *origin
	pool     *pool
	trip     trip
	writer   writer
	watchdog watchdog
	began    time.Time
	isHTTP1  bool
	isHTTP10 bool
	outcome  Outcome
	failure  error // nil: none so far
}

// Pass passes a request to its site's origin, and sends the answer. If that is cut off, Pass panics with
// http.ErrAbortHandler: that is how net/http is told not to let it look complete.
func (p *Proxy) Pass(w http.ResponseWriter, r *http.Request, visit Visit) {
	ctx, cancel := context.WithCancelCause(r.Context())
	defer cancel(nil)
	passage := &visit.Response().Passage
	t := &transfer{
		visit:    visit,
		passage:  passage,
		origin:   p.originOf(passage.Site),
		began:    time.Now(),
		isHTTP1:  r.ProtoMajor == 1,
		isHTTP10: !r.ProtoAtLeast(1, 1),
		outcome:  outcomeOf(passage.Site, r),
	}
	chosen, isClear := t.origin.poolFor(r.RequestURI)
	t.pool = chosen
	t.trip = trip{attempts: attempts{pool: chosen, restartWait: p.config.RestartWait}, watchdog: &t.watchdog}
	t.writer = writer{ResponseWriter: w, transfer: t}
	t.watchdog.prepare(w, cancel, t.origin.timeout, p.config.VisitorTimeout)
	isAborted := true
	defer func() {
		t.end(ctx, isAborted)
		p.report(t)
	}()
	switch {
	case t.origin.hasLooped(r.Header):
		t.failure = errLoop
	case !isClear:
		t.failure = errUnclearPath
	default:
		p.streamWithinShare(t, r.WithContext(ctx))
	}
	isAborted = false
}

// streamWithinShare streams a transfer, unless its site has had its share.
func (p *Proxy) streamWithinShare(t *transfer, r *http.Request) {
	places := placesFor(extraMemory(r))
	if !p.shares.admit(t.pool, places, t.began) {
		t.failure = errBusy
		return
	}
	defer p.shares.release(t.pool, places)
	p.open.Add(1)
	defer p.open.Add(-1)
	defer t.trip.end()
	p.stream(t, r)
}

// UploadWindow is how many bytes of bodies a door may take from one connection of HTTP/2 before they are read.
const UploadWindow = 1 << 20

// extraMemory returns how many bytes a request may hold for its head and its body.
func extraMemory(r *http.Request) int64 {
	const copies, perHeader = 3, 100 // the head is there as it was read, for package answer, and for the origin
	head := len(r.RequestURI)
	for name, values := range r.Header {
		for _, value := range values {
			head += len(name) + len(value) + perHeader
		}
	}
	var body int64
	if r.ProtoMajor > 1 {
		body = min(r.ContentLength, UploadWindow)
	}
	if body < 0 { // its length is unknown
		body = UploadWindow
	}
	return int64(copies*head) + body
}

// stream sends the request to the origin, and its answer to the visitor.
func (p *Proxy) stream(t *transfer, r *http.Request) {
	if r.ContentLength != 0 {
		// An origin may answer while it still reads. HTTP/2 always allows that, and has no such switch.
		_ = http.NewResponseController(t.writer.ResponseWriter).EnableFullDuplex()
	}
	proxy := httputil.ReverseProxy{
		Rewrite:        t.rewrite,
		Transport:      t,
		ModifyResponse: t.receive,
		ErrorHandler:   func(_ http.ResponseWriter, _ *http.Request, err error) { t.failure = err },
		BufferPool:     &p.buffers,
		ErrorLog:       p.errorLog,
	}
	proxy.ServeHTTP(&t.writer, r)
}

// RoundTrip implements http.RoundTripper.
func (t *transfer) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.trip.sendAs(t.visit.Caller(), t.passage.Client, request)
	account := &t.passage.Account
	account.Server, account.OriginTime = t.trip.lastURL, time.Since(t.began)
	return response, err
}

// receive looks at the head of the origin's answer before it is sent on.
func (t *transfer) receive(response *http.Response) error {
	status := response.StatusCode
	isTunnel := status == http.StatusSwitchingProtocols
	if isTunnel && response.Request.Header.Get("Upgrade") == "" || !isTunnel && status < http.StatusOK {
		return fmt.Errorf("it answered with status %d", status)
	}
	t.origin.metrics.seconds.Observe(t.passage.Account.OriginTime.Seconds())
	t.passage.Account.OriginStatus = status
	t.outcome.OriginStatus = status
	t.outcome.ContentType = response.Header.Get("Content-Type")
	t.outcome.Status = status
	if isMissing := status == http.StatusNotFound || status == http.StatusGone; isMissing && t.passage.IfMissing {
		if instead, replaces := t.visit.AnswerMissing(); replaces {
			t.outcome.Status = instead
			return errReplaced
		}
	}
	t.adapt(status, response.Header)
	t.passage.Site.DropHeaders(answer.OriginHeaders(response.Trailer))
	if isTunnel || status == http.StatusUpgradeRequired {
		moveWebSocketHeaders(t.writer.Header(), response.Header)
	}
	if isTunnel || strings.HasPrefix(t.outcome.ContentType, "text/event-stream") {
		t.watchdog.allowOrigin(streamTimeout)
	}
	if !isTunnel {
		response.Body = &originBody{ReadCloser: response.Body, response: response, transfer: t}
	}
	return nil
}

// adapt turns the headers of an answer into those that the visitor gets.
func (t *transfer) adapt(status int, header http.Header) {
	t.visit.Response().AdaptOriginHeaders(status, answer.OriginHeaders(header), t.pool.settings)
}

// end completes the outcome, and has the door answer if the origin has not.
func (t *transfer) end(ctx context.Context, isAborted bool) {
	t.watchdog.stop()
	if isAborted && t.failure == nil { // reading has not failed, so writing has
		t.failure = context.Canceled
	}
	if t.failure != nil && ctx.Err() != nil && !errors.Is(t.failure, errReplaced) {
		t.failure = context.Cause(ctx)
	}
	var status int
	t.outcome.Result, status = resultOf(t.failure)
	if !t.writer.isSent && !errors.Is(t.failure, errReplaced) {
		t.outcome.Status = status
	}
	if t.endsConnection() {
		t.trip.upload.abandon(t.writer.ResponseWriter)
	}
	t.passage.Account.Bytes = t.writer.bytes.Load()
	t.passage.Account.IsCutOff = t.outcome.Result == CutOff
	if t.outcome.Result == Busy {
		t.visit.MakeLast()
	}
	t.visit.End(t.outcome.Status, t.writer.isSent)
}

// endsConnection reports whether the request's body is not read to its end, and its rest could be taken for a request.
func (t *transfer) endsConnection() bool { return t.isHTTP1 && t.trip.upload.isUnfinished() }

// originBody is the body of an answer.
type originBody struct {
	io.ReadCloser
	response *http.Response
	transfer *transfer
}

// Read implements io.Reader.
func (b *originBody) Read(p []byte) (int, error) {
	b.transfer.watchdog.awaitOrigin()
	n, err := b.ReadCloser.Read(p)
	b.transfer.watchdog.awaitVisitor()
	if errors.Is(err, io.EOF) {
		b.transfer.passage.Site.DropHeaders(answer.OriginHeaders(b.response.Trailer))
	} else if err != nil {
		b.transfer.failure = fmt.Errorf("%w: %w", errCutOff, err)
	}
	return n, err
}
