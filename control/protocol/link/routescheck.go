package link

import (
	"bytes"
	"encoding/binary"
)

// checkRoutes checks the body of a section of routes.
func checkRoutes(body []byte) error {
	if len(body) < 2 || body[0] == 0 || body[0] > maxRecordRoutes {
		return malformed("it has no routes or too many")
	}
	le := binary.LittleEndian
	var needs Needs
	var counted, most uint64 // numbered visits: as stored, and as the routes need them
	if Needs(body[1])&NeedNumber != 0 {
		last := len(body) - countedSize
		if last < 2 {
			return malformed("a route is cut off")
		}
		body, counted = body[:last], le.Uint64(body[last:])
	}
	rest, n := body[2:], 0
	for ; len(rest) > 0; n++ {
		if len(rest) < routeHead {
			return malformed("a route is cut off")
		}
		conditions := routeHead + int(le.Uint16(rest))
		end := conditions + int(le.Uint16(rest[2:]))
		if end > len(rest) {
			return malformed("a route is cut off")
		}
		if to := rest[conditions:end]; len(to) > MaxURL || !safeTarget(to) {
			return malformed("a route's destination is not safe to serve")
		}
		need, visits, err := checkConditions(rest[routeHead:conditions])
		if err != nil {
			return err
		}
		needs, most = needs|need, max(most, visits.counted())
		rest = rest[end:]
	}
	if n != int(body[0]) || needs != Needs(body[1]) || counted != most {
		return malformed("its routes do not match their header")
	}
	return nil
}

func checkConditions(b []byte) (needs Needs, visits visitRange, err error) {
	last := byte(0)
	for len(b) > 0 {
		if len(b) < condHead || condHead+int(binary.LittleEndian.Uint16(b[1:])) > len(b) {
			return 0, visits, malformed("a condition is cut off")
		}
		end := condHead + int(binary.LittleEndian.Uint16(b[1:]))
		if b[0] <= last {
			return 0, visits, malformed("conditions are out of order")
		}
		need, err := checkCondition(b[0], b[condHead:end])
		if err != nil {
			return 0, visits, err
		}
		if needs |= need; b[0] == condVisit {
			visits = readVisitRange(b[condHead:end])
		}
		last, b = b[0], b[end:]
	}
	if last == 0 {
		return 0, visits, malformed("a route has no condition")
	}
	return needs, visits, nil
}

func checkCondition(kind byte, body []byte) (Needs, error) {
	le := binary.LittleEndian
	switch kind {
	case condPlatforms, condOS, condDevices:
		if len(body) != setBytes || bytes.Count(body, []byte{0}) == setBytes {
			return 0, malformed("a route's set of platforms is invalid")
		}
		return 0, nil
	case condCountries:
		if len(body) == 0 || len(body)%2 != 0 || len(body) > 2*maxCountries {
			return 0, malformed("a route's countries are invalid")
		}
		return NeedCountry, nil
	case condLanguages:
		n := 0
		for ; len(body) > 0; n++ {
			if body[0] == 0 || body[0] > maxLanguage || len(body) < 1+int(body[0]) {
				return 0, malformed("a route's languages are cut off")
			}
			body = body[1+body[0]:]
		}
		if n == 0 || n > maxLanguages {
			return 0, malformed("a route has no languages, or too many")
		}
		return NeedLanguage, nil
	case condClock:
		if len(body) < 5 || len(body) > 5+maxZone || body[0] == 0 || body[0] > everyWeekday || !validSpan(le.Uint16(body[1:]), le.Uint16(body[3:])) {
			return 0, malformed("a route's time of day is invalid")
		}
		return NeedClock, nil
	case condDates:
		if len(body) != 16 || int64(le.Uint64(body)) < 0 || int64(le.Uint64(body[8:])) < 0 || le.Uint64(body)|le.Uint64(body[8:]) == 0 {
			return 0, malformed("a route's dates are invalid")
		}
		return NeedClock, nil
	case condVisit:
		if len(body) != 16 || !readVisitRange(body).valid() || readVisitRange(body).matchesAll() {
			return 0, malformed("a route's visit numbers are invalid")
		}
		return NeedNumber, nil
	case condDay:
		if len(body) != 8 || le.Uint32(body) == 0 || !validSpan(le.Uint16(body[4:]), le.Uint16(body[6:])) {
			return 0, malformed("a route's day is invalid")
		}
		return NeedClock, nil
	}
	return 0, &MustUnderstandError{Part: "condition", Number: int(kind)}
}

// validSpan reports whether from and to, in minutes, are a valid span of the
// day.
func validSpan(from, to uint16) bool {
	return from < minutesOfDay && to <= minutesOfDay && from != to
}
