package transfer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"suodi/control/cli/output"
	"suodi/control/client"
)

const (
	// importPoll is how often the progress is polled.
	importPoll = 500 * time.Millisecond
	// shownRows is how many notes about rows are shown at the end.
	shownRows = 20
)

// processed returns how many rows are done.
func processed(job *client.ImportJob) int {
	return job.Created + job.Updated + job.Unchanged + job.Skipped + job.Failed
}

// note is a note in the output of --json, with all its fields.
type note struct {
	Failed bool   `json:"failed"`
	Field  string `json:"field"`
	Row    int    `json:"row"`
	Slug   string `json:"slug"`
	Text   string `json:"text"`
}

// wholeJob returns an import for the output of --json, which also has the fields that
// the API omits when they are empty.
func wholeJob(job *client.ImportJob) any {
	var notes []note
	for _, n := range job.Problems {
		notes = append(notes, note(n))
	}
	return struct {
		*client.ImportJob
		Reason   string   `json:"reason"`
		Ignored  []string `json:"ignored"`
		Problems []note   `json:"problems"`
	}{job, job.Reason, job.Ignored, notes}
}

// finish reports the result of an import.
func (m *importing) finish(ctx context.Context, job *client.ImportJob, err error) error {
	if errors.Is(err, context.Canceled) {
		return m.interrupted()
	}
	if refused := (*client.Problem)(nil); err != nil && !errors.As(err, &refused) && m.hasChanged() {
		return fmt.Errorf("%s was modified while it was being read; import it again when it is complete", m.name)
	}
	if err != nil {
		begun := m.lost || isStopped(err)
		err = m.Explain(err)
		if begun && m.hash != "" && !m.request.DryRun {
			return fmt.Errorf("%w (to continue where the import stopped: %s)", err, m.resumeCommand())
		}
		return err
	}
	if m.JSON {
		if err := m.WriteJSON(wholeJob(job)); err != nil {
			return err
		}
	} else if err := m.report(job); err != nil {
		return err
	}
	if err := m.saveRows(ctx, job); err != nil {
		return err
	}
	if m.hasChanged() {
		m.Say("%s was modified in the meantime; import it again to include new rows", m.name)
	}
	if job.Failed > 0 {
		return fmt.Errorf("%s failed; %s", output.Count(job.Failed, "row"), adviceAfter(job))
	}
	return nil
}

// adviceAfter says how to go on after rows have failed. A file's rules are one filter, which only an update replaces.
func adviceAfter(job *client.ImportJob) string {
	if len(job.RuleSets) > 0 {
		return "correct them and import the file again, with --on-conflict update, which replaces its rules"
	}
	return "correct them and import the file again: rows that are already imported will not change"
}

// isStopped reports whether an import started but ended early.
func isStopped(err error) bool {
	var p *client.Problem
	return errors.Is(err, client.ErrOutcomeUnknown) || errors.As(err, &p) && (p.Status == http.StatusRequestTimeout || p.Status == http.StatusConflict)
}

func (m *importing) interrupted() error {
	switch {
	case m.request.DryRun:
		return errors.New("interrupted")
	case m.hash == "":
		return errors.New("interrupted; some rows have already been imported: import the file again with --on-conflict skip")
	}
	return fmt.Errorf("interrupted; continue with: %s", m.resumeCommand())
}

// resumeCommand returns the command that continues the import, for a shell.
func (m *importing) resumeCommand() string {
	return "suodi import " + output.ShellQuote(m.name) + " --resume"
}

// report prints the result of an import.
func (m *importing) report(job *client.ImportJob) error {
	done, updated, skipped := "created", "updated", "skipped"
	if m.request.DryRun {
		done, updated, skipped = "would be created", "would be updated", "would be skipped"
	}
	elapsed := time.Since(m.started)
	if err := m.Pairs(
		[2]string{"format", job.Format},
		[2]string{done, output.Grouped(job.Created)},
		[2]string{updated, counted(job.Updated)},
		[2]string{"unchanged", counted(job.Unchanged)},
		[2]string{skipped, counted(job.Skipped)},
		[2]string{"failed", counted(job.Failed)},
		[2]string{"time", fmt.Sprintf("%s, %s rows/s", elapsed.Round(time.Millisecond), output.Grouped(uint64(float64(processed(job))/max(elapsed.Seconds(), 0.001))))},
	); err != nil {
		return err
	}
	if err := m.reportRuleSets(job); err != nil {
		return err
	}
	for _, note := range job.Understood {
		m.Say("%s", output.Printable(note))
	}
	for i, note := range job.Problems {
		if i == shownRows {
			m.Say("… --save-rows FILE saves them all, and GET /v1/imports/%s/rows lists them", job.ID)
			break
		}
		m.Say("%s", noteLine(note))
	}
	if slices.ContainsFunc(job.Problems, func(n client.RowNote) bool { return n.Failed && n.Field == "domain" }) {
		m.Say("`suodi domain set HOST` registers a domain; --domain HOST puts all links on an existing one")
	}
	if len(job.Ignored) > 0 {
		m.Say("ignored columns: %s; --map COLUMN=FIELD maps one to a field", output.Printable(strings.Join(job.Ignored, ", ")))
	}
	return nil
}

// noteLine returns a note as a line of text.
func noteLine(n client.RowNote) string {
	what := "row " + fmt.Sprint(n.Row)
	if n.Slug != "" {
		what += " (" + n.Slug + ")"
	}
	what += ": "
	if !n.Failed {
		what += "note that "
	}
	return output.Printable(strings.TrimRight(what+n.Field, " ") + " " + n.Text)
}

// counted formats a number, 0 as "".
func counted(n int) string {
	if n == 0 {
		return ""
	}
	return output.Grouped(n)
}

// watch shows the progress of the import until ctx ends.
func (m *importing) watch(ctx context.Context) {
	bar := m.Progress("import", int(max(m.size, output.MinProgress)))
	defer bar.End()
	ticks := time.NewTicker(importPoll)
	defer ticks.Stop()
	begun, first := time.Now(), 0
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticks.C:
		}
		if bar.Out == nil {
			continue
		}
		job, _, err := m.GetImport(ctx, client.GetImportRequest{ID: m.request.ID})
		if err != nil {
			continue // not started yet, or retried at the next tick
		}
		if first == 0 {
			first, begun = processed(job)+1, time.Now()
		}
		rate := float64(processed(job)+1-first) / max(time.Since(begun).Seconds(), 0.001)
		bar.Tell(int(m.sent.Load()), m.progressText(job, rate))
	}
}

// progressText returns rows, rate and remaining time.
func (m *importing) progressText(job *client.ImportJob, rate float64) string {
	text := fmt.Sprintf(" %s rows, %s/s", output.Grouped(processed(job)), output.Grouped(uint64(rate)))
	if sent := m.sent.Load(); m.size > 0 && sent > 0 && sent < m.size {
		left := time.Duration(float64(time.Since(m.started)) * float64(m.size-sent) / float64(sent))
		text += ", " + left.Round(time.Second).String() + " left"
	}
	if job.Failed > 0 {
		text += fmt.Sprintf(", %s failed", output.Grouped(job.Failed))
	}
	return text
}

// reportRuleSets prints what has become of the rows that links cannot represent.
func (m *importing) reportRuleSets(job *client.ImportJob) error {
	for _, set := range job.RuleSets {
		outcome := set.Outcome
		if m.request.DryRun && outcome != "unchanged" {
			outcome = "would be " + outcome
		}
		text := fmt.Sprintf("%s for %s, with %s: %s", set.Filter, set.Domain, output.Count(set.Rows, "row"), outcome)
		if err := m.Pairs([2]string{"rule set", text}); err != nil {
			return err
		}
		for _, warning := range set.Warnings {
			m.Say("warning: %s", output.Printable(warning))
		}
	}
	return nil
}
