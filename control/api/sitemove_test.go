package api_test

import (
	"fmt"
	"strings"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
)

const movingShop = "/v1/sites/shop.example"

// openMovingShop returns a node with a site that has a sitemap and missing paths.
func openMovingShop(t *testing.T) *node {
	n := open(t)
	n.do("PUT", "/v1/domains/shop.example", `{"origin":"https://origin.example"}`).want(200)
	n.putSitemap("/shop/green-tea\n/shop/black-tea\n/shop/white-tea\n/about\n/p?id=1\n").want(200).
		is(4, "pages").is(1, "skipped")
	n.noteSite(&feedpb.SitePaths{Domain: "shop.example", Missing: []*feedpb.MissingPath{
		{
			Path:      "/old/green-tea.html",
			People:    5,
			Bots:      1,
			Referrers: []*feedpb.Referrer{{Name: "news.example", Visits: 4}},
		},
		{Path: "/old/black-tea.html", People: 4},
		{Path: "/old/white-tea.php", People: 3, Queried: true},
		{Path: "/about/*", People: 2},
		{Path: "/.env", Bots: 9},
	}})
	return n
}

func (n *node) putSitemap(file string) *answer {
	return n.do("PUT", movingShop+"/sitemap", file, "Content-Type", "application/octet-stream")
}

func TestMissingPathsAreRedirectedAndUndone(t *testing.T) {
	t.Parallel()
	n := openMovingShop(t)
	n.do("GET", movingShop+"/missing", "").want(200).is(2, "sure").is(false, "more").is(4, "sitemap", "pages").
		is("news.example", "paths", 0, "referrers", 0, "name").is("/shop/green-tea", "paths", 0, "suggestion", "to").
		is("query", "paths", 2, "suggestion", "reason").is(nil, "paths", 3, "suggestion").is(9, "paths", 4, "bots")
	n.do("GET", movingShop+"/missing?sure=true&offset=1&limit=1", "").want(200).
		is("/old/black-tea.html", "paths", 0, "path").is(false, "more")

	const mine = `{"domain":"shop.example","slug":"%s","url":"/about","tags":["moved"]}`
	n.do("POST", "/v1/links", fmt.Sprintf(mine, "earlier")).want(201)
	first := n.do("POST", movingShop+"/redirects", `{"sure":true}`).want(200).is(2, "made").is(0, "left").get("undo")
	undo := n.do("POST", movingShop+"/redirects", fmt.Sprintf(`{"continues":%q,"redirects":[
		{"from":"/old/white-tea.php","to":"/shop/white-tea"},{"from":"/about/*","to":"/about"},
		{"from":"/earlier","to":"/about"},{"from":"/self","to":"/self"}]}`, first)).
		want(200).is(1, "made").is(3, "failed").get("undo")
	n.do("POST", "/v1/links", fmt.Sprintf(mine, "later")).want(201)
	const links = "/v1/links/shop.example/old%2F"
	n.do("GET", links+"green-tea.html", "").want(200).is(301, "status").is("/shop/green-tea", "url")
	n.do("GET", links+"white-tea.php", "").want(200).is(true, "if_missing")
	n.do("GET", movingShop+"/missing", "").want(200).is(0, "sure").is("/about/*", "paths", 0, "path")

	n.do("PATCH", links+"black-tea.html", `{"title":"Mine"}`).want(200)
	for _, removed := range []int{2, 0} {
		n.do("POST", movingShop+"/redirects/undo", fmt.Sprintf(`{"undo":%q}`, undo)).want(200).
			is(removed, "removed").is(1, "kept")
	}
	if got := fmt.Sprint(n.slugs("&domain=shop.example")); got != "[later old/black-tea.html earlier]" {
		t.Errorf("left are %s", got)
	}
	n.do("POST", movingShop+"/redirects", `{"sure":true}`).want(200).is(1, "made")
}

// noteMissing says that a check has found some of the shop's addresses missing.
func (n *node) noteMissing(addresses ...string) {
	site := &feedpb.SitePaths{Domain: "shop.example"}
	for _, address := range addresses {
		site.Missing = append(site.Missing, &feedpb.MissingPath{Path: address, Queried: strings.Contains(address, "?")})
	}
	n.noteSite(site)
}

func (n *node) noteSite(site *feedpb.SitePaths) {
	note := &statepb.NoteSitePaths{Sites: []*feedpb.SitePaths{site}}
	n.state.Do(&statepb.Operation{Operation: &statepb.Operation_NoteSitePaths{NoteSitePaths: note}})
}

func TestSuggestionsByReason(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/shop.example", `{"origin":"https://origin.example"}`).want(200)
	n.putSitemap("/\n/shop/green-tea\n/shop/black-tea\n/shop/white-tea\n/recipes/tea-egg\n/trips/\n").want(200)
	n.do("POST", "/v1/links", `{"domain":"shop.example","slug":"tours/","url":"/trips/"}`).want(201)
	moved := []string{"/products/tea/green-tea/", "/products/tea/17-black-tea/"}
	n.noteMissing(moved...)
	n.noteMissing("/products/tools/tea-egg/", "/products/1-white-tea", "/products/2-white-tea", "/tours",
		"/index.php?id=5", "/index.php?page=green-tea")

	all := n.do("GET", movingShop+"/missing?totals=true&reason=same_link", "").want(200).is(3, "sure").
		is("/tours/", "paths", 0, "suggestion", "to").is(false, "more").is(0, "totals", "unsearched")
	var totals []string
	for _, total := range all.get("totals", "reasons").([]any) {
		totals = append(totals, fmt.Sprint(total.(map[string]any)["reason"], ":", total.(map[string]any)["paths"]))
	}
	const want = "[same_name:1 without_id:1 same_link:1 several:2 other_section:1 query:1 none:1]"
	if got := fmt.Sprint(totals); got != want {
		t.Errorf("the totals are %s", got)
	}
	n.do("GET", movingShop+"/missing?reason=several&reason=none&limit=2", "").want(200).is(true, "more").
		is("/index.php?id=5", "paths", 0, "path").is("/products/1-white-tea", "paths", 1, "path")
	n.do("GET", movingShop+"/missing?reason=good", "").problem(422)

	// After the next check only links say where the products have gone.
	n.do("POST", movingShop+"/redirects", `{"sure":true}`).want(200).is(3, "made")
	n.do("POST", movingShop+"/redirects", `{"reasons":["several","query"]}`).want(200).is(3, "made").is(0, "left")
	n.noteSite(&feedpb.SitePaths{
		Domain: "shop.example", Mended: append(moved, "/products/1-white-tea", "/products/2-white-tea"),
	})
	n.do("GET", movingShop+"/missing?reason=other_section", "").want(200).is(0, "sure").
		is("/recipes/tea-egg", "paths", 0, "suggestion", "to")
	n.do("POST", movingShop+"/redirects", `{"redirects":[{"from":"/index.php?id=5","to":"/trips/"}]}`).want(200)
	n.do("GET", "/v1/links/shop.example/index.php%3Fid=5", "").want(200).is(true, "if_missing")
	n.do("GET", movingShop+"/missing?reason=none&reason=query", "").want(200).is("[]", "paths")
}

// The link for a script would take all of its addresses.
func TestScriptWithMissingPagesIsNotSure(t *testing.T) {
	t.Parallel()
	n := openMovingShop(t)
	n.noteMissing("/about.php", "/about.php?id=5")
	n.do("GET", movingShop+"/missing?reason=query", "").want(200).is("/about.php", "paths", 1, "path")
	n.do("POST", movingShop+"/redirects", `{"redirects":[{"from":"/about.php","to":"/about"}]}`).want(200)
	n.do("GET", "/v1/links/shop.example/about.php", "").want(200).is(true, "if_missing")
}

func TestMoveRefusals(t *testing.T) {
	t.Parallel()
	n := openMovingShop(t)
	n.do("GET", "/v1/sites/go.example.com/missing", "").problem(409, "has no origin")
	n.do("POST", movingShop+"/redirects", `{}`).problem(422, "or else sure")
	n.do("POST", movingShop+"/redirects/undo", `{"undo":"x"}`).problem(422, "is not what")
	n.do("POST", movingShop+"/check", `{"addresses":["old"]}`).problem(422, "is not a path")
	n.putSitemap("<html></html>").problem(422, "not a sitemap")
	n.putSitemap("<sitemapindex><sitemap><loc>https://shop.example/1.xml</loc></sitemap></sitemapindex>").
		problem(422, "the index names 1")
	n.do("GET", movingShop+"/missing", "").want(200).is(4, "sitemap", "pages")

	const scopes = `"scopes":["clicks:read","links:write"]`
	other := n.as(n.tokenWith(`{"name":"other",` + scopes + `,"domains":["go.example.com"]}`))
	other.do("GET", movingShop+"/missing", "").problem(403)
	other.do("GET", movingShop+"/missing/table", "").problem(403)
	other.do("POST", movingShop+"/redirects", `{"sure":true}`).problem(403)
	own := n.as(n.tokenWith(`{"name":"own",` + scopes + `,"domains":["shop.example"]}`))
	own.putSitemap("/about").want(200)
	own.do("DELETE", movingShop+"/missing", "").want(204)
	own.do("GET", movingShop+"/missing", "").want(200).is("[]", "paths").is(1, "pages")

	n.do("PUT", "/v1/domains/shop.example", `{}`).want(200)
	n.do("PUT", "/v1/domains/shop.example", `{"origin":"https://origin.example"}`).want(200)
	n.do("GET", movingShop+"/missing", "").want(200).is(nil, "sitemap").is(0, "pages")
}
