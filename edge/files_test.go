package edge_test

import (
	"net/http"
	"strings"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

func TestDomain(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	fetch(t, server, "/", request{}).want(t, "bare root", http.StatusNotFound, "")
	if got := fetch(t, server, "/robots.txt", request{}); got.status != http.StatusOK || got.body != "User-agent: *\nDisallow:\n" {
		t.Errorf("robots.txt: %d %q", got.status, got.body)
	}
	apple := `{"applinks":{}}`
	putDomain(t, server, func(d *feedpb.Domain) {
		d.RootUrl, d.NotFoundUrl, d.RobotsTxt = "https://www.example.org/", elsewhere, "User-agent: *\nDisallow: /\n"
		d.PageName, d.LogoColor, d.FooterText, d.FooterUrl = "山海 <b>", "#c2410c", "京ICP备1号", "https://beian.miit.gov.cn/"
		d.Files = []*feedpb.DomainFile{
			{Path: ".well-known/apple-app-site-association", Type: "application/json", Content: []byte(apple)},
			{Path: ".well-known/assetlinks.json", Type: "application/json", Content: []byte("[]")},
			{Path: "MP_verify_x.txt", Type: "text/plain", Content: []byte("x")},
			{Path: "google1.html", Type: "text/html", Content: []byte("<script>alert(1)</script>")},
		}
	})
	fetch(t, server, "/", request{}).want(t, "root", http.StatusFound, "https://www.example.org/")
	fetch(t, server, "/nowhere", request{}).want(t, "unknown slug", http.StatusFound, elsewhere)
	for path, want := range map[string][2]string{
		"/.well-known/apple-app-site-association": {"application/json", apple},
		"/apple-app-site-association":             {"application/json", apple},
		"/.well-known/assetlinks.json":            {"application/json", "[]"},
		"/MP_verify_x.txt":                        {"text/plain; charset=utf-8", "x"},
		"/google1.html":                           {"text/plain; charset=utf-8", "<script>alert(1)</script>"},
		"/robots.txt":                             {"text/plain; charset=utf-8", "User-agent: *\nDisallow: /\n"},
	} {
		got := fetch(t, server, path, request{})
		if got.status != http.StatusOK || got.header.Get("Content-Type") != want[0] || got.body != want[1] {
			t.Errorf("%s: %d %s %q", path, got.status, got.header.Get("Content-Type"), got.body)
		}
		if got.header.Get("X-Content-Type-Options") != "nosniff" || !strings.Contains(got.header.Get("Content-Security-Policy"), "sandbox") {
			t.Errorf("%s is not inert: %v", path, got.header)
		}
	}
	fetch(t, server, "/.well-known/other", request{}).want(t, "no file", http.StatusNotFound, "")
	page := fetch(t, server, "/paused", request{}).body
	for _, want := range []string{"山海 &lt;b&gt;", `fill="#c2410c"`, `<a href="https://beian.miit.gov.cn/"`, "京ICP备1号"} {
		if !strings.Contains(page, want) {
			t.Errorf("pages do not contain %q", want)
		}
	}
}

// Case folding applies to slugs only, not to the rest of the path.
func TestFoldCase(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "docs/*", func(f *link.RecordFields) { f.Destination = "https://docs.example/" })
	fetch(t, server, "/Plain", request{}).want(t, "without case folding", http.StatusNotFound, "")
	putDomain(t, server, func(d *feedpb.Domain) { d.FoldCase, d.Prefixes = true, true })
	for path, want := range map[string]string{
		"/PLAIN": destination, "/plain": destination, "/Docs/ReadMe": "https://docs.example/ReadMe",
	} {
		fetch(t, server, path, request{}).want(t, path, http.StatusFound, want)
	}
}
