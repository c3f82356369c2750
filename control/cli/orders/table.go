package orders

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"suodi/control/client"
	"suodi/control/feature/customers/orderfile"
	"suodi/control/feature/transfer/exchange"
)

// redacted writes a table again, with only what the server needs of it. Rows keep their numbers.
type redacted struct {
	text bytes.Buffer
	rows *csv.Writer
	line int // of the next row
}

func newRedacted(cells *exchange.Cells) (*redacted, error) {
	r := &redacted{line: 1}
	r.rows = csv.NewWriter(&r.text)
	r.rows.Comma = rune(cells.Separator) // It says which decimal mark is usual.
	return r, r.add(cells.Header.Line, cells.Header.Cells)
}

var withoutLineEnds = strings.NewReplacer("\r", " ", "\n", " ")

func (r *redacted) add(line int, cells []string) error {
	for ; r.line < line; r.line++ {
		r.text.WriteByte('\n')
	}
	r.line++
	for i, cell := range cells {
		cells[i] = withoutLineEnds.Replace(cell)
	}
	err := r.rows.Write(cells)
	r.rows.Flush()
	return errors.Join(err, r.rows.Error())
}

// addRows adds the rows below the header, given what the server has made of that.
func (r *redacted) addRows(cells *exchange.Cells, header *client.ImportConversionsResult, people *hasher) error {
	label, err := regexp.Compile("(?i)" + header.TotalLabel)
	if err != nil {
		return fmt.Errorf("read the server's answer: %w", err)
	}
	for {
		row, err := cells.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		kept, err := redact(row, header.Columns, label, people)
		if err != nil {
			return fmt.Errorf("line %d: %w", row.Line, err)
		}
		if err := r.add(row.Line, kept); err != nil {
			return err
		}
	}
}

// redact returns a row without the cells that are not read, and with ids for people.
func redact(
	row exchange.CellRow, columns []client.OrderColumn, label *regexp.Regexp, people *hasher,
) ([]string, error) {
	kept := make([]string, len(columns))
	beyond := row.Cells[min(len(row.Cells), len(columns)):]
	if row.Err != nil || strings.TrimSpace(strings.Join(beyond, "")) != "" {
		// Its cells may have slipped into other columns. The server refuses it, and the order that it begins with.
		if columns[0].Field == string(orderfile.OrderField) {
			kept[0] = row.Cells[0]
		}
		return append(kept, "?"), nil
	}
	for i, cell := range row.Cells[:len(row.Cells)-len(beyond)] {
		var err error
		field, cell := orderfile.Field(columns[i].Field), strings.TrimSpace(cell)
		switch {
		case cell == "":
		case (field == "" || field == orderfile.ItemField) && label.MatchString(cell):
			kept[i] = "total"
		case field == orderfile.ItemField:
			kept[i] = "1"
		case field == orderfile.CustomerField || field == orderfile.PartnerField:
			kept[i], err = people.idOf(cell)
		case field != "":
			kept[i] = cell
		}
		if err != nil {
			return nil, err
		}
	}
	return kept, nil
}
