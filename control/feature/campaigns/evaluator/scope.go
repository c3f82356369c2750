package evaluator

import (
	"cmp"
	"context"
	"strings"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"suodi/control/access/auth"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
)

// describeScope says which place and which filter the results are about.
func (e *evaluation) describeScope(context.Context) error {
	filter := e.request.Filter
	scope := &e.results.Scope
	scope.Tag = filter.Tag
	if e.isAboutOneLink() {
		return e.describeFilter() // A link is the same wherever one looks from.
	}
	reach := e.request.Viewer.Grant.Visible()
	named := auth.Place{Domain: filter.Domain, Space: filter.Space}
	if e.saved != nil {
		reach = reach.Intersect(e.saved.Reach)
		named = auth.Place{Domain: e.saved.GetDomain(), Space: e.saved.GetSpace()}
	}
	reach = reach.Intersect(auth.NewReach(named))
	place := reach.Bounds()
	scope.Domain = place.Domain
	scope.Partial = !reach.Contains(place)
	scope.Space = place.Space
	if place.Space != "" && !scope.Partial && e.knowsSpace(place.Space) {
		space, err := state.GetSpace(e.reader, place.Space)
		if err != nil {
			return err
		}
		if space != nil {
			scope.Space = cmp.Or(space.GetTitle(), place.Space)
		}
	}
	return e.describeFilter()
}

// knowsSpace reports whether the results may have the title of a space. To see all that it has on a domain, which may
// be nothing, is not enough. Those at a campaign's place choose its space and read its pages, so they must know it.
func (e *evaluation) knowsSpace(name string) bool {
	return e.request.Viewer.Grant.SeesSpace(name) && (e.saved == nil || auth.Viewing(e.saved.Reach).SeesSpace(name))
}

func (e *evaluation) isAboutOneLink() bool {
	filter := e.request.Filter
	return e.saved == nil && (filter.Slug != "" || len(filter.Links) == 1)
}

func (e *evaluation) describeFilter() error {
	filter := e.request.Filter
	add := func(by string, values []string) {
		if len(values) > 0 {
			e.results.Scope.Filter = append(e.results.Scope.Filter, campaign.Condition{By: by, Values: values})
		}
	}
	if !e.isAboutOneLink() {
		titles, err := e.linkTitles(filter.Links)
		if err != nil {
			return err
		}
		add("link", titles)
	}
	if e.saved != nil && e.saved.GetUtmCampaign() != "" {
		filter.Campaign = nil // The campaign's own takes its place.
	}
	wanted := filter.ByDimension()
	for by := range clicks.Dimensions {
		var names []string
		for _, value := range wanted[by] {
			if value != "" {
				names = append(names, e.readableValue(by, value))
			}
		}
		add(by.String(), names)
	}
	add("hour", filter.Hour)
	add("weekday", filter.Weekday)
	return nil
}

// linkTitles returns what the links with some names are called.
func (e *evaluation) linkTitles(names []string) ([]string, error) {
	titles := make([]string, len(names))
	for i, name := range names {
		key, err := link.ParseName(name)
		if err != nil {
			return nil, err
		}
		titles[i] = name
		if p := e.places[key]; p != nil {
			titles[i] = p.Title
		}
	}
	return titles, nil
}

// readableValue returns what the value of a property is called in the reader's language.
func (e *evaluation) readableValue(by clicks.Dimension, value string) string {
	if name := e.names.of(by, value); name != "" {
		return name
	}
	dictionary := display.English
	if e.request.Chinese {
		dictionary = display.SimplifiedChinese
	}
	if country, err := language.ParseRegion(value); by == clicks.Country && err == nil {
		return cmp.Or(dictionary.Regions().Name(country), value)
	}
	return strings.TrimPrefix(value, question.ScannedPrefix)
}
