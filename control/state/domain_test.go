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

const host = "go.example.com"

// publishedDomain returns the test's domain as edges hold it.
func (c *cluster) publishedDomain() *feedpb.Domain {
	c.t.Helper()
	d := &feedpb.Domain{}
	check(c.t, state.Bucket(c, feed.BucketDomains, func(key, value []byte) bool {
		if string(key) == host {
			check(c.t, proto.Unmarshal(value, d))
		}
		return true
	}))
	return d
}

func domainOf(d *statepb.Domain) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{Domain: d}}}
}

// If a generated slug is taken, the link gets the first free candidate.
func TestCandidates(t *testing.T) {
	c := seeded(t)
	c.done(createLink(newLink("a", "https://example.org/1")))
	op := createLink(newLink("a", "https://example.org/2"))
	op.GetCreateLink().Candidates = []string{"a", "b", "c"}
	if out := c.done(op); out.GetLink().GetSlug() != "b" || c.link("b").URL != "https://example.org/2" || c.link("c") != nil {
		t.Errorf("made %+v", out.GetLink())
	}
	op = createLink(newLink("a", "https://example.org/3"))
	op.GetCreateLink().Candidates = []string{"b"}
	c.refused(op, statepb.Refusal_REFUSAL_EXISTS)
}

// A domain is published to edges when it gets its first link that matches paths below its slug, and when it loses the
// last one.
func TestPrefixesReachEdges(t *testing.T) {
	c := seeded(t)
	if c.publishedDomain().GetPrefixes() {
		t.Fatal("a domain without links has prefix links")
	}
	path := newLink("a", "https://example.org/1")
	path.ForwardPath = true
	c.done(createLink(path))
	c.done(createLink(newLink("docs/*", "https://example.org/2")))
	if !c.publishedDomain().GetPrefixes() {
		t.Error("prefixes are not set after the first such link")
	}
	c.done(updateLink(newLink("a", "https://example.org/1"), nil))
	if !c.publishedDomain().GetPrefixes() {
		t.Error("prefixes are not set while one such link is left")
	}
	c.done(deleteLink("docs/*", false, nil))
	if c.publishedDomain().GetPrefixes() {
		t.Error("prefixes are set after the last such link was deleted")
	}
	c.done(deleteLink("docs/*", true, nil)) // it was in the trash and is not counted
	c.done(createLink(newLink("*", "https://example.org/3")))
	if !c.publishedDomain().GetPrefixes() {
		t.Error("prefixes are not set after a new such link")
	}
}

func TestFoldCase(t *testing.T) {
	c := seeded(t)
	for _, slug := range []string{"plain", "Sale", "sale", "SALE", "Docs/*", "Mixed"} {
		c.done(createLink(newLink(slug, "https://example.org/"+slug)))
	}
	c.done(deleteLink("Mixed", false, nil))
	folding := &statepb.Domain{Name: host, Default: true, FoldCase: true}
	out := c.refused(domainOf(folding), statepb.Refusal_REFUSAL_COLLISION)
	if listed := strings.Split(out.GetDetail(), "; "); len(listed) != 1 || !strings.Contains(listed[0], "SALE") || !strings.Contains(listed[0], "sale") {
		t.Errorf("collisions: %q", out.GetDetail())
	}
	if c.link("SALE") == nil || c.publishedDomain().GetFoldCase() {
		t.Error("a refused change changed something")
	}
	c.done(deleteLink("SALE", true, nil))
	c.done(deleteLink("sale", true, nil))
	id := c.link("Sale").ID
	c.done(domainOf(folding))
	if !c.publishedDomain().GetFoldCase() || !c.publishedDomain().GetPrefixes() {
		t.Errorf("edges have %v", c.publishedDomain())
	}
	slugs, _ := c.list(state.LinkQuery{Limit: 10})
	slices.Sort(slugs)
	if !slices.Equal(slugs, []string{"docs/*", "plain", "sale"}) {
		t.Errorf("links are %v", slugs)
	}
	for _, spelling := range []string{"sale", "Sale", "SALE"} {
		if l := c.link(spelling); l == nil || l.ID != id || l.Slug != "sale" || l.URL != "https://example.org/Sale" {
			t.Errorf("%s is %+v", spelling, l)
		}
	}
	c.refused(createLink(newLink("mixed", "https://example.org/")), statepb.Refusal_REFUSAL_RESERVED)
	c.refused(createLink(newLink("New", "https://example.org/")), statepb.Refusal_REFUSAL_CHANGED) // checked before the domain folded
	c.done(deleteLink("SALE", false, nil))
	if c.link("sale") != nil {
		t.Error("a link cannot be deleted by another spelling of its slug")
	}
}

func TestDomainFiles(t *testing.T) {
	c := seeded(t)
	put := func(domain, path, content string) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_PutDomainFile{PutDomainFile: &statepb.PutDomainFile{
			Domain: domain, File: &feedpb.DomainFile{Path: path, Type: "text/plain", Content: []byte(content)},
		}}}
	}
	remove := func(path string) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeleteDomainFile{DeleteDomainFile: &statepb.DeleteDomainFile{Domain: host, Path: path}}}
	}
	c.refused(put("unknown.example", "a.txt", "1"), statepb.Refusal_REFUSAL_NOT_FOUND)
	c.done(put(host, "b.txt", "2"))
	c.done(put(host, "a.txt", "0"))
	c.done(put(host, "a.txt", "1"))
	if files := c.publishedDomain().GetFiles(); len(files) != 2 || files[0].GetPath() != "a.txt" || string(files[0].GetContent()) != "1" || files[1].GetPath() != "b.txt" {
		t.Errorf("edges have %v", files)
	}
	c.done(domainOf(&statepb.Domain{Name: host, Default: true, PageName: "Example"}))
	if d := c.publishedDomain(); len(d.GetFiles()) != 2 || d.GetPageName() != "Example" {
		t.Errorf("a change of the domain lost its files: %v", d)
	}
	c.done(remove("a.txt"))
	c.refused(remove("a.txt"), statepb.Refusal_REFUSAL_NOT_FOUND)
	for i := range state.MaxDomainFiles - 1 {
		c.done(put(host, "f"+string(rune('a'+i)), "x"))
	}
	c.refused(put(host, "one more", "x"), statepb.Refusal_REFUSAL_TOO_MANY_FILES)
	c.done(put(host, "b.txt", "changed"))
}

func TestTemplates(t *testing.T) {
	c := seeded(t)
	put := func(name, fields string, expected *feedpb.Revision) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_PutTemplate{PutTemplate: &statepb.PutTemplate{
			Template: &statepb.Template{Name: name, Fields: []byte(fields)}, Expected: expected,
		}}}
	}
	remove := func(name string) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeleteTemplate{DeleteTemplate: &statepb.DeleteTemplate{Name: name}}}
	}
	made := c.done(put("b", `{"tags":["x"]}`, nil))
	c.done(put("a", `{}`, &feedpb.Revision{}))
	c.refused(put("a", `{}`, &feedpb.Revision{}), statepb.Refusal_REFUSAL_CHANGED)
	c.done(put("b", `{"tags":["y"]}`, made.GetRevision()))
	all, err := state.Templates(c, "", 0)
	check(t, err)
	if len(all) != 2 || all[0].GetName() != "a" || string(all[1].GetFields()) != `{"tags":["y"]}` || all[1].GetUpdatedBy() == "" {
		t.Errorf("templates are %v", all)
	}
	for _, page := range []struct {
		after string
		limit int
		want  string
	}{{"", 1, "a"}, {"a", 1, "b"}, {"a", 9, "b"}, {"aa", 0, "b"}, {"b", 1, ""}} {
		some, err := state.Templates(c, page.after, page.limit)
		check(t, err)
		if len(some) > 1 || (len(some) == 1) != (page.want != "") || len(some) == 1 && some[0].GetName() != page.want {
			t.Errorf("%d after %q are %v, not %q", page.limit, page.after, some, page.want)
		}
	}
	c.done(remove("b"))
	c.refused(remove("b"), statepb.Refusal_REFUSAL_NOT_FOUND)
	gone, err := state.GetTemplate(c, "b")
	check(t, err)
	if gone != nil {
		t.Errorf("deleted, and %v", gone)
	}
}

// TestTemplatesFull checks that the number of templates is right whenever the cluster begins to store it.
func TestTemplatesFull(t *testing.T) {
	t.Parallel()
	for _, raised := range []int{10, state.MaxTemplates} {
		t.Run(fmt.Sprintf("stored after %d", raised), func(t *testing.T) {
			t.Parallel()
			c := seeded(t)
			put := func(i int) *statepb.Operation {
				return &statepb.Operation{Operation: &statepb.Operation_PutTemplate{PutTemplate: &statepb.PutTemplate{
					Template: &statepb.Template{Name: fmt.Sprintf("t%d", i), Fields: []byte(`{}`)},
				}}}
			}
			for i := range state.MaxTemplates {
				if i == raised {
					c.raise()
				}
				c.done(put(i))
			}
			if raised == state.MaxTemplates {
				c.raise()
			}
			c.done(put(7)) // there already
			c.refused(put(-1), statepb.Refusal_REFUSAL_FULL)
			c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteTemplate{DeleteTemplate: &statepb.DeleteTemplate{Name: "t3"}}})
			c.done(put(-1))
			c.refused(put(-2), statepb.Refusal_REFUSAL_FULL)
		})
	}
}

// All fields of a link survive conversion from and to its stored form.
func TestLinkFieldsRoundTrip(t *testing.T) {
	stored := newLink("full", "https://example.org/")
	proto.Merge(stored, &statepb.Link{
		NotBefore: 1_800_000_000,
		Quota:     &statepb.Quota{Visits: 5, WhenUnsure: "serve"}, PasswordHash: "hash", Refused: "404", BanReason: "why", Template: "t",
		Routes: []*statepb.Route{{
			Platforms: []string{"wechat"}, Os: []string{"ios"}, Devices: []string{"mobile"}, Countries: []string{"CN"}, Languages: []string{"zh"},
			Weekdays: []string{"mon"}, Hours: "09:00-18:00", Zone: "UTC", From: 1, Until: 2, To: "https://a.example/",
		}},
		Split:        &statepb.Split{Sticky: "cookie", Targets: []*statepb.Share{{Url: "https://a.example/", Weight: 1}, {Url: "https://b.example/"}}},
		ForwardQuery: "append", ForwardPath: true, Utm: &statepb.Utm{Source: "a", Medium: "b", Campaign: "c", Term: "d", Content: "e"},
		DeepLinks: &statepb.DeepLinks{Ios: "https://i.example/", AndroidPackage: "com.example", AndroidUrl: "x:y", AndroidFallback: "https://f.example/"},
		Preview:   &statepb.Card{Title: "t", Text: "x", Image: "https://p.example/"},
	})
	again := state.FromLink(state.ToLink(stored, link.Revision{}))
	if !proto.Equal(again, stored) {
		t.Errorf("got  %v\nwant %v", again, stored)
	}
}

// Ⱥ is a byte longer in lower case, so a slug of maximum length with it cannot be folded.
func TestFoldingKeepsSlugsShort(t *testing.T) {
	c := seeded(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: 5}}})
	long := "Ⱥ" + strings.Repeat("a", link.MaxSlug-2)
	folding := domainOf(&statepb.Domain{Name: host, Default: true, FoldCase: true})
	for _, l := range []*statepb.Link{aliased(long, "https://example.org/", "b"), aliased("b", "https://example.org/", long)} {
		c.done(createLink(l))
		if out := c.refused(folding, statepb.Refusal_REFUSAL_COLLISION); out.GetDetail() != long {
			t.Errorf("%s is too long, not %q", long, out.GetDetail())
		}
		c.done(deleteLink(l.GetSlug(), true, nil))
	}
	c.done(folding)
}

// A link whose record for an alias would be malformed is refused before anything is written.
func TestAliasOfMalformedLink(t *testing.T) {
	c := seeded(t)
	c.refused(
		createLink(aliased(strings.Repeat("a", link.MaxAddress+1), "https://example.org/", "b")),
		statepb.Refusal_REFUSAL_MALFORMED,
	)
}
