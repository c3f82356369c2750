package bulk

import (
	"cmp"
	"context"
	"slices"
	"time"

	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// silence is how long a job on another node may show no progress before it is considered
// interrupted. It is longer than an import waits for more of its file.
const silence = 5 * time.Minute

// Find returns the job with an id for which visible is true, nil if there is none or it is no
// longer kept. Clients choose the ids of jobs, so dry runs of other clients may have the same one.
func (j *Jobs) Find(ctx context.Context, id string, visible func(*Job) bool) (*Job, error) {
	local := j.local.find(id, visible)
	if local != nil && !local.DryRun {
		return local, nil
	}
	var stored *statepb.Import
	err := j.store.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		stored, err = state.GetImport(r, id)
		return err
	})
	if err != nil || stored == nil {
		return local, err
	}
	job := j.checked(stored)
	if !visible(job) || local != nil && local.GetStartedAt() > job.GetStartedAt() {
		return local, nil
	}
	return job, nil
}

// Any is true for every job.
func Any(*Job) bool { return true }

// checked returns a stored job. If its node stopped before the job ended, it is shown as stopped.
func (j *Jobs) checked(stored *statepb.Import) *Job {
	job := &Job{Import: stored}
	interrupted := stored.GetNode() == j.node && !j.local.runs(stored.GetId()) ||
		time.Since(time.Unix(0, stored.GetUpdatedAt())) > silence
	if job.IsRunning() && interrupted {
		job.Status = statepb.ImportStatus_IMPORT_STATUS_STOPPED
		job.Reason = "interrupted: the node that ran it stopped; finished changes are kept, and sending the same request again completes the rest"
	}
	return job
}

// List returns the jobs in the state and the dry runs of this node, newest first.
func (j *Jobs) List(ctx context.Context) ([]*Job, error) {
	// This must precede reading the state: a job that ends in between is found there.
	local := j.local.all()
	byID := map[string]*Job{}
	err := j.store.ReadLatest(ctx, func(r raftstore.Reader) error {
		stored, err := state.Imports(r)
		for _, one := range stored {
			byID[one.GetId()] = &Job{Import: one}
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, run := range local {
		job := run.current()
		if stored := byID[run.id]; stored == nil || stored.IsRunning() {
			byID[run.id] = job
		}
	}
	jobs := make([]*Job, 0, len(byID))
	for id, job := range byID {
		if job.IsRunning() && !j.local.runs(id) {
			// It may have ended since it was read, even on this node.
			if job, err = j.Find(ctx, id, Any); err != nil {
				return nil, err
			}
		}
		if job != nil {
			jobs = append(jobs, job)
		}
	}
	slices.SortFunc(jobs, func(x, y *Job) int {
		return cmp.Or(cmp.Compare(y.GetStartedAt(), x.GetStartedAt()), cmp.Compare(x.GetId(), y.GetId()))
	})
	return jobs, nil
}

// EachNote calls yield with the notes on a job's rows, in the order of rows, until it returns
// false. Only the first state.MaxNotes are kept.
func (j *Jobs) EachNote(ctx context.Context, job *Job, yield func(*statepb.RowNote) bool) error {
	notes := slices.Clone(job.notes)
	if !job.DryRun {
		err := j.store.ReadLocal(ctx, func(r raftstore.Reader) error {
			return state.ImportNotes(r, job.GetId(), 0, func(note *statepb.RowNote) bool {
				notes = append(notes, note)
				return true
			})
		})
		if err != nil {
			return err
		}
	}
	slices.SortStableFunc(notes, func(x, y *statepb.RowNote) int { return cmp.Compare(x.GetRow(), y.GetRow()) })
	for _, note := range notes {
		if !yield(note) {
			return nil
		}
	}
	return nil
}

// Cancel ends a job on whichever node it runs. Links that it has changed stay so.
func (j *Jobs) Cancel(ctx context.Context, actor, id string) error {
	if j.local.cancel(id) {
		return nil
	}
	out, err := j.propose(ctx, actor, endOperation(id, statepb.ImportStatus_IMPORT_STATUS_STOPPED, "cancelled"))
	if err != nil {
		return err
	}
	return state.Refused(out)
}
