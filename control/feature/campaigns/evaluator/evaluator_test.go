package evaluator_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/campaigns/evaluator"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/search"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// shop makes its links on day 0, and gets its clicks and is evaluated at noon of day 20. It needs the clock of
// synctest, because the state stamps links and clicks with the time.
type shop struct {
	*statetest.Cluster
	t      *testing.T
	first  clicks.Day
	links  []string
	orders int
}

func newShop(t *testing.T) *shop {
	return &shop{Cluster: statetest.New(t), t: t, first: question.DayIn(time.Now(), time.UTC)}
}

func (s *shop) noon(day int) time.Time {
	return (s.first + clicks.Day(day)).Begin(time.UTC).Add(12 * time.Hour)
}

func (s *shop) date(day int) string { return s.noon(day).Format(time.DateOnly) }

func (s *shop) addLink(l *link.Link) {
	l.Domain = statetest.Domain
	l.URL = "https://example.org/"
	if problems := l.Normalize(link.DestinationPolicy{}); len(problems) > 0 {
		s.t.Fatal(problems)
	}
	create := &statepb.CreateLink{Link: state.FromLink(l)}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: create}})
	s.links = append(s.links, l.Key().String())
}

// addCampaign saves a campaign of all links.
func (s *shop) addCampaign(saved *statepb.Campaign) {
	saved.Links = s.links
	put := &statepb.PutCampaign{Campaign: saved}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_PutCampaign{PutCampaign: put}})
}

func (s *shop) click(slug string, day, people int) {
	time.Sleep(time.Until(s.noon(20)))
	subject := clicks.Subject{Kind: clicks.OfLink, Domain: statetest.Domain, Name: slug}
	sum := &clicks.Sum{Head: clicks.Head{Day: s.first + clicks.Day(day), Subject: subject}}
	for range people {
		sum.Count(&clicks.Click{Hour: 9})
	}
	spool := clicks.NewSpool()
	progress := &statepb.ClickProgress{
		Spool: spool[:], From: &feedpb.ClickPosition{}, To: &feedpb.ClickPosition{From: 1},
	}
	add := &statepb.AddClicks{Spools: []*statepb.ClickProgress{progress}, Sums: [][]byte{sum.Append(nil)}}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_AddClicks{AddClicks: add}})
}

func (s *shop) sell(slug link.Slug, day int, value int64, currency string) {
	s.orders++
	at := s.noon(day).Unix()
	click := clicks.Origin{At: at - 60, Link: link.Key{Domain: statetest.Domain, Slug: slug}}
	sale := &feedpb.Sale{
		Id: fmt.Appendf(nil, "%010d", s.orders), At: at, Day: uint32(s.first) + uint32(day), Domain: statetest.Domain,
		Value: value * 1000, Currency: currency, Confirmed: true, Click: click.Append(nil),
	}
	add := &statepb.AddSales{Sales: []*feedpb.Sale{sale}}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: add}})
}

func (s *shop) evaluate(filter question.Filter) (results *campaign.Results) {
	s.t.Helper()
	ctx := s.t.Context()
	asker := &question.Asker{Catalog: catalog.NewCache(), Index: &search.Index{}, Now: time.Now}
	err := s.ReadLatest(ctx, func(r raftstore.Reader) error {
		q, err := asker.Ask(r, question.Viewer{}, filter)
		if err != nil {
			return err
		}
		if err := q.AddLinks(ctx, r); err != nil {
			return err
		}
		request := evaluator.Request{Filter: filter, Question: q, Translate: func(text string) string { return text }}
		results, err = evaluator.New(asker, asker.Index).Evaluate(ctx, r, request)
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return results
}

func TestLinksAreRankedByOrders(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testLinksAreRankedByOrders)
}

func testLinksAreRankedByOrders(t *testing.T) {
	s := newShop(t)
	s.addLink(&link.Link{Slug: "busy"})
	s.addLink(&link.Link{Slug: "selling", Tags: []string{"poster"}})
	s.addLink(&link.Link{Slug: "later", NotBefore: new(s.noon(21))})
	s.addLink(&link.Link{Slug: "over", NotAfter: new(s.noon(20))})
	s.addCampaign(&statepb.Campaign{Name: "tea", Start: s.date(11)})
	s.click("busy", 20, 30)
	s.click("selling", 20, 5)
	s.sell("selling", 20, 10, "EUR")
	s.sell("selling", 20, 70, "CNY")
	s.sell("busy", 10, 99, "EUR") // This is before the campaign.

	results := s.evaluate(question.Filter{Saved: "tea"})
	var got []string
	for _, p := range results.Links {
		got = append(got, fmt.Sprint(p.Slug, " ", p.Kind, " ", p.State, " ", p.People, p.Values))
	}
	want := []string{
		"selling poster live 5 [{CNY 70} {EUR 10}]", "busy link live 30 []", "later link soon 0 []", "over link ended 0 []",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	if results.Now.People != 35 || results.Now.Orders != 2 || results.Before.Orders != 1 {
		t.Errorf("now %+v, before %+v", results.Now, results.Before)
	}
}

// A comparison has as many days as the campaign has had, and a goal counts all of them, whichever are asked for.
func TestComparisonAndGoal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testComparisonAndGoal)
}

func testComparisonAndGoal(t *testing.T) {
	s := newShop(t)
	s.addLink(&link.Link{Slug: "tea"})
	s.addCampaign(&statepb.Campaign{Name: "old", Start: s.date(1), End: s.date(9)})
	s.addCampaign(&statepb.Campaign{Name: "new", Start: s.date(18), Compare: "old", Goal: "clicks", Target: 100})
	for day, people := range map[int]int{3: 1, 4: 2, 18: 4, 19: 8, 20: 16} {
		s.click("tea", day, people)
	}
	for want, filter := range map[string]question.Filter{
		`28 against 1 of "old", 28 reached`: {Saved: "new"},
		`16 against 8 of "", 28 reached`:    {Saved: "new", Days: 1},
	} {
		r := s.evaluate(filter)
		got := fmt.Sprintf("%d against %d of %q, %d reached", r.Now.People, r.Before.People, r.Compared, r.Goal.Reached)
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestUnseenLinks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		tag         string
		day, people int // of the link's only clicks
		end         int
		unseen      bool
	}{
		"never clicked":              {"web", 0, 0, 30, true},
		"in a campaign that is over": {"web", 0, 0, 19, false},
		"a link that has stopped":    {"web", 11, 50, 30, false},
		"a poster that has stopped":  {"poster", 11, 50, 30, true},
		"a poster after a weekend":   {"poster", 17, 50, 30, false},
		"a poster that few scanned":  {"poster", 11, 1, 30, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newShop(t)
			s.addLink(&link.Link{Slug: "busy"})
			s.addLink(&link.Link{Slug: "quiet", Tags: []string{c.tag}})
			s.addCampaign(&statepb.Campaign{Name: "tea", Start: s.date(11), End: s.date(c.end)})
			s.click("busy", 19, 30)
			if c.people > 0 {
				s.click("quiet", c.day, c.people)
			}
			steps := s.evaluate(question.Filter{Saved: "tea"}).Steps
			unseen := len(steps) == 1 && steps[0].Kind == "unseen" && steps[0].Slug == "quiet"
			if unseen != c.unseen || !unseen && len(steps) > 0 {
				t.Errorf("%s: %+v", name, steps)
			}
		})
	}
}
