package state_test

import (
	"slices"
	"testing"

	"suodi/control/state"
	"suodi/control/state/statepb"
)

func ordered(slug, id string) *statepb.Link {
	l := newLink(slug, "https://example.org/"+slug)
	l.ExternalId = id
	return l
}

// holds checks which link has an external id.
func (c *cluster) holds(id string, want ...string) {
	c.t.Helper()
	links, err := state.WithExternalID(c, id, state.LinkQuery{})
	check(c.t, err)
	var slugs []string
	for _, l := range links {
		slugs = append(slugs, string(l.Slug))
	}
	if !slices.Equal(slugs, want) {
		c.t.Errorf("%s is the external id of %v; want %v", id, slugs, want)
	}
}

func TestExternalID(t *testing.T) {
	taken := statepb.Refusal_REFUSAL_EXTERNAL_ID
	c := seeded(t)
	// Of two in one command, and so of two at once, one succeeds.
	outcomes := c.do(createLink(ordered("a", "17")), createLink(ordered("b", "17")))
	if out := outcomes[1]; outcomes[0].GetRefusal() != 0 || out.GetRefusal() != taken || out.GetDetail() != host+"/a" {
		t.Errorf("outcomes %v", outcomes)
	}
	c.holds("17", "a")
	c.holds("1")

	find := createLink(ordered("b", "17"))
	find.GetCreateLink().FindOrCreate = true
	if out := c.done(find); !out.GetFound() || out.GetLink().GetSlug() != "a" {
		t.Errorf("found %v", out)
	}

	c.done(createLink(newLink("b", "https://example.org/")))
	c.refused(updateLink(ordered("b", "17"), nil), taken)
	c.done(updateLink(ordered("a", "17"), nil)) // its own
	c.done(renameLink("a", ordered("c", "17"), nil))
	c.holds("17", "c")
	c.refused(renameLink("b", ordered("d", "17"), nil), taken)
	c.done(renameLink("c", ordered("a", "18"), nil))
	c.holds("17")
	c.holds("18", "a")

	// The trash frees it, and restoring takes it back.
	c.done(deleteLink("a", false, nil))
	c.holds("18")
	c.done(restoreLink("a"))
	c.holds("18", "a")
	c.done(deleteLink("a", false, nil))
	c.done(updateLink(ordered("b", "18"), nil))
	c.refused(restoreLink("a"), taken)
	c.done(updateLink(newLink("b", "https://example.org/"), nil))
	c.done(restoreLink("a"))
	c.holds("18", "a")

	// Imports, where two rows have the same id, too.
	rows := &statepb.ImportLinks{Id: "job", First: 1, Last: 3, Links: []*statepb.ImportedLink{
		{Row: 1, Link: ordered("e", "18")}, {Row: 2, Link: ordered("f", "19")}, {Row: 3, Link: ordered("g", "19")},
	}}
	c.done(beginImport("job", "file"), &statepb.Operation{Operation: &statepb.Operation_ImportLinks{ImportLinks: rows}})
	if job := c.job("job"); job.GetCreated() != 1 || job.GetFailed() != 2 {
		t.Errorf("imported %v", job)
	}
	c.holds("18", "a")
}
