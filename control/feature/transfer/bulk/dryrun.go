package bulk

import (
	"cmp"
	"context"
	"slices"

	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxSamples is how many rows a dry run shows as the links they would become.
const maxSamples = 20

// Sample is a row of a dry run and the link it would become.
type Sample struct {
	Row  uint64
	Link *statepb.Link
	Met  state.ImportMatch // the existing link, if any
}

// show keeps the samples of the first rows of the file, in whichever order chunks are processed.
func (r *run) show(samples []Sample) {
	r.samples = append(r.samples, samples...)
	slices.SortFunc(r.samples, func(a, b Sample) int { return cmp.Compare(a.Row, b.Row) })
	r.samples = r.samples[:min(len(r.samples), maxSamples)]
}

// count adds the results that an operation would have to the job.
func (m *importRun) count(ctx context.Context, op *statepb.ImportLinks) error {
	var created, updated, unchanged, skipped uint64
	var samples []Sample
	notes := op.Notes
	err := m.store.ReadLocal(ctx, func(r raftstore.Reader) error {
		for _, row := range op.GetLinks() {
			was, err := m.tried.meet(r, row.GetLink(), m.conflict)
			if err != nil {
				return err
			}
			field, text, err := m.tried.refusal(r, row.GetLink(), was, m.conflict)
			if err != nil {
				return err
			}
			if len(samples) < maxSamples {
				samples = append(samples, Sample{Row: row.GetRow(), Link: row.GetLink(), Met: was})
			}
			switch {
			case was == state.MatchEqual:
				unchanged++
			case text != "" && (was != state.MatchOther || m.conflict == statepb.Conflict_CONFLICT_UPDATE):
				notes = append(notes, &statepb.RowNote{Row: row.GetRow(), Failed: true, Slug: row.GetLink().GetSlug(), Field: field, Text: text})
			case was == state.MatchNone:
				created++
			case was == state.MatchDeleted:
				notes = append(
					notes,
					&statepb.RowNote{Row: row.GetRow(), Failed: true, Slug: row.GetLink().GetSlug(), Field: "slug", Text: state.SlugOfDeleted},
				)
			case m.conflict == statepb.Conflict_CONFLICT_SKIP:
				skipped++
			case m.conflict == statepb.Conflict_CONFLICT_UPDATE:
				updated++
			default:
				notes = append(notes, &statepb.RowNote{Row: row.GetRow(), Failed: true, Slug: row.GetLink().GetSlug(), Field: "slug", Text: state.SlugTaken})
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.show(samples)
	job := m.job
	job.Created, job.Updated, job.Unchanged, job.Skipped = job.Created+created, job.Updated+updated, job.Unchanged+unchanged, job.Skipped+skipped
	job.Rows = max(job.Rows, op.GetLast())
	for _, note := range notes {
		if job.Notes++; note.GetFailed() {
			job.Failed++
		}
		if len(m.notes) < state.MaxNotes {
			m.notes = append(m.notes, note)
		}
	}
	return nil
}
