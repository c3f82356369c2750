package site

import (
	"errors"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// lingerTimeout is how long the rest of an upload that nobody wants is read, so that closing the connection does not
// destroy the answer on its way.
const lingerTimeout = time.Second

var errUploadEnded = errors.New("the request has been answered")

// upload is the body of a request. A goroutine of the Transport reads it, which may outlast the transfer.
type upload struct {
	io.ReadCloser
	watchdog *watchdog
	isWhole  atomic.Bool // it has been read to its end

	reading sync.Mutex // is held during a read
	isEnded bool
}

// Read implements io.Reader.
func (u *upload) Read(p []byte) (int, error) {
	u.reading.Lock()
	defer u.reading.Unlock()
	if u.isEnded {
		return 0, errUploadEnded
	}
	u.watchdog.awaitVisitor()
	n, err := u.ReadCloser.Read(p)
	u.watchdog.awaitOrigin()
	switch {
	case errors.Is(err, io.EOF):
		u.isWhole.Store(true)
	case err != nil:
		u.watchdog.cancel(errBadBody)
	}
	return n, err
}

// isUnfinished reports whether there is an upload that has not been read to its end. It may be nil.
func (u *upload) isUnfinished() bool { return u != nil && !u.isWhole.Load() }

// abandon ends an unfinished upload over HTTP/1. net/http would wait for its rest without a deadline before it closes
// the connection.
func (u *upload) abandon(w http.ResponseWriter) {
	visitor := http.NewResponseController(w)
	_ = visitor.SetReadDeadline(time.Unix(1, 0)) // it fails only on a closed connection, where nothing waits
	u.reading.Lock()
	defer u.reading.Unlock()
	u.isEnded = true
	_ = visitor.SetReadDeadline(time.Now().Add(lingerTimeout))
}
