package transfer

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/lib/repeat"
)

const (
	// shownNotes is how many notes the response about an import contains.
	shownNotes = 100
	// progressInterval is how often watchers receive the progress of an import.
	progressInterval = 500 * time.Millisecond
)

// seesImport reports whether the caller may see a job: tokens that are limited to some domains see only
// their own.
func seesImport(ctx context.Context, job *bulk.Job) bool {
	return !endpoint.CallerOf(ctx).Grant().Limited() || job.GetStartedBy() == endpoint.Actor(ctx)
}

func (s *Service) findImport(ctx context.Context, id string) (*bulk.Job, error) {
	job, err := s.bulk.Find(ctx, id, func(job *bulk.Job) bool { return seesImport(ctx, job) })
	if err != nil {
		return nil, err
	}
	if job == nil {
		return nil, endpoint.Problem(http.StatusNotFound,
			"there is no import "+id+"; GET /v1/imports lists the imports that are still kept")
	}
	return job, nil
}

// ImportPath names one import.
type ImportPath struct {
	ID string `path:"id" doc:"The import's id."`
}

type listImportsInput struct {
	Hash   string `query:"hash" doc:"Only imports of the file with this SHA-256."`
	Status string `query:"status" enum:"running,done,stopped,failed" doc:"Only imports with this status."`
}

type listImportsOutput struct {
	Body struct {
		Imports []importJob `json:"imports" doc:"Newest first: the last 100, and this node's dry runs."`
	}
}

func (s *Service) registerImportViews(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-imports", "GET /v1/imports", "links",
		"List imports",
	), s.listImports)
	endpoint.Register(to, endpoint.Operation(
		"get-import", "GET /v1/imports/{id}", "links",
		"Show the progress or result of an import",
	), s.getImport)
	events := endpoint.Operation(
		"watch-import", "GET /v1/imports/{id}/events", "links",
		"Watch an import",
	)
	events.Description = "Server-sent events: `progress` with the import twice a second while it runs, then `end`."
	events.Responses = endpoint.TextOf("The import, sent repeatedly.", "text/event-stream")
	endpoint.Register(to, events, s.watchImport)
	rows := endpoint.Operation(
		"list-import-rows", "GET /v1/imports/{id}/rows", "links",
		"Download the notes on an import's rows",
	)
	rows.Responses = endpoint.TextOf("One note per line: row, failed, slug, field, text.",
		"application/x-ndjson", "text/csv")
	endpoint.Register(to, rows, s.importRows)
	cancel := endpoint.Operation(
		"cancel-import", "DELETE /v1/imports/{id}", "links",
		"Cancel an import; links already imported are kept",
	)
	cancel.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, cancel, s.cancelImport)
}

func (s *Service) listImports(ctx context.Context, in *listImportsInput) (*listImportsOutput, error) {
	jobs, err := s.bulk.List(ctx)
	if err != nil {
		return nil, err
	}
	out := &listImportsOutput{}
	out.Body.Imports = []importJob{}
	for _, job := range jobs {
		if job.IsEdit() || !seesImport(ctx, job) {
			continue
		}
		body := showImport(job)
		if (in.Hash == "" || in.Hash == body.Hash) && (in.Status == "" || in.Status == body.Status) {
			out.Body.Imports = append(out.Body.Imports, body)
		}
	}
	return out, nil
}

func (s *Service) getImport(ctx context.Context, in *ImportPath) (*importOutput, error) {
	job, err := s.findImport(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	return s.answerImport(ctx, job)
}

func (s *Service) watchImport(ctx context.Context, in *ImportPath) (*huma.StreamResponse, error) {
	if _, err := s.findImport(ctx, in.ID); err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(answer huma.Context) {
		answer.SetHeader("Content-Type", "text/event-stream")
		for s.sendProgress(ctx, answer.BodyWriter(), in.ID) {
			if !repeat.Sleep(ctx, progressInterval) {
				return
			}
		}
	}}, nil
}

// sendProgress sends one event about an import, and reports whether more should follow.
func (s *Service) sendProgress(ctx context.Context, client io.Writer, id string) (more bool) {
	var body importJob // It stays empty if the import cannot be read any more.
	job, err := s.findImport(ctx, id)
	if err == nil {
		body = showImport(job)
	}
	isRunning := err == nil && job.IsRunning()
	event := "end"
	if isRunning {
		event = "progress"
	}
	data, _ := json.Marshal(body) // It cannot fail for this type.
	if _, err := fmt.Fprintf(client, "event: %s\ndata: %s\n\n", event, data); err != nil {
		return false // The client has disconnected.
	}
	if flusher, ok := client.(http.Flusher); ok {
		flusher.Flush()
	}
	return isRunning
}

func (s *Service) cancelImport(ctx context.Context, in *ImportPath) (*struct{}, error) {
	if endpoint.CallerOf(ctx).Grant().Limited() {
		if _, err := s.findImport(ctx, in.ID); err != nil {
			return nil, err
		}
	}
	return nil, s.bulk.Cancel(ctx, endpoint.Actor(ctx), in.ID)
}
