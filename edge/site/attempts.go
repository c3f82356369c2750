package site

import (
	"context"
	"errors"
	"net"
	"slices"
	"syscall"
	"time"

	"suodi/control/lib/dial"
	"suodi/control/lib/repeat"
)

const (
	// DefaultRestartWait is the default of Config.RestartWait.
	DefaultRestartWait = 4 * time.Second
	// Connecting may take connectTimeout, or hastyTimeout if there is another server or little hope.
	connectTimeout, hastyTimeout = 10 * time.Second, 3 * time.Second
	// maxSends is how often servers may get one request, which may be what makes them fail.
	maxSends = 3
	// maxMisses is how often one request waits in vain for a connection.
	maxMisses = 3
	// A request that waits for a restart tries again after a delay that doubles from firstDelay to maxDelay.
	firstDelay, maxDelay = 25 * time.Millisecond, 400 * time.Millisecond
)

// isIdempotent reports whether a request with a method may be carried out twice (RFC 9110, 9.2.2).
func isIdempotent(method string) bool {
	switch method {
	case "GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE":
		return true
	}
	return false
}

// setback is how an attempt has failed.
type setback struct {
	err       error
	isSent    bool // the server may have got some of the request
	hasAnswer bool // some of an answer has arrived
	wasKept   bool // the connection had been idle, so the server may just have closed it
	isSpent   bool // some of the request's body cannot be sent again
}

// attempts decides which servers of a pool one request goes to, and tells them how they did. It knows nothing of how
// a request is sent. One goroutine uses it:
//
//	first, then after each attempt either succeed, or next; end when the answer has ended
type attempts struct {
	pool         *pool
	isIdempotent bool
	restartWait  time.Duration // 0: the request does not wait

	// These are about the current attempt.
	server     *server // nil: there is none
	position   int
	outage     *outage // of the server when the attempt began
	needsFresh bool    // it must not use a connection that was kept

	tried       serverSet
	sends       int
	misses      int
	hasTimedOut bool
	firstFailed time.Time
	delay       time.Duration
}

// first chooses the first server, which is the preferred one if that works. It may be nil. There is none in an empty
// pool.
func (a *attempts) first(preferred *server) (found bool) {
	position := -1
	if preferred != nil && !preferred.outage.Load().isConfirmed() {
		position = slices.Index(a.pool.servers, preferred)
	}
	if position < 0 {
		position = a.pool.pick(0)
	}
	if position >= 0 {
		a.begin(position)
	}
	return position >= 0
}

func (a *attempts) begin(position int) {
	a.end()
	a.server, a.position = a.pool.servers[position], position
	a.server.open.Add(1)
	a.outage = a.server.outage.Load()
}

// end notes that the request is no longer with a server.
func (a *attempts) end() {
	if a.server != nil {
		a.server.open.Add(-1)
		a.server = nil
	}
}

// connectTimeout returns how long the current attempt may take to connect.
func (a *attempts) connectTimeout() time.Duration {
	if len(a.pool.servers) > 1 || a.outage.isConfirmed() {
		return min(hastyTimeout, a.pool.origin.timeout)
	}
	return min(connectTimeout, a.pool.origin.timeout)
}

// succeed notes that the current attempt has got an answer.
func (a *attempts) succeed() { a.server.noteAnswer(a.outage) }

// next notes that the current attempt has failed, and begins another if that is safe and may help. It may wait.
func (a *attempts) next(ctx context.Context, failed setback) (found bool) {
	if ctx.Err() != nil || isEdgesFault(failed.err) {
		return false
	}
	isSilent := errors.Is(failed.err, errOriginSilent)
	isStale := failed.wasKept && !failed.hasAnswer && !isSilent
	if !isStale {
		a.note(failed)
	}
	isSafe := !failed.hasAnswer && !failed.isSpent && (a.isIdempotent || !failed.isSent)
	if !isSafe || a.sends >= maxSends || a.misses >= maxMisses || isSilent && a.hasTimedOut {
		return false
	}
	a.hasTimedOut = a.hasTimedOut || isSilent
	a.needsFresh = a.needsFresh || isStale
	if isStale {
		a.begin(a.position)
		return true
	}
	return a.moveOn() || a.awaitRestart(ctx, failed.err) && a.moveOn()
}

// note counts a failure, and tells the current server. One that came after connecting may be that of a single page.
func (a *attempts) note(failed setback) {
	a.tried = a.tried.with(a.position)
	if failed.isSent {
		a.sends++
	}
	if network, isNetwork := errors.AsType[net.Error](failed.err); isNetwork && network.Timeout() {
		a.misses++
	}
	if errors.Is(failed.err, errUnreachable) {
		a.server.leaveOut(outageUnreachable, failed.err)
	} else {
		a.server.suspect()
	}
}

// moveOn begins an attempt with a server that has not been tried. Those that are left out are tried too, but not for
// long.
func (a *attempts) moveOn() (found bool) {
	if a.firstFailed.IsZero() {
		a.firstFailed = time.Now()
	}
	position, failing := a.pool.pick(a.tried), time.Since(a.firstFailed)
	if position < 0 {
		return false
	}
	isLate := a.hasTimedOut || failing >= max(a.restartWait+maxDelay, hastyTimeout)
	if isLate && a.pool.servers[position].outage.Load().isConfirmed() {
		return false
	}
	a.begin(position)
	return true
}

// awaitRestart waits a little if a server may be restarting, after which all may be tried again. Once the pool has
// been down for longer than a restart takes, requests fail at once.
func (a *attempts) awaitRestart(ctx context.Context, failure error) (hasWaited bool) {
	isLasting := errors.Is(failure, errUnusable) || errors.Is(failure, dial.ErrForbidden)
	if isLasting || a.hasTimedOut || time.Since(a.firstFailed) >= a.restartWait {
		return false
	}
	mayReturn := func(s *server) bool {
		out := s.outage.Load()
		return out == nil || time.Since(out.since) < a.restartWait
	}
	if !slices.ContainsFunc(a.pool.servers, mayReturn) {
		return false
	}
	a.end()
	a.delay = min(max(2*a.delay, firstDelay), maxDelay)
	repeat.Sleep(ctx, a.delay)
	a.tried = 0
	return ctx.Err() == nil
}

// isEdgesFault reports whether a failure says nothing about a server, because the edge has run out of descriptors.
func isEdgesFault(failure error) bool {
	return errors.Is(failure, syscall.EMFILE) || errors.Is(failure, syscall.ENFILE)
}
