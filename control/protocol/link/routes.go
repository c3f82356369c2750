package link

import (
	"encoding/binary"
	"math"
	"strings"
	"time"
)

// The conditions of a compiled route. Changing these breaks compatibility.
const (
	condPlatforms = 1
	condOS        = 2
	condDevices   = 3
	condCountries = 4
	condLanguages = 5
	condClock     = 6
	condDates     = 7
	condVisit     = 8
	condDay       = 9

	condHead    = 3 // u8 condition, u16 length
	routeHead   = 4 // u16 length of the conditions, u16 length of the URL
	countedSize = 8 // u64 after the last route, with NeedNumber
)

// Needs are the facts that a link's routes need besides the platforms.
type Needs uint8

// The needs. They are part of the record format.
const (
	NeedCountry Needs = 1 << iota
	NeedLanguage
	NeedClock // time, and the zone of the domain
	NeedNumber
)

// Facts are the properties of a visit that routes are matched against. Those
// that a link's routes do not need may be left out.
type Facts struct {
	Platforms Platforms
	Country   [2]byte // in upper case, ZZ = not known
	Language  []byte  // the visitor's first language tag
	Time      int64   // unix seconds
	Zone      []byte  // IANA name of the domain's time zone, nil = UTC
	Zones     *Zones  // needed with NeedClock
	Number    uint64  // of the visit, from 1; 0 = not known: no condition on it is met

	local localTime // cache of localIn
}

// localTime is Time in a zone.
type localTime struct {
	zone        []byte
	unix        int64
	minute, day int
	known       bool // the zone exists
	filled      bool
}

// RouteFields is a route in a record.
type RouteFields struct {
	Platforms, OS, Devices Platforms // empty = any
	Countries              string    // pairs of letters, ascending; "" = any
	Languages              []string  // nil = any
	Weekdays               uint8     // bit 0 Monday … bit 6 Sunday; 0 = no clock condition
	Day                    uint32    // the only one, counted from 1970-01-01; 0 = any. Weekdays are 0 then
	FromMinute, ToMinute   uint16    // of the day
	Zone                   string    // "" = the domain's
	From, Until            int64     // unix seconds, 0 = open
	FirstVisit, LastVisit  uint64    // numbers of visits; 0, 0 = any, 0 alone = open
	To                     string
}

// fields compiles a normalized route.
func (route *Route) fields(set func(ids []string) (Platforms, error)) (f RouteFields, err error) {
	w := &route.When
	for _, s := range []struct {
		to  *Platforms
		ids []string
	}{{&f.Platforms, w.Platforms}, {&f.OS, w.OS}, {&f.Devices, w.Devices}} {
		if *s.to, err = set(s.ids); err != nil {
			return f, err
		}
	}
	f.Countries, f.Languages, f.Zone, f.To = strings.Join(w.Countries, ""), w.Languages, w.Zone, route.To
	for _, day := range w.Weekdays {
		f.Weekdays |= 1 << weekdayNumber(day)
	}
	if f.Weekdays != 0 {
		f.ToMinute = minutesOfDay
	}
	if w.Hours != "" {
		from, to, _ := parseHours(w.Hours)
		f.FromMinute, f.ToMinute = uint16(from), uint16(to)
		if f.Weekdays == 0 {
			f.Weekdays = everyWeekday
		}
	}
	f.From, f.Until = unix(w.From), unix(w.Until)
	if n, ok := parseVisitRange(w.Visit); ok {
		f.FirstVisit, f.LastVisit = n.first, n.last
	}
	return f, nil
}

func unix(t *time.Time) int64 {
	if t == nil {
		return 0
	}
	return t.Unix()
}

// needs returns the facts that the route needs.
func (f *RouteFields) needs() (n Needs) {
	if f.Countries != "" {
		n |= NeedCountry
	}
	if len(f.Languages) > 0 {
		n |= NeedLanguage
	}
	if f.Weekdays != 0 || f.Day != 0 || f.From != 0 || f.Until != 0 {
		n |= NeedClock
	}
	if f.FirstVisit != 0 {
		n |= NeedNumber
	}
	return n
}

func appendRoutes(b []byte, routes []RouteFields) ([]byte, error) {
	if len(routes) == 0 {
		return b, nil
	}
	if len(routes) > maxRecordRoutes {
		return b, malformed("it has too many routes")
	}
	head := len(b)
	b = appendSectionHead(b, sectionRoutes, flagMust, 0)
	var needs Needs
	var counted uint64
	for i := range routes {
		needs |= routes[i].needs()
		counted = max(counted, visitRange{routes[i].FirstVisit, routes[i].LastVisit}.counted())
	}
	b = append(b, byte(len(routes)), byte(needs))
	for i := range routes {
		f := &routes[i]
		if len(f.To) > MaxURL || len(f.Languages) > maxLanguages || len(f.Countries) > 2*maxCountries || len(f.Zone) > maxZone {
			return b, malformed("a route is too long")
		}
		start := len(b)
		b = binary.LittleEndian.AppendUint16(append(b, 0, 0), uint16(len(f.To)))
		b = f.appendConditions(b)
		binary.LittleEndian.PutUint16(b[start:], uint16(len(b)-start-routeHead))
		b = append(b, f.To...)
	}
	if needs&NeedNumber != 0 {
		b = binary.LittleEndian.AppendUint64(b, counted)
	}
	if len(b)-head > math.MaxUint16 {
		return b, malformed("its routes are too long")
	}
	binary.LittleEndian.PutUint16(b[head+2:], uint16(len(b)-head-sectionHead))
	return b, nil
}

func (f *RouteFields) appendConditions(b []byte) []byte {
	le := binary.LittleEndian
	condition := func(kind byte, length int) { b = le.AppendUint16(append(b, kind), uint16(length)) }
	for i, set := range [3]Platforms{f.Platforms, f.OS, f.Devices} {
		if set.IsEmpty() {
			continue
		}
		condition(condPlatforms+byte(i), setBytes)
		for _, word := range set {
			b = le.AppendUint64(b, word)
		}
	}
	if f.Countries != "" {
		condition(condCountries, len(f.Countries))
		b = append(b, f.Countries...)
	}
	if len(f.Languages) > 0 {
		n := 0
		for _, tag := range f.Languages {
			n += 1 + len(tag)
		}
		condition(condLanguages, n)
		for _, tag := range f.Languages {
			b = append(append(b, byte(len(tag))), tag...)
		}
	}
	if f.Weekdays != 0 {
		condition(condClock, 5+len(f.Zone))
		b = le.AppendUint16(le.AppendUint16(append(b, f.Weekdays), f.FromMinute), f.ToMinute)
		b = append(b, f.Zone...)
	}
	if f.From != 0 || f.Until != 0 {
		condition(condDates, 16)
		b = le.AppendUint64(le.AppendUint64(b, uint64(f.From)), uint64(f.Until))
	}
	if f.FirstVisit != 0 {
		condition(condVisit, 16)
		b = le.AppendUint64(le.AppendUint64(b, f.FirstVisit), f.LastVisit)
	}
	if f.Day != 0 {
		condition(condDay, 8)
		b = le.AppendUint16(le.AppendUint16(le.AppendUint32(b, f.Day), f.FromMinute), f.ToMinute)
	}
	return b
}

// fields is the inverse of appendRoutes.
func (s Routes) fields() (routes []RouteFields) {
	if len(s.body) == 0 {
		return nil
	}
	le := binary.LittleEndian
	for rest := s.body[2:]; len(rest) > 0; {
		conditions := routeHead + int(le.Uint16(rest))
		end := conditions + int(le.Uint16(rest[2:]))
		f := RouteFields{To: string(rest[conditions:end])}
		for b := rest[routeHead:conditions]; len(b) > 0; {
			next := condHead + int(le.Uint16(b[1:]))
			f.read(b[0], b[condHead:next])
			b = b[next:]
		}
		routes, rest = append(routes, f), rest[end:]
	}
	return routes
}

func (f *RouteFields) read(kind byte, body []byte) {
	le := binary.LittleEndian
	switch kind {
	case condPlatforms:
		f.Platforms = readSet(body)
	case condOS:
		f.OS = readSet(body)
	case condDevices:
		f.Devices = readSet(body)
	case condCountries:
		f.Countries = string(body)
	case condLanguages:
		for ; len(body) > 0; body = body[1+body[0]:] {
			f.Languages = append(f.Languages, string(body[1:1+body[0]]))
		}
	case condClock:
		f.Weekdays, f.FromMinute, f.ToMinute, f.Zone = body[0], le.Uint16(body[1:]), le.Uint16(body[3:]), string(body[5:])
	case condDates:
		f.From, f.Until = int64(le.Uint64(body)), int64(le.Uint64(body[8:]))
	case condVisit:
		f.FirstVisit, f.LastVisit = le.Uint64(body), le.Uint64(body[8:])
	case condDay:
		f.Day, f.FromMinute, f.ToMinute = le.Uint32(body), le.Uint16(body[4:]), le.Uint16(body[6:])
	}
}
