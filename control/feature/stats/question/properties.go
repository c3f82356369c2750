package question

import (
	"slices"
	"strconv"
	"strings"

	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/state/details"
)

// Properties select clicks by their properties. Only details, which are kept for some time, have several properties
// of one click.
type Properties struct {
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

// ByDimension returns the wanted values of those properties that are dimensions of a click.
func (p *Properties) ByDimension() map[clicks.Dimension][]string {
	return map[clicks.Dimension][]string{
		clicks.Campaign: p.Campaign,
		clicks.Platform: p.Platform,
		clicks.OS:       p.OS,
		clicks.Browser:  p.Browser,
		clicks.Device:   p.Device,
		clicks.Country:  p.Country,
		clicks.Region:   p.Region,
		clicks.Language: p.Language,
		clicks.Referrer: p.Referrer,
		clicks.Source:   p.Source,
		clicks.Route:    p.Route,
		clicks.Status:   p.Status,
		clicks.Bot:      p.Bot,
		clicks.Group:    p.Group,
	}
}

// parse returns the filter for the properties, or nil if none is given.
func (p *Properties) parse() (*report.Filter, error) {
	filter := &report.Filter{Filter: details.Filter{}}
	for dimension, values := range p.ByDimension() {
		for _, value := range values {
			switch value {
			case "": // Forms send the fields that were left empty.
			case Without:
				filter.Filter[dimension] = append(filter.Filter[dimension], "")
			default:
				filter.Filter[dimension] = append(filter.Filter[dimension], dimension.Clean(value))
			}
		}
	}
	for _, value := range p.Hour {
		hour, err := strconv.Atoi(value)
		if err != nil || hour < 0 || hour > 23 {
			return nil, invalid("hour", value, "is not an hour from 0 to 23")
		}
		filter.Hours = append(filter.Hours, hour)
	}
	for _, value := range p.Weekday {
		if !slices.Contains(report.Weekdays, value) {
			return nil, invalid("weekday", value, "is not one of "+strings.Join(report.Weekdays, ", "))
		}
		filter.Weekdays = append(filter.Weekdays, value)
	}
	if len(filter.Filter) == 0 && len(filter.Hours) == 0 && len(filter.Weekdays) == 0 {
		return nil, nil
	}
	return filter, nil
}
