package exchange

import (
	"bytes"
	"errors"
	"fmt"
	"io"
)

const (
	// MaxRecord is the greatest length of a record, in bytes.
	MaxRecord = 1 << 20
	// MaxCells is the greatest number of cells in a row, as in Excel.
	MaxCells = 1 << 14
	// maxQuoted is how far a record may continue after an unclosed quote, in
	// bytes. Then the reader goes back to the end of the line, at most once per
	// maxQuoted bytes.
	maxQuoted = 256 << 10

	readSize = 64 << 10
)

// Errors of a single record. Reading continues after it.
var (
	errTooLong = fmt.Errorf("is longer than %d KiB; shorten it", MaxRecord>>10)
	errCells   = fmt.Errorf("has more than %d columns; write each link on a line of its own", MaxCells)
	errStray   = errors.New("has a quote that is never closed; write a quote inside a quoted field as two quotes")
	errNUL     = errors.New("has a NUL byte; save the file as UTF-8 text")
	errCutRow  = errors.New("is the last row and has fewer columns than the others; fetch the file again, or end the row with a line break if it is complete")
)

// framer splits a file into records: lines, which end in \n, \r\n or \r, or,
// with a comma, rows of CSV (RFC 4180), where quoted line ends are text. It
// holds one record at a time.
type framer struct {
	from  io.Reader
	comma byte // 0: lines
	buf   []byte
	start int // of the next record in buf
	err   error
	line  int64 // number of the next record's line, from 1
	byRow bool  // number records, not lines: a cell of a sheet may have several lines
	cut   bool  // the last record had no line end, so that the file may be incomplete
}

func newFramer(from io.Reader, comma byte) *framer {
	return &framer{from: from, comma: comma, line: 1}
}

// fill reads more data, and reports whether there was any.
func (f *framer) fill() bool {
	if f.err != nil {
		return false
	}
	if f.start > 0 {
		f.buf = f.buf[:copy(f.buf, f.buf[f.start:])]
		f.start = 0
	}
	n := len(f.buf)
	if cap(f.buf)-n < readSize {
		f.buf = append(make([]byte, 0, max(2*cap(f.buf), n+readSize)), f.buf...)
	}
	for range 100 {
		var got int
		got, f.err = f.from.Read(f.buf[n : n+readSize])
		f.buf = f.buf[:n+got]
		if got > 0 || f.err != nil {
			return got > 0
		}
	}
	f.err = io.ErrNoProgress
	return false
}

// next returns the next record without its line end, valid until the next call,
// and its line number. err concerns only this record, end the rest of the file.
func (f *framer) next() (record []byte, line int64, err, end error) {
	length, lines, open := f.measure()
	if f.start == len(f.buf) && length == 0 {
		if errors.Is(f.err, io.EOF) {
			return nil, 0, nil, io.EOF
		}
		return nil, 0, nil, f.err
	}
	if f.start+length == len(f.buf) && f.err != nil && !errors.Is(f.err, io.EOF) {
		return nil, 0, nil, f.err // the record is incomplete
	}
	line = f.line
	switch {
	case open:
		// The quote was never closed: only its first line is lost.
		length, err = bytes.IndexAny(f.buf[f.start:], "\r\n"), errStray
		if length < 0 { // the line is longer than what was read of it
			f.discard()
			return nil, line, errStray, nil
		}
		lines = 0
	case length > MaxRecord:
		f.discard()
		return nil, line, errTooLong, nil
	}
	behind := f.lineEnd(length) // before the record is taken, as reading more moves it
	f.cut = behind == 0
	record = f.buf[f.start : f.start+length]
	f.start += length + behind
	if !f.byRow {
		f.line += lines
	}
	if behind > 0 {
		f.line++
	}
	if err == nil && bytes.IndexByte(record, 0) >= 0 {
		err = errNUL
	}
	return record, line, err, nil
}

// measure returns the length of the next record, more than MaxRecord if it is
// too long, and the number of line ends within. open reports an unclosed quote.
func (f *framer) measure() (length int, lines int64, open bool) {
	quoted, fresh := false, true // inside quotes; at the beginning of a field
	for i := 0; ; i++ {
		if f.start+i == len(f.buf) && !f.fill() {
			return i, lines, quoted
		}
		if quoted && i > maxQuoted {
			return i, lines, true
		}
		if i > MaxRecord {
			return i, lines, false
		}
		if !quoted && !fresh || f.comma == 0 {
			i += f.plain(f.buf[f.start+i:])
			if f.start+i == len(f.buf) {
				i--
				fresh = false
				continue
			}
		}
		c := f.buf[f.start+i]
		switch {
		case quoted && c == '"':
			quoted = false // a second quote reopens it
			fresh = true
			continue
		case quoted:
			if c == '\n' || c == '\r' && !f.follows(i, '\n') {
				lines++
			}
		case c == '\n' || c == '\r':
			return i, lines, false
		case fresh && c == '"' && f.comma != 0:
			quoted = true
		}
		fresh = f.comma != 0 && c == f.comma
	}
}

// plain returns how many bytes at the beginning of b are neither line ends nor
// separators.
func (f *framer) plain(b []byte) int {
	for i, c := range b {
		if c == '\n' || c == '\r' || c == f.comma && f.comma != 0 {
			return i
		}
	}
	return len(b)
}

// follows reports whether the byte after the i-th of the record is c.
func (f *framer) follows(i int, c byte) bool {
	if f.start+i+1 == len(f.buf) && !f.fill() {
		return false
	}
	return f.buf[f.start+i+1] == c
}

// lineEnd returns the length of the line end after a record of the given
// length, 0 at the end of the file.
func (f *framer) lineEnd(length int) int {
	if f.start+length == len(f.buf) && !f.fill() {
		return 0
	}
	switch f.buf[f.start+length] {
	case '\r':
		if f.follows(length, '\n') {
			return 2
		}
		return 1
	case '\n':
		return 1
	}
	return 0
}

// discard skips a record that is too long.
func (f *framer) discard() {
	for {
		if n := bytes.IndexAny(f.buf[f.start:], "\r\n"); n >= 0 {
			f.start += n
			f.start += f.lineEnd(0)
			f.line++
			return
		}
		f.start = len(f.buf)
		if !f.fill() {
			return
		}
	}
}

// appendFields appends the fields of a row of CSV to dst, but at most one more than MaxCells.
func appendFields(dst []string, row string, comma byte) []string {
	for len(dst) <= MaxCells {
		if len(row) > 0 && row[0] == '"' {
			field, rest := cutQuoted(row)
			dst = append(dst, field)
			if rest == "" {
				return dst
			}
			if rest[0] == comma {
				row = rest[1:]
				continue
			}
			// Text after the closing quote belongs to the field.
			more := indexByte(rest, comma)
			dst[len(dst)-1] += rest[:more]
			if more == len(rest) {
				return dst
			}
			row = rest[more+1:]
			continue
		}
		n := indexByte(row, comma)
		dst = append(dst, row[:n])
		if n == len(row) {
			return dst
		}
		row = row[n+1:]
	}
	return dst
}

// cutQuoted returns the text of the quoted field that row begins with, and what
// follows the quote.
func cutQuoted(row string) (field, rest string) {
	var b []byte
	row = row[1:]
	for {
		n := indexByte(row, '"')
		switch {
		case n == len(row): // never closed
			return string(b) + row, ""
		case n+1 < len(row) && row[n+1] == '"':
			b = append(b, row[:n+1]...)
			row = row[n+2:]
		case b == nil:
			return row[:n], row[n+1:]
		default:
			return string(append(b, row[:n]...)), row[n+1:]
		}
	}
}

// indexByte returns the index of c in s, len(s) if it is missing.
func indexByte(s string, c byte) int {
	for i := range len(s) {
		if s[i] == c {
			return i
		}
	}
	return len(s)
}
