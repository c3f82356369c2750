package clicks

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"suodi/control/protocol/link"
)

// Kind is the type of a subject.
type Kind uint8

// The kinds. Their numbers are stored and sent; changing one breaks compatibility.
const (
	OfDomain   Kind = 1 // all clicks of a domain except OfMissing; the subject has no name
	OfLink     Kind = 2 // clicks of a link; the name is its slug, as in link.Key
	OfCampaign Kind = 3 // clicks of a campaign on a domain; the name is the value of Campaign
	OfMissing  Kind = 4 // clicks on a domain's missing slugs, which are values of Slug; no name
	OfRows     Kind = 5 // not a sum, but a block of rows, see RowWriter; without a domain
)

// Subject identifies clicks that are counted together.
type Subject struct {
	Kind   Kind
	Domain link.Domain
	Name   string
}

// Day is a number of days since 1970-01-01, in the time zone of a click's
// domain.
type Day uint16

// Hours is the number of hours of the longest day, on which summer time ends.
const Hours = 25

// DayOf returns the day of a time in its location, and the number of full hours since
// that day began.
func DayOf(at time.Time) (day Day, hour int) {
	year, month, date := at.Date()
	begin := BeginOfDay(year, month, date, at.Location())
	days := time.Date(year, month, date, 0, 0, 0, 0, time.UTC).Unix() / (24 * 60 * 60)
	return Day(min(max(days, 0), 1<<16-1)), min(max(int(at.Sub(begin)/time.Hour), 0), Hours-1)
}

// BeginOfDay returns when a date begins in a time zone: at one o'clock if summer time begins
// at midnight, which does not exist on that day. date may be outside the month, as for
// time.Date.
func BeginOfDay(year int, month time.Month, date int, in *time.Location) time.Time {
	begin := time.Date(year, month, date, 0, 0, 0, 0, in)
	if begin.Hour() != 0 { // 23:00 of the day before, or 1:00
		begin = time.Date(year, month, date, 1, 0, 0, 0, in)
	}
	return begin
}

// Begin returns when the day begins in a time zone.
func (d Day) Begin(in *time.Location) time.Time { return BeginOfDay(1970, 1, 1+int(d), in) }

// String returns the day as 2006-01-02.
func (d Day) String() string { return d.Begin(time.UTC).Format(time.DateOnly) }

// Head identifies a sum: a subject and a day. Heads are ordered by their encodings.
type Head struct {
	Day Day
	Subject
}

// ErrMalformed says that an encoded sum, or a part of one, is invalid.
var ErrMalformed = errors.New("malformed click sum")

// Append appends the encoded head to b.
func (h Head) Append(b []byte) []byte {
	b = append(binary.BigEndian.AppendUint16(b, uint16(h.Day)), byte(h.Kind))
	b = append(append(b, h.Domain...), 0)
	return append(append(b, h.Name...), 0)
}

// CutHead decodes the head at the beginning of b, and returns the rest.
func CutHead(b []byte) (h Head, rest []byte, err error) {
	if len(b) < 3 {
		return h, nil, fmt.Errorf("%w: it ends within its header", ErrMalformed)
	}
	h.Day, h.Kind = Day(binary.BigEndian.Uint16(b)), Kind(b[2])
	domain, rest, one := bytes.Cut(b[3:], []byte{0})
	name, rest, two := bytes.Cut(rest, []byte{0})
	h.Domain, h.Name = link.Domain(domain), string(name)
	named := h.Kind == OfLink || h.Kind == OfCampaign
	switch {
	case !one || !two:
		return h, nil, fmt.Errorf("%w: it ends within its header", ErrMalformed)
	case h.Kind == OfRows && len(domain) == 0 && h.Name != "" && h.Name == CleanValue(h.Name):
		return h, rest, nil
	case h.Kind < OfDomain || h.Kind > OfMissing:
		return h, nil, fmt.Errorf("%w: kind %d", ErrMalformed, h.Kind)
	case len(domain) == 0 || len(domain) > maxDomain || named != (len(name) > 0) || !h.hasCleanName():
		return h, nil, fmt.Errorf("%w: domain %q, name %q", ErrMalformed, domain, name)
	}
	return h, rest, nil
}

func (s Subject) hasCleanName() bool {
	if s.Kind == OfLink {
		return isClean(s.Name, link.MaxAddress)
	}
	return isClean(s.Name, MaxValue)
}
