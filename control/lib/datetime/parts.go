package datetime

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// parts has the parsed parts of a text.
type written struct {
	date  date
	days  weekdays
	clock clock
	zone  zone
}

// clock is a time of day.
type clock struct {
	given                    bool // the text has a time of day
	hour, minute, second, ns int
	precise                  bool // in a format of programs: an offset may follow without a space
}

// in returns the instant, resolved by the options.
func (w written) in(o Options) (Time, error) {
	date, err := w.date.day(o.Order)
	if err != nil {
		return Time{}, err
	}
	if err := w.days.check(date); err != nil {
		return Time{}, err
	}
	named := w.zone != zone{}
	if !w.clock.given || w.clock.hour == 24 {
		l, err := w.zone.location(date, o.Zone)
		if err != nil {
			return Time{}, err
		}
		return Time{Time: dayIn(date, l, o.End || w.clock.given).UTC(), Day: !w.clock.given, Zoned: named}, nil
	}
	wall := time.Date(date.Year(), date.Month(), date.Day(), w.clock.hour, w.clock.minute, w.clock.second, w.clock.ns, time.UTC)
	at, err := w.zone.instant(wall, o.Zone)
	return Time{Time: at.UTC(), Zoned: named}, err
}

var (
	clockPattern = regexp.MustCompile(`(?:^|[ ,]|\dt)(?:(am|pm|midday|night)\b)? ?(\d{1,2})(?::(\d{2})(?::(\d{2})(?:[.,](\d{1,9}))?)?)?(?: ?((?:am|pm|uhr|hrs|h)\b|o'clock|a\.m\.|p\.m\.))?`)
	shortClock   = regexp.MustCompile(`^(\d{8})t(\d{2})(\d{2})(\d{2})?`)
	logClock     = regexp.MustCompile(`^(\d{1,2}/\pL{3}/\d{4}):`)                        // of web servers
	dottedClock  = regexp.MustCompile(`(\d{4},?|\d[-/.]\d+) (\d{1,2})\.(\d{2})( uhr)?$`) // after a complete date
	frenchClock  = regexp.MustCompile(`\b(\d{1,2}) ?h ?(\d{2})\b`)
	noon         = regexp.MustCompile(`\b(?:12 ?)?noon\b|\bmidday$`)
	midnight     = regexp.MustCompile(`\bmidnight\b|\bnight$`)
	connected    = regexp.MustCompile(`(?:[ ,]+(?:at|um|à|on|@|-))+$`) // date and time
)

// normalize converts a text to lower case, digits and spaces to ASCII, and times of
// day to the form with colons.
func normalize(text string) string {
	text = strings.ToLower(text)
	for i := range len(text) {
		if text[i] >= 0x80 {
			text = normalizeWide(text)
			break
		}
	}
	text = strings.Join(strings.Fields(text), " ")
	if at := shortClock.FindStringSubmatch(text); at != nil {
		return at[1] + " " + at[2] + ":" + at[3] + ":" + (at[4] + "00")[:2] + text[len(at[0]):]
	}
	text = logClock.ReplaceAllString(text, "$1 ")
	text = dottedClock.ReplaceAllString(text, "$1 $2:$3")
	text = frenchClock.ReplaceAllString(text, "$1:$2")
	return noon.ReplaceAllString(strings.Trim(text, `"' `), "12:00")
}

// read splits a normalized text into its parts.
func read(text string) (w written, err error) {
	if midnight.MatchString(text) {
		return w, errMidnight
	}
	if strings.Contains(text, unclearTwelve) {
		return w, errTwelve
	}
	if strings.Contains(text, easternSeveral) {
		return w, errSeveral
	}
	text, w.days = cutWeekday(text)
	from, to := len(text), len(text)
	if at := findClock(text); at != nil {
		if w.clock, err = readClock(text, at); err != nil {
			return w, err
		}
		from, to = at[0], at[1]
		if strings.HasSuffix(text[:at[4]], "t") { // the match begins with the last digit of the date
			from++
		}
	}
	before, after := strings.TrimSpace(text[:from]), strings.TrimSpace(text[to:])
	if w.clock.given {
		if before == "" { // the time comes first
			before, after = strings.TrimLeft(after, ", "), ""
		} else if after, err = w.trailingYear(&before, after); err != nil {
			return w, err
		}
		before = connected.ReplaceAllString(before, "")
		if w.zone, err = readZone(after, w.clock.precise); err != nil {
			return w, err
		}
	} else if before, w.zone, err = zoneBehindDay(before); err != nil {
		return w, err
	}
	w.date, err = readDate(before)
	return w, err
}

// findClock returns the position of the time of day like FindStringSubmatchIndex.
// It has a colon, or a word such as pm.
func findClock(text string) []int {
	for _, at := range clockPattern.FindAllStringSubmatchIndex(text, -1) {
		if at[6] >= 0 || at[2] >= 0 || at[12] >= 0 {
			return at
		}
	}
	return nil
}

func readClock(text string, at []int) (c clock, err error) {
	part := func(i int) string {
		if at[2*i] < 0 {
			return ""
		}
		return text[at[2*i]:at[2*i+1]]
	}
	number := func(i int) int {
		n, _ := strconv.Atoi(part(i)) // digits, or nothing
		return n
	}
	c = clock{given: true, hour: number(2), minute: number(3), second: number(4)}
	c.precise = part(4) != "" || strings.HasSuffix(text[:at[4]], "t")
	if fraction := part(5); fraction != "" {
		c.ns, _ = strconv.Atoi((fraction + "00000000")[:9]) // digits
	}
	if part(1) == "night" && c.hour == 12 && c.minute > 0 {
		return c, errNight
	}
	if c.hour, err = hourOf(c.hour, part(1)+strings.ReplaceAll(part(6), ".", "")); err != nil {
		return c, err
	}
	if c.minute > 59 || c.second > 60 || c.hour > 24 || c.hour == 24 && c.minute+c.second+c.ns > 0 {
		return c, errNoTimeOfDay
	}
	return c, nil
}

// hourOf converts an hour with a part of the day to the 24-hour clock.
func hourOf(hour int, part string) (int, error) {
	switch {
	case part == "am" && hour > 12:
		return 0, errNoTimeOfDay
	case part == "am" && hour == 12:
		return 0, nil
	case part == "night" && hour < 5:
		return 0, errNight
	case part == "night" && hour == 12:
		return 24, nil
	case part == "midday" && hour > 9:
		return hour, nil
	case (part == "pm" || part == "night" || part == "midday") && hour < 12:
		return hour + 12, nil
	}
	return hour, nil
}

var yearBehind = regexp.MustCompile(`^(.*?) ?\b(\d{4})$`)

// trailingYear moves a year after the time to the date, as in "Mon May 31
// 18:00:00 CST 2027", and returns the rest.
func (w written) trailingYear(date *string, after string) (string, error) {
	parts := yearBehind.FindStringSubmatch(after)
	if parts == nil || strings.HasSuffix(parts[1], "+") || strings.HasSuffix(parts[1], "-") || strings.ContainsAny(*date, "-/.") || hasYear.MatchString(*date) {
		return after, nil
	}
	*date += " " + parts[2]
	return parts[1], nil
}

var hasYear = regexp.MustCompile(`\b\d{4}\b`)
