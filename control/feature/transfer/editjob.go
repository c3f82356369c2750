package transfer

import (
	"context"
	"errors"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/state"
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

	ReachesNobody uint64             `json:"reaches_nobody,omitempty" doc:"Only in the response to the edit or its dry run: number of changed links whose visitors all go where they went, because of a split, a page or groups."`
	ReachesSome   uint64             `json:"reaches_some,omitempty" doc:"Likewise, the number of changed links of which some visitors go where they went."`
	Warnings      []bulk.LinkWarning `json:"warnings,omitempty" doc:"The first 20 of those links, and why."`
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
		return nil, endpoint.Problem(http.StatusNotFound,
			"there is no edit "+id+"; GET /v1/edits lists the edits that are still kept")
	}
	return job, nil
}

// seesEdit reports whether a job is an edit of the caller's own, or the caller may change all links.
func seesEdit(ctx context.Context, job *bulk.Job) bool {
	grant := endpoint.CallerOf(ctx).Grant()
	changesAll := !grant.Limited() && grant.Change == nil
	return job.IsEdit() && (changesAll || job.GetStartedBy() == endpoint.Actor(ctx))
}

// editOf returns an edit as the API returns it, without its problems.
func editOf(job *bulk.Job) editJob {
	shown := showImport(job)
	return editJob{
		ID:        shown.ID,
		Status:    shown.Status,
		Reason:    shown.Reason,
		What:      shown.Name,
		DryRun:    shown.DryRun,
		Changed:   shown.Updated,
		Unchanged: shown.Unchanged,
		Skipped:   shown.Skipped,
		Failed:    shown.Failed,
		StartedAt: shown.StartedAt,
		UpdatedAt: shown.UpdatedAt,
		StartedBy: shown.StartedBy,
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
	row := showNote(ctx, note)
	return editNote{Link: row.Slug, Failed: row.Failed, Field: row.Field, Text: row.Text}
}

func (s *Service) getEdit(ctx context.Context, in *EditPath) (*editOutput, error) {
	job, err := s.findEdit(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	body, err := s.showEdit(ctx, job)
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusOK}, body), err
}

func (s *Service) cancelEdit(ctx context.Context, in *EditPath) (*struct{}, error) {
	if _, err := s.findEdit(ctx, in.ID); err != nil {
		return nil, err
	}
	err := s.bulk.Cancel(ctx, endpoint.Actor(ctx), in.ID)
	refused, isRefused := errors.AsType[*state.RefusedError](err)
	if isRefused && refused.Refusal == statepb.Refusal_REFUSAL_NO_IMPORT {
		return nil, endpoint.Problem(http.StatusConflict, "edit "+in.ID+" is not running")
	}
	return nil, err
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
	var seen uint64
	err = s.bulk.EachNote(ctx, job, func(note *statepb.RowNote) bool {
		seen++
		if seen <= in.Cursor {
			return true
		}
		if len(out.Body.Problems) == in.Limit {
			out.Body.NextCursor = seen - 1
			return false
		}
		out.Body.Problems = append(out.Body.Problems, showEditNote(ctx, note))
		return true
	})
	return out, err
}
