package edge_test

import (
	"fmt"
	"net/http"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// The path below the slug fills the target's placeholders, escaped for their position,
// and never changes the host.
func TestPlaceholders(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	put := func(slug, to, filler string) {
		putLink(t, server, slug, func(f *link.RecordFields) {
			f.Destination, f.Placeholders, f.Default = to, true, filler
		})
	}
	put("jira/*", "https://jira.example/browse/%s?from=go", "HOME")
	put("find/*", "https://search.example/?q=%s&lang=en#%s", "")
	put("app/*", "https://app.example/#/item/%s?tab=%s", "a%20b")
	putLink(t, server, "split/*", func(f *link.RecordFields) {
		f.Placeholders, f.UTM, f.Query = true, "utm_source=go", link.QueryAppend
		f.Split = []link.ShareFields{{Weight: 1, To: "https://one.example/%s"}}
	})
	putDomain(t, server, func(d *feedpb.Domain) { d.Prefixes = true })
	for _, test := range []struct{ path, want string }{
		{"/jira/ABC-1", "https://jira.example/browse/ABC-1?from=go"},
		{"/jira/a/b", "https://jira.example/browse/a/b?from=go"},
		{"/jira/a%3Fb%23c", "https://jira.example/browse/a%3Fb%23c?from=go"},
		{"/jira//evil.example", "https://jira.example/browse/evil.example?from=go"},
		{"/jira/@evil.example", "https://jira.example/browse/@evil.example?from=go"},
		{"/jira", "https://jira.example/browse/HOME?from=go"},
		{"/jira/", "https://jira.example/browse/HOME?from=go"},
		{"/find/a&b=c+d", "https://search.example/?q=a%26b%3Dc%2Bd&lang=en#a&b=c+d"},
		{"/find/%E6%98%A5%20%2525", "https://search.example/?q=%E6%98%A5%20%2525&lang=en#%E6%98%A5%20%2525"},
		{"/find", "https://search.example/?q=&lang=en#"},
		{"/app/x%26y", "https://app.example/#/item/x%26y?tab=x%26y"},
		{"/app", "https://app.example/#/item/a%20b?tab=a%20b"},
		{"/split/x?y=1", "https://one.example/x?utm_source=go&y=1"},
	} {
		fetch(t, server, test.path, request{}).want(t, test.path, http.StatusFound, test.want)
	}
	for _, path := range []string{"/jira/..", "/jira/a/%2e%2e/b", `/find/..\x`} {
		fetch(t, server, path, request{}).want(t, path, http.StatusBadRequest, "")
	}
}

// A visit by an alias counts as the link's: its visitors get the same share, too.
func TestAlias(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	split := func(f *link.RecordFields) {
		f.Split = []link.ShareFields{{Weight: 1, To: "https://one.example/"}, {Weight: 1, To: "https://two.example/"}}
	}
	putLink(t, server, "new", split)
	putLink(t, server, "old", func(f *link.RecordFields) { split(f); f.MainSlug = "new" })
	for n := range 30 {
		agent := fmt.Sprintf("Mozilla/5.0 (X11; Linux x86_64; rv:%d.0) Gecko/20100101 Firefox/%[1]d.0", 100+n)
		want := fetch(t, server, "/new", request{agent: agent}).header.Get("Location")
		fetch(t, server, "/old", request{agent: agent}).want(t, agent, http.StatusFound, want)
	}
}
