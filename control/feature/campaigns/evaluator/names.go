package evaluator

import (
	"slices"
	"strconv"

	"suodi/control/feature/stats/question"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/wasm/visit"
)

// valueNames are what people call the values in breakdowns.
type valueNames struct {
	groups    map[string]string // by source
	routes    map[string]string
	platforms map[string]string // by id
	// crawlers has the ids of the platforms that are one particular crawler.
	crawlers map[string]bool
}

// of returns the name of a value, or nothing if the value is readable as it is.
func (n *valueNames) of(by clicks.Dimension, value string) string {
	switch by {
	case clicks.Source, clicks.Group:
		return n.groups[value]
	case clicks.Route:
		return n.routes[value]
	case clicks.OS, clicks.Platform:
		return n.platforms[value]
	default:
		return ""
	}
}

func (e *evaluation) readNames() (*valueNames, error) {
	groups, err := question.GroupNames(e.reader, e.request.Viewer.Grant)
	if err != nil {
		return nil, err
	}
	routes, err := e.readRouteNames()
	if err != nil {
		return nil, err
	}
	platforms, err := state.Platforms(e.reader)
	if err != nil {
		return nil, err
	}
	names := &valueNames{groups: groups, routes: routes, platforms: map[string]string{}, crawlers: map[string]bool{}}
	for _, platform := range platforms {
		id := platform.GetId()
		names.crawlers[id] = platform.GetKind() == string(visit.Crawler) && id != visit.OtherBot
		names.platforms[id] = platform.GetEn()
		if e.request.Chinese {
			names.platforms[id] = platform.GetZh()
		}
	}
	return names, nil
}

// readRouteNames names the routes of all versions that the links had in the question's days.
func (e *evaluation) readRouteNames() (routeNames, error) {
	names := routeNames{}
	begin := e.asked.From.Begin(e.asked.Zone)
	for _, p := range e.places {
		if p.link == nil || p.link.Week == nil && len(p.link.Routes) == 0 {
			continue
		}
		versions, err := state.LinkVersions(e.reader, p.link.Key(), state.MaxVersions)
		if err != nil {
			return nil, err
		}
		for _, version := range slices.Insert(versions, 0, state.LinkVersion{Link: p.link}) {
			names.addLink(version.Link)
			if version.Link.UpdatedAt.Before(begin) {
				break
			}
		}
	}
	return names, nil
}

// routeNames has the titles of the entries of links' weeks, by the routes as which clicks count them. A route that
// stands for several things has no name.
type routeNames map[string]string

// addLink adds a link's own routes, which have no titles, and then those of its week.
func (n routeNames) addLink(l *link.Link) {
	for i := range l.Routes {
		n.add(i+1, "")
	}
	for i, entry := range l.Week.Routes() {
		n.add(len(l.Routes)+i+1, l.Week.Entries[entry].Title)
	}
}

func (n routeNames) add(number int, title string) {
	route := "route-" + strconv.Itoa(number)
	if earlier, known := n[route]; known && earlier != title {
		title = ""
	}
	n[route] = title
}
