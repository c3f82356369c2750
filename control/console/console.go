package console

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"strings"
	"sync"

	"suodi/control/manual"
)

// built has the pages, which `make build` writes, and a notice for programs without them.
//
//go:embed built
var built embed.FS

// theme has the console's colours and fonts, which the manual shares.
//
//go:embed web/src/style/tokens.css
var theme []byte

const (
	document = "index.html"
	// hashed is the folder of files whose names change with their contents.
	hashed = "assets/"
)

// policy allows only resources from this server, and nothing inline. Pictures may also be
// chosen by users (blob) or embedded in style sheets (data). The editor adds its styles with
// scripts, as constructed style sheets, which no policy restricts.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob: data:; connect-src 'self'; font-src 'self'; " +
	"manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// Console serves the pages, and the manual.
type Console struct {
	files  map[string]*file // by path, without the first slash
	manual http.Handler
}

// New returns the console that is embedded in this program.
func New() *Console {
	pages, err := fs.Sub(built, "built/pages")
	if err == nil {
		_, err = fs.Stat(pages, document)
	}
	if err != nil {
		missing, _ := built.ReadFile("built/missing.html") // embedded above
		return &Console{files: map[string]*file{document: newFile(document, missing)}, manual: manual.New(theme)}
	}
	return FromFiles(pages)
}

// FromFiles returns a console with other pages. Files that cannot be read are skipped.
func FromFiles(pages fs.FS) *Console {
	c := &Console{files: map[string]*file{}, manual: manual.New(theme)}
	_ = fs.WalkDir(pages, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return nil //nolint:nilerr // the other files are served
		}
		if content, err := fs.ReadFile(pages, name); err == nil {
			c.files[name] = newFile(name, content)
		}
		return nil
	})
	return c
}

// Answers reports whether a request is for the console: for the manual, for one of its files or, if
// the client accepts HTML, for any other path, which the pages route themselves. The caller must
// check first that the API does not serve the path.
func (c *Console) Answers(r *http.Request) bool {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		return false
	}
	name := strings.TrimPrefix(r.URL.Path, "/")
	if manual.Owns(r.URL.Path) || name != document && c.files[name] != nil {
		return true
	}
	return strings.Contains(r.Header.Get("Accept"), "text/html") && !strings.HasPrefix(name, hashed)
}

// ServeHTTP answers a request for which Answers returns true.
func (c *Console) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	header := w.Header()
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Referrer-Policy", "no-referrer")
	header.Set("Content-Security-Policy", policy)
	if manual.Owns(r.URL.Path) {
		c.manual.ServeHTTP(w, r)
		return
	}
	name := strings.TrimPrefix(r.URL.Path, "/")
	f := c.files[name]
	if f == nil {
		f = c.files[document]
	}
	if f == nil {
		http.NotFound(w, r)
		return
	}
	header.Set("Content-Type", f.kind)
	header.Set("Vary", "Accept, Accept-Encoding")
	header.Set("ETag", f.tag)
	header.Set("Cache-Control", "no-cache")
	if strings.HasPrefix(name, hashed) {
		header.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	content := f.content
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		if small := f.compressed(); small != nil {
			header.Set("Content-Encoding", "gzip")
			content = small
		}
	}
	if r.Header.Get("If-None-Match") == f.tag {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	if r.Method == http.MethodGet {
		_, _ = w.Write(content) // the client may have disconnected
	}
}

// file is a file of the pages.
type file struct {
	content    []byte
	kind       string        // its Content-Type
	tag        string        // its ETag
	compressed func() []byte // gzip; returns nil if that is not smaller
}

func newFile(name string, content []byte) *file {
	sum := sha256.Sum256(content)
	f := &file{content: content, kind: mime.TypeByExtension(path.Ext(name)), tag: `W/"` + hex.EncodeToString(sum[:8]) + `"`}
	if kind, ok := kinds[path.Ext(name)]; ok {
		f.kind = kind
	}
	f.compressed = sync.OnceValue(func() []byte {
		var b bytes.Buffer
		w, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // fails only for invalid levels
		_, _ = w.Write(content)                               // a buffer does not fail
		if w.Close() != nil || b.Len() >= len(content) {
			return nil
		}
		return b.Bytes()
	})
	return f
}

// kinds has the content types that must not depend on the system's MIME table.
var kinds = map[string]string{
	".html": "text/html; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8",
	".svg": "image/svg+xml", ".png": "image/png", ".webmanifest": "application/manifest+json", ".json": "application/json",
}
