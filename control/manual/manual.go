package manual

import (
	"embed"
	"errors"
	"io/fs"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/text/language"
)

const (
	root       = "/manual"
	index      = "index"
	styleSheet = "style.css"
)

//go:embed *.md
var pages embed.FS

//go:embed style.css
var style []byte

// Manual serves the pages to anybody: they are the same for every installation. It sets no security headers, which are
// the business of whoever mounts it; pages have no scripts, and load only their style sheet and /icon.svg.
type Manual struct {
	pages fs.FS
	style []byte
}

// New returns the manual that is embedded in this program. The theme is a style sheet with the variables for colours,
// fonts and sizes that style.css uses.
func New(theme []byte) *Manual { return FromFiles(pages, theme) }

// FromFiles returns a manual with other pages.
func FromFiles(pages fs.FS, theme []byte) *Manual {
	return &Manual{pages: pages, style: slices.Concat(theme, style)}
}

// Owns reports whether a path is the manual's, whether or not there is such a page.
func Owns(path string) bool { return path == root || strings.HasPrefix(path, root+"/") }

// ServeHTTP answers a request for a path that the manual owns. A page is rendered for each request, which is quick,
// so a node keeps nothing for a manual that nobody reads.
func (m *Manual) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := strings.Trim(strings.TrimPrefix(r.URL.Path, root), "/")
	if name == styleSheet {
		respond(w, http.StatusOK, "text/css; charset=utf-8", m.style)
		return
	}

	status := http.StatusOK
	name = strings.TrimSuffix(name, ".md")
	if name == "" {
		name = indexFor(r.Header.Get("Accept-Language"))
		w.Header().Add("Vary", "Accept-Language")
	}
	source, err := fs.ReadFile(m.pages, name+".md")
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrInvalid) {
		status, name, source = http.StatusNotFound, "missing", []byte(missingPage)
	} else if err != nil {
		http.Error(w, "the page cannot be read", http.StatusInternalServerError)
		return
	}

	document, err := render(name, source)
	if err != nil {
		http.Error(w, "the page cannot be rendered", http.StatusInternalServerError)
		return
	}
	respond(w, status, "text/html; charset=utf-8", document)
}

// indexFor returns the index in Chinese for a browser that prefers it to English. /manual/index is always English.
func indexFor(acceptLanguage string) string {
	tags, _, _ := language.ParseAcceptLanguage(acceptLanguage) // A broken header has no preferences.
	for _, tag := range tags {
		switch base, _ := tag.Base(); base.String() {
		case "zh":
			return index + ".zh"
		case "en":
			return index
		}
	}
	return index
}

const missingPage = `# There is no such page

[The index](index.md) lists all pages of the manual.

手册里没有这一页。[目录](index.zh.md)列出了所有页面。
`

func respond(w http.ResponseWriter, status int, contentType string, body []byte) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Cache-Control", "no-cache") // an upgrade changes the pages
	w.WriteHeader(status)
	_, _ = w.Write(body) // the client may have disconnected
}
