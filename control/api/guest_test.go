package api_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// Links of people who have not signed in, and reports about them.
func TestBudgetGuests(t *testing.T) {
	t.Parallel()
	n := open(t)
	nobody := n.as("")
	nobody.do("GET", "/v1/guests/domains", "").want(200).is(nil, "domains", 0)
	nobody.do("POST", "/v1/guests/links", `{"url":"https://example.org/"}`).problem(403, "sign in")
	n.do("PUT", "/v1/domains/go.example.com", `{"default":true,"guest_url":"javascript:alert(1)"}`).problem(422, "guest_url")
	n.do("PUT", "/v1/domains/go.example.com", `{"default":true,"guest_url":"https://links.example.org/"}`).want(200).is("https://links.example.org", "guest_url")
	n.do("PUT", "/v1/domains/closed.example", `{}`).want(200)
	n.do("PUT", "/v1/blocklists/bad", "bad.example\n").want(200)
	n.do("POST", "/v1/links", `{"slug":"ours","url":"https://example.org/","domain":"closed.example"}`).want(201)

	nobody.do("GET", "/v1/guests/domains", "").want(200).is("go.example.com", "domains", 0, "name").is(nil, "domains", 1)
	for body, wrong := range map[string]string{
		`{"url":"https://example.org/","domain":"closed.example"}`: "sign in", `{"url":"https://www.bad.example/x"}`: "block list", `{"url":"javascript:alert(1)"}`: "url", `{"url":""}`: "url",
		`{"url":"http://192.168.0.1/x"}`: "public", `{"url":"http://[::1]:8080/"}`: "public", `{"url":"http://localhost/"}`: "public",
	} {
		if a := nobody.do("POST", "/v1/guests/links", body); a.status < 400 || !strings.Contains(string(a.body), wrong) {
			t.Errorf("%s: %d %s", body, a.status, a.body)
		}
	}
	made := nobody.do("POST", "/v1/guests/links", `{"url":"https://example.org/kettle"}`).want(201)
	_, slug, _ := strings.Cut(strings.TrimPrefix(made.get("short_url").(string), "https://"), "/")
	if ends, err := time.Parse(time.RFC3339, made.get("ends_at").(string)); err != nil || time.Until(ends).Round(24*time.Hour) != 180*24*time.Hour {
		t.Errorf("it ends at %v, %v", ends, err)
	}
	n.do("GET", "/v1/links?person=guest", "").want(200).is(slug, "links", 0, "slug").is(1, "total")
	n.do("GET", "/v1/audit?token=guest", "").want(200).is("create-guest-link", "records", 0, "operation")

	nobody.do("GET", "/v1/guests/domains", "").want(200).is(nil, "platforms", 0, "match")
	nobody.do("POST", "/v1/guests/links", `{"url":"Kettle https://example.org/k"}`).problem(422, "words around")
	guarded := nobody.do("POST", "/v1/guests/links", `{"url":"https://example.org/","guard":["qq"],"allow":["ios"]}`)
	n.do("GET", "/v1/links?guard=qq", "").want(200).is("ios", "links", 0, "allow", 0)
	encoded := strings.TrimPrefix(guarded.want(201).get("qr_code").(string), "data:image/png;base64,")
	picture, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		t.Fatal(err)
	}
	nobody.do("POST", "/v1/guests/qr/decode", string(picture), "Content-Type", "image/png").want(200).
		is(guarded.get("short_url"), "codes", 0, "text")

	report := func(domain, slug, more string) *answer {
		return nobody.do("POST", "/v1/reports", `{"domain":"`+domain+`","slug":"`+slug+`"`+more+`}`)
	}
	report("go.example.com", slug, `,"reason":"boring"`).problem(422, "reason")
	report("closed.example", "ours", `,"reason":"spam"`).problem(403)
	report("go.example.com", "none", `,"reason":"spam"`).problem(404)
	report("go.example.com", slug, `,"reason":"spam"`).want(204)
	report("go.example.com", slug, `,"reason":"fraud","text":"<b>asks for my password</b>"`).want(204)
	n.invite("Member", `"role":"member"`).do("GET", "/v1/reports", "").want(200).is(nil, "reports", 0)
	editor := n.invite("Editor", `"role":"editor"`)
	editor.do("GET", "/v1/reports", "").want(200).is(2, "reports", 0, "count").is("fraud", "reports", 0, "reason").is("<b>asks for my password</b>", "reports", 0, "text").is(slug, "reports", 0, "link", "slug")
	mixed := n.invite("Mixed", `"role":"viewer"`) // an editor elsewhere
	n.do("PATCH", "/v1/users/Mixed", `{"roles":[{"role":"editor","domain":"closed.example"},{"role":"viewer"}]}`).want(200)
	mixed.do("GET", "/v1/reports", "").want(200).is(nil, "reports", 0)
	mixed.do("DELETE", "/v1/reports/go.example.com/"+slug, "").problem(403)
	editor.do("DELETE", "/v1/reports/go.example.com/"+slug, "").want(204)
	editor.do("GET", "/v1/reports", "").want(200).is(nil, "reports", 0)

	// Reports end with their link: another one with the slug has none.
	report("go.example.com", slug, `,"reason":"spam"`).want(204)
	editor.do("DELETE", "/v1/links/go.example.com/"+slug+"?release=true", "").want(204)
	n.do("POST", "/v1/links", `{"slug":"`+slug+`","url":"https://example.org/"}`).want(201)
	editor.do("GET", "/v1/reports", "").want(200).is(nil, "reports", 0)

	// An address cannot go on for ever.
	for try := 0; nobody.do("POST", "/v1/guests/links", `{"url":"https://example.org/"}`).status != 429; try++ {
		if try > 10 {
			t.Fatal("nothing limits guests")
		}
	}
	report("go.example.com", slug, `,"reason":"spam"`).want(204) // counts apart

	// Nor can a machine that takes another address of its network each time.
	for try := 1; ; try++ {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, n.url+"/v1/guests/links", strings.NewReader(`{"url":"https://example.org/"}`))
		r.Header.Set("Content-Type", "application/json")
		r.RemoteAddr = fmt.Sprintf("[2001:db8::%x]:1", try)
		w := httptest.NewRecorder()
		if n.admin.ServeHTTP(w, r); w.Code == http.StatusTooManyRequests {
			break
		}
		if w.Code != http.StatusCreated || try > 10 {
			t.Fatalf("try %d: %d %s", try, w.Code, w.Body)
		}
	}
}
