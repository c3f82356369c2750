package transfer

import (
	"context"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/state/statepb"
)

// editNote is a note on a link that an edit did not change.
type editNote struct {
	Link   string `json:"link" doc:"Domain and slug."`
	Failed bool   `json:"failed" doc:"True if the link could not be changed, false if it was skipped."`
	Field  string `json:"field,omitempty"`
	Text   string `json:"text"`
}

// editJob is an edit as the API returns it.
type editJob struct {
	ID        string            `json:"id" doc:"Id of the edit."`
	Status    string            `json:"status" enum:"running,done,stopped,failed" doc:"running, done, stopped (repeat the same edit to finish it) or failed."`
	Reason    string            `json:"reason,omitempty" doc:"Why it stopped or failed."`
	What      string            `json:"what" doc:"Summary of the selected links and the change."`
	DryRun    bool              `json:"dry_run,omitempty" doc:"Whether this was a dry run: nothing was changed, and the counts show what the edit would have done."`
	AsOf      string            `json:"as_of,omitempty" doc:"In a dry run, the revision that the result is based on."`
	Changed   uint64            `json:"changed" doc:"Number of links changed."`
	Unchanged uint64            `json:"unchanged" doc:"Number of links that needed no change."`
	Skipped   uint64            `json:"skipped" doc:"Number of links skipped because somebody else changed them in the meantime."`
	Failed    uint64            `json:"failed" doc:"Number of links that could not be changed."`
	Changes   []bulk.EditedLink `json:"changes,omitempty" doc:"In a dry run, the first links that would be changed."`
	Problems  []editNote        `json:"problems,omitempty" doc:"The first links that failed or were skipped."`
	StartedAt time.Time         `json:"started_at"`
	UpdatedAt time.Time         `json:"updated_at"`
	StartedBy string            `json:"started_by" doc:"Id of the token that started it."`
}

type listEditsOutput struct {
	Body struct {
		Edits []editJob `json:"edits" doc:"Newest first."`
	}
}

type editProblemsInput struct {
	EditPath
	Cursor uint64 `query:"cursor" doc:"next_cursor of the previous page."`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"Maximum number of links per page."`
}

type editProblemsOutput struct {
	Body struct {
		Problems   []editNote `json:"problems" doc:"In the order in which the edit reached them; the first 10,000 are kept."`
		NextCursor uint64     `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

// findEdit returns an edit. Tokens that are limited to some domains see only edits of their own.
func (s *Service) findEdit(ctx context.Context, id string) (*bulk.Job, error) {
	job, err := s.bulk.Find(ctx, id, func(job *bulk.Job) bool { return seesEdit(ctx, job) })
	if err != nil {
		return nil, err
	}
	if job == nil {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no edit "+id+"; GET /v1/edits lists the edits that are still kept")
	}
	return job, nil
}

func seesEdit(ctx context.Context, job *bulk.Job) bool {
	return job.IsEdit() && (!endpoint.CallerOf(ctx).Grant().Limited() && endpoint.CallerOf(ctx).Grant().Change == nil || job.GetStartedBy() == endpoint.Actor(ctx))
}

// editOf returns an edit as the API returns it, without its problems.
func editOf(job *bulk.Job) editJob {
	shown := showImport(job)
	return editJob{
		ID: shown.ID, Status: shown.Status, Reason: shown.Reason, What: shown.Name, DryRun: job.DryRun,
		Changed: shown.Updated, Unchanged: shown.Unchanged, Skipped: shown.Skipped, Failed: shown.Failed,
		StartedAt: shown.StartedAt, UpdatedAt: shown.UpdatedAt, StartedBy: shown.StartedBy,
	}
}

// showEdit returns an edit as the API returns it, with its first problems.
func (s *Service) showEdit(ctx context.Context, job *bulk.Job) (editJob, error) {
	body := editOf(job)
	err := s.bulk.EachNote(ctx, job, func(note *statepb.RowNote) bool {
		body.Problems = append(body.Problems, showEditNote(ctx, note))
		return len(body.Problems) < shownNotes
	})
	return body, err
}

func showEditNote(ctx context.Context, note *statepb.RowNote) editNote {
	return editNote{Link: note.GetSlug(), Failed: note.GetFailed(), Field: note.GetField(), Text: endpoint.ToReader(ctx, note.GetText())}
}

func (s *Service) listEdits(ctx context.Context, _ *struct{}) (*listEditsOutput, error) {
	jobs, err := s.bulk.List(ctx)
	if err != nil {
		return nil, err
	}
	out := &listEditsOutput{}
	out.Body.Edits = []editJob{}
	for _, job := range jobs {
		if !job.DryRun && seesEdit(ctx, job) {
			out.Body.Edits = append(out.Body.Edits, editOf(job))
		}
	}
	return out, nil
}

func (s *Service) listEditProblems(ctx context.Context, in *editProblemsInput) (*editProblemsOutput, error) {
	job, err := s.findEdit(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	out := &editProblemsOutput{}
	out.Body.Problems = []editNote{}
	n := uint64(0)
	err = s.bulk.EachNote(ctx, job, func(note *statepb.RowNote) bool {
		if n++; n <= in.Cursor {
			return true
		}
		if len(out.Body.Problems) == in.Limit {
			out.Body.NextCursor = n - 1
			return false
		}
		out.Body.Problems = append(out.Body.Problems, showEditNote(ctx, note))
		return true
	})
	return out, err
}
