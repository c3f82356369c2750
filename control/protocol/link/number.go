package link

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"
)

// visitRange is a range of visit numbers, from 1: first to last, inclusive; last 0
// = open.
type visitRange struct{ first, last uint64 }

// parseVisitRange reads 7, 1-100, -100 or 101-.
func parseVisitRange(text string) (n visitRange, ok bool) {
	left, right, span := strings.Cut(text, "-")
	read := func(text string, otherwise uint64) uint64 {
		text = strings.TrimSpace(text)
		if text == "" && span {
			return otherwise
		}
		number, err := strconv.ParseUint(text, 10, 64)
		ok = ok && err == nil && number >= 1
		return number
	}
	ok = text != "" && strings.TrimSpace(text) != "-"
	n.first = read(left, 1)
	if n.last = n.first; span {
		n.last = read(right, 0)
	}
	return n, ok && n.valid()
}

// valid reports whether the range is not empty and within MaxQuota.
func (n visitRange) valid() bool {
	return n.first >= 1 && n.first <= MaxQuota && n.last <= MaxQuota && (n.last == 0 || n.first <= n.last)
}

func (n visitRange) String() string {
	switch n.last {
	case 0:
		return strconv.FormatUint(n.first, 10) + "-"
	case n.first:
		return strconv.FormatUint(n.first, 10)
	}
	return strconv.FormatUint(n.first, 10) + "-" + strconv.FormatUint(n.last, 10)
}

// counted returns the number of the last visit that needs a number of its own.
func (n visitRange) counted() uint64 {
	if n.last == 0 && n.first > 0 {
		return n.first - 1
	}
	return n.last
}

// matchesAll reports whether the range contains every visit.
func (n visitRange) matchesAll() bool { return n.first == 1 && n.last == 0 }

// contains reports whether a visit's number is in the range; 0, an unknown number,
// never is.
func (n visitRange) contains(visit uint64) bool {
	return visit >= n.first && (n.last == 0 || visit <= n.last)
}

func readVisitRange(body []byte) visitRange {
	return visitRange{binary.LittleEndian.Uint64(body), binary.LittleEndian.Uint64(body[8:])}
}

func (w *When) normalizeVisit(p *Problems, in string) {
	if w.Visit = strings.TrimSpace(w.Visit); w.Visit == "" {
		return
	}
	n, ok := parseVisitRange(w.Visit)
	switch {
	case !ok:
		p.add(in+"visit", w.Visit, "is not a visit number", "write it like 1-100, 101- (and all that follow) or 7")
	case n.matchesAll():
		p.add(in+"visit", w.Visit, "means every visit", "specify the number of the last one, such as 1-100, or leave it out")
	default:
		w.Visit = n.String()
	}
}

// checkVisitNumbers checks that routes by visit number start within the quota.
func (l *Link) checkVisitNumbers(p *Problems) {
	if l.Quota == nil {
		return
	}
	for i := range l.Routes {
		visit := l.Routes[i].When.Visit
		if n, ok := parseVisitRange(visit); ok && n.first > l.Quota.Visits {
			p.add(fmt.Sprintf("routes[%d].when.visit", i), visit, fmt.Sprintf("begins after the quota of %d visits, so the route would never be taken", l.Quota.Visits),
				"raise the quota or begin earlier")
		}
	}
}

// CountedVisits returns how many visits need a number of their own for a
// condition When.Visit; 0 for no condition.
func CountedVisits(visit string) uint64 {
	n, ok := parseVisitRange(visit)
	if !ok {
		return 0
	}
	return n.counted()
}

// Counted returns how many of the link's visits have a number of their own,
// unique in the whole fleet: those of its quota, else those that its routes
// distinguish. It is 0 for a link whose visits are not numbered.
func (r Record) Counted() (visits uint64) {
	if visits, _ = r.Quota(); visits != 0 {
		return visits
	}
	return r.Routes().counted
}
