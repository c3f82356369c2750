package state_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// withPaths returns a cluster of the version that has paths.
func withPaths(t *testing.T) *cluster {
	t.Helper()
	c := seeded(t)
	c.done(raiseToPaths())
	return c
}

func raiseToPaths() *statepb.Operation {
	raise := &statepb.RaiseClusterVersion{Version: state.PathsVersion}
	return &statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: raise}}
}

func edited(l *statepb.Link, change func(*statepb.Link)) *statepb.Link {
	change(l)
	return l
}

func TestLoops(t *testing.T) {
	forwardsQuery := func(l *statepb.Link) { l.ForwardQuery = "append" }
	type links = []*statepb.Link
	for _, test := range []struct {
		name  string
		links links  // the last is tried
		want  string // the loop; empty: there is none
	}{
		{"itself", links{newLink("a", "/a?x=1#top")}, "/a → /a?x=1 → /a?x=1"},
		{"three", links{newLink("a", "/b"), newLink("b", "/%E8%8C%B6"), newLink("茶", "/a")}, "/茶 → /a → /b → /茶"},
		{"alias", links{newLink("a", "/old"), aliased("b", "/a", "old")}, "/b → /a → /old → /a"},
		{"ignored slash", links{newLink("a", "/b/"), newLink("b", "/a")}, "/b → /a → /b/ → /a"},
		{"added slash", links{newLink("a", "/a/")}, ""},
		{"removed slash", links{newLink("a/", "/a")}, ""},
		{"variant", links{newLink("p?id=1", "/p?id=2"), newLink("p?id=2", "/p?id=1")}, "/p?id=2 → /p?id=1 → /p?id=2"},
		{"other variant", links{newLink("p?id=1", "/p?id=2")}, ""},
		{
			"forwarded query",
			links{edited(newLink("p?id=1", "/p?new"), forwardsQuery)},
			"/p?id=1 → /p?id=1&new → /p?id=1&new",
		},
		{"into its own prefix", links{newLink("d/*", "/d/v/")}, "/d/* → /d/v/* → /d/v/v/*"},
		{"out of a prefix", links{newLink("d/v/*", "/d/")}, ""},
		{"through a prefix", links{newLink("a/*", "/b/"), newLink("b/x", "/a/x")}, "/b/x → /a/x → /b/x"},
		{"twice through a prefix", links{newLink("a/*", "/b/"), newLink("b/x", "/a/y"), newLink("c", "/a/x")}, ""},
		{"route", links{newLink("a", "/b"), edited(newLink("b", "/"), func(l *statepb.Link) {
			l.Routes = []*statepb.Route{{Countries: []string{"DE"}, To: "/a"}}
		})}, "/b → /a → /b"},
		{"paused", links{newLink("a", "/b"), edited(newLink("b", "/a"), func(l *statepb.Link) {
			l.State = uint32(link.StatePaused)
		})}, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			c, last := withPaths(t), len(test.links)-1
			for _, l := range test.links[:last] {
				c.done(createLink(l))
			}
			out := c.do(createLink(test.links[last]))[0]
			if out.GetDetail() != test.want || (out.GetRefusal() == statepb.Refusal_REFUSAL_LOOP) != (test.want != "") {
				t.Errorf("got %v %q, want %q", out.GetRefusal(), out.GetDetail(), test.want)
			}
		})
	}
}

func TestLoopsInBatchesAndUpdates(t *testing.T) {
	c := withPaths(t)
	outcomes := c.do(createLink(newLink("a", "/b")), createLink(newLink("b", "/a")), createLink(newLink("b", "/c")))
	if outcomes[1].GetRefusal() != statepb.Refusal_REFUSAL_LOOP || c.link("b").URL != "/c" {
		t.Errorf("the batch has %v", outcomes)
	}
	c.refused(updateLink(newLink("b", "/a"), nil), statepb.Refusal_REFUSAL_LOOP)
	c.refused(renameLink("a", newLink("c", "/b"), nil), statepb.Refusal_REFUSAL_LOOP)

	for i := range 101 {
		c.done(createLink(newLink(fmt.Sprint("n", i+1), fmt.Sprint("/n", i))))
	}
	c.refused(createLink(newLink("far", "/n101")), statepb.Refusal_REFUSAL_LONG_CHAIN)
}

// Deleting a link may leave a loop. It is listed, and its links can still be changed.
func TestChainsAreListed(t *testing.T) {
	c := withPaths(t)
	c.done(createLink(newLink("p?id=1", "https://example.org/")), createLink(newLink("p", "/p?id=1")))
	c.done(createLink(newLink("direct", "/page")))
	chainOfP := func() string {
		chain, err := state.NewLinkChains(c, nil).Of(c.link("p"))
		check(t, err)
		return fmt.Sprint(chain)
	}
	slugs, _ := c.list(state.LinkQuery{Chained: true, Limit: 10})
	if got := chainOfP(); got != "&{[/p?id=1 https://example.org/] false}" || !slices.Equal(slugs, []string{"p"}) {
		t.Errorf("listed %v with %s", slugs, got)
	}
	c.done(deleteLink("p?id=1", false, nil))
	if got := chainOfP(); got != "&{[/p?id=1 /p?id=1] true}" {
		t.Errorf("the chain is %s", got)
	}
	c.done(updateLink(edited(newLink("p", "/p?id=1"), func(l *statepb.Link) { l.Title = "Products" }), nil))
}

func TestFoldingMakesNoLoop(t *testing.T) {
	c := withPaths(t)
	c.done(createLink(newLink("Tea", "/tea")), createLink(newLink("P?ID=A", "/new")))
	folding := changeDomain(&statepb.Domain{Name: "go.example.com", FoldCase: true}, nil)
	c.refused(folding, statepb.Refusal_REFUSAL_LOOP)
	c.done(updateLink(newLink("Tea", "/green"), nil), folding)
	if c.link("tea") == nil || c.link("p?ID=A") == nil || c.forms() != "?" {
		t.Errorf("links or their forms %q are lost", c.forms())
	}
}

// forms returns those that edges get with the domain.
func (c *cluster) forms() string {
	domain := &feedpb.Domain{}
	check(c.t, state.Bucket(c, feed.BucketDomains, func(_, value []byte) bool {
		check(c.t, proto.Unmarshal(value, domain))
		return false
	}))
	return strings.Join(domain.GetAddressForms(), " ")
}

func TestForms(t *testing.T) {
	c := withPaths(t)
	c.done(createLink(newLink("p?a=1&b=1", "/x")), createLink(aliased("q?a=2&b=2", "/x", "dir/", "q?c")))
	c.done(deleteLink("p?a=1&b=1", false, nil))
	if got := c.forms(); got != "/ ? ?a&b" {
		t.Errorf("forms are %q", got)
	}
	c.done(renameLink("q?a=2&b=2", newLink("q", "/x"), nil))
	if got := c.forms(); got != "" {
		t.Errorf("forms %q are left", got)
	}
	var all []*statepb.Operation
	for i := range link.MaxForms {
		all = append(all, createLink(newLink(fmt.Sprintf("p?a&b%d", i), "/x")))
	}
	c.done(all...)
	c.refused(createLink(newLink("p?a&c", "/x")), statepb.Refusal_REFUSAL_FORMS_FULL)
	c.done(createLink(newLink("other?a&b7", "/x")))
}

func TestPathsNeedTheirVersion(t *testing.T) {
	const url = "https://example.org/"
	for _, l := range []*statepb.Link{
		newLink("a", "/b"), newLink("a/", url), aliased("a", url, "a?b"),
		edited(newLink("a", url), func(l *statepb.Link) { l.FallbackUrl = "/b" }),
		edited(newLink("a", url), func(l *statepb.Link) { l.IfMissing = true }),
	} {
		command := &statepb.Command{Operations: []*statepb.Operation{createLink(l)}}
		if got := state.RequiredVersion(command); got != state.PathsVersion {
			t.Errorf("%v requires version %d", l, got)
		}
	}
}

// Slugs that differ only in a variation selector cannot both be made, but pairs from before stay usable.
func TestTwinSlugs(t *testing.T) {
	const url = "https://example.org/"
	c := seeded(t)
	c.done(createLink(newLink("☀", url)), createLink(newLink("☀\ufe0f", url)), raiseToPaths())
	c.done(updateLink(newLink("☀", url+"sun"), nil), createLink(newLink("✈", url)))
	c.refused(createLink(newLink("✈\ufe0f", url)), statepb.Refusal_REFUSAL_TWIN)
	c.refused(createLink(aliased("fly", url, "✈\ufe0f")), statepb.Refusal_REFUSAL_TWIN)
	c.done(renameLink("✈", newLink("✈\ufe0f", url), nil))
	c.refused(createLink(newLink("✈", url)), statepb.Refusal_REFUSAL_TWIN)
}

// On a site a slash at the end counts, whole URLs are followed, and a link for missing pages may lead below itself.
func TestLoopsOnSites(t *testing.T) {
	c := withPaths(t)
	origin := &feedpb.Origin{Url: "http://origin.example"}
	c.done(changeDomain(&statepb.Domain{Name: "go.example.com", Origin: origin}, nil))
	c.done(createLink(newLink("a", "/b/")), createLink(newLink("b", "/a")))
	c.refused(createLink(newLink("b/", "https://go.example.com/a")), statepb.Refusal_REFUSAL_LOOP)
	ifMissing := func(l *statepb.Link) { l.IfMissing, l.Placeholders = true, link.Slug(l.GetSlug()).IsPrefix() }
	c.done(createLink(edited(newLink("tea/*", "/tea/"), ifMissing)))
	c.refused(createLink(edited(newLink("c", "/c"), ifMissing)), statepb.Refusal_REFUSAL_LOOP)
}
