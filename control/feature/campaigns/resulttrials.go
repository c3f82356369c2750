package campaigns

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
)

// judgeTrials compares the destinations of splits by their orders.
func (j *judging) judgeTrials(ctx context.Context) error {
	var split []*place
	for key := range j.routes {
		if p := j.places[key]; p != nil && p.link != nil && p.link.Split != nil {
			split = append(split, p)
		}
	}
	slices.SortFunc(split, func(a, b *place) int {
		return cmp.Or(cmp.Compare(b.Orders, a.Orders), strings.Compare(a.Domain+a.Slug, b.Domain+b.Slug))
	})
	for _, p := range split[:min(maxTrials, len(split))] {
		orders := j.routes[p.link.Key()]
		one := *j.asked
		one.Subjects, one.Large = nil, false
		if err := one.Add(j.r, p.link); err != nil {
			return err
		}
		top, err := one.Most(ctx, j.r, clicks.Route, 2*link.MaxRoutes)
		if err != nil {
			return err
		}
		t := campaign.Comparison{Domain: p.Domain, Slug: p.Slug, Title: p.Title, Of: "orders"}
		for i := range p.link.Split.Targets {
			name := "split-" + strconv.Itoa(i+1)
			target := campaign.Target{Letter: string(rune('A' + i))}
			for _, row := range top.Rows {
				if row.Value == name {
					target.Clicks = row.People
				}
			}
			if e := orders[name]; e != nil {
				target.Orders, target.Clicks = e.orders, target.Clicks+e.byBots
			}
			t.Targets = append(t.Targets, target)
		}
		t.Judge()
		j.out.Trials = append(j.out.Trials, t)
	}
	slices.SortFunc(j.out.Trials, func(a, b campaign.Comparison) int { return strings.Compare(a.Domain+a.Slug, b.Domain+b.Slug) })
	return nil
}
