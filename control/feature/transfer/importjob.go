package transfer

import (
	"context"
	"encoding/hex"
	"slices"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/state"
	"suodi/control/state/statepb"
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
	RuleSets   []bulk.RuleSet    `json:"rule_sets,omitempty" doc:"The filters for a server's redirects that links cannot represent; only in the response to the import itself."`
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

func showElsewhere(domains []bulk.Elsewhere) []elsewhere {
	var bodies []elsewhere
	for _, domain := range domains {
		body := elsewhere{Domain: domain.Domain, Links: domain.Links, Clicks: domain.Clicks, Most: []twin{}}
		for _, clicked := range domain.Most {
			body.Most = append(body.Most, twin(clicked))
		}
		bodies = append(bodies, body)
	}
	return bodies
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

// matchNames are the values of a sample's Found.
var matchNames = map[state.ImportMatch]string{
	state.MatchNone:    "nothing",
	state.MatchEqual:   "same",
	state.MatchOther:   "other",
	state.MatchDeleted: "deleted",
}

func showSamples(samples []bulk.Sample) []sampleRow {
	var rows []sampleRow
	for _, sample := range samples {
		rows = append(rows, sampleRow{
			Row:    sample.Row,
			Found:  matchNames[sample.Met],
			Domain: sample.Link.GetDomain(),
			Slug:   sample.Link.GetSlug(),
			URL:    sample.Link.GetUrl(),
			Title:  sample.Link.GetTitle(),
			Tags:   sample.Link.GetTags(),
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

// importStatuses are the values of a job's Status.
var importStatuses = map[statepb.ImportStatus]string{
	statepb.ImportStatus_IMPORT_STATUS_RUNNING: "running",
	statepb.ImportStatus_IMPORT_STATUS_DONE:    "done",
	statepb.ImportStatus_IMPORT_STATUS_STOPPED: "stopped",
	statepb.ImportStatus_IMPORT_STATUS_FAILED:  "failed",
}

// showImport returns an import as the API returns it, without its notes.
func showImport(job *bulk.Job) importJob {
	body := importJob{
		ID:         job.GetId(),
		Status:     importStatuses[job.GetStatus()],
		Reason:     job.GetReason(),
		Name:       job.GetName(),
		Format:     job.GetFormat(),
		DryRun:     job.DryRun,
		Hash:       hex.EncodeToString(job.GetFile()),
		Size:       job.GetSize(),
		Bytes:      job.Bytes,
		Rows:       job.GetRows(),
		Created:    job.GetCreated(),
		Updated:    job.GetUpdated(),
		Unchanged:  job.GetUnchanged(),
		Skipped:    job.GetSkipped(),
		Failed:     job.GetFailed(),
		Notes:      job.GetNotes(),
		Ignored:    job.Ignored,
		Understood: job.Understood,
		RuleSets:   job.RuleSets,
		Samples:    showSamples(job.Samples),
		Elsewhere:  showElsewhere(job.Elsewhere),
		StartedAt:  time.Unix(0, job.GetStartedAt()).UTC(),
		UpdatedAt:  time.Unix(0, max(job.GetUpdatedAt(), job.GetStartedAt())).UTC(),
		StartedBy:  job.GetStartedBy(),
	}
	if job.DryRun {
		body.Columns = job.Columns
	}
	return body
}

func showNote(ctx context.Context, note *statepb.RowNote) rowNote {
	return rowNote{
		Row:    note.GetRow(),
		Failed: note.GetFailed(),
		Slug:   note.GetSlug(),
		Field:  note.GetField(),
		Text:   endpoint.ToReader(ctx, note.GetText()),
	}
}

// answerImport returns an import with its first notes.
func (s *Service) answerImport(ctx context.Context, job *bulk.Job) (*importOutput, error) {
	body := showImport(job)
	body.Understood = slices.Clone(body.Understood) // The job's own texts must stay in English.
	for i, text := range body.Understood {
		body.Understood[i] = endpoint.ToReader(ctx, text)
	}
	err := s.bulk.EachNote(ctx, job, func(note *statepb.RowNote) bool {
		body.Problems = append(body.Problems, showNote(ctx, note))
		return len(body.Problems) < shownNotes
	})
	return &importOutput{Body: body}, err
}
