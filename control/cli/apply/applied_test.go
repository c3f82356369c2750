package apply

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"suodi/control/cli/command"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

// declare reads a declaration from a file, for a domain that allows tel links.
func declare(t *testing.T, text string) *applying {
	t.Helper()
	file := filepath.Join(t.TempDir(), "links.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	a := &applying{owner: "shop", roots: []string{file}, domains: command.Domains{All: []client.Domain{{Name: "go.example.com", AppSchemes: []string{"tel"}}}}}
	var err error
	if a.declaration, err = readDeclared(a.roots, defaults{"go.example.com", func(link.Domain) (*time.Location, error) { return time.UTC, nil }, os.Getenv}); err != nil {
		t.Fatal(err)
	}
	return a
}

// TestAsStored checks that fields match if the API stores them in another spelling.
func TestAsStored(t *testing.T) {
	t.Parallel()
	a := declare(t, `links:
  - slug: shop
    url: "tel:+49 30 123"
    title: "Cafe\u0301  "
    note: |
      Ask Li
      on Mondays
    allow: [WeChat, browser]
    tags: [b, a]
`)
	d := a.things[0]
	stored := link.Link{Domain: "go.example.com", Slug: "shop"}
	text, err := json.Marshal(d.fields)
	if err == nil {
		err = json.Unmarshal(text, &stored)
	}
	if problems := stored.Normalize(link.DestinationPolicy{Schemes: []string{"tel"}}); err != nil || len(problems) > 0 {
		t.Fatal(err, problems)
	}
	is := map[string]any{}
	if text, err = json.Marshal(&stored); err == nil {
		err = json.Unmarshal(text, &is)
	}
	if found := a.differences(d, is); err != nil || len(found) > 0 {
		t.Errorf("%v, %v", found, err)
	}
	is["title"], is["tags"] = "Tea", []any{"a"}
	if found := a.differences(d, is); len(found) != 2 {
		t.Errorf("differences: %v; want 2", found)
	}
}

// TestMerges checks that a mapping's own values override merged ones, and that merged values
// keep their types.
func TestMerges(t *testing.T) {
	t.Parallel()
	a := declare(t, `links:
  - &a {slug: a, url: https://example.org/, title: 007, utm: &u {source: flyer, medium: 1e3}}
  - {slug: b, utm: {source: poster, <<: *u}, <<: *a}
  - {<<: [*a, {not_after: 2031-05-31, title: no}], slug: c}
`)
	got := map[string]string{}
	for _, d := range a.things {
		text, err := json.Marshal(d.fields)
		if err != nil {
			t.Fatal(err)
		}
		got[d.name] = string(text)
	}
	for name, want := range map[string]string{
		"go.example.com/b": `{"title":"007","url":"https://example.org/","utm":{"medium":"1e3","source":"poster"}}`,
		"go.example.com/c": `{"not_after":"2031-06-01T00:00:00Z","title":"007","url":"https://example.org/","utm":{"medium":"1e3","source":"flyer"}}`,
	} {
		if got[name] != want {
			t.Errorf("%s: %s; want %s", name, got[name], want)
		}
	}
}

// TestPruneNothing checks that a list with all entries commented out removes nothing.
func TestPruneNothing(t *testing.T) {
	t.Parallel()
	for text, refused := range map[string]string{
		"links:\n  # - {slug: a, url: https://example.org/}\n":                                    "declares nothing",
		"domains: [{name: go.example.com}]\nlinks:\n  # - {slug: a, url: https://example.org/}\n": "write `links: []`",
		"links: [{slug: b, url: https://example.org/}]\n---\nlinks:\n  # - {slug: a}\n":           "write `links: []`",
		"domains: [{name: go.example.com}]\nlinks: []\n":                                          "",
		"links: []\n": "",
	} {
		a := declare(t, text)
		a.prune, a.owned = true, map[string]string{"link go.example.com/a": "shop", "domain go.example.com": "shop"}
		err := a.collectRemovals()
		if refused == "" && err != nil || refused != "" && (err == nil || !strings.Contains(err.Error(), refused)) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// TestPruneEmptyFile checks that nothing is removed while one of several files is empty: the disk
// may have been full when it was written.
func TestPruneEmptyFile(t *testing.T) {
	t.Parallel()
	for text, refused := range map[string]bool{"": true, "---\n": true, "# links\n": true, "{}": true, "links: []": false} {
		a := declare(t, "domains: [{name: go.example.com}]")
		file := filepath.Join(t.TempDir(), "more.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := a.readFile(file, defaults{}); err != nil {
			t.Fatal(err)
		}
		a.prune, a.owned = true, map[string]string{"domain go.example.com": "shop"}
		if err := a.collectRemovals(); err != nil {
			t.Errorf("%q, with nothing to remove: %v", text, err)
		}
		a.owned["link go.example.com/a"] = "shop"
		if err := a.collectRemovals(); refused != (err != nil) || refused && !strings.HasPrefix(err.Error(), file+" declares nothing") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// TestKnownNames checks that names only ignore case if their domain does.
func TestKnownNames(t *testing.T) {
	t.Parallel()
	e := &existing{domains: map[string]bool{"a.example": true, "b.example": true}, folds: map[string]bool{"b.example": true}}
	for name, want := range map[string]string{"a.example/Old": "a.example/Old", "b.example/Old": "b.example/old"} {
		d := &declared{kind: kind{name: "link"}, name: name}
		if got := e.nameOf(d); got != want || !e.knows(d) {
			t.Errorf("%s is %s, known: %t", name, got, e.knows(d))
		}
	}
}
