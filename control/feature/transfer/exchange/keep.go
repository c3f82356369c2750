package exchange

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"suodi/control/protocol/link"
)

// Keep copies the fields that the file does not have from the existing link, so
// that a table without them removes no password and no route. Columns of the file
// count even if they are empty, and NDJSON has all fields.
func (r *Reader) Keep(l, old *link.Link) {
	if r.format == NDJSON {
		return
	}
	own, from := reflect.ValueOf(l).Elem(), reflect.ValueOf(old).Elem()
	for i := range own.NumField() {
		name, _, _ := strings.Cut(own.Type().Field(i).Tag.Get("json"), ",")
		if field := own.Field(i); name != "updated_at" && field.IsZero() && !r.tells(name) {
			field.Set(from.Field(i))
		}
	}
	if r.format == NetlifyRules || r.format == NetlifyTOML ||
		r.format == ApacheMap { // whose rules all pass queries on, without saying so
		l.Forward.Query = old.Forward.Query
	}
	if r.format == NetlifyRules && netlifyStatus[old.Status] == l.Status { // as which it was exported
		l.Status = old.Status
	}
	if l.State != link.StateBanned {
		l.BanReason = ""
	}
	if isShortened(l.CreatedAt, old.CreatedAt) {
		l.CreatedAt = old.CreatedAt
	}
}

// isShortened reports whether a time equals another one without its fractions or
// seconds, which some programs drop or round.
func isShortened(told, is time.Time) bool {
	return slices.ContainsFunc([]time.Duration{time.Millisecond, time.Second, time.Minute}, func(unit time.Duration) bool {
		return told.Equal(is.Truncate(unit)) || told.Equal(is.Round(unit))
	})
}

// tells reports whether the file has a column for a field, or the column more, which has the
// others.
func (r *Reader) tells(field string) bool {
	return slices.ContainsFunc(r.columns, func(c column) bool {
		switch c.field {
		case "archived", "banned", "paused":
			return field == "state"
		case "more":
			return slices.ContainsFunc(moreFields, func(f link.Field) bool { return f.Name == field })
		case "ios", "android":
			return field == "routes"
		}
		return c.field == field
	})
}
