package link_test

import (
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/link"
)

func pageLink(buttons ...link.Button) *link.Link {
	return &link.Link{Domain: "go.example.com", Slug: "tea", Title: "Tea", URL: "https://example.com/", Page: &link.Page{Buttons: buttons}}
}

// Pages that visitors could not use are refused by the name of the field.
func TestPage(t *testing.T) {
	t.Parallel()
	menu, early, late := link.Button{Title: "Menu", URL: "https://example.com/menu"}, time.Unix(1e9, 0), time.Unix(2e9, 0)
	with := func(change func(*link.Button)) *link.Link {
		b := menu
		change(&b)
		return pageLink(b)
	}
	many := func(n int, picture string) *link.Link {
		l := pageLink()
		for range n {
			l.Page.Buttons = append(l.Page.Buttons, link.Button{Title: "茶", URL: "http://example.com/", Picture: picture})
		}
		return l
	}
	picture := "data:image/webp;base64," + strings.Repeat("A", 560)
	numbered := many(300, "")
	for i := range 255 {
		numbered.Page.Buttons[45+i].ID = uint32(i + 1)
	}
	quota := pageLink(menu)
	quota.Quota = &link.Quota{Visits: 5}
	for _, test := range []struct {
		name, wrong string
		link        *link.Link
	}{
		{"one button", "", pageLink(menu)},
		{"dates", "", with(func(b *link.Button) { b.From, b.Until = &early, &late })},
		{"thirty pictures", "", many(30, picture)},
		{"no buttons", "page.buttons", pageLink()},
		{"too many buttons", "page.buttons", many(31, "")},
		{"a button for each number, and more", "page.buttons", numbered},
		{"too much", "page", many(30, picture+picture[23:])},
		{"quota", "page", quota},
		{"no title", "page.buttons[0].title", with(func(b *link.Button) { b.Title = " " })},
		{"no URL", "page.buttons[0].url", with(func(b *link.Button) { b.URL = "" })},
		{"script", "page.buttons[0].url", with(func(b *link.Button) { b.URL = "javascript:alert(1)" })},
		{"app that the domain allows", "", with(func(b *link.Button) { b.URL = "weixin://dl/chat" })},
		{"another app", "page.buttons[0].url", with(func(b *link.Button) { b.URL = "tel:+49301234" })},
		{"path", "page.buttons[0].url", with(func(b *link.Button) { b.URL = "/menu" })},
		{"picture elsewhere", "page.buttons[0].picture", with(func(b *link.Button) { b.Picture = "https://example.com/a.png" })},
		{"drawing with scripts", "page.buttons[0].picture", with(func(b *link.Button) { b.Picture = "data:image/svg+xml;base64,AAAA" })},
		{"markup in a picture", "page.buttons[0].picture", with(func(b *link.Button) { b.Picture = `data:image/png;base64,AA"onerror="a` })},
		{"over before it begins", "page.buttons[0].until", with(func(b *link.Button) { b.From, b.Until = &late, &early })},
		{"number", "page.buttons[0].id", with(func(b *link.Button) { b.ID = 256 })},
		{"same number", "page.buttons[1].id", pageLink(link.Button{ID: 1, Title: "a", URL: menu.URL}, link.Button{ID: 1, Title: "b", URL: menu.URL})},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.link.InheritLive(&link.Link{}, late)
			wrong := test.link.Normalize(link.DestinationPolicy{Schemes: []string{"weixin"}})
			if test.wrong == "" && len(wrong) > 0 || test.wrong != "" && (len(wrong) != 1 || wrong[0].Field != test.wrong) {
				t.Fatalf("%v, want one about %q", wrong, test.wrong)
			}
			if _, err := test.link.AppendRecord(nil, func([]string) (link.Platforms, error) { return link.Platforms{}, nil }); test.wrong == "" && err != nil {
				t.Error(err)
			}
		})
	}
}

// Buttons keep the numbers of their clicks when they are moved, and new ones never get that of one that was removed.
func TestPageNumbers(t *testing.T) {
	t.Parallel()
	l := pageLink(link.Button{ID: 7, Title: "imported", URL: "https://example.com/"})
	l.InheritLive(&link.Link{}, time.Now())
	for _, change := range []struct {
		titles string
		want   []uint32
	}{{"menu map", []uint32{8, 9}}, {"map menu", []uint32{9, 8}}, {"menu", []uint32{8}}, {"shop menu", []uint32{10, 8}}} {
		before := l
		l = pageLink()
		for _, title := range strings.Fields(change.titles) {
			l.Page.Buttons = append(l.Page.Buttons, link.Button{Title: title, URL: "https://example.com/"})
		}
		l.InheritLive(before, time.Now())
		for i, b := range l.Page.Buttons {
			if b.ID != change.want[i] {
				t.Errorf("%s: %s has the number %d, want %d", change.titles, b.Title, b.ID, change.want[i])
			}
		}
	}
}
