package campaigns

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// next lists what to do, after the dead links: refused visitors, silent apps, links by which nobody came, and better destinations.
func (j *judging) next(ctx context.Context) error {
	steps, domains := j.out.Steps, map[link.Domain]bool{}
	today := stats.DayIn(j.asked.At, j.asked.Zone)
	for key := range j.places {
		domains[key.Domain] = true
	}
	for domain := range domains {
		if len(domains) > stats.MaxHintDomains || j.asked.To < today || j.asked.Limited {
			break
		}
		silent, err := silentApps(ctx, j.r, domain, today)
		if err != nil {
			return err
		}
		steps = append(steps, silent...)
	}
	if p := j.likelyRefusing(); p != nil && j.asked.To >= today {
		refused, err := j.refused(ctx)
		if err != nil {
			return err
		}
		if refused >= fewRefused && 10*refused >= j.out.Now.People {
			steps = append(steps, campaign.Step{Kind: "refused", Domain: p.Domain, Slug: p.Slug, Title: p.Title, Visits: refused})
		}
	}
	people := map[string][]uint64{} // who came through each link, by its kind
	for _, p := range j.places {
		people[p.Kind] = append(people[p.Kind], p.People)
	}
	for _, alike := range people {
		slices.Sort(alike)
	}
	for _, p := range j.places {
		if p.State != "live" || p.People > 0 && p.Kind != "poster" || j.asked.Filter.Selects() || j.out.Now.People == 0 || j.out.Ends != "" && j.out.Ends < today.String() {
			continue
		}
		last, step := clicks.Day(0), campaign.Step{Kind: "unseen", Domain: p.Domain, Slug: p.Slug, Title: p.Title, Kept: p.Kind}
		if err := state.EachRecentDay(j.r, p.id, func(day clicks.Day, count clicks.Count) {
			if count.People > 0 && day > last {
				last, step.Since = day, day.String()
			}
		}); err != nil {
			return err
		}
		if p.People == 0 && last <= j.asked.To && j.overdue(p, people[p.Kind]) || j.stopped(p, last) {
			steps = append(steps, step)
		}
	}
	for _, t := range j.out.Trials {
		if t.Winner != "" {
			steps = append(steps, campaign.Step{Kind: "winner", Domain: t.Domain, Slug: t.Slug, Title: t.Title, Target: t.Winner, Sure: t.Sure})
		}
	}
	order := []string{"dead", "refused", "silent", "unseen", "winner"}
	slices.SortFunc(steps, func(a, b campaign.Step) int {
		return cmp.Or(cmp.Compare(slices.Index(order, a.Kind), slices.Index(order, b.Kind)), strings.Compare(a.Domain+a.Slug+a.Platform, b.Domain+b.Slug+b.Platform))
	})
	j.out.Steps = steps[:min(len(steps), maxSteps)]
	return nil
}

// fewRefused is how many refused visits are worth a look, if they are at least a tenth of all.
const fewRefused = 10

// refused returns how many people were turned away: by a rule, a link's allowed apps or a block list.
func (j *judging) refused(ctx context.Context) (uint64, error) {
	top, err := j.asked.Most(ctx, j.r, clicks.Status, maxShares)
	if err != nil {
		return 0, err
	}
	for _, row := range top.Rows {
		if row.Value == strconv.Itoa(http.StatusForbidden) {
			return row.People, nil
		}
	}
	return 0, nil
}

// likelyRefusing returns the link at which to look for the reason of refusals: the most clicked of those that allow only
// some platforms, or else of all, since rules apply to every link. It returns nil if none was clicked.
func (j *judging) likelyRefusing() *place {
	var found *place
	for _, p := range j.places {
		if p.link != nil && p.People > 0 && (found == nil || refusesMoreLikely(p, found)) {
			found = p
		}
	}
	return found
}

// refusesMoreLikely reports whether one link is a likelier reason for refusals than another.
func refusesMoreLikely(one, other *place) bool {
	restricted, otherRestricted := len(one.link.Allow) > 0, len(other.link.Allow) > 0
	if restricted != otherRestricted {
		return restricted
	}
	return cmp.Or(cmp.Compare(one.People, other.People), cmp.Compare(other.id, one.id)) > 0
}

// overdue reports whether a link without clicks should have had some by now: after a day, or as soon as most links of its
// kind would have had three. alike is how many people came through each of those, in order.
func (j *judging) overdue(p *place, alike []uint64) bool {
	if j.asked.At.Sub(p.link.CreatedAt) > 24*time.Hour {
		return true
	}
	all, days := uint64(0), uint64(0)
	for at := p.link.CreatedAt.Add(time.Hour); !at.After(j.asked.At); at = at.Add(time.Hour) {
		all += j.out.Hours[at.In(j.asked.Zone).Hour()]
	}
	for _, d := range j.out.Days {
		days += min(d.People, 1)
	}
	return all*alike[len(alike)/2] >= 3*j.out.Now.People*days
}

// stopped reports whether nobody has come through a link for days in which about ten people would have, and others came.
func (j *judging) stopped(p *place, last clicks.Day) bool {
	const weekend = 3
	others := uint64(0)
	silent := int(j.asked.To) - int(last)
	if last < j.asked.From || silent <= weekend || int(p.People)*silent < 10*int(last-j.asked.From+1) {
		return false
	}
	for _, d := range j.out.Days[last-j.asked.From+1:] {
		others += d.People
	}
	return others >= 10
}

// silentApps returns a step for each app whose visits to a domain have stopped.
func silentApps(ctx context.Context, r raftstore.Reader, domain link.Domain, today clicks.Day) (steps []campaign.Step, err error) {
	silences, err := report.Silences(ctx, r, domain, today)
	if err != nil || len(silences) == 0 {
		return nil, err
	}
	platforms, err := state.Platforms(r)
	for _, s := range silences {
		step := campaign.Step{Kind: "silent", Domain: string(domain), Platform: s.Platform, Since: s.Last.String(), English: s.Platform, Chinese: s.Platform}
		for _, p := range platforms {
			if p.GetId() == s.Platform {
				step.English, step.Chinese = p.GetEn(), p.GetZh()
			}
		}
		steps = append(steps, step)
	}
	return steps, err
}
