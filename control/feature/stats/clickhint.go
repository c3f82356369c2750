package stats

import (
	"context"
	"fmt"

	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// clickHint is a likely problem that click counts reveal.
type clickHint struct {
	Kind     string      `json:"kind" enum:"app_silent,visitors_hidden,countries_unknown,not_finalized" doc:"app_silent: visits from an app have stopped while visits from elsewhere continue, so the app may be blocking the domain. visitors_hidden: nearly all clicks seem to come from the same few people, so a proxy may be hiding the others. countries_unknown: edges have no location database. not_finalized: clicks are not counted until the upgrade is finalized."`
	Domain   link.Domain `json:"domain,omitempty" doc:"Domain that the app may be blocking."`
	Platform string      `json:"platform,omitempty" doc:"Id of the app's platform."`
	LastDay  string      `json:"last_day,omitempty" doc:"Last day with a visit from the app."`
	Detail   string      `json:"detail" doc:"Likely cause, and what to do."`
}

const (
	// minHintClicks is how many clicks of people a question needs before hints are derived from it.
	minHintClicks = 50
	// maxClicksPerVisitor is the average above which a proxy probably hides visitors.
	maxClicksPerVisitor = 20
	// MaxHintDomains is how many domains are checked for apps that block them.
	MaxHintDomains = 20
)

// hints returns the likely problems that the counts of a question reveal.
func (a *ClicksAsked) hints(ctx context.Context, r raftstore.Reader, total *report.Total) ([]clickHint, error) {
	hints := []clickHint{}
	if version, err := state.ClusterVersion(r); err != nil {
		return nil, err
	} else if version < state.ClicksVersion {
		return append(hints, clickHint{Kind: "not_finalized", Detail: "clicks are not counted until the upgrade is finalized: edges keep them; run `suodi cluster finalize`"}), nil
	}
	if total.People < minHintClicks || total.Unseen {
		return hints, nil
	}
	if total.People > maxClicksPerVisitor*total.Visitors {
		hints = append(hints, clickHint{Kind: "visitors_hidden", Detail: "very few visitors for so many clicks: if there is a proxy in front of the edges, specify its network with suodi-edge --proxies"})
	}
	recent := a.Question
	recent.From = max(a.From, a.To-min(1, a.To))
	countries, err := recent.Top(ctx, r, clicks.Country, 1)
	if err != nil {
		return nil, err
	}
	if len(countries.Rows) == 0 && countries.None.People > 0 {
		hints = append(hints, clickHint{Kind: "countries_unknown", Detail: "visitors' countries are unknown: give the edges a location database with suodi-edge --country-db"})
	}
	checked := map[link.Domain]bool{}
	for _, subject := range a.Subjects {
		if checked[subject.Domain] || len(checked) == MaxHintDomains || subject.Kind == clicks.OfMissing || a.Limited {
			continue
		}
		checked[subject.Domain] = true
		today, _ := clicks.DayOf(a.At.In(a.ZoneOf(subject.Domain)))
		if a.To < today {
			continue // the question ends before today
		}
		silences, err := report.Silences(ctx, r, subject.Domain, today)
		if err != nil {
			return nil, err
		}
		for _, s := range silences {
			hints = append(hints, clickHint{Kind: "app_silent", Domain: s.Domain, Platform: s.Platform, LastDay: s.Last.String(), Detail: fmt.Sprintf(
				"there have been no visits to %s from %s since %s, while visits from elsewhere continue: the app may be blocking the domain; open a link in the app to see why, and where to appeal",
				s.Domain.Unicode(), s.Platform, s.Last)})
		}
	}
	return hints, nil
}
