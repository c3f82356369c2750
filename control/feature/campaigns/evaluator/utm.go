package evaluator

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/link"
)

// breakDownByUTM adds up the links by the utm_source and by the utm_medium that they send their visitors on with.
func (e *evaluation) breakDownByUTM(context.Context) error {
	for _, parameter := range []string{question.UTMSource, question.UTMMedium} {
		e.results.Breakdowns = append(e.results.Breakdowns, e.utmBreakdown(parameter))
	}
	return nil
}

func (e *evaluation) utmBreakdown(parameter string) campaign.Breakdown {
	people := map[string]uint64{}
	earned := map[string]*earnings{}
	for _, p := range e.places {
		if p.People == 0 && p.Orders == 0 {
			continue
		}
		value := cmp.Or(question.UTMOf(p.link, parameter), question.Without)
		people[value] += p.People
		earned[value] = cmp.Or(earned[value], &earnings{})
		earned[value].merge(&p.earnings)
	}
	portions := []campaign.Portion{}
	for value, sum := range earned {
		portions = append(portions, campaign.Portion{
			Value: value, People: people[value],
			Orders: sum.orders, Values: campaign.ValuesOf(sum.money), Minutes: sum.medianMinutes(),
		})
	}
	slices.SortFunc(portions, func(a, b campaign.Portion) int {
		return cmp.Or(cmp.Compare(b.People, a.People), strings.Compare(a.Value, b.Value))
	})
	breakdown := campaign.Breakdown{By: parameter, Values: portions[:min(len(portions), maxValues)]}
	breakdown.Other = e.results.Now.People
	for _, portion := range breakdown.Values {
		breakdown.Other -= min(breakdown.Other, portion.People)
	}
	return breakdown
}

// channelOf names a link by its utm_source and utm_medium; empty: it has neither.
func channelOf(l *link.Link) string {
	values := []string{question.UTMOf(l, question.UTMSource), question.UTMOf(l, question.UTMMedium)}
	return strings.Join(slices.DeleteFunc(values, func(value string) bool { return value == "" }), " · ")
}
