package answer_test

import (
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/answer"
	classify "suodi/wasm/visit"
)

// passed stands for the status of a request that goes to the origin.
const passed = 0

// frontOrigin gives the domain an origin, and changes some of its settings.
func (s *site) frontOrigin(t *testing.T, change func(*feedpb.Domain)) {
	t.Helper()
	domain := &feedpb.Domain{
		Name: siteDomain, BaseUrl: "https://" + siteDomain, Default: true, Prefixes: true, NotFoundUrl: elsewhere,
		Origin: &feedpb.Origin{Url: "http://origin.example"},
	}
	change(domain)
	routing, err := answer.NewRouting([]answer.Domain{{Name: siteDomain, Message: domain}}, classify.Shipped())
	check(t, err)
	s.settings.Routing.Store(routing)
}

// wantStatuses checks the answers to request lines, such as "PUT /a".
func (s *site) wantStatuses(t *testing.T, statuses map[string]int) {
	t.Helper()
	for line, want := range statuses {
		method, target, _ := strings.Cut(line, " ")
		request := newRequest(target)
		request.Method = []byte(method)
		if got := s.send(request); got.Status != want || (got.Passage.Site != nil) != (want == passed) {
			t.Errorf("%.60s: status %d, want %d", line, got.Status, want)
		}
	}
}

func TestSiteHasNoHabits(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.put(t, "docs/*", func(*link.RecordFields) {})
	s.settings.Challenges.Store(&answer.Challenges{"pending": []byte("proof")})
	s.frontOrigin(t, func(*feedpb.Domain) {})
	s.wantStatuses(t, map[string]int{
		"GET /plain": 302, "HEAD /plain?a": 302, "GET /docs": 302, "GET /docs/": 302, "GET /docs/a/": 302,

		"GET /plain+": passed, "GET /plain/": passed, "GET /plain.": passed,
		"GET /plain%0A": passed, "GET /plain%20and": passed,
		"GET /": passed, "GET /robots.txt": passed, "GET /favicon.ico": passed, "GET /nowhere": passed,
		"GET /%c4%e3": passed, "GET /" + strings.Repeat("a", 5000): passed,
		"GET /.env": passed, "GET /.well-known/security.txt": passed, "GET /.well-known/acme-challenge/other": passed,

		"GET /.well-known/acme-challenge/pending": 200, "GET /.conversion.js": 200, "GET /.count-me-out": 200,
	})
	if len(s.clicks.recorded) != 4 {
		t.Errorf("the clicks are %q", s.clicks.recorded)
	}

	s.frontOrigin(t, func(d *feedpb.Domain) { d.Origin.ShortLinkHabits, d.RootUrl, d.RobotsTxt = true, elsewhere, "#" })
	s.wantStatuses(t, map[string]int{
		"GET /plain+": 200, "GET /plain/": 302, "GET /plain.": 302, "GET /": 302, "GET /robots.txt": 200,
		"POST /": passed, "GET /nowhere/": passed, "GET /%c4%e3": passed,
	})
}

func TestSitePassesFormsThatLinksWouldLose(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.put(t, "keeps", func(f *link.RecordFields) { f.Status = 308 })
	s.frontOrigin(t, func(*feedpb.Domain) {})
	s.wantStatuses(t, map[string]int{
		"POST /plain": passed, "DELETE /plain": passed, "OPTIONS /": passed, "POST /keeps": 308, "PUT /keeps": 308,
		"CONNECT /": 405,
	})
}

func TestRulesRunBeforeOrigin(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.install(t, strings.Replace(markingRules, "rules:", "paths: all\nrules:", 1), answeringRules)
	s.frontOrigin(t, func(*feedpb.Domain) {})
	s.wantStatuses(t, map[string]int{
		"GET /page": passed, "GET /.env": 410, "PUT /.env": 410, "GET /old/a": 301, "POST /page?moved": 308,
		"POST /plain?legal": 451, "GET /%ff?legal": 451,
	})
	if got := s.get("/page?mark"); got.Passage.Site == nil || string(got.Field("X-Robots-Tag")) != "none" {
		t.Errorf("the origin's answer gets\n%s", shown(got))
	}
}

// A loop has done nothing about a request that it leaves to the door for sites.
func TestLoopsDeclineWhatMayBePassed(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.frontOrigin(t, func(*feedpb.Domain) {})
	for range 2 {
		before := s.Counts().Visits
		if s.AnswerAtOnce(newRequest("/page"), &answer.Response{}) || s.Counts().Visits != before {
			t.Error("a loop has answered or counted a page")
		}
		s.install(t, answeringRules)
	}
	s.install(t)
	if !s.AnswerAtOnce(newRequest("/plain"), &answer.Response{}) {
		t.Error("a loop declines a link")
	}
}

func TestDomainHeaders(t *testing.T) {
	t.Parallel()
	const public, policy = "public, max-age=600", "default-src *"
	s := newSite(t)
	s.put(t, "counted", func(f *link.RecordFields) { f.Quota = 10 })
	s.put(t, "paused", func(f *link.RecordFields) { f.State = link.StatePaused })
	s.install(t, markingRules)
	s.frontOrigin(t, func(d *feedpb.Domain) {
		d.Headers = []*feedpb.Header{
			{Name: "cache-control", Value: public},
			{Name: "CDN-Cache-Control", Value: public},
			{Name: "Content-Security-Policy", Value: policy},
		}
	})
	for target, want := range map[string][3]bool{
		"/plain": {true, true, true}, "/page": {true, true, true}, "/plain?mark": {false, true, true},
		"/counted": {false, false, true}, "/paused": {false, false, false},
	} {
		lines := strings.Split(shown(s.get(target)), "\n")
		got := [3]bool{
			slices.Contains(lines, "Cache-Control: "+public),
			slices.Contains(lines, "Cdn-Cache-Control: "+public),
			slices.Contains(lines, "Content-Security-Policy: "+policy),
		}
		if got != want {
			t.Errorf("%s has the domain's headers: %v, want %v", target, got, want)
		}
	}

	split := &feedpb.Domain{Default: true, Headers: []*feedpb.Header{{Name: "A", Value: "b\r\nSet-Cookie: c=d"}}}
	routing, err := answer.NewRouting([]answer.Domain{{Name: siteDomain, Message: split}}, classify.Shipped())
	s.settings.Routing.Store(routing)
	if got := s.get("/plain"); err == nil || got.Field("A") != nil {
		t.Errorf("a header of two lines: %v\n%s", err, shown(got))
	}
}

// On a site, whose door streams bodies, a postback's is asked for.
func TestSiteReadsPostback(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.frontOrigin(t, func(*feedpb.Domain) {})
	request, reads := newPost("/.conversion", ""), 0
	request.ReadBody = func() []byte {
		reads++
		return []byte("value=1")
	}
	if got := s.send(request); reads != 1 || got.Status == 405 || got.Status == passed {
		t.Errorf("status %d, and the body was read %d times", got.Status, reads)
	}
	s.wantStatuses(t, map[string]int{"PUT /.conversion": 405})
}
