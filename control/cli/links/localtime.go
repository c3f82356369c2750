package links

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"time"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/lib/datetime"
	"suodi/control/protocol/link"
)

// local is a flag's value with times that have no time zone. They are in that of the
// link's domain, which only the control plane knows.
type local interface {
	// in returns the value for a time zone, and the instants of its times.
	in(zone *time.Location) (value any, read []readTime, err error)
}

// readTime is a time as it was typed, and its instant.
type readTime struct {
	typed string
	at    time.Time
}

// MarshalJSON writes the instant.
func (r readTime) MarshalJSON() ([]byte, error) { return json.Marshal(r.at) }

// tell prints the instant of a time, unless it was typed in RFC 3339.
func (r readTime) tell(c *command.Line, zone *time.Location) {
	if _, err := time.Parse(time.RFC3339, r.typed[strings.LastIndexByte(r.typed, ' ')+1:]); err != nil {
		c.Say("%s is %s (%s)", r.typed, r.at.In(zone).Format(time.RFC3339), zone)
	}
}

// localTime is the value of a flag that is a time.
type localTime struct {
	flag, text string
	begins     bool
}

func (t localTime) in(zone *time.Location) (any, []readTime, error) {
	at, err := usage.ParseTime(t.text, time.Now().In(zone), t.begins)
	if err != nil {
		return nil, nil, fmt.Errorf("--%s: %w", t.flag, err)
	}
	return at, []readTime{{"--" + t.flag + " " + t.text, at}}, nil
}

// MarshalJSON writes the instant in this machine's time zone, for requests without a
// domain.
func (t localTime) MarshalJSON() ([]byte, error) { return marshalHere(t) }

// localRoutes are the values of --route if at least one has a local time.
type localRoutes []string

func (r localRoutes) in(zone *time.Location) (any, []readTime, error) {
	routes, read := []link.Route{}, []readTime{}
	for _, text := range r {
		route, times, err := parseRoute(text, time.Now().In(zone))
		if err != nil {
			return nil, nil, fmt.Errorf("--route: %w", err)
		}
		routes, read = append(routes, route), append(read, times...)
	}
	return routes, read, nil
}

// MarshalJSON is like that of localTime.
func (r localRoutes) MarshalJSON() ([]byte, error) { return marshalHere(r) }

func marshalHere(l local) ([]byte, error) {
	value, _, err := l.in(time.Local)
	if err != nil {
		return nil, err
	}
	return json.Marshal(value)
}

// placeTimes replaces the times among a link's fields by instants, and prints them.
func placeTimes(ctx context.Context, c *command.Line, api *client.Client, domain link.Domain, fields map[string]any) error {
	var zone *time.Location
	for name, value := range fields {
		if r, ok := value.(readTime); ok {
			r.tell(c, time.UTC)
			fields[name] = r.at
			continue
		}
		t, ok := value.(local)
		if !ok {
			continue
		}
		if zone == nil {
			zoneOf, err := command.TimeZones(ctx, api)
			if err != nil {
				return err
			}
			if zone, err = zoneOf(domain); err != nil {
				return err
			}
		}
		placed, read, err := t.in(zone)
		if err != nil {
			return err
		}
		for _, r := range read {
			r.tell(c, zone)
		}
		fields[name] = placed
	}
	return nil
}

var fromNow = regexp.MustCompile(`\b((?:from|until) *= *)(\+[^,\->]+)`) // in a route

// steadyTimes rounds relative times, so that they stay the same for a while: see
// datetime.Steady.
func (f *linkFlags) steadyTimes(now time.Time) {
	for flag, text := range map[string]*string{"not-before": &f.notBefore, "not-after": &f.notAfter} {
		if at := datetime.Steady(*text, now); at != *text {
			f.cli.Say("--%s %s was rounded to %s, so that running the command again finds the link", flag, *text, at)
			*text = at
		}
	}
	for i, route := range f.routes {
		conditions, to, found := strings.Cut(route, "->")
		if !found {
			continue // reported later
		}
		f.routes[i] = fromNow.ReplaceAllStringFunc(conditions, func(condition string) string {
			parts := fromNow.FindStringSubmatch(condition)
			return parts[1] + datetime.Steady(parts[2], now)
		}) + "->" + to
	}
}
