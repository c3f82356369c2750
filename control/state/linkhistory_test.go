package state_test

import (
	"fmt"
	"strings"
	"testing"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func (c *cluster) versions(slug string) []state.LinkVersion {
	c.t.Helper()
	versions, err := state.LinkVersions(c, link.Key{Domain: "go.example.com", Slug: link.Slug(slug)}, state.MaxVersions)
	check(c.t, err)
	return versions
}

func TestHistory(t *testing.T) {
	c := seeded(t)
	made := c.done(createLink(newLink("a", "https://example.org/1")))
	c.done(createLink(newLink("ab", "https://example.org/other"))) // whose key has a common prefix
	if got := c.versions("a"); len(got) != 0 {
		t.Fatalf("a link that was only made has %d versions", len(got))
	}
	second := c.done(updateLink(newLink("a", "https://example.org/2"), nil))
	c.done(updateLink(newLink("a", "https://example.org/3"), nil))
	c.done(updateLink(newLink("a", "https://example.org/3"), nil)) // changes nothing
	c.done(updateLink(newLink("ab", "https://example.org/more"), nil))
	got := c.versions("a")
	if len(got) != 2 || got[0].Link.URL != "https://example.org/2" || got[1].Link.URL != "https://example.org/1" ||
		got[0].Link.Revision != revision(second.GetRevision()) || got[1].Link.Revision != revision(made.GetRevision()) || got[0].ReplacedBy != "tester" {
		t.Fatalf("versions %+v", got)
	}

	c.done(deleteLink("a", false, nil))
	if got := c.versions("a"); len(got) != 2 {
		t.Errorf("in the trash a link has %d versions; want 2", len(got))
	}
	c.done(deleteLink("a", true, nil))
	if got := c.versions("a"); len(got) != 0 {
		t.Errorf("a released link left %d versions", len(got))
	}
	if got := c.versions("ab"); len(got) != 1 {
		t.Errorf("another link has %d versions; want 1", len(got))
	}
}

func TestHistoryIsBounded(t *testing.T) {
	c := seeded(t)
	c.done(createLink(newLink("a", "https://example.org/0")))
	for i := range state.MaxVersions + 20 {
		c.done(updateLink(newLink("a", fmt.Sprintf("https://example.org/%d", i+1)), nil))
	}
	got := c.versions("a")
	if len(got) != state.MaxVersions || got[0].Link.URL != "https://example.org/119" || got[len(got)-1].Link.URL != "https://example.org/20" {
		t.Fatalf("%d versions, from %s to %s", len(got), got[len(got)-1].Link.URL, got[0].Link.URL)
	}
	large := func(i int) *statepb.Link {
		l := newLink("b", fmt.Sprintf("https://example.org/%d", i))
		for range 8 {
			l.Routes = append(l.Routes, &statepb.Route{To: "https://example.org/" + strings.Repeat("x", 7000), Weekdays: []string{"sat"}})
		}
		return l
	}
	c.done(createLink(large(0)))
	for i := range 8 {
		c.done(updateLink(large(i+1), nil))
	}
	if got := c.versions("b"); len(got) != 4 || got[0].Link.URL != "https://example.org/7" {
		t.Errorf("%d versions of 56 KB each; want 4", len(got))
	}
}
