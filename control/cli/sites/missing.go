package sites

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

// meanings say why a suggestion is sure, or why it is not.
var meanings = map[string]string{
	"same_path":      "spelled differently",
	"same_name":      "the only page with this name",
	"without_id":     "the same without its id",
	"transliterated": "the same but for marks on letters",
	"same_link":      "a link but for the last slash",
	"several":        "several pages have this name",
	"common_name":    "a common name",
	"other_section":  "in another section",
	"no_sitemap":     "no sitemap",
	"query":          "requested with a query",
	"alike":          "only alike",
	"none":           "no page is alike",
}

func reasonFlag(cmd *cobra.Command, reasons *[]string, help string) {
	cmd.Flags().StringSliceVar(reasons, "reason", nil, help)
	names := slices.Sorted(maps.Keys(meanings))
	usage.Complete(cmd, "reason", cobra.FixedCompletions(names, cobra.ShellCompDirectiveNoFileComp))
}

func missingCommand(c *command.Line) *cobra.Command {
	request := client.ListMissingPathsRequest{Totals: true}
	cmd := &cobra.Command{
		Use: "missing HOST", Short: "List the paths that the origin answers with 404, with suggestions",
		Long: "List the paths that the origin answers with 404, with suggestions, and count all of them by reason. --output saves the suggestions as a table, which suodi import reads after you have corrected it.",
		Example: "  suodi site missing shop.example --reason alike\n" +
			"  suodi site missing shop.example --output suggestions.csv",
		Args: usage.Args("HOST"),
	}
	flags := cmd.Flags()
	flags.BoolVar(&request.Sure, "sure", false, "list only paths whose suggestion is sure")
	reasonFlag(cmd, &request.Reason, "list only paths with this `reason`; none: without a suggestion; may be repeated")
	flags.IntVar(&request.Limit, "limit", 100, "list at most this `number` of paths, up to 1000")
	flags.IntVar(&request.Offset, "offset", 0, "skip this `number` of paths")
	file := flags.StringP("output", "o", "", "save all suggestions to this `file` as CSV; - for standard output")
	usage.Complete(cmd, "limit", cobra.NoFileCompletions)
	usage.Complete(cmd, "offset", cobra.NoFileCompletions)
	return onSite(c, cmd, func(site link.Domain, _ []string) error {
		request.Domain = site
		switch {
		case *file == "":
			return listMissing(cmd.Context(), c, request)
		case flags.Changed("limit") || flags.Changed("offset") || c.JSON:
			return usage.Wrong(cmd, "--output saves all suggestions as CSV: leave out --limit, --offset and --json")
		}
		table := client.ExportMissingPathsRequest{Domain: site, Sure: request.Sure, Reason: request.Reason}
		return saveMissing(cmd.Context(), c, table, *file)
	})
}

func listMissing(ctx context.Context, c *command.Line, request client.ListMissingPathsRequest) error {
	list, got, err := command.Ask(ctx, c, (*client.Client).ListMissingPaths, request)
	if err == nil && list.Totals == nil && len(request.Reason) > 0 {
		return errNoReasons
	}
	if err != nil || c.JSON {
		return c.WriteUnless(err, got)
	}
	rows := make([][]string, len(list.Paths))
	for i := range list.Paths {
		rows[i] = missingRow(&list.Paths[i])
	}
	err = c.Table("PATH", "PEOPLE", "BOTS", "SUGGESTION", "SURE", "REFERRERS").Write(rows)
	if list.More {
		c.Say("There are more: --offset %d", request.Offset+request.Limit)
	}
	if list.Totals != nil {
		sayTotals(c, list.Totals)
	}
	if list.Sure > 0 {
		c.Say("To redirect the %s with a sure suggestion: suodi site redirect %s --sure",
			output.Count(list.Sure, "path"), request.Domain)
	}
	if list.Sitemap == nil && len(rows) > 0 {
		c.Say("Only pages that were visited are suggested. To add the others: suodi site sitemap %s FILE", request.Domain)
	}
	return err
}

// errNoReasons is for a control node that has ignored the filter.
var errNoReasons = errors.New("this control node cannot filter by reason; upgrade it, or leave out --reason")

func sayTotals(c *command.Line, totals *client.MissingTotals) {
	if len(totals.Reasons) > 0 {
		c.Say("All missing paths, by --reason:")
	}
	for _, total := range totals.Reasons {
		meaning := meanings[total.Reason]
		if total.Sure {
			meaning = "sure: " + meaning
		}
		c.Say("%9s  %-14s  %s", output.Grouped(total.Paths), output.Printable(total.Reason), meaning)
	}
	if totals.Unsearched > 0 {
		c.Say("%9s  more are seldom requested, and were not searched for", output.Grouped(totals.Unsearched))
	}
}

func missingRow(path *client.MissingPath) []string {
	to, sure := "-", "-"
	if found := path.Suggestion; found != nil {
		to, sure = found.To, "yes"
		if !found.Sure {
			sure = "no: " + meanings[found.Reason]
		}
	}
	var referrers []string
	for _, referrer := range path.Referrers {
		referrers = append(referrers, fmt.Sprintf("%s (%d)", referrer.Name, referrer.Visits))
	}
	people, bots := output.Grouped(path.People), output.Grouped(path.Bots)
	return []string{path.Path, people, bots, to, sure, output.OrDash(strings.Join(referrers, ", "))}
}

func saveMissing(ctx context.Context, c *command.Line, request client.ExportMissingPathsRequest, file string) error {
	session, err := c.Connect()
	if err != nil {
		return err
	}
	table, _, _, err := session.ExportMissingPaths(ctx, request)
	if err != nil {
		return session.Explain(err)
	}
	defer func() { _ = table.Close() }() // It was only read.
	write := func(to io.Writer) error {
		_, err := io.Copy(to, table)
		return err
	}
	if file == "-" {
		return write(c.Stdout)
	}
	if err := output.WriteFile(file, false, write); err != nil {
		return err
	}
	c.Say("Saved. Correct the column url, delete the rows that you do not want, and then: suodi import %s",
		output.ShellQuote(file))
	return nil
}
