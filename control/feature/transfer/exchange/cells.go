package exchange

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"time"
	"unicode/utf8"
)

// Cells reads any table row by row, in all the encodings, separators and workbooks that tables of links may have. It
// does not know what the cells mean.
type Cells struct {
	// Header is the row that names the columns. Rows above it are skipped.
	Header CellRow
	// Separator is what stands between the cells of a text; a comma for workbooks.
	Separator byte
	// OtherSheets is how many sheets of a workbook follow the first, which alone is read.
	OtherSheets int
	// DayZero is as in datetime.Options.
	DayZero time.Time

	text *text
	rows *framer
}

// CellRow is a row that is not empty.
type CellRow struct {
	// Line is where it begins in a text, or its row in a sheet, from 1.
	Line  int
	Cells []string
	// Err says what is wrong with the row, as a clause whose subject is the row.
	Err error
}

// ErrNoHeader says that none of a table's first rows names its columns.
var ErrNoHeader = errors.New("the first line must name the columns, such as order,value,currency,click")

// OpenCells finds a table's header: the first of its first rows, with any separator, that score rates highest above
// zero. The caller must close it.
func OpenCells(file []byte, score func(row []string) int) (*Cells, error) {
	text, err := openText(bytes.NewReader(file), encodingOfAmounts(file), uint64(len(file)))
	if err != nil {
		return nil, err
	}
	c := &Cells{text: text}
	if text.sheet != nil {
		c.OtherSheets, c.DayZero = text.sheet.Others, text.sheet.DayZero
	}
	if !c.findHeader(score) {
		return nil, errors.Join(ErrNoHeader, c.Close())
	}
	c.rows = c.framerOf(text, c.Separator)
	for {
		row, err := nextCells(c.rows, c.Separator)
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		if row.Line >= c.Header.Line {
			return c, nil
		}
	}
}

// encodingOfAmounts returns the encoding of a file where detecting would go wrong, or else nothing. Detecting goes by
// words, and a table of amounts may have nothing beyond ASCII but the sign of a currency.
func encodingOfAmounts(file []byte) string {
	if utf8.Valid(file) {
		return "UTF-8"
	}
	const westernSigns, chineseYen = "\x80\xa0\xa3\xa5", "\xa3\xa4" // € no-break space £ ¥, and ￥
	high, western := 0, 0
	for _, b := range file {
		if b >= utf8.RuneSelf {
			high++
			western += min(bytes.IndexByte([]byte(westernSigns), b)+1, 1)
		}
	}
	switch high {
	case western:
		return "windows-1252"
	case len(chineseYen) * bytes.Count(file, []byte(chineseYen)):
		return "GB18030"
	}
	return ""
}

func (c *Cells) framerOf(from io.Reader, separator byte) *framer {
	rows := newFramer(from, separator)
	rows.byRow = c.text.sheet != nil
	return rows
}

func (c *Cells) findHeader(score func(row []string) int) (found bool) {
	candidates := separators
	told, isTold := toldSeparator(c.text.head)
	switch {
	case c.text.sheet != nil:
		candidates = []byte{','}
	case isTold:
		candidates = []byte{told}
	}
	best := 0
	for _, separator := range candidates {
		rows := c.framerOf(bytes.NewReader(wholeLines(c.text.head)), separator)
		for range headerWithin {
			row, err := nextCells(rows, separator)
			if err != nil {
				break
			}
			if row.Err != nil || isTold && row.Line == 1 {
				continue
			}
			if rating := score(row.Cells); rating > best {
				best, c.Header, c.Separator = rating, row, separator
			}
		}
	}
	return best > 0
}

// Next returns the next row below the header, or io.EOF.
func (c *Cells) Next() (CellRow, error) {
	row, err := nextCells(c.rows, c.Separator)
	if err == nil && row.Err == nil && c.rows.cut && len(row.Cells) < len(c.Header.Cells) {
		row.Err = errCutRow
	}
	return row, err
}

// nextCells fails on a row that exceeds a limit, or whose quote is never closed: what follows it cannot be trusted.
func nextCells(rows *framer, separator byte) (CellRow, error) {
	for {
		record, line, wrong, end := rows.next()
		if end != nil {
			return CellRow{}, end
		}
		if errors.Is(wrong, errTooLong) {
			return CellRow{}, fmt.Errorf("line %d is longer than %d KiB; shorten it, or close its quotes",
				line, MaxRecord>>10)
		}
		if errors.Is(wrong, errStray) {
			return CellRow{}, fmt.Errorf("line %d has a quote that is never closed; write a quote inside a quoted field as two quotes", line)
		}
		if wrong == nil && isBlank(record, separator) {
			continue
		}
		cells := appendFields(nil, string(record), separator)
		if len(cells) > MaxCells {
			return CellRow{}, fmt.Errorf("line %d has more than %d columns; write each order on a line of its own",
				line, MaxCells)
		}
		return CellRow{Line: int(line), Cells: cells, Err: wrong}, nil
	}
}

// Close frees what a workbook holds.
func (c *Cells) Close() error {
	if c.text.sheet == nil {
		return nil
	}
	return c.text.sheet.Close()
}
