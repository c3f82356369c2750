package site

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
	"time"
)

// Why a watchdog ends a transfer.
var (
	errOriginSilent  = errors.New("it is silent for too long")
	errVisitorSilent = errors.New("the visitor is silent for too long")
)

// watchdog ends a transfer in which nothing moves. There is no limit on the whole: a download may take hours.
type watchdog struct {
	cancel         context.CancelCauseFunc // ends the request to the origin
	visitor        *http.ResponseController
	visitorTimeout time.Duration

	mu            sync.Mutex
	timer         *time.Timer // nil until there is a connection: connecting has a timeout of its own
	attempt       *connection // on which the head of an answer is awaited; else nil
	originTimeout time.Duration
	verdict       error    // if the time runs out
	tunnel        net.Conn // the visitor's connection once net/http has let go of it; else nil
	isStopped     bool     // net/http's writer must not be used any more
}

// prepare says what is watched, and for how long each side may be silent.
func (w *watchdog) prepare(to http.ResponseWriter, cancel context.CancelCauseFunc, origin, visitor time.Duration) {
	w.cancel = cancel
	w.visitor = http.NewResponseController(to)
	w.originTimeout, w.visitorTimeout = origin, visitor
}

// awaitHead begins to wait for an answer on a connection. If the server stays silent, only that is closed, so that
// another can be tried. The watchdog may be nil.
func (w *watchdog) awaitHead(attempt *connection) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.attempt = attempt
	w.await(w.originTimeout, errOriginSilent)
}

// endAttempt ends what awaitHead has begun. Without an answer, nothing is awaited. The watchdog may be nil.
func (w *watchdog) endAttempt(isAnswered bool) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.attempt = nil
	if !isAnswered {
		w.timer.Stop()
	}
}

// awaitOrigin notes progress, after which it is the origin's turn.
func (w *watchdog) awaitOrigin() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.await(w.originTimeout, errOriginSilent)
}

// awaitVisitor notes progress, after which it is the visitor's turn.
func (w *watchdog) awaitVisitor() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.await(w.visitorTimeout, errVisitorSilent)
}

// allowOrigin changes how long the origin may be silent, and makes it its turn.
func (w *watchdog) allowOrigin(timeout time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.originTimeout = timeout
	w.await(timeout, errOriginSilent)
}

// await restarts the timer; mu is held.
func (w *watchdog) await(timeout time.Duration, verdict error) {
	w.verdict = verdict
	switch {
	case w.isStopped:
	case w.timer == nil:
		w.timer = time.AfterFunc(timeout, w.expire)
	default:
		w.timer.Reset(timeout)
	}
}

// watchTunnel makes the watchdog close a connection when the time runs out.
func (w *watchdog) watchTunnel(conn net.Conn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.tunnel = conn
}

// expire ends whatever the transfer waits for. Deadlines cannot be set on a connection that is closed, where nothing
// waits.
func (w *watchdog) expire() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.isStopped {
		return
	}
	if w.attempt != nil && errors.Is(w.verdict, errOriginSilent) {
		w.attempt.abort(w.verdict)
		return
	}
	w.cancel(w.verdict)
	past := time.Unix(1, 0)
	switch {
	case w.tunnel != nil:
		_ = w.tunnel.SetDeadline(past)
	case errors.Is(w.verdict, errVisitorSilent):
		_ = w.visitor.SetReadDeadline(past)
		_ = w.visitor.SetWriteDeadline(past)
	}
}

// stop ends the watch, and bounds the time for what net/http has yet to send.
func (w *watchdog) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.isStopped = true
	if w.timer != nil {
		w.timer.Stop()
	}
	if w.tunnel == nil {
		_ = w.visitor.SetWriteDeadline(time.Now().Add(w.visitorTimeout)) // if it fails, so does writing
	}
}
