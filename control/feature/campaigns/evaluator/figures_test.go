package evaluator_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/feature/stats/question"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
)

// clickLike counts a click several times on a day, each time by another visitor.
func (s *shop) clickLike(slug string, day, people int, click clicks.Click) {
	time.Sleep(time.Until(s.noon(20)))
	subject := clicks.Subject{Kind: clicks.OfLink, Domain: statetest.Domain, Name: slug}
	sum := &clicks.Sum{Head: clicks.Head{Day: s.first + clicks.Day(day), Subject: subject}}
	for i := range people {
		click.Visitor = uint32(i+1) * 0x9e3779b1
		sum.Count(&click)
	}
	spool := clicks.NewSpool()
	progress := &statepb.ClickProgress{
		Spool: spool[:], From: &feedpb.ClickPosition{}, To: &feedpb.ClickPosition{From: 1},
	}
	add := &statepb.AddClicks{Spools: []*statepb.ClickProgress{progress}, Sums: [][]byte{sum.Append(nil)}}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_AddClicks{AddClicks: add}})
}

// sellAt reports an order of 10 EUR at an hour of a day, of which some are refunded.
func (s *shop) sellAt(slug link.Slug, day, hour int, refunded int64) {
	s.orders++
	at := s.noon(day).Add(time.Duration(hour-12) * time.Hour).Unix()
	click := clicks.Origin{At: at - 60, Link: link.Key{Domain: statetest.Domain, Slug: slug}}
	sale := &feedpb.Sale{
		Id: fmt.Appendf(nil, "%010d", s.orders), At: at, Day: uint32(s.first) + uint32(day), Domain: statetest.Domain,
		Value: 10_000, Refunded: refunded * 1000, Currency: "EUR", Confirmed: true, Click: click.Append(nil),
	}
	add := &statepb.AddSales{Sales: []*feedpb.Sale{sale}}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: add}})
}

// inShop runs a test with a shop of its own.
func inShop(t *testing.T, test func(*testing.T, *shop)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { test(t, newShop(t)) })
}

func TestTodayIsComparedUpToThisHour(t *testing.T) {
	inShop(t, func(t *testing.T, s *shop) {
		s.addLink(&link.Link{Slug: "tea"})
		s.addCampaign(&statepb.Campaign{Name: "old", Start: s.date(19), End: s.date(19)})
		s.addCampaign(&statepb.Campaign{Name: "new", Start: s.date(20), Compare: "old"})
		s.clickLike("tea", 19, 5, clicks.Click{Hour: 9})
		s.clickLike("tea", 19, 70, clicks.Click{Hour: 20})
		s.sellAt("tea", 19, 9, 0)
		s.sellAt("tea", 19, 20, 0)
		for _, filter := range []question.Filter{{Saved: "new"}, {Saved: "new", Days: 1}} {
			r := s.evaluate(filter)
			if !r.UpToHour || r.Before.People != 5 || r.Before.Orders != 1 || r.Before.Visitors != 0 {
				t.Errorf("%d days: at noon, yesterday has %+v", filter.Days, r.Before)
			}
		}
	})
}

func TestEstimatesStayWithinTheClicks(t *testing.T) {
	inShop(t, func(t *testing.T, s *shop) {
		s.addLink(&link.Link{Slug: "tea"})
		s.addCampaign(&statepb.Campaign{Name: "tea", Start: s.date(1)})
		for day := 1; day <= 20; day++ {
			s.clickLike("tea", day, 200*day, clicks.Click{Hour: 9})
		}
		for _, day := range s.evaluate(question.Filter{Saved: "tea"}).Days {
			if day.Visitors > day.People || day.Estimated != (day.People > 1024) {
				t.Errorf("%+v", day)
			}
		}
	})
}

func TestRefundsAndUTM(t *testing.T) {
	inShop(t, func(t *testing.T, s *shop) {
		s.addLink(&link.Link{Slug: "a", UTM: link.UTM{Source: "news", Medium: "email"}})
		s.addLink(&link.Link{Slug: "b", UTM: link.UTM{Source: "shop", Medium: "email"}})
		s.addCampaign(&statepb.Campaign{Name: "tea", Start: s.date(11)})
		s.addLink(&link.Link{Slug: "another"})
		s.click("a", 20, 7)
		s.click("b", 20, 3)
		for range 40 { // They are skipped by a seek.
			s.sellAt("another", 19, 9, 10)
		}
		s.sellAt("a", 19, 9, 4)
		s.sellAt("b", 19, 9, 10)
		r := s.evaluate(question.Filter{Saved: "tea"})
		got := fmt.Sprint(r.Now.Orders, r.Now.Values, *r.Refunds)
		for _, breakdown := range r.Breakdowns[len(r.Breakdowns)-2:] {
			for _, portion := range breakdown.Values {
				got += fmt.Sprintf(" %s=%s:%d/%d", breakdown.By, portion.Value, portion.People, portion.Orders)
			}
		}
		const want = "1 [{EUR 6}] {1 1 [{EUR 14}]} utm_source=news:7/1 utm_source=shop:3/0 utm_medium=email:10/1"
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	})
}

// A branch has the scans of its posters, also under its former name, and the clicks from its groups.
func TestBranches(t *testing.T) {
	inShop(t, func(t *testing.T, s *shop) {
		s.addLink(&link.Link{Slug: "chain", Live: &link.Live{
			Slots: []link.Slot{
				{ID: 1, Name: "North 1", Topic: "North", URL: "https://chat.example/1", Size: 200, Members: 200},
				{ID: 2, Name: "South 1", Topic: "South", URL: "https://chat.example/2"},
			},
			FormerTopics: []link.FormerTopic{{Name: "Old gate", Topic: "North"}},
		}})
		s.addCampaign(&statepb.Campaign{Name: "chain", Start: s.date(11)})
		for source, people := range map[string]int{"qr:North": 8, "qr:Old gate": 4, "chain.1": 2, "chain.2": 1} {
			click := clicks.Click{Hour: 9}
			click.Values[clicks.Source] = source
			s.clickLike("chain", 20, people, click)
		}
		r := s.evaluate(question.Filter{Saved: "chain"})
		got := ""
		for _, poster := range r.Posters {
			got += fmt.Sprintf("%s %d/%d; ", poster.Name, poster.Scans, poster.People)
		}
		for _, step := range r.Steps {
			got += step.Kind + " " + step.Group + step.Branch + "; "
		}
		if want := "North 12/14; South 0/1; full North 1; unseen South; "; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	})
}
