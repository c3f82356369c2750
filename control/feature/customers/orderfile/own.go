package orderfile

import (
	"errors"
	"slices"
	"strings"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/lib/datetime"
)

// apiFields are the fields of POST /v1/conversions.
var apiFields = []Field{
	OrderField, CustomerField, ValueField, RefundedField, CurrencyField, DateField, ClickField, NameField, DomainField,
}

// hasOnlyAPIFields reports whether each column is called exactly as one of the API's fields.
func (l *layout) hasOnlyAPIFields() bool {
	return !slices.ContainsFunc(l.columns, func(c Column) bool { return !slices.Contains(apiFields, Field(c.Name)) })
}

// hasOwnNames reports whether number, amount and time are called as in the API, as far as the table has them.
func (l *layout) hasOwnNames() bool {
	isOwnOrMissing := func(field Field) bool {
		return !l.has(field) || strings.EqualFold(l.name(field), string(field))
	}
	return l.has(OrderField) && isOwnOrMissing(OrderField) && isOwnOrMissing(ValueField) && isOwnOrMissing(DateField)
}

// isFromProgram reports whether a table was written for the API, which has always passed over columns that it
// does not know.
func (l *layout) isFromProgram() bool {
	return len(l.chosen) == 0 && l.name(OrderField) == string(OrderField)
}

// sampledRows is how many rows are searched for dates and amounts in columns that are not read.
const sampledRows = 50

// noteOverlooked notes whether a column that is not read may have the dates or the amounts that the table lacks.
func (r *reader) noteOverlooked(from exchange.CellRow, cells *exchange.Cells) {
	l := r.layout
	if l.isFromProgram() {
		return
	}
	// Clients that choose columns empty the others, so that these may have had anything.
	isHidden := len(l.chosen) > 0
	for i, cell := range from.Cells[:min(len(from.Cells), len(l.columns))] {
		if l.columns[i].Field != "" || l.keys[i] == string(NameField) {
			continue
		}
		cell = plainCell(cell)
		r.overlooksDates = r.overlooksDates || !l.has(DateField) && (isHidden || isDate(cell, cells))
		r.overlooksValues = r.overlooksValues ||
			!l.has(ValueField) && !l.chosen[ValueField] && (isHidden || isAmount(cell))
	}
}

func isDate(text string, cells *exchange.Cells) bool {
	_, err := datetime.Parse(text, datetime.Options{DayZero: cells.DayZero})
	return text != "" && err == nil || errors.As(err, new(*datetime.AmbiguousError))
}

func isAmount(text string) bool {
	w, err := cutAmount(text)
	return err == nil && w.number != ""
}

// repeatsReports reports whether each row is a report of a whole order, of which the first counts, as in the API.
func (r *reader) repeatsReports() bool {
	l := r.layout
	isOwn := r.own || l.isFromProgram() && l.name(ValueField) == string(ValueField)
	return isOwn && !l.has(ItemField)
}
