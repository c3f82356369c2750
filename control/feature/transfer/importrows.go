package transfer

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/state/statepb"
)

type importRowsInput struct {
	ImportPath
	Format string `query:"format" enum:"ndjson,csv" default:"ndjson" doc:"ndjson or csv."`
	Failed bool   `query:"failed" doc:"Only rows that failed."`
}

func (s *Service) importRows(ctx context.Context, in *importRowsInput) (*huma.StreamResponse, error) {
	job, err := s.findImport(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	send := s.sendNotesAsJSON
	if in.Format == "csv" {
		send = s.sendNotesAsCSV
	}
	return &huma.StreamResponse{Body: func(answer huma.Context) {
		err := send(ctx, answer, job, in.Failed)
		if err == nil {
			return
		}
		if ctx.Err() == nil {
			s.Log(ctx).Warn("cannot complete download of import notes", "import", in.ID, "error", err)
		}
		panic(http.ErrAbortHandler) // The client must see that the file is incomplete.
	}}, nil
}

func (s *Service) sendNotesAsJSON(ctx context.Context, answer huma.Context, job *bulk.Job, onlyFailed bool) error {
	answer.SetHeader("Content-Type", "application/x-ndjson")
	lines := json.NewEncoder(endpoint.SendHeader(answer))
	return s.writeNotes(ctx, job, onlyFailed, func(note rowNote) error { return lines.Encode(note) })
}

func (s *Service) sendNotesAsCSV(ctx context.Context, answer huma.Context, job *bulk.Job, onlyFailed bool) error {
	answer.SetHeader("Content-Type", "text/csv; charset=utf-8")
	table := csv.NewWriter(endpoint.SendHeader(answer))
	if err := table.Write([]string{"row", "failed", "slug", "field", "text"}); err != nil {
		return err
	}
	err := s.writeNotes(ctx, job, onlyFailed, func(note rowNote) error {
		return table.Write([]string{
			strconv.FormatUint(note.Row, 10),
			strconv.FormatBool(note.Failed),
			exchange.EscapeFormula(note.Slug),
			exchange.EscapeFormula(note.Field),
			exchange.EscapeFormula(note.Text),
		})
	})
	table.Flush()
	return errors.Join(err, table.Error())
}

// writeNotes calls write with the notes of a job, until it fails.
func (s *Service) writeNotes(ctx context.Context, job *bulk.Job, onlyFailed bool, write func(rowNote) error) error {
	var writeErr error
	err := s.bulk.EachNote(ctx, job, func(note *statepb.RowNote) bool {
		if note.GetFailed() || !onlyFailed {
			writeErr = write(showNote(ctx, note))
		}
		return writeErr == nil
	})
	return errors.Join(err, writeErr)
}
