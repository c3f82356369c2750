package edge_test

import (
	"html"
	"net/http"
	"strings"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

const (
	intent = "intent://app.example/item?id=1#Intent;scheme=https;package=com.example.app;" +
		"S.browser_fallback_url=https%3A%2F%2Fwww.example.org%2Fa%2Fpage%3Fof%3Dlinks%26to%3Dfollow%23here;end"
	universal = "https://app.example/item?id=1"
)

// Deep links open automatically in browsers, and by a button in apps' embedded
// browsers, which block them.
func TestDeepLinks(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	app := func(f *link.RecordFields) {
		f.IOS, f.Android = universal, link.AndroidLink{Package: "com.example.app", URL: universal}
	}
	putLink(t, server, "app", app)
	putLink(t, server, "guarded-app", func(f *link.RecordFields) { app(f); f.Guard = numbers("wechat") })
	putLink(t, server, "bare", func(f *link.RecordFields) {
		f.Destination, f.Android, f.Query, f.UTM = "https://d.example/#a#Intent;package=evil;end", link.AndroidLink{Package: "com.example.app"}, link.QueryAppend, "utm_source=a"
	})
	for name, want := range map[string]string{"chrome-android": intent, "chrome-iphone": universal, "chrome-windows": destination, "googlebot-smartphone": destination} {
		fetch(t, server, "/app", request{agent: agent(t, name)}).want(t, name, http.StatusFound, want)
	}
	fetch(t, server, "/bare?x=;end;%23Intent", request{}).want(t, "hostile", http.StatusFound,
		"intent://d.example/?utm_source=a&x=;end;%23Intent#a#Intent;package=evil;end#Intent;scheme=https;package=com.example.app;"+
			"S.browser_fallback_url=https%3A%2F%2Fd.example%2F%3Futm_source%3Da%26x%3D%3Bend%3B%2523Intent%23a%23Intent%3Bpackage%3Devil%3Bend;end")
	for _, test := range []struct{ path, agent, app, target string }{
		{"/app", "wechat-android", intent, destination},
		{"/app", "wechat-ios", universal, destination},
		{"/guarded-app", "wechat-android", intent, ""},
		{"/guarded-app", "wechat-ios", universal, ""},
	} {
		got := fetch(t, server, test.path, request{agent: agent(t, test.agent)})
		got.want(t, test.path+" in "+test.agent, http.StatusOK, "")
		for _, want := range []string{test.app, test.target} {
			if !strings.Contains(got.body, `href="`+html.EscapeString(want)) && want != "" {
				t.Errorf("%s in %s: no button to %s", test.path, test.agent, want)
			}
		}
	}
}

// The picture on a card may be stored with the link. Chats get it whatever filters do with their visits.
func TestCardPicture(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "card", func(f *link.RecordFields) {
		f.Guard, f.Card = numbers("wechat"), link.Card{Title: "A title", Image: "data:image/png;base64,UE5H"}
	})
	const picture = "https://go.example/card+?card"
	if page := fetch(t, server, "/card?from=x", request{}).body; !strings.Contains(page, `<meta property="og:image" content="`+picture+`">`) {
		t.Errorf("the card has no picture:\n%s", page)
	}
	got := fetch(t, server, strings.TrimPrefix(picture, "https://go.example"), request{agent: agent(t, "wechat-ios")})
	if got.body != "PNG" || got.header.Get("Content-Type") != "image/png" {
		t.Errorf("the picture is %q, %v", got.body, got.header)
	}
	if page := fetch(t, server, "/card+", request{}).body; !strings.Contains(page, "A title") {
		t.Errorf("the preview:\n%s", page)
	}
}

// A link with its own preview card answers everyone with the same page.
func TestCard(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "card", func(f *link.RecordFields) {
		f.Card = link.Card{Title: `Spring "gala" <春>`, Text: "Tickets & more", Image: "https://img.example/a.png"}
		f.IOS = universal
	})
	first := fetch(t, server, "/card?from=x", request{})
	first.want(t, "a visitor", http.StatusOK, "")
	for _, want := range []string{
		`<meta property="og:title" content="Spring &#34;gala&#34; &lt;春&gt;">`, `<meta property="og:description" content="Tickets &amp; more">`,
		`<meta property="og:image" content="https://img.example/a.png">`, `<meta property="og:url" content="https://go.example/card">`,
		`<meta http-equiv="refresh" content="0;url=` + html.EscapeString(destination) + `">`, `<a href="` + html.EscapeString(destination) + `"`,
	} {
		if !strings.Contains(first.body, want) {
			t.Errorf("no %s", want)
		}
	}
	for _, name := range []string{"googlebot", "wechat-ios", "chrome-iphone", "chrome-windows"} {
		for _, language := range []string{"zh-CN", "en", ""} {
			got := fetch(t, server, "/card", request{agent: agent(t, name), header: map[string]string{"Accept-Language": language}})
			if got.status != http.StatusOK || got.body != first.body {
				t.Errorf("%s in %q gets another page", name, language)
			}
		}
	}
}

func TestPreview(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "alike", func(f *link.RecordFields) { f.Destination, f.Created = "http://xn--80ak6aa92e.com/", 1_795_827_600 })
	putLink(t, server, "split", shares(false))
	putLink(t, server, "only-ios", func(f *link.RecordFields) { f.Allow = numbers("ios") })
	for path, want := range map[string][]string{
		"/plain+":   {"www.example.org", html.EscapeString(destination), `href="https://go.example/plain"`},
		"/plain%2B": {`href="https://go.example/plain"`},
		"/alike+":   {"аррӏе.com", "xn--80ak6aa92e.com", "2026-11-28", "look like Latin ones", "not encrypted"},
		"/split+":   {"may take you somewhere else"},
		"/%E6%B4%BB%E5%8A%A8/%E6%98%A5%E8%8A%82+": {"www.example.org"},
	} {
		got := fetch(t, server, path, request{})
		got.want(t, path, http.StatusOK, "")
		for _, words := range want {
			if !strings.Contains(got.body, words) {
				t.Errorf("%s: no %q in %s", path, words, got.body)
			}
		}
	}
	putDomain(t, server, func(d *feedpb.Domain) { d.GuestUrl = "https://links.example" })
	if got := fetch(t, server, "/plain+", request{}); !strings.Contains(got.body, `href="https://links.example/report#go.example/plain"`) {
		t.Errorf("it cannot be reported: %s", got.body)
	}
	// A preview shows nothing that a visit would not get.
	for path, status := range map[string]int{
		"/nowhere+": http.StatusNotFound, "/paused+": http.StatusNotFound, "/expired+": http.StatusGone, "/only-ios+": http.StatusForbidden,
	} {
		got := fetch(t, server, path, request{})
		if got.want(t, path, status, ""); strings.Contains(got.body, "example.org") {
			t.Errorf("%s shows where it leads", path)
		}
	}
}
