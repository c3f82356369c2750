package links

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
)

// CreatedRow is what became of a row: a link, or a problem in the reader's language.
type CreatedRow struct {
	ID       uint64
	Revision link.Revision
	Problem  string
}

// CreateRows creates links for another feature, as a batch does. Each row is the body of a request that creates one. If
// the batch is interrupted after some links were made, the other rows have that as their problem.
func (s *Service) CreateRows(ctx context.Context, rows []json.RawMessage) ([]CreatedRow, error) {
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	b := &batch{
		service: s, checker: checker, request: endpoint.NewRequest(endpoint.WriteInput{}, http.StatusOK),
		sent: rows, rows: make([]BatchRow, len(rows)), results: make([]batchResult, len(rows)),
	}
	var interrupted *huma.ErrorModel
	if err := b.run(ctx); err != nil && b.revision.IsZero() {
		return nil, err
	} else if err != nil {
		interrupted = endpoint.FromError(err)
	}
	created := make([]CreatedRow, len(rows))
	for i, result := range b.results {
		if result.Link == nil {
			created[i].Problem = describe(endpoint.ModelToReader(ctx, cmp.Or(result.Problem, interrupted)))
			continue
		}
		created[i].Revision = result.Link.Revision
		if created[i].ID, err = state.ParseID(result.Link.ID); err != nil {
			return nil, err
		}
	}
	return created, nil
}

// describe returns a problem as one text, with what is wrong with each field.
func describe(problem *huma.ErrorModel) string {
	text := problem.Detail
	for _, field := range problem.Errors {
		if !strings.Contains(text, field.Message) {
			text += "; " + field.Message
		}
	}
	return text
}
