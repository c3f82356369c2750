package datetime

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// zone is the time zone of a text; the zero zone is none.
type zone struct {
	offset string // as +08:00, or Z
	name   string // of the IANA database, or an abbreviation
}

var (
	offsetPattern = regexp.MustCompile(`^(?:z|(?:utc|gmt|ut)? ?(?:([+-]\d{1,2})(?::?(\d{2}))?)?)$`)

	// remarks matches what programs write after an offset: CST m=+0.001 (China Standard
	// Time) [Asia/Shanghai].
	remarks = regexp.MustCompile(`^((?:utc|gmt)? ?[+-]\d{2}:?\d{2})(?: ?[a-z]{3,5}| [+-]\d{2})?(?: ?\[[a-z_+\-/0-9]+\])?(?: ?\([^)]*\))?(?: m=[+-][\d.]+)?$`)

	bracketed = regexp.MustCompile(`^[(\[](.*)[)\]]$`)
	zoneName  = regexp.MustCompile(`^[a-z]{1,5}$|^[a-z]+/[a-z_+\-/0-9]+$`)
	another   = regexp.MustCompile(`^(?:-|~|/|to |till? |until |bis |or |and |und |oder ) ?.*\d`) // time or date
	endOfHour = regexp.MustCompile(`^-\d{1,2}(?:\D|$)`)
)

// readZone parses the text after a time. After 8:00, -10:00 is probably the end of a
// period, but after a time with seconds it is an offset.
func readZone(text string, precise bool) (z zone, err error) {
	if text == "" {
		return z, nil
	}
	if inner := bracketed.FindStringSubmatch(text); inner != nil {
		text, precise = inner[1], true
	}
	if text == "" || !precise && endOfHour.MatchString(text) {
		return z, errSeveral
	}
	if parts := remarks.FindStringSubmatch(text); parts != nil {
		text = parts[1]
	}
	if parts := offsetPattern.FindStringSubmatch(text); parts != nil {
		if z.offset = "Z"; parts[1] != "" {
			hours, _ := strconv.Atoi(parts[1]) // one or two digits
			if hours < -14 || hours > 14 {
				return z, ErrNoTime
			}
			z.offset = parts[1][:1] + twoDigits(parts[1][1:]) + ":" + twoDigits(parts[2])
		}
		return z, nil
	}
	switch {
	case zoneName.MatchString(text):
		return zone{name: text}, nil
	case another.MatchString(text):
		return z, errSeveral
	}
	return z, ErrNoTime
}

var dayZone = regexp.MustCompile(`^(.*\d) ?(z|(?:utc|gmt)(?: ?[+-]\d{1,2}(?::?\d{2})?)?|\+\d{2}:\d{2})$`)

// zoneBehindDay removes the zone after a date without a time, as in XML.
func zoneBehindDay(text string) (rest string, z zone, err error) {
	parts := dayZone.FindStringSubmatch(text)
	if parts == nil {
		return text, z, nil
	}
	z, err = readZone(parts[2], true)
	return parts[1], z, err
}

// instant returns the instant of a local time in the zone, or in the usual one if the text
// has none.
func (z zone) instant(wall time.Time, usual *time.Location) (time.Time, error) {
	if z.name != "" { // an abbreviation resolves times that occur twice
		for _, l := range []*time.Location{usual, abbreviated(z.name)} {
			at, _ := readings(wall, l)
			for _, at := range at {
				if name, _ := at.In(l).Zone(); strings.EqualFold(name, z.name) {
					return at, nil
				}
			}
		}
	}
	l, err := z.location(wall, usual)
	if err != nil {
		return time.Time{}, err
	}
	return instant(wall, l)
}

// location returns the time zone, or the usual one if the text has none. An
// abbreviation must be unambiguous and in use on that day: CST is used in Chicago,
// Shanghai and Havana, and Paris does not use CET in summer.
func (z zone) location(wall time.Time, usual *time.Location) (*time.Location, error) {
	switch {
	case z == zone{}:
		return usual, nil
	case z.offset == "Z":
		return time.UTC, nil
	case z.offset != "":
		t, err := time.Parse("Z07:00", z.offset)
		if err != nil {
			return nil, ErrNoTime
		}
		return t.Location(), nil
	case strings.Contains(z.name, "/"):
		if l, err := time.LoadLocation(properName(z.name)); err == nil {
			return l, nil
		}
		return nil, &refusal{"uses the time zone " + properName(z.name) + ", which is not in the IANA database", "write the offset, like 2027-05-31T18:00:00+08:00"}
	}
	reason := "uses the time zone " + strings.ToUpper(z.name) + ", which has several meanings"
	if abbreviated(z.name) != time.UTC {
		reason = "uses the time zone " + strings.ToUpper(z.name) + ", which is not in use on that day"
	}
	return nil, &ZoneError{refusal{reason, "write the offset, like " + wall.Format("2006-01-02T15:04:05") + "+08:00"}}
}

// abbreviations maps unambiguous abbreviations to a place that uses them.
var abbreviations = map[string]string{
	"cet": "Europe/Berlin", "cest": "Europe/Berlin", "eet": "Europe/Athens", "eest": "Europe/Athens",
	"edt": "America/New_York", "mdt": "America/Denver", "pdt": "America/Los_Angeles",
	"jst": "Asia/Tokyo", "kst": "Asia/Seoul", "hkt": "Asia/Hong_Kong",
}

// abbreviated returns the time zone of an abbreviation, UTC if it is unknown or
// ambiguous.
func abbreviated(name string) *time.Location {
	if l, err := time.LoadLocation(abbreviations[name]); err == nil { // "" is UTC
		return l
	}
	return time.UTC
}

// properName returns the name of a zone in the capitalization of the database:
// America/New_York.
func properName(name string) string {
	word := true
	return strings.Map(func(r rune) rune {
		first := word
		word = r == '/' || r == '_' || r == '-'
		if first && r >= 'a' && r <= 'z' {
			return r - 'a' + 'A'
		}
		return r
	}, name)
}
