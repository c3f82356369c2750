package stats

import (
	"context"
	"strings"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

type clickTopInput struct {
	question.Filter
	By    string `query:"by" required:"true" enum:"platform,os,browser,device,country,region,language,referrer,campaign,source,route,status,bot,slug,group,hour,weekday,utm_source,utm_medium" doc:"Dimension to group clicks by. bot: why a visitor is considered a bot. slug: the links of a domain or tag, or, with \"missing\", the slugs requested. group: the group whose code the visitor was last shown, for links without a source. hour and weekday: in the domain's time zone. utm_source and utm_medium: those that the 1,000 most clicked links have now."`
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

func (s *Service) registerTop(to *endpoint.Operations) {
	top := endpoint.Operation(
		"get-top-clicks", "GET /v1/stats/top", "clicks",
		"Count clicks by platform, country, source or another dimension",
	)
	endpoint.Register(to, top, s.getTop)
}

func (s *Service) getTop(ctx context.Context, in *clickTopInput) (*clickTopOutput, error) {
	if in.By == question.UTMSource || in.By == question.UTMMedium {
		return s.getTopByUTM(ctx, in)
	}
	by, err := report.ParseDimension(in.By)
	if err != nil {
		return nil, err
	}
	out := &clickTopOutput{}
	err = s.askWithoutLinks(ctx, ViewerOf(ctx), in.Filter, func(r raftstore.Reader, q *question.Question) error {
		top, err := readTop(ctx, r, q, by, in.Limit)
		if err != nil {
			return err
		}
		body := &out.Body
		body.ClickPeriod = periodOf(q)
		body.By = in.By
		body.Other = clickShare(top.Other)
		body.None = clickShare(top.None)
		body.Values = showRows(top.Rows)
		switch {
		case by == clicks.Slug && in.Missing:
			err = findMissingSlugs(r, body.Values)
		case by == clicks.Slug:
			err = nameLinks(r, body.Values)
		case by == clicks.Source || by == clicks.Group:
			err = nameSources(ctx, r, body.Values, by)
		}
		if err != nil {
			return err
		}
		return body.setCoverage(ctx, r, q, by)
	})
	return out, err
}

// readTop returns the most frequent values of a dimension, for a question whose links have not been added.
func readTop(
	ctx context.Context, r raftstore.Reader, q *question.Question, by clicks.Dimension, limit int,
) (*report.Top, error) {
	if by == clicks.Slug {
		top, _, err := q.TopLinks(ctx, r, limit)
		if err != nil || top != nil {
			return top, err
		}
	}
	if err := q.AddEachLink(ctx, r); err != nil {
		return nil, err
	}
	return q.Top(ctx, r, by, limit)
}

func showRows(rows []report.Row) []clickValue {
	values := make([]clickValue, len(rows))
	for i, row := range rows {
		values[i] = clickValue{
			Value:  row.Value,
			Domain: string(row.Domain),
			People: row.People,
			Bots:   row.Bots,
			Before: clickShare(row.Before),
		}
	}
	return values
}

// linkKey returns the key of a value that is a slug.
func (v *clickValue) linkKey() link.Key {
	return link.Key{Domain: link.Domain(v.Domain), Slug: link.Slug(v.Value)}
}

// nameSources gives sources the names of their groups, or else the placements of their QR codes.
func nameSources(ctx context.Context, r raftstore.Reader, values []clickValue, by clicks.Dimension) error {
	groups, err := question.GroupNames(r, endpoint.CallerOf(ctx).Grant())
	if err != nil {
		return err
	}
	for i := range values {
		value := &values[i]
		value.Name = groups[value.Value]
		placement, scanned := strings.CutPrefix(value.Value, question.ScannedPrefix)
		if scanned && by == clicks.Source && value.Name == "" {
			value.Name = placement
		}
	}
	return nil
}

// nameLinks gives slugs the titles of their links.
func nameLinks(r raftstore.Reader, values []clickValue) error {
	for i := range values {
		found, err := state.GetLink(r, values[i].linkKey())
		if err != nil {
			return err
		}
		if found != nil {
			values[i].Name = found.Title
		}
	}
	return nil
}

// findMissingSlugs says of slugs that visitors did not find whether they have a link by now, or one in lower case.
func findMissingSlugs(r raftstore.Reader, values []clickValue) error {
	for i := range values {
		key := values[i].linkKey()
		found, err := state.GetLink(r, key)
		if err != nil {
			return err
		}
		values[i].Linked = found != nil
		folded := link.Key{Domain: key.Domain, Slug: key.Slug.Fold()}
		if found != nil || folded == key {
			continue
		}
		found, err = state.GetLink(r, folded)
		if err != nil {
			return err
		}
		if found != nil {
			values[i].Like = string(folded.Slug)
		}
	}
	return nil
}
