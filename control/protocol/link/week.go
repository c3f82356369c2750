package link

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
)

// The limits of a link's week.
const (
	MaxEntries   = 40
	maxEntryText = 500 // characters: chat bots accept 2,048 bytes
	secondsOfDay = 24 * 60 * 60
	// lookaheadDays is how far ahead Next searches: dates may replace weekdays for weeks.
	lookaheadDays = 8 * 7
	// LinkHere is the placeholder for the short link in the text of an entry.
	LinkHere = "{link}"
)

// Week is a weekly programme behind one link, which leads to another URL depending on
// day and time. Edges get its entries as routes, after those of the link.
type Week struct {
	Entries []Entry `json:"entries" maxItems:"40" doc:"The programme, in the time zone of the link's domain. A date takes precedence over weekdays, and hours over whole days; if two entries overlap, the one that begins later wins. Between entries, the link leads to its url."`
}

// Entry is one item of a week's programme.
type Entry struct {
	Days  []string `json:"days,omitempty" doc:"Days of the week: mon, tue, wed, thu, fri, sat, sun."`
	Date  string   `json:"date,omitempty" doc:"A single day instead, such as 2027-12-24."`
	Hours string   `json:"hours,omitempty" doc:"Time of day, such as 20:00-22:00, not including the end; 22:00-02:00 goes past midnight and belongs to the day it begins on. Default: all day."`
	Title string   `json:"title" doc:"Title, at most 60 characters."`
	URL   string   `json:"url,omitempty" doc:"Destination during these hours: a URL in the same format as the link's own, or another of your short links, such as a live code. If it is empty, the entry is just a post and does not change the destination."`
	Text  string   `json:"text,omitempty" doc:"Text that staff post, at most 500 characters. {link} is replaced by the short link; if the entry has a URL but no {link}, the short link is appended."`

	Picture string `json:"picture,omitempty" doc:"SHA-256 of your own picture for the text: PUT /v1/weeks/{domain}/{slug}/entries/{entry}/picture stores one and sets this."`
}

// entries returns the entries of a week that may be nil.
func (w *Week) entries() []Entry {
	if w == nil {
		return nil
	}
	return w.Entries
}

// Day returns the date of the entry in days since 1970-01-01; ok is false for entries
// with weekdays.
func (e *Entry) Day() (day int64, ok bool) {
	at, err := time.Parse(time.DateOnly, e.Date)
	return at.Unix() / secondsOfDay, err == nil
}

// Span returns the minutes of the day at which the entry begins and ends. If it ends before
// it begins, it goes past midnight.
func (e *Entry) Span() (from, to int) {
	if from, to, ok := parseHours(e.Hours); ok {
		return from, cmp.Or(to, minutesOfDay)
	}
	return 0, minutesOfDay
}

// IsOn reports whether the entry is for a day, given as days since 1970-01-01.
func (e *Entry) IsOn(day int64) bool {
	if date, ok := e.Day(); ok {
		return date == day
	}
	return slices.Contains(e.Days, weekdayNames[weekdayOf(int(day))])
}

// Post returns the text that staff post. The short link is in it, unless the entry leads nowhere.
func (e *Entry) Post(shortURL string) string {
	text := cmp.Or(e.Text, e.Title)
	if e.URL != "" && !strings.Contains(text, LinkHere) {
		text += "\n" + LinkHere
	}
	return strings.ReplaceAll(text, LinkHere, shortURL)
}

// Identity returns the entry with only the fields that identify it, in normalized form: title, days,
// date and hours.
func (e Entry) Identity() Entry {
	is := Entry{Title: e.Title, Days: e.Days, Date: e.Date, Hours: e.Hours}
	is.normalize(&Problems{}, "", DestinationPolicy{paths: true})
	return is
}

// normalizeWeek normalizes the link's week.
func (l *Link) normalizeWeek(p *Problems, policy DestinationPolicy) {
	if l.Week == nil {
		return
	}
	if l.Live != nil || l.Slug.IsPrefix() {
		p.add("week", "", "cannot be combined with a live code or a slug that ends in /*", "use a separate link for the week")
	}
	if n := len(l.Week.Entries); n > MaxEntries {
		p.add("week.entries", "", fmt.Sprintf("has %d entries", n), fmt.Sprintf("use at most %d, and remove past dates", MaxEntries))
		return
	}
	entries := make([]Entry, 0, len(l.Week.Entries))
	for i, e := range l.Week.Entries {
		field := "week.entries[" + itoa(i) + "]"
		e.normalize(p, field, DestinationPolicy{Schemes: policy.Schemes, paths: true}) // others of our links are fine
		if l.isAt(e.URL, policy) {
			p.add(field+".url", e.URL, "is the address of the link itself", "specify the URL that visitors should reach, or leave it out")
		}
		for _, other := range entries {
			if e.Date == other.Date && e.sameHours(&other) && (e.Date != "" || slices.ContainsFunc(e.Days, func(day string) bool { return slices.Contains(other.Days, day) })) {
				p.add(field, e.Title, "is at the same time as "+other.Title, "give one of them different hours or a different day")
			}
		}
		entries = append(entries, e)
	}
	l.Week = &Week{Entries: entries}
}

// isAt reports whether a URL is one of the link's own addresses.
func (l *Link) isAt(address string, policy DestinationPolicy) bool {
	u, err := url.Parse(address)
	if err != nil || policy.OwnDomains == nil || Domain(u.Hostname()) != l.Domain || !policy.OwnDomains(l.Domain, u.Port()) {
		return false
	}
	fold := func(slug string) string { return slug }
	if policy.FoldCase {
		fold = func(slug string) string { return string(Slug(slug).Fold()) }
	}
	slug := fold(strings.Trim(u.Path, "/"))
	return slug == fold(string(l.Slug)) || slices.ContainsFunc(l.Aliases, func(alias string) bool { return slug == fold(alias) })
}

// Routes returns the indexes of the entries that edges get as routes, in their order.
func (w *Week) Routes() []int {
	return slices.DeleteFunc(w.Order(), func(i int) bool { return w.Entries[i].URL == "" })
}

// Order returns the indexes of the entries by precedence: of several entries at the same time
// the link follows the first that leads somewhere.
func (w *Week) Order() []int {
	order := make([]int, len(w.entries()))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return slices.Compare(w.Entries[a].rank(), w.Entries[b].rank()) })
	return order
}

// rank returns the sort key of Order.
func (e *Entry) rank() []int {
	kind := 0
	if e.Date == "" {
		kind += 2
	}
	if e.Hours == "" {
		kind++
	}
	from, to := e.Span()
	return []int{kind, -from, to}
}

// sameHours reports whether two entries have the same time of day.
func (e *Entry) sameHours(other *Entry) bool {
	from, to := e.Span()
	otherFrom, otherTo := other.Span()
	return from == otherFrom && to == otherTo
}

func (e *Entry) normalize(p *Problems, field string, policy DestinationPolicy) {
	e.Title = cleanPeoplesText(p, field+".title", e.Title, limit{maxSlotName, "characters"})
	if e.Title == "" {
		p.add(field+".title", "", "is missing", "add a title, for example Friday sale")
	}
	e.Text = cleanLines(p, field+".text", e.Text, limit{maxEntryText, "characters"})
	if sum, err := hex.DecodeString(e.Picture); err != nil || len(sum) != 0 && len(sum) != sha256.Size {
		p.add(field+".picture", e.Picture, "is not the SHA-256 of a picture", "leave it out, and store the picture with PUT /v1/weeks")
	} else {
		e.Picture = hex.EncodeToString(sum) // in lower case
	}
	when := When{Weekdays: e.Days, Hours: e.Hours}
	before := len(*p)
	when.normalizeClock(p, field+".")
	for _, wrong := range (*p)[before:] { // normalizeClock uses the field names of routes
		wrong.Field = strings.Replace(wrong.Field, ".weekdays", ".days", 1)
	}
	e.Days, e.Hours, e.Date = when.Weekdays, when.Hours, Narrow(strings.TrimSpace(e.Date))
	if e.Hours == "00:00-24:00" {
		e.Hours = ""
	}
	switch day, ok := e.Day(); {
	case e.Date != "" && (!ok || day <= 0 || len(e.Date) != len(time.DateOnly)):
		p.add(field+".date", e.Date, "is not a date", "write it like 2027-12-24")
	case e.Date != "" && len(e.Days) > 0:
		p.add(field+".date", e.Date, "cannot be combined with days of the week", "use one of the two")
	case e.Date == "" && len(e.Days) == 0 && len(*p) == before:
		p.add(field+".days", "", "are missing", "specify days of the week or a date")
	}
	e.URL = cleanURL(p, field+".url", e.URL, policy)
}

// route compiles the entry to a route.
func (e *Entry) route() RouteFields {
	from, to := e.Span()
	f := RouteFields{FromMinute: uint16(from), ToMinute: uint16(to), To: e.URL}
	if day, ok := e.Day(); ok {
		f.Day = uint32(day)
		return f
	}
	for _, day := range e.Days {
		f.Weekdays |= 1 << weekdayNumber(day)
	}
	return f
}

// On returns the indexes of the entries on a day, counted from 1970-01-01, by start time. It
// leaves out those that others with precedence cover completely on that day. Entries that lead
// nowhere only replace those with the same hours.
func (w *Week) On(day int64) (entries []int) {
	var taken [2 * minutesOfDay]bool // a span may go past midnight
	for _, i := range w.Order() {
		e := &w.Entries[i]
		if !e.IsOn(day) {
			continue
		}
		from, to := e.Span()
		if to < from {
			to += minutesOfDay
		}
		if slices.Contains(taken[from:min(to, minutesOfDay)], false) && !slices.ContainsFunc(entries, func(other int) bool { return w.Entries[other].sameHours(e) }) {
			entries = append(entries, i)
		}
		for minute := from; minute < to && e.URL != ""; minute++ {
			taken[minute] = true
		}
	}
	slices.SortStableFunc(entries, func(a, b int) int {
		from, _ := w.Entries[a].Span()
		other, _ := w.Entries[b].Span()
		return from - other
	})
	return entries
}

// Next returns the current or next occurrence of an entry, in the zone of now; ok is false
// if it is over or does not occur again.
func (w *Week) Next(entry int, now time.Time) (begins, ends time.Time, ok bool) {
	e := &w.Entries[entry]
	today := DayOf(now)
	first, last := today-1, today+lookaheadDays // an entry that began yesterday may go past midnight
	if date, dated := e.Day(); dated {
		first, last = max(first, date), date
	}
	for day := first; day <= last; day++ {
		from, to := e.Span()
		if to < from {
			to += minutesOfDay
		}
		begins, ends = atMinute(day, from, now.Location()), atMinute(day, to, now.Location())
		if ends.After(now) && ends.After(begins) && slices.Contains(w.On(day), entry) {
			return begins, ends, true
		}
	}
	return time.Time{}, time.Time{}, false
}

// DayOf returns the day of a time in its own zone, counted from 1970-01-01.
func DayOf(at time.Time) int64 {
	_, offset := at.Zone()
	return (at.Unix() + int64(offset)) / secondsOfDay
}

// atMinute returns the time of a minute of a day in a zone, or the next existing one if a clock
// change skips it.
func atMinute(day int64, minute int, zone *time.Location) time.Time {
	at := time.Date(1970, 1, 1+int(day), minute/60, minute%60, 0, 0, zone)
	if hour, m, _ := at.Clock(); hour*60+m != minute%minutesOfDay {
		_, at = at.Add(-3 * time.Hour).ZoneBounds()
	}
	return at.In(zone)
}
