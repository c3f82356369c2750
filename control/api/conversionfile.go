package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/catalog"
	"suodi/control/feed/feedpb"
	"suodi/control/link"
	"suodi/control/sales"
)

const (
	// maxSalesAtOnce is how many bytes of a file's sales share an entry, and maxSaleFile the size of the file.
	maxSalesAtOnce, maxSaleFile = 256 << 10, 32 << 20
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

func (s *service) conversionFiles(to *operations) {
	file := operation("import-conversions", http.MethodPost, "/v1/conversions/file", "Report orders from a CSV file", "conversions")
	file.Description = "The first line names the columns, which are the fields of POST /v1/conversions. Sending the file again changes nothing, as each order counts once."
	file.MaxBodyBytes = maxSaleFile
	register(to, file, s.importConversions)
}

func (s *service) importConversions(ctx context.Context, in *importConversionsInput) (*importConversionsOutput, error) {
	view, key, err := s.saleContext(ctx)
	if err != nil {
		return nil, err
	}
	out := &importConversionsOutput{}
	out.Body.Problems = []conversionProblem{}
	file, err := decoded(in.RawBody)
	if err != nil {
		return nil, err
	}
	_, head := openTable(file)
	if head == nil {
		return nil, problem(http.StatusUnprocessableEntity, "the first line must name the columns, such as order,value,currency,click")
	}
	amounts := noteAmounts(file)
	out.Body.Amounts = amounts.Example()
	table, _ := openTable(file)
	var waiting []*feedpb.Sale
	size := 0
	send := func() error {
		if len(waiting) == 0 {
			return nil
		}
		done, _, err := s.change(ctx, newRequest(WriteInput{}, http.StatusOK), addSales(waiting...))
		out.Body.Accepted, out.Body.Known = out.Body.Accepted+len(waiting), out.Body.Known+int(done.GetKnown())
		waiting, size = nil, 0
		return err
	}
	for {
		row, err := table.Read()
		if errors.Is(err, io.EOF) {
			return out, send()
		}
		line, _ := 0, 0
		if err == nil {
			line, _ = table.FieldPos(0)
			var sale *feedpb.Sale
			if sale, err = s.readSale(ctx, view, key, amounts, head, row); err == nil {
				waiting, size = append(waiting, sale), size+proto.Size(sale)
			}
		}
		if err != nil {
			if wrong := (*csv.ParseError)(nil); errors.As(err, &wrong) {
				line = wrong.Line
			}
			if out.Body.Wrong++; len(out.Body.Problems) < maxSaleProblems {
				out.Body.Problems = append(out.Body.Problems, conversionProblem{line, toReader(ctx, err.Error())})
			}
		}
		if size >= maxSalesAtOnce {
			if err := send(); err != nil {
				return nil, err
			}
		}
	}
}

// openTable returns a reader for the rows of a table, and the names of its columns; nil: it has none.
func openTable(file []byte) (*csv.Reader, []string) {
	table := csv.NewReader(bytes.NewReader(file))
	table.FieldsPerRecord, table.TrimLeadingSpace = -1, true
	first, _, _ := bytes.Cut(file, []byte{'\n'})
	for _, mark := range ";\t" {
		if bytes.Count(first, []byte{byte(mark)}) > bytes.Count(first, []byte{','}) {
			table.Comma = mark
		}
	}
	head, err := table.Read()
	if err != nil {
		return table, nil
	}
	for i, name := range head {
		head[i] = strings.ToLower(strings.TrimSpace(name))
	}
	return table, head
}

// noteAmounts looks at all amounts of a table.
func noteAmounts(file []byte) *sales.Amounts {
	table, head := openTable(file)
	amounts := &sales.Amounts{Comma: table.Comma == ';'} // spreadsheets use it where the comma separates decimals
	for {
		row, err := table.Read()
		if errors.Is(err, io.EOF) {
			return amounts
		}
		for i, text := range row {
			if i < len(head) && (head[i] == "value" || head[i] == "refunded") {
				amounts.Note(text)
			}
		}
	}
}

// readSale reads a row of a table. Times may be dates.
func (s *service) readSale(ctx context.Context, view *catalog.View, key []byte, amounts *sales.Amounts, head, row []string) (*feedpb.Sale, error) {
	var r sales.Report
	texts := map[string]*string{"click": &r.Click, "customer": &r.Customer, "name": &r.Name, "currency": &r.Currency, "order": &r.Order, "domain": &r.Domain}
	for i, column := range head {
		if i >= len(row) || row[i] == "" {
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
				r.Latest = s.now()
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
