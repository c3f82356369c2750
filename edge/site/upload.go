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

// maxKept is the longest body, in bytes, that is kept while it is sent, so that its request can be repeated.
const maxKept = 32 << 10

var errUploadEnded = errors.New("the body is no longer there")

// upload is the body of a request. A goroutine of each attempt reads it, which may outlast the attempt and the
// transfer.
type upload struct {
	body      io.Reader
	watchdog  *watchdog
	isKept    bool
	isTouched atomic.Bool // a read has begun
	isWhole   atomic.Bool // it has been read to its end

	reading sync.Mutex // is held during a read
	length  int64      // of what has been read
	kept    []byte     // the same bytes, if it isKept
	isEnded bool
}

func newUpload(request *http.Request, watchdog *watchdog) *upload {
	isShort := request.ContentLength > 0 && request.ContentLength <= maxKept
	return &upload{body: request.Body, watchdog: watchdog, isKept: isShort}
}

// isSpent reports whether there is an upload that cannot be read from its start again. It may be nil.
func (u *upload) isSpent() bool { return u != nil && !u.isKept && u.isTouched.Load() }

// fromStart returns the body for an attempt.
func (u *upload) fromStart() io.ReadCloser { return io.NopCloser(&uploadReader{upload: u}) }

// uploadReader is how far one attempt has read an upload.
type uploadReader struct {
	upload *upload
	offset int64
}

// Read implements io.Reader.
func (r *uploadReader) Read(p []byte) (int, error) {
	n, err := r.upload.readAt(p, r.offset)
	r.offset += int64(n)
	return n, err
}

func (u *upload) readAt(p []byte, offset int64) (int, error) {
	u.isTouched.Store(true)
	u.reading.Lock()
	defer u.reading.Unlock()
	switch {
	case offset < int64(len(u.kept)):
		return copy(p, u.kept[offset:]), nil
	case offset < u.length, u.isEnded:
		return 0, errUploadEnded
	case u.isWhole.Load():
		return 0, io.EOF
	}
	u.watchdog.awaitVisitor()
	n, err := u.body.Read(p)
	u.watchdog.awaitOrigin()
	u.length += int64(n)
	if u.isKept {
		u.kept = append(u.kept, p[:n]...)
	}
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
