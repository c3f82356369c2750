package links

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"suodi/control/cli/usage"
	"suodi/control/lib/datetime"
	"suodi/control/protocol/link"
)

// routeForm is the syntax of --route.
const routeForm = "CONDITION=VALUE,… -> URL"

// routeLists returns the conditions of --route that take several values,
// separated by |.
func routeLists(w *link.When) map[string]*[]string {
	return map[string]*[]string{
		"platform": &w.Platforms, "os": &w.OS, "device": &w.Devices, "country": &w.Countries, "language": &w.Languages, "weekday": &w.Weekdays,
	}
}

// parseRoutes parses routes. local reports that some of their times are in the time zone
// of the link's domain.
func parseRoutes(texts []string) (routes []link.Route, local bool, err error) {
	routes = []link.Route{}
	for _, text := range texts {
		route, times, err := parseRoute(text, time.Now().UTC())
		var other *datetime.ZoneError
		if errors.As(err, &other) {
			return nil, true, nil
		}
		if err != nil {
			return nil, false, err
		}
		routes, local = append(routes, route), local || len(times) > 0
	}
	return routes, local, nil
}

// parseRoute parses a route such as "platform=wechat|qq,country=CN -> URL". It also
// returns the times without a zone, which are taken in that of now.
func parseRoute(text string, now time.Time) (route link.Route, times []readTime, err error) {
	conditions, to, found := strings.Cut(text, "->")
	if !found {
		return route, nil, fmt.Errorf("%q is not a route; write it as %s, as in 'os=ios,country=CN -> https://example.org/'", text, routeForm)
	}
	route.To = strings.TrimSpace(to)
	lists := routeLists(&route.When)
	for condition := range strings.SplitSeq(conditions, ",") {
		name, value, found := strings.Cut(condition, "=")
		name, value = strings.ToLower(strings.TrimSpace(name)), strings.TrimSpace(value)
		if !found || value == "" {
			return route, nil, fmt.Errorf("%q is not a condition; write it as %s", strings.TrimSpace(condition), routeForm)
		}
		switch {
		case lists[name] != nil:
			for one := range strings.SplitSeq(value, "|") {
				*lists[name] = append(*lists[name], strings.TrimSpace(one))
			}
		case name == "visit":
			route.When.Visit = value
		case name == "visit<": // as in visit<=100
			route.When.Visit = "-" + value
		case name == "visit>":
			route.When.Visit = value + "-"
		case name == "hours":
			route.When.Hours = value
		case name == "zone":
			route.When.Zone = value
		case name == "from" || name == "until":
			at, zoned, err := usage.ParseZonedTime(value, now)
			if err == nil && !zoned {
				at, err = usage.ParseTime(value, now, name == "from")
				times = append(times, readTime{name + "=" + value, at})
			}
			if err != nil {
				return route, nil, err
			}
			if name == "from" {
				route.When.From = &at
			} else {
				route.When.Until = &at
			}
		default:
			return route, nil, fmt.Errorf("%q is not a route condition; choose from platform, os, device, country, language, weekday, hours, zone, from, until and visit", name)
		}
	}
	return route, times, nil
}

// showRoute is the reverse of parseRoute.
func showRoute(route link.Route) string {
	w := &route.When
	var parts []string
	add := func(name, value string) {
		if value != "" {
			parts = append(parts, name+"="+value)
		}
	}
	lists := routeLists(w)
	for _, name := range []string{"platform", "os", "device", "country", "language", "weekday"} {
		add(name, strings.Join(*lists[name], "|"))
	}
	add("hours", w.Hours)
	add("zone", w.Zone)
	if w.From != nil {
		add("from", w.From.Format(time.RFC3339))
	}
	if w.Until != nil {
		add("until", w.Until.Format(time.RFC3339))
	}
	add("visit", w.Visit)
	return strings.Join(parts, ",") + " -> " + route.To
}

// parseShare parses a target of a split such as "https://example.org/=3". The
// default weight is 1.
func parseShare(text string) (link.Share, error) {
	share := link.Share{URL: text, Weight: 1}
	at := strings.LastIndexByte(text, '=')
	if at < 0 {
		return share, nil
	}
	weight, err := strconv.ParseUint(text[at+1:], 10, 16)
	switch {
	case err == nil:
		return link.Share{URL: text[:at], Weight: int(weight)}, nil
	case strings.Contains(text[:at], "?"): // the = belongs to the query
		return share, nil
	}
	return share, fmt.Errorf("%q has no number after its last =; write a target as URL=WEIGHT", text)
}

func showSplit(split *link.Split) string {
	if split == nil {
		return ""
	}
	var parts []string
	for _, t := range split.Targets {
		parts = append(parts, t.URL+"="+strconv.Itoa(t.Weight))
	}
	return strings.Join(parts, ", ") + " (by " + split.Sticky + ")"
}
