package orderfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/lib/datetime"
	"suodi/control/protocol/sales"
)

// MaxRows is how many rows a table may have.
const MaxRows = 500_000

// FileError refuses a whole file, not only one of its rows. Its text is for users.
type FileError struct{ error }

func refuseFile(err error) error { return &FileError{err} }

// Options say what a table leaves open, and correct what was recognised.
type Options struct {
	// Columns replace what was recognised for some fields.
	Columns []Choice
	// States say what states mean, by their text.
	States map[string]State
	// Currency is that of amounts for which the table names none; empty: unknown.
	Currency string
	// Decimal is the decimal mark, '.' or ','; 0: as the amounts show.
	Decimal byte
	// Dates is the order of day and month; 0: as the dates show.
	Dates datetime.Order
	// Day is the date of orders without one; zero: none.
	Day time.Time
	// Amounts says what the amount in a row is for; empty: as the table shows.
	Amounts Extent
	// Zone returns the time zone of times without one, given a row's domain, which may be empty; nil: UTC.
	Zone func(domain string) *time.Location
	// Now is when an order was placed at the latest, if only its day is known.
	Now time.Time
}

// Table is what a file says.
type Table struct {
	Columns []Column
	Orders  []Order
	Skipped []Skip
	// Unpaid are the skipped orders that were not paid, with only what identifies them.
	Unpaid []Order
	// Amounts says what the amount in a row was taken for.
	Amounts Extent
	// AmountExample shows by one of the amounts how they were read.
	AmountExample string
	// Joined is how many rows continue an order that an earlier row began.
	Joined int
	// OtherSheets is how many sheets of a workbook were not read.
	OtherSheets int
}

// Order is what all the rows of an order say.
type Order struct {
	// Line is where its first row is in the file, from 1.
	Line   int
	Rows   int
	Report sales.Report
	// Written is its number as the table has it, such as #1001 for 1001.
	Written string
	// Partner is what the table calls the partner who brought it.
	Partner string
	// Cancelled says that it does not count, and that it no longer does if it was reported earlier. If it had been
	// paid, the report has its amount, and as much as refunded.
	Cancelled bool
	// Anonymous says that its customer's cell is not an id, such as a phone number that was not hashed.
	Anonymous bool
}

// Reason says why something in a table does not count. The API shows reasons as they are.
type Reason string

// The reasons. Those up to Refunded are no mistakes.
const (
	TotalRow Reason = "total"     // The row adds up others.
	Heading  Reason = "heading"   // The row repeats the header.
	Unpaid   Reason = "unpaid"    // The order has not been paid.
	Closed   Reason = "cancelled" // The order was cancelled.
	Refunded Reason = "refunded"  // All of its money went back, or only a refund is in the table.

	UnknownState    Reason = "unknown_state"
	UnclearRefund   Reason = "unclear_refund" // A part was refunded, and the table does not say how much.
	NoNumber        Reason = "no_number"
	NoDate          Reason = "no_date"
	BadDate         Reason = "bad_date"
	AmbiguousDate   Reason = "ambiguous_date"
	BadAmount       Reason = "bad_amount"
	AmbiguousAmount Reason = "ambiguous_amount"
	BadCurrency     Reason = "bad_currency"
	Contradiction   Reason = "contradiction" // The rows of an order disagree.
	Invalid         Reason = "invalid"       // Anything else.
)

// Skip is a row, or an order with all its rows, that is left out.
type Skip struct {
	Line   int
	Reason Reason
	// State is the text that UnknownState is about.
	State string
	// Err says what is wrong; nil: it is not a mistake.
	Err error
}

// row is a row below the header, with the cells of the columns that have a field.
type row struct {
	line  int
	cells []string
	// labelled says that a cell other than the number or the item calls the row a total.
	labelled bool
	err      error
}

// reader holds what has been decided about a table.
type reader struct {
	options Options
	layout  *layout
	table   *Table

	values, refunds *amountColumn
	dates           *dateColumn
	currencies      *currencyColumn
	// own says that the table has the API's own columns, where a missing amount or time is what it is in the API.
	own bool
	// overlooksDates and overlooksValues say that the table lacks such a column, and that one which is not read
	// may be it.
	overlooksDates, overlooksValues bool
	// sums is nil if all rows have a number.
	sums *runningSums
	// hasStates says that some rows have a state, so that one without is unknown.
	hasStates bool
	// refundsPerOrder says that a row's refund is that of its whole order.
	refundsPerOrder bool

	states        map[stateCell]State // what the texts seen so far mean
	exampleLength int                 // of the amount in Table.AmountExample
}

// Read reads a file of text or a workbook. If it cannot be used at all, the error is a FileError.
func Read(ctx context.Context, file []byte, options Options) (table *Table, err error) {
	cells, err := exchange.OpenCells(file, rateHeader)
	if err != nil {
		return nil, refuseFile(err)
	}
	defer func() { err = errors.Join(err, cells.Close()) }()
	layout, err := layoutOf(cells.Header.Cells, options.Columns)
	if err != nil {
		return nil, refuseFile(err)
	}
	r := &reader{options: options, layout: layout, states: map[stateCell]State{}}
	r.table = &Table{Columns: layout.columns, OtherSheets: cells.OtherSheets}
	rows, err := r.readRows(ctx, cells)
	if err != nil {
		return nil, err
	}
	r.own = layout.hasOwnNames() && !r.overlooksDates && !r.overlooksValues
	r.learnColumns(rows, cells)
	groups := r.group(rows)
	r.table.Amounts = r.extentOf(groups)
	r.refundsPerOrder = cmp.Or(r.namedExtent(RefundedField), r.table.Amounts) == PerOrder
	for _, group := range groups {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		r.addOrder(group)
	}
	return r.table, nil
}

// readRows returns the rows below the header, without totals that say what they are and repeated headers.
func (r *reader) readRows(ctx context.Context, cells *exchange.Cells) (rows []*row, err error) {
	for count := 0; ctx.Err() == nil; count++ {
		next, err := cells.Next()
		switch {
		case errors.Is(err, io.EOF):
			return rows, nil
		case err != nil:
			return nil, refuseFile(err)
		case count == MaxRows:
			return nil, refuseFile(fmt.Errorf("the table has more than %d rows; export a shorter period", MaxRows))
		case count < sampledRows:
			r.noteOverlooked(next, cells)
		}
		row := r.layout.rowOf(next)
		switch {
		case r.isLabelledTotal(row):
			r.skip(Skip{Line: row.line, Reason: TotalRow})
		case r.layout.repeatsHeader(row):
			r.skip(Skip{Line: row.line, Reason: Heading})
		default:
			rows = append(rows, row)
		}
	}
	return nil, ctx.Err()
}

// learnColumns decides what only a whole column shows.
func (r *reader) learnColumns(rows []*row, cells *exchange.Cells) {
	r.values = newAmountColumn(r.layout.texts(rows, ValueField), cells.Separator, r.options.Decimal)
	r.refunds = newAmountColumn(r.layout.texts(rows, RefundedField), cells.Separator, r.options.Decimal)
	r.values.learnFrom(r.refunds)
	r.refunds.learnFrom(r.values)
	r.dates = newDateColumn(r.layout.texts(rows, DateField), r.layout.name(DateField), cells.DayZero, r.options)
	r.currencies = newCurrencyColumn(r.layout.name(ValueField), r.values.signs, r.options.Currency)
	r.hasStates = len(r.layout.texts(rows, StateField)) > 0
}

func (r *reader) skip(skip Skip) { r.table.Skipped = append(r.table.Skipped, skip) }

// plainCell returns a cell without what shops put around it so that spreadsheets keep it as text: ="0012" or '0012.
func plainCell(text string) string {
	text = strings.TrimSpace(text)
	if strings.HasPrefix(text, `="`) && len(text) > 2 && strings.HasSuffix(text, `"`) {
		return strings.TrimSpace(text[2 : len(text)-1])
	}
	return text
}
