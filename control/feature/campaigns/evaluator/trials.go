package evaluator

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

// maxTrials is how many splits are judged.
const maxTrials = 5

// judgeTrials compares the destinations of the splits that have most orders.
func (e *evaluation) judgeTrials(ctx context.Context) error {
	var splits []*place
	for key := range e.routeEarnings {
		if p := e.places[key]; p != nil && p.link != nil && p.link.Split != nil {
			splits = append(splits, p)
		}
	}
	slices.SortFunc(splits, func(a, b *place) int {
		return cmp.Or(cmp.Compare(b.Orders, a.Orders), strings.Compare(a.Domain+a.Slug, b.Domain+b.Slug))
	})
	for _, p := range splits[:min(maxTrials, len(splits))] {
		trial, err := e.judgeTrial(ctx, p)
		if err != nil {
			return err
		}
		e.results.Trials = append(e.results.Trials, trial)
	}
	slices.SortFunc(e.results.Trials, func(a, b campaign.Comparison) int {
		return strings.Compare(a.Domain+a.Slug, b.Domain+b.Slug)
	})
	return nil
}

// judgeTrial compares the destinations of one link by their orders per click.
func (e *evaluation) judgeTrial(ctx context.Context, p *place) (campaign.Comparison, error) {
	trial := campaign.Comparison{Domain: p.Domain, Slug: p.Slug, Title: p.Title, Of: goalOrders}
	ofLink := *e.asked
	ofLink.Subjects = nil
	ofLink.Large = false
	if err := ofLink.AddLink(e.reader, p.link); err != nil {
		return trial, err
	}
	routes, err := ofLink.Most(ctx, e.reader, clicks.Route, 2*link.MaxRoutes)
	if err != nil {
		return trial, err
	}
	for i := range p.link.Split.Targets {
		route := "split-" + strconv.Itoa(i+1)
		target := campaign.Target{Letter: string(rune('A' + i)), Clicks: peopleWith(routes, route)}
		if earned := e.routeEarnings[p.link.Key()][route]; earned != nil {
			target.Orders = earned.orders
			target.Clicks += earned.byBots
		}
		trial.Targets = append(trial.Targets, target)
	}
	trial.Judge()
	return trial, nil
}
