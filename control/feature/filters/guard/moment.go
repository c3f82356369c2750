package guard

import (
	"regexp"
	"slices"
	"strconv"
	"time"
)

const (
	day = 24 * time.Hour
	// step is how far apart the moments of the next days are. Some time zones are half an hour off.
	step = 30 * time.Minute
	// maxDates is how many of the times that rules name are looked at, the nearest first.
	maxDates = 32
)

// laterTimes returns those at which rules may decide differently, in order: each minute of the next hour, each
// half hour of eight days, each day of a year, ten years on, and the times that stand in some texts. For rules about
// minutes, it adds each minute of a day and every fifth of a week.
func laterTimes(now time.Time, texts [][]byte, byMinute bool) []time.Time {
	all := slices.Concat(
		every(time.Minute, now.Truncate(time.Minute), time.Hour),
		every(step, now.Truncate(step), 8*day),
		every(day, now.Truncate(day).Add(12*time.Hour), 366*day),
		[]time.Time{now.Truncate(day).AddDate(10, 0, 0)},
	)
	if byMinute {
		all = slices.Concat(
			all,
			every(time.Minute, now.Truncate(time.Minute), day),
			every(5*time.Minute, now.Truncate(step), 7*day),
		)
	}
	for _, named := range datesIn(texts, now) {
		all = append(all, named, named.Add(time.Second))
		if named.Equal(named.Truncate(day)) { // A day begins up to 14 hours earlier, and the next may be meant.
			all = append(all, every(step, named.Add(-14*time.Hour), 3*day)...)
		}
	}
	all = slices.DeleteFunc(all, func(moment time.Time) bool { return !moment.After(now) })
	slices.SortFunc(all, time.Time.Compare)
	return slices.CompactFunc(all, time.Time.Equal)
}

func every(interval time.Duration, from time.Time, span time.Duration) (all []time.Time) {
	for passed := time.Duration(0); passed <= span; passed += interval {
		all = append(all, from.Add(passed))
	}
	return all
}

// writtenTime matches times as rules write them: RFC 3339, a date with or without dashes, and Unix seconds.
var writtenTime = regexp.MustCompile(`\d{4}-\d\d-\d\d(?:T\d\d:\d\d:\d\d(?:Z|[+-]\d\d:\d\d))?|\b\d{10}\b|\b\d{8}\b`)

// datesIn returns the times in some texts that are not long past.
func datesIn(texts [][]byte, now time.Time) (dates []time.Time) {
	for _, text := range texts {
		for _, written := range writtenTime.FindAll(text, -1) {
			if date, isTime := parseTime(string(written)); isTime && date.After(now.Add(-2*day)) {
				dates = append(dates, date)
			}
		}
	}
	slices.SortFunc(dates, time.Time.Compare)
	dates = slices.CompactFunc(dates, time.Time.Equal)
	return dates[:min(len(dates), maxDates)]
}

func parseTime(written string) (time.Time, bool) {
	for _, layout := range []string{time.RFC3339, time.DateOnly, "20060102"} {
		if date, err := time.Parse(layout, written); err == nil {
			return date, true
		}
	}
	seconds, err := strconv.ParseInt(written, 10, 64)
	return time.Unix(seconds, 0), err == nil
}
