package api

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
)

const (
	// writeTimeout is how long a client may take to receive maxWrite bytes.
	writeTimeout = time.Minute
	maxWrite     = 64 << 10
)

// boundedWriter writes the response to one request. Writing fails when the client does not read, or,
// once the response has begun, when its token is revoked.
type boundedWriter struct {
	http.ResponseWriter
	control *http.ResponseController
	ctx     context.Context // cancelled with ErrRevoked when the token is revoked; nil: there is none
	began   bool
	status  int    // of the response; 0: 200
	request string // the operation's id, for metrics; empty: the request is not counted
	changes bool   // it has a valid token, and is not a GET
}

// bounded serves requests with a boundedWriter, and counts them.
func (s *service) bounded(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b := &boundedWriter{ResponseWriter: w, control: http.NewResponseController(w)}
		defer s.answered(b, time.Now())
		// The connection may have served another request, whose deadline has passed.
		b.deadline(time.Time{})
		// Buffered data is written after the handler returns.
		defer func() { b.deadline(time.Now().Add(writeTimeout)) }()
		next.ServeHTTP(b, r)
	})
}

// answered counts a request, and logs it with the id that the client got: at the level debug, or info if it failed here
// or a change was refused. Requests without a valid token are not logged: anybody could fill the disk. Of those that
// the cluster cannot answer now, one a second is: shops may report thousands of orders.
func (s *service) answered(w *boundedWriter, began time.Time) {
	s.metrics.observe(w, began)
	level := slog.LevelDebug
	if w.status >= http.StatusInternalServerError || w.status >= http.StatusBadRequest && w.changes {
		level = slog.LevelInfo
	}
	if now := s.Now().Unix(); w.status == http.StatusServiceUnavailable && s.busy.Swap(now) == now {
		level = slog.LevelDebug
	}
	if id := w.Header().Get("X-Request-Id"); id != "" {
		s.Logger.Log(context.Background(), level, "request", "request", id, "operation", w.request,
			"status", cmp.Or(w.status, http.StatusOK), "took", time.Since(began))
	}
}

// deadline sets the write deadline. Errors are ignored: only writers that are not connections have no
// deadlines, and those cannot stall.
func (w *boundedWriter) deadline(at time.Time) { _ = w.control.SetWriteDeadline(at) }

// endWith makes writing fail when ctx is cancelled with ErrRevoked, if the response has begun. One
// that has not begun is still written, because it reports the error.
func (w *boundedWriter) endWith(ctx context.Context) { w.ctx = ctx }

// WriteHeader implements http.ResponseWriter.
func (w *boundedWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

func (w *boundedWriter) Write(p []byte) (n int, err error) {
	if w.began && w.ctx != nil && errors.Is(context.Cause(w.ctx), endpoint.ErrRevoked) {
		return 0, endpoint.ErrRevoked
	}
	w.began = true
	defer w.deadline(time.Time{}) // streams may pause for long
	for {
		w.deadline(time.Now().Add(writeTimeout))
		part := p[n:min(n+maxWrite, len(p))]
		written, err := w.ResponseWriter.Write(part)
		if n += written; err != nil || n == len(p) {
			return n, err
		}
	}
}

// Flush implements http.Flusher.
func (w *boundedWriter) Flush() {
	w.began = true
	w.deadline(time.Now().Add(writeTimeout))
	defer w.deadline(time.Time{})
	_ = w.control.Flush() // the next write reports the error
}

// Unwrap is for http.ResponseController.
func (w *boundedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
