package customers

import (
	"context"
	"net/http"

	"google.golang.org/protobuf/proto"

	"suodi/control/api/endpoint"
	"suodi/control/feature/customers/orderfile"
	"suodi/control/feature/customers/orders"
	"suodi/control/feature/transfer"
	"suodi/control/protocol/feed/feedpb"
)

const (
	// maxFileBytes is the size of the largest file of orders.
	maxFileBytes = 32 << 20
	// maxBatchBytes is about how many bytes of a file's orders share an entry.
	maxBatchBytes = 256 << 10
	// maxRowProblems is how many wrong rows of a file are reported.
	maxRowProblems = 100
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
	if len(out.Body.Problems) < maxRowProblems {
		out.Body.Problems = append(out.Body.Problems, conversionProblem{line, why})
	}
}

func (s *Service) registerConversionFiles(to *endpoint.Operations) {
	file := endpoint.Operation(
		"import-conversions", "POST /v1/conversions/file", "conversions",
		"Report orders from a CSV file",
	)
	file.Description = "The first line names the columns, which are the fields of POST /v1/conversions. Sending the file again changes nothing, as each order counts once."
	file.MaxBodyBytes = maxFileBytes
	endpoint.Register(to, file, s.importConversions)
}

func (s *Service) importConversions(ctx context.Context, in *importConversionsInput) (*importConversionsOutput, error) {
	checker, err := s.openChecker(ctx)
	if err != nil {
		return nil, err
	}
	text, err := transfer.DecodeText(in.RawBody)
	if err != nil {
		return nil, err
	}
	file, err := orderfile.Open(ctx, text)
	if err != nil {
		return nil, err
	}
	out := &importConversionsOutput{}
	out.Body.Problems = []conversionProblem{}
	out.Body.Amounts = file.AmountExample()
	batch := &orderBatch{}
	for row := range file.Rows(s.Now()) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		sale, err := s.checkRow(ctx, checker, row)
		if err != nil {
			out.refuse(row.Line, endpoint.ToReader(ctx, err.Error()))
			continue
		}
		batch.add(sale, row.Line)
		if batch.size < maxBatchBytes {
			continue
		}
		if err := s.storeBatch(ctx, checker, batch, out); err != nil {
			return nil, err
		}
		batch = &orderBatch{}
	}
	return out, s.storeBatch(ctx, checker, batch, out)
}

func (s *Service) checkRow(ctx context.Context, checker *orders.Checker, row orderfile.Row) (*feedpb.Sale, error) {
	if row.Err != nil {
		return nil, row.Err
	}
	return checker.Check(ctx, row.Report, s.Now())
}

// orderBatch is the orders of a file that are stored in one entry.
type orderBatch struct {
	sales []*feedpb.Sale
	lines []int // in the file
	size  int   // in bytes
}

func (b *orderBatch) add(sale *feedpb.Sale, line int) {
	b.sales = append(b.sales, sale)
	b.lines = append(b.lines, line)
	b.size += proto.Size(sale)
}

// storeBatch stores the orders of a batch, and counts them in the answer.
func (s *Service) storeBatch(
	ctx context.Context, checker *orders.Checker, batch *orderBatch, out *importConversionsOutput,
) error {
	if len(batch.sales) == 0 {
		return nil
	}
	request := endpoint.NewRequest(endpoint.WriteInput{}, http.StatusOK)
	outcome, _, err := s.Change(ctx, request, checker.Operation(batch.sales...))
	if err != nil {
		return err
	}
	// The state counts orders of other spaces as known. To the sender, they are wrong rows.
	foreign := outcome.GetForeign()
	out.Body.Accepted += len(batch.sales) - len(foreign)
	out.Body.Known += int(outcome.GetKnown()) - len(foreign)
	for _, i := range foreign {
		out.refuse(batch.lines[i], endpoint.ToReader(ctx, foreignOrder))
	}
	return nil
}
