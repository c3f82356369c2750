package question

import (
	"context"
	"fmt"

	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// ClickHint is a likely problem that click counts reveal.
type ClickHint struct {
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

// The kinds of hints.
const (
	hintAppSilent        = "app_silent"
	hintVisitorsHidden   = "visitors_hidden"
	hintCountriesUnknown = "countries_unknown"
	hintNotFinalized     = "not_finalized"
)

// Hints returns the likely problems that the question's total reveals. The list is never nil.
func (q *Question) Hints(ctx context.Context, r raftstore.Reader, total report.Total) ([]ClickHint, error) {
	version, err := state.ClusterVersion(r)
	if err != nil {
		return nil, err
	}
	if version < state.ClicksVersion {
		return []ClickHint{{
			Kind:   hintNotFinalized,
			Detail: "clicks are not counted until the upgrade is finalized: edges keep them; run `suodi cluster finalize`",
		}}, nil
	}
	hints := []ClickHint{}
	if total.People < minHintClicks || total.Unseen {
		return hints, nil
	}
	if total.People > maxClicksPerVisitor*total.Visitors {
		hints = append(hints, ClickHint{
			Kind:   hintVisitorsHidden,
			Detail: "very few visitors for so many clicks: if there is a proxy in front of the edges, specify its network with suodi-edge --proxies",
		})
	}
	lastTwoDays := q.Question
	lastTwoDays.From = max(q.From, q.To-min(1, q.To))
	countries, err := lastTwoDays.Top(ctx, r, clicks.Country, 1)
	if err != nil {
		return nil, err
	}
	if len(countries.Rows) == 0 && countries.None.People > 0 {
		hints = append(hints, ClickHint{
			Kind:   hintCountriesUnknown,
			Detail: "visitors' countries are unknown: give the edges a location database with suodi-edge --country-db",
		})
	}
	silent, err := q.silentAppHints(ctx, r)
	return append(hints, silent...), err
}

// silentAppHints returns a hint for each app whose visits to one of the question's domains have stopped. That is said
// only to those who see whole domains, and only if the question includes today.
func (q *Question) silentAppHints(ctx context.Context, r raftstore.Reader) ([]ClickHint, error) {
	if q.Limited {
		return nil, nil
	}
	var hints []ClickHint
	checked := map[link.Domain]bool{}
	for _, subject := range q.Subjects {
		if checked[subject.Domain] || len(checked) == MaxHintDomains || subject.Kind == clicks.OfMissing {
			continue
		}
		checked[subject.Domain] = true
		today := DayIn(q.At, q.Zones(subject.Domain))
		if q.To < today {
			continue
		}
		silences, err := report.Silences(ctx, r, subject.Domain, today)
		if err != nil {
			return nil, err
		}
		for _, silence := range silences {
			hints = append(hints, ClickHint{
				Kind:     hintAppSilent,
				Domain:   silence.Domain,
				Platform: silence.Platform,
				LastDay:  silence.Last.String(),
				Detail: fmt.Sprintf(
					"there have been no visits to %s from %s since %s, while visits from elsewhere continue: the app may be blocking the domain; open a link in the app to see why, and where to appeal",
					silence.Domain.Unicode(), silence.Platform, silence.Last),
			})
		}
	}
	return hints, nil
}
