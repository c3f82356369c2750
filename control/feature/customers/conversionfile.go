package customers

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"google.golang.org/protobuf/proto"

	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/control/state/catalog"
)

const (
	// MaxSalesAtOnce is how many bytes of a file's sales share an entry, and maxSaleFile the size of the file.
	MaxSalesAtOnce, maxSaleFile = 256 << 10, 32 << 20
	// maxSaleRow is the length of a row, in bytes.
	maxSaleRow = 256 << 10
	// maxSaleProblems is how many wrong rows of a file are reported.
	maxSaleProblems = 100
)

type importConversionsInput struct {
	RawBody []byte `contentType:"text/csv"`
}

type conversionProblem struct {
	Row    int    `json:"row" doc:"Line of the file, from 1."`
	Detail string `json:"detail"`
}

type importConversionsOutput struct {
	Body struct {
		Accepted int                 `json:"accepted" doc:"Number of valid rows, including those that had been reported before."`
		Known    int                 `json:"known" doc:"How many of the valid rows had been reported before."`
		Wrong    int                 `json:"wrong" doc:"Number of invalid rows, which are skipped."`
		Problems []conversionProblem `json:"problems" doc:"What is wrong with the first 100 invalid rows."`
		Amounts  string              `json:"amounts,omitempty" doc:"How amounts were read; for example, 1.234,50 was read as 1234.5. The decimal separator is detected from all amounts in the file."`
	}
}

// refuse counts a row that was not used, and says why if it is among the first.
func (out *importConversionsOutput) refuse(line int, why string) {
	out.Body.Wrong++
	if len(out.Body.Problems) < maxSaleProblems {
		out.Body.Problems = append(out.Body.Problems, conversionProblem{line, why})
	}
}

func (s *Service) registerConversionFiles(to *endpoint.Operations) {
	file := endpoint.Operation(
		"import-conversions", "POST /v1/conversions/file", "conversions",
		"Report orders from a CSV file",
	)
	file.Description = "The first line names the columns, which are the fields of POST /v1/conversions. Sending the file again changes nothing, as each order counts once."
	file.MaxBodyBytes = maxSaleFile
	endpoint.Register(to, file, s.importConversions)
}

func (s *Service) importConversions(ctx context.Context, in *importConversionsInput) (*importConversionsOutput, error) {
	view, key, err := s.saleContext(ctx)
	if err != nil {
		return nil, err
	}
	out := &importConversionsOutput{}
	out.Body.Problems = []conversionProblem{}
	file, err := transfer.DecodeText(in.RawBody)
	if err != nil {
		return nil, err
	}
	amounts, err := noteAmounts(ctx, file)
	if err != nil {
		return nil, err
	}
	out.Body.Amounts = amounts.Example()
	table, err := openSaleTable(file)
	if err != nil {
		return nil, err
	}
	var waiting []*feedpb.Sale
	var lines []int // of the waiting orders
	size := 0
	send := func() error {
		if len(waiting) == 0 {
			return nil
		}
		done, _, err := s.Change(ctx, endpoint.NewRequest(endpoint.WriteInput{}, http.StatusOK), addSales(ctx, waiting...))
		out.Body.Accepted, out.Body.Known = out.Body.Accepted+len(waiting), out.Body.Known+int(done.GetKnown())
		for _, i := range done.GetForeign() { // they count as wrong, since they are neither new nor known
			out.Body.Accepted--
			out.Body.Known--
			out.refuse(lines[i], endpoint.ToReader(ctx, foreignOrder))
		}
		waiting, lines, size = nil, nil, 0
		return err
	}
	for {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		row, err := table.read()
		if errors.Is(err, io.EOF) {
			return out, send()
		}
		line, _ := 0, 0
		if err == nil {
			line, _ = table.rows.FieldPos(0)
			var sale *feedpb.Sale
			if sale, err = s.readSale(ctx, view, key, amounts, table.head, row); err == nil {
				waiting, size = append(waiting, sale), size+proto.Size(sale)
				lines = append(lines, line)
			}
		}
		if err != nil {
			if wrong := (*csv.ParseError)(nil); errors.As(err, &wrong) {
				line = wrong.Line
			}
			out.refuse(line, endpoint.ToReader(ctx, err.Error()))
		}
		if size >= MaxSalesAtOnce {
			if err := send(); err != nil {
				return nil, err
			}
		}
	}
}

// saleTable reads the rows of a file of orders.
type saleTable struct {
	head []string // names of the columns
	file []byte
	rows *csv.Reader
	// window is the part of the file that rows may read next. It ends shortly after the longest
	// possible row, because package csv has no limits of its own.
	window *io.LimitedReader
	unread *bytes.Reader
}

// openSaleTable reads the first line of a file.
func openSaleTable(file []byte) (*saleTable, error) {
	t := &saleTable{file: file, unread: bytes.NewReader(file)}
	t.window = &io.LimitedReader{R: t.unread}
	t.rows = csv.NewReader(t.window)
	t.rows.FieldsPerRecord, t.rows.TrimLeadingSpace, t.rows.ReuseRecord = -1, true, true
	first, _, _ := bytes.Cut(file, []byte{'\n'})
	for _, mark := range ";\t" {
		if bytes.Count(first, []byte{byte(mark)}) > bytes.Count(first, []byte{','}) {
			t.rows.Comma = mark
		}
	}
	head, err := t.read()
	if isRefusal(err) {
		return nil, err
	}
	if err != nil {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "the first line must name the columns, such as order,value,currency,click")
	}
	for _, name := range head {
		t.head = append(t.head, strings.ToLower(strings.TrimSpace(name)))
	}
	return t, nil
}

// read returns the next row, which is valid until the next call. See isRefusal for its errors.
func (t *saleTable) read() ([]string, error) {
	start := t.rows.InputOffset()
	rest := t.file[start:]
	start += int64(len(rest) - len(bytes.TrimLeft(rest, "\r\n"))) // empty lines are skipped
	buffered := int64(len(t.file) - t.unread.Len())
	t.window.N = start + maxSaleRow + 1 - buffered
	row, err := t.rows.Read()
	if t.rows.InputOffset()-start > maxSaleRow {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf(
			"line %d is longer than %d KiB; shorten it, or close its quotes", t.lineAt(start), maxSaleRow>>10))
	}
	if len(row) > exchange.MaxCells {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf(
			"line %d has more than %d columns; write each order on a line of its own", t.lineAt(start), exchange.MaxCells))
	}
	return row, err
}

// lineAt returns the number of the line at an offset, from 1.
func (t *saleTable) lineAt(offset int64) int { return 1 + bytes.Count(t.file[:offset], []byte{'\n'}) }

// isRefusal reports whether an error of saleTable.read concerns the whole file, not only a row.
func isRefusal(err error) bool {
	var model *huma.ErrorModel
	return errors.As(err, &model)
}

// noteAmounts looks at all amounts of a file. It refuses a file that exceeds a limit, before any of
// its orders is stored.
func noteAmounts(ctx context.Context, file []byte) (*sales.Amounts, error) {
	table, err := openSaleTable(file)
	if err != nil {
		return nil, err
	}
	amounts := &sales.Amounts{Comma: table.rows.Comma == ';'} // spreadsheets use it where the comma separates decimals
	for ctx.Err() == nil {
		row, err := table.read()
		if errors.Is(err, io.EOF) {
			return amounts, nil
		}
		if isRefusal(err) {
			return nil, err
		}
		for i, text := range row[:min(len(row), len(table.head))] {
			if table.head[i] == "value" || table.head[i] == "refunded" {
				amounts.Note(text)
			}
		}
	}
	return nil, ctx.Err()
}

// readSale reads a row of a table. Times may be dates.
func (s *Service) readSale(ctx context.Context, view *catalog.View, key []byte, amounts *sales.Amounts, head, row []string) (*feedpb.Sale, error) {
	var r sales.Report
	texts := map[string]*string{"click": &r.Click, "customer": &r.Customer, "name": &r.Name, "currency": &r.Currency, "order": &r.Order, "domain": &r.Domain}
	for i, column := range head[:min(len(head), len(row))] {
		if row[i] == "" {
			continue
		}
		var err error
		text := strings.TrimSpace(row[i])
		if field := texts[column]; field != nil {
			*field = text
		}
		switch column {
		case "value":
			r.Value, err = amounts.Read(text)
		case "refunded":
			r.Refunded, err = amounts.Read(text)
		case "at":
			if r.At, err = time.Parse(time.RFC3339, text); err != nil {
				r.At, err = time.Parse(time.DateOnly, text)
				r.Latest = s.Now()
			}
		}
		if err != nil {
			return nil, link.Refuse(cmp.Or(column, "a column"), row[i], "cannot be read", "write amounts like 29.90 and times like 2026-12-01 or 2026-12-01T08:00:00Z")
		}
	}
	if r.Order == "" {
		return nil, link.Refuse("order", "", "is missing", "give each row its order number, so that it counts once")
	}
	return s.checkSale(ctx, view, key, r)
}
