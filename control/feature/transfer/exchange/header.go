package exchange

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"suodi/control/lib/datetime"
	"suodi/control/protocol/link"
)

// column is a column of a file.
type column struct {
	name  string // as written in the file
	field string // empty: none
	// order is the order of day, month and year in its dates, as far as the
	// beginning of the file shows it.
	order  datetime.Order
	again  bool   // an earlier column has the same field
	sample string // its first value
}

// Column is a column of a table, for people who say what it has.
type Column struct {
	Name   string `json:"name"`
	Field  string `json:"field,omitempty" doc:"Link field that the column contains; empty: none, or unknown."`
	Sample string `json:"sample,omitempty" doc:"Its first value."`
}

// ColumnsError says that it is not clear what the columns of a table have.
type ColumnsError struct {
	error
	Columns []Column
}

// Unwrap returns the reason.
func (e *ColumnsError) Unwrap() error { return e.error }

// unclear returns err with the columns that it is about.
func unclear(err error, names []string, rows [][]string) error {
	e := &ColumnsError{error: err}
	for i, name := range names {
		if name = strings.TrimSpace(name); name != "" { // others cannot be named
			e.Columns = append(e.Columns, Column{Name: name, Field: aliases[normalName(name)], Sample: sampleIn(rows, i)})
		}
	}
	return e
}

// unknown returns ErrUnknownFormat: for what may be a table, with its columns.
func unknown(head []byte) error {
	table := [][]string{nil}
	for _, comma := range separators {
		rows := sampleOf(head, comma)
		for len(rows) > 1 && len(rows[0]) < len(rows[1]) { // titles above the names
			rows = rows[1:]
		}
		if len(rows) > 1 && len(rows[0]) > len(table[0]) && len(columnOf(rows[1:], 1)) > 0 {
			table = rows
		}
	}
	if len(table) == 1 {
		return ErrUnknownFormat
	}
	return unclear(ErrUnknownFormat, table[0], table[1:])
}

func sampleIn(rows [][]string, i int) string {
	if values := columnOf(rows, i); len(values) > 0 {
		return values[0]
	}
	return ""
}

// Columns returns the columns of a table; none for other files.
func (r *Reader) Columns() (all []Column) {
	for _, c := range r.columns {
		all = append(all, Column{c.name, c.field, c.sample})
	}
	return all
}

// limits are the fields that must not be lost silently: the link would be open for
// longer, or to more people.
var limits = []string{"not_after", "not_before", "quota", "state", "password"}

// fieldOf returns the field of links for a column or JSON field. known reports that the
// name is recognised, told that the options map it.
func (r *Reader) fieldOf(name string) (field string, known, told bool) {
	normal := normalName(name)
	for from, to := range r.options.Columns {
		if normalName(from) == normal {
			if to == "-" {
				to = ""
			}
			return to, true, true
		}
	}
	field, known = aliases[normal]
	if !known && r.format != NDJSON && !r.format.isJSON() {
		field, known = movedNames[normal]
	}
	return field, known || r.format.knowsColumn(normal), false
}

// setColumns determines the fields of a table's columns.
func (r *Reader) setColumns(names []string, rows [][]string) error {
	taken := map[string]int{}
	fields := r.fieldsOf(names, rows)
	for i, name := range names {
		c := column{name: strings.TrimSpace(name), sample: sampleIn(rows, i)}
		field, known := fields[i].field, fields[i].known
		had, twice := taken[field]
		switch {
		case twice && len(rows) > 0 && len(columnOf(rows, i)) == 0 && slices.Contains(limits, field): // values may follow later
			c.field, c.again = field, true
		case twice && len(rows) > 0 && len(columnOf(rows, i)) == 0: // the other column has the values
			r.ignored = append(r.ignored, c.name)
		case field == "" && (known || c.name == ""):
		case field == "":
			r.ignored = append(r.ignored, c.name)
		case twice && field == "title": // a description fills in for a title
			c.field = field
		case twice && isFreeRemark(link.FieldNamed(field)):
			r.ignored = append(r.ignored, c.name)
		case twice:
			return fmt.Errorf("columns %q and %q are both %s; choose one with map, for example %s=-", r.columns[had].name, c.name, field, c.name)
		default:
			c.field, taken[field] = field, i
		}
		if c.field == "more" {
			r.escapesInside = true
		}
		if isTime(c.field) {
			c.order = datetime.OrderOf(columnOf(rows, i))
		}
		r.columns = append(r.columns, c)
	}
	return r.completeColumns(taken)
}

// completeColumns finds the destination if no name is clear, and notes if slugs
// must be derived.
func (r *Reader) completeColumns(taken map[string]int) error {
	_, url := taken["url"]
	_, slug := taken["slug"]
	at, short := taken["short_url"]
	if other, there := taken["aliases"]; there && !slug && !short && normalName(r.columns[other].name) == "别名" { // which many use for the slug
		r.columns[other].field, slug = "slug", true
	}
	switch {
	case !url && slug && short: // a link beside a slug is its destination
		r.columns[at].field = "url"
	case !url:
		return fmt.Errorf("no column is the destination (%s); choose one with map, for example COLUMN=url", quoteAll(r.columns))
	case !slug && !short:
		r.derives = true
	}
	return nil
}

// settle resolves ambiguous column names by the column's values: a code is a status
// or a slug, a status an HTTP status or a link's state.
func settle(name, field string, values []string) string {
	switch name {
	case "code", "type", "redirect", "redirecttype", "httpcode", "状态码":
		if allOf(values, isCode) {
			return "status"
		}
	case "status", "状态": // unreadable values are errors, as the link may be paused
		if slices.ContainsFunc(values, isState) && !slices.ContainsFunc(values, isCode) {
			return "state"
		}
	}
	return field
}

func isState(value string) bool {
	_, known := stateOf(value)
	return known
}

func isTime(field string) bool {
	return slices.Contains([]string{"not_after", "not_before", "created_at", "updated_at"}, field)
}

func quoteAll(columns []column) string {
	var names []string
	for _, c := range columns[:min(len(columns), 20)] {
		if c.name != "" {
			names = append(names, fmt.Sprintf("%.40q", c.name))
		}
	}
	return "there are " + strings.Join(names, ", ")
}

// readTable skips a table up to its first row of data.
func (r *Reader) readTable(from *text, t table) error {
	rows := &lines{framer: newFramer(from, t.comma)}
	rows.byRow = from.sheet != nil
	r.source, r.options.Delimiter = rows, t.comma
	sample := sampleOf(from.head, t.comma)
	for skipped := 0; skipped <= t.header; skipped++ {
		if _, err := rows.next(); err != nil {
			return errors.New("the file has column names, but no rows")
		}
	}
	data := sample[min(t.header+1, len(sample)):]
	r.wholeRows = len(data) > 2 && widthOf(data[:len(data)-1]) == len(t.names)
	if err := r.setColumns(t.names, data); err != nil {
		return unclear(err, t.names, data)
	}
	return nil
}
