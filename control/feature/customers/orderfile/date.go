package orderfile

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	"suodi/control/lib/datetime"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
)

// dateColumn reads the times of a column. Only all of them together show whether the day or the month comes first.
type dateColumn struct {
	name    string
	options datetime.Options
	zone    func(domain string) *time.Location
	now     time.Time
}

var (
	// inUTC matches the name of a column whose times are in UTC, as Stripe's are.
	inUTC = regexp.MustCompile(`(?i)[\s(_](?:utc|gmt)\)?$`)
	// yearFirst matches dates that say nothing about the order of others.
	yearFirst = regexp.MustCompile(`^\d{4}\D`)
)

func newDateColumn(texts []string, name string, dayZero time.Time, options Options) *dateColumn {
	c := &dateColumn{name: name, zone: options.Zone, now: options.Now}
	c.options = datetime.Options{Order: options.Dates, DayZero: dayZero}
	if options.Dates == 0 {
		c.options.Order = orderOf(texts)
	}
	if c.zone == nil || inUTC.MatchString(name) {
		c.zone = func(string) *time.Location { return time.UTC }
	}
	return c
}

// orderOf is datetime.OrderOf, which is slow, for a long column: dates that begin with the year all say the same.
func orderOf(texts []string) datetime.Order {
	one := slices.IndexFunc(texts, yearFirst.MatchString)
	if one < 0 {
		return datetime.OrderOf(texts)
	}
	sample := texts[one]
	return datetime.OrderOf(append(slices.DeleteFunc(texts, yearFirst.MatchString), sample))
}

// read sets the time of a report.
func (c *dateColumn) read(text string, report *sales.Report) *Skip {
	options := c.options
	options.Zone = c.zone(report.Domain)
	at, err := datetime.Parse(strings.TrimLeft(text, "'`"), options)
	if err != nil {
		reason := BadDate
		if errors.As(err, new(*datetime.AmbiguousError)) {
			reason = AmbiguousDate
		}
		return &Skip{Reason: reason, Err: link.Refuse(c.name, text, err.Error(), datetime.Hint(err))}
	}
	report.At = at.In(options.Zone)
	if at.Day {
		report.Latest = c.now
	}
	return nil
}
