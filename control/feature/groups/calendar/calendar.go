// Package calendar writes a link's week as an iCalendar file (RFC 5545), for the calendars of the
// staff who post it. It must know nothing of HTTP or of how links are stored.
package calendar

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

const (
	localTime = "20060102T150405"
	lineBytes = 75 // maximum length of a line, in bytes; continuation lines begin with a space
	// zoneYears is for how many years the transitions of a time zone are written.
	zoneYears = 5
)

// Write returns the week of a link from now on, in the time zone of its domain. Entries for
// weekdays recur, except on days when an entry with a date replaces them.
func Write(l *link.Link, shortURL string, zone *time.Location, now time.Time) []byte {
	w := &writer{}
	now = now.In(zone)
	w.lines("BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Suodi//Week//EN", "CALSCALE:GREGORIAN", "METHOD:PUBLISH")
	w.text("X-WR-CALNAME", title(l))
	w.zone(zone, now)
	for i := range l.Week.Entries {
		begins, ends, ok := l.Week.Next(i, now)
		if !ok {
			continue
		}
		e := &l.Week.Entries[i]
		w.lines("BEGIN:VEVENT")
		w.text("UID", fmt.Sprintf("%s-%08x@%s", l.ID, crc32.ChecksumIEEE([]byte(strings.Join(e.Days, ",")+e.Date+e.Hours+e.Title)), l.Domain))
		w.lines("DTSTAMP:" + l.UpdatedAt.UTC().Format(localTime) + "Z")
		if e.Date != "" {
			w.time("DTSTART", begins)
			w.time("DTEND", ends)
		} else {
			// The hours of the entry, although a clock change may skip them this time: others recur from here.
			day := link.DayOf(begins)
			from, to := e.Span()
			if to < from {
				to += 24 * 60
			}
			w.minute("DTSTART", day, from, zone)
			w.minute("DTEND", day, to, zone)
			w.lines("RRULE:FREQ=WEEKLY;BYDAY=" + byDay(e.Days))
			for _, day := range replaced(l.Week, i, now) {
				w.minute("EXDATE", day, from, zone)
			}
		}
		w.text("SUMMARY", e.Title)
		w.text("DESCRIPTION", e.Post(shortURL))
		w.lines("URL:"+shortURL, "END:VEVENT")
	}
	w.lines("END:VCALENDAR")
	return []byte(w.b.String())
}

func title(l *link.Link) string {
	if l.Title != "" {
		return l.Title
	}
	return string(l.Slug)
}

// byDay formats days as in MO,TU.
func byDay(days []string) string {
	short := make([]string, len(days))
	for i, day := range days {
		short[i] = strings.ToUpper(day[:2])
	}
	return strings.Join(short, ",")
}

// replaced returns the future days on which entries with a date replace an entry for weekdays.
func replaced(week *link.Week, entry int, now time.Time) (days []int64) {
	for i := range week.Entries {
		day, dated := week.Entries[i].Day()
		if dated && day >= link.DayOf(now) && week.Entries[entry].IsOn(day) && !slices.Contains(week.On(day), entry) && !slices.Contains(days, day) {
			days = append(days, day)
		}
	}
	return days
}

type writer struct{ b strings.Builder }

// lines writes lines, each folded where it is too long.
func (w *writer) lines(lines ...string) {
	for _, line := range lines {
		for room := lineBytes; len(line) > room; room = lineBytes - 1 {
			end := room
			for !utf8.RuneStart(line[end]) {
				end--
			}
			w.b.WriteString(line[:end] + "\r\n ")
			line = line[end:]
		}
		w.b.WriteString(line + "\r\n")
	}
}

var escaped = strings.NewReplacer(`\`, `\\`, ";", `\;`, ",", `\,`, "\n", `\n`)

func (w *writer) text(name, text string) { w.lines(name + ":" + escaped.Replace(text)) }

// minute writes a minute of a day, counted from 1970-01-01, by the clocks of a zone.
func (w *writer) minute(name string, day int64, minute int, zone *time.Location) {
	at := time.Date(1970, 1, 1+int(day), 0, minute, 0, 0, time.UTC).Format(localTime)
	if zone == time.UTC {
		w.lines(name + ":" + at + "Z")
		return
	}
	w.lines(name + ";TZID=" + zone.String() + ":" + at)
}

func (w *writer) time(name string, at time.Time) {
	if at.Location() == time.UTC {
		w.lines(name + ":" + at.Format(localTime) + "Z")
		return
	}
	w.lines(name + ";TZID=" + at.Location().String() + ":" + at.Format(localTime))
}

// zone writes the transitions of a time zone: some calendars do not know zones by name.
func (w *writer) zone(zone *time.Location, now time.Time) {
	if zone == time.UTC {
		return
	}
	w.lines("BEGIN:VTIMEZONE", "TZID:"+zone.String())
	for at, last := now, now.AddDate(zoneYears, 0, 0); ; {
		begins, ends := at.ZoneBounds()
		name, offset := at.Zone()
		kind, before := "STANDARD", offset
		if at.IsDST() {
			kind = "DAYLIGHT"
		}
		local := "19700101T000000"
		if !begins.IsZero() {
			_, before = begins.Add(-time.Second).Zone()
			local = begins.UTC().Add(time.Duration(before) * time.Second).Format(localTime) // in local time before the transition
		}
		w.lines("BEGIN:"+kind, "DTSTART:"+local, "TZOFFSETFROM:"+shift(before), "TZOFFSETTO:"+shift(offset))
		w.text("TZNAME", name)
		w.lines("END:" + kind)
		if ends.IsZero() || ends.After(last) {
			break
		}
		at = ends
	}
	w.lines("END:VTIMEZONE")
}

// shift formats an offset from UTC in seconds, as in +0800.
func shift(seconds int) string {
	sign := '+'
	if seconds < 0 {
		sign, seconds = '-', -seconds
	}
	return fmt.Sprintf("%c%02d%02d", sign, seconds/3600, seconds/60%60)
}
