package api_test

import (
	"strings"
	"testing"
)

const oldRedirects = `Redirect 301 /menu https://example.org/menu
RewriteRule ^p/([0-9]+)$ https://example.org/product/$1 [R=301,L]
RewriteRule ^(?!a)b$ https://example.org/ [R=301,L]
`

const movedFilter = "moved-shop-example-htaccess"

func importRedirects(n *node, query, file string) *answer {
	return n.do("POST", "/v1/imports?name=.htaccess&domain=shop.example"+query, file, "Content-Type", "text/plain").want(200)
}

func TestImportMakesARuleSetOfPatterns(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/shop.example", `{"fold_case":true}`).want(200)
	importRedirects(n, "&dry_run=true", oldRedirects).is("created", "rule_sets", 0, "outcome")
	n.do("GET", "/v1/filters/"+movedFilter, "").want(404)

	first := importRedirects(n, "", oldRedirects).is(1.0, "created").is(1.0, "failed").is(1.0, "rule_sets", 0, "rows")
	if text := first.unescaped(); !strings.Contains(text, `"row":3`) || !strings.Contains(text, "RE2") {
		t.Errorf("the look-ahead is not named: %s", text)
	}
	n.do("GET", "/v1/domains/shop.example", "").is(movedFilter, "filters", 0, "name").is(true, "fold_case")
	importRedirects(n, "", oldRedirects).is("unchanged", "rule_sets", 0, "outcome")

	changed := strings.Replace(oldRedirects, "product", "item", 1)
	importRedirects(n, "", changed).is(2.0, "failed").is(nil, "rule_sets")
	importRedirects(n, "&on_conflict=skip", changed).is("skipped", "rule_sets", 0, "outcome")
	importRedirects(n, "&on_conflict=update", changed).is("updated", "rule_sets", 0, "outcome")
	n.do("GET", "/v1/domains/shop.example", "").is(nil, "filters", 1)
}

func TestImportMakesRulesOnlyForThoseWhoMayPushThem(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/shop.example", `{}`).want(200)
	with := func(scopes string) *node {
		made := n.do("POST", "/v1/tokens", `{"name":"t`+strings.Repeat("x", len(scopes))+`","scopes":[`+scopes+`]}`).
			want(201)
		return n.as(made.get("token").(string))
	}
	importRedirects(with(`"links:write"`), "", oldRedirects).is(2.0, "failed").is(nil, "rule_sets")
	importRedirects(with(`"links:write","filters:push"`), "", oldRedirects).is("created", "rule_sets", 0, "outcome")
	n.do("GET", "/v1/domains/shop.example", "").is(nil, "filters")
	if chain := n.do("GET", "/v1/chain", "").unescaped(); !strings.Contains(chain, movedFilter) {
		t.Errorf("the chain is %s", chain)
	}
}
