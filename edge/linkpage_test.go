package edge_test

import (
	"net/http"
	"strings"
	"testing"

	"suodi/control/protocol/link"
	"suodi/edge"
)

// putPage creates or changes the site's page of links.
func putPage(t *testing.T, server *edge.Server, buttons ...link.ButtonFields) {
	t.Helper()
	putLink(t, server, "tea", func(f *link.RecordFields) {
		f.NotBefore, f.UTM, f.Page = 1, "utm_source=page", &link.PageFields{Title: "Riverside Tea", Text: "Open daily", Buttons: buttons}
	})
}

// A page of links has the buttons of the moment; each leads to its own address, and nowhere else.
func TestLinkPage(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	over := link.ButtonFields{ID: 2, Until: 9, Title: "Spring", URL: "https://tea.example/spring"}
	all := []link.ButtonFields{{ID: 7, Title: "Menu <b>", URL: "https://tea.example/menu?a=b"}, over, {ID: 3, From: 1 << 40, Title: "Winter", URL: "https://tea.example/winter"}}
	putPage(t, server, all...)
	got := fetch(t, server, "/tea?_s=poster", request{})
	if got.status != http.StatusOK || !strings.Contains(got.body, "Riverside Tea") || !strings.Contains(got.body, `href="?_b=7&amp;_s=poster"`) || !strings.Contains(got.body, "Menu &lt;b&gt;") {
		t.Errorf("%d: %s", got.status, got.body)
	}
	if strings.Contains(got.body, "Spring") || strings.Contains(got.body, "Winter") || strings.Contains(got.body, "<script") || got.header.Get("Cache-Control") != "no-store" {
		t.Errorf("%v %s", got.header, got.body)
	}
	for query, want := range map[string]string{
		"?_b=7": "https://tea.example/menu?a=b&utm_source=page", "?_b=7&_s=poster&to=https://evil.example/": "https://tea.example/menu?a=b&utm_source=page",
		"?_b=2": "", "?_b=3": "", "?_b=99": "", "?_b=https://evil.example/": "", "?_b=0": "",
	} {
		if got := fetch(t, server, "/tea"+query, request{}); got.header.Get("Location") != want {
			t.Errorf("%s leads to %q, want %q", query, got.header.Get("Location"), want)
		}
	}
	if got := fetch(t, server, "/tea+?_b=7", request{}); got.status != http.StatusOK || !strings.Contains(got.body, "tea.example/menu") || !strings.Contains(got.body, `/tea?_b=7"`) {
		t.Errorf("the preview of a button: %d %s", got.status, got.body)
	}
	if got := fetch(t, server, "/tea?x="+strings.Repeat("a", 200)+"&utm_source=mail&_s=poster", request{}); !strings.Contains(got.body, `href="?_b=7&amp;utm_source=mail&amp;_s=poster"`) {
		t.Errorf("after a long query: %s", got.body)
	}
	putPage(t, server, over)
	if got := fetch(t, server, "/tea", request{}); got.status != http.StatusFound {
		t.Errorf("without buttons: %d", got.status)
	}
}

// Previews and messengers show the page's own card if it has one, and no visit shows anything of earlier ones.
func TestLinkPageCard(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	menu := link.ButtonFields{ID: 7, Title: "Menu", URL: "https://tea.example/menu"}
	putPage(t, server, menu)
	if got := fetch(t, server, "/tea", request{}); !strings.Contains(got.body, `"og:title" content="Riverside Tea"`) || !strings.Contains(got.body, `"og:description" content="Open daily"`) {
		t.Errorf("without a card: %s", got.body)
	}
	for _, slug := range []string{"tea", "live"} {
		putLink(t, server, slug, func(f *link.RecordFields) {
			f.Card = link.Card{Title: "Win a teapot", Image: "https://tea.example/pot.png"}
			if slug == "tea" {
				f.Page = &link.PageFields{Title: "Riverside Tea", Text: "Open daily", Buttons: []link.ButtonFields{menu}}
			} else {
				f.Kind, f.Live = link.KindLive, &link.LiveFields{Title: "Members", Keep: 7, Slots: []link.SlotFields{{ID: 1, URL: "https://chat.example/tea"}}}
			}
		})
		if got := fetch(t, server, "/"+slug, request{}); !strings.Contains(got.body, `"og:title" content="Win a teapot"`) || !strings.Contains(got.body, `pot.png`) || strings.Contains(got.body, "og:description") {
			t.Errorf("%s with a card: %s", slug, got.body)
		}
	}
	putLink(t, server, "app", func(f *link.RecordFields) { f.IOS = universal })
	for range 64 { // in every slot
		answerTo(t, server, "/app", "User-Agent: "+agent(t, "chrome-iphone"))
	}
	if got := fetch(t, server, "/tea+?_b=7", request{}); strings.Contains(got.body, "opens an app") {
		t.Errorf("the preview of a button: %s", got.body)
	}
}

// The largest page takes less than 30 KB, whatever its buttons repeat of the visit.
func TestLinkPageIsSmall(t *testing.T) {
	t.Parallel()
	server, all := newSite(t), []link.ButtonFields{}
	for id := range 30 {
		all = append(all, link.ButtonFields{ID: uint8(id + 1), Title: strings.Repeat("茶", 60), URL: "https://tea.example/", Picture: "data:image/webp;base64," + strings.Repeat("A", 410)})
	}
	putPage(t, server, all...)
	got := fetch(t, server, "/tea?_s="+strings.Repeat("a", 146), request{})
	if n := strings.Count(got.body, "<img "); n != 30 || !strings.Contains(got.body, "aaa") || len(got.body) >= 30_000 {
		t.Errorf("%d bytes, %d pictures", len(got.body), n)
	}
}

// A button may write a mail or call a number. Nothing is added to such an address.
func TestButtonIntoAnApp(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	for _, address := range []string{"mailto:hello@example.org?subject=Tea", "tel:+49301234"} {
		putPage(t, server, link.ButtonFields{ID: 1, Title: "Reach us", URL: address})
		got := fetch(t, server, "/tea?_b=1", request{})
		if got.status != http.StatusOK || !strings.Contains(got.body, `href="`+address+`"`) {
			t.Errorf("%s: %d %s", address, got.status, got.body)
		}
	}
}
