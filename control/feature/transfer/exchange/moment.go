package exchange

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/lib/datetime"
	"suodi/control/protocol/link"
)

// writtenTime is an unparsed time of a link. Its time zone may depend on the link's
// domain, which may be in a later column.
type writtenTime struct {
	column
	value string
}

// never are values that mean no time.
var never = []string{"0000-00-00 00:00:00", "0000-00-00", "null", `\n`, "none", "nan", "nat", "never", "n/a", "-", "0", "永久", "永不过期", "无"}

// setTimes parses a link's times. Timestamps of a service are in UTC; other times
// without a zone are in that of the domain, and an expiry date means the end of
// that day.
func (r *Reader) setTimes(row *Row) *link.FieldError {
	for _, written := range row.times {
		if slices.Contains(never, strings.ToLower(typed(written.value))) {
			continue
		}
		stamp := written.field == "created_at" || written.field == "updated_at"
		o := datetime.Options{End: written.field == "not_after", Order: written.order}
		if r.text.sheet != nil {
			o.DayZero = r.text.sheet.DayZero
		}
		if r.options.Zone != nil && !stamp {
			o.Zone = r.options.Zone(canonical(row.Link.Domain))
		}
		at, err := datetime.Parse(typed(written.value), o)
		switch {
		case err != nil && stamp: // timestamps are not essential, unlike limits
			row.lose(written.name, strconv.Quote(written.value)+" "+err.Error())
		case err != nil:
			return link.Refuse(written.name, written.value, err.Error(), datetime.Hint(err))
		default:
			setTime(&row.Link, written.field, at.Time)
		}
	}
	return nil
}

// canonical returns a domain in the form of registered ones.
func canonical(domain link.Domain) link.Domain {
	if parsed, err := link.ParseDomain(string(domain)); err == nil {
		return parsed
	}
	return domain
}

func setTime(l *link.Link, field string, at time.Time) {
	switch field {
	case "created_at":
		l.CreatedAt = at
	case "updated_at":
		l.UpdatedAt = at
	case "not_after":
		l.NotAfter = &at
	case "not_before":
		l.NotBefore = &at
	}
}
