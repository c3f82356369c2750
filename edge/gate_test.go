package edge_test

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// A link that is not open yet shows a countdown by the cluster's clock and opens
// at the same moment for everybody, whatever their clocks say.
func TestNotBefore(t *testing.T) {
	t.Parallel()
	synctest.Test(t, notBefore)
}

func notBefore(t *testing.T) {
	server := newSite(t)
	putDomain(t, server, func(d *feedpb.Domain) { d.TimeZone = "Asia/Shanghai" })
	opens := time.Now().Add(24 * time.Hour).Truncate(time.Minute)
	putLink(t, server, "gala", func(f *link.RecordFields) { f.NotBefore = opens.Unix() })
	shanghai, err := time.LoadLocation("Asia/Shanghai")
	check(t, err)
	before := fetch(t, server, "/gala", request{})
	before.want(t, "a day before", http.StatusOK, "")
	for _, want := range []string{`http-equiv="refresh" content="900"`, opens.In(shanghai).Format("2006-01-02 15:04") + " (Asia/Shanghai)"} {
		if !strings.Contains(before.body, want) {
			t.Errorf("the page does not contain %q", want)
		}
	}
	if got := before.header.Get("Cache-Control"); got != "no-store" {
		t.Errorf("Cache-Control: %s", got)
	}
	setTime(server, opens.Add(-50*time.Second))
	if body := fetch(t, server, "/gala", request{}).body; !strings.Contains(body, `content="50"`) {
		t.Error("50 seconds before opening, the page does not reload in time")
	}
	fetch(t, server, "/gala+", request{}).want(t, "preview before", http.StatusOK, "")
	if body := fetch(t, server, "/gala+", request{}).body; strings.Contains(body, "example.org") {
		t.Error("the preview shows where the link leads before it opens")
	}
	setTime(server, opens)
	fetch(t, server, "/gala", request{}).want(t, "when it opens", http.StatusFound, destination)
}

func TestBanned(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "bad", func(f *link.RecordFields) { f.State, f.Reason = link.StateBanned, `仿冒 <script>alert(1)</script>` })
	for _, path := range []string{"/bad", "/bad+"} {
		got := fetch(t, server, path, request{})
		got.want(t, path, http.StatusUnavailableForLegalReasons, "")
		if !strings.Contains(got.body, "仿冒 &lt;script&gt;") || strings.Contains(got.body, "example.org") {
			t.Errorf("%s: %s", path, got.body)
		}
	}
}

// An expired or archived link redirects to its fallback, if it has one.
func TestEnded(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	yesterday := time.Now().Add(-24 * time.Hour).Unix()
	for slug, test := range map[string]struct {
		with             func(*link.RecordFields)
		status, fallback int
	}{
		"paused":   {func(f *link.RecordFields) { f.State = link.StatePaused }, http.StatusNotFound, http.StatusNotFound},
		"archived": {func(f *link.RecordFields) { f.State = link.StateArchived }, http.StatusGone, http.StatusFound},
		"expired":  {func(f *link.RecordFields) { f.NotAfter = yesterday }, http.StatusGone, http.StatusFound},
	} {
		putLink(t, server, slug, test.with)
		putLink(t, server, slug+"-fallback", func(f *link.RecordFields) { f.Fallback = elsewhere; test.with(f) })
		fetch(t, server, "/"+slug, request{}).want(t, slug, test.status, "")
		to := ""
		if test.fallback == http.StatusFound {
			to = elsewhere
		}
		fetch(t, server, "/"+slug+"-fallback", request{}).want(t, slug+" with a fallback", test.fallback, to)
	}
}

// Visitors in each app, and only they, are told how to open a link in a browser.
func TestGuarded(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	apps := map[string]string{
		"wechat": "wechat-ios", "qq": "qq-android", "alipay": "alipay-ios", "dingtalk": "dingtalk-ios", "weibo": "weibo-ios", "douyin": "douyin-ios",
	}
	seen := map[string]string{}
	for app, name := range apps {
		putLink(t, server, app, func(f *link.RecordFields) { f.Guard = numbers(app) })
		got := fetch(t, server, "/"+app, request{agent: agent(t, name)})
		got.want(t, app, http.StatusOK, "")
		if !strings.Contains(got.body, "<svg") || !strings.Contains(got.body, "/"+app+"</code>") {
			t.Errorf("%s: no picture, or no short link to copy, in %s", app, got.body)
		}
		if other, twice := seen[got.body]; twice {
			t.Errorf("%s gets the page of %s", app, other)
		}
		seen[got.body] = app
		fetch(t, server, "/"+app, request{agent: agent(t, "chrome-iphone")}).want(t, app+" guarded, in a browser", http.StatusFound, destination)
	}
}

// Visitors outside the allow set get the answer that the link defines.
func TestRefused(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	for slug, with := range map[string]func(*link.RecordFields){
		"page":    func(*link.RecordFields) {},
		"url":     func(f *link.RecordFields) { f.RefusedURL = elsewhere },
		"missing": func(f *link.RecordFields) { f.RefusedNotFound = true },
	} {
		putLink(t, server, slug, func(f *link.RecordFields) { f.Allow = numbers("ios"); with(f) })
	}
	fetch(t, server, "/page", request{}).want(t, "page", http.StatusForbidden, "")
	fetch(t, server, "/url", request{}).want(t, "URL", http.StatusFound, elsewhere)
	missing, unknown := fetch(t, server, "/missing", request{}), fetch(t, server, "/no-such-link", request{})
	missing.want(t, "404", http.StatusNotFound, "")
	if missing.body != unknown.body {
		t.Error("the 404 differs from that of an unknown slug")
	}
	for _, path := range []string{"/page", "/url", "/missing"} {
		fetch(t, server, path, request{agent: agent(t, "chrome-iphone")}).want(t, path+" on iOS", http.StatusFound, destination)
	}
}

// Without a lease, the rest of a quota is unknown and the link's setting
// decides.
func TestQuotaWithoutLease(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "fallback", func(f *link.RecordFields) { f.Quota, f.Fallback = 5, elsewhere })
	putLink(t, server, "ended", func(f *link.RecordFields) { f.Quota = 5 })
	putLink(t, server, "serve", func(f *link.RecordFields) { f.Quota, f.QuotaServe = 5, true })
	fetch(t, server, "/fallback", request{}).want(t, "fallback", http.StatusFound, elsewhere)
	fetch(t, server, "/ended", request{}).want(t, "page", http.StatusGone, "")
	fetch(t, server, "/serve", request{}).want(t, "serve", http.StatusFound, destination)
	for what, r := range map[string]request{
		"HEAD": {method: http.MethodHead}, "a crawler": {agent: agent(t, "googlebot")},
		"a prefetch": {header: map[string]string{"Sec-Purpose": "prefetch;prerender"}},
	} {
		fetch(t, server, "/ended", r).want(t, what+" takes nothing", http.StatusFound, destination)
	}
}
