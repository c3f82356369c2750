package api_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
)

// once has requests for every operation that supports idempotency keys, in an order in which all of
// them succeed.
var once = []struct{ id, method, path, body string }{
	{"put-domain", "PUT", "/v1/domains/b.example", `{}`},
	{"update-domain", "PATCH", "/v1/domains/b.example", `{"page_name":"B"}`},
	{"put-domain-file", "PUT", "/v1/domains/b.example/files/apple-app-site-association", `{}`},
	{"delete-domain-file", "DELETE", "/v1/domains/b.example/files/apple-app-site-association", ""},
	{"put-domain", "PUT", "/v1/domains/site.example", `{"origin":"https://origin.example"}`},
	{"delete-missing-paths", "DELETE", "/v1/sites/site.example/missing", ""},
	{"delete-sitemap", "DELETE", "/v1/sites/site.example/sitemap", ""},
	{"create-link", "POST", "/v1/links", `{"url":"https://example.org/"}`},
	{"create-link", "POST", "/v1/links", `{"slug":"a","url":"https://example.org/"}`},
	{"create-links", "POST", "/v1/links/batch", `{"links":[{"url":"https://example.org/"},{"slug":"b","url":"https://example.org/"}]}`},
	{"update-link", "PATCH", "/v1/links/go.example.com/a", `{"title":"x"}`},
	{"undo-link", "POST", "/v1/links/go.example.com/a/undo", ""},
	{"rename-link", "POST", "/v1/links/go.example.com/a/rename", `{"slug":"renamed"}`},
	{"rename-link", "POST", "/v1/links/go.example.com/renamed/rename", `{"slug":"a","no_alias":true}`},
	{"delete-link", "DELETE", "/v1/links/go.example.com/a", ""},
	{"restore-link", "POST", "/v1/links/go.example.com/a/restore", ""},
	{"delete-link", "DELETE", "/v1/links/go.example.com/a", ""},
	{"purge-link", "DELETE", "/v1/trash/go.example.com/a", ""},
	{"purge-link", "DELETE", "/v1/trash/go.example.com/a?release=true", ""},
	{"put-trash-retention", "PUT", "/v1/trash/retention", `{"days":30}`},
	{"purge-trash", "DELETE", "/v1/trash?before=2020-01-01T00:00:00Z", ""},
	{"purge-trash", "DELETE", "/v1/trash?older_than=0", ""},
	{"put-template", "PUT", "/v1/templates/poster", `{"fields":{}}`},
	{"update-template", "PATCH", "/v1/templates/poster", `{"title":"Poster"}`},
	{"change-ownership", "PATCH", "/v1/ownerships/shop", `{"take":["template poster"]}`},
	{"delete-template", "DELETE", "/v1/templates/poster", ""},
	{"put-campaign", "PUT", "/v1/campaigns/spring", `{"tag":"spring"}`},
	{"update-campaign", "PATCH", "/v1/campaigns/spring", `{"title":"Spring"}`},
	{"create-share", "POST", "/v1/shares", `{"campaign":"spring","password":"tea"}`},
	{"put-campaign-recipients", "PUT", "/v1/campaigns/spring/recipients", `{}`},
	{"send-campaign-report", "POST", "/v1/campaigns/spring/report", ""},
	{"adopt-campaign", "POST", "/v1/campaigns/spring/adopt", ""},
	{"delete-campaign", "DELETE", "/v1/campaigns/spring", ""},
	{"create-kit-use", "POST", "/v1/kit-uses", `{"kit":"benefits","answers":{"shop":"Tea","site":"example.org","app":"WeChat"}}`},
	{"create-conversion", "POST", "/v1/conversions", `{"value":29.9,"currency":"EUR"}`},
	{"create-conversion", "POST", "/v1/conversions", `{"value":9,"customer":"b"}`},
	{"create-conversion", "POST", "/v1/conversions", `{"value":9,"customer":"a"}`},
	{"merge-customers", "POST", "/v1/customers/merge", `{"customers":["a","b"]}`},
	{"forget-customers", "POST", "/v1/customers/forget", `{"customers":["a"]}`},
	{"put-tier-limits", "PUT", "/v1/customers/limits", `{"key":10,"high":20,"lost_after":60}`},
	{"put-partner", "PUT", "/v1/partners/li", `{}`},
	{"adopt-partner", "POST", "/v1/partners/li/adopt", ""},
	{"delete-partner", "DELETE", "/v1/partners/li", ""},
	{"put-acme", "PUT", "/v1/acme", `{"email":"me@example.com","terms_agreed":true}`},
	{"put-certificate", "PUT", "/v1/certificates/go.example.com", `{}`},
	{"renew-certificate", "POST", "/v1/certificates/go.example.com/renew", ""},
	{"delete-certificate", "DELETE", "/v1/certificates/go.example.com", ""},
	{"put-blocklist", "PUT", "/v1/blocklists/bad", "bad.example\n"},
	{"edit-blocklist", "PATCH", "/v1/blocklists/bad", `{"add":["worse.example"]}`},
	{"delete-blocklist", "DELETE", "/v1/blocklists/bad", ""},
	{"put-list", "PUT", "/v1/lists/rivals", "rival.example\n"},
	{"edit-list", "PATCH", "/v1/lists/rivals", `{"add":["worse.example"]}`},
	{"undo-list", "POST", "/v1/lists/rivals/undo", ""},
	{"delete-list", "DELETE", "/v1/lists/rivals", ""},
	{"put-webhook", "PUT", "/v1/webhooks/team", `{"url":"https://hooks.example.com/","events":["link.created"]}`},
	{"test-webhook", "POST", "/v1/webhooks/team/test", ""},
	{"adopt-webhook", "POST", "/v1/webhooks/team/adopt", ""},
	{"delete-webhook", "DELETE", "/v1/webhooks/team", ""},
	{"put-platform", "PUT", "/v1/platforms/mine", `{"zh":"我的","en":"Mine","kind":"app","order":900,"match":["Mine/"]}`},
	{"update-platform", "PATCH", "/v1/platforms/mine", `{"order":901}`},
	{"push-filter", "POST", "/v1/filters/one", "name: one\nrules:\n  - { when: true, then: allow }\n"},
	{"promote-filter", "POST", "/v1/filters/one/promote", ""},
	{"rollback-filter", "POST", "/v1/filters/one/rollback", ""},
	{"delete-filter", "DELETE", "/v1/filters/one", ""},
	{"put-guard", "PUT", "/v1/guard", `{"strict":true}`},
	{"put-chain", "PUT", "/v1/chain", `{"filters":["platform"]}`},
	{"create-live-code", "POST", "/v1/live-codes", `{"slug":"live","kind":"paid","slots":[{"name":"a"}],"fallback":{"url":"https://example.org/"}}`},
	{"renew-live-pass-key", "POST", "/v1/live-codes/go.example.com/live/pass-key", ""},
	{"put-live-slot-code", "PUT", "/v1/live-codes/go.example.com/live/slots/1/code", `{"codes":[{"url":"https://chat.example/a"}]}`},
	{"update-live-slot", "PATCH", "/v1/live-codes/go.example.com/live/slots/1", `{"size":200,"members":86}`},
	{"put-live-slot-members", "PUT", "/v1/live-codes/go.example.com/live/slots/1/members", `{"ids":["a","b"]}`},
	{"create-link", "POST", "/v1/links", `{"slug":"week","url":"https://example.org/","week":{"entries":[{"days":["mon","tue","wed","thu","fri","sat","sun"],"title":"a","url":"https://example.org/"}]}}`},
	{"record-week-post", "POST", "/v1/live-codes/go.example.com/live/slots/1/posts", `{"week":"week"}`},
	{"delete-live-slot", "DELETE", "/v1/live-codes/go.example.com/live/slots/1", ""},
	{"put-week-picture", "PUT", "/v1/weeks/go.example.com/week/entries/0/picture", dot},
	{"delete-week-picture", "DELETE", "/v1/weeks/go.example.com/week/entries/0/picture", ""},
	{"put-space", "PUT", "/v1/spaces/brand", `{}`},
	{"put-mail", "PUT", "/v1/mail", `{"host":"smtp.example.com","from":"links@example.com","password":"x"}`},
	{"put-mail", "PUT", "/v1/mail", `{"host":""}`},
	{"put-provider", "PUT", "/v1/providers/company", `{"issuer":"https://login.example.com","client_id":"suodi","client_secret":"x"}`},
	{"delete-provider", "DELETE", "/v1/providers/company", ""},
	{"delete-space", "DELETE", "/v1/spaces/brand", ""},
	{"put-user", "PUT", "/v1/users/anna@example.com", `{"roles":[{"role":"editor"}]}`},
	{"update-user", "PATCH", "/v1/users/anna", `{"language":"zh"}`},
	{"remove-user", "DELETE", "/v1/users/anna", ""},
	{"put-audit-retention", "PUT", "/v1/audit/retention", `{"records":100000,"bytes":100000000}`},
}

// notOnce has the other operations, with the reason why repeating them is harmless or impossible.
var notOnce = map[string]string{
	"create-token": "is shown once", "rotate-token": "is shown once", "create-join-token": "is shown once",
	"create-session": "is shown once", "create-session-code": "is shown once", "end-session": "is idempotent", "confirm-session": "is possible once",
	"import-conversions": "counts each order once", "delete-share": "is idempotent", "read-share": "changes nothing", "read-partner": "changes nothing", "create-customer-links": "adds each customer once", "pay-partner": "pays nothing twice", "judge-commission": "needs an order",
	"adopt-share": "is idempotent", "undo-conversion-import": "is idempotent",
	"put-sitemap": "is idempotent", "check-site-addresses": "is idempotent", "undo-path-redirects": "is idempotent",
	"redirect-missing-paths": "makes each redirect once",

	"export-kit": "changes nothing", "delete-kit-use": "is possible once",
	"decode-guest-qr":   "changes nothing",
	"create-guest-link": "needs a domain that is open to guests", "create-report": "adds to the reports of the link", "delete-report": "is idempotent",
	"create-invitation": "is shown once", "accept-invitation": "is possible once", "delete-invitation": "is idempotent", "read-invitation": "changes nothing",
	"begin-passkey": "changes nothing", "begin-passkey-session": "changes nothing", "create-passkey": "is possible once", "create-passkey-session": "is possible once", "delete-passkey": "is idempotent",
	"approve-applicant": "is possible once", "delete-applicant": "is idempotent",
	"begin-provider-test": "changes nothing", "finish-provider-test": "changes nothing",
	"test-mail": "needs a server", "forget-password": "is harmless",
	"update-me": "needs a user", "end-sessions": "is idempotent",
	"revoke-certificate": "is idempotent", "revoke-identity": "is idempotent",
	"revoke-token": "is idempotent", "delete-join-token": "is idempotent",
	"import-links": "resumes", "cancel-import": "is idempotent",
	"edit-links": "resumes", "undo-edit": "resumes", "cancel-edit": "is idempotent",
	"create-worker": "is shown once", "put-worker": "needs a worker", "revoke-worker": "needs a worker",
	"remove-edge": "needs a lost edge",
	"remove-node": "is idempotent", "transfer-leadership": "is idempotent", "set-voters": "is idempotent",
	"finalize-cluster":   "is idempotent",
	"redeliver-delivery": "needs a delivery",
	"begin-example":      "changes nothing here", "end-example": "is idempotent",
	"explain-link": "changes nothing", "look-up-destination": "changes nothing", "sign-explain-header": "changes nothing", "link-qr-logo": "changes nothing", "link-qr-placements": "changes nothing", "decode-qr": "changes nothing",
	"check-filter": "changes nothing", "try-filter": "changes nothing", "read-live-slot-code": "changes nothing",
	"create-live-pass": "changes nothing", "renew-live-links": "only revokes links again",
	"announce-link-changes": "only raises an event",
	"sign-live-slot":        "changes nothing", "undo-live-slot-code": "requires If-Match",
}

// contentType returns the type of the bodies that an operation is sent.
func contentType(id string) string {
	switch id {
	case "push-filter":
		return "application/yaml"
	case "put-week-picture", "link-qr-logo", "decode-qr", "read-live-slot-code":
		return "image/gif"
	case "put-domain-file", "put-blocklist", "put-list":
		return "text/plain"
	case "put-sitemap":
		return "application/octet-stream"
	case "import-links", "import-conversions":
		return "text/csv"
	}
	return "application/json"
}

// A request that is retried with its idempotency key gets the same response, and changes nothing
// again: the audit log has no further record.
func TestBudgetEveryChangeOnce(t *testing.T) {
	t.Parallel()
	n := open(t)
	records := func() any { return n.do("GET", "/v1/audit/verify", "").want(200).get("records") }
	known := map[string]bool{}
	for i, r := range once {
		known[r.id] = true
		t.Run(fmt.Sprint(i, " ", r.id), func(t *testing.T) {
			n := n.in(t)
			headers := []string{"Idempotency-Key", fmt.Sprint("once ", i), "Content-Type", contentType(r.id)}
			first := n.do(r.method, r.path, r.body, headers...)
			if first.status/100 != 2 {
				t.Fatalf("%d: %s", first.status, first.body)
			}
			done := records()
			again := n.do(r.method, r.path, r.body, headers...).want(first.status)
			if !bytes.Equal(again.body, first.body) {
				t.Errorf("first %s\nthen %s", first.body, again.body)
			}
			if now := records(); now != done {
				t.Errorf("the audit log had %v records and has %v", done, now)
			}
		})
	}
	for path, item := range n.do("GET", "/openapi.json", "").want(200).get("paths").(map[string]any) {
		for method, op := range item.(map[string]any) {
			id, _ := op.(map[string]any)["operationId"].(string)
			if method != "get" && !known[id] && notOnce[id] == "" {
				t.Errorf("%s %s (%s) is in neither list", method, path, id)
			}
		}
	}
	for id := range notOnce {
		if slices.ContainsFunc(once, func(r struct{ id, method, path, body string }) bool { return r.id == id }) {
			t.Errorf("%s is in both lists", id)
		}
	}
}
