package link

import (
	"bytes"
	"encoding/binary"
)

// Routes reads a link's compiled routes in place.
type Routes struct {
	body    []byte
	counted uint64 // number of the last visit that needs a number of its own
}

// HasTargets reports whether the link has routes or a split.
func (r Record) HasTargets() bool { return r[offFlags]&flagTargets != 0 }

// Routes returns the link's routes.
func (r Record) Routes() Routes {
	if !r.HasTargets() {
		return Routes{}
	}
	body := r.section(sectionRoutes)
	if len(body) == 0 || Needs(body[1])&NeedNumber == 0 {
		return Routes{body: body}
	}
	last := len(body) - countedSize
	return Routes{body[:last], binary.LittleEndian.Uint64(body[last:])}
}

// Len returns how many routes there are.
func (s Routes) Len() int {
	if len(s.body) == 0 {
		return 0
	}
	return int(s.body[0])
}

// Needs returns the facts that the routes need besides the platforms.
func (s Routes) Needs() Needs {
	if len(s.body) == 0 {
		return 0
	}
	return Needs(s.body[1])
}

// Match returns the index and URL of the first route that a visit matches, -1 for
// none. It allocates only as documented for Zones. It caches the local time in
// facts.
func (s Routes) Match(facts *Facts) (index int, target []byte) {
	if len(s.body) == 0 {
		return -1, nil
	}
	le := binary.LittleEndian
	for i, rest := 0, s.body[2:]; len(rest) > 0; i++ {
		conditions := routeHead + int(le.Uint16(rest))
		end := conditions + int(le.Uint16(rest[2:]))
		if matchesAll(rest[routeHead:conditions], facts) {
			return i, rest[conditions:end:end]
		}
		rest = rest[end:]
	}
	return -1, nil
}

// matchesAll reports whether a visit meets all conditions of a route.
func matchesAll(conditions []byte, facts *Facts) bool {
	for len(conditions) > 0 {
		end := condHead + int(binary.LittleEndian.Uint16(conditions[1:]))
		if !matchesCondition(conditions[0], conditions[condHead:end], facts) {
			return false
		}
		conditions = conditions[end:]
	}
	return true
}

func matchesCondition(kind byte, body []byte, facts *Facts) bool {
	le := binary.LittleEndian
	switch kind {
	case condPlatforms, condOS, condDevices:
		p := &facts.Platforms
		return le.Uint64(body)&p[0]|le.Uint64(body[8:])&p[1]|le.Uint64(body[16:])&p[2]|le.Uint64(body[24:])&p[3] != 0
	case condCountries:
		for ; len(body) > 0; body = body[2:] {
			if body[0] == facts.Country[0] && body[1] == facts.Country[1] {
				return true
			}
		}
		return false
	case condLanguages:
		for ; len(body) > 0; body = body[1+body[0]:] {
			if matchesLanguage(facts.Language, body[1:1+body[0]]) {
				return true
			}
		}
		return false
	case condClock:
		return matchesClock(body, facts)
	case condVisit:
		return readVisitRange(body).contains(facts.Number)
	case condDay:
		return matchesDay(body, facts)
	default: // condDates: a checked record has no other conditions
		from, until := int64(le.Uint64(body)), int64(le.Uint64(body[8:]))
		return facts.Time >= from && (until == 0 || facts.Time < until)
	}
}

// matchesLanguage reports whether a language tag matches a lower-case language range
// (RFC 4647, basic filtering).
func matchesLanguage(tag, want []byte) bool {
	if len(tag) < len(want) || len(tag) > len(want) && tag[len(want)] != '-' {
		return false
	}
	for i, c := range want {
		t := tag[i]
		if t >= 'A' && t <= 'Z' {
			t += 'a' - 'A'
		}
		if t != c {
			return false
		}
	}
	return true
}

// matchesClock reports whether time of day and weekday match. A span past
// midnight belongs to the day it begins on.
func matchesClock(body []byte, facts *Facts) bool {
	days := body[0]
	from, to := int(binary.LittleEndian.Uint16(body[1:])), int(binary.LittleEndian.Uint16(body[3:]))
	local := facts.localIn(body[5:])
	if !local.known {
		return false
	}
	minute, day := local.minute, weekdayOf(local.day)
	if from < to {
		return days>>day&1 != 0 && minute >= from && minute < to
	}
	if minute >= from {
		return days>>day&1 != 0
	}
	return minute < to && days>>((day+6)%7)&1 != 0
}

// localIn returns the local time in a zone; "" is the domain's.
func (f *Facts) localIn(zone []byte) *localTime {
	if len(zone) == 0 {
		zone = f.Zone
	}
	local := &f.local
	if !local.filled || local.unix != f.Time || !bytes.Equal(local.zone, zone) {
		*local = localTime{zone: zone, unix: f.Time, filled: true}
		local.minute, local.day, local.known = f.Zones.Local(zone, f.Time)
	}
	return local
}

// matchesDay reports whether the time on one day matches, in the domain's zone. A span
// past midnight belongs to the day it begins on.
func matchesDay(body []byte, facts *Facts) bool {
	le := binary.LittleEndian
	on, from, to := int(le.Uint32(body)), int(le.Uint16(body[4:])), int(le.Uint16(body[6:]))
	local := facts.localIn(nil)
	switch {
	case !local.known:
		return false
	case from < to:
		return local.day == on && local.minute >= from && local.minute < to
	}
	return local.day == on && local.minute >= from || local.day == on+1 && local.minute < to
}
