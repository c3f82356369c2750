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
	timer         *time.Timer
	originTimeout time.Duration
	verdict       error    // if the time runs out
	tunnel        net.Conn // the visitor's connection once net/http has let go of it; else nil
	isStopped     bool     // net/http's writer must not be used any more
}

// start begins to wait for the origin.
func (w *watchdog) start(to http.ResponseWriter, cancel context.CancelCauseFunc, origin, visitor time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cancel = cancel
	w.visitor = http.NewResponseController(to)
	w.originTimeout, w.visitorTimeout = origin, visitor
	w.verdict = errOriginSilent
	w.timer = time.AfterFunc(origin, w.expire)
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
	if !w.isStopped {
		w.verdict = verdict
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
	w.timer.Stop()
	if w.tunnel == nil {
		_ = w.visitor.SetWriteDeadline(time.Now().Add(w.visitorTimeout)) // if it fails, so does writing
	}
}
