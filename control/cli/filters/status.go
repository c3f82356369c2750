package filters

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

func statusCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "status [NAME]", Short: "Show where a filter is active, its state on each edge and its verdicts", Args: usage.ArgsAtMost("NAME"),
		Long: `Show where a filter is active. For each of its versions and each connected edge,
this also shows whether the edge runs the version, and the version's verdicts there
since the edge started or loaded it. A filter that fails too often is tripped: it is
not called for a while, and its fail mode decides instead. Without NAME, all filters
are shown.`,
		Example:           "  suodi filter status campaign\n  suodi filter status --json",
		ValidArgsFunction: c.CompleteFilters,
		RunE: func(cmd *cobra.Command, args []string) error {
			return showStatus(cmd.Context(), c, args)
		},
	}
}

func showStatus(ctx context.Context, c *command.Line, names []string) error {
	list, got, err := filters(ctx, c, names)
	if err != nil || c.JSON {
		return c.WriteUnless(err, got)
	}
	for i := range list {
		if i > 0 {
			if _, err := fmt.Fprintln(c.Stdout); err != nil {
				return err
			}
		}
		if err := showFilter(c, &list[i]); err != nil {
			return err
		}
	}
	return nil
}

// filters returns the named filter, or all.
func filters(ctx context.Context, c *command.Line, names []string) ([]client.Filter, *client.Response, error) {
	if len(names) == 0 {
		list, got, err := command.Get(ctx, c, (*client.Client).ListFilters)
		if err != nil {
			return nil, got, err
		}
		return list.Filters, got, nil
	}
	one, got, err := command.Ask(ctx, c, (*client.Client).GetFilter, client.GetFilterRequest{Name: names[0]})
	if err != nil {
		return nil, got, err
	}
	return []client.Filter{*one}, got, nil
}

func showFilter(c *command.Line, f *client.Filter) error {
	staged := ""
	if f.Staged > 0 {
		staged = fmt.Sprintf("version %d; `suodi filter promote %s` activates it", f.Staged, f.Name)
	}
	refused := []string{}
	for _, e := range f.Edges {
		if e.Error != "" {
			refused = append(refused, fmt.Sprintf("version %d on %s: %s", e.Version, e.Edge, e.Error))
		}
	}
	lines := [][2]string{
		{"filter", f.Name},
		{"active", inForce(f)},
		{"runs", runs(f)},
		{"canary", cmp.Or(describeCanary(f.Canary), describeHalt(f.Halted))},
		{"workers", canaryOnWorkers(f.Canary)},
		{"staged", staged},
		{"note", f.Note},
		{"edges", onEdges(f)},
	}
	for _, r := range refused {
		lines = append(lines, [2]string{"refused", r})
	}
	if err := c.Pairs(lines...); err != nil {
		return err
	}
	if len(f.Edges) == 0 {
		return nil
	}
	return c.Table("VERSION", "EDGE", "STATE", "HASH", "VISITS", "PASS", "ALLOW", "DENY", "GUIDE", "ROUTE", "FAILED", "UNDECIDED").Write(statusRows(f))
}

func inForce(f *client.Filter) string {
	if f.Current == 0 {
		return "none"
	}
	return fmt.Sprintf("version %d", f.Current)
}

// runs describes the visits that the filter runs on.
func runs(f *client.Filter) string {
	var where []string
	if f.Chain > 0 {
		where = append(where, fmt.Sprintf("on all visits, at position %d in the chain", f.Chain))
	}
	if bound := boundTo(f); bound != "-" {
		if len(f.Bound.Domains) > 0 {
			bound += " (" + strings.Join(f.Bound.Domains, ", ") + ")"
		}
		where = append(where, "on visits to "+bound)
	}
	if len(where) == 0 {
		return "nowhere: it is not in the chain, and no link or domain uses it"
	}
	return strings.Join(where, "; ")
}

// describeCanary describes the visits that a canary gets, and when it is
// halted.
func describeCanary(c *client.Canary) string {
	if c == nil {
		return ""
	}
	on := output.Percent(c.Percent) + " of all visits"
	if len(c.Edges) > 0 {
		on = "all visits of " + strings.Join(c.Edges, ", ")
	}
	return fmt.Sprintf("version %d on %s, started %s by %s; halted if its share of failed visits exceeds the active version's by %s or a verdict's share differs by %s, after at least %s",
		c.Version, on, output.Time(c.StartedAt), c.StartedBy, output.Percent(c.MaxFailures*100), output.Percent(c.MaxChange*100), output.Count(c.MinVisits, "visit"))
}

// canaryOnWorkers says what workers do with a canary; it is empty if there is none of either.
func canaryOnWorkers(c *client.Canary) string {
	switch {
	case c == nil || c.Workers == 0:
		return ""
	case len(c.Edges) > 0:
		return "a canary on named edges does not run on workers"
	}
	return "workers run the canary within seconds, but their visits are not counted in its figures, and cannot halt it"
}

// statusRows returns a row for each version on each edge, and the sum for
// versions on several edges.
func statusRows(f *client.Filter) (rows [][]string) {
	slices.SortStableFunc(f.Edges, func(a, b client.FilterOnEdge) int { return cmp.Compare(a.Version, b.Version) })
	for from := 0; from < len(f.Edges); {
		end := from
		var all client.FilterTally
		for ; end < len(f.Edges) && f.Edges[end].Version == f.Edges[from].Version; end++ {
			e := &f.Edges[end]
			rows = append(rows, append([]string{runningVersion(e), e.Edge, runningState(e), output.OrDash(shortHash(e.Hash))}, tallyCells(e.Tally)...))
			addTally(&all, e.Tally)
		}
		if end-from > 1 {
			rows = append(rows, append([]string{runningVersion(&f.Edges[from]), "(all)", "", ""}, tallyCells(&all)...))
		}
		from = end
	}
	return rows
}

func runningVersion(e *client.FilterOnEdge) string {
	switch {
	case e.Version == 0:
		return "none"
	case e.Canary:
		return fmt.Sprintf("%d canary", e.Version)
	}
	return fmt.Sprint(e.Version)
}

func runningState(e *client.FilterOnEdge) string {
	switch {
	case e.Error != "":
		return "refused"
	case e.Tripped:
		return "tripped"
	}
	return "running"
}

func addTally(t, other *client.FilterTally) {
	if other == nil {
		return
	}
	for _, n := range [][2]*int{
		{&t.Visits, &other.Visits},
		{&t.Passed, &other.Passed},
		{&t.Allowed, &other.Allowed},
		{&t.Denied, &other.Denied},
		{&t.Guided, &other.Guided},
		{&t.Routed, &other.Routed},
		{&t.Failed, &other.Failed},
		{&t.Erred, &other.Erred},
	} {
		*n[0] += *n[1]
	}
}

// tallyCells returns the cells with the counts: visits, shares of the verdicts,
// failures and undecided conditions.
func tallyCells(t *client.FilterTally) []string {
	if t == nil {
		return []string{"-", "-", "-", "-", "-", "-", "-", "-"}
	}
	cells := []string{output.Grouped(t.Visits)}
	for _, n := range []int{t.Passed, t.Allowed, t.Denied, t.Guided, t.Routed} {
		share := "-"
		if n > 0 {
			share = output.Share(n, t.Visits)
		}
		cells = append(cells, share)
	}
	return append(cells, output.Grouped(t.Failed), output.Grouped(t.Erred))
}
