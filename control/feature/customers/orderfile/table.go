package orderfile

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"strings"

	"suodi/control/feature/transfer/exchange"
)

// maxRowBytes is the length of the longest row.
const maxRowBytes = 256 << 10

// FileError refuses a whole file, not only one of its rows. Its text is for users.
type FileError struct{ error }

func refuseFile(err error) error { return &FileError{err} }

func isFileError(err error) bool { return errors.As(err, new(*FileError)) }

// table reads the cells of a file.
type table struct {
	columns []string // names, in lower case
	text    []byte
	rows    *csv.Reader
	// window is the part of the file that rows may read next. It ends shortly after the longest possible row, because
	// package csv has no limits of its own.
	window *io.LimitedReader
	unread *bytes.Reader
}

// openTable reads the first line of a file.
func openTable(text []byte) (*table, error) {
	t := &table{text: text, unread: bytes.NewReader(text)}
	t.window = &io.LimitedReader{R: t.unread}
	t.rows = csv.NewReader(t.window)
	t.rows.Comma = separatorOf(text)
	t.rows.FieldsPerRecord = -1 // Rows may differ in length.
	t.rows.TrimLeadingSpace = true
	t.rows.ReuseRecord = true
	names, err := t.read()
	if isFileError(err) {
		return nil, err
	}
	if err != nil {
		return nil, refuseFile(errors.New("the first line must name the columns, such as order,value,currency,click"))
	}
	for _, name := range names {
		t.columns = append(t.columns, strings.ToLower(strings.TrimSpace(name)))
	}
	return t, nil
}

// separatorOf returns a comma, unless the first line has more tabs or semicolons.
func separatorOf(text []byte) rune {
	firstLine, _, _ := bytes.Cut(text, []byte("\n"))
	commas := bytes.Count(firstLine, []byte(","))
	for _, separator := range "\t;" {
		if bytes.Count(firstLine, []byte{byte(separator)}) > commas {
			return separator
		}
	}
	return ','
}

// read returns the next row, which is valid until the next call. Its errors are io.EOF, a FileError, or one of package
// csv about this row.
func (t *table) read() ([]string, error) {
	start := t.rows.InputOffset()
	rest := t.text[start:]
	start += int64(len(rest) - len(bytes.TrimLeft(rest, "\r\n"))) // Empty lines are skipped.
	buffered := int64(len(t.text) - t.unread.Len())
	t.window.N = start + maxRowBytes + 1 - buffered
	cells, err := t.rows.Read()
	if t.rows.InputOffset()-start > maxRowBytes {
		return nil, refuseFile(fmt.Errorf("line %d is longer than %d KiB; shorten it, or close its quotes",
			t.lineAt(start), maxRowBytes>>10))
	}
	if len(cells) > exchange.MaxCells {
		return nil, refuseFile(fmt.Errorf("line %d has more than %d columns; write each order on a line of its own",
			t.lineAt(start), exchange.MaxCells))
	}
	return cells, err
}

// lineAt returns the number of the line at an offset, from 1.
func (t *table) lineAt(offset int64) int { return 1 + bytes.Count(t.text[:offset], []byte("\n")) }

// named returns those cells of a row that are in a column with a name.
func (t *table) named(cells []string) []string { return cells[:min(len(cells), len(t.columns))] }
