package listing_test

import (
	"strings"
	"testing"
	"time"

	"suodi/control/feature/links/listing"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

func TestFindPastedLink(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	cluster.AddLink("tea", "https://shop.example/tea")
	cluster.AddLink("春茶", "https://shop.example/spring")
	const host = statetest.Domain
	err := cluster.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		view, err := catalog.NewCache().Read(r)
		if err != nil {
			return err
		}
		source := listing.Source{Reader: r, View: view}
		for text, want := range map[string]link.Slug{
			"https://" + host + "/tea":          "tea",
			strings.ToUpper(host) + "/tea+":     "tea",
			"「https://" + host + "/tea」。":       "tea",
			host + "/tea/?from=join.1#top":      "tea",
			" " + host + "/%E6%98%A5%E8%8C%B6 ": "春茶",
		} {
			page, err := source.Find(t.Context(), listing.Request{Text: text})
			if err != nil || len(page.Links) != 1 || page.Links[0].Slug != want || *page.Total != 1 {
				t.Errorf("%q: got %+v, %v; want %s", text, page, err, want)
			}
		}
		// No link is dead on a domain whose destinations are not checked, not even one that is pasted.
		dead := listing.Request{Text: host + "/tea", Query: state.LinkQuery{Dead: true, Limit: 10}}
		page, err := source.Find(t.Context(), dead)
		if len(page.Links) > 0 || page.NextCursor != "" {
			t.Errorf("the dead links are %+v", page)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestDaysFollowTheDefaultDomain(t *testing.T) {
	t.Parallel()
	shanghai := state.Domain{Domain: &statepb.Domain{TimeZone: "Asia/Shanghai"}}
	view := &catalog.View{Default: "a.example", Domains: map[link.Domain]state.Domain{"a.example": shanghai}}
	evening := time.Date(2030, 5, 6, 16, 0, 0, 0, time.UTC) // It is midnight there.
	today, _ := clicks.DayOf(evening.AddDate(0, 0, 1))
	if got := listing.Days(view, evening); got.From != today-29 || got.To != today+1 {
		t.Errorf("got %v on day %v", got, today)
	}
}
