package stats

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// dimensions are what clicks can be grouped by.
var dimensions = []string{
	"slug", "referrer", "country", "region", "platform", "os", "browser", "device", "language", "campaign", "source", "route", "status", "bot", "group", "hour", "weekday",
}

// groupings are the dimensions, and the properties of links that their clicks can be added up by.
var groupings = append(slices.Clone(dimensions), "utm_source", "utm_medium")

// question is the query that the command line describes.
type question struct {
	client.GetClickTotalsRequest
	dimension string
	where     []string // properties as NAME=VALUE
	filters   []string // all properties, also those of --campaign
	each      bool
	step      string
	limit     int
	format    string
	excel     bool
}

// Command returns the command stats.
func Command(c *command.Line) *cobra.Command {
	q := question{limit: 10}
	cmd := c.Remote(&cobra.Command{
		Use: "stats [LINK]", Short: "Count clicks", Args: usage.ArgsAtMost("the link"), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Count the clicks on a link, a tag, a campaign, a domain or all links, in the last 30
days. People and bots are counted separately. Days are in the domain's time zone.

A visitor is recognised within a day, but never from one day to the next, so someone who
comes on two days counts twice.`,
		Example: `  suodi stats
  suodi stats hello --days 7
  suodi stats hello --by country
  suodi stats --tag newsletter --step week
  suodi stats hello --step minute  # the last two hours
  suodi stats --by bot             # why visits count as bots
  suodi stats --by referrer --where country=DE --where os=ios
  suodi stats hello --each         # its latest clicks
  suodi stats --each --format csv > clicks.csv
  suodi stats --missing            # slugs that visitors tried, but that do not exist
  suodi stats --by slug --limit 1000 --format csv > links.csv`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if q.excel && (c.JSON || q.format == "ndjson") {
				return usage.Wrong(cmd, "--excel writes CSV; leave out --json and --format ndjson")
			}
			if q.excel {
				q.format = "csv"
			}
			if err := q.check(cmd); err != nil {
				return err
			}
			s, err := c.Connect()
			if err != nil {
				return err
			}
			if len(args) > 0 {
				key, err := s.Find(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				q.Domain, q.Slug = string(key.Domain), string(key.Slug)
			}
			return q.answer(cmd.Context(), c, s)
		},
	})
	flags := cmd.Flags()
	flags.StringVar(&q.Domain, "domain", "", "only clicks on this `host`")
	flags.StringVar(&q.Tag, "tag", "", "only clicks on links with this `tag`")
	flags.StringArrayVar(&q.Campaign, "campaign", nil, "only clicks with this `name` as utm_campaign")
	flags.StringVar(&q.Saved, "saved", "", "only clicks on the links in this campaign (`name` in suodi campaign list), during its dates")
	flags.StringArrayVar(&q.where, "where", nil, "only clicks with this `property=value`, such as country=DE; properties are link and those that --by accepts, except slug and utm_…. Repeat the flag for other properties, or for more values of the same one; use - for clicks without a value")
	flags.BoolVar(&q.each, "each", false, "list individual clicks, newest first; with --format, all of them")
	flags.BoolVar(&q.Missing, "missing", false, "show visits to slugs that do not exist")
	flags.StringVar(&q.From, "from", "", "first `day`, such as 2026-12-01")
	flags.StringVar(&q.To, "to", "", "last `day`; default today")
	flags.IntVar(&q.Days, "days", 0, "`number` of days up to today (default 30, or the whole campaign)")
	flags.StringVar(&q.dimension, "by", "", "list the most frequent values of a `dimension`: "+strings.Join(groupings, ", "))
	flags.StringVar(&q.step, "step", "", "list clicks by `unit` of time: minute (of the last two hours), hour, day, week, month, year")
	flags.IntVar(&q.limit, "limit", q.limit, "maximum `number` of values")
	flags.StringVar(&q.format, "format", "", "`format` of the output: csv or ndjson")
	flags.BoolVar(&q.excel, "excel", false, "write CSV with a byte order mark, so that Excel reads all scripts")
	usage.Complete(cmd, "domain", c.CompleteDomains)
	for name, words := range map[string][]string{
		"by": groupings, "step": {"minute", "hour", "day", "week", "month", "year"}, "format": {"csv", "ndjson"},
	} {
		usage.Complete(cmd, name, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp))
	}
	for _, name := range []string{"tag", "campaign", "saved", "from", "to", "days", "limit"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	cmd.MarkFlagsMutuallyExclusive("by", "step", "each")
	cmd.MarkFlagsMutuallyExclusive("from", "days")
	return cmd
}

func (q *question) check(cmd *cobra.Command) error {
	if q.format != "" && q.format != "csv" && q.format != "ndjson" {
		return usage.Wrong(cmd, "--format %s: must be csv or ndjson", q.format)
	}
	for _, name := range q.Campaign {
		q.filters = append(q.filters, "campaign="+name)
	}
	q.filters = append(q.filters, q.where...)
	properties := map[string][]string{}
	for _, one := range q.where {
		name, value, found := strings.Cut(one, "=")
		if !found || name == "slug" || name != "link" && !slices.Contains(dimensions, name) {
			return usage.Wrong(cmd, "--where %s: must be a property and its value, such as country=DE; properties are %s", one, strings.Join(dimensions[1:], ", ")+", link")
		}
		properties[name] = append(properties[name], value)
	}
	fill(&q.GetClickTotalsRequest, properties)
	if q.each {
		if !cmd.Flags().Changed("limit") && q.format != "" {
			q.limit = 0
		}
		return nil
	}
	if q.Missing && q.dimension == "" && q.step == "" {
		q.dimension = "slug"
	}
	if q.format != "" && q.dimension == "" && q.step == "" {
		q.step = "day"
	}
	return nil
}

// fill sets the fields of a request that have the names of others.
func fill(request, from any) {
	fields, err := json.Marshal(from)
	if err == nil {
		err = json.Unmarshal(fields, request)
	}
	if err != nil {
		panic(err) // they have the same types
	}
}

// list lists clicks one by one.
func (q *question) list(ctx context.Context, c *command.Line, s *command.Session) error {
	request := client.ExportClicksRequest{Format: cmp.Or(q.format, "ndjson"), Limit: q.limit}
	fill(&request, q.GetClickTotalsRequest)
	clicks, _, _, err := s.ExportClicks(ctx, request)
	if err != nil {
		return s.Explain(err)
	}
	defer func() { _ = clicks.Close() }() // it was only read
	if q.format != "" || c.JSON {
		if _, err := io.Copy(c.Stdout, io.MultiReader(strings.NewReader(q.fileStart()), clicks)); err != nil {
			return fmt.Errorf("the list was cut off; the output is incomplete: %w", err)
		}
		return nil
	}
	var rows [][]string
	for lines := json.NewDecoder(clicks); ; {
		one := map[string]string{}
		if err := lines.Decode(&one); errors.Is(err, io.EOF) {
			return c.Table("AT", "LINK", "PLATFORM", "COUNTRY", "REFERRER", "SOURCE").Write(rows)
		} else if err != nil {
			return err
		}
		row := []string{one["at"], one["domain"] + "/" + one["slug"], one["platform"], one["country"], one["referrer"], one["source"]}
		for i := range row {
			row[i] = output.Shorten(row[i], valueWidth)
		}
		rows = append(rows, row)
	}
}

// fileStart returns what precedes the rows. Without a byte order mark, Excel reads CSV in the system's own encoding.
func (q *question) fileStart() string {
	if q.excel {
		return "\ufeff"
	}
	return ""
}

func (q *question) writeFile(to io.Writer, rows [][]field) error {
	if _, err := io.WriteString(to, q.fileStart()); err != nil {
		return err
	}
	return writeRows(to, q.format, rows)
}

// answer sends the query and prints the result.
func (q *question) answer(ctx context.Context, c *command.Line, s *command.Session) error {
	switch {
	case q.each:
		return q.list(ctx, c, s)
	case q.dimension != "":
		top, got, err := q.top(ctx, s, q.dimension, q.limit)
		if err != nil || c.JSON {
			return c.WriteUnless(s.Explain(err), got)
		}
		scope := q.scope(period{top.From, top.To, top.TimeZone, top.Limited})
		if q.format != "" {
			return q.writeFile(c.Stdout, withScope(topRows(top), scope))
		}
		c.Say("%s", output.Printable(scope))
		return q.showTop(c, top)
	case q.step != "":
		series, got, err := q.series(ctx, s)
		if err != nil || c.JSON {
			return c.WriteUnless(s.Explain(err), got)
		}
		scope := q.scope(period{series.From, series.To, series.TimeZone, series.Limited})
		if q.format != "" {
			return q.writeFile(c.Stdout, withScope(seriesRows(series), scope))
		}
		c.Say("%s", output.Printable(scope))
		return showSeries(c, series)
	}
	totals, got, err := s.GetClickTotals(ctx, q.GetClickTotalsRequest)
	if err != nil || c.JSON {
		return c.WriteUnless(s.Explain(err), got)
	}
	c.Say("%s", output.Printable(q.scope(period{totals.From, totals.To, totals.TimeZone, totals.Limited})))
	return q.overview(ctx, c, s, totals)
}

func (q *question) series(ctx context.Context, s *command.Session) (*client.ClickSeriesResult, *client.Response, error) {
	request := client.GetClickSeriesRequest{Step: q.step}
	fill(&request, q.GetClickTotalsRequest)
	return s.GetClickSeries(ctx, request)
}

func (q *question) top(ctx context.Context, s *command.Session, dimension string, limit int) (*client.ClickTopResult, *client.Response, error) {
	request := client.GetTopClicksRequest{By: dimension, Limit: limit}
	fill(&request, q.GetClickTotalsRequest)
	return s.GetTopClicks(ctx, request)
}

// overview shows the totals, their course over time and the most frequent
// values.
func (q *question) overview(ctx context.Context, c *command.Line, s *command.Session, totals *client.ClickTotalsResult) error {
	series, _, err := q.series(ctx, s)
	if err != nil {
		return s.Explain(err)
	}
	course := func(value func(client.ClickPoint) int) string {
		values := make([]int, len(series.Points))
		for i, point := range series.Points {
			values[i] = value(point)
		}
		return "  " + output.Sparkline(values)
	}
	visitors, name := totals.Visitors, "visitors"
	if totals.Visitors != totals.VisitorDays {
		visitors, name = totals.VisitorDays, "daily visitors, summed"
	}
	if totals.VisitorsEstimated {
		name += " (estimated)"
	}
	width := len(output.Grouped(max(totals.People, totals.Bots, visitors)))
	number := func(n int) string { return fmt.Sprintf("%*s", width, output.Grouped(n)) }
	lines := [][2]string{
		{"people", number(totals.People) + course(func(p client.ClickPoint) int { return p.People }) + change(totals.People, totals.Before.People)},
		{"bots", number(totals.Bots) + course(func(p client.ClickPoint) int { return p.Bots })},
	}
	if visitors > 0 || totals.People == 0 { // those of large tags are not known
		lines = slices.Insert(lines, 1, [2]string{name, number(visitors)})
	}
	if n := totals.ImportedClicks; n > 0 {
		lines = append(lines, [2]string{"imported", output.Grouped(n) + ", counted by the previous service"})
	}
	if err := c.Pairs(lines...); err != nil || totals.People+totals.Bots == 0 {
		return err
	}
	for _, hint := range totals.Hints {
		c.Say("%s", output.Printable(hint.Detail))
	}
	parts := []string{"slug", "referrer", "country", "platform"}
	if q.Slug != "" {
		parts = parts[1:]
	}
	for _, dimension := range parts {
		top, _, err := q.top(ctx, s, dimension, 5)
		if p := (*client.Problem)(nil); errors.As(err, &p) && p.Status == http.StatusUnprocessableEntity {
			c.Say("clicks by %s are not available: %s", dimension, p.Detail) // of a large tag
			return nil
		}
		if err != nil {
			return s.Explain(err)
		}
		if top.Values = people(top.Values); len(top.Values) == 0 {
			continue
		}
		if _, err := fmt.Fprintln(c.Stdout); err != nil {
			return err
		}
		if err := q.showTop(c, top); err != nil {
			return err
		}
	}
	return nil
}

// people returns the values with clicks by people, which the overview is about.
func people(values []client.ClickValue) (theirs []client.ClickValue) {
	for _, v := range values {
		if v.People > 0 {
			theirs = append(theirs, v)
		}
	}
	return theirs
}

// change says how a number compares with that of the period before, of the same
// length.
func change(now, before int) string {
	if before == 0 {
		return ""
	}
	return fmt.Sprintf("  (%+d%% from %s)", (now-before)*100/before, output.Grouped(before))
}
