package stats

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/raftstore"
)

// ClickCount are the clicks of some days, or of a point in a series.
type ClickCount struct {
	People uint64 `json:"people" doc:"Clicks by people."`
	// Pointers, because unknown numbers are left out.
	Visitors    *uint64 `json:"visitors,omitempty" doc:"Number of distinct people: exact up to 1,024, then within 2%. Absent if there were visitors on more than one day, because people cannot be recognized across days."`
	VisitorDays *uint64 `json:"visitor_days,omitempty" doc:"Sum of each day's visitors: people who come on two days count twice. Absent for tags with too many links."`
	Bots        uint64  `json:"bots" doc:"Clicks by crawlers, previews and other programs, not included in \"people\"."`
}

func newClickCount(total report.Total) ClickCount {
	c := ClickCount{People: total.People, Bots: total.Bots}
	if total.Unseen {
		return c
	}
	c.VisitorDays = &total.Visitors
	if total.Days <= 1 {
		c.Visitors = &total.Visitors
	}
	return c
}

// ClickPeriod are the days that a response is about.
type ClickPeriod struct {
	From     string `json:"from" doc:"First day."`
	To       string `json:"to" doc:"Last day."`
	TimeZone string `json:"time_zone" doc:"Time zone of the days."`
}

func (a *ClicksAsked) period() ClickPeriod {
	return ClickPeriod{From: a.From.String(), To: a.To.String(), TimeZone: a.Zone.String()}
}

type clickTotalsInput struct{ ClickFilter }

type clickTotalsOutput struct {
	Body struct {
		ClickCount
		ClickPeriod
		Before   ClickCount  `json:"before" doc:"The same figures for the same number of days before this period. If the last day is today, clicks are counted up to the same hour, but visitors for whole days."`
		Imported uint64      `json:"imported_clicks,omitempty" doc:"Clicks that another service counted before the link, or the links with the tag, were imported. They are all-time totals, and are not included in the other figures."`
		Hints    []clickHint `json:"hints" doc:"Likely problems that the figures suggest."`
		ClickCoverage
	}
}

type clickSeriesInput struct {
	ClickFilter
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

type clickTopInput struct {
	ClickFilter
	By    string `query:"by" required:"true" enum:"platform,os,browser,device,country,region,language,referrer,campaign,source,route,status,bot,slug,group,hour,weekday" doc:"Dimension to group clicks by. bot: why a visitor is considered a bot. slug: the links of a domain or tag, or, with \"missing\", the slugs requested. group: the group whose code the visitor was last shown, for links without a source. hour and weekday: in the domain's time zone."`
	Limit int    `query:"limit" default:"10" minimum:"1" maximum:"1000" doc:"Maximum number of values."`
}

type clickValue struct {
	Value  string     `json:"value"`
	Name   string     `json:"name,omitempty" doc:"Readable name: the title of a link, the name of a group or the placement of a QR code; absent: value is readable as is."`
	Domain string     `json:"domain,omitempty" doc:"Domain of a slug."`
	People uint64     `json:"people"`
	Bots   uint64     `json:"bots"`
	Before clickShare `json:"before" doc:"The same figures for the same number of days before this period."`
	Linked bool       `json:"linked,omitempty" doc:"With \"missing\": whether a link with this slug exists now."`
	Like   string     `json:"like,omitempty" doc:"With \"missing\": the slug of a link that differs only in case. Visitors find it if the domain has fold_case."`
}

type clickShare struct {
	People uint64 `json:"people"`
	Bots   uint64 `json:"bots"`
}

type clickTopOutput struct {
	Body struct {
		ClickPeriod
		By     string       `json:"by"`
		Values []clickValue `json:"values" doc:"Most frequent first."`
		Other  clickShare   `json:"other" doc:"Clicks with other values. If a day has more than 128 values, only the 96 most frequent are kept."`
		None   clickShare   `json:"none" doc:"Clicks without a value, or with an unknown one."`
		ClickCoverage
	}
}

func (s *Service) registerStats(to *endpoint.Operations) {
	totals := endpoint.Operation(
		"get-click-totals", "GET /v1/stats/totals", "clicks",
		"Count clicks",
	)
	totals.Description = "Counts clicks for a link, a tag, a campaign, a domain or all links together. Each click is counted exactly once, usually immediately and nearly always within two seconds."
	endpoint.Register(to, totals, func(ctx context.Context, in *clickTotalsInput) (*clickTotalsOutput, error) {
		out := &clickTotalsOutput{}
		return out, s.AskClicks(ctx, endpoint.ViewerOf(ctx), in.ClickFilter, func(r raftstore.Reader, asked *ClicksAsked) error {
			now, err := asked.Totals(ctx, r)
			if err != nil {
				return err
			}
			before, err := asked.Before().Totals(ctx, r)
			out.Body.ClickCount, out.Body.ClickPeriod, out.Body.Before = newClickCount(now), asked.period(), newClickCount(before)
			if out.Body.Hints = []clickHint{}; err == nil && asked.Filter == nil {
				out.Body.Imported = asked.Imported
				out.Body.Hints, err = asked.hints(ctx, r, &now)
			}
			return cmp.Or(err, out.Body.cover(ctx, r, asked, report.Hour))
		})
	})
	endpoint.Register(to, endpoint.Operation(
		"get-click-series", "GET /v1/stats/series", "clicks",
		"Count clicks over time",
	),
		func(ctx context.Context, in *clickSeriesInput) (*clickSeriesOutput, error) {
			out := &clickSeriesOutput{}
			return out, s.AskClicks(ctx, endpoint.ViewerOf(ctx), in.ClickFilter, func(r raftstore.Reader, asked *ClicksAsked) (err error) {
				step := report.Step(in.Step)
				if step == "" {
					step = report.ByDay
					if asked.To-asked.From < 2 {
						step = report.ByHour
					}
				}
				if step == report.ByMinute || step == report.ByHour {
					if err := s.AddClosely(ctx, r, asked); err != nil {
						return err
					}
				}
				out.Body.ClickPeriod, out.Body.Step = asked.period(), string(step)
				if step == report.ByMinute {
					points, before, err := asked.Minutes(ctx, r, asked.At.In(asked.Zone))
					out.Body.Points, out.Body.Before = showPoints(points, step), showPoints(before, step)
					return cmp.Or(err, out.Body.cover(ctx, r, asked, report.Hour))
				}
				if out.Body.Points, err = clickPoints(ctx, r, asked.Question, step, asked.Zone); err != nil {
					return err
				}
				out.Body.Before, err = clickPoints(ctx, r, asked.BeforeBy(step), step, asked.Zone)
				return cmp.Or(err, out.Body.cover(ctx, r, asked, report.Hour))
			})
		})
	endpoint.Register(to, endpoint.Operation(
		"get-top-clicks", "GET /v1/stats/top", "clicks",
		"Count clicks by platform, country, source or another dimension",
	),
		func(ctx context.Context, in *clickTopInput) (*clickTopOutput, error) {
			out := &clickTopOutput{}
			by, err := report.ParseDimension(in.By)
			if err != nil {
				return nil, err
			}
			return out, s.askAnything(ctx, endpoint.ViewerOf(ctx), in.ClickFilter, func(r raftstore.Reader, asked *ClicksAsked) error {
				var top *report.Top
				if by == clicks.Slug && asked.Filter == nil {
					top, err = s.TopLinks(ctx, r, asked, in.Limit, func(*link.Link) {})
				}
				if top == nil && err == nil {
					asked.closely = true
					if err = s.AddTagged(ctx, r, asked); err == nil {
						top, err = asked.Top(ctx, r, by, in.Limit)
					}
				}
				if err != nil {
					return err
				}
				out.Body.ClickPeriod, out.Body.By, out.Body.Values = asked.period(), in.By, []clickValue{}
				out.Body.Other, out.Body.None = clickShare(top.Other), clickShare(top.None)
				groups, err := GroupNames(r, by, endpoint.CallerOf(ctx).Grant())
				if err != nil {
					return err
				}
				for _, row := range top.Rows {
					value, err := showTop(r, by, row, in.Missing, groups)
					if err != nil {
						return err
					}
					out.Body.Values = append(out.Body.Values, value)
				}
				return out.Body.cover(ctx, r, asked, by)
			})
		})
}

// AskClicks calls answer with the question for a filter, and with the state as the viewer sees it.
func (s *Service) AskClicks(ctx context.Context, who endpoint.Viewer, f ClickFilter, answer func(raftstore.Reader, *ClicksAsked) error) error {
	return s.askAnything(ctx, who, f, func(r raftstore.Reader, asked *ClicksAsked) error {
		if err := s.AddTagged(ctx, r, asked); err != nil {
			return err
		}
		return answer(r, asked)
	})
}

// askAnything is AskClicks without adding the links of a tag to the question.
func (s *Service) askAnything(ctx context.Context, who endpoint.Viewer, f ClickFilter, answer func(raftstore.Reader, *ClicksAsked) error) error {
	waiting := s.waitingFor(ctx, who, f)
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		r = who.Sees(r)
		asked, err := s.Question(r, who, f)
		if err != nil {
			return err
		}
		if asked.Uncounted, err = report.NewUncounted(r, waiting); err != nil {
			return err
		}
		return answer(r, asked)
	})
}

// Question returns the question for a filter.
func (s *Service) Question(r raftstore.Reader, who endpoint.Viewer, f ClickFilter) (*ClicksAsked, error) {
	view, err := s.Catalog.Read(r)
	if err != nil {
		return nil, err
	}
	asked, err := f.Ask(s.Now(), r, view, who)
	if err == nil {
		asked.Details = s.details
	}
	return asked, err
}

func clickPoints(ctx context.Context, r raftstore.Reader, q report.Question, step report.Step, zone *time.Location) ([]clickPoint, error) {
	series, err := q.Series(ctx, r, step, zone)
	return showPoints(series, step), err
}

func showPoints(series []report.Point, step report.Step) []clickPoint {
	points := make([]clickPoint, len(series))
	for i, p := range series {
		points[i] = clickPoint{At: p.At, ClickCount: newClickCount(p.Total)}
		if step == report.ByHour || step == report.ByMinute {
			points[i].Visitors, points[i].VisitorDays = nil, nil
		}
	}
	return points
}

// ReportProblem returns the problem for a question about clicks that asks for too much.
func ReportProblem(err error) *huma.ErrorModel {
	if errors.Is(err, report.ErrTooLarge) || errors.Is(err, report.ErrTooFine) {
		return endpoint.Problem(http.StatusUnprocessableEntity, err.Error())
	}
	return nil
}
