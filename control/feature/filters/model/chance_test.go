package model_test

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"time"

	"suodi/control/feature/filters/blocklist"
	"suodi/control/feature/filters/model"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/wasm/visit/samples"
)

// What follows makes up clusters and requests, from so few words that they often meet.

var (
	domains = []string{statetest.Domain, "folded.example", "site.example", "habits.example"}
	slugs   = []string{"a", "b", "c", "d", "e", "f", "g", "h", "tea", "春", "docs/*", "docs/old", "shop", "p.php?id=1"}
	endings = []string{"", "", "", "", "", "/", "+", "/green", ".", "?from=mail", "?x=1&from=poster"}
)

var conditions = []string{
	`visit.platform == "wechat"`, `visit.os == "ios" && visit.slug == "b"`, `visit.slug == "h"`,
	`visit.path.startsWith("/docs/")`, `visit.query.value("from") == "mail"`, `visit.language.startsWith("zh")`,
	`visit.header("X-Plan") == "free"`, `visit.cookie("variant") == "b"`, `inCIDR(visit.ip, "198.51.100.0/27")`,
	`visit.host == "folded.example" && visit.device == "desktop"`, `"spring" in link.tags`, `visit.hash % 10 == 0`,
	`visit.browser_version < "100" && visit.os == "android"`, `link.campaign == "tea"`,
}

// listConditions need the lists of fill.
var listConditions = []string{`visit.ip in lists.nets`}

var consequences = []string{
	"deny", "deny, status: 451", "guide", "allow", `route, to: "https://routed.example.org/{slug}"`,
	`route, to: "https://blocked.example.org/"`, "pass, add: {via: rule}", "pass, status: 307",
}

// someRules returns the rules of a set, by some conditions.
func someRules(random *rand.Rand, conditions []string) string {
	rules := "rules:\n"
	for range 1 + random.IntN(2) {
		when, then := oneOf(random, conditions...), oneOf(random, consequences...)
		rules += fmt.Sprintf("  - {when: '%s', then: %s}\n", when, then)
	}
	return rules
}

// fill gives the cluster filters, canaries, lists, domains, two sites with an origin, and links in every state.
func (c *cluster) fill(origin, edge string) {
	c.putList(&statepb.Blocklist{Name: state.ListName("nets"), Kind: string(list.Networks)}, "198.51.100.200/29")
	c.putList(&statepb.Blocklist{Name: "bad"}, "blocked.example.org")
	rules := func() string { return someRules(c.random, append(listConditions, conditions...)) }
	c.push("first", rules(), true, nil)
	c.push("first", rules(), true, &statepb.Trial{Share: state.FullShare / 2})
	const ofMissing = `  - {when: 'link.missing && visit.slug == "c"', then: deny}`
	c.push("everywhere", "paths: all\n"+rules()+ofMissing, true, nil)
	c.push("of-domains", rules(), false, nil)
	c.push("of-links", rules(), false, nil)
	c.push("of-links", rules(), false, &statepb.Trial{Edges: []string{edge}})
	c.push("new", rules(), false, &statepb.Trial{Share: state.FullShare / 3})

	bound := []*feedpb.FilterBinding{{Name: "of-domains"}}
	c.putDomain(&statepb.Domain{
		Name: domains[1], FoldCase: true, Filters: bound, NotFoundUrl: "https://example.org/lost",
	})
	c.putDomain(&statepb.Domain{Name: domains[2], Origin: &feedpb.Origin{Url: origin}, Filters: bound})
	c.putDomain(&statepb.Domain{Name: domains[3], Origin: &feedpb.Origin{Url: origin, ShortLinkHabits: true}})
	for _, domain := range domains {
		for _, slug := range slugs {
			c.addSomeLink(domain, slug)
		}
	}
}

func (c *cluster) putList(stored *statepb.Blocklist, entry string) {
	c.t.Helper()
	kind := list.Hosts
	if stored.GetKind() != "" {
		kind = list.Kind(stored.GetKind())
	}
	entries, _, _, err := kind.Parse([]byte(entry))
	check(c.t, err)
	replacement := blocklist.Replacement{Put: &statepb.PutBlocklist{List: stored}, Entries: entries, Actor: "system"}
	_, err = blocklist.Replace(c.t.Context(), c, replacement)
	check(c.t, err)
}

func (c *cluster) addSomeLink(domain, slug string) {
	l := &link.Link{Domain: link.Domain(domain), Slug: link.Slug(slug), URL: "https://example.org/to?link=" + domain}
	for range c.random.IntN(3) {
		oneOf(c.random, traits...)(l)
	}
	if c.tryLink(l) && c.random.IntN(10) == 0 {
		deletion := &statepb.DeleteLink{Domain: domain, Slug: slug}
		c.Do(&statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: deletion}})
	}
}

var traits = []func(*link.Link){
	func(l *link.Link) { l.State = link.StatePaused },
	func(l *link.Link) { l.State, l.BanReason = link.StateBanned, "spam" },
	func(l *link.Link) { l.State = link.StateArchived },
	func(l *link.Link) { l.NotBefore = new(time.Now().AddDate(1, 0, 0)) },
	func(l *link.Link) { l.NotAfter = new(time.Now().AddDate(-1, 0, 0)) },
	func(l *link.Link) {
		l.NotAfter, l.FallbackURL = new(time.Now().AddDate(-1, 0, 0)), "https://example.org/over"
	},
	func(l *link.Link) { l.Status = 301 },
	func(l *link.Link) { l.Allow = []string{"ios"} },
	func(l *link.Link) { l.Allow, l.Refused = []string{"wechat"}, "https://example.org/elsewhere" },
	func(l *link.Link) { l.Guard = []string{"wechat", "qq"} },
	func(l *link.Link) { l.Tags, l.Campaign = []string{"spring"}, "tea" },
	func(l *link.Link) { l.Aliases = []string{"also-" + strings.Trim(string(l.Slug), "/*")} },
	func(l *link.Link) { l.Forward = link.Forward{Path: true, Query: link.QueryVisitorWins.String()} },
	func(l *link.Link) { l.Filters = []link.Binding{{Filter: "of-links"}, {Filter: "new"}} },
	func(l *link.Link) { l.Filters = []link.Binding{{Filter: "new"}} },
	func(l *link.Link) { l.IfMissing = true },
	func(l *link.Link) { l.URL = "/a" },
	func(l *link.Link) { l.URL = "https://blocked.example.org/" },
	func(l *link.Link) {
		l.Split = &link.Split{Targets: []link.Share{
			{URL: "https://example.org/one", Weight: 1}, {URL: "https://example.org/two", Weight: 1},
		}}
	},
}

// someRequest returns a request over HTTP.
func someRequest(random *rand.Rand) *model.Request {
	slug := strings.ReplaceAll(oneOf(random, slugs...), "*", "new")
	vacant := oneOf(random, "", ".env", "none")
	slug = oneOf(random, slug, slug, slug, slug, slug, "also-"+slug, strings.ToUpper(slug), vacant)
	target := "/" + strings.ReplaceAll(slug, "春", "%E6%98%A5")
	if !strings.Contains(target, "?") {
		target += oneOf(random, endings...)
	}
	request := &model.Request{
		Method:  []byte(oneOf(random, "GET", "GET", "GET", "GET", "GET", "GET", "HEAD", "POST")),
		Host:    []byte(oneOf(random, append(domains, "unknown.example", "Site.Example:80")...)),
		Target:  []byte(target),
		Address: netip.AddrFrom4([4]byte{198, 51, 100, byte(random.IntN(256))}),
		Time:    time.Now(),
	}
	request.SetHeader("User-Agent", oneOf(random, samples.All()...).UserAgent)
	request.SetHeader("Accept-Language", oneOf(random, "", "de", "en-US,en;q=0.9", "en", "fr", "zh-CN,zh;q=0.9"))
	request.SetHeader("X-Plan", oneOf(random, "", "", "", "paid", "paid", "free"))
	request.SetHeader("Cookie", oneOf(random, "", "", "", "", "variant=a", "session=1; variant=b"))
	return request
}
