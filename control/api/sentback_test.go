package api_test

import (
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"strings"
	"testing"
)

// objects are one of every kind that can be read and changed at the same path, with what makes it and the
// fields that a program changes in what it read.
var objects = []struct{ path, method, make, body, change string }{
	{"/v1/links/{domain}/{slug}", "POST", "/v1/links", `{"slug":"a","url":"https://example.org/","title":"x","tags":["x"],"quota":{"visits":9},"space":"brand","external_id":"7",
		"routes":[{"when":{"os":["ios"]},"to":"https://example.org/ios"}],"utm":{"source":"poster"},"not_after":"2099-01-01T00:00:00Z","filters":[{"name":"one"}],
		"week":{"entries":[{"days":["mon"],"title":"a","url":"https://example.org/"}]}}`, `{"title":"y"}`},
	{"/v1/domains/{domain}", "PUT", "/v1/domains/b.example", `{"time_zone":"Asia/Shanghai","fold_case":true,"reserved_slugs":["admin"],"filters":[{"name":"one"}]}`, `{"page_name":"B"}`},
	{"/v1/templates/{name}", "PUT", "/v1/templates/poster", `{"title":"Poster","fields":{"tags":["x"],"utm":{"source":"poster"}}}`, `{"title":"Flyer"}`},
	{"/v1/campaigns/{name}", "PUT", "/v1/campaigns/spring", `{"title":"Spring","tag":"x","start":"2026-03-01","goal":"orders","target":1500}`, `{"title":"Summer"}`},
	{"/v1/campaigns/{name}/recipients", "PUT", "/v1/campaigns/spring/recipients", `{}`, `{"webhooks":[]}`},
	{"/v1/partners/{name}", "PUT", "/v1/partners/li", `{"title":"Li","share":12.5,"payout":"IBAN 1"}`, `{"hold":7}`},
	{"/v1/platforms/{id}", "PUT", "/v1/platforms/mine", `{"zh":"我的","en":"Mine","kind":"app","order":900,"match":["Mine/",{"all":["Mine","Phone"]}]}`, `{"en":"Yours"}`},
	{"/v1/guard", "PUT", "/v1/guard", `{"strict":true}`, `{"strict":false}`},
	{"/v1/chain", "PUT", "/v1/chain", `{"filters":["platform"]}`, `{"filters":["platform","one"]}`},
	{"/v1/acme", "PUT", "/v1/acme", `{"email":"me@example.com","terms_agreed":true}`, `{"email":"you@example.com"}`},
	{"/v1/certificates/{name}", "PUT", "/v1/certificates/go.example.com", `{}`, `{"challenge":"http-01"}`},
	{"/v1/webhooks/{name}", "PUT", "/v1/webhooks/team", `{"url":"https://hooks.example.com/","events":["link.created"]}`, `{"paused":true}`},
	{"/v1/providers/{name}", "PUT", "/v1/providers/company", `{"issuer":"https://login.example.com","client_id":"suodi","client_secret":"x"}`, `{"title":"Company"}`},
	{"/v1/mail", "PUT", "/v1/mail", `{"host":"mail.example.com","from":"Suodi <links@example.com>"}`, `{"from":"Links <links@example.com>"}`},
	{"/v1/spaces/{name}", "PUT", "/v1/spaces/brand", `{"title":"Brand"}`, `{"title":"Brands"}`},
	{"/v1/users/{id}", "PUT", "/v1/users/anna@example.com", `{"name":"Anna","roles":[{"role":"editor"}]}`, `{"name":"Amy"}`},
	{"/v1/workers/{name}", "POST", "/v1/workers", nearWorker, `{"domains":["b.example"]}`},
	{"/v1/blocklists/{name}", "PUT", "/v1/blocklists/bad", "bad.example\n", `{"reason":"Known"}`},
	{"/v1/trash/retention", "PUT", "/v1/trash/retention", `{"days":30}`, `{"days":31}`},
	{"/v1/audit/retention", "GET", "/v1/audit/retention", "", `{"records":100000}`},
	{"/v1/live-codes/{domain}/{slug}/slots/{slot}", "POST", "/v1/live-codes", `{"slug":"live","kind":"paid","slots":[{"name":"a"}],"fallback":{"url":"https://example.org/"}}`, `{}`}, // its settings are in slot, which is read-only
}

// What reading an object returns can be changed and sent back, to each operation that changes it.
func TestBudgetSentBack(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	n.do("POST", "/v1/filters/one?promote=all", "name: one\nrules:\n  - { when: true, then: allow }\n", "Content-Type", "application/yaml").want(201)
	known := map[string]bool{
		"/v1/me":           true, // for people, not tokens
		"/v1/lists/{name}": true, // its entries are changed one by one
	}
	for _, o := range objects {
		known[o.path] = true
		if made := n.do(o.method, o.make, o.body, "Content-Type", contentType(map[bool]string{true: "put-blocklist"}[strings.Contains(o.path, "blocklists")])); made.status/100 != 2 {
			t.Fatalf("%s: %s", made.what, made.body)
		}
		path := o.make
		switch {
		case strings.Contains(o.path, "{slot}"):
			path = "/v1/live-codes/go.example.com/live/slots/1"
		case strings.Contains(o.path, "{slug}"):
			path = "/v1/links/go.example.com/a"
		case o.make == "/v1/workers":
			path = "/v1/workers/near"
		}
		got := n.do("GET", path, "").want(200)
		for _, method := range []string{"PUT", "PATCH"} {
			op, _ := described().find([]string{"paths", o.path, strings.ToLower(method), "requestBody", "content", "application/json"}).(map[string]any)
			if op != nil {
				n.changeAndBack(t, method, path, got.body, o.change)
			}
		}
	}
	checkAllAreSentBack(t, known)
}

// changeAndBack sends an object as it was read, first with a change and then without.
func (n *node) changeAndBack(t *testing.T, method, path string, object []byte, changeJSON string) {
	t.Helper()
	var read, change map[string]any
	if err := errors.Join(json.Unmarshal(object, &read), json.Unmarshal([]byte(changeJSON), &change)); err != nil {
		t.Fatal(err)
	}
	for _, changed := range []bool{true, false} {
		want, sent := settled(t, object), maps.Clone(read)
		for name, value := range change {
			if changed {
				want[name], sent[name] = value, value
			} else if _, had := read[name]; !had && method == "PATCH" {
				sent[name] = nil
			}
		}
		body := jsonOf(sent)
		if a := n.do(method, path, body); a.status != 200 {
			t.Errorf("%s refuses %s: %s", a.what, body, a.body)
		}
		if is := settled(t, n.do("GET", path, "").want(200).body); !reflect.DeepEqual(want, is) {
			t.Errorf("%s %s: got\n%v, want\n%v", method, path, is, want)
		}
	}
}

// checkAllAreSentBack names the paths that can be read and written, but are not known.
func checkAllAreSentBack(t *testing.T, known map[string]bool) {
	t.Helper()
	for path, item := range described().document["paths"].(map[string]any) {
		for _, method := range []string{"put", "patch"} {
			methods := item.(map[string]any)
			isReadAndWritten := methods["get"] != nil && methods[method] != nil
			if isReadAndWritten && !known[path] && !strings.HasSuffix(path, "/files/{path}") {
				t.Errorf("add an object to objects for %s", path)
			}
		}
	}
}

// settled returns an object without what each change sets.
func settled(t *testing.T, body []byte) map[string]any {
	t.Helper()
	var object map[string]any
	if err := json.Unmarshal(body, &object); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"updated_at", "updated_by", "updated_by_name", "revision"} {
		delete(object, name)
	}
	return object
}

// A patch changes the fields that it has, and no others.
func TestPatchObjects(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/b.example", `{"time_zone":"Asia/Shanghai","reserved_slugs":["admin"]}`).want(200)
	n.do("PATCH", "/v1/domains/b.example", `{"page_name":"New name","reserved_slugs":null}`).want(200).
		is("New name", "page_name").is("Asia/Shanghai", "time_zone").is("<nil>", "reserved_slugs")
	n.do("PATCH", "/v1/domains/b.example", `{"name":"c.example"}`).problem(422, "body.name")
	n.do("PATCH", "/v1/domains/c.example", `{}`).problem(404)
	n.do("PATCH", "/v1/domains/b.example", `{"page_name":"x"}`, "If-Match", `"0.1"`).problem(412)
	n.do("PUT", "/v1/templates/poster", `{"title":"Poster","fields":{"tags":["x"],"campaign":"spring"}}`).want(200)
	n.do("PATCH", "/v1/templates/poster", `{"fields":{"campaign":null}}`).want(200).is("Poster", "title").is("[x]", "fields", "tags").is("<nil>", "fields", "campaign")
	n.do("PUT", "/v1/platforms/mine", `{"en":"Mine","kind":"app","order":900,"match":["Mine/"]}`).want(200)
	n.do("PATCH", "/v1/platforms/mine", `{"order":901}`).want(200).is("901", "order").is("Mine", "en")
	n.do("PATCH", "/v1/platforms/mine", `{"number":3}`).problem(422, "body.number")
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/"}`).want(201)
	n.do("PATCH", "/v1/links/go.example.com/a", `{"slug":"b"}`).problem(422, "body.slug")
	n.do("POST", "/v1/edits", `{"all":true,"set":{"slug":"b"}}`).problem(422, "body.set.slug")
}
