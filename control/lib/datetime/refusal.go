package datetime

import (
	"errors"
	"regexp"
	"strings"
	"time"
)

// refusal says why a text is rejected, a clause whose subject is the text, and how
// to write it instead.
type refusal struct{ reason, hint string }

func (r *refusal) Error() string { return r.reason }

// Hint says how to write what was meant.
func (r *refusal) Hint() string { return r.hint }

// ErrNoTime reports a text that is not a date or time.
var ErrNoTime = errors.New("cannot be read as a date or time")

var (
	errNoYear      = &refusal{"has no year", "write it like 2027-05-31"}
	errYear        = &refusal{"is a year without a day", "write it like 2027-05-31"}
	errMonth       = &refusal{"is a month without a day", "write it like 2027-05-31"}
	errNoDay       = &refusal{"is not a real date", "write it like 2027-05-31"}
	errNoTimeOfDay = &refusal{"has no valid time of day", "write it like 2027-05-31 18:00"}
	errNumber      = errors.New("is a number, but not a date, Unix time or spreadsheet date")
	errSeveral     = &refusal{"contains more than one time", "write the one that you mean, like 2027-05-31T18:00:00+08:00"}
	errNight       = &refusal{"could mean the night before that day or the night after it", "write the date that it falls on, like 2027-06-01 02:00"}
	errTwelve      = &refusal{"could be midnight or noon", "write 00:00 or 12:00"}
	errMidnight    = &refusal{"could be the beginning or the end of that day", "write 00:00 or 24:00"}
	errToday       = &refusal{"is a different date every day", "write a date like 2027-05-31"}
	errLength      = &refusal{"is a duration, not a date or time", "write +3d for three days from now, or a date like 2027-05-31"}
	errUnit        = &refusal{"is not a duration", "write it like +90m (minutes), +36h, +3d or +2w, or specify a date like 2027-05-31"}
	errNoNow       = &refusal{"is relative to the current time", "write it like 2027-05-31 or 2027-05-31T18:00:00+08:00"}
)

// AmbiguousError reports a text that could be several dates.
type AmbiguousError struct {
	Days []time.Time // in UTC, two or three
}

func (e *AmbiguousError) Error() string { return "could be " + e.list("2 January 2006") }

// Hint says how to write what was meant.
func (e *AmbiguousError) Hint() string { return "write " + e.list(time.DateOnly) }

func (e *AmbiguousError) list(layout string) string {
	days := make([]string, len(e.Days))
	for i, at := range e.Days {
		days[i] = at.Format(layout)
	}
	last := len(days) - 1
	return strings.Join(days[:last], ", ") + " or " + days[last]
}

// ZoneError reports a text that is invalid or ambiguous in its time zone, but may be
// valid in another one.
type ZoneError struct{ refusal }

// Hint says how to write a text that Parse rejected with err.
func Hint(err error) string {
	var known interface{ Hint() string }
	if errors.As(err, &known) {
		return known.Hint()
	}
	return "write it like 2027-05-31 or 2027-05-31T18:00:00+08:00"
}

var (
	length = regexp.MustCompile(`^(?:in |noch )?\d+ ?(?:s|m|h|d|w|y|min|mins|minutes?|hours?|days?|weeks?|months?|years?|天|小时|小時|分钟|分鐘|周|週|个月|個月)(?:后|後|以后|之后| later| from now)?$`)

	today = regexp.MustCompile(`^(?:today|tonight|tomorrow|next|this|heute|morgen|今|明|后天|後天|下|本)`)

	// between matches what separates the ends of a period.
	between    = regexp.MustCompile(` ?(?:-|~|/| (?:to|till?|until|bis|through|and|und|et|au|al|tot|en|y|e) ) ?`)
	hours      = regexp.MustCompile(`(?:^| )\d{1,2}(?::\d{2})* ?(?:am|pm)? ?(?:-|~|to|bis) ?\d{1,2}(?::| ?(?:am|pm|uhr|h)\b)`)
	monthDay   = regexp.MustCompile(`^\d{1,2}[-/.]\d{1,2}\.?$`)
	yearMonth  = regexp.MustCompile(`^\d{4}[-/.]\d{1,2}[-/.]?$`)
	partOfDate = regexp.MustCompile(`^\d{1,2}[-/.]\d{1,2}\.?$|^\d{1,2}\.?$|^\d{1,2},? \d{4}$`)
)

// otherwise explains why a text is not a date.
func otherwise(text string) error {
	switch {
	case length.MatchString(text):
		return errLength
	case today.MatchString(text):
		return errToday
	case monthDay.MatchString(text):
		return errNoYear
	case yearMonth.MatchString(text):
		return errMonth
	case hours.MatchString(text):
		return errSeveral
	}
	for _, at := range between.FindAllStringIndex(text, -1) {
		first, second := text[:at[0]], text[at[1]:]
		if whole := isDay(first); (whole || partOfDate.MatchString(first)) && (isDay(second) || whole && partOfDate.MatchString(second)) {
			return errSeveral
		}
	}
	return ErrNoTime
}

// isDay reports whether a text is a date, possibly without a year.
func isDay(text string) bool {
	if found := numbers.FindStringSubmatch(text); found != nil {
		return found[2] == found[4]
	}
	_, err := readNamed(text)
	return err == nil || errors.Is(err, errNoYear)
}
