package api

import (
	"encoding/json"
	"net/http"
	"runtime/debug"
	"strings"

	"suodi/control/api/chinese"
	"suodi/control/api/endpoint"
)

// recover answers 500 when a request's handler panics.
func (s *service) recover(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			reason := recover()
			if reason == http.ErrAbortHandler { //nolint:errorlint // panics carry the value itself
				panic(reason)
			}
			if reason != nil {
				s.Logger.Error("request handler panicked", "request", w.Header().Get("X-Request-Id"),
					"path", r.URL.Path, "reason", reason, "stack", string(debug.Stack()))
				writeProblem(w, r, http.StatusInternalServerError,
					"the request failed because of an internal error; see the server's log for the reason")
			}
		}()
		next.ServeHTTP(w, r)
	})
}

// methods answers wrong methods with a problem instead of the mux's plain text.
func methods(mux *http.ServeMux) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, pattern := mux.Handler(r); pattern != "/" && pattern != "" {
			mux.ServeHTTP(w, r)
			return
		}
		var allowed []string
		for _, method := range []string{"GET", "POST", "PUT", "PATCH", "DELETE"} {
			other := r.Clone(r.Context())
			other.Method = method
			if _, pattern := mux.Handler(other); pattern != "/" && pattern != "" {
				allowed = append(allowed, method)
			}
		}
		if len(allowed) == 0 {
			mux.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Allow", strings.Join(allowed, ", "))
		writeProblem(w, r, http.StatusMethodNotAllowed,
			r.Method+" is not allowed here; allowed: "+strings.Join(allowed, ", "))
	})
}

// writeProblem writes a problem without the API framework, in the client's language.
func writeProblem(w http.ResponseWriter, r *http.Request, status int, detail string) {
	if endpoint.ReadsChinese(r.Header.Get("Accept-Language")) {
		detail, _ = chinese.Translate(detail)
	}
	w.Header().Set("Content-Type", "application/problem+json")
	if status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", endpoint.RetryAfter)
	}
	w.WriteHeader(status)
	// An error means that the client has disconnected.
	_ = json.NewEncoder(w).Encode(endpoint.Problem(status, detail))
}
