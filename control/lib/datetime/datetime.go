// Package datetime parses dates and times as people, spreadsheets and programs write
// them. It never guesses: an ambiguous text is rejected with all its readings. It also
// rejects periods, local times that occur twice or never because clocks change, wrong
// days of the week, and ambiguous time zones. It must know nothing of links.
//
// Supported are ISO 8601 and RFC 3339, also without separators; numeric dates with
// hyphens, slashes or dots; names of months in the languages of monthNames;
// Chinese, Japanese and Korean dates; 12-hour clocks; the formats of JavaScript,
// Go, Python, MySQL and mail; Unix time in seconds down to nanoseconds; and the
// serial numbers that a spreadsheet shows for dates that lost their format.
package datetime

import (
	"errors"
	"strings"
	"time"
)

// Options resolve what a text leaves open.
type Options struct {
	// Zone is the time zone of texts without one; nil means UTC.
	Zone *time.Location
	// End makes a date without a time the end of that day, which is the beginning
	// of the next, as for an expiry. Otherwise it is the beginning of the day.
	End bool
	// Order is the set of possible orders of day, month and year in numeric
	// dates; 0 means unknown. See OrderOf.
	Order Order
	// DayZero is day 0 of a spreadsheet's serial numbers; zero means 1899-12-30, which
	// is usual.
	DayZero time.Time
	// Now is the base of relative times such as +72h, +3d and +2w; zero rejects
	// them.
	Now time.Time
}

// Time is a parsed instant.
type Time struct {
	time.Time
	// Day says that the text has a date without a time.
	Day bool
	// Zoned says that the text has a time zone or needs none.
	Zoned bool
}

// maxText is the greatest length of a text, in bytes.
const maxText = 200

// Parse parses a text. Its error is ErrNoTime, an *AmbiguousError, a *ZoneError or
// another clause whose subject is the text; Hint returns the way out.
func Parse(text string, o Options) (Time, error) {
	if o.Zone == nil {
		o.Zone = time.UTC
	}
	if text = strings.TrimSpace(text); len(text) > maxText {
		return Time{}, ErrNoTime
	}
	if t, is, err := parseCommon(text, o); is {
		return t, err
	}
	if after, relative := strings.CutPrefix(text, "+"); relative {
		span, err := ParseSpan(after)
		switch {
		case err != nil:
			return Time{}, errUnit
		case o.Now.IsZero():
			return Time{}, errNoNow
		}
		return Time{Time: o.Now.Add(span).UTC().Truncate(time.Second), Zoned: true}, nil
	}
	text = normalize(text)
	if t, is, err := parseNumber(text, o); is {
		return t, err
	}
	w, err := read(text)
	if errors.Is(err, errLength) && o.Now.IsZero() {
		err = errNoNow
	}
	if err != nil {
		return Time{}, err
	}
	return w.in(o)
}

// parseCommon is a fast path for the formats of most programs, which takes a
// tenth of the time. is reports whether the text has such a format.
func parseCommon(text string, o Options) (t Time, is bool, err error) {
	if len(text) < len(time.DateOnly) || text[4] != '-' {
		return Time{}, false, nil
	}
	if len(text) == len(time.DateOnly) {
		date, err := time.Parse(time.DateOnly, text)
		if err != nil || !sensible(date) {
			return Time{}, false, nil
		}
		return ofDay(date, o), true, nil
	}
	if at, err := time.Parse(time.RFC3339Nano, text); err == nil && sensible(at) {
		return Time{Time: at.UTC(), Zoned: true}, true, nil
	}
	if wall, err := time.Parse(time.DateTime, text); err == nil && sensible(wall) {
		at, err := instant(wall, o.Zone)
		return Time{Time: at.UTC()}, true, err
	}
	return Time{}, false, nil
}

// ofDay returns the instant for a date without a time.
func ofDay(date time.Time, o Options) Time {
	return Time{Time: dayIn(date, o.Zone, o.End).UTC(), Day: true}
}

// sensible reports whether a year is plausible.
func sensible(at time.Time) bool { return at.Year() >= 1900 && at.Year() <= 9999 }
