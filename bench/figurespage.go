package bench

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"suodi/bench/report"
)

// Write writes the figures in Markdown: the answer, a chart, the targets, and then all that was measured.
func (f *Figures) Write(to io.Writer) error {
	paragraphs := []string{
		f.answer(),
		f.chart(),
		f.targets(),
		fmt.Sprintf("%s; %s.", f.report.Started.Format(time.DateOnly), f.report.Machine),
		f.details(),
	}
	paragraphs = append(paragraphs, f.report.Notes()...)
	for _, missing := range f.report.Missing {
		paragraphs = append(paragraphs, fmt.Sprintf("Not measured: %s: %s", missing.Name, missing.Reason))
	}
	for _, warning := range f.report.Warnings {
		paragraphs = append(paragraphs, "Warning: "+warning)
	}
	_, err := fmt.Fprintln(to, strings.Join(paragraphs, "\n\n"))
	return err
}

// answer says how long a redirect takes.
func (f *Figures) answer() string {
	row := f.row(quarterRate, "suodi")
	return fmt.Sprintf("At %.0f visits per second, half of the redirects take less than %.2f ms, and 99%% less than %.2f ms.",
		row.Rate, row.P50/microsPerMilli, row.P99/microsPerMilli)
}

// longestBar is the number of characters for the fastest server of a scenario.
const longestBar = 36

// chart has a bar for each server's visits per second of processor time. It is text, so that it shows wherever
// Markdown does.
func (f *Figures) chart() string {
	lines := []string{"```text", "visits per second of one core"}
	for _, id := range []string{realVisits, freshPlain, kept} {
		rows := slices.DeleteFunc(f.rows(id), func(row report.Row) bool { return row.Name == uncounted })
		most := 0.
		for _, row := range rows {
			most = max(most, row.Capacity)
		}
		if most == 0 {
			continue
		}
		lines = append(lines, "", f.names[id])
		for _, row := range rows {
			bar := strings.Repeat("█", int(math.Round(longestBar*row.Capacity/most)))
			line := fmt.Sprintf("  %-8s %7.0f %s %s", row.Name, row.Capacity, bar, row.KeyExchange)
			lines = append(lines, strings.TrimRight(line, " "))
		}
	}
	return strings.Join(append(lines, "```"), "\n")
}

// table returns a table whose rows have their cells separated by " | ".
func table(head string, rows []string) string {
	rule := strings.Repeat("--- | ", strings.Count(head, " | ")) + "---"
	return "| " + strings.Join(append([]string{head, rule}, rows...), " |\n| ") + " |"
}

func (f *Figures) targets() string {
	var rows []string
	for _, one := range f.All {
		target := fmt.Sprintf("≥ %g", one.Wanted)
		if one.Less {
			target = fmt.Sprintf("≤ %g", one.Wanted)
		}
		if one.Rounds == 0 {
			rows = append(rows, fmt.Sprintf("%s | not measured | | 0 | %s", one.What, target))
			continue
		}
		if one.Missed() {
			target = "**missed**: " + target
		}
		rows = append(
			rows,
			fmt.Sprintf(
				"%s | %.2f | %.2f–%.2f | %d | %s",
				one.What,
				one.Value,
				one.Least,
				one.Most,
				one.Rounds,
				target,
			),
		)
	}
	return table("metric | measured | range | rounds | target", rows)
}

func (f *Figures) details() string {
	var rows []string
	for _, row := range f.report.Rows() {
		spread := fmt.Sprintf("%.0f%%", 100*row.Spread)
		if row.Disagree() {
			spread += " !"
		}
		rows = append(rows, fmt.Sprintf("%s | %s | %.0f | %s | %.0f | %.0f | %.0f | %d | %.0f%% | %.0f%%",
			row.Scenario, row.Name, row.Rate, spread, row.Capacity, row.P50, row.P99, row.Failed,
			100*row.Others, 100*row.Stolen))
	}
	const head = "load | server | visits per second | ± | per second of its processor time | p50 µs | p99 µs | failed | " +
		"others' work | stolen"
	return table(head, rows)
}
