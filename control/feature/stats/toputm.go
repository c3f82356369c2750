package stats

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// maxUTMLinks is how many links are added up by their UTM parameters. The clicks of the others count as "other".
const maxUTMLinks = 1000

func (s *Service) getTopByUTM(ctx context.Context, in *clickTopInput) (*clickTopOutput, error) {
	out := &clickTopOutput{}
	err := s.askWithoutLinks(ctx, ViewerOf(ctx), in.Filter, func(r raftstore.Reader, q *question.Question) error {
		links, err := readTop(ctx, r, q, clicks.Slug, maxUTMLinks)
		if err != nil {
			return err
		}
		top, err := groupByUTM(r, links, in.By, in.Limit)
		if err != nil {
			return err
		}
		body := &out.Body
		body.ClickPeriod = periodOf(q)
		body.By = in.By
		body.Other = clickShare(top.Other)
		body.None = clickShare(top.None)
		body.Values = showRows(top.Rows)
		return body.setCoverage(ctx, r, q, clicks.Slug)
	})
	return out, err
}

// groupByUTM adds up the rows of links by a UTM parameter, and keeps the values with most clicks.
func groupByUTM(r raftstore.Reader, links *report.Top, parameter string, limit int) (*report.Top, error) {
	top := &report.Top{Other: links.Other, None: links.None}
	sums := map[string]report.Row{}
	for _, row := range links.Rows {
		found, err := state.GetLink(r, link.Key{Domain: row.Domain, Slug: link.Slug(row.Value)})
		if err != nil {
			return nil, err
		}
		value := question.UTMOf(found, parameter)
		if value == "" {
			top.None.Add(row.Count)
			continue
		}
		sum := sums[value]
		sum.Value = value
		sum.Add(row.Count)
		sum.Before.Add(row.Before)
		sums[value] = sum
	}
	rows := slices.SortedFunc(maps.Values(sums), func(a, b report.Row) int {
		return cmp.Or(cmp.Compare(b.People, a.People), strings.Compare(a.Value, b.Value))
	})
	top.Rows = rows[:min(limit, len(rows))]
	for _, row := range rows[len(top.Rows):] {
		top.Other.Add(row.Count)
	}
	return top, nil
}
