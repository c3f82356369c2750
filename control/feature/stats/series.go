package stats

import (
	"context"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/raftstore"
)

// maxHourlyDays is the longest period whose series has hours, unless a request names a step.
const maxHourlyDays = 2

type clickSeriesInput struct {
	question.Filter
	Step string `query:"step" enum:"minute,hour,day,week,month,year" doc:"Interval between points; default: an hour for up to two days, otherwise a day. minute: the last two hours, regardless of the period, by the time at which clicks were counted."`
}

type clickPoint struct {
	At time.Time `json:"at" doc:"Beginning of the interval."`
	ClickCount
}

type clickSeriesOutput struct {
	Body struct {
		ClickPeriod
		Step   string       `json:"step"`
		Points []clickPoint `json:"points" doc:"One for each interval, even without clicks."`
		Before []clickPoint `json:"before" doc:"The same figures for the previous period of the same length, in days or in whole weeks, months or years."`
		ClickCoverage
	}
}

func (s *Service) registerSeries(to *endpoint.Operations) {
	series := endpoint.Operation("get-click-series", "GET /v1/stats/series", "clicks", "Count clicks over time")
	endpoint.Register(to, series, s.getSeries)
}

func (s *Service) getSeries(ctx context.Context, in *clickSeriesInput) (*clickSeriesOutput, error) {
	out := &clickSeriesOutput{}
	err := s.Ask(ctx, ViewerOf(ctx), in.Filter, func(r raftstore.Reader, q *question.Question) error {
		step := stepFor(in.Step, q)
		points, before, err := readSeries(ctx, r, q, step)
		if err != nil {
			return err
		}
		body := &out.Body
		body.ClickPeriod = periodOf(q)
		body.Step = string(step)
		body.Points = showPoints(points, step)
		body.Before = showPoints(before, step)
		return body.setCoverage(ctx, r, q, report.Hour)
	})
	return out, err
}

// stepFor returns the step that a request names, or one that suits the question's days.
func stepFor(named string, q *question.Question) report.Step {
	switch {
	case named != "":
		return report.Step(named)
	case q.To-q.From < maxHourlyDays:
		return report.ByHour
	default:
		return report.ByDay
	}
}

func isPartOfDay(step report.Step) bool { return step == report.ByHour || step == report.ByMinute }

// readSeries returns the points of a question's period, and of the period before it.
func readSeries(
	ctx context.Context, r raftstore.Reader, q *question.Question, step report.Step,
) (points, before []report.Point, err error) {
	if isPartOfDay(step) {
		if err := q.Refine(ctx, r); err != nil {
			return nil, nil, err
		}
	}
	if step == report.ByMinute {
		return q.Minutes(ctx, r, q.At.In(q.Zone))
	}
	points, err = q.Series(ctx, r, step, q.Zone)
	if err != nil {
		return nil, nil, err
	}
	before, err = q.BeforeBy(step).Series(ctx, r, step, q.Zone)
	return points, before, err
}

func showPoints(series []report.Point, step report.Step) []clickPoint {
	points := make([]clickPoint, len(series))
	for i, point := range series {
		points[i] = clickPoint{At: point.At, ClickCount: countOf(point.Total)}
		if isPartOfDay(step) { // Visitors are counted by day.
			points[i].Visitors = nil
			points[i].VisitorDays = nil
		}
	}
	return points
}
