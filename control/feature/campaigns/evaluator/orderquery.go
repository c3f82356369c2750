package evaluator

import (
	"slices"
	"strings"
	"time"

	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
)

// neverCounts is the answer of orderQuery.misses for a click that no breakdown may count. It has two bits, because a
// click that misses only one property counts in the breakdown by that property.
const neverCounts = 3 << 30

// orderQuery selects the orders that a question about clicks is about. It is for one goroutine.
type orderQuery struct {
	*question.Question
	links   *linkCache
	credits map[link.Key]question.Credit // of the links that orders came through
	lastDay clicks.Day                   // on any domain
}

// ordersOf returns the query for the orders on the first days of a question.
func (e *evaluation) ordersOf(q *question.Question, days int) *orderQuery {
	lastDay := q.From + clicks.Day(days-1)
	if lastDay == q.Today() {
		lastDay++ // Tomorrow has begun on some domains.
	}
	return &orderQuery{Question: q, links: e.links, credits: map[link.Key]question.Credit{}, lastDay: lastDay}
}

// mayCount reports whether any orders through a link may belong to the question. It must be called before the other
// methods are asked about that link.
func (q *orderQuery) mayCount(key link.Key) (bool, error) {
	if _, known := q.credits[key]; !known {
		credit, err := q.CreditFor(key, q.links.get)
		if err != nil {
			return false, err
		}
		q.credits[key] = credit
	}
	return q.credits[key].Counts || q.hasCampaign(key.Domain, ""), nil
}

// counts reports whether orders through a link with a utm_campaign belong to the question.
func (q *orderQuery) counts(key link.Key, utmCampaign string) bool {
	return q.credits[key].Counts || utmCampaign != "" && q.hasCampaign(key.Domain, utmCampaign)
}

// hasCampaign reports whether the question is about a utm_campaign on a domain. An empty name means any.
func (q *orderQuery) hasCampaign(domain link.Domain, name string) bool {
	return slices.ContainsFunc(q.Subjects, func(subject report.Subject) bool {
		return subject.Kind == clicks.OfCampaign && subject.Domain == domain && (name == "" || subject.Name == name)
	})
}

// misses returns a bit for each property in which an order's click is not what the question asks for, or neverCounts.
func (q *orderQuery) misses(click *clicks.Origin) uint32 {
	if !q.counts(click.Link, click.Values[clicks.Campaign]) {
		return neverCounts
	}
	if !q.Filter.Selects() {
		return 0
	}
	if !q.hasTime(time.Unix(click.At, 0).In(q.Zones(click.Link.Domain))) {
		return neverCounts
	}
	missed := uint32(0)
	for dimension, wanted := range q.Filter.Filter {
		if dimension == clicks.Status { // The id of a click does not have its status.
			continue
		}
		matches := func(value string) bool { return strings.EqualFold(value, click.Values[dimension]) }
		if !slices.ContainsFunc(wanted, matches) {
			missed |= 1 << dimension
		}
	}
	return missed
}

// hasTime reports whether the question's filter admits the hour and the weekday of a time.
func (q *orderQuery) hasTime(at time.Time) bool {
	hours, weekdays := q.Filter.Hours, q.Filter.Weekdays
	return (len(hours) == 0 || slices.Contains(hours, at.Hour())) &&
		(len(weekdays) == 0 || slices.Contains(weekdays, report.Weekdays[at.Weekday()]))
}
