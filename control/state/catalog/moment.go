package catalog

import (
	"time"

	"suodi/control/lib/datetime"
	"suodi/control/protocol/link"
)

// Moment is a time in a request: RFC 3339, or any other format that package datetime parses. Times
// without a zone are in that of the link's domain, and a date given as an expiry means the end of
// that day. Empty means none.
type Moment string

// SteadyTimes rounds times relative to now, so that repeating a find-or-create request soon after
// finds the link that was created: see datetime.Steady.
func (f *LinkFields) SteadyTimes(now time.Time) {
	f.NotBefore = Moment(datetime.Steady(string(f.NotBefore), now))
	f.NotAfter = Moment(datetime.Steady(string(f.NotAfter), now))
}

// givenTime is a field of a request with the link's field that it sets.
type givenTime struct {
	field string
	text  Moment
	to    **time.Time
}

// setTimes reads the times of a link whose domain is known.
func (c *Checker) setTimes(l *link.Link, given []givenTime) error {
	var problems link.Problems
	for _, g := range given {
		if g.text == "" {
			*g.to = nil
			continue
		}
		options := datetime.Options{End: g.field == "not_after", Now: c.now}
		if _, err := time.Parse(time.RFC3339, string(g.text)); err != nil { // otherwise no zone is needed, which would read a file
			options.Zone = c.timeZones(l.Domain)
		}
		read, err := datetime.Parse(string(g.text), options)
		if err != nil {
			problems = append(problems, link.Refuse(g.field, string(g.text), err.Error(), datetime.Hint(err)))
			continue
		}
		*g.to = &read.Time
	}
	return problems.Err()
}
