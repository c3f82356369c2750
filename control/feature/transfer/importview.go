package transfer

import (
	"context"
	"encoding/csv"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

const (
	// shownNotes is how many notes the response about an import contains.
	shownNotes = 100
	// progressInterval is how often watchers receive the progress of an import.
	progressInterval = 500 * time.Millisecond
)

// importJob is an import as the API returns it.
type importJob struct {
	ID         string            `json:"id" doc:"Id of the import."`
	Status     string            `json:"status" enum:"running,done,stopped,failed" doc:"running, done, stopped (can be resumed when it has a hash) or failed (the rest of the file cannot be read)."`
	Reason     string            `json:"reason,omitempty" doc:"Why it stopped or failed."`
	Name       string            `json:"name,omitempty" doc:"The file's name."`
	Format     string            `json:"format" doc:"Format of the file."`
	DryRun     bool              `json:"dry_run,omitempty" doc:"Whether this was a dry run: nothing was changed, and the counts show what an import would have done."`
	Hash       string            `json:"hash,omitempty" doc:"SHA-256 of the file."`
	Size       uint64            `json:"size,omitempty" doc:"Size of the file in bytes, if known."`
	Bytes      int64             `json:"bytes,omitempty" doc:"Bytes read since the import was started or resumed; only on the node that runs it."`
	Rows       uint64            `json:"rows" doc:"All rows up to this one have been imported."`
	Created    uint64            `json:"created" doc:"Number of links created."`
	Updated    uint64            `json:"updated" doc:"Number of links updated."`
	Unchanged  uint64            `json:"unchanged" doc:"Number of rows whose link already existed and was identical."`
	Skipped    uint64            `json:"skipped" doc:"Number of rows skipped because their link already existed and was different."`
	Failed     uint64            `json:"failed" doc:"Number of rows that failed."`
	Notes      uint64            `json:"notes" doc:"Number of notes on rows, such as why they failed, what could not be imported, or that a destination resembles another site. GET /v1/imports/{id}/rows returns the first 10,000."`
	Ignored    []string          `json:"ignored,omitempty" doc:"Columns that do not match any field of a link."`
	Columns    []exchange.Column `json:"columns,omitempty" doc:"In a dry run, the columns of a table."`
	Understood []string          `json:"understood,omitempty" doc:"Assumptions made where the file was ambiguous: its encoding, the sheet, the time zone of dates without one."`
	Problems   []rowNote         `json:"problems,omitempty" doc:"The first notes."`
	Samples    []sampleRow       `json:"samples,omitempty" doc:"In a dry run, the links that the first rows would become."`
	Elsewhere  []elsewhere       `json:"elsewhere,omitempty" doc:"In a dry run, domains of the file's links that are not registered here, such as another service's. To create these links on one of your domains, use domain=OLD=NEW."`
	StartedAt  time.Time         `json:"started_at"`
	UpdatedAt  time.Time         `json:"updated_at"`
	StartedBy  string            `json:"started_by" doc:"Id of the token that started it."`
}

// elsewhere is an unregistered domain that links of a file are on.
type elsewhere struct {
	Domain string `json:"domain"`
	Links  uint64 `json:"links" doc:"Number of rows with a link on this domain."`
	Clicks uint64 `json:"clicks" doc:"Clicks on these links, if the file has them."`
	Most   []twin `json:"most" doc:"The most clicked of these links, at most 50."`
}

// twin is a link on an unregistered domain.
type twin struct {
	Slug   string `json:"slug"`
	Title  string `json:"title,omitempty"`
	Clicks uint64 `json:"clicks"`
}

func showElsewhere(all []bulk.Elsewhere) (shown []elsewhere) {
	for _, e := range all {
		one := elsewhere{Domain: e.Domain, Links: e.Links, Clicks: e.Clicks, Most: []twin{}}
		for _, t := range e.Most {
			one.Most = append(one.Most, twin(t))
		}
		shown = append(shown, one)
	}
	return shown
}

// sampleRow is a row of a dry run and the link it would become.
type sampleRow struct {
	Row    uint64   `json:"row" doc:"Number of the row."`
	Found  string   `json:"found" enum:"nothing,same,other,deleted" doc:"What already exists under its slug: nothing, so the row creates a link; the same link; a different link; or a deleted link."`
	Domain string   `json:"domain"`
	Slug   string   `json:"slug"`
	URL    string   `json:"url"`
	Title  string   `json:"title,omitempty"`
	Tags   []string `json:"tags,omitempty"`
}

var metNames = map[state.ImportMatch]string{
	state.MatchNone: "nothing", state.MatchEqual: "same", state.MatchOther: "other", state.MatchDeleted: "deleted",
}

func showSamples(samples []bulk.Sample) (rows []sampleRow) {
	for _, s := range samples {
		rows = append(rows, sampleRow{
			Row: s.Row, Found: metNames[s.Met], Domain: s.Link.GetDomain(), Slug: s.Link.GetSlug(),
			URL: s.Link.GetUrl(), Title: s.Link.GetTitle(), Tags: s.Link.GetTags(),
		})
	}
	return rows
}

// rowNote is a note on a row.
type rowNote struct {
	Row    uint64 `json:"row" doc:"Number of the row: its line, from 1, or its position in JSON and SQL."`
	Failed bool   `json:"failed" doc:"Whether the row failed; otherwise the note is for information only."`
	Slug   string `json:"slug,omitempty"`
	Field  string `json:"field,omitempty"`
	Text   string `json:"text" doc:"What is wrong and how to fix it, or other information."`
}

type importOutput struct {
	Body importJob
}

var importStatuses = map[statepb.ImportStatus]string{
	statepb.ImportStatus_IMPORT_STATUS_RUNNING: "running", statepb.ImportStatus_IMPORT_STATUS_DONE: "done",
	statepb.ImportStatus_IMPORT_STATUS_STOPPED: "stopped", statepb.ImportStatus_IMPORT_STATUS_FAILED: "failed",
}

// showImport returns an import as the API returns it, without its notes.
func showImport(job *bulk.Job) importJob {
	shown := importJob{
		ID: job.GetId(), Status: importStatuses[job.GetStatus()], Reason: job.GetReason(), Name: job.GetName(), Format: job.GetFormat(),
		DryRun: job.DryRun, Hash: hex.EncodeToString(job.GetFile()), Size: job.GetSize(), Bytes: job.Bytes, Rows: job.GetRows(),
		Created: job.GetCreated(), Updated: job.GetUpdated(), Unchanged: job.GetUnchanged(), Skipped: job.GetSkipped(),
		Failed: job.GetFailed(), Notes: job.GetNotes(), Ignored: job.Ignored, Understood: job.Understood,
		StartedAt: time.Unix(0, job.GetStartedAt()).UTC(), UpdatedAt: time.Unix(0, max(job.GetUpdatedAt(), job.GetStartedAt())).UTC(),
		StartedBy: job.GetStartedBy(), Samples: showSamples(job.Samples), Elsewhere: showElsewhere(job.Elsewhere),
	}
	if job.DryRun {
		shown.Columns = job.Columns
	}
	return shown
}

func showNote(ctx context.Context, note *statepb.RowNote) rowNote {
	return rowNote{Row: note.GetRow(), Failed: note.GetFailed(), Slug: note.GetSlug(), Field: note.GetField(), Text: endpoint.ToReader(ctx, note.GetText())}
}

// answerImport returns an import with its first notes.
func (s *Service) answerImport(ctx context.Context, job *bulk.Job) (*importOutput, error) {
	out := &importOutput{Body: showImport(job)}
	out.Body.Understood = slices.Clone(out.Body.Understood) // the job's own must not change
	for i, text := range out.Body.Understood {
		out.Body.Understood[i] = endpoint.ToReader(ctx, text)
	}
	return out, s.bulk.EachNote(ctx, job, func(note *statepb.RowNote) bool {
		out.Body.Problems = append(out.Body.Problems, showNote(ctx, note))
		return len(out.Body.Problems) < shownNotes
	})
}

// seesImport reports whether the caller may see a job: tokens that are limited to some domains see only
// their own.
func seesImport(ctx context.Context, job *bulk.Job) bool {
	return !endpoint.CallerOf(ctx).Grant().Limited() || job.GetStartedBy() == endpoint.Actor(ctx)
}

func (s *Service) findImport(ctx context.Context, id string) (*bulk.Job, error) {
	job, err := s.bulk.Find(ctx, id, func(job *bulk.Job) bool { return seesImport(ctx, job) })
	if err == nil && job == nil {
		err = endpoint.Problem(http.StatusNotFound, "there is no import "+id+"; GET /v1/imports lists the imports that are still kept")
	}
	return job, err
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
	),
		func(ctx context.Context, in *ImportPath) (*importOutput, error) {
			job, err := s.findImport(ctx, in.ID)
			if err != nil {
				return nil, err
			}
			return s.answerImport(ctx, job)
		})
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
	rows.Responses = endpoint.TextOf("One note per line: row, failed, slug, field, text.", "application/x-ndjson", "text/csv")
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
		shown := showImport(job)
		if !job.IsEdit() && seesImport(ctx, job) && (in.Hash == "" || in.Hash == shown.Hash) && (in.Status == "" || in.Status == shown.Status) {
			out.Body.Imports = append(out.Body.Imports, shown)
		}
	}
	return out, nil
}

func (s *Service) watchImport(ctx context.Context, in *ImportPath) (*huma.StreamResponse, error) {
	if _, err := s.findImport(ctx, in.ID); err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(answer huma.Context) {
		answer.SetHeader("Content-Type", "text/event-stream")
		ticks := time.NewTicker(progressInterval)
		defer ticks.Stop()
		for {
			job, err := s.findImport(ctx, in.ID)
			kind, shown := "progress", importJob{}
			if err == nil {
				shown = showImport(job)
			}
			if err != nil || !job.IsRunning() {
				kind = "end"
			}
			data, _ := json.Marshal(shown) // cannot fail for this type
			if _, err := fmt.Fprintf(answer.BodyWriter(), "event: %s\ndata: %s\n\n", kind, data); err != nil {
				return // the client has disconnected
			}
			if flusher, ok := answer.BodyWriter().(http.Flusher); ok {
				flusher.Flush()
			}
			if kind == "end" {
				return
			}
			select {
			case <-ticks.C:
			case <-ctx.Done():
				return
			}
		}
	}}, nil
}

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
	return &huma.StreamResponse{Body: func(answer huma.Context) {
		answer.SetHeader("Content-Type", "application/x-ndjson")
		if in.Format == "csv" {
			answer.SetHeader("Content-Type", "text/csv; charset=utf-8")
		}
		body := endpoint.SendHeader(answer)
		rows, lines := csv.NewWriter(body), json.NewEncoder(body)
		if in.Format == "csv" {
			_ = rows.Write([]string{"row", "failed", "slug", "field", "text"}) // see rows.Error
		}
		var failed error
		err := s.bulk.EachNote(ctx, job, func(one *statepb.RowNote) bool {
			note := showNote(ctx, one)
			if in.Failed && !note.Failed {
				return true
			}
			if in.Format == "csv" {
				failed = rows.Write([]string{
					strconv.FormatUint(note.Row, 10), strconv.FormatBool(note.Failed), exchange.EscapeFormula(note.Slug), exchange.EscapeFormula(note.Field), exchange.EscapeFormula(note.Text),
				})
			} else {
				failed = lines.Encode(note)
			}
			return failed == nil
		})
		rows.Flush()
		if err := errors.Join(err, failed, rows.Error()); err != nil {
			if ctx.Err() == nil {
				s.Log(ctx).Warn("cannot complete download of import notes", "import", in.ID, "error", err)
			}
			panic(http.ErrAbortHandler) // so that the client sees that it is incomplete
		}
	}}, nil
}

func (s *Service) cancelImport(ctx context.Context, in *ImportPath) (*struct{}, error) {
	if endpoint.CallerOf(ctx).Grant().Limited() {
		if _, err := s.findImport(ctx, in.ID); err != nil {
			return nil, err
		}
	}
	return nil, s.bulk.Cancel(ctx, endpoint.Actor(ctx), in.ID)
}
