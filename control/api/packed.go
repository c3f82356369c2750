package api

import (
	"compress/gzip"
	"net/http"
	"strings"

	"suodi/control/api/endpoint"
)

// minPacked is the size in bytes from which on a response is compressed. Smaller ones fit into a packet.
const minPacked = 1400

// packed compresses JSON for pages in browsers, which may be far away: a hundred links are 100 KB, or 7 KB
// compressed. Programs are mostly near. What has a secret is not compressed: it would be shorter if a visitor had
// guessed a part of that.
func packed(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fromOwnPage := r.Header.Get("Sec-Fetch-Site") == "same-origin"
		if r.Method != http.MethodGet || !fromOwnPage || !strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
			next.ServeHTTP(w, r)
			return
		}
		p := &packingWriter{ResponseWriter: w, caller: endpoint.CallerOf(r.Context())}
		next.ServeHTTP(p, r)
		p.end()
	})
}

// packingWriter decides with the first write whether to compress the response.
type packingWriter struct {
	http.ResponseWriter
	caller endpoint.Caller
	status int // 0: 200
	began  bool
	pack   *gzip.Writer // nil: the response is not compressed
}

// WriteHeader implements http.ResponseWriter.
func (w *packingWriter) WriteHeader(status int) { w.status = status }

func (w *packingWriter) begin(size int) {
	if w.began {
		return
	}
	w.began = true
	h := w.Header()
	isJSON := strings.HasPrefix(h.Get("Content-Type"), "application/json")
	if isJSON && size >= minPacked && !w.caller.GetsSecret() {
		h.Set("Content-Encoding", "gzip")
		h.Add("Vary", "Accept-Encoding")
		h.Del("Content-Length")
		w.pack, _ = gzip.NewWriterLevel(w.ResponseWriter, gzip.BestSpeed) // a valid level
	}
	if w.status != 0 {
		w.ResponseWriter.WriteHeader(w.status)
	}
}

func (w *packingWriter) Write(p []byte) (int, error) {
	w.begin(len(p))
	if w.pack != nil {
		return w.pack.Write(p)
	}
	return w.ResponseWriter.Write(p)
}

// Flush implements http.Flusher, for streams.
func (w *packingWriter) Flush() {
	w.begin(0)
	if w.pack != nil {
		_ = w.pack.Flush() // the next write reports the error
	}
	_ = http.NewResponseController(w.ResponseWriter).Flush()
}

// Unwrap is for http.ResponseController.
func (w *packingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *packingWriter) end() {
	w.begin(0)
	if w.pack != nil {
		_ = w.pack.Close() // an error means that the client has disconnected
	}
}
