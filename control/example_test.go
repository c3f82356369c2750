package control_test

import (
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A browser that is shown the example sees only that, until it ends; nothing of it is in the node's own state.
func TestClusterExample(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	s := open(t, config(t.TempDir()))
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	browser := http.Client{Jar: jar}
	get := func(method, path string) (http.Header, string) {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), method, s.APIURL()+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+s.Token())
		answer, err := browser.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = answer.Body.Close() }()
		var b strings.Builder
		if err := answer.Write(&b); err != nil || answer.StatusCode/100 != 2 {
			t.Fatalf("%s %s: %v\n%s", method, path, err, b.String())
		}
		return answer.Header, b.String()
	}
	begun, _ := get("POST", "/v1/example")
	for path, want := range map[string]string{
		"/v1/links?q=spring":             "Spring tea is here",
		"/v1/results?saved=spring":       `"utm_source","values":[{"value":"wechat"`,
		"/v1/results?saved=branches":     "“Riverside” did best",
		"/v1/weeks":                      "Live show",
		"/v1/live-codes":                 "Riverside 1",
		"/v1/stats/top?by=source":        "Harbour 1",
		"/v1/stats/top?by=utm_medium":    `"values":[{"value":"social"`,
		"/v1/results?os=android&days=50": `"coverage":1,`,
	} {
		if head, body := get("GET", path); head.Get("Suodi-Example") == "" || !strings.Contains(body, want) {
			t.Errorf("%s of the example lacks %q:\n%s", path, want, body)
		}
	}
	if own := ask(t, s, "GET", "/v1/links", "", http.StatusOK); strings.Contains(own, "tea") {
		t.Errorf("the node's own links: %s", own)
	}
	viewer := strings.NewReader(`{"role":"viewer"}`)
	invitation, err := browser.Post(s.APIURL()+"/v1/invitations", "application/json", viewer)
	if err != nil || invitation.Body.Close() != nil || invitation.StatusCode != http.StatusConflict {
		t.Errorf("an invitation that nobody could use: %v, %v", invitation, err)
	}
	get("DELETE", "/v1/example")
	if head, body := get("GET", "/v1/links"); head.Get("Suodi-Example") != "" || strings.Contains(body, "tea") {
		t.Errorf("after its end: %s", body)
	}
	late, err := http.NewRequestWithContext(t.Context(), "DELETE", s.APIURL()+"/v1/links/a.example/spring", nil) // from another browser that saw it
	if err != nil {
		t.Fatal(err)
	}
	late.Header.Set("Authorization", "Bearer "+s.Token())
	cookie, err := http.ParseSetCookie(begun.Get("Set-Cookie"))
	if err != nil {
		t.Fatal(err)
	}
	late.AddCookie(cookie)
	answer, err := http.DefaultClient.Do(late)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	if answer.StatusCode != http.StatusConflict || len(answer.Cookies()) != 1 || answer.Cookies()[0].MaxAge >= 0 {
		t.Errorf("a change that was meant for it: %s, %v", answer.Status, answer.Cookies())
	}
	if left, err := filepath.Glob(filepath.Join(os.TempDir(), "suodi-example-*")); err != nil || len(left) > 0 {
		t.Errorf("%q is left, %v", left, err)
	}
}
