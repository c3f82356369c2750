package answer_test

import (
	"strings"
	"testing"

	"suodi/control/protocol/link"
	"suodi/edge/answer"
	"suodi/wasm"
	"suodi/wasm/rules"
	classify "suodi/wasm/visit"
)

type shippedPlatforms struct{}

func (shippedPlatforms) Number(id string) (uint8, bool) {
	entry, found := classify.Shipped().ByID(id)
	return entry.Number, found
}
func (shippedPlatforms) IsCrawler(string) bool { return false }
func (shippedPlatforms) IDs() []string         { return nil }

// install makes some rule sets the chain.
func (s *site) install(t *testing.T, sources ...string) {
	t.Helper()
	var plan wasm.Plan
	for _, source := range sources {
		set, err := rules.Parse([]byte(source))
		check(t, err)
		module, err := rules.Compile(set, shippedPlatforms{})
		check(t, err)
		plan.Chain = append(plan.Chain, wasm.Binding{Name: set.Name, Module: module.Wasm, Own: true})
	}
	check(t, s.filters.Install(t.Context(), plan))
}

const markingRules = `
name: marks
rules:
  - when: visit.query.contains("mark")
    then: pass
    add: {utm_source: a b, utm_medium: "{device}"}
    headers: {x-robots-tag: none, Cache-Control: max-age=60}
`

const answeringRules = `
name: answers
paths: all
rules:
  - {when: 'visit.query.contains("legal")', then: deny, status: 451, reason: Not in this country}
  - {when: 'visit.query.contains("closed")', then: deny, status: 503}
  - {when: 'visit.query.contains("hour")', then: deny, status: 503, headers: {retry-after: 3600}}
  - {when: 'visit.query.contains("gone") || visit.path == "/.env"', then: deny, status: 410}
  - {when: 'visit.query.contains("moved")', then: route, to: "https://www.example.net/instead", status: 308}
  - {when: 'visit.query.contains("lasting")', then: allow, status: 301}
  - {when: 'visit.query.contains("app")', then: route, to: "shop://item/{slug}"}
  - {when: 'visit.path.matches("^/old/(.*)")', then: route, to: "/{1}", status: 301}
  - {when: 'visit.path == "/" || visit.path == "/home"', then: route, to: /home}
  - {when: 'visit.os_version < "17.5" && visit.browser_family == "Safari" && visit.minute < 60', then: deny}
`

func TestFiltersGiveAnswers(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.install(t, markingRules, answeringRules)
	s.put(t, "tagged", func(f *link.RecordFields) { f.UTM = "utm_source=news&utm_id=7" })
	marks := "utm_source=a%20b&utm_medium=mobile"
	for _, c := range []struct {
		target string
		status int
		// has is in the headers or the body.
		has string
	}{
		{"/plain", 302, "Location: " + destination + "\n"},
		{"/plain?legal", 451, "Not in this country"},
		{"/plain?closed", 503, "Retry-After: 600\n"},
		{"/plain?hour", 503, "Retry-After: 3600\n"},
		{"/plain?gone", 410, "This page is gone"},
		{"/plain?moved", 308, "Location: " + elsewhere + "\n"},
		{"/plain?lasting", 301, "Location: " + destination + "\n"},
		{"/plain?app", 200, `href="shop://item/plain"`},
		{"/plain?app", 200, `href="` + destination + `"`},
		{"/plain?mark", 302, "Location: " + destination + "?" + marks + "\nCache-Control: max-age=60\nX-Robots-Tag: none\n"},
		{"/tagged?mark", 302, "Location: " + destination + "?utm_id=7&" + marks + "\n"},
		{"/plain?mark&moved", 308, "Location: " + elsewhere + "\n"},
		{"/plain?mark&gone", 410, "X-Robots-Tag: none\n"},

		{"/nowhere", 404, "This link does not exist"},
		{"/nowhere?mark", 404, "X-Robots-Tag: noindex\n"},
		{"/.env", 410, "This page is gone"},
		{"/old/a%20b/c", 301, "Location: /a%20b/c\n"},
		{"/old/" + strings.Repeat("a", 1500), 301, "Location: /aaa"},
		{"/old//evil.example", 301, "Location: /evil.example\n"},
		{`/old/\evil.example`, 301, "Location: /%5Cevil.example\n"},
		{"/", 302, "Location: /home\n"},
		{"/home", 404, "does not go anywhere"},
	} {
		response := s.get(c.target, "User-Agent: "+android)
		if all := shown(response); response.Status != c.status || !strings.Contains(all, c.has) {
			t.Errorf("%.40s: status %d, want %d with %q:\n%.600s", c.target, response.Status, c.status, c.has, all)
		}
	}
	if got := s.get(
		"/plain",
		"User-Agent: "+strings.Replace(iPhone, "Safari", "Mobile/15E148 Safari", 1),
	); got.Status != 403 {
		t.Errorf("Safari on iOS 17.4: status %d", got.Status)
	}
}

func TestVisitsWithoutLinksAreNoClicks(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.install(t, answeringRules)
	s.get("/old/page")
	s.get("/.env")
	if len(s.clicks.recorded) != 0 {
		t.Errorf("clicks: %v", s.clicks.recorded)
	}
}

func shown(response *answer.Response) string {
	var text strings.Builder
	for _, field := range response.Fields {
		text.WriteString(field.Name + ": " + string(field.Value) + "\n")
	}
	return text.String() + string(response.Body)
}
