package bulk

import (
	"context"
	"errors"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// shownChanges is how many changes a dry run shows.
const shownChanges = 10

// eachEdited calls yield with the links of an edit after a key, ordered by key, until it returns
// false.
type eachEdited func(r raftstore.Reader, after link.Key, yield func(*edited) bool) error

// editRun is an edit that this node runs: a job like an import, whose rows are links
// that exist.
type editRun struct {
	*run
	each eachEdited
	asOf link.Revision

	row       uint64 // number of the last one
	looked    link.Revision
	changes   []EditedLink
	unreached Unreached
}

// edited is a link with its new version.
type edited struct {
	key      link.Key
	was      *link.Link // the current version, possibly in the trash
	is       *link.Link // the new version; nil: move it to the trash
	restored bool       // it is restored from the trash
	skip     bool       // it was changed in the meantime
	err      error      // why the new version is invalid
}

func (j *Jobs) runEdit(ctx context.Context, in *Edit, each eachEdited) (*Edited, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	summary := shortened(in.Summary)
	job := &run{
		Jobs: j, kind: editKind, id: in.ID, actor: in.Actor, dry: in.DryRun, links: in.Links, cancel: cancel,
		job: &statepb.Import{
			Id: in.ID, Name: summary, Format: state.EditFormat, StartedAt: time.Now().UnixNano(), StartedBy: in.Actor,
			Status: statepb.ImportStatus_IMPORT_STATUS_RUNNING,
		},
	}
	if err := j.local.add(job); err != nil {
		return nil, err
	}
	defer j.local.remove(job)
	e := &editRun{run: job, each: each, asOf: in.AsOf}
	if !in.DryRun {
		if err := e.begin(ctx, &statepb.BeginImport{Id: in.ID, Request: in.Request, Name: summary, Format: state.EditFormat}); err != nil {
			return nil, err
		}
	}
	// An earlier attempt of the same request may have completed the edit.
	if e.current().GetStatus() != statepb.ImportStatus_IMPORT_STATUS_DONE {
		e.row = e.current().GetRows()
		if err := e.finish(ctx, e.editLinks(ctx)); err != nil {
			return nil, err
		}
	}
	return &Edited{Job: e.current(), Looked: e.looked, First: e.changes, Unreached: e.unreached}, nil
}

// finish records how the edit ended, given what editing the links returned, and returns
// the error of the edit.
func (e *editRun) finish(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause != nil {
		err = cause
	}
	switch {
	case err == nil:
		return e.end(ctx, statepb.ImportStatus_IMPORT_STATUS_DONE, "")
	case errors.Is(err, errCancelled):
		if err := e.end(ctx, statepb.ImportStatus_IMPORT_STATUS_STOPPED, "cancelled"); err != nil && !isOver(err) {
			return err
		}
		return &Error{Conflict, "the edit was cancelled; changes that were already made are kept"}
	case ctx.Err() != nil:
		return errors.Join(err, e.end(ctx, statepb.ImportStatus_IMPORT_STATUS_STOPPED, "the client disconnected"))
	}
	return errors.Join(err, e.end(ctx, statepb.ImportStatus_IMPORT_STATUS_FAILED, err.Error()))
}

// isOver reports whether ending a job failed because it had ended already.
func isOver(err error) bool {
	var refused *state.RefusedError
	return errors.As(err, &refused) && refused.Refusal == statepb.Refusal_REFUSAL_NO_IMPORT
}

// editLinks edits the links in batches: while one command is being proposed, the links of the next
// are read.
func (e *editRun) editLinks(ctx context.Context) error {
	sent := func() error { return nil }
	after, more := link.Key{}, true
	for more && ctx.Err() == nil {
		var op *statepb.ImportLinks
		var err error
		op, after, more, err = e.nextLinks(ctx, after)
		if err := errors.Join(sent(), err); err != nil {
			return err
		}
		sent = func() error { return nil }
		if op.GetLast() >= op.GetFirst() && !e.dry {
			sent = inBackground(func() error { return e.send(ctx, op) })
		}
	}
	return sent()
}

// nextLinks returns the operation that changes the next links after a key, as many as should fit
// into an entry, and the key of the last one. A dry run only counts them.
func (e *editRun) nextLinks(ctx context.Context, after link.Key) (op *statepb.ImportLinks, last link.Key, more bool, err error) {
	op = &statepb.ImportLinks{Id: e.id, First: e.row + 1, Conflict: statepb.Conflict_CONFLICT_UPDATE}
	last = after
	size := 0
	err = e.store.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		if e.looked.IsZero() {
			if e.looked, err = state.Head(r); err != nil {
				return err
			}
		}
		return e.each(r, after, func(one *edited) bool {
			one.skip = one.skip || !e.asOf.IsZero() && one.was.Revision.Compare(e.asOf) > 0
			row, note := one.row(), (*statepb.RowNote)(nil)
			if row == nil && one.err != nil {
				note = failure(e.row+1, one.key.String(), one.err)
			}
			size += proto.Size(row) + proto.Size(note)
			if e.row >= op.First && size > maxBytes || e.row-op.First+1 == maxRows || ctx.Err() != nil {
				more = true
				return false
			}
			last = one.key
			e.row++
			if row != nil && !one.skip && one.is != nil {
				e.unreached.add(one.was, one.is)
			}
			if e.dry {
				e.count(one, row)
			} else {
				addEdited(op, e.row, row, note)
			}
			return true
		})
	})
	op.Last = e.row
	return op, last, more, err
}

// addEdited adds a link to an operation: its new version, a note on why it has none, or a count if
// it is unchanged.
func addEdited(op *statepb.ImportLinks, number uint64, row *statepb.ImportedLink, note *statepb.RowNote) {
	switch {
	case note != nil:
		op.Notes = append(op.Notes, note)
	case row == nil:
		op.Unchanged++
	default:
		row.Row = number
		op.Links = append(op.Links, row)
	}
}

// inBackground calls do in a goroutine and returns a function that waits for it.
func inBackground(do func() error) (wait func() error) {
	done := make(chan error, 1)
	go func() { done <- do() }()
	return func() error { return <-done }
}

// row returns the link for the operation, nil when there is nothing to change.
func (o *edited) row() *statepb.ImportedLink {
	stored := &statepb.Link{Domain: string(o.key.Domain), Slug: string(o.key.Slug)}
	switch {
	case o.skip:
		return &statepb.ImportedLink{Link: stored, Expected: feed.FromRevision(link.Revision{})} // no link has that revision
	case o.err != nil:
		return nil
	case o.is == nil:
		stored.DeletedAt = 1 // the state sets the actual time
	default:
		if stored = state.FromLink(o.is); !o.restored && proto.Equal(stored, state.FromLink(o.was)) {
			return nil
		}
	}
	return &statepb.ImportedLink{Link: stored, Expected: feed.FromRevision(o.was.Revision)}
}

// count adds a link to the result of a dry run, and keeps the first changes.
func (e *editRun) count(one *edited, row *statepb.ImportedLink) {
	e.mu.Lock()
	defer e.mu.Unlock()
	note := func(note *statepb.RowNote) {
		if e.job.Notes++; len(e.notes) < state.MaxNotes {
			e.notes = append(e.notes, note)
		}
	}
	switch {
	case one.skip:
		e.job.Skipped++
		note(&statepb.RowNote{Row: e.row, Slug: one.key.String(), Text: "was changed in the meantime, so it was left as is"})
	case one.err != nil:
		e.job.Failed++
		note(failure(e.row, one.key.String(), one.err))
	case row == nil:
		e.job.Unchanged++
	default:
		if e.job.Updated++; len(e.changes) < shownChanges {
			e.changes = append(e.changes, e.show(one))
		}
	}
}

// show returns the changes of a link for display.
func (e *editRun) show(one *edited) EditedLink {
	shown := EditedLink{Link: one.key.String(), Title: one.was.Title, URL: one.was.URL, Action: "change", Changes: []catalog.FieldChange{}}
	switch {
	case one.restored:
		shown.Action = "restore"
	case one.is == nil:
		shown.Action = "delete"
	default:
		if changes, err := e.links.Diff(one.was, one.is); err == nil { // every link has a JSON form
			shown.Changes = changes
		}
	}
	return shown
}
