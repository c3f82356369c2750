package edge_test

import (
	"cmp"
	"net/http"
	"strings"
	"testing"

	"suodi/control/protocol/link"
)

// macSafari is the user agent of Safari on a Mac, and on an iPad.
const macSafari = "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.4 Safari/605.1.15"

// Safari on an iPad sends the same headers as on a Mac. The page that refuses
// both tells only iPad owners how to continue.
func TestIPadHint(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "phones", func(f *link.RecordFields) { f.Allow = numbers("ios") })
	putLink(t, server, "androids", func(f *link.RecordFields) { f.Allow = numbers("android") })
	for _, test := range []struct {
		name, path, agent, language string
		want                        string
	}{
		{"Safari", "/phones", macSafari, "en", "Request Mobile Website"},
		{"Safari in Chinese", "/phones", macSafari, "zh-CN", "请求移动网站"},
		{"Safari, a link for others", "/androids", macSafari, "en", ""},
		{"Chrome on a Mac", "/phones", agent(t, "chrome-mac"), "en", ""},
		{"Chrome on Windows", "/phones", agent(t, "chrome-windows"), "en", ""},
	} {
		got := fetch(t, server, test.path, request{agent: test.agent, header: map[string]string{"Accept-Language": test.language}})
		got.want(t, test.name, http.StatusForbidden, "")
		if named := strings.Contains(got.body, "iPad"); named != (test.want != "") || !strings.Contains(got.body, test.want) {
			t.Errorf("%s: an iPad is named: %t", test.name, named)
		}
		// The page's script has found an iPad, or somebody says so.
		opens := http.StatusForbidden
		if test.want != "" {
			opens = http.StatusFound
		}
		again := fetch(t, server, test.path, request{agent: test.agent, header: map[string]string{"Cookie": "a=b; ipad=1"}})
		if again.status != opens {
			t.Errorf("%s, as an iPad: %d, want %d", test.name, again.status, opens)
		}
	}
}

// A link may answer refused visits itself: iPads get in all the same, Macs are led on, and nobody learns that a hidden
// link exists.
func TestIPadOfLinkWithAnswer(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "phones", func(f *link.RecordFields) { f.Allow, f.RefusedURL = numbers("ios"), elsewhere })
	putLink(t, server, "hidden", func(f *link.RecordFields) { f.Allow, f.RefusedNotFound = numbers("ios"), true })
	for _, test := range []struct {
		path, agent, cookie string
		status              int
		location, shows     string
	}{
		{"/phones", "", "", http.StatusForbidden, "", `href="` + elsewhere + `"`},
		{"/phones", "", "ipad=1", http.StatusFound, destination, ""},
		{"/phones", agent(t, "chrome-mac"), "", http.StatusFound, elsewhere, ""},
		{"/hidden", "", "", http.StatusNotFound, "", fetch(t, server, "/none", request{agent: macSafari}).body},
		{"/hidden", "", "ipad=1", http.StatusFound, destination, ""},
	} {
		got := fetch(t, server, test.path, request{agent: cmp.Or(test.agent, macSafari), header: map[string]string{"Cookie": test.cookie}})
		got.want(t, test.path+" "+test.cookie, test.status, test.location)
		if asks := strings.Contains(got.body, `id="ipad"`); asks != (test.location == "") || !strings.Contains(got.body, test.shows) {
			t.Errorf("%s: the browser is asked: %t; %s", test.path, asks, got.body)
		}
	}
}
