package state_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func renameLink(slug string, to *statepb.Link, expected *feedpb.Revision) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_RenameLink{RenameLink: &statepb.RenameLink{
		Domain: to.GetDomain(), Slug: slug, Link: to, Expected: expected,
	}}}
}

func aliased(slug, url string, aliases ...string) *statepb.Link {
	l := newLink(slug, url)
	l.Aliases = aliases
	return l
}

// served lists the slugs that edges serve: "slug" or, for an alias, "alias=slug".
func (c *cluster) served() string {
	c.t.Helper()
	var slugs []string
	for n := range uint16(link.Buckets) {
		check(c.t, state.Bucket(c, n, func(key, value []byte) bool {
			k, err := link.ParseKey(key)
			check(c.t, err)
			record, err := link.CheckRecord(value)
			check(c.t, err)
			slug := string(k.Slug)
			if main := record.MainSlug(); main != nil {
				slug += "=" + string(main)
			}
			slugs = append(slugs, slug)
			return true
		}))
	}
	slices.Sort(slugs)
	return strings.Join(slugs, " ")
}

func (c *cluster) serves(want string) {
	c.t.Helper()
	if got := c.served(); got != want {
		c.t.Errorf("edges serve %q; want %q", got, want)
	}
}

func TestRename(t *testing.T) {
	c := seeded(t)
	c.done(createLink(newLink("a", "https://example.org/1")), createLink(newLink("other", "https://example.org/")))
	was := c.link("a")
	c.done(updateLink(newLink("a", "https://example.org/2"), nil))

	c.refused(renameLink("a", newLink("other", "https://example.org/2"), nil), statepb.Refusal_REFUSAL_EXISTS)
	c.refused(renameLink("a", newLink("b", "https://example.org/2"), at(1)), statepb.Refusal_REFUSAL_CHANGED)
	c.refused(renameLink("a", aliased("b", "https://example.org/2", "other"), nil), statepb.Refusal_REFUSAL_EXISTS)
	c.serves("a other")

	c.done(renameLink("a", aliased("b", "https://example.org/2", "a"), nil))
	c.serves("a=b b other")
	for _, slug := range []string{"a", "b"} {
		if l := c.link(slug); l == nil || l.ID != was.ID || l.Slug != "b" || !slices.Equal(l.Aliases, []string{"a"}) {
			t.Errorf("%s is %+v", slug, l)
		}
	}
	if versions := c.versions("b"); len(versions) != 2 || versions[0].Link.Slug != "a" || versions[1].Link.URL != "https://example.org/1" {
		t.Errorf("versions %+v", versions)
	}
	if slugs, _ := c.list(state.LinkQuery{Limit: 9}); !slices.Equal(slugs, []string{"other", "b"}) {
		t.Errorf("listed are %v", slugs)
	}

	// No other link can take an alias, and an alias cannot be deleted or point to itself.
	c.refused(createLink(newLink("a", "https://example.org/")), statepb.Refusal_REFUSAL_ALIAS)
	c.refused(updateLink(aliased("other", "https://example.org/", "a"), nil), statepb.Refusal_REFUSAL_ALIAS)
	c.refused(updateLink(aliased("other", "https://example.org/", "other"), nil), statepb.Refusal_REFUSAL_MALFORMED)
	c.refused(deleteLink("a", true, nil), statepb.Refusal_REFUSAL_NOT_FOUND)
	c.done(renameLink("b", aliased("c", "https://example.org/2", "a", "b"), nil))
	c.serves("a=c b=c c other")

	// Back to the first slug, as undo does, and without an alias.
	c.done(renameLink("c", newLink("a", "https://example.org/2"), nil))
	c.serves("a other")
	c.done(createLink(newLink("b", "https://example.org/")))
}

func TestAliasesInTheTrash(t *testing.T) {
	c := seeded(t)
	c.done(createLink(aliased("a", "https://example.org/", "b", "c")))
	c.serves("a b=a c=a")
	c.done(deleteLink("a", false, nil))
	c.serves("")
	c.refused(createLink(newLink("b", "https://example.org/")), statepb.Refusal_REFUSAL_ALIAS)
	c.done(restoreLink("a"))
	c.serves("a b=a c=a")
	c.done(updateLink(aliased("a", "https://example.org/", "c"), nil))
	c.serves("a c=a")
	c.done(createLink(newLink("b", "https://example.org/")))

	purge := deleteLink("a", false, nil)
	purge.GetDeleteLink().Purge = true
	c.done(purge)
	c.serves("b")
	c.refused(createLink(newLink("c", "https://example.org/")), statepb.Refusal_REFUSAL_ALIAS)
	c.done(deleteLink("a", true, nil))
	c.done(createLink(newLink("c", "https://example.org/")))
	c.serves("b c")
}

// A link's visits are counted together for all its slugs, and the count continues when the link is
// renamed.
func TestRenamedLinkKeepsItsVisits(t *testing.T) {
	c := seeded(t)
	c.done(createLink(quotaLink(100)))
	first := c.lease("e1", 1, 0)
	renamed := quotaLink(100)
	renamed.Slug, renamed.Aliases = "b", []string{"a"}
	c.done(renameLink("a", renamed, nil))
	if got := c.left(); got != 75 {
		t.Errorf("%d are left", got)
	}
	c.done(returnVisits("e1", first.GetId(), 10)) // under the old slug
	if got := c.left(); got != 90 {
		t.Errorf("%d are left after 15 were returned", got)
	}
	if again := c.lease("e1", 1, 0); again.GetFrom() != 10 {
		t.Errorf("an edge that only knows the alias leases %v", again)
	}
}

func TestFoldingAliases(t *testing.T) {
	c := seeded(t)
	c.done(
		createLink(aliased("Main", "https://example.org/", "Old", "plain")),
		createLink(aliased("low", "https://example.org/", "Up")),
		createLink(aliased("gone", "https://example.org/", "Also")),
	)
	c.done(deleteLink("gone", false, nil))
	c.done(changeDomain(&statepb.Domain{Name: "go.example.com", FoldCase: true}, nil))
	c.serves("low main old=main plain=main up=low")
	c.done(restoreLink("gone"))
	c.serves("also=gone gone low main old=main plain=main up=low")
	for _, slug := range []string{"OLD", "Main", "UP"} {
		if c.link(slug) == nil {
			t.Errorf("%s finds no link", slug)
		}
	}
}

// Rows of one import cannot take each other's slugs.
func TestImportedAliases(t *testing.T) {
	c := seeded(t)
	c.done(beginImport("job", "r"))
	var rows []*statepb.ImportedLink
	for i, l := range []*statepb.Link{
		aliased("a", "https://example.org/", "b"), newLink("b", "https://example.org/"),
		aliased("c", "https://example.org/", "a"), aliased("d", "https://example.org/", "e"),
	} {
		rows = append(rows, &statepb.ImportedLink{Row: uint64(i + 1), Link: l})
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_ImportLinks{ImportLinks: &statepb.ImportLinks{Id: "job", First: 1, Last: uint64(len(rows)), Links: rows}}})
	links, _ := c.list(state.LinkQuery{Limit: 9})
	slices.Sort(links)
	names := map[string]bool{}
	for _, slug := range strings.Fields(c.served()) {
		alias, _, _ := strings.Cut(slug, "=")
		if names[alias] {
			t.Errorf("%s is served twice", alias)
		}
		names[alias] = true
	}
	// Rows are imported in the order of their keys, so the test does not say which link gets a
	// slug: but each slug must have one link, and the other rows a note.
	if len(links) < 2 || !slices.Contains(links, "d") || c.served() == "" {
		t.Errorf("links %v, served %s", links, c.served())
	}
	notes := 0
	check(t, state.ImportNotes(c, "job", 1, func(*statepb.RowNote) bool {
		notes++
		return true
	}))
	if notes+len(links) != len(rows) {
		t.Errorf("%d links and %d notes of %d rows", len(links), notes, len(rows))
	}
}

// Clicks are counted by slug, so those of a link are the clicks on each slug while the link had it.
func TestHeldSlugs(t *testing.T) {
	c := seeded(t)
	begin := c.now
	day := func(n int, ops ...*statepb.Operation) {
		c.now = begin.AddDate(0, 0, n)
		c.done(ops...)
	}
	day(0, createLink(newLink("a", "https://example.org/")))
	day(1, updateLink(newLink("a", "https://example.org/1"), nil))
	day(2, renameLink("a", newLink("b", "https://example.org/1"), nil))
	day(3, createLink(newLink("a", "https://example.org/2")))
	day(4, updateLink(aliased("b", "https://example.org/1", "c"), nil))
	day(5, renameLink("b", aliased("d", "https://example.org/1", "b"), nil))
	for slug, want := range map[string]string{"a": "a 3-", "d": "a 0-2 b 2- c 4-5 d 5-"} {
		held, err := state.HeldSlugs(c, c.link(slug))
		check(t, err)
		var got []string
		for _, h := range held {
			text := fmt.Sprintf("%s %d-", h.Slug, int(h.Since.Sub(begin).Hours()/24))
			if !h.Until.IsZero() {
				text += fmt.Sprint(int(h.Until.Sub(begin).Hours() / 24))
			}
			got = append(got, text)
		}
		if got := strings.Join(got, " "); got != want {
			t.Errorf("%s held %s; want %s", slug, got, want)
		}
	}
}
