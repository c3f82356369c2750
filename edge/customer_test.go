package edge_test

import (
	"html"
	"net/http"
	"strings"
	"testing"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// ownKey returns the key that seals customers in their own links.
func ownKey(t testing.TB) clicks.OwnKey {
	t.Helper()
	secret, err := feed.DeriveKey(fleetSecret, feed.PurposeOwnLink)
	if err != nil {
		t.Fatal(err)
	}
	own, err := clicks.NewOwnKey(secret)
	if err != nil {
		t.Fatal(err)
	}
	return own
}

// Destinations learn where a visitor found the link, but not who they are.
func TestSourceAndCustomer(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	seven := ownKey(t).Seal(7)
	me := "c=" + seven
	for slug, to := range map[string]string{
		"wecom": "https://work.weixin.qq.com/ca/a?customer_channel={source}", "mini": "weixin://dl/business/?appid=a&query=from%3D{source}%26x%3D1",
	} {
		putLink(t, server, slug, func(f *link.RecordFields) { f.Destination, f.Placeholders = to, true })
	}
	putLink(t, server, "all", func(f *link.RecordFields) { f.Destination, f.Query = "https://shop.example/", link.QueryAppend })
	putLink(t, server, "group", func(f *link.RecordFields) {
		f.Kind, f.Live = link.KindLive, &link.LiveFields{Keep: 7, Slots: []link.SlotFields{{ID: 1, URL: "https://work.weixin.qq.com/ca/a?customer_channel={source}"}}}
	})
	putLink(t, server, "buttons", func(f *link.RecordFields) {
		f.NotBefore, f.Page = 1, &link.PageFields{Title: "Tea", Buttons: []link.ButtonFields{{ID: 7, Title: "Menu", URL: "https://tea.example/?from={source}"}}}
	})
	for _, test := range []struct{ path, want string }{
		{"/group?utm_source=li", `?_g=code&utm_source=li"`},
		{"/group?_g=open&utm_source=li", "https://work.weixin.qq.com/ca/a?customer_channel=li"},
		{"/group?_g=open", "https://work.weixin.qq.com/ca/a?customer_channel=group"},
		{"/buttons?_b=7&_s=door", "https://tea.example/?from=door"},
		{"/wecom", "https://work.weixin.qq.com/ca/a?customer_channel=wecom"},
		{"/wecom?_s=U6+East", "https://work.weixin.qq.com/ca/a?customer_channel=U6%20East"},
		{"/wecom?utm_source=li&_s=%26x%3D1", "https://work.weixin.qq.com/ca/a?customer_channel=%26x%3D1"},
		{"/wecom?utm_source=li", "https://work.weixin.qq.com/ca/a?customer_channel=li"},
		{"/mini?_s=%E8%80%81%26a%3D1", "weixin://dl/business/?appid=a&query=from%3D%25E8%2580%2581%2526a%253D1%26x%3D1"},
		{"/all?a=1&" + me + "&b=2", "https://shop.example/?a=1&b=2"},
		{"/all?" + me, "https://shop.example/"},
		{"/all?c=5", "https://shop.example/?c=5"},
		{"/all?c=" + seven[1:] + "A", "https://shop.example/?c=" + seven[1:] + "A"},
	} {
		got := fetch(t, server, test.path, request{}) // apps are offered on a page
		if to := got.header.Get("Location") + html.UnescapeString(got.body); to != test.want && (got.status != http.StatusOK || !strings.Contains(to, test.want)) {
			t.Errorf("%s: %d %s; want %s", test.path, got.status, to, test.want)
		}
	}
}
