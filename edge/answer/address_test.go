package answer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/answer"
	classify "suodi/wasm/visit"
)

// newShop returns a site whose domain has prefix links and old addresses of several forms.
func newShop(t *testing.T, change func(*feedpb.Domain)) *site {
	t.Helper()
	s := newSite(t)
	classifier, err := classify.NewClassifier(classify.Config{})
	check(t, err)
	domain := &feedpb.Domain{
		Name: siteDomain, BaseUrl: "https://" + siteDomain, Default: true,
		Prefixes: true, AddressForms: []string{"/", "?", "?id&lang"},
	}
	if change != nil {
		change(domain)
	}
	routing, err := answer.NewRouting([]answer.Domain{{Name: siteDomain, Message: domain}}, classifier.Catalog())
	check(t, err)
	s.settings.Routing.Store(routing)
	return s
}

// lead adds a link to a destination.
func (s *site) lead(t *testing.T, slug, to string, changes ...func(*link.RecordFields)) {
	t.Helper()
	s.put(t, slug, func(f *link.RecordFields) {
		f.Destination = to
		for _, change := range changes {
			change(f)
		}
	})
}

// expect checks the status and location of visits.
func (s *site) expect(t *testing.T, answers map[string]string) {
	t.Helper()
	for target, want := range answers {
		response := s.get(target)
		if got := strings.TrimSpace(fmt.Sprintf("%d %s", response.Status, response.Field("Location"))); got != want {
			t.Errorf("%.60s is answered with %q, want %q", target, got, want)
		}
	}
}

func TestOldAddresses(t *testing.T) {
	s, long := newShop(t, nil), strings.Repeat("茶", 600)
	for slug, to := range map[string]string{
		"p.php": "/all", "p.php?id=5": "/five", "p.php?id=5&lang=de": "/de/five", "?p=1": "/first",
		"dir": "/file", "dir/": "/folder", "100%25": "/percent", "%D6%D0": "/gbk", long: "/long", "add": "/add/",
	} {
		s.lead(t, slug, to)
	}
	s.expect(t, map[string]string{
		"/p.php":                        "302 /all",
		"/p.php?id=6":                   "302 /all",
		"/p.php?utm_source=x&id=5":      "302 /five",
		"/p.php?lang=de&x&id=5":         "302 /de/five",
		"/p.php%3Fid=5":                 "404",
		"/?p=1":                         "302 /first",
		"/dir":                          "302 /file",
		"/dir/":                         "302 /folder",
		"/100%":                         "302 /percent",
		"/100%25":                       "302 /percent",
		"/100%2525":                     "404",
		"/%d6%d0":                       "302 /gbk",
		"/" + link.Slug(long).Escaped(): "302 /long",
		"/plain/?id=5":                  "302 " + destination,
		"/add":                          "302 /add/",
		"/add/":                         "404",
	})
	for _, want := range []string{"p.php?id=5 302", long + " 302"} {
		if !slices.Contains(s.clicks.recorded, want) {
			t.Errorf("%.40s is not among the clicks", want)
		}
	}
}

func TestPathNeverNamesHost(t *testing.T) {
	s := newShop(t, nil)
	placeholders := func(f *link.RecordFields) { f.Placeholders = true }
	s.lead(t, "append/*", "/")
	s.lead(t, "fill/*", "/%s", placeholders)
	s.lead(t, "empty/*", "/%s/host.example", placeholders)
	s.lead(t, "default/*", "/%s", placeholders, func(f *link.RecordFields) { f.Default = "/host.example" })
	answers := map[string]string{"/empty": "302 /host.example", "/default": "302 /host.example"}
	for _, slug := range []string{"/append/", "/fill/"} {
		for _, rest := range []string{"", "/", "//", "%2F", "%2f/%2F"} {
			answers[slug+rest+"host.example"] = "302 /host.example"
		}
		for _, rest := range []string{`\`, "%5C", ".//", "a/..//", "%09/"} {
			answers[slug+rest+"host.example"] = "400"
		}
	}
	s.expect(t, answers)
}

func TestChainsAreShortened(t *testing.T) {
	s := newShop(t, nil)
	permanent := func(f *link.RecordFields) { f.Status = 301 }
	s.lead(t, "a", "/b#top")
	s.lead(t, "b", "/p.php?id=5", permanent)
	s.lead(t, "p.php?id=5", "/docs/tea?x=1", permanent)
	s.lead(t, "docs/*", "/manual/", permanent, func(f *link.RecordFields) { f.Query = link.QueryAppend })
	s.lead(t, "for-good", "/plain", permanent)
	s.lead(t, "for-now", "/plain")
	for slug, change := range map[string]func(*link.RecordFields){
		"paused":  func(f *link.RecordFields) { f.State = link.StatePaused },
		"counted": func(f *link.RecordFields) { f.Quota = 5 },
		"expired": func(f *link.RecordFields) { f.NotAfter = 1 },
		"guarded": func(f *link.RecordFields) { f.Guard.Add(1) },
	} {
		s.put(t, slug, change)
		s.lead(t, "to-"+slug, "/"+slug)
		s.expect(t, map[string]string{"/to-" + slug: "302 /" + slug})
	}
	s.clicks.recorded = nil
	s.expect(t, map[string]string{"/a": "302 /manual/tea?x=1#top"})
	if !slices.Equal(s.clicks.recorded, []string{"a 302"}) {
		t.Errorf("clicks are %v", s.clicks.recorded)
	}
	s.expect(t, map[string]string{"/for-good": "301 /plain", "/for-now": "302 " + destination})

	s.lead(t, "ping", "/pong")
	s.lead(t, "pong", "/ping")
	if response := s.get("/ping"); response.Field("Location") != nil {
		t.Errorf("a loop redirects to %s", response.Field("Location"))
	}
}

func TestIfMissing(t *testing.T) {
	ifMissing := func(f *link.RecordFields) { f.IfMissing = true }
	s := newShop(t, func(d *feedpb.Domain) { d.Origin = &feedpb.Origin{Url: "http://origin.example"} })
	s.lead(t, "p?id=5", "/new", ifMissing)
	s.lead(t, "first", "/p?id=5")

	request := newRequest("/p?id=5")
	response := s.send(request)
	if response.Passage.Site == nil || !response.Passage.IfMissing || len(s.clicks.recorded) > 0 {
		t.Fatalf("the origin is not asked first: %+v, clicks %v", response, s.clicks.recorded)
	}
	if !s.AnswerMissing(request, response) || string(response.Field("Location")) != "/new" {
		t.Errorf("after the origin's 404: %+v", response)
	}
	if posted := s.send(newPost("/p?id=5", "a=1")); posted.Passage.Site == nil || posted.Passage.IfMissing {
		t.Errorf("a form is not left to the origin: %+v", posted)
	}
	s.expect(t, map[string]string{"/first": "302 /p?id=5"})

	withoutOrigin := newShop(t, nil)
	withoutOrigin.lead(t, "old", "/new", ifMissing)
	withoutOrigin.expect(t, map[string]string{"/old": "302 /new"})
}
