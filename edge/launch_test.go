package edge_test

import (
	"net/http"
	"strings"
	"testing"

	"suodi/control/protocol/link"
)

// A link into an app shows a button: browsers often ignore redirects to apps.
func TestLinkIntoAnApp(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	for slug, to := range map[string]string{
		"pay": "weixin://dl/business/?t=a1&b=%22", "mail": "mailto:team@example.org?subject=a%20b", "call": "tel:+49301234",
	} {
		putLink(t, server, slug, func(f *link.RecordFields) { f.Destination = to })
		for _, language := range []struct{ code, title string }{{"en", "This link opens an app"}, {"zh-CN", "这个链接会打开应用"}} {
			a := fetch(t, server, "/"+slug, request{header: map[string]string{"Accept-Language": language.code}})
			a.want(t, slug, http.StatusOK, "")
			if body := a.body; !strings.Contains(body, language.title) || !strings.Contains(body, `href="`+strings.ReplaceAll(to, "&", "&amp;")+`"`) {
				t.Errorf("%s in %s: %s", slug, language.code, body)
			}
		}
	}
}

// App URLs are used unchanged: an added parameter could replace a ticket.
func TestNothingIsAddedToAppLinks(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	const ticket = "weixin://dl/business/?t=a1"
	putLink(t, server, "pay", func(f *link.RecordFields) {
		f.Destination, f.UTM, f.Query = ticket, "utm_source=a", link.QueryVisitorWins
	})
	putLink(t, server, "over", func(f *link.RecordFields) { f.State, f.Fallback = link.StateArchived, ticket })
	for _, path := range []string{"/pay?t=evil&b=1", "/over"} {
		a := fetch(t, server, path, request{})
		a.want(t, path, http.StatusOK, "")
		if !strings.Contains(a.body, `href="`+ticket+`"`) {
			t.Errorf("%s: %s", path, a.body)
		}
	}
}
