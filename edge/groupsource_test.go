package edge_test

import (
	"strings"
	"testing"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/wasm/visit"
)

// Clicks of visitors who were shown a group's code are attributed to the group
// on other links of the domain, unless the link names its own source.
func TestClicksAttributedToGroup(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	putLive(t, server, link.SlotFields{ID: 3, Counted: 9, Since: 5, URL: "https://weixin.qq.com/g/one"})
	to := &collector{sums: map[clicks.Subject]*clicks.Sum{}}
	check(t, server.SendClicks(t.TempDir(), to))
	jar := map[string]string{}
	if id := shownGroup(t, server, "?_g=code", jar, request{}); id != "3" || jar["suodi-shown"] != "live.3" {
		t.Fatalf("shown group %q, cookies %q", id, jar)
	}
	browser := "User-Agent: " + visit.Ordinary
	cookie := "Cookie: a=b; suodi-shown=" + jar["suodi-shown"]
	for _, path := range []string{"/plain", "/plain?x=y", "/plain?from=groupmessage", "/plain?from=other.1", "/plain?_s=poster", "/live"} {
		answerTo(t, server, path, browser, cookie)
	}
	answerTo(t, server, "/plain", browser, "Cookie: suodi-shown=a&utm_source=b")
	long := strings.Repeat("%E6%98%A5", 50) // nearly the longest query of a click, without room for the group
	answerTo(t, server, "/plain?utm_source=mail&utm_medium="+long+"&utm_campaign=spring", browser, "Cookie: suodi-shown="+strings.Repeat("%E7%BE%A4", 20)+".1")
	check(t, server.FinishClicks())
	for slug, wants := range map[string]map[clicks.Dimension]string{
		"plain": {clicks.Source: "groupmessage:1+0 mail:1+0 other.1:1+0 qr:poster:1+0", clicks.Group: "live.3:3+0", clicks.Campaign: "spring:1+0"},
		"live":  {clicks.Source: "", clicks.Group: ""},
	} {
		for by, want := range wants {
			if got := to.values(clicks.Subject{Kind: clicks.OfLink, Domain: siteDomain, Name: slug}, by); got != want {
				t.Errorf("%s of %s: %q, want %q", by, slug, got, want)
			}
		}
	}
}
