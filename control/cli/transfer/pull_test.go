package transfer

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/feature/transfer/exchange/pull"
)

// TestClusterPullAgain checks that a second pull only replaces the data of the first one when the service
// answers, and that it can then be resumed.
func TestClusterPullAgain(t *testing.T) {
	t.Parallel()
	last := "" // page that the service sends before it refuses
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page := r.URL.Query().Get("page")
		if page > last {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		_, _ = fmt.Fprintf(w, `{"shortUrls":{"data":[{"shortCode":"p%s"}],"pagination":{"pagesCount":2}}}`, page)
	}))
	defer service.Close()
	file := filepath.Join(t.TempDir(), "links.pull")
	for _, step := range []struct {
		name   string
		resume bool
		last   string
		want   string // pages in the file
		hint   bool   // at --resume
	}{
		{"first", false, "2", "p1 p2", false},
		{"refused at once", false, "0", "p1 p2", false},
		{"refused later", false, "1", "p1", true},
		{"refused again", true, "1", "p1", true},
		{"resumed", true, "2", "p1 p2", false},
	} {
		last = step.last
		p := &pulling{service: "shlink", url: service.URL, key: "key", file: file, importing: &importing{
			resume: step.resume, Line: &command.Line{Printer: output.Printer{Stderr: io.Discard}},
		}}
		source, err := pull.New(pull.Config{Service: p.service, URL: p.url, Token: p.key})
		if err != nil {
			t.Fatal(err)
		}
		err = p.pull(t.Context(), source)
		text, _ := os.ReadFile(file)
		var has []string
		for _, code := range []string{"p1", "p2"} {
			if strings.Contains(string(text), code) {
				has = append(has, code)
			}
		}
		if got := strings.Join(has, " "); got != step.want || step.hint != (err != nil && strings.Contains(err.Error(), "--resume")) {
			t.Errorf("%s: the file has %q, want %q; %v", step.name, got, step.want, err)
		}
	}
}
