package exchange

import (
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"suodi/control/protocol/link"
)

// Limits of a sheet in Excel.
const (
	maxSheetRows = 1 << 20
	maxCellText  = 32767 // characters
)

// book is a workbook that is being written: one sheet with the columns of native CSV. Texts are never formulas, and dates
// have the time zone of the link's domain, in which they are also read.
type book struct {
	file  *excelize.File
	sheet *excelize.StreamWriter
	date  int // the style of dates
	rows  int
	zone  func(link.Domain) *time.Location
}

func newBook() (*book, error) {
	b := &book{file: excelize.NewFile(), zone: func(link.Domain) *time.Location { return time.UTC }}
	format := "yyyy-mm-dd hh:mm:ss"
	var err error
	if b.date, err = b.file.NewStyle(&excelize.Style{CustomNumFmt: &format}); err != nil {
		return nil, err
	}
	if b.sheet, err = b.file.NewStreamWriter("Sheet1"); err != nil {
		return nil, err
	}
	var names []any
	for _, name := range tableColumns() {
		names = append(names, name)
	}
	return b, b.add(names)
}

func (b *book) add(cells []any) error {
	b.rows++
	at, err := excelize.CoordinatesToCellName(1, b.rows)
	if err != nil {
		return err
	}
	return b.sheet.SetRow(at, cells)
}

// InTimeZones sets the time zones of domains, in which a workbook has its dates; without it they are in UTC. It has no
// effect on other formats.
func (w *Writer) InTimeZones(zone func(link.Domain) *time.Location) {
	if w.book != nil {
		w.book.zone = zone
	}
}

func (w *Writer) xlsx(l *link.Link) error {
	values, err := w.tableValues(l)
	if err != nil {
		return err
	}
	cells := make([]any, len(values))
	for i, value := range values {
		if strings.Contains(value, "'") { // reading removes some apostrophes, as it does from CSV
			value = w.escape(value)
		}
		if len(value) > maxCellText {
			w.omitted.add(l, "has a value of more than 32,767 bytes, which Excel cuts off")
			return nil
		}
		cells[i] = value
	}
	if w.book.rows == maxSheetRows {
		w.omitted.add(l, "is beyond the last row a sheet can have")
		return nil
	}
	date := func(column int, at *time.Time) {
		if at != nil && !at.IsZero() {
			cells[column] = excelize.Cell{
				StyleID: w.book.date,
				Value:   at.In(w.book.zone(l.Domain)).Truncate(time.Second),
			} // readers round what the format does not show
		}
	}
	for i := range tableFields {
		switch field := tableFields[i].In(l).(type) {
		case *time.Time:
			date(i, field)
		case **time.Time:
			date(i, *field)
		case *int:
			cells[i] = *field
		case *uint64:
			cells[i] = *field
		}
	}
	date(len(tableFields), l.NotBefore)
	return w.book.add(cells)
}

// finish writes the workbook.
func (b *book) finish(w *Writer) error {
	if err := b.sheet.Flush(); err != nil {
		return err
	}
	if _, err := b.file.WriteTo(w.out); err != nil {
		return err
	}
	return b.file.Close()
}
