package usage

import (
	"errors"
	"fmt"
	"time"

	"suodi/control/lib/datetime"
)

// Day is a day of 24 hours.
const Day = 24 * time.Hour

// ParseTime parses a point in time as package datetime does, by default in the zone of
// now. A date means the end of that day, or its beginning if begins is set. A relative
// time is + and a number with unit (s, m, h, d, w). The result is in UTC and whole
// seconds.
func ParseTime(text string, now time.Time, begins bool) (time.Time, error) {
	read, err := parseTime(text, now, begins)
	return read.Truncate(time.Second), err
}

// ParseZonedTime is ParseTime if the time zone is not known yet. zoned reports that the
// text is the same instant in every zone; otherwise at is zero, and only texts that are
// invalid in every zone are an error.
func ParseZonedTime(text string, now time.Time) (at time.Time, zoned bool, err error) {
	read, err := parseTime(text, now.UTC(), false)
	var other *datetime.ZoneError
	if errors.As(err, &other) || err == nil && !read.Zoned {
		return time.Time{}, false, nil
	}
	return read.Truncate(time.Second), true, err
}

func parseTime(text string, now time.Time, begins bool) (datetime.Time, error) {
	read, err := datetime.Parse(text, datetime.Options{Zone: now.Location(), End: !begins, Now: now})
	if err == nil {
		return read, nil
	}
	hint := datetime.Hint(err)
	if errors.Is(err, datetime.ErrNoTime) {
		hint = "use one like 2026-12-31T18:00:00+08:00, 2026-12-31 or +72h"
	}
	return read, fmt.Errorf("%q %w; %s", text, err, hint)
}

// ParseDuration parses a length of time in Go's syntax, or in days or weeks.
func ParseDuration(text string) (time.Duration, error) { return datetime.ParseSpan(text) }
