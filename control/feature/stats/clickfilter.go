package stats

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/state/details"
	"suodi/raftstore"
)

// ClickProperties select clicks by their properties. Only details, which are kept for some time, have several properties
// of one click.
type ClickProperties struct {
	Campaign []string `query:"campaign,explode" maxItems:"100" doc:"Only clicks with this utm_campaign. If you filter by several properties, all of them must match. Repeat a property to match any of several values; - matches clicks without a value."`
	Platform []string `query:"platform,explode" maxItems:"100" doc:"Only clicks from this platform, such as wechat."`
	OS       []string `query:"os,explode" maxItems:"100" doc:"Only clicks from this operating system, such as ios."`
	Browser  []string `query:"browser,explode" maxItems:"100" doc:"Only clicks from this browser."`
	Device   []string `query:"device,explode" maxItems:"100" doc:"Only clicks from this type of device: mobile, tablet or desktop."`
	Country  []string `query:"country,explode" maxItems:"100" doc:"Only clicks from this country, such as DE."`
	Region   []string `query:"region,explode" maxItems:"100" doc:"Only clicks from this region, such as CN-GD."`
	Language []string `query:"language,explode" maxItems:"100" doc:"Only clicks by visitors who prefer this language, such as zh-CN."`
	Referrer []string `query:"referrer,explode" maxItems:"100" doc:"Only clicks from pages on this host."`
	Source   []string `query:"source,explode" maxItems:"100" doc:"Only clicks with this source: the utm_source or from parameter, or the placement of a QR code."`
	Route    []string `query:"route,explode" maxItems:"100" doc:"Only clicks redirected by this route, split or filter, such as route-1, split-2 or filter."`
	Status   []string `query:"status,explode" maxItems:"100" doc:"Only clicks that got this status code."`
	Bot      []string `query:"bot,explode" maxItems:"100" doc:"Only clicks by bots that were recognized for this reason; - matches clicks by people."`
	Group    []string `query:"group,explode" maxItems:"100" doc:"Only clicks by visitors who were last shown the code of this group."`
	Hour     []string `query:"hour,explode" maxItems:"24" doc:"Only clicks in this hour of the day, from 0 to 23."`
	Weekday  []string `query:"weekday,explode" maxItems:"7" doc:"Only clicks on this day of the week: mon, tue, wed, thu, fri, sat or sun."`
}

// Without stands for clicks that lack a property.
const Without = "-"

// filter returns the filter for the properties; nil: none is given.
func (p *ClickProperties) filter() (*report.Filter, error) {
	f := &report.Filter{Filter: details.Filter{}}
	for d, given := range map[clicks.Dimension][]string{
		clicks.Campaign: p.Campaign, clicks.Platform: p.Platform, clicks.OS: p.OS, clicks.Browser: p.Browser, clicks.Device: p.Device, clicks.Country: p.Country,
		clicks.Region: p.Region, clicks.Language: p.Language, clicks.Referrer: p.Referrer, clicks.Source: p.Source, clicks.Route: p.Route, clicks.Status: p.Status,
		clicks.Bot: p.Bot, clicks.Group: p.Group,
	} {
		for _, value := range given {
			if value == Without {
				f.Filter[d] = append(f.Filter[d], "")
			} else if value != "" { // as in forms
				f.Filter[d] = append(f.Filter[d], clicks.CleanValue(value))
			}
		}
	}
	for _, value := range p.Hour {
		hour, err := strconv.Atoi(value)
		if err != nil || hour < 0 || hour > 23 {
			return nil, endpoint.QueryProblem("hour", value, "is not an hour from 0 to 23")
		}
		f.Hours = append(f.Hours, hour)
	}
	for _, value := range p.Weekday {
		if !slices.Contains(report.Weekdays, value) {
			return nil, endpoint.QueryProblem("weekday", value, "is not one of "+strings.Join(report.Weekdays, ", "))
		}
		f.Weekdays = append(f.Weekdays, value)
	}
	if len(f.Filter)+len(f.Hours)+len(f.Weekdays) == 0 {
		return nil, nil
	}
	return f, nil
}

// onlyCampaign returns the campaign if the question is only about one, which has totals.
func (f *ClickFilter) onlyCampaign(filter *report.Filter, grant auth.Grant) string {
	if filter == nil || len(filter.Filter) > 1 || len(filter.Hours)+len(filter.Weekdays)+len(f.Links) > 0 || f.Slug+f.Tag+f.Space != "" || f.Missing || grant.See != nil {
		return ""
	}
	if names := filter.Filter[clicks.Campaign]; len(names) == 1 {
		return names[0]
	}
	return ""
}

// ClickCoverage says how much a filtered answer is based on.
type ClickCoverage struct {
	Coverage *float64 `json:"coverage,omitempty" doc:"Share of the clicks in this period that the figures are based on, from 0 to 1. Present when filtering by properties, because details of clicks are kept only for a limited time, and for very large numbers of links and days, because some links are then left out."`
}

// cover sets the coverage of the answer to a filtered question.
func (c *ClickCoverage) cover(ctx context.Context, r raftstore.Reader, asked *ClicksAsked, by clicks.Dimension) error {
	if asked.Filter == nil && asked.Part == 0 {
		return nil
	}
	coverage, err := asked.Coverage(ctx, r, by)
	c.Coverage = &coverage
	return err
}
