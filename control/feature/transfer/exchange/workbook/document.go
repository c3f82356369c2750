package workbook

import (
	"archive/zip"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
)

const (
	// maxColumns is how many cells are read per row.
	maxColumns = 1000
	// maxRows is how many rows are read per sheet, which is also the limit of
	// spreadsheet programs.
	maxRows = 1 << 20
)

// documentSheet is the first sheet of an OpenDocument spreadsheet: OASIS
// OpenDocument 1.3, part 3, section 9.
type documentSheet struct {
	content io.Closer
	from    *xml.Decoder
	empty   int      // empty rows to return before row
	row     []string // last row read
	again   int      // how often it is still to be returned
	given   int
}

func openDocument(archive *zip.Reader) (*Sheet, error) {
	content, err := archive.Open("content.xml")
	if err != nil {
		return nil, fmt.Errorf("is an OpenDocument file that cannot be read: %w", err)
	}
	s := &documentSheet{content: content, from: xml.NewDecoder(&markup{from: io.LimitReader(content, maxUnpacked)})}
	var zero time.Time
	for {
		token, err := s.from.Token()
		if errors.Is(err, errComplex) {
			return nil, err
		}
		if err != nil {
			return nil, errors.New("is an OpenDocument file without a sheet; save it as CSV in UTF-8")
		}
		start, _ := token.(xml.StartElement)
		switch start.Name.Local {
		case "null-date":
			zero, _ = time.Parse(time.DateOnly, attribute(start, "date-value")) // the default if it is missing
		case "table":
			return &Sheet{Name: attribute(start, "name"), DayZero: zero, rows: s}, nil
		}
	}
}

func (s *documentSheet) Close() error { return s.content.Close() }

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// repeated returns how many equal cells or rows an element represents.
func repeated(e xml.StartElement, name string) int {
	if n, err := strconv.Atoi(attribute(e, name)); err == nil && n > 0 {
		return n
	}
	return 1
}

// next returns the next row. Empty rows are only returned when a non-empty one
// follows, as sheets end in a million of them.
func (s *documentSheet) next() ([]string, error) {
	for s.again == 0 {
		n, err := s.read()
		switch {
		case errors.Is(err, errComplex):
			return nil, fmt.Errorf("the file %w", err)
		case err != nil:
			return nil, err
		case len(s.row) == 0:
			s.empty += n
		default:
			s.again = n
		}
	}
	if s.given++; s.given > maxRows {
		return nil, io.EOF
	}
	if s.empty > 0 {
		s.empty--
		return nil, nil
	}
	s.again--
	return s.row, nil
}

// read reads the next row and returns how often it is repeated.
func (s *documentSheet) read() (n int, err error) {
	for {
		token, err := s.from.Token()
		if err != nil {
			return 0, err
		}
		switch e := token.(type) {
		case xml.StartElement:
			if e.Name.Local == "table-row" {
				s.row, err = s.cells()
				return repeated(e, "number-rows-repeated"), err
			}
		case xml.EndElement:
			if e.Name.Local == "table" {
				return 0, io.EOF
			}
		}
	}
}

// cells reads the cells of a row up to the last non-empty one.
func (s *documentSheet) cells() (row []string, err error) {
	empty := 0
	for {
		token, err := s.from.Token()
		if err != nil {
			return nil, err
		}
		switch e := token.(type) {
		case xml.StartElement:
			if e.Name.Local != "table-cell" && e.Name.Local != "covered-table-cell" {
				continue
			}
			text, err := s.cell(e)
			if err != nil {
				return nil, err
			}
			n := repeated(e, "number-columns-repeated")
			if text == "" {
				empty += n
				continue
			}
			for ; empty > 0 && len(row) < maxColumns; empty-- {
				row = append(row, "")
			}
			for ; n > 0 && len(row) < maxColumns; n-- {
				row = append(row, text)
			}
		case xml.EndElement:
			if e.Name.Local == "table-row" {
				return row, nil
			}
		}
	}
}

// cell returns the displayed text of a cell, but dates in ISO 8601.
func (s *documentSheet) cell(start xml.StartElement) (string, error) {
	var shown strings.Builder
	paragraphs, depth, notes := 0, 1, 0
	for depth > 0 {
		token, err := s.from.Token()
		if err != nil {
			return "", err
		}
		switch e := token.(type) {
		case xml.StartElement:
			depth++
			switch e.Name.Local {
			case "annotation":
				notes = depth
			case "p":
				if paragraphs++; paragraphs > 1 && notes == 0 {
					shown.WriteByte('\n')
				}
			case "s":
				shown.WriteString(strings.Repeat(" ", min(repeated(e, "c"), 100)))
			case "line-break":
				shown.WriteByte('\n')
			}
		case xml.EndElement:
			if depth == notes {
				notes, paragraphs = 0, 0
			}
			depth--
		case xml.CharData:
			if notes == 0 && depth > 1 {
				shown.Write(e)
			}
		}
	}
	if date := attribute(start, "date-value"); date != "" {
		day := strings.TrimSuffix(date, "T00:00:00") // which some programs write for days, others not even for midnight
		if len(day) == len(time.DateOnly) && strings.Contains(shown.String(), ":00") {
			day += "T00:00:00"
		}
		return day, nil
	}
	if value := attribute(start, "value"); value != "" && strings.ContainsAny(shown.String(), "#E") {
		return value, nil // the text was too wide for its column
	}
	return shown.String(), nil
}
