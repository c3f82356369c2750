package state_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func restoreLink(slug string) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_RestoreLink{RestoreLink: &statepb.RestoreLink{Domain: "go.example.com", Slug: slug}}}
}

func purgeTrash(p *statepb.PurgeTrash) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PurgeTrash{PurgeTrash: p}}
}

func keepTrash(days uint32) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_KeepTrash{KeepTrash: &statepb.KeepTrash{Days: days}}}
}

func (c *cluster) trash(q state.LinkQuery) string {
	c.t.Helper()
	q.Limit = 1000
	links, _, err := state.ListTrash(c, q)
	check(c.t, err)
	var slugs []string
	for _, l := range links {
		slugs = append(slugs, string(l.Slug))
	}
	return strings.Join(slugs, " ")
}

// A restored link is the same as before, also for edges, in lists, and for
// find-or-create.
func TestRestore(t *testing.T) {
	c := seeded(t)
	full := newLink("docs/*", "https://example.org/1")
	full.Tags, full.NotAfter, full.Guard = []string{"x"}, 1_900_000_000, []string{"wechat"}
	c.done(createLink(full))
	c.done(updateLink(newLink("docs/*", "https://example.org/2"), nil))
	c.done(updateLink(full, nil))
	was, values := c.link("docs/*"), c.unaudited()
	c.now = c.now.Add(time.Hour)
	c.refused(restoreLink("docs/*"), statepb.Refusal_REFUSAL_NOT_FOUND)
	c.done(deleteLink("docs/*", false, nil))

	links, _, err := state.ListTrash(c, state.LinkQuery{Limit: 5, Tag: "x"})
	check(t, err)
	if len(links) != 1 || links[0].URL != "https://example.org/1" || !links[0].DeletedAt.Equal(c.now) || links[0].DeletedBy != "tester" {
		t.Fatalf("in the trash %+v", links)
	}
	out := c.done(restoreLink("docs/*"))
	got := c.link("docs/*")
	if got.Revision == was.Revision || revision(out.GetRevision()) != got.Revision {
		t.Errorf("restored at %s, before %s", got.Revision, was.Revision)
	}
	if got.Revision = was.Revision; fmt.Sprint(got) != fmt.Sprint(was) {
		t.Errorf("restored %+v\nwas %+v", got, was)
	}
	if len(c.versions("docs/*")) != 2 {
		t.Errorf("%d versions", len(c.versions("docs/*")))
	}
	if found := c.done(findOrCreate(full)); !found.GetFound() {
		t.Error("find-or-create does not find a restored link")
	}
	for k := range c.unaudited() {
		if _, there := values[k]; !there && k[0] != 'C' { // the changelog
			t.Errorf("key %q is new", k)
		}
	}
	for k := range values {
		if _, there := c.values[k]; !there {
			t.Errorf("key %q is gone", k)
		}
	}
}

func TestPurge(t *testing.T) {
	c := seeded(t)
	purged := func(slug string) *state.Trashed {
		t.Helper()
		got, err := state.GetTrashed(c, link.Key{Domain: "go.example.com", Slug: link.Slug(slug)})
		check(t, err)
		return got
	}
	c.done(createLink(newLink("a", "https://example.org/secret")), createLink(newLink("b", "https://example.org/secret")))
	c.done(updateLink(newLink("a", "https://example.org/other"), nil))
	c.done(deleteLink("a", false, nil))
	purge := func(slug string) *statepb.Operation {
		op := deleteLink(slug, false, nil)
		op.GetDeleteLink().Purge = true
		return op
	}
	c.done(purge("a"), purge("b")) // from the trash, and directly
	c.refused(purge("a"), statepb.Refusal_REFUSAL_NOT_FOUND)
	for _, slug := range []string{"a", "b"} {
		if l := purged(slug); l == nil || !l.Purged {
			t.Errorf("%s: %+v", slug, l)
		}
		c.refused(restoreLink(slug), statepb.Refusal_REFUSAL_NOT_FOUND)
		c.refused(createLink(newLink(slug, "https://example.org/")), statepb.Refusal_REFUSAL_RESERVED)
	}
	for k, v := range c.unaudited() {
		if k[0] != 'C' && strings.Contains(string(v), "secret") {
			t.Errorf("%q still contains the destination of a purged link", k)
		}
	}
	if got := c.trash(state.LinkQuery{}); got != "" {
		t.Errorf("the trash has %s", got)
	}
	c.done(deleteLink("a", true, nil))
	c.done(createLink(newLink("a", "https://example.org/")))
}

// The trash is purged from the oldest link on, a limited number at a time, without newer links or
// those of other domains.
func TestPurgeTrash(t *testing.T) {
	c := seeded(t)
	c.done(putDomain("other.example"))
	for day := range 3 {
		for i := range 300 {
			c.done(createLink(newLink(fmt.Sprintf("s%d-%d", day, i), "https://example.org/")))
			c.done(deleteLink(fmt.Sprintf("s%d-%d", day, i), false, nil))
		}
		foreign := newLink(fmt.Sprintf("f%d", day), "https://example.org/")
		foreign.Domain = "other.example"
		c.done(createLink(foreign))
		c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{Domain: "other.example", Slug: foreign.GetSlug()}}})
		c.now = c.now.Add(24 * time.Hour)
	}
	before := c.now.Add(-36 * time.Hour) // after the links of two days
	if n, err := state.CountTrash(c, before, []string{"go.example.com"}); err != nil || n != 600 {
		t.Errorf("%d links are due, %v", n, err)
	}
	purge := &statepb.PurgeTrash{Before: before.UnixNano(), Domains: []string{"go.example.com"}, Release: true}
	first := c.done(purgeTrash(purge))
	if first.GetPurged() >= 600 || first.GetNext() == 0 {
		t.Fatalf("one command purged %d, next %d", first.GetPurged(), first.GetNext())
	}
	purge.After = first.GetNext()
	if second := c.done(purgeTrash(purge)); first.GetPurged()+second.GetPurged() != 600 || second.GetNext() != 0 {
		t.Errorf("the second purged %d, next %d", second.GetPurged(), second.GetNext())
	}
	if rest := strings.Fields(c.trash(state.LinkQuery{})); len(rest) != 303 || rest[0] != "f2" || !slices.Equal(rest[301:], []string{"f1", "f0"}) {
		t.Errorf("%d links are left, the last %s", len(rest), rest[max(0, len(rest)-2):])
	}
	c.done(createLink(newLink("s0-0", "https://example.org/"))) // its slug is free

	// The trash is purged automatically according to KeepTrash, and slugs stay taken.
	due := func() bool {
		t.Helper()
		due, err := state.TrashDue(c, c.now)
		check(t, err)
		return due
	}
	if out := c.done(purgeTrash(&statepb.PurgeTrash{})); out.GetPurged() != 0 || due() {
		t.Error("links are purged though no time is set")
	}
	c.done(keepTrash(2))
	c.now = c.now.Add(time.Minute)
	if !due() || c.done(purgeTrash(&statepb.PurgeTrash{})).GetPurged() != 2 || due() {
		t.Errorf("after two days are left: %.40s", c.trash(state.LinkQuery{}))
	}
	c.now = c.now.Add(24 * time.Hour)
	if !due() || c.done(purgeTrash(&statepb.PurgeTrash{})).GetPurged() != 301 {
		t.Errorf("a day later are left: %.40s", c.trash(state.LinkQuery{}))
	}
	c.refused(createLink(newLink("s2-7", "https://example.org/")), statepb.Refusal_REFUSAL_RESERVED)
}

// A link in the trash is found in any letter case after its domain has begun to fold
// case.
func TestTrashFolds(t *testing.T) {
	c := seeded(t)
	c.done(createLink(newLink("Sale", "https://example.org/")))
	c.done(deleteLink("Sale", false, nil))
	c.done(changeDomain(&statepb.Domain{Name: "go.example.com", FoldCase: true}, nil))
	if got := c.trash(state.LinkQuery{}); got != "sale" {
		t.Errorf("the trash has %q", got)
	}
	c.done(restoreLink("SALE"))
	if c.link("sale") == nil {
		t.Error("it is not restored")
	}
}
