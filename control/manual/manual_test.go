package manual_test

import (
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"suodi/control/manual"
)

func get(handler http.Handler, path string) *httptest.ResponseRecorder {
	answer := httptest.NewRecorder()
	handler.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, path, nil))
	return answer
}

// pageNames returns the names of the pages in this folder.
func pageNames(t *testing.T) []string {
	t.Helper()
	names, err := filepath.Glob("*.md")
	if err != nil || len(names) < 45 {
		t.Fatalf("found %d pages: %v", len(names), err)
	}
	for i, file := range names {
		names[i] = strings.TrimSuffix(file, ".md")
	}
	return names
}

func TestAddresses(t *testing.T) {
	t.Parallel()
	book := manual.New([]byte(":root { --ink: black }"))
	for _, c := range []struct {
		path   string
		status int
		want   string
	}{
		{"/manual", http.StatusOK, "<title>The Suodi manual"},
		{"/manual/", http.StatusOK, "<title>The Suodi manual"},
		{"/manual/links", http.StatusOK, `<html lang="en">`},
		{"/manual/links.md", http.StatusOK, "<title>Links"},
		{"/manual/index.zh", http.StatusOK, `<html lang="zh-CN">`},
		{"/manual/style.css", http.StatusOK, "--ink: black"},
		{"/manual/nothing", http.StatusNotFound, `href="/manual/index"`},
		{"/manual/layout.html", http.StatusNotFound, "no such page"},
		{"/manual/../DESIGN", http.StatusNotFound, "no such page"},
		{"/manual/%ff%00", http.StatusNotFound, "no such page"},
	} {
		answer := get(book, c.path)
		if answer.Code != c.status || !strings.Contains(answer.Body.String(), c.want) {
			t.Errorf("%s: status %d, want %d and %q", c.path, answer.Code, c.status, c.want)
		}
	}
}

func TestIndexSpeaksTheBrowsersLanguage(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ path, accepted, want string }{
		{"/manual", "zh-CN,zh;q=0.9,en;q=0.8", "zh-CN"},
		{"/manual", "de,en;q=0.8,zh;q=0.5", "en"},
		{"/manual/index", "zh-CN", "en"},
	} {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, c.path, nil)
		request.Header.Set("Accept-Language", c.accepted)
		answer := httptest.NewRecorder()
		manual.New(nil).ServeHTTP(answer, request)
		if !strings.Contains(answer.Body.String(), `<html lang="`+c.want+`">`) {
			t.Errorf("%s for %s is not in %s", c.path, c.accepted, c.want)
		}
	}
}

func TestMarkdown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, source, want, unwanted string }{
		{name: "anchor", source: "## A node's `raft` folder", want: `id="a-nodes-raft-folder"`},
		{name: "Chinese anchor", source: "## 十分钟：从海报", want: `id="十分钟从海报"`},
		{name: "repeated heading", source: "## Same\n## Same", want: `id="same-1"`},
		{name: "page", source: "[a](disks.md#full)", want: `<a href="/manual/disks#full">a</a>`},
		{name: "other site", source: "[a](https://example.org/a.md)", want: `href="https://example.org/a.md"`},
		{name: "source file", source: "[the *map*](../DESIGN.md#a)", want: "<p>the <em>map</em> (control/DESIGN.md)</p>"},
		{name: "path as words", source: "[.package/ci](../../.package/ci)", want: "<p>.package/ci</p>"},
		{name: "raw HTML", source: "<script>1</script>\n\na <img src=x>", want: "<p>a ", unwanted: "<script|<img"},
		{name: "script in a link", source: "[a](javascript:alert(1))", want: ">a</a>", unwanted: "javascript"},
		{name: "aligned column", source: "| a |\n| --: |\n| 1 |", want: `align="right"`, unwanted: "style="},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			book := manual.FromFiles(fstest.MapFS{"page.md": {Data: []byte(c.source)}}, nil)
			body := get(book, "/manual/page").Body.String()
			if !strings.Contains(body, c.want) {
				t.Errorf("%q is missing in\n%s", c.want, body)
			}
			if c.unwanted != "" && regexp.MustCompile(c.unwanted).MatchString(body) {
				t.Errorf("%q is in\n%s", c.unwanted, body)
			}
		})
	}
}

func TestLineBreakIsSpaceOnlyInEnglish(t *testing.T) {
	t.Parallel()
	book := manual.FromFiles(fstest.MapFS{
		"page.md":    {Data: []byte("one,\ntwo")},
		"page.zh.md": {Data: []byte("海报，\n快闪")},
	}, nil)
	for path, want := range map[string]string{"/manual/page": "one,\ntwo", "/manual/page.zh": "海报，快闪"} {
		if body := get(book, path).Body.String(); !strings.Contains(body, want) {
			t.Errorf("%q is missing in\n%s", want, body)
		}
	}
}

// Nothing of a page is dropped as HTML or left as markup, and nothing is loaded from elsewhere.
func TestPagesRenderWhole(t *testing.T) {
	t.Parallel()
	code := regexp.MustCompile(`(?s)<code.*?</code>`)
	fault := regexp.MustCompile(`raw HTML omitted|\*\*|\]\(|\| ---|<img`)
	for _, name := range pageNames(t) {
		prose := code.ReplaceAllString(get(manual.New(nil), "/manual/"+name).Body.String(), "")
		if found := fault.FindString(prose); found != "" {
			t.Errorf("%s is rendered with %q", name, found)
		}
	}
}

func TestRenderedLinksLeadToHeadings(t *testing.T) {
	t.Parallel()
	book := manual.New(nil)
	bodies := map[string]string{"/manual": get(book, "/manual").Body.String()}
	for _, name := range pageNames(t) {
		bodies["/manual/"+name] = get(book, "/manual/"+name).Body.String()
	}
	href := regexp.MustCompile(`<a [^>]*href="([^"]*)"`)
	followed := 0
	for path, body := range bodies {
		for _, found := range href.FindAllStringSubmatch(body, -1) {
			target, err := (&url.URL{Path: path}).Parse(html.UnescapeString(found[1]))
			if err != nil {
				t.Fatal(err)
			}
			if target.IsAbs() || target.Path == "/" { // another site, or the console
				continue
			}
			followed++
			linked, exists := bodies[target.Path]
			if !exists || target.Fragment != "" && !strings.Contains(linked, ` id="`+target.Fragment+`"`) {
				t.Errorf("%s links to %s, which does not exist", path, found[1])
			}
		}
	}
	if followed < 300 {
		t.Errorf("only %d links were followed", followed)
	}
}

func TestIndexesListAllPages(t *testing.T) {
	t.Parallel()
	for _, name := range pageNames(t) {
		index := "index.md"
		if strings.HasSuffix(name, ".zh") {
			index = "index.zh.md"
		}
		listed, err := os.ReadFile(index)
		if err != nil {
			t.Fatal(err)
		}
		if name+".md" != index && !strings.Contains(string(listed), "]("+name+".md)") {
			t.Errorf("%s does not list %s.md", index, name)
		}
		if name != strings.ToLower(name) {
			t.Errorf("the name of %s.md is not in lower case", name)
		}
	}
}
