package report

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
)

// number formats a figure with about three significant digits, and commas between thousands.
func number(v float64) string {
	switch {
	case math.IsNaN(v) || math.IsInf(v, 0):
		return "-"
	case v != 0 && abs(v) < 1:
		return strconv.FormatFloat(v, 'f', 3, 64)
	case v != 0 && abs(v) < 10:
		return strconv.FormatFloat(v, 'f', 2, 64)
	case abs(v) < 100:
		return strconv.FormatFloat(v, 'f', 1, 64)
	}
	return group(strconv.FormatFloat(v, 'f', 0, 64))
}

// group puts commas between groups of three digits.
func group(digits string) string {
	for at := len(digits) - 3; at > 0 && digits[at-1] != '-'; at -= 3 {
		digits = digits[:at] + "," + digits[at:]
	}
	return digits
}

// Notes returns the subjects' notes, each once.
func (r *Report) Notes() (notes []string) {
	for _, s := range r.Subjects {
		if note := s.Name + ": " + s.Note; s.Note != "" && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}

// WriteText writes the report as text for a terminal.
func (r *Report) WriteText(to io.Writer) error {
	opening := append(r.Answer(), columnOf(r.Checks, Check.String)...)
	if _, err := fmt.Fprintln(to, strings.Join(opening, "\n")); err != nil {
		return err
	}
	w := tabwriter.NewWriter(to, 0, 0, 2, ' ', tabwriter.AlignRight)
	for _, rows := range r.scenarios() {
		_ = w.Flush() // each scenario has columns of its own; the last Flush returns errors
		_, _ = fmt.Fprintf(to, "\n%s\n", rows[0].Scenario)
		shown := columns(rows, r.Kind == "peers")
		cells := []string{""}
		for _, c := range shown {
			cells = append(cells, c.Head)
		}
		_, _ = fmt.Fprintln(w, strings.Join(cells, "\t")+"\t")
		for _, row := range rows {
			cells = append(cells[:0], row.Name)
			for _, c := range shown {
				cells = append(cells, c.cell(row))
			}
			_, _ = fmt.Fprintln(w, strings.Join(cells, "\t")+"\t")
		}
	}
	err := w.Flush()
	say := func(format string, args ...any) {
		_, e := fmt.Fprintf(to, format, args...)
		err = errors.Join(err, e)
	}
	if r.Sweep != nil {
		r.Sweep.write(say)
	}
	if r.Cluster != nil {
		say("\n%s\n", strings.Join(r.Cluster.Lines(), "\n"))
	}
	for _, note := range r.Notes() {
		say("\n%s\n", note)
	}
	for _, s := range r.Subjects {
		for i, round := range s.Rounds {
			if round.Churn != nil {
				say("\n%s\n", strings.Join(round.Churn.Lines(), "\n"))
			}
			for _, e := range round.Errors {
				say("\n%s, round %d: %d %s, for example: %s\n", s.Name, i+1, e.Count, e.Class, e.Example)
			}
		}
	}
	for _, m := range r.Missing {
		say("\nNot measured: %s: %s\n", m.Name, m.Reason)
		if m.WayOut != "" {
			say("  %s\n", m.WayOut)
		}
	}
	if r.Kind == "peers" {
		say("\nMachine: %s\n", r.Machine)
	}
	for _, warning := range r.Warnings {
		say("\nWarning: %s\n", warning)
	}
	return err
}

func (s *Sweep) write(say func(string, ...any)) {
	say("\n")
	for _, step := range s.Steps {
		mark := "holds"
		if !step.OK {
			mark = "too high: " + step.Reason
		}
		if step.Confirms {
			mark += " (again)"
		}
		say("%12s a second: p99 %s µs, %s\n", number(step.Rate), number(step.P99), mark)
	}
}

func ratio(r float64) string {
	if r == 0 || math.IsNaN(r) || math.IsInf(r, 0) {
		return "-"
	}
	return fmt.Sprintf("%.2f", r)
}

func orDash(v float64) string {
	if v == 0 || math.IsNaN(v) {
		return "-"
	}
	return number(v)
}
