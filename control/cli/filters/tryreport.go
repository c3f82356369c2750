package filters

import (
	"fmt"
	"strconv"
	"strings"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/feature/filters/forecast"
)

// printReplay prints the answer in a sentence, and then its parts.
func printReplay(c *command.Line, report *forecast.Report) error {
	requests := output.Count(report.Lines, "request")
	answer := "none of " + requests
	if report.Changed > 0 {
		answer = fmt.Sprintf(
			"%s of %s (%s)",
			output.Grouped(report.Changed),
			requests,
			output.Share(report.Changed, report.Lines),
		)
	}
	if _, err := fmt.Fprintf(c.Stdout, "%s would be answered differently\n\n", answer); err != nil {
		return err
	}
	err := c.Pairs(
		[2]string{"period", output.Time(report.From) + " to " + output.Time(report.To)},
		[2]string{"by answer", strings.ReplaceAll(listCounts(report.ByAnswer), "→", " → ")},
		[2]string{"by app", listCounts(report.ByApp)},
		[2]string{"by link", listCounts(report.ByLink)},
		[2]string{"log lacks", describeLacking(report.Lacking)},
		[2]string{"skipped", describeSkipped(report)},
		[2]string{"sampled", describeSampling(report)},
	)
	if err != nil {
		return err
	}
	if err := printTable(c, ruleRows(report), "LINE", "DECIDED", "CHANGED", "FUEL", "RULE"); err != nil {
		return err
	}
	return printTable(c, exampleRows(report), "LOG LINE", "LINK", "APP", "NOW", "THEN", "USER AGENT")
}

func printTable(c *command.Line, rows [][]string, head ...string) error {
	if len(rows) == 0 {
		return nil
	}
	if _, err := fmt.Fprintln(c.Stdout); err != nil {
		return err
	}
	return c.Table(head...).Write(rows)
}

func listCounts(counts []forecast.ChangeCount) string {
	items := make([]string, len(counts))
	for i, count := range counts {
		items[i] = output.Shorten(output.Printable(count.Name), output.URLWidth) + " " + output.Grouped(count.Lines)
	}
	return strings.Join(items, ", ")
}

func describeLacking(facts []string) string {
	if len(facts) == 0 {
		return ""
	}
	return strings.Join(facts, ", ") + "; decisions by them may be wrong"
}

func describeSkipped(report *forecast.Report) string {
	if report.Skipped == 0 {
		return ""
	}
	return fmt.Sprintf("%s in no known format, the first at line %d", output.Count(report.Skipped, "line"), report.FirstSkipped)
}

func describeSampling(report *forecast.Report) string {
	if report.Visits == report.Lines {
		return ""
	}
	return fmt.Sprintf("the lines stand for %s, so limits are reached later here than on edges", output.Count(report.Visits, "visit"))
}

func ruleRows(report *forecast.Report) (rows [][]string) {
	for _, rule := range report.Rules {
		if rule.Decided == 0 && len(report.Rules) > maxIdleShown {
			continue
		}
		fuel := "-"
		if rule.Fuel != nil {
			fuel = output.Grouped(*rule.Fuel)
		}
		rows = append(rows, []string{
			output.NumberOrDash(
				rule.Line,
			),
			output.Grouped(rule.Decided),
			output.Grouped(rule.Changed),
			fuel,
			output.Printable(rule.Name),
		})
	}
	return rows
}

func exampleRows(report *forecast.Report) (rows [][]string) {
	short := func(text string) string { return output.Shorten(output.Printable(text), output.URLWidth) }
	for _, e := range report.Examples {
		rows = append(
			rows,
			[]string{
				strconv.Itoa(e.Line),
				short(e.Link),
				e.Platform,
				short(e.Before),
				short(e.After),
				short(e.UserAgent),
			},
		)
	}
	return rows
}
