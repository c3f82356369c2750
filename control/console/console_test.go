package console_test

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"

	"suodi/control/console"
)

func pages() *console.Console {
	return console.FromFiles(fstest.MapFS{
		"index.html":      {Data: []byte("<!doctype html>" + strings.Repeat("<p>page</p>", 50))},
		"assets/a-123.js": {Data: []byte("1")},
		"icon.svg":        {Data: []byte("<svg/>")},
	})
}

func TestAnswers(t *testing.T) {
	t.Parallel()
	const browser, script = "text/html,application/xhtml+xml,*/*;q=0.8", "*/*"
	for _, c := range []struct {
		method, path, accept string
		want                 bool
		kind                 string
	}{
		{"GET", "/", browser, true, "text/html; charset=utf-8"},
		{"HEAD", "/links/go.example.com/a", browser, true, "text/html; charset=utf-8"},
		{"GET", "/", script, false, ""},
		{"GET", "/links", script, false, ""},
		{"POST", "/links", browser, false, ""},
		{"GET", "/assets/a-123.js", script, true, "text/javascript; charset=utf-8"},
		{"GET", "/assets/of-an-older-program.js", browser, false, ""},
		{"GET", "/icon.svg", script, true, "image/svg+xml"},
		{"GET", "/manual", script, true, "text/html; charset=utf-8"},
		{"GET", "/manual/style.css", script, true, "text/css; charset=utf-8"},
		{"POST", "/manual", browser, false, ""},
		{"GET", "/manuals", script, false, ""},
	} {
		r := httptest.NewRequest(c.method, c.path, nil)
		r.Header.Set("Accept", c.accept)
		if got := pages().Answers(r); got != c.want {
			t.Errorf("%s %s with Accept %s: Answers returns %v", c.method, c.path, c.accept, got)
		}
		if !c.want {
			continue
		}
		w := httptest.NewRecorder()
		pages().ServeHTTP(w, r)
		if w.Code != http.StatusOK || w.Header().Get("Content-Type") != c.kind || (c.method == "HEAD") != (w.Body.Len() == 0) {
			t.Errorf("%s %s: %d %v, %d bytes", c.method, c.path, w.Code, w.Header(), w.Body.Len())
		}
		if policy := w.Header().Get("Content-Security-Policy"); !strings.Contains(policy, "script-src 'self';") || strings.Contains(policy, "unsafe") {
			t.Errorf("%s: policy %q", c.path, policy)
		}
	}
}

func TestCaching(t *testing.T) {
	t.Parallel()
	get := func(path string, header ...string) *httptest.ResponseRecorder {
		r := httptest.NewRequest("GET", path, nil)
		r.Header.Set("Accept", "text/html")
		for i := 0; i < len(header); i += 2 {
			r.Header.Set(header[i], header[i+1])
		}
		w := httptest.NewRecorder()
		pages().ServeHTTP(w, r)
		return w
	}
	first := get("/", "Accept-Encoding", "gzip, br")
	unpacked, err := gzip.NewReader(first.Body)
	if err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(unpacked); err != nil || !strings.Contains(string(text), "<p>page</p>") {
		t.Errorf("document: %q, %v", text, err)
	}
	if again := get("/", "If-None-Match", first.Header().Get("ETag")); again.Code != http.StatusNotModified || again.Body.Len() > 0 {
		t.Errorf("unchanged document: %d, %d bytes", again.Code, again.Body.Len())
	}
	if cache := get("/assets/a-123.js").Header().Get("Cache-Control"); !strings.Contains(cache, "immutable") {
		t.Errorf("hashed file: Cache-Control %q", cache)
	}
	if cache := get("/").Header().Get("Cache-Control"); cache != "no-cache" {
		t.Errorf("document: Cache-Control %q", cache)
	}
}

// TestEmbeddedPages checks that a program serves its embedded pages, or says how to get them.
func TestEmbeddedPages(t *testing.T) {
	t.Parallel()
	r := httptest.NewRequest("GET", "/", nil)
	w := httptest.NewRecorder()
	console.New().ServeHTTP(w, r)
	if body := w.Body.String(); w.Code != http.StatusOK || !strings.Contains(body, "make build") && !strings.Contains(body, "/assets/") {
		t.Errorf("status %d, body %q", w.Code, body)
	}
}
