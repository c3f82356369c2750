package stats

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/client"
	"suodi/control/feature/transfer/exchange"
)

// valueWidth is how much of a value is shown, in columns.
const valueWidth = 50

// showTop shows the values of a dimension.
func (q *question) showTop(c *command.Line, top *client.ClickTopResult) error {
	if top.By == "bot" {
		return showBots(c, top)
	}
	all := top.None.People + top.Other.People
	domains := map[string]bool{}
	for _, v := range top.Values {
		all += v.People
		domains[v.Domain] = true
	}
	var rows [][]string
	for _, v := range top.Values {
		name := v.Value
		if len(domains) > 1 {
			name = v.Domain + "/" + name
		}
		rows = append(rows, row(output.Shorten(name, valueWidth), v.People, v.Bots, all))
	}
	for _, rest := range []struct {
		name string
		*client.ClickShare
	}{{"(others)", top.Other}, {"(none or unknown)", top.None}} {
		if rest.People+rest.Bots > 0 && q.dimension != "" {
			rows = append(rows, row(rest.name, rest.People, rest.Bots, all))
		}
	}
	if err := c.Table(strings.ToUpper(top.By), "PEOPLE", "SHARE", "BOTS").Write(rows); err != nil {
		return err
	}
	if first := slices.IndexFunc(top.Values, func(v client.ClickValue) bool { return !v.Linked }); q.Missing && top.By == "slug" && first >= 0 {
		first := top.Values[first]
		line := "to create a link for one of them: suodi link create URL --slug " + output.ShellQuote(output.Printable(first.Value))
		if q.Domain != "" || len(domains) > 1 {
			line += " --domain " + output.ShellQuote(first.Domain)
		}
		c.Say("%s", line)
	}
	return nil
}

// showBots shows why visits count as bots. People are not part of it.
func showBots(c *command.Line, top *client.ClickTopResult) error {
	all := top.Other.Bots
	for _, v := range top.Values {
		all += v.Bots
	}
	var rows [][]string
	for _, v := range top.Values {
		rows = append(rows, []string{output.Shorten(v.Value, valueWidth), output.Grouped(v.Bots), output.Share(v.Bots, all)})
	}
	return c.Table("BOTS", "CLICKS", "SHARE").Write(rows)
}

func row(name string, people, bots, all int) []string {
	return []string{name, output.Grouped(people), output.Share(people, all), output.Grouped(bots)}
}

// layouts are the time formats of steps other than days and weeks.
var layouts = map[string]string{"minute": "15:04", "hour": "2006-01-02 15:04", "month": "2006-01", "year": "2006"}

func showSeries(c *command.Line, series *client.ClickSeriesResult) error {
	layout := layouts[series.Step]
	if layout == "" {
		layout = time.DateOnly
	}
	most := 0
	for _, p := range series.Points {
		most = max(most, p.People)
	}
	header := []string{strings.ToUpper(series.Step), "PEOPLE", "VISITORS", "BOTS", ""}
	short := series.Step == "hour" || series.Step == "minute" // they have no visitors
	if short {
		header = []string{strings.ToUpper(series.Step), "PEOPLE", "BOTS", ""}
	}
	var rows [][]string
	for _, p := range series.Points {
		cells := []string{
			p.At.Format(layout), output.Grouped(p.People), visitorsOf(p), output.Grouped(p.Bots), bar(p.People, most),
		}
		if short {
			cells = append(cells[:2], cells[3:]...)
		}
		rows = append(rows, cells)
	}
	return c.Table(header...).Write(rows)
}

// visitorsOf returns the visitors of a point, with a tilde before an estimate.
func visitorsOf(p client.ClickPoint) string {
	if p.VisitorsEstimated {
		return "~" + output.Grouped(p.VisitorDays)
	}
	return output.Grouped(p.VisitorDays)
}

// bar draws a number relative to the largest one.
func bar(n, most int) string {
	const width = 40
	if n == 0 {
		return ""
	}
	return strings.Repeat("█", max(1, n*width/most))
}

// field is a named cell of machine-readable output.
type field struct {
	name  string
	value any
}

func topRows(top *client.ClickTopResult) (rows [][]field) {
	for _, v := range top.Values {
		row := []field{{top.By, v.Value}, {"people", v.People}, {"bots", v.Bots}}
		if top.By == "slug" {
			row = append([]field{{"domain", v.Domain}}, row...)
		}
		rows = append(rows, row)
	}
	return rows
}

func seriesRows(series *client.ClickSeriesResult) (rows [][]field) {
	for _, p := range series.Points {
		row := []field{{"at", p.At.Format(time.RFC3339)}, {"people", p.People}, {"bots", p.Bots}}
		if series.Step != "hour" && series.Step != "minute" {
			row = append(row, field{"visitor_days", p.VisitorDays}, field{"visitors_estimated", p.VisitorsEstimated})
		}
		rows = append(rows, row)
	}
	return rows
}

// writeRows writes rows as CSV or as a JSON object a line. Visitors control many values:
// a spreadsheet must not run one as a formula.
func writeRows(to io.Writer, format string, rows [][]field) error {
	if format == "ndjson" {
		encoder := json.NewEncoder(to)
		encoder.SetEscapeHTML(false)
		for _, row := range rows {
			object := map[string]any{}
			for _, f := range row {
				object[f.name] = f.value
			}
			if err := encoder.Encode(object); err != nil {
				return err
			}
		}
		return nil
	}
	w := csv.NewWriter(to)
	for i, row := range rows {
		header, cells := make([]string, len(row)), make([]string, len(row))
		for column, f := range row {
			header[column], cells[column] = f.name, exchange.EscapeFormula(fmt.Sprint(f.value))
		}
		if i == 0 {
			_ = w.Write(header) // Flush reports it
		}
		_ = w.Write(cells)
	}
	w.Flush()
	return w.Error()
}
