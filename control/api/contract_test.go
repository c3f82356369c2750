package api_test

import (
	"bytes"
	"fmt"
	"mime"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"suodi/control/api"
	"suodi/control/feature/fleet"
)

// howToMend ends the message about an answer that the document does not describe.
const howToMend = `
openapi.json is made from the types of the handler, and clients are generated from it. So
- a field that may be left out has omitempty, and one that may be null is a pointer without it; a list is never nil
- a handler that answers with something else than JSON gives its media types: op.Responses = textOf(…) or fileOf(…)
- a status other than op.DefaultStatus is described in newDescription, in description.go`

// contract is the API's document, which every answer in the tests of this package is held to: see
// node.send.
type contract struct {
	paths *http.ServeMux // to find an operation by a request

	mu       sync.Mutex // the compiler is not safe for concurrent use
	compiler *jsonschema.Compiler
	document map[string]any
}

var described = sync.OnceValue(func() *contract {
	answer := httptest.NewRecorder()
	api.New(api.Config{Cluster: struct{ fleet.Cluster }{}}).ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "/openapi.json", nil))
	document, err := jsonschema.UnmarshalJSON(answer.Body)
	if err != nil {
		panic(err)
	}
	c := &contract{paths: http.NewServeMux(), compiler: jsonschema.NewCompiler(), document: document.(map[string]any)}
	c.compiler.DefaultDraft(jsonschema.Draft2020)
	if err := c.compiler.AddResource("openapi.json", document); err != nil {
		panic(err)
	}
	for path, item := range c.document["paths"].(map[string]any) {
		for method := range item.(map[string]any) {
			c.paths.HandleFunc(strings.ToUpper(method)+" "+path, http.NotFound)
		}
	}
	return c
})

// check returns how a request that succeeded, or its answer, differs from the document.
func (c *contract) check(r *http.Request, body []byte, a *answer) error {
	_, pattern := c.paths.Handler(r)
	method, path, found := strings.Cut(pattern, " ")
	if !found {
		return nil // not an operation
	}
	at := []string{"paths", path, strings.ToLower(method)}
	status := fmt.Sprint(a.status)
	if a.status >= http.StatusBadRequest {
		status = "default"
	}
	answer := append(at, "responses", status)
	response, _ := c.find(answer).(map[string]any)
	if response == nil {
		return fmt.Errorf("the status %d is not documented", a.status)
	}
	json := r.Header.Get("Content-Type")
	if a.status < http.StatusBadRequest && len(body) > 0 && json == "application/json" && c.find(append(at, "requestBody", "content", json)) != nil {
		if err := c.validate(append(at, "requestBody"), json, body); err != nil {
			return fmt.Errorf("the request was accepted, but the document forbids it: %w", err)
		}
	}
	if response["content"] == nil {
		if len(a.body) > 0 {
			return fmt.Errorf("the answer has a body, which is not documented: %.200s", a.body)
		}
		return nil
	}
	return c.validate(answer, a.header.Get("Content-Type"), a.body)
}

func (c *contract) find(at []string) any {
	var value any = c.document
	for _, name := range at {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	return value
}

// validate checks a body against the schema that a request or response at a place has for its media
// type.
func (c *contract) validate(at []string, header string, body []byte) error {
	kind, _, err := mime.ParseMediaType(header)
	if err != nil {
		return fmt.Errorf("the content type %q: %w", header, err)
	}
	at = append(at[:len(at):len(at)], "content", kind)
	if c.find(at) == nil {
		return fmt.Errorf("the content type %s is not documented", kind)
	}
	if kind != "application/json" && kind != "application/problem+json" {
		return nil
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(body))
	if err != nil {
		return err
	}
	pointer := "openapi.json#"
	for _, name := range append(at, "schema") {
		pointer += "/" + strings.NewReplacer("~", "~0", "/", "~1", "{", "%7B", "}", "%7D").Replace(name)
	}
	c.mu.Lock()
	schema, err := c.compiler.Compile(pointer)
	c.mu.Unlock()
	if err != nil {
		return err
	}
	return schema.Validate(value)
}

// asked has requests for the operations that are not in once, in an order in which they succeed; those that
// cannot here have the status that they fail with. {name} in a path or body is the newest value of a field called
// name in an answer.
var asked = []struct {
	id, method, path, body string
	fails                  int
}{
	{id: "create-link", method: "POST", path: "/v1/links", body: `{"slug":"a","url":"https://example.org/","quota":{"visits":9},"tags":["x"]}`},
	{id: "update-link", method: "PATCH", path: "/v1/links/go.example.com/a", body: `{"title":"x","utm":{"source":null},"quota":null}`},
	{id: "get-link", method: "GET", path: "/v1/links/go.example.com/a"},
	{id: "list-links", method: "GET", path: "/v1/links"},
	{id: "list-events", method: "GET", path: "/v1/events"},
	{id: "list-link-values", method: "GET", path: "/v1/links/values?of=tag"},
	{id: "get-link-history", method: "GET", path: "/v1/links/go.example.com/a/history"},
	{id: "diff-link", method: "GET", path: "/v1/links/go.example.com/a/diff"},
	{id: "explain-link", method: "POST", path: "/v1/links/go.example.com/a/explain", body: `{}`, fails: 503},
	{id: "begin-example", method: "POST", path: "/v1/example", fails: 503},
	{id: "end-example", method: "DELETE", path: "/v1/example"},
	{id: "look-up-destination", method: "POST", path: "/v1/links/go.example.com/a/lookup"},
	{id: "sign-explain-header", method: "POST", path: "/v1/explain-header"},
	{id: "link-qr", method: "GET", path: "/v1/links/go.example.com/a/qr"},
	{id: "link-qr-logo", method: "POST", path: "/v1/links/go.example.com/a/qr", body: dot},
	{id: "link-qr-placements", method: "POST", path: "/v1/links/go.example.com/a/qr/placements", body: `{"sources":["door"]}`},
	{id: "decode-qr", method: "POST", path: "/v1/qr/decode", body: dot, fails: 422},
	{id: "export-links", method: "GET", path: "/v1/exports"},
	{id: "export-links", method: "GET", path: "/v1/exports?format=csv"},
	{id: "export-links", method: "GET", path: "/v1/exports?format=nginx-map"},
	{id: "import-links", method: "POST", path: "/v1/imports?id=import-1", body: "slug,url\nb,https://example.org/\nc,nowhere\n"},
	{id: "list-imports", method: "GET", path: "/v1/imports"},
	{id: "get-import", method: "GET", path: "/v1/imports/import-1"},
	{id: "watch-import", method: "GET", path: "/v1/imports/import-1/events"},
	{id: "list-import-rows", method: "GET", path: "/v1/imports/import-1/rows"},
	{id: "list-import-rows", method: "GET", path: "/v1/imports/import-1/rows?format=csv"},
	{id: "cancel-import", method: "DELETE", path: "/v1/imports/import-1", fails: 409},
	{id: "edit-links", method: "POST", path: "/v1/edits?id=edit-one", body: `{"links":{"tag":"x"},"set":{"title":"y"}}`},
	{id: "list-edits", method: "GET", path: "/v1/edits"},
	{id: "get-edit", method: "GET", path: "/v1/edits/edit-one"},
	{id: "list-edit-problems", method: "GET", path: "/v1/edits/edit-one/problems"},
	{id: "undo-edit", method: "POST", path: "/v1/edits/edit-one/undo"},
	{id: "cancel-edit", method: "DELETE", path: "/v1/edits/edit-one", fails: 409},
	{id: "delete-link", method: "DELETE", path: "/v1/links/go.example.com/a"},
	{id: "list-trash", method: "GET", path: "/v1/trash"},
	{id: "get-trashed-link", method: "GET", path: "/v1/trash/go.example.com/a"},
	{id: "get-trash-retention", method: "GET", path: "/v1/trash/retention"},

	{id: "create-live-code", method: "POST", path: "/v1/live-codes", body: `{"slug":"live","kind":"paid","slots":[{"name":"a"}],"fallback":{"url":"https://example.org/"}}`},
	{id: "put-live-slot-code", method: "PUT", path: "/v1/live-codes/go.example.com/live/slots/1/code", body: `{"codes":[{"url":"https://chat.example/a"}]}`},
	{id: "list-live-codes", method: "GET", path: "/v1/live-codes"},
	{id: "get-live-code", method: "GET", path: "/v1/live-codes/go.example.com/live"},
	{id: "get-live-pass-key", method: "GET", path: "/v1/live-codes/go.example.com/live/pass-key"},
	{id: "create-live-pass", method: "POST", path: "/v1/live-codes/go.example.com/live/passes", body: `{"name":"m"}`},
	{id: "get-live-slot", method: "GET", path: "/v1/live-codes/go.example.com/live/slots/1"},
	{id: "sign-live-slot", method: "POST", path: "/v1/live-codes/go.example.com/live/slots/1/link"},
	{id: "read-live-slot-code", method: "POST", path: "/v1/live-codes/go.example.com/live/slots/1/read", body: dot, fails: 422},
	{id: "undo-live-slot-code", method: "POST", path: "/v1/live-codes/go.example.com/live/slots/1/undo", fails: 422},
	{id: "renew-live-links", method: "POST", path: "/v1/live-links/renew"},
	{id: "list-care", method: "GET", path: "/v1/care"},
	{id: "list-ladders", method: "GET", path: "/v1/ladders"},
	{id: "create-link", method: "POST", path: "/v1/links", body: `{"slug":"week","url":"https://example.org/","week":{"entries":[{"days":["mon","tue","wed","thu","fri","sat","sun"],"title":"a","url":"https://example.org/"}]}}`},
	{id: "put-week-picture", method: "PUT", path: "/v1/weeks/go.example.com/week/entries/0/picture", body: dot},
	{id: "get-week-picture", method: "GET", path: "/v1/weeks/go.example.com/week/pictures/{picture}"},
	{id: "record-week-post", method: "POST", path: "/v1/live-codes/go.example.com/live/slots/1/posts", body: `{"week":"week"}`},
	{id: "list-weeks", method: "GET", path: "/v1/weeks"},
	{id: "get-week-calendar", method: "GET", path: "/v1/weeks/go.example.com/week/calendar"},

	{id: "list-domains", method: "GET", path: "/v1/domains"},
	{id: "get-domain", method: "GET", path: "/v1/domains/go.example.com"},
	{id: "put-domain", method: "PUT", path: "/v1/domains/site.example", body: `{"origin":"https://origin.example"}`},
	{id: "put-sitemap", method: "PUT", path: "/v1/sites/site.example/sitemap", body: "/new\n"},
	{id: "list-missing-paths", method: "GET", path: "/v1/sites/site.example/missing"},
	{id: "export-missing-paths", method: "GET", path: "/v1/sites/site.example/missing/table"},
	{
		id: "redirect-missing-paths", method: "POST", path: "/v1/sites/site.example/redirects",
		body: `{"redirects":[{"from":"/old","to":"/new"}]}`,
	},
	{
		id:     "undo-path-redirects",
		method: "POST",
		path:   "/v1/sites/site.example/redirects/undo",
		body:   `{"undo":"{undo}"}`,
	},
	{
		id: "check-site-addresses", method: "POST", path: "/v1/sites/site.example/check",
		body: `{"addresses":["/old"]}`, fails: 503,
	},
	{id: "check-domain", method: "GET", path: "/v1/domains/none.example/check", fails: 404},
	{id: "put-domain-file", method: "PUT", path: "/v1/domains/go.example.com/files/apple-app-site-association", body: `{}`},
	{id: "list-domain-files", method: "GET", path: "/v1/domains/go.example.com/files"},
	{id: "get-domain-file", method: "GET", path: "/v1/domains/go.example.com/files/apple-app-site-association"},
	{id: "put-acme", method: "PUT", path: "/v1/acme", body: `{"terms_agreed":true}`},
	{id: "put-certificate", method: "PUT", path: "/v1/certificates/go.example.com", body: `{}`},
	{id: "get-acme", method: "GET", path: "/v1/acme"},
	{id: "list-certificates", method: "GET", path: "/v1/certificates"},
	{id: "get-certificate", method: "GET", path: "/v1/certificates/go.example.com"},
	{id: "put-campaign", method: "PUT", path: "/v1/campaigns/spring", body: `{"links":["go.example.com/a"],"goal":"clicks","target":9}`},
	{id: "list-kits", method: "GET", path: "/v1/kits"},
	{id: "create-kit-use", method: "POST", path: "/v1/kit-uses", body: `{"kit":"benefits","answers":{"shop":"Tea","site":"example.org","app":"WeChat"},"dry_run":true}`},
	{id: "create-kit-use", method: "POST", path: "/v1/kit-uses", body: `{"kit":"benefits","answers":{"shop":"Tea","site":"example.org","app":"WeChat"}}`},
	{id: "export-kit", method: "POST", path: "/v1/kits/export", body: `{"name":"mine","links":["go.example.com/this-week"],"questions":[{"ask":"Where?","example":"https://example.org"}]}`},
	{id: "delete-kit-use", method: "DELETE", path: "/v1/kit-uses/none", fails: 404},
	{id: "list-kit-uses", method: "GET", path: "/v1/kit-uses"},
	{id: "list-campaigns", method: "GET", path: "/v1/campaigns"},
	{id: "get-campaign", method: "GET", path: "/v1/campaigns/spring"},
	{id: "put-campaign-recipients", method: "PUT", path: "/v1/campaigns/spring/recipients", body: `{}`},
	{id: "get-campaign-recipients", method: "GET", path: "/v1/campaigns/spring/recipients"},
	{id: "adopt-campaign", method: "POST", path: "/v1/campaigns/spring/adopt"},
	{id: "get-results", method: "GET", path: "/v1/results?saved=spring"},
	{id: "create-share", method: "POST", path: "/v1/shares", body: `{"campaign":"spring","password":"open sesame"}`},
	{id: "list-shares", method: "GET", path: "/v1/shares"},
	{id: "read-share", method: "POST", path: "/v1/shares/read", body: `{"key":"x"}`, fails: 404},
	{id: "adopt-share", method: "POST", path: "/v1/shares/{name}/adopt"},
	{id: "delete-share", method: "DELETE", path: "/v1/shares/{name}"},
	{id: "create-conversion", method: "POST", path: "/v1/conversions", body: `{"order":"1","value":29.9,"currency":"EUR"}`},
	{id: "import-conversions", method: "POST", path: "/v1/conversions/file", body: "order,value,currency\n1,29.9,EUR\n,3,EUR\n"},
	{id: "list-conversion-imports", method: "GET", path: "/v1/conversions/imports"},
	{id: "undo-conversion-import", method: "POST", path: "/v1/conversions/imports/1/undo"},
	{id: "create-conversion", method: "POST", path: "/v1/conversions", body: `{"customer":"a"}`},
	{id: "create-conversion", method: "POST", path: "/v1/conversions", body: `{"customer":"b"}`},
	{id: "merge-customers", method: "POST", path: "/v1/customers/merge", body: `{"customers":["a","b"]}`},
	{id: "get-tiers", method: "GET", path: "/v1/customers/tiers"},
	{id: "list-customers", method: "GET", path: "/v1/customers"},
	{id: "forget-customers", method: "POST", path: "/v1/customers/forget", body: `{"customers":["a"]}`},
	{id: "put-tier-limits", method: "PUT", path: "/v1/customers/limits", body: `{"key":5,"high":15,"lost_after":90}`},
	{id: "create-customer-links", method: "POST", path: "/v1/customers/links", body: `{"link":"go.example.com/live","customers":["a"]}`},
	{id: "get-customer-key", method: "GET", path: "/v1/customers/key"},
	{id: "put-partner", method: "PUT", path: "/v1/partners/li", body: `{"share":12.5}`},
	{id: "adopt-partner", method: "POST", path: "/v1/partners/li/adopt"},
	{id: "list-partners", method: "GET", path: "/v1/partners"},
	{id: "get-partner", method: "GET", path: "/v1/partners/li"},
	{id: "list-commissions", method: "GET", path: "/v1/commissions"},
	{id: "get-partner-statement", method: "GET", path: "/v1/partners/li/statement"},
	{id: "pay-partner", method: "POST", path: "/v1/partners/li/payments", body: `{"month":"2026-03"}`},
	{id: "judge-commission", method: "POST", path: "/v1/partners/li/orders/000000000000000000000000", body: `{"counts":true}`, fails: 409},
	{id: "read-partner", method: "POST", path: "/v1/partners/read", body: `{"key":"x"}`, fails: 404},
	{id: "put-template", method: "PUT", path: "/v1/templates/poster", body: `{"fields":{}}`},
	{id: "list-templates", method: "GET", path: "/v1/templates"},
	{id: "get-template", method: "GET", path: "/v1/templates/poster"},
	{id: "list-ownerships", method: "GET", path: "/v1/ownerships"},
	{id: "put-blocklist", method: "PUT", path: "/v1/blocklists/bad", body: "bad.example\n"},
	{id: "list-blocklists", method: "GET", path: "/v1/blocklists"},
	{id: "get-blocklist", method: "GET", path: "/v1/blocklists/bad"},
	{id: "list-blocklist-entries", method: "GET", path: "/v1/blocklists/bad/entries"},
	{id: "check-blocked", method: "GET", path: "/v1/blocked?url=https://bad.example/"},
	{id: "put-list", method: "PUT", path: "/v1/lists/rivals", body: "rival.example\n"},
	{id: "list-lists", method: "GET", path: "/v1/lists"},
	{id: "get-list", method: "GET", path: "/v1/lists/rivals"},
	{id: "list-list-entries", method: "GET", path: "/v1/lists/rivals/entries"},
	{id: "get-list-history", method: "GET", path: "/v1/lists/rivals/history"},
	{id: "put-webhook", method: "PUT", path: "/v1/webhooks/team", body: `{"url":"https://hooks.example.com/","events":["link.created"]}`},
	{id: "adopt-webhook", method: "POST", path: "/v1/webhooks/team/adopt"},
	{id: "list-webhooks", method: "GET", path: "/v1/webhooks"},
	{id: "get-webhook", method: "GET", path: "/v1/webhooks/team"},
	{id: "list-deliveries", method: "GET", path: "/v1/webhooks/team/deliveries"},
	{id: "redeliver-delivery", method: "POST", path: "/v1/webhooks/team/deliveries/1/redeliver", fails: 404},

	{id: "push-filter", method: "POST", path: "/v1/filters/one?promote=all", body: "name: one\nrules:\n  - { when: true, then: allow }\n"},
	{id: "push-filter", method: "POST", path: "/v1/filters/one", body: "name: one\nrules:\n  - { when: false, then: allow }\n"},
	{id: "list-platforms", method: "GET", path: "/v1/platforms"},
	{id: "get-platform", method: "GET", path: "/v1/platforms/wechat"},
	{id: "list-filters", method: "GET", path: "/v1/filters"},
	{id: "get-filter", method: "GET", path: "/v1/filters/one"},
	{id: "check-filter", method: "POST", path: "/v1/filters/one/check", body: `{"source":"name: one\nrules: []\n"}`},
	{
		id: "announce-link-changes", method: "POST", path: "/v1/guard/links",
		body: `{"links":[{"domain":"go.example.com","slug":"a","allow":["ios"],"tags":null}]}`,
	},
	{id: "diff-filter", method: "GET", path: "/v1/filters/one/diff"},
	{id: "get-filter-history", method: "GET", path: "/v1/filters/one/history"},
	{id: "list-filter-versions", method: "GET", path: "/v1/filters/one/versions"},
	{id: "get-filter-version", method: "GET", path: "/v1/filters/one/versions/1"},
	{id: "get-filter-source", method: "GET", path: "/v1/filters/one/versions/1/source"},
	{id: "try-filter", method: "POST", path: "/v1/filters/one/try", body: `{"source":"name: one\nrules: [{when: visit.bot, then: deny}]\n",` +
		`"log":"eyJ0aW1lIjoiMjAyNi0xMC0wMVQxMDowMDowMFoiLCJwYXRoIjoiL2EifQ=="}`},
	{id: "get-guard", method: "GET", path: "/v1/guard"},
	{id: "get-chain", method: "GET", path: "/v1/chain"},

	{id: "get-click-totals", method: "GET", path: "/v1/stats/totals"},
	{id: "get-click-series", method: "GET", path: "/v1/stats/series"},
	{id: "get-top-clicks", method: "GET", path: "/v1/stats/top?by=country"},
	{id: "list-recent-visits", method: "GET", path: "/v1/stats/visits"},
	{id: "export-clicks", method: "GET", path: "/v1/stats/clicks"},
	{id: "export-clicks", method: "GET", path: "/v1/stats/clicks?format=csv&country=DE"},

	{id: "create-token", method: "POST", path: "/v1/tokens", body: `{"name":"ci","scopes":["links:read"]}`},
	{id: "get-token", method: "GET", path: "/v1/tokens/{id}"},
	{id: "rotate-token", method: "POST", path: "/v1/tokens/{id}/rotate"},
	{id: "list-tokens", method: "GET", path: "/v1/tokens"},
	{id: "create-token", method: "POST", path: "/v1/tokens", body: `{"name":"ci","scopes":["links:read"]}`},
	{id: "revoke-token", method: "DELETE", path: "/v1/tokens/{id}"},
	{id: "create-session", method: "POST", path: "/v1/sessions"},
	{id: "create-session-code", method: "POST", path: "/v1/sessions/codes", body: `{}`},
	{id: "get-session", method: "GET", path: "/v1/sessions/current"},
	{id: "list-sessions", method: "GET", path: "/v1/sessions"},
	{id: "confirm-session", method: "POST", path: "/v1/sessions/none/confirm", fails: 404},
	{id: "end-session", method: "DELETE", path: "/v1/sessions/{id}"},
	{id: "create-worker", method: "POST", path: "/v1/workers", body: `{"name":"near","domains":["go.example.com"]}`},
	{id: "list-workers", method: "GET", path: "/v1/workers"},
	{id: "get-worker", method: "GET", path: "/v1/workers/near"},
	{id: "put-worker", method: "PUT", path: "/v1/workers/near", body: `{"domains":["go.example.com"]}`},
	{id: "revoke-worker", method: "DELETE", path: "/v1/workers/near"},
	{id: "create-join-token", method: "POST", path: "/v1/join-tokens", body: `{"role":"edge"}`, fails: 409},
	{id: "list-join-tokens", method: "GET", path: "/v1/join-tokens"},
	{id: "delete-join-token", method: "DELETE", path: "/v1/join-tokens/none", fails: 404},
	{id: "list-identities", method: "GET", path: "/v1/identities"},
	{id: "revoke-identity", method: "POST", path: "/v1/identities/edge/none/revoke", body: `{}`, fails: 404},
	{id: "revoke-certificate", method: "POST", path: "/v1/identities/0a/revoke", body: `{}`, fails: 404},

	{id: "list-guest-domains", method: "GET", path: "/v1/guests/domains"},
	{id: "decode-guest-qr", method: "POST", path: "/v1/guests/qr/decode", body: dot, fails: 403},
	{id: "create-guest-link", method: "POST", path: "/v1/guests/links", body: `{"url":"https://example.org/"}`, fails: 403},
	{id: "create-report", method: "POST", path: "/v1/reports", body: `{"domain":"go.example.com","slug":"none","reason":"spam"}`, fails: 403},
	{id: "list-reports", method: "GET", path: "/v1/reports"},
	{id: "delete-report", method: "DELETE", path: "/v1/reports/go.example.com/none", fails: 404},
	{id: "list-spaces", method: "GET", path: "/v1/spaces"},
	{id: "get-space", method: "GET", path: "/v1/spaces/none", fails: 404},
	{id: "get-mail", method: "GET", path: "/v1/mail"},
	{id: "test-mail", method: "POST", path: "/v1/mail/test", body: `{"to":"anna@example.com"}`, fails: 409},
	{id: "forget-password", method: "POST", path: "/v1/sessions/forgotten", body: `{"user":"nobody"}`, fails: 409},
	{id: "list-providers", method: "GET", path: "/v1/providers"},
	{id: "get-provider", method: "GET", path: "/v1/providers/none", fails: 404},
	{id: "begin-provider-test", method: "POST", path: "/v1/providers/none/test", fails: 404},
	{
		id: "finish-provider-test", method: "POST", path: "/v1/providers/none/test/result",
		body: `{"state":"x"}`, fails: 404,
	},
	{id: "list-applicants", method: "GET", path: "/v1/applicants"},
	{id: "approve-applicant", method: "POST", path: "/v1/applicants/none/approve", fails: 404},
	{id: "delete-applicant", method: "DELETE", path: "/v1/applicants/none", fails: 404},
	{id: "list-sign-in-ways", method: "GET", path: "/v1/sessions/ways"},
	{id: "get-me", method: "GET", path: "/v1/me"},
	{id: "update-me", method: "PATCH", path: "/v1/me", body: `{"name":"x"}`, fails: 403}, // a token
	{id: "create-invitation", method: "POST", path: "/v1/invitations", body: `{"name":"Anna","role":"editor"}`},
	{id: "list-invitations", method: "GET", path: "/v1/invitations"},
	{id: "delete-invitation", method: "DELETE", path: "/v1/invitations/{id}"},
	{id: "create-invitation", method: "POST", path: "/v1/invitations", body: `{"name":"Anna","role":"editor"}`},
	{id: "read-invitation", method: "POST", path: "/v1/invitations/read", body: `{"code":"{code}"}`},
	{id: "accept-invitation", method: "POST", path: "/v1/invitations/accept", body: `{"code":"{code}","password":"correct horse battery"}`},
	{id: "list-users", method: "GET", path: "/v1/users"},
	{id: "get-user", method: "GET", path: "/v1/users/anna"},
	{id: "update-user", method: "PATCH", path: "/v1/users/anna", body: `{"language":"en"}`},
	{id: "remove-user", method: "DELETE", path: "/v1/users/anna"},
	{id: "list-passkeys", method: "GET", path: "/v1/passkeys"},
	{id: "begin-passkey", method: "POST", path: "/v1/passkeys/begin", body: `{}`, fails: 409},
	{id: "create-passkey", method: "POST", path: "/v1/passkeys", body: `{}`, fails: 422},
	{id: "delete-passkey", method: "DELETE", path: "/v1/passkeys/none", fails: 404},
	{id: "begin-passkey-session", method: "POST", path: "/v1/sessions/passkeys/begin", body: `{}`, fails: 409},
	{id: "create-passkey-session", method: "POST", path: "/v1/sessions/passkeys", body: `{}`, fails: 422},
	{id: "end-sessions", method: "DELETE", path: "/v1/sessions"},

	{id: "list-audit", method: "GET", path: "/v1/audit"},
	{id: "export-audit", method: "GET", path: "/v1/audit/export"},
	{id: "get-audit-retention", method: "GET", path: "/v1/audit/retention"},
	{id: "verify-audit", method: "GET", path: "/v1/audit/verify"},
	{id: "list-fleet", method: "GET", path: "/v1/fleet"},
	{id: "get-cluster", method: "GET", path: "/v1/cluster"},
	{id: "finalize-cluster", method: "POST", path: "/v1/cluster/finalize"},
	{id: "back-up-cluster", method: "GET", path: "/v1/cluster/backup", fails: 503},
	{id: "transfer-leadership", method: "POST", path: "/v1/cluster/leader", body: `{}`, fails: 503},
	{id: "remove-edge", method: "DELETE", path: "/v1/fleet/edge-1", fails: 404},
	{id: "remove-node", method: "DELETE", path: "/v1/cluster/nodes/b", fails: 503},
	{id: "set-voters", method: "PUT", path: "/v1/cluster/voters", body: `{"voters":3}`, fails: 503},
}

// dot is a picture of one pixel.
const dot = "GIF89a\x01\x00\x01\x00\x80\x00\x00\xff\xff\xff\x00\x00\x00,\x00\x00\x00\x00\x01\x00\x01\x00\x00\x02\x02D\x01\x00;"

// TestBudgetContract sends good and bad requests to every operation: node.send compares the answers with the
// document, as in all other tests.
func TestBudgetContract(t *testing.T) {
	t.Parallel()
	n := open(t)
	known, seen := map[string]bool{"watch-fleet": true}, map[string]string{} // that stream has no end
	for _, r := range once {
		known[r.id] = true // TestBudgetEveryChangeOnce sends them
	}
	for i, r := range asked {
		known[r.id] = true
		t.Run(fmt.Sprint(i, " ", r.id), func(t *testing.T) {
			n, path, body := n.in(t), r.path, r.body
			for name, value := range seen {
				path, body = strings.ReplaceAll(path, "{"+name+"}", value), strings.ReplaceAll(body, "{"+name+"}", value)
			}
			n.do(r.method, path, body, "Content-Type", contentType(r.id)).meets(t, r.fails, seen)
		})
	}
	for path, item := range described().document["paths"].(map[string]any) {
		for method, op := range item.(map[string]any) {
			operation := op.(map[string]any)
			id, method := operation["operationId"].(string), strings.ToUpper(method)
			if !known[id] {
				t.Errorf("%s %s: add a request that %s answers with success to asked, or to once if it supports idempotency keys", method, path, id)
			}
			t.Run("bad "+id, func(t *testing.T) { n.in(t).sendNonsense(method, path, operation) })
		}
	}
}

// meets checks that an answer is a problem of some status or, if that is 0, a success, whose values it notes.
func (a *answer) meets(t *testing.T, fails int, seen map[string]string) {
	t.Helper()
	switch {
	case fails != 0:
		a.problem(fails)
	case a.status/100 != 2:
		t.Errorf("%s: %d: %s", a.what, a.status, a.body)
	case a.header.Get("Content-Type") == "application/json":
		note(a.get(), seen)
	}
}

// sendNonsense sends an operation what it cannot accept, and each type of content that it is said to.
func (n *node) sendNonsense(method, path string, operation map[string]any) {
	filled := strings.NewReplacer(
		"{domain}", "go.example.com", "{entry}", "0", "{slot}", "1", "{version}", "1", "{", "", "}", "",
	).Replace(path)
	n.do(method, filled+"?nonsense=1", "").problem(http.StatusUnprocessableEntity)
	body, _ := operation["requestBody"].(map[string]any)
	content, _ := body["content"].(map[string]any)
	for kind := range content {
		if a := n.do(method, filled, "", "Content-Type", kind); a.status == http.StatusUnsupportedMediaType {
			n.t.Errorf("%s refuses %s, which openapi.json lists", a.what, kind)
		}
	}
	if content["application/json"] == nil {
		return
	}
	for _, bad := range []string{
		"{", "null", "[]", `{"nonsense":{"nonsense":1}}`, `{"url":1,"fields":null,"filters":[null]}`, "a\xffb",
	} {
		n.do(method, filled, bad)
	}
}

// note records the texts in an answer by the names of their fields.
func note(value any, seen map[string]string) {
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			note(field, seen)
			if text, is := field.(string); is {
				seen[name] = text
				if _, code, found := strings.Cut(text, "/join#"); found {
					seen["code"] = code
				}
			}
		}
	case []any:
		for _, one := range value {
			note(one, seen)
		}
	}
}
