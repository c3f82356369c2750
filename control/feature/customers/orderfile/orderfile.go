// Package orderfile reads CSV files of orders, whose first line names the fields of sales.Report in lower case. It must
// know neither HTTP nor the state: package orders checks what it has read.
package orderfile

import (
	"context"
	"encoding/csv"
	"errors"
	"io"
	"iter"
	"strings"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
)

// The columns that have amounts.
const (
	valueColumn    = "value"
	refundedColumn = "refunded"
)

// File is a file of orders.
type File struct {
	table   *table
	amounts *sales.Amounts
}

// Row is a row of a file.
type Row struct {
	// Line is where it is in the file, from 1.
	Line   int
	Report sales.Report
	// Err says why the row cannot be read. The other rows can be used all the same.
	Err error
}

// Open looks through a file in UTF-8 to learn how its amounts are written. So it refuses a file that exceeds a limit,
// with a FileError, before any of its orders is stored.
func Open(ctx context.Context, text []byte) (*File, error) {
	amounts, err := learnAmounts(ctx, text)
	if err != nil {
		return nil, err
	}
	table, err := openTable(text)
	if err != nil {
		return nil, err
	}
	return &File{table: table, amounts: amounts}, nil
}

func learnAmounts(ctx context.Context, text []byte) (*sales.Amounts, error) {
	table, err := openTable(text)
	if err != nil {
		return nil, err
	}
	// Spreadsheets separate cells by semicolons where the comma separates decimals.
	amounts := &sales.Amounts{Comma: table.rows.Comma == ';'}
	for ctx.Err() == nil {
		cells, err := table.read()
		if errors.Is(err, io.EOF) {
			return amounts, nil
		}
		if isFileError(err) {
			return nil, err
		}
		for i, cell := range table.named(cells) {
			if table.columns[i] == valueColumn || table.columns[i] == refundedColumn {
				amounts.Note(cell)
			}
		}
	}
	return nil, ctx.Err()
}

// AmountExample shows by one of the file's amounts how they are read.
func (f *File) AmountExample() string { return f.amounts.Example() }

// Rows reads the rows, once. An order of which only the day is known was placed now at the latest.
func (f *File) Rows(now time.Time) iter.Seq[Row] {
	return func(yield func(Row) bool) {
		for {
			cells, err := f.table.read()
			if errors.Is(err, io.EOF) {
				return
			}
			row := Row{Err: err}
			var syntax *csv.ParseError
			if errors.As(err, &syntax) {
				row.Line = syntax.Line
			} else if err == nil {
				row.Line, _ = f.table.rows.FieldPos(0)
				row.Report, row.Err = f.report(cells, now)
			}
			if !yield(row) {
				return
			}
		}
	}
}

// report returns the order in a row.
func (f *File) report(cells []string, now time.Time) (sales.Report, error) {
	var report sales.Report
	for i, cell := range f.table.named(cells) {
		if cell == "" {
			continue
		}
		column := f.table.columns[i]
		if err := f.setField(&report, column, strings.TrimSpace(cell), now); err != nil {
			return report, link.Refuse(column, cell, "cannot be read",
				"write amounts like 29.90 and times like 2026-12-01 or 2026-12-01T08:00:00Z")
		}
	}
	if report.Order == "" {
		return report, link.Refuse("order", "", "is missing", "give each row its order number, so that it counts once")
	}
	return report, nil
}

// setField sets the field that a column names. It ignores other columns.
func (f *File) setField(report *sales.Report, column, text string, now time.Time) (err error) {
	switch column {
	case "click":
		report.Click = text
	case "customer":
		report.Customer = text
	case "name":
		report.Name = text
	case "currency":
		report.Currency = text
	case "order":
		report.Order = text
	case "domain":
		report.Domain = text
	case valueColumn:
		report.Value, err = f.amounts.Read(text)
	case refundedColumn:
		report.Refunded, err = f.amounts.Read(text)
	case "at":
		report.At, err = time.Parse(time.RFC3339, text)
		if err != nil {
			report.At, err = time.Parse(time.DateOnly, text)
			report.Latest = now
		}
	}
	return err
}
