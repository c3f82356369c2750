package link

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The limits of routes and splits. Together they keep a record below MaxRecord.
const (
	MaxRoutes       = 24
	MaxSplit        = 16
	MaxWeight       = 10_000
	MaxExtraURLs    = 16 << 10 // bytes of all URLs except destination and fallback
	maxRecordRoutes = MaxRoutes + MaxEntries
	maxCountries    = 48 // of one route
	maxLanguages    = 8  // of one route
	maxLanguage     = 35 // bytes
	maxZone         = 64 // bytes
	minutesOfDay    = 24 * 60
	everyWeekday    = 1<<7 - 1
	weekdayNotKnown = -1
)

// Route sends visits that meet its conditions to another URL.
type Route struct {
	When When   `json:"when" doc:"Conditions, all of which must be met."`
	To   string `json:"to" doc:"Where these visits go: a URL in the same form as the destination."`
}

// When holds the conditions of a route. A condition with several values is met
// if one of them matches.
type When struct {
	Platforms []string   `json:"platforms,omitempty" doc:"Ids of platforms; the visit must come from one of them. Crawlers' ids are not allowed."`
	OS        []string   `json:"os,omitempty" doc:"Ids of operating systems, such as ios and harmonyos."`
	Devices   []string   `json:"devices,omitempty" doc:"Device types: mobile, tablet, desktop."`
	Countries []string   `json:"countries,omitempty" doc:"Two-letter country codes (ISO 3166-1); ZZ = unknown."`
	Languages []string   `json:"languages,omitempty" doc:"Language tags; the visitor's preferred language must begin with one of them: zh also matches zh-CN."`
	Weekdays  []string   `json:"weekdays,omitempty" doc:"Days of the week: mon, tue, wed, thu, fri, sat, sun."`
	Hours     string     `json:"hours,omitempty" doc:"Time of day, such as 09:00-18:00, not including the end; 22:00-06:00 goes past midnight and belongs to the day it begins on."`
	Zone      string     `json:"zone,omitempty" doc:"Time zone of weekdays and hours, such as Asia/Shanghai; default: the domain's."`
	From      *time.Time `json:"from,omitempty" doc:"Not before this time."`
	Until     *time.Time `json:"until,omitempty" doc:"Only before this time."`
	Visit     string     `json:"visit,omitempty" doc:"Numbers of the link's visits, counted across the whole fleet: 1-100 for the first hundred, 101- for all that follow, or 7. HEAD requests, crawlers, previews and prefetches are not numbered. While an edge cannot tell a visit's number, the condition is not met."`
}

// Split distributes the visits that no route takes.
type Split struct {
	Targets []Share `json:"targets,omitempty" doc:"Where visits go: 2 to 16."`
	Sticky  string  `json:"sticky,omitempty" doc:"How a visitor keeps getting the same target: hash (default: by address and user agent, best effort) or cookie."`
}

// Share is one target of a split.
type Share struct {
	URL    string `json:"url" doc:"A URL in the same form as the destination."`
	Weight int    `json:"weight" doc:"The target's share of visits, relative to the sum of all weights: 0 to 10,000."`
}

// The values of Split.Sticky, indexed by their numbers in a record.
var stickyNames = []string{"hash", "cookie"}

var weekdayNames = []string{"mon", "tue", "wed", "thu", "fri", "sat", "sun"}

// normalizeTargets normalizes routes and split.
func (l *Link) normalizeTargets(p *Problems, policy DestinationPolicy) {
	if len(l.Routes) > MaxRoutes {
		p.add("routes", "", fmt.Sprintf("has %d entries", len(l.Routes)), fmt.Sprintf("use at most %d", MaxRoutes))
		return
	}
	routes := make([]Route, 0, len(l.Routes))
	for i, route := range l.Routes {
		routes = append(routes, route.normalize(p, fmt.Sprintf("routes[%d]", i), policy))
	}
	l.Routes = routes
	if l.Split != nil {
		split := l.Split.normalize(p, policy)
		l.Split = &split
	}
}

func (route Route) normalize(p *Problems, field string, policy DestinationPolicy) Route {
	before := len(*p)
	w, in := &route.When, field+".when."
	set := func(name string, ids []string) []string {
		return nilIfEmpty(cleanList(p, in+name, ids, MaxPlatforms, func(field, id string) string { return cleanPlatform(p, field, id) }))
	}
	w.Platforms, w.OS, w.Devices = set("platforms", w.Platforms), set("os", w.OS), set("devices", w.Devices)
	w.Countries = nilIfEmpty(cleanList(p, in+"countries", w.Countries, maxCountries, func(field, code string) string { return cleanCountry(p, field, code) }))
	w.Languages = nilIfEmpty(cleanList(p, in+"languages", w.Languages, maxLanguages, func(field, tag string) string { return cleanLanguage(p, field, tag) }))
	w.Languages = withVariants(w.Languages)
	w.normalizeClock(p, in)
	w.From = cleanTime(p, in+"from", w.From, "specify a time, or leave it out")
	w.Until = cleanTime(p, in+"until", w.Until, "specify a time, or leave it out")
	if w.From != nil && w.Until != nil && !w.From.Before(*w.Until) {
		p.add(in+"until", w.Until.Format(time.RFC3339), "is not after from, so the route would never be taken", "specify a later one")
	}
	w.normalizeVisit(p, in)
	if len(*p) == before && w.isEmpty() {
		p.add(field+".when", "", "has no condition, so every visit would take the route",
			"add one, or make the route's URL the link's own destination")
	}
	if strings.TrimSpace(route.To) == "" {
		p.add(field+".to", "", "is missing", "specify the URL that these visits go to")
		return route
	}
	route.To = cleanURL(p, field+".to", route.To, policy)
	return route
}

func (w *When) isEmpty() bool {
	return len(w.Platforms)+len(w.OS)+len(w.Devices)+len(w.Countries)+len(w.Languages)+len(w.Weekdays) == 0 &&
		w.Hours == "" && w.From == nil && w.Until == nil && w.Visit == ""
}

func nilIfEmpty(list []string) []string {
	if len(list) == 0 {
		return nil
	}
	return list
}

func cleanCountry(p *Problems, field, code string) string {
	code = strings.ToUpper(strings.TrimSpace(code))
	if len(code) != 2 || !strings.Contains(countries, " "+code+" ") {
		hint := "use a two-letter ISO 3166-1 code, such as CN or DE"
		if meant := meantCountries[code]; meant != "" {
			hint = meant
		}
		p.add(field, code, "is not a country code", hint)
	}
	return code
}

// cleanLanguage checks the form of a language tag (RFC 5646): subtags of 1 to 8
// letters and digits, the first of 2 or 3 letters.
func cleanLanguage(p *Problems, field, tag string) string {
	tag = lowerASCII(strings.TrimSpace(tag))
	if !validLanguage(tag) {
		p.add(field, tag, "is not a language tag", "use one like zh, zh-CN or en")
	}
	if meant := meantLanguages[tag]; meant != "" {
		p.add(field, tag, "is a country's code, not a language's", meant)
	}
	return tag
}

func validLanguage(tag string) bool {
	if len(tag) > maxLanguage {
		return false
	}
	first := true
	for part := range strings.SplitSeq(tag, "-") {
		if len(part) < 1 || len(part) > 8 || first && (len(part) < 2 || len(part) > 3) {
			return false
		}
		for i := range len(part) {
			if c := part[i]; (c < 'a' || c > 'z') && (first || c < '0' || c > '9') {
				return false
			}
		}
		first = false
	}
	return true
}

// normalizeClock normalizes weekdays, hours and their zone.
func (w *When) normalizeClock(p *Problems, in string) {
	if len(w.Weekdays) > len(weekdayNames) {
		p.add(in+"weekdays", "", fmt.Sprintf("has %d entries", len(w.Weekdays)), "list each day once")
		return
	}
	var days []string
	for i, name := range w.Weekdays {
		day := weekdayNumber(name)
		if day == weekdayNotKnown {
			p.add(fmt.Sprintf("%sweekdays[%d]", in, i), name, "is not a day of the week", "use "+orList(weekdayNames))
			return
		}
		if !slices.Contains(days, weekdayNames[day]) {
			days = append(days, weekdayNames[day])
		}
	}
	slices.SortFunc(days, func(a, b string) int { return weekdayNumber(a) - weekdayNumber(b) })
	w.Weekdays = days
	if w.Hours = strings.TrimSpace(w.Hours); w.Hours != "" {
		from, to, ok := parseHours(w.Hours)
		if !ok {
			p.add(in+"hours", w.Hours, "is not a time range", "write it like 09:00-18:00; 24:00 is the end of the day")
			return
		}
		w.Hours = fmt.Sprintf("%02d:%02d-%02d:%02d", from/60, from%60, to/60, to%60)
	}
	w.Zone = strings.TrimSpace(w.Zone)
	if w.Zone == "" {
		return
	}
	if len(w.Weekdays) == 0 && w.Hours == "" {
		p.add(in+"zone", w.Zone, "needs weekdays or hours", "use one of them, or leave the zone out")
		return
	}
	if _, err := loadZone(w.Zone); err != nil {
		p.add(in+"zone", w.Zone, "is not an IANA time zone", "use one like Asia/Shanghai or UTC")
	}
}

// weekdayNumber parses a day, by its first three letters or in full: 0 is
// Monday.
func weekdayNumber(name string) int {
	name = lowerASCII(strings.TrimSpace(name))
	for i, full := range []string{"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"} {
		if name == full || name == full[:3] {
			return i
		}
	}
	return weekdayNotKnown
}

// parseHours parses a span of the day and returns it in minutes; it also
// accepts "9-18".
func parseHours(s string) (from, to int, ok bool) {
	left, right, found := strings.Cut(Narrow(s), "-")
	from, ok1 := parseClock(left)
	to, ok2 := parseClock(right)
	return from, to, found && ok1 && ok2 && from != to && from < minutesOfDay
}

func parseClock(s string) (minutes int, ok bool) {
	left, right, found := strings.Cut(strings.TrimSpace(s), ":")
	hour, err1 := strconv.ParseUint(left, 10, 8)
	minute := uint64(0)
	var err2 error
	if found {
		if len(right) != 2 {
			return 0, false
		}
		minute, err2 = strconv.ParseUint(right, 10, 8)
	}
	minutes = int(hour*60 + minute)
	return minutes, err1 == nil && err2 == nil && len(left) <= 2 && minute < 60 && minutes <= minutesOfDay
}

func (s Split) normalize(p *Problems, policy DestinationPolicy) Split {
	s.Sticky = oneOf(p, "split.sticky", s.Sticky, stickyNames)
	if len(s.Targets) < 2 || len(s.Targets) > MaxSplit {
		p.add("split.targets", "", fmt.Sprintf("has %d entries", len(s.Targets)),
			fmt.Sprintf("use 2 to %d, or null for no split; the link's own destination is included only if it is listed too", MaxSplit))
		return s
	}
	targets, sum := make([]Share, 0, len(s.Targets)), 0
	for i, t := range s.Targets {
		field := fmt.Sprintf("split.targets[%d].", i)
		if t.Weight < 0 || t.Weight > MaxWeight {
			p.add(field+"weight", strconv.Itoa(t.Weight), "is not a weight", fmt.Sprintf("use 0 to %d", MaxWeight))
			return s
		}
		if strings.TrimSpace(t.URL) == "" {
			p.add(field+"url", "", "is missing", "specify the URL that this share goes to")
		}
		t.URL = cleanURL(p, field+"url", t.URL, policy)
		sum += t.Weight
		targets = append(targets, t)
	}
	if sum == 0 {
		p.add("split.targets", "", "has weights that sum to zero, so no visit would go anywhere", "give one target a weight of at least 1")
	}
	s.Targets = targets
	return s
}

// checkTotalURLs checks that all URLs together fit into a record.
func (l *Link) checkTotalURLs(p *Problems) {
	sum := len(l.Refused) + len(l.DeepLinks.IOS)
	if a := l.DeepLinks.Android; a != nil {
		sum += len(a.URL) + len(a.Fallback)
	}
	if l.Preview != nil {
		sum += len(l.Preview.Image)
	}
	for i := range l.Routes {
		sum += len(l.Routes[i].To)
	}
	for _, e := range l.Week.entries() {
		sum += len(e.URL)
	}
	for _, b := range l.buttons() {
		sum += len(b.URL)
	}
	if l.Split != nil {
		for i := range l.Split.Targets {
			sum += len(l.Split.Targets[i].URL)
		}
	}
	if sum > MaxExtraURLs {
		p.add("routes", "", fmt.Sprintf("and the link's other URLs besides url and fallback_url are %d bytes long in total", sum),
			fmt.Sprintf("use at most %d for all of them together", MaxExtraURLs))
	}
}

func itoa(n int) string { return strconv.Itoa(n) }
