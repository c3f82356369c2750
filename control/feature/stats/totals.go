package stats

import (
	"context"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/raftstore"
)

type clickTotalsInput struct{ question.Filter }

type clickTotalsOutput struct {
	Body struct {
		ClickCount
		ClickPeriod
		Before   ClickCount           `json:"before" doc:"The same figures for the same number of days before this period. If the last day is today, clicks are counted up to the same hour, but visitors for whole days."`
		Imported uint64               `json:"imported_clicks,omitempty" doc:"Clicks that another service counted before the link, or the links with the tag, were imported. They are all-time totals, and are not included in the other figures."`
		Hints    []question.ClickHint `json:"hints" doc:"Likely problems that the figures suggest."`
		ClickCoverage
	}
}

func (s *Service) registerTotals(to *endpoint.Operations) {
	totals := endpoint.Operation("get-click-totals", "GET /v1/stats/totals", "clicks", "Count clicks")
	totals.Description = "Counts clicks for a link, a tag, a campaign, a domain or all links together. Each click is counted exactly once, usually immediately and nearly always within two seconds."
	endpoint.Register(to, totals, s.getTotals)
}

func (s *Service) getTotals(ctx context.Context, in *clickTotalsInput) (*clickTotalsOutput, error) {
	out := &clickTotalsOutput{}
	err := s.Ask(ctx, ViewerOf(ctx), in.Filter, func(r raftstore.Reader, q *question.Question) error {
		return out.fill(ctx, r, q)
	})
	return out, err
}

func (out *clickTotalsOutput) fill(ctx context.Context, r raftstore.Reader, q *question.Question) error {
	total, err := q.Totals(ctx, r)
	if err != nil {
		return err
	}
	before, err := q.Before().Totals(ctx, r)
	if err != nil {
		return err
	}
	body := &out.Body
	body.ClickCount = countOf(total)
	body.ClickPeriod = periodOf(q)
	body.Before = countOf(before)
	body.Hints = []question.ClickHint{}
	if q.Filter == nil {
		body.Imported = q.Imported
		body.Hints, err = q.Hints(ctx, r, total)
		if err != nil {
			return err
		}
	}
	return body.setCoverage(ctx, r, q, report.Hour)
}
