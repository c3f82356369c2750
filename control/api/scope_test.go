package api_test

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"suodi/control/access/auth"
)

// right is what an operation must require of a token.
type right struct {
	scopes string // separated by spaces, any of which suffices; empty: any token
	// limited is how a token that is limited to one domain is treated: "no": it is
	// refused; "path": it is refused for other domains in the path; "self": the handler
	// checks the domain; "token": the same, but people who see only some links are refused; "people":
	// "no", except for those who manage the people of a space or domain.
	limited string
}

// rights has a row for every operation of the API, so that a new route fails the tests below until
// its access rights are decided.
var rights = map[string]right{
	"create-link":         {"links:write", "self"},
	"create-links":        {"links:write", "self"},
	"update-link":         {"links:write", "path"},
	"delete-link":         {"links:write", "path"},
	"list-links":          {"links:read", "self"},
	"list-link-values":    {"links:read links:write clicks:read", "self"},
	"get-link-history":    {"links:read", "path"},
	"diff-link":           {"links:read", "path"},
	"undo-link":           {"links:write", "path"},
	"rename-link":         {"links:write", "path"},
	"edit-links":          {"links:write", "self"},
	"undo-edit":           {"links:write", "self"},
	"list-edits":          {"links:write", "self"},
	"get-edit":            {"links:write", "self"},
	"list-edit-problems":  {"links:write", "self"},
	"cancel-edit":         {"links:write", "self"},
	"list-trash":          {"links:read", "self"},
	"list-events":         {"links:read", "self"},
	"get-trashed-link":    {"links:read", "path"},
	"restore-link":        {"links:write", "path"},
	"purge-link":          {"links:write", "path"},
	"purge-trash":         {"links:write", "self"},
	"get-trash-retention": {"links:read links:write clicks:read", "self"},
	"put-trash-retention": {"admin", "no"},
	"import-links":        {"links:write", "token"},
	"list-imports":        {"links:write", "token"},
	"get-import":          {"links:write", "token"},
	"watch-import":        {"links:write", "token"},
	"list-import-rows":    {"links:write", "token"},
	"cancel-import":       {"links:write", "token"},
	"export-links":        {"links:read", "self"},
	"get-link":            {"links:read", "path"},
	"explain-link":        {"links:read", "path"},
	"look-up-destination": {"links:write", "path"},
	"sign-explain-header": {"links:read", "no"},

	"get-click-totals": {"clicks:read", "self"},
	"get-click-series": {"clicks:read", "self"},
	"get-top-clicks":   {"clicks:read", "self"},

	"list-recent-visits": {"clicks:read", "self"},
	"export-clicks":      {"clicks:read", "self"},

	"create-live-code":    {"links:write", "self"},
	"list-live-codes":     {"links:read", "self"},
	"create-live-pass":    {"links:write", "path"},
	"get-live-pass-key":   {"links:write", "path"},
	"renew-live-pass-key": {"links:write", "path"},
	"renew-live-links":    {"links:write", "no"},
	"list-care":           {"clicks:read", "self"},
	"list-ladders":        {"clicks:read", "self"},
	"list-weeks":          {"links:read", "self"},
	"get-week-calendar":   {"links:read", "path"},
	"get-week-picture":    {"links:read", "path"},
	"put-week-picture":    {"links:write", "path"},
	"record-week-post":    {"links:write", "path"},
	"delete-week-picture": {"links:write", "path"},

	"put-live-slot-members": {"links:write", "path"},
	"get-live-code":         {"links:read", "path"},
	"get-live-slot":         {"links:read", "path"},
	"read-live-slot-code":   {"links:write", "path"},
	"put-live-slot-code":    {"links:write", "path"},
	"undo-live-slot-code":   {"links:write", "path"},
	"sign-live-slot":        {"links:write", "path"},
	"update-live-slot":      {"links:write", "path"},
	"delete-live-slot":      {"links:write", "path"},

	"link-qr":            {"links:read", "path"},
	"link-qr-logo":       {"links:read", "path"},
	"link-qr-placements": {"links:read", "path"},
	"decode-qr":          {"", "self"},

	"list-domains":  {"links:read links:write clicks:read", "self"},
	"get-domain":    {"links:read links:write clicks:read", "path"},
	"put-domain":    {"admin", "no"},
	"update-domain": {"admin", "no"},

	"get-results":        {"clicks:read", "self"},
	"create-share":       {"links:write", "self"},
	"list-shares":        {"clicks:read", "self"},
	"adopt-share":        {"links:write", "self"},
	"delete-share":       {"clicks:read", "self"},
	"read-share":         {"", "self"},
	"create-conversion":  {"sales:write", "self"},
	"import-conversions": {"sales:write", "self"},

	"list-conversion-imports": {"sales:write", "self"},
	"undo-conversion-import":  {"sales:write", "self"},

	"list-kits":             {"links:read links:write clicks:read", "self"},
	"export-kit":            {"links:read", "self"},
	"create-kit-use":        {"links:write", "self"},
	"list-kit-uses":         {"links:read", "self"},
	"delete-kit-use":        {"links:write", "self"},
	"get-tiers":             {"customers:read", "token"},
	"list-customers":        {"customers:read", "token"},
	"put-tier-limits":       {"customers:write", "token"},
	"forget-customers":      {"customers:write", "token"},
	"merge-customers":       {"customers:write", "token"},
	"get-customer-key":      {"customers:write", "token"},
	"create-customer-links": {"customers:write", "token"},

	"list-partners":         {"customers:read", "token"},
	"get-partner":           {"customers:read", "token"},
	"put-partner":           {"customers:write", "token"},
	"adopt-partner":         {"customers:write", "token"},
	"delete-partner":        {"customers:write", "token"},
	"list-commissions":      {"customers:read", "token"},
	"get-partner-statement": {"customers:read", "token"},
	"pay-partner":           {"customers:write", "token"},
	"judge-commission":      {"customers:write", "token"},
	"read-partner":          {"", "self"},

	"list-campaigns":  {"clicks:read links:write", "self"},
	"get-campaign":    {"clicks:read links:write", "self"},
	"put-campaign":    {"links:write", "self"},
	"update-campaign": {"links:write", "self"},
	"adopt-campaign":  {"links:write", "self"},
	"delete-campaign": {"links:write", "self"},

	"send-campaign-report":    {"links:write", "self"},
	"get-campaign-recipients": {"links:write", "self"},
	"put-campaign-recipients": {"links:write", "self"},

	"list-blocklists":        {"links:read links:write clicks:read", "self"},
	"get-blocklist":          {"links:read links:write clicks:read", "self"},
	"list-blocklist-entries": {"links:read links:write clicks:read", "self"},
	"check-blocked":          {"links:read links:write clicks:read", "self"},
	"put-blocklist":          {"admin", "no"},
	"edit-blocklist":         {"admin", "no"},
	"delete-blocklist":       {"admin", "no"},

	"list-lists":        {"filters:push", "no"},
	"get-list":          {"filters:push", "no"},
	"list-list-entries": {"filters:push", "no"},
	"get-list-history":  {"filters:push", "no"},
	"put-list":          {"filters:push", "no"},
	"edit-list":         {"filters:push", "no"},
	"undo-list":         {"filters:push", "no"},
	"delete-list":       {"filters:push", "no"},

	"get-acme":           {"admin", "no"},
	"put-acme":           {"admin", "no"},
	"list-certificates":  {"fleet:read", "no"},
	"get-certificate":    {"fleet:read", "no"},
	"put-certificate":    {"admin", "no"},
	"delete-certificate": {"admin", "no"},
	"renew-certificate":  {"admin", "no"},

	"list-webhooks":      {"admin", "no"},
	"get-webhook":        {"admin", "no"},
	"put-webhook":        {"admin", "no"},
	"adopt-webhook":      {"admin", "no"},
	"delete-webhook":     {"admin", "no"},
	"test-webhook":       {"admin", "no"},
	"list-deliveries":    {"admin", "no"},
	"redeliver-delivery": {"admin", "no"},

	"list-platforms":  {"", "self"},
	"get-platform":    {"", "self"},
	"put-platform":    {"platforms:write", "no"},
	"update-platform": {"platforms:write", "no"},

	"push-filter":          {"filters:push", "no"},
	"check-filter":         {"filters:push", "no"},
	"promote-filter":       {"filters:push", "no"},
	"delete-filter":        {"filters:push", "no"},
	"rollback-filter":      {"filters:push", "no"},
	"list-filters":         {"filters:push", "no"},
	"get-filter":           {"filters:push", "no"},
	"list-filter-versions": {"filters:push", "no"},
	"get-filter-version":   {"filters:push", "no"},
	"get-filter-source":    {"filters:push", "no"},
	"diff-filter":          {"filters:push", "no"},
	"get-filter-history":   {"filters:push", "no"},
	"get-chain":            {"filters:push", "no"},
	"try-filter":           {"filters:push", "no"},
	"get-guard":            {"filters:push", "no"},
	"put-guard":            {"admin", "no"},
	"put-chain":            {"filters:push", "no"},

	"announce-link-changes": {"links:write", "no"},

	"list-missing-paths":     {"clicks:read", "token"},
	"export-missing-paths":   {"clicks:read", "token"},
	"delete-missing-paths":   {"links:write", "token"},
	"redirect-missing-paths": {"links:write", "token"},
	"undo-path-redirects":    {"links:write", "token"},
	"put-sitemap":            {"links:write", "token"},
	"delete-sitemap":         {"links:write", "token"},
	"check-site-addresses":   {"links:write", "token"},

	"check-domain":       {"admin", "no"},
	"list-domain-files":  {"admin", "no"},
	"get-domain-file":    {"admin", "no"},
	"put-domain-file":    {"admin", "no"},
	"delete-domain-file": {"admin", "no"},
	"begin-example":      {"admin", "no"},
	"end-example":        {"admin", "no"},

	"list-ownerships":  {"links:read links:write filters:push platforms:write", "self"},
	"change-ownership": {"links:write filters:push platforms:write", "no"},

	"list-templates":  {"links:read links:write clicks:read", "self"},
	"get-template":    {"links:read links:write clicks:read", "self"},
	"put-template":    {"links:write", "no"},
	"update-template": {"links:write", "no"},
	"delete-template": {"links:write", "no"},

	"list-fleet":  {"fleet:read", "no"},
	"watch-fleet": {"fleet:read", "no"},
	"remove-edge": {"admin", "no"},
	"get-cluster": {"fleet:read backup", "no"},

	"remove-node":         {"admin", "no"},
	"transfer-leadership": {"admin", "no"},
	"set-voters":          {"admin", "no"},
	"finalize-cluster":    {"admin", "no"},
	"back-up-cluster":     {"backup", "no"},

	"create-token": {"admin", "no"},
	"list-tokens":  {"admin", "no"},
	"get-token":    {"admin", "no"},
	"rotate-token": {"admin", "no"},
	"revoke-token": {"admin", "no"},

	"get-me":             {"", "self"},
	"update-me":          {"", "self"},
	"list-users":         {"admin", "people"},
	"get-user":           {"admin", "people"},
	"update-user":        {"admin", "people"},
	"remove-user":        {"admin", "no"},
	"put-user":           {"admin", "no"},
	"create-invitation":  {"admin", "people"},
	"list-invitations":   {"admin", "people"},
	"delete-invitation":  {"admin", "people"},
	"read-invitation":    {"", "self"},
	"accept-invitation":  {"", "self"},
	"list-guest-domains": {"", "self"},
	"create-guest-link":  {"", "self"},
	"decode-guest-qr":    {"", "self"},
	"create-report":      {"", "self"},
	"list-reports":       {"links:write", "self"},
	"delete-report":      {"links:write", "path"},

	"list-spaces":       {"links:read links:write clicks:read", "self"},
	"get-space":         {"links:read links:write clicks:read", "self"},
	"put-space":         {"admin", "people"},
	"delete-space":      {"admin", "no"},
	"end-sessions":      {"", "self"},
	"get-mail":          {"admin", "no"},
	"put-mail":          {"admin", "no"},
	"test-mail":         {"admin", "no"},
	"forget-password":   {"", "self"},
	"list-providers":    {"admin", "no"},
	"get-provider":      {"admin", "no"},
	"put-provider":      {"admin", "no"},
	"delete-provider":   {"admin", "no"},
	"list-applicants":   {"admin", "no"},
	"approve-applicant": {"admin", "no"},
	"delete-applicant":  {"admin", "no"},
	"list-sign-in-ways": {"", "self"},

	"begin-provider-test":  {"admin", "no"},
	"finish-provider-test": {"admin", "no"},

	"list-passkeys":          {"", "self"},
	"begin-passkey":          {"", "self"},
	"create-passkey":         {"", "self"},
	"delete-passkey":         {"", "self"},
	"begin-passkey-session":  {"", "self"},
	"create-passkey-session": {"", "self"},

	"create-session":      {"", "self"},
	"create-session-code": {"", "self"},
	"confirm-session":     {"", "self"},
	"get-session":         {"", "self"},
	"list-sessions":       {"", "self"},
	"end-session":         {"", "self"},

	"list-workers":  {"fleet:read", "no"},
	"get-worker":    {"fleet:read", "no"},
	"create-worker": {"admin", "no"},
	"put-worker":    {"admin", "no"},
	"revoke-worker": {"admin", "no"},

	"create-join-token":  {"admin", "no"},
	"list-join-tokens":   {"admin", "no"},
	"delete-join-token":  {"admin", "no"},
	"list-identities":    {"fleet:read", "no"},
	"revoke-certificate": {"admin", "no"},
	"revoke-identity":    {"admin", "no"},

	"list-audit":          {"admin", "no"},
	"verify-audit":        {"admin", "no"},
	"export-audit":        {"admin", "no"},
	"get-audit-retention": {"admin", "no"},
	"put-audit-retention": {"admin", "no"},
}

// withoutToken are the operations for people who have not signed in yet.
var withoutToken = []string{
	"create-session",
	"read-invitation",
	"accept-invitation",
	"begin-passkey-session",
	"create-passkey-session",
	"list-sign-in-ways",
	"forget-password",
	"list-guest-domains",
	"create-guest-link",
	"decode-guest-qr",
	"create-report",
	"read-share",
	"read-partner",
}

// route is an operation of the API's description.
type route struct{ id, method, path string }

// routes returns every operation of the API's description, by id.
func (n *node) routes() []route {
	n.t.Helper()
	var spec struct {
		Paths map[string]map[string]struct {
			OperationID string
		}
	}
	if err := json.Unmarshal(n.do("GET", "/openapi.json", "").want(200).body, &spec); err != nil {
		n.t.Fatal(err)
	}
	var all []route
	for path, methods := range spec.Paths {
		for method, op := range methods {
			all = append(all, route{op.OperationID, strings.ToUpper(method), path})
		}
	}
	slices.SortFunc(all, func(a, b route) int { return strings.Compare(a.id, b.id) })
	return all
}

// in returns the route's path for a domain, with names of missing things for other parameters.
func (r route) in(domain string) string {
	parts := strings.Split(r.path, "/")
	for i, part := range parts {
		switch {
		case part == "{domain}":
			parts[i] = domain
		case part == "{version}":
			parts[i] = "1"
		case strings.HasPrefix(part, "{"):
			parts[i] = "none"
		}
	}
	return strings.Join(parts, "/")
}

// ask sends a request and returns the status, and the detail if the response is a problem. It does
// not wait for the end of other responses.
func (n *node) ask(method, path, token string) (status int, detail string) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), timeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, n.url+path, strings.NewReader("{"))
	if err != nil {
		n.t.Fatal(err)
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	r.Header.Set("Content-Type", "application/json")
	resp, err := n.client.Do(r)
	if err != nil {
		n.t.Fatalf("%s %s: %v", method, path, err)
	}
	defer func() { _ = resp.Body.Close() }()
	if !strings.HasPrefix(resp.Header.Get("Content-Type"), "application/problem") {
		return resp.StatusCode, ""
	}
	var problem struct{ Detail string }
	if err := json.NewDecoder(resp.Body).Decode(&problem); err != nil {
		n.t.Fatal(err)
	}
	return resp.StatusCode, problem.Detail
}

// tokenWith creates a token.
func (n *node) tokenWith(body string) string {
	n.t.Helper()
	text, _ := n.do("POST", "/v1/tokens", body).want(201).get("token").(string)
	return text
}

// Every operation of the API, without a token and with each scope.
func TestBudgetScopes(t *testing.T) {
	t.Parallel()
	n := open(t)
	tokens := map[auth.Scope]string{}
	for _, scope := range auth.Scopes() {
		tokens[scope] = n.tokenWith(`{"name":"x","scopes":["` + string(scope) + `"]}`)
	}
	routes := n.routes()
	// Routes that are not in the OpenAPI document.
	outside := []route{{"metrics", "GET", "/metrics"}, {"debug", "GET", "/debug/pprof/cmdline"}, {"nothing", "GET", "/v1/nothing"}}
	all := map[string]right{"metrics": {scopes: "fleet:read"}, "debug": {scopes: "admin"}, "nothing": {}}
	for id, r := range rights {
		all[id] = r
		if !slices.ContainsFunc(routes, func(r route) bool { return r.id == id }) {
			t.Errorf("%s is not an operation of the API", id)
		}
	}
	for _, r := range append(routes, outside...) {
		want, ok := all[r.id]
		if !ok {
			t.Errorf("%s %s, %s: add the scopes that it requires to scopeOf and to this test", r.method, r.path, r.id)
			continue
		}
		if status, _ := n.ask(r.method, r.in("go.example.com"), ""); status != 401 && !slices.Contains(withoutToken, r.id) {
			t.Errorf("%s without a token: %d", r.id, status)
		}
		for scope, token := range tokens {
			allowed := want.scopes == "" || scope == auth.Admin || slices.Contains(strings.Fields(want.scopes), string(scope))
			status, detail := n.ask(r.method, r.in("go.example.com"), token)
			switch {
			case allowed && (status == 401 || status == 403):
				t.Errorf("%s with %s: %d %s", r.id, scope, status, detail)
			case !allowed && (status != 403 || !strings.Contains(detail, "lacks the scope "+strings.ReplaceAll(want.scopes, " ", " or "))):
				t.Errorf("%s with %s: %d %s; want 403 that names %s", r.id, scope, status, detail, want.scopes)
			}
		}
	}
}

// Every operation of the API, with a token that is limited to a domain.
func TestScopesWithinDomains(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/other.example", `{}`).want(200)
	token := n.tokenWith(`{"name":"x","scopes":["links:read","links:write","clicks:read"],"domains":["GO.example.com"]}`)
	for _, r := range n.routes() {
		want, ok := rights[r.id]
		if !ok {
			continue // TestBudgetScopes fails
		}
		limited := []string{"links:read", "links:write", "clicks:read"}
		reachable := want.scopes == "" || slices.ContainsFunc(strings.Fields(want.scopes), func(s string) bool { return slices.Contains(limited, s) })
		own, _ := n.ask(r.method, r.in("go.example.com"), token)
		other, detail := n.ask(r.method, r.in("other.example"), token)
		switch {
		case !reachable || want.limited == "no" || want.limited == "people":
			if own != 403 || other != 403 {
				t.Errorf("%s: %d, %d; want 403", r.id, own, other)
			}
		case want.limited == "path":
			if own == 403 || other != 403 || !strings.Contains(detail, "limited to go.example.com") {
				t.Errorf("%s: %d in its domain, %d %s in another; want 403 there alone", r.id, own, other, detail)
			}
		case want.limited == "self", want.limited == "token":
			if own == 403 {
				t.Errorf("%s: 403 %s", r.id, detail)
			}
		}
	}
}

// A token that is limited to a domain cannot access others, wherever a request names them.
func TestDomainLimits(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/b%C3%BCcher.example", `{}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"theirs","url":"https://example.org/secret"}`).want(201)
	m := n.as(n.tokenWith(`{"name":"x","scopes":["links:read","links:write"],"domains":["bücher.example"]}`))

	const own, mine = "xn--bcher-kva.example", "/v1/links/xn--bcher-kva.example/mine"
	m.do("POST", "/v1/links", `{"slug":"mine","url":"https://example.org/secret","domain":"bücher.example"}`).want(201).is(own, "domain")
	m.do("POST", "/v1/links", `{"slug":"left-out","url":"https://example.org/"}`).want(201).is(own, "domain")
	m.do("POST", "/v1/links", `{"url":"https://example.org/secret","find_or_create":true}`).want(200).is("mine", "slug")
	m.do("GET", mine, "").want(200)
	m.do("GET", "/v1/links/B%C3%9CCHER.example/mine", "").want(200)
	m.do("PATCH", mine, `{"title":"t"}`).want(200)
	m.do("GET", mine+"/qr", "").want(200)

	for _, body := range []string{
		`{"url":"https://example.org/","domain":"go.example.com"}`,
		`{"url":"https://example.org/","domain":"GO.EXAMPLE.COM"}`,
		`{"url":"https://example.org/secret","domain":"go.example.com","find_or_create":true}`,
		`{"url":"https://example.org/","domain":"go.example.con"}`, // no hint at existing domains
		`{"url":"https://example.org/","domain":"nowhere.example"}`,
	} {
		a := m.do("POST", "/v1/links", body).problem(403, "limited to "+own)
		if strings.Contains(string(a.body), "did you mean") {
			t.Errorf("%s: %s", body, a.body)
		}
	}
	m.do("POST", "/v1/links/batch", `{"links":[
		{"slug":"a","url":"https://example.org/","domain":"bücher.example"},
		{"slug":"b","url":"https://example.org/","domain":"go.example.com"},
		{"slug":"c","url":"https://example.org/"},
		{"slug":"d","url":"https://example.org/","domain":"bücher.example"}]}`).want(200).
		is(201, "results", 0, "status").is(403, "results", 1, "status").is(201, "results", 2, "status").is(201, "results", 3, "status").
		is(3, "created").is(1, "failed")
	m.do("POST", "/v1/imports?id=my-import", "domain,slug,url\n,e,https://example.org/\ngo.example.com,f,https://example.org/\n", "Content-Type", "text/csv").want(200).
		is(1, "created").is(1, "failed")
	m.do("DELETE", "/v1/links/"+own+"/e?release=true", "").want(204)
	n.do("POST", "/v1/imports?id=others-import", "slug,url\n", "Content-Type", "text/csv").want(200)
	m.do("GET", "/v1/imports", "").want(200).is("my-import", "imports", 0, "id").is(nil, "imports", 1)
	m.do("GET", "/v1/imports/others-import", "").problem(404)
	m.do("DELETE", "/v1/imports/others-import", "").problem(404)
	if got := strings.Join(n.slugs("&domain=go.example.com"), " "); got != "theirs" {
		t.Errorf("the other domain has %s", got)
	}
	if got := strings.Join(m.slugs(""), " "); got != "d c a left-out mine" {
		t.Errorf("it lists %s", got)
	}
	m.do("GET", "/v1/links?domain=go.example.com", "").problem(403, own)
	m.do("GET", "/v1/links?q=secret", "").want(200).is(own, "links", 0, "domain").is(nil, "links", 1)
	m.do("GET", "/v1/domains", "").want(200).is(own, "domains", 0, "name").is(nil, "domains", 1)
	for _, path := range []string{"/theirs", "/none", "/theirs/qr"} {
		m.do("GET", "/v1/links/go.example.com"+path, "").problem(403, own)
	}
	m.do("DELETE", "/v1/links/GO.example.com/theirs", "").problem(403, own)
	m.do("PATCH", "/v1/links/go.example.com/theirs", `{"url":"https://evil.example/"}`).problem(403, own)
	n.do("GET", "/v1/links/go.example.com/theirs", "").want(200).is("https://example.org/secret", "url")
}

func TestTokenFields(t *testing.T) {
	t.Parallel()
	n := open(t)
	for _, test := range []struct{ body, field string }{
		{`{"name":"x","scopes":["links:delete"]}`, "scopes"},
		{`{"name":"x","scopes":[]}`, "scopes"},
		{`{"name":"x","scopes":["admin","admin"]}`, "scopes"},
		{`{"name":"x","domains":["nowhere.example"]}`, "domains"},
		{`{"name":"x","domains":["*.example.com"]}`, "domain"},
		{`{"name":"x","scopes":["admin"],"domains":["go.example.com"]}`, "admin"},
		{`{"name":"x","scopes":["links:read","filters:push"],"domains":["go.example.com"]}`, "filters:push"},
		{`{"name":"x","expires_in":0}`, "expires_in"},
		{`{"name":"x","expires_in":-5}`, "expires_in"},
		{`{"name":"x","expires_at":"2001-01-01T00:00:00Z"}`, "expires_at"},
		{`{"name":"x","expires_at":"9999-01-01T00:00:00Z"}`, "expires_at"},
		{`{"name":"x","expires_in":60,"expires_at":"2099-01-01T00:00:00Z"}`, "expires_in"},
		{`{"name":"x","rate":0}`, "rate"},
		{`{"name":"x","burst":5}`, "burst"},
	} {
		n.do("POST", "/v1/tokens", test.body).problem(422, test.field)
	}
	n.do("POST", "/v1/tokens", `{"name":"plain"}`).want(201).is("[links:read links:write]", "scopes").is("[]", "domains").is(nil, "expires_at")
	made := n.do("POST", "/v1/tokens", `{"name":"full","scopes":["links:read"],"domains":["go.example.com"],"expires_at":"2099-01-01T00:00:00Z","rate":1.5}`).want(201)
	n.do("GET", "/v1/tokens", "").want(200).
		is("[admin]", "tokens", 0, "scopes").
		is(made.get("id"), "tokens", 2, "id").is("[links:read]", "tokens", 2, "scopes").is("[go.example.com]", "tokens", 2, "domains").
		is("2099-01-01T00:00:00Z", "tokens", 2, "expires_at").is(1.5, "tokens", 2, "rate").is(3, "tokens", 2, "burst").is(nil, "tokens", 2, "token")
}
