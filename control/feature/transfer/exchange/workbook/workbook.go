// Package workbook reads the first sheet of a spreadsheet file as CSV: .xlsx through
// excelize, and .ods. Cells have their displayed text, except for dates, which are
// in ISO 8601 whatever the cell's format. It must know nothing of links.
package workbook

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// MaxSize is the greatest size of a workbook, in bytes: it is held in memory.
const MaxSize = 64 << 20

// maxUnpacked is its greatest unpacked size, in bytes.
const maxUnpacked = 1 << 30

// maxRowText is the length at which a row is cut off, in bytes. No importer reads rows that long, and
// a workbook can repeat a text in every cell for a few bytes.
const maxRowText = 2 << 20

// Sheet is a sheet as CSV in UTF-8, with commas, quotes and \n, and a record for
// each row, even empty ones.
type Sheet struct {
	Name   string
	Others int // number of other sheets, which are not read
	// DayZero is day 0 of dates stored as numbers, if the workbook sets it. Cells that
	// lost their date format are returned as such numbers.
	DayZero time.Time

	rows rows
	buf  bytes.Buffer
	err  error
}

// rows iterates over rows until io.EOF.
type rows interface {
	next() ([]string, error)
	io.Closer
}

// Errors of files that are neither text nor a supported workbook. Each is a clause
// whose subject is the file.
var (
	errOldExcel = errors.New("is an old Excel workbook (.xls), or has a password; save it as .xlsx or as CSV in UTF-8")
	errBinary   = errors.New("is a binary Excel workbook (.xlsb); save it as .xlsx or as CSV in UTF-8")
	errNumbers  = errors.New("is an Apple Numbers document; export it as CSV in UTF-8 or as an Excel workbook")
	errArchive  = errors.New("is a zip archive; unpack it and import what is inside")
	errGzip     = errors.New("is compressed with gzip; unpack it first")
	errPDF      = errors.New("is a PDF document; export the table as CSV")
	errPage     = errors.New("is a web page, even if its name says .xls; open it in a spreadsheet program and save it as CSV in UTF-8")
	errPicture  = errors.New("is a picture; export the table as CSV")
	errTooLarge = fmt.Errorf("is a workbook of more than %d MiB; save it as CSV in UTF-8", MaxSize>>20)
)

// Check checks the beginning of a file. is reports that Open may read it as a
// workbook, err that it is another kind of binary file.
func Check(head []byte) (is bool, err error) {
	begins := func(marks ...string) bool {
		return slices.ContainsFunc(marks, func(mark string) bool { return bytes.HasPrefix(head, []byte(mark)) })
	}
	text := strings.ToLower(string(bytes.TrimSpace(head[:min(len(head), 2048)])))
	switch {
	case begins("PK\x03\x04"):
		return true, nil
	case begins("\xd0\xcf\x11\xe0"):
		return false, errOldExcel
	case begins("\x1f\x8b"):
		return false, errGzip
	case begins("%PDF-"):
		return false, errPDF
	case begins("\x89PNG", "\xff\xd8\xff", "GIF8"):
		return false, errPicture
	case strings.HasPrefix(text, "<!doctype html"),
		strings.HasPrefix(text, "<html"),
		strings.HasPrefix(text, "<table"),
		strings.HasPrefix(text, "<?xml") && strings.Contains(text, "workbook"):
		return false, errPage
	}
	return false, nil
}

// Open reads a workbook. size is in bytes, 0 if unknown, and lets Open reject a file that is
// too large before reading it. Errors are clauses whose subject is the file.
func Open(from io.Reader, size uint64) (*Sheet, error) {
	if size > MaxSize {
		return nil, errTooLarge
	}
	file := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	if _, err := file.ReadFrom(io.LimitReader(from, MaxSize+1)); err != nil {
		return nil, err
	}
	data := file.Bytes()
	if len(data) > MaxSize {
		return nil, errTooLarge
	}
	if bytes.Count(data, []byte(entryMark)) > maxEntries {
		return nil, errComplex
	}
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, fmt.Errorf("is a workbook that is damaged: %w", err)
	}
	has := func(name string) bool {
		return slices.ContainsFunc(archive.File, func(f *zip.File) bool { return strings.EqualFold(f.Name, name) })
	}
	switch {
	case has("xl/workbook.xml"):
		return openExcel(archive, len(data))
	case has("content.xml") && has("mimetype"):
		return openDocument(archive)
	case has("xl/workbook.bin"):
		return nil, errBinary
	case has("Index/Document.iwa") || has("Index.zip"):
		return nil, errNumbers
	}
	return nil, errArchive
}

// Read reads the sheet as CSV.
func (s *Sheet) Read(p []byte) (int, error) {
	for s.buf.Len() == 0 && s.err == nil {
		s.err = s.fill()
	}
	if s.buf.Len() > 0 {
		return s.buf.Read(p)
	}
	return 0, s.err
}

// Close frees the workbook's resources. It may be called repeatedly.
func (s *Sheet) Close() error { return s.rows.Close() }

// fill writes the next row to the buffer. A panic of the third-party decoder on
// untrusted input is reported as a damaged file.
func (s *Sheet) fill() (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the workbook is damaged: %v", cause)
		}
	}()
	cells, err := s.rows.next()
	if err != nil {
		return err
	}
	for i, cell := range cells {
		if s.buf.Len() > maxRowText {
			break
		}
		if i > 0 {
			s.buf.WriteByte(',')
		}
		if strings.ContainsAny(cell, "\",\r\n") || strings.TrimSpace(cell) != cell {
			cell = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
		}
		s.buf.WriteString(cell)
	}
	s.buf.WriteByte('\n')
	return nil
}
