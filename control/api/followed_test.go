package api_test

import (
	"fmt"
	"strings"
	"testing"
)

// lacks checks that a response has none of some texts.
func (a *answer) lacks(texts ...string) *answer {
	a.t.Helper()
	for _, text := range texts {
		if strings.Contains(a.unescaped(), text) {
			a.t.Errorf("%s shows %q: %.600s", a.what, text, a.body)
		}
	}
	return a
}

// create makes a link with some fields.
func (n *node) create(fields string) *answer {
	n.t.Helper()
	return n.do("POST", "/v1/links", "{"+fields+"}")
}

func TestListWithLinkForMissingPages(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/shop.example", `{"origin":"https://origin.example.org"}`).want(200)
	n.create(`"domain":"shop.example","slug":"products/*","url":"/tea/","if_missing":true`).want(201)
	for _, path := range []string{"", "?chained=true", "/shop.example/products%2F*"} {
		n.do("GET", "/v1/links"+path, "").want(200)
	}
}

func TestChainEndsAtHiddenLink(t *testing.T) {
	t.Parallel()
	n := openAgency(t)
	for _, domain := range []string{"a.example", "b.example"} {
		n.do("PATCH", "/v1/domains/"+domain, `{"origin":"https://origin.example.org"}`).want(200)
	}
	n.create(`"domain":"b.example","slug":"vip","url":"/secret","password":"a long password"`).want(201)
	n.editor.create(`"domain":"a.example","slug":"x","url":"https://b.example/vip"`).want(201)
	n.editor.create(`"domain":"a.example","slug":"y","url":"/x"`).want(201)
	for _, path := range []string{"", "?chained=true", "/a.example/x", "/a.example/y"} {
		n.editor.do("GET", "/v1/links"+path, "").want(200).lacks("secret")
	}
	n.editor.do("GET", "/v1/links?chained=true", "").is("y", "links", 0, "slug").is(nil, "links", 1)
	n.editor.do("GET", "/v1/links/a.example/y", "").is("[/x b.example/vip]", "chain", "addresses")
	n.do("GET", "/v1/links/a.example/x", "").is("[b.example/vip b.example/secret]", "chain", "addresses")

	// On a shared domain, a link that the member sees does not seem to answer in place of a hidden one.
	n.create(`"slug":"docs/*","space":"a","url":"https://example.org/docs"`).want(201)
	n.create(`"slug":"docs/b","space":"b","url":"https://example.org/secret"`).want(201)
	n.member.create(`"slug":"to-b","url":"/docs/b"`).want(201)
	n.member.do("GET", "/v1/links/go.example.com/to-b", "").is(nil, "chain")
}

func TestRefusalsEndAtHiddenLink(t *testing.T) {
	t.Parallel()
	n := openAgency(t)
	n.create(`"slug":"secret","space":"b","url":"/back","aliases":["short"]`).want(201)
	n.create(`"slug":"vip","space":"b","url":"/secret"`).want(201)
	n.owner.create(`"slug":"back","url":"/vip"`).problem(422, "/back → /vip → …").lacks("secret")
	n.create(`"slug":"back","url":"/vip"`).problem(422, "/back → /vip → /secret → /back")
	n.owner.create(`"slug":"short","url":"https://example.org/"`).problem(409).lacks("secret")
	n.owner.create(`"slug":"new","aliases":["short"],"url":"https://example.org/"`).problem(409).lacks("secret")

	for _, domain := range []string{"a.example", "b.example"} {
		n.do("PATCH", "/v1/domains/"+domain, `{"origin":"https://origin.example.org"}`).want(200)
	}
	n.create(`"domain":"b.example","slug":"secret","url":"https://a.example/back"`).want(201)
	n.create(`"domain":"b.example","slug":"vip","url":"/secret","password":"a long password"`).want(201)
	for _, dry := range []string{"true", "false"} {
		const file = "slug,url\nback,https://b.example/vip\n"
		n.editor.do("POST", "/v1/imports?format=csv&domain=a.example&dry_run="+dry, file, "Content-Type", "text/csv").
			want(200).is(1, "failed").lacks("secret")
	}
}

func TestOverridingNeedsTheRightToChange(t *testing.T) {
	t.Parallel()
	n := openAgency(t)
	const url, refused = `,"url":"https://example.org/"`, "from a link that you cannot change"
	n.owner.create(`"slug":"docs/ours"` + url).want(201)
	n.create(`"slug":"docs/*","space":"b"` + url).want(201)
	n.create(`"slug":"p.php?id=5","space":"b"` + url).want(201)
	slugs := []string{
		"sale?utm_source=mail", "sale/", "sale.", "sale。", "docs", "docs/x", "docs/x/*", "p.php?id=5&a=1", "*",
	}
	for _, slug := range slugs {
		n.owner.create(`"slug":`+quote(slug)+url).problem(409, refused)
	}
	n.owner.do("POST", "/v1/links/go.example.com/ours/rename", `{"slug":"sale/"}`).problem(409, refused)
	n.owner.do("PATCH", "/v1/links/go.example.com/ours", `{"aliases":["sale/"]}`).problem(409, refused)
	n.owner.do("PATCH", "/v1/links/go.example.com/docs%2Fours", `{"forward":{"path":true}}`).problem(409, refused)

	// What is theirs stays theirs, and the link for everything else is in nobody's way.
	n.create(`"slug":"*"` + url).want(201)
	n.owner.do("PATCH", "/v1/links/go.example.com/docs%2Fours", `{"title":"Ours"}`).want(200)
	for _, slug := range []string{"ours?utm_source=mail", "ours/", "sale/2026", "salesman"} {
		n.owner.create(`"slug":` + quote(slug) + url).want(201)
	}
	n.create(`"slug":"sale/"` + url).want(201)
}

func TestTitleOfSpaceIsForItsMembers(t *testing.T) {
	t.Parallel()
	n := openAgency(t)
	n.do("PUT", "/v1/spaces/a", `{"title":"Our shop"}`).want(200)
	n.do("PUT", "/v1/spaces/b", `{"title":"Secret client"}`).want(200)
	n.owner.do("GET", "/v1/results?space=a", "").want(200).is("Our shop", "scope", "space")
	n.do("GET", "/v1/results?space=b", "").want(200).is("Secret client", "scope", "space")
	n.editor.do("GET", "/v1/results?space=b", "").want(200).lacks("Secret")
	own := keyOf(n.editor.do("POST", "/v1/shares", `{"space":"b"}`).want(201))
	n.editor.do("PUT", "/v1/campaigns/aimed", `{"domain":"a.example"}`).want(200)
	agencys := keyOf(n.do("POST", "/v1/shares", `{"campaign":"aimed"}`).want(201))
	n.editor.do("PUT", "/v1/campaigns/aimed", `{"domain":"a.example","space":"b"}`)
	for _, key := range []string{own, agencys} {
		n.as("").do("POST", "/v1/shares/read", `{"key":"`+key+`"}`).want(200).lacks("Secret")
	}
}

func TestImportStaysOnItsDomain(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/shop.example", `{}`).want(200)
	n.do("PUT", "/v1/domains/b.example", `{}`).want(200)
	file := "Redirect 301 /menu https://example.org/menu\n"
	for _, pattern := range []string{`^offer$`, `^p/([0-9]+)$`, `^shop/(.*)$`} {
		file += fmt.Sprintf("RewriteCond %%{HTTP_HOST} ^b\\.example$\nRewriteRule %s https://example.org/a [R=301,L]\n", pattern)
	}
	refused := importRedirects(n, "", file).is(1, "created").is(3, "failed").is(nil, "rule_sets")
	if !strings.Contains(refused.unescaped(), "add the domain b.example=b.example") {
		t.Errorf("the way out is not named: %s", refused.body)
	}
	n.do("GET", "/v1/links?domain=b.example", "").is(nil, "links", 0)
	importRedirects(n, "&domain=b.example%3Db.example", file).is(0, "failed").is("b.example", "rule_sets", 0, "domain")
}

func TestKindsOfGroupsStayInTheirPlace(t *testing.T) {
	t.Parallel()
	n := openAgency(t)
	const template = `{"title":"Secret club","fields":{"space":"b","live":{"lasts":5,"slots":[{"name":"a"}]}}}`
	n.do("PUT", "/v1/templates/club", template).want(200)
	n.do("GET", "/v1/live-codes", "").want(200).is("Secret club", "presets", 7, "title")
	n.owner.do("GET", "/v1/live-codes", "").want(200).lacks("club")
}
