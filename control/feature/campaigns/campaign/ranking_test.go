package campaign_test

import (
	"strings"
	"testing"
	"time"

	"suodi/control/feature/campaigns/campaign"
)

func link(title, kind string, people, orders uint64) campaign.Place {
	return campaign.Place{Title: title, Kind: kind, State: "live", Sum: campaign.Sum{People: people, Orders: orders}}
}

func branch(name string, people, orders uint64) campaign.Poster {
	return campaign.Poster{Name: name, Kind: "branch", People: people, Orders: orders}
}

func TestReportRanks(t *testing.T) {
	t.Parallel()
	orders := &campaign.Goal{Of: "orders", Target: 40}
	chain := []campaign.Place{link("Chain", "group", 90, 0), link("Week", "link", 10, 0)}
	branches := []campaign.Poster{branch("North", 70, 1), branch("South", 30, 4), branch("East", 0, 0)}
	partners := link("Li", "link", 9, 6)
	partners.IsPartners = true
	for name, test := range map[string]struct {
		results          campaign.Results
		english, chinese string // empty: nobody is named
	}{
		"branches by clicks": {
			campaign.Results{Links: chain, Posters: branches},
			"“North” did best, with 70 clicks. “East” came last, with 0 clicks.",
			"“North”最给力，带来 70 次访问。“East”最少，0 次访问。",
		},
		"branches by the goal": {
			campaign.Results{Links: chain, Posters: branches, Goal: orders},
			"“South” did best, with 4 orders. “East” came last, with 0 orders.", "“South”最给力，带来 4 单。",
		},
		"posters that tie": {
			campaign.Results{Links: []campaign.Place{
				link("Door", "poster", 50, 0), link("Hall", "poster", 0, 0), link("Park", "poster", 0, 0),
			}},
			"“Door” did best, with 50 clicks. “Hall” and “Park” came last, with 0 clicks.", "“Hall”和“Park”最少",
		},
		"a partner": {
			campaign.Results{Links: append(chain, partners), Goal: orders},
			"The link of “Li” did best, with 6 orders.", "“Li”的短链最给力，带来 6 单。",
		},
		"no orders yet":       {results: campaign.Results{Links: chain, Goal: orders}},
		"the campaign itself": {results: campaign.Results{Title: "Chain", Links: chain}},
	} {
		test.results.Now.People = 100
		english, chinese := test.results.Text(false, ""), test.results.Text(true, "")
		namesSomebody := strings.Contains(english, "“")
		if namesSomebody != (test.english != "") || !strings.Contains(english, test.english) {
			t.Errorf("%s:\n%s", name, english)
		}
		if !strings.Contains(chinese, test.chinese) || strings.Contains(chinese, "它") {
			t.Errorf("%s:\n%s", name, chinese)
		}
	}
}

func TestReportSaysItsScope(t *testing.T) {
	t.Parallel()
	results := campaign.Results{
		Title: "Spring", From: "2026-03-01", To: "2026-03-07", FirstDay: "2026-03-03", TimeZone: "UTC",
		AsOf: time.Date(2026, 3, 7, 6, 10, 0, 0, time.UTC),
		Scope: campaign.Scope{Space: "Client", Filter: []campaign.Condition{
			{By: "source", Values: []string{"door", "-"}}, {By: "weekday", Values: []string{"mon"}},
		}},
		Now:     campaign.Sum{People: 347, Orders: 21},
		Refunds: &campaign.Refunds{Full: 2, Values: []campaign.Value{{Currency: "EUR", Amount: 1422.5}}},
		Goal:    &campaign.Goal{Of: "orders", Target: 40, Reached: 30},
	}
	const want = `Spring, 1 to 7 March (as of 06:10 UTC)
Only links in “Client” count.
Filtered by poster or post: door or none or unknown; day of the week: Monday.
Includes days before the campaign began on 3 March.

347 clicks. 21 orders. Refunds of 1,423 EUR are deducted, and with them 2 orders refunded or cancelled.

The whole campaign: So far, we have 30 of the 40 orders we want.`
	if got := results.Text(false, ""); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if got := results.Text(true, ""); !strings.Contains(got, "只计入在“Client”里的短链。\n已筛选，只看海报或群：door、无或未知；星期：周一。") {
		t.Errorf("got\n%s", got)
	}
}

func TestVisitorsAreAveragedOverAllDays(t *testing.T) {
	t.Parallel()
	days := make([]campaign.Day, 6)
	days[5] = campaign.Day{People: 700, Visitors: 598}
	if got := campaign.Count(days).Visitors; got != 100 {
		t.Errorf("598 visitors in six days are %d a day", got)
	}
}
