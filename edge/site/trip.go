package site

import (
	"errors"
	"net/http"
	"time"
)

var errNoServer = errors.New("its pool has no server")

// trip takes a request to the servers that its attempts choose, until one answers.
type trip struct {
	attempts
	upload   *upload   // nil: the request has no body
	watchdog *watchdog // nil: only the request's context limits the time
	// isPrivate says that the request must not use the connections that visitors share. It uses those of private, which
	// is replaced if it is nil or another server's.
	isPrivate bool
	private   *privateConnections

	lastURL string // of the last server that was tried
}

// send returns the head of the answer to a request. The caller ends the attempts when the answer has ended.
func (t *trip) send(request *http.Request) (*http.Response, error) {
	t.isIdempotent = isIdempotent(request.Method)
	var preferred *server
	if t.private != nil {
		preferred = t.private.server
	}
	if !t.first(preferred) {
		return nil, errors.Join(errUnusable, errNoServer)
	}
	for {
		t.lastURL = t.server.settings.url
		response, failed := t.attempt(request)
		if failed.err == nil {
			t.succeed()
			return response, nil
		}
		failed.isSpent = t.upload.isSpent()
		if !t.next(request.Context(), failed) {
			return nil, failed.err
		}
	}
}

// attempt sends a request to the current server.
func (t *trip) attempt(request *http.Request) (*http.Response, setback) {
	x := &exchange{
		idle: t.idleList(), idleTime: t.pool.origin.idleTime, isPrivate: t.isPrivate, turns: t.server.proxy.closing,
	}
	if !t.needsFresh {
		x.connection = x.idle.take()
	}
	wasKept := x.connection != nil
	if wasKept && !t.isIdempotent {
		x.acknowledged = x.connection.delivery().acknowledged
	}
	if !wasKept {
		var err error
		if x.connection, err = t.connect(request); err != nil {
			return nil, setback{err: err}
		}
	}
	if t.upload != nil {
		withBody := *request
		withBody.Body = t.upload.fromStart()
		request = &withBody
	}
	t.watchdog.awaitHead(x.connection)
	response, err := x.begin(request)
	t.watchdog.endAttempt(err == nil)
	return response, setback{err: err, isSent: x.isSent, hasAnswer: x.hasAnswer, wasKept: wasKept}
}

// idleList returns the connections to the current server that the request may use.
func (t *trip) idleList() *idleList {
	if !t.isPrivate {
		return &t.server.idle
	}
	if t.private == nil || t.private.server != t.server {
		t.private.close()
		t.private = newPrivateConnections(t.server)
	}
	return &t.private.idle
}

func (t *trip) connect(request *http.Request) (*connection, error) {
	c, isDialled, err := t.server.endpoint.connect(request.Context(), t.connectTimeout())
	if isDialled {
		t.pool.origin.metrics.connections.Inc()
	}
	if err == nil && t.isPrivate {
		c.retires = time.Time{} // its visitor would have to sign in again
	}
	return c, err
}
