// Package sites has the commands for moving a site to new paths: missing paths, their redirects, the sitemap that
// suggestions come from, and the check of old addresses. It uses a control plane only through its API.
package sites

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

// Command returns the command site.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("site", "Move a site to new paths without losing an address",
		"Find and redirect the paths that a site's origin answers with 404. A site is a domain with an origin: see suodi domain set --origin."))
	cmd.AddCommand(
		checkCommand(c), sitemapCommand(c), missingCommand(c), redirectCommand(c), undoCommand(c), forgetCommand(c),
	)
	return cmd
}

// onSite completes a command whose first argument is a site.
func onSite(c *command.Line, cmd *cobra.Command, run func(site link.Domain, args []string) error) *cobra.Command {
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveDefault
		}
		return c.CompleteDomains(cmd, args, typed)
	}
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		site, err := link.ParseDomain(args[0])
		if err != nil {
			return err
		}
		return run(site, args[1:])
	}
	return cmd
}

// doubts say why a suggestion is not sure.
var doubts = map[string]string{
	"several":       "several pages have this name",
	"common_name":   "a common name",
	"other_section": "in another section",
	"no_sitemap":    "no sitemap",
	"query":         "requested with a query",
	"alike":         "only alike",
}

func missingCommand(c *command.Line) *cobra.Command {
	var request client.ListMissingPathsRequest
	cmd := &cobra.Command{
		Use: "missing HOST", Short: "List the paths that the origin answers with 404, with suggestions",
		Args: usage.Args("HOST"),
	}
	cmd.Flags().BoolVar(&request.Sure, "sure", false, "list only paths whose suggestion is sure")
	cmd.Flags().IntVar(&request.Limit, "limit", 100, "list at most this `number` of paths, up to 1000")
	cmd.Flags().IntVar(&request.Offset, "offset", 0, "skip this `number` of paths")
	usage.Complete(cmd, "limit", cobra.NoFileCompletions)
	usage.Complete(cmd, "offset", cobra.NoFileCompletions)
	return onSite(c, cmd, func(site link.Domain, _ []string) error {
		request.Domain = site
		list, got, err := command.Ask(cmd.Context(), c, (*client.Client).ListMissingPaths, request)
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
		if list.Sure > 0 {
			c.Say("To redirect the %s with a sure suggestion: suodi site redirect %s --sure",
				output.Count(list.Sure, "path"), site)
		}
		if list.Sitemap == nil && len(rows) > 0 {
			c.Say("Only pages that were visited are suggested. To add the others: suodi site sitemap %s FILE", site)
		}
		return err
	})
}

func missingRow(path *client.MissingPath) []string {
	to, sure := "-", "-"
	if found := path.Suggestion; found != nil {
		to, sure = found.To, "yes"
		if !found.Sure {
			sure = "no: " + doubts[found.Reason]
		}
	}
	var referrers []string
	for _, referrer := range path.Referrers {
		referrers = append(referrers, fmt.Sprintf("%s (%d)", referrer.Name, referrer.Visits))
	}
	people, bots := output.Grouped(path.People), output.Grouped(path.Bots)
	return []string{path.Path, people, bots, to, sure, output.OrDash(strings.Join(referrers, ", "))}
}

func redirectCommand(c *command.Line) *cobra.Command {
	cmd := &cobra.Command{
		Use: "redirect HOST (FROM TO | --sure)", Short: "Redirect a missing path, or all with a sure suggestion",
		Long: "Create permanent redirects with the tag moved. The last line says how to take them back. Exits with 1 if some were refused.",
		Example: "  suodi site redirect shop.example /old/green-tea.html /tea/green\n" +
			"  suodi site redirect shop.example --sure",
		Args: usage.ArgsFrom("HOST", "FROM", "TO"),
	}
	sure := cmd.Flags().Bool("sure", false, "take all suggestions that are sure")
	return onSite(c, cmd, func(site link.Domain, args []string) error {
		request := client.RedirectMissingPathsRequest{Domain: site}
		request.Change.WaitEdges = true
		switch {
		case *sure && len(args) == 0:
			request.Body.Sure = new(true)
		case !*sure && len(args) == 2:
			request.Body.Redirects = []client.PathRedirect{{From: args[0], To: args[1]}}
		default:
			return usage.Wrong(cmd, "give FROM and TO, or else --sure")
		}
		total, err := redirectAll(cmd, c, request)
		if total != nil {
			err = errors.Join(err, writeRedirected(c, site, total))
		}
		return err
	})
}

// redirectAll sends a request until nothing is left, and adds up the answers. After an error it returns those so far.
func redirectAll(
	cmd *cobra.Command, c *command.Line, request client.RedirectMissingPathsRequest,
) (total *client.RedirectedPaths, err error) {
	for {
		some, got, err := command.Ask(cmd.Context(), c, (*client.Client).RedirectMissingPaths, request)
		if err != nil {
			return total, err
		}
		c.TellBehind(got)
		// Those that were refused are tried again with each request, so the last one has them all.
		isStuck := some.Made == 0 && (some.Failed > 0 || total != nil && some.Left >= total.Left)
		if total != nil {
			some.Made, some.Redirects = total.Made+some.Made, total.Redirects
		}
		total = some
		if some.Left == 0 || isStuck {
			return total, nil
		}
		c.Say("%s made, %s left …", output.Count(total.Made, "redirect"), output.Grouped(some.Left))
		request.Body.Continues = &some.Undo
	}
}

func writeRedirected(c *command.Line, site link.Domain, total *client.RedirectedPaths) error {
	var refused error
	if total.Failed > 0 {
		refused = fmt.Errorf("%s could not be made", output.Count(total.Failed, "redirect"))
	}
	if c.JSON {
		return errors.Join(c.WriteJSON(total), refused)
	}
	var lines []string
	for _, made := range total.Redirects {
		lines = append(lines, made.From+" → "+made.To)
	}
	if more := total.Made - len(total.Redirects); more > 0 {
		lines = append(lines, "… and "+output.Grouped(more)+" more")
	}
	for _, problem := range total.Problems {
		lines = append(lines, "Not made: "+problem.From+": "+problem.Detail)
	}
	last := output.Count(total.Made, "redirect") + " made."
	if total.Undo != "" {
		last += fmt.Sprintf(" To undo: suodi site undo %s %s", site, output.ShellQuote(total.Undo))
	}
	return errors.Join(writeLines(c, append(lines, last)), refused)
}

func writeLines(c *command.Line, lines []string) error {
	for _, line := range lines {
		if _, err := fmt.Fprintln(c.Stdout, output.Printable(line)); err != nil {
			return err
		}
	}
	return nil
}

func undoCommand(c *command.Line) *cobra.Command {
	cmd := &cobra.Command{
		Use: "undo HOST CODE", Short: "Take back what site redirect has made",
		Long: "Delete the redirects for which site redirect has printed the code, unless they have been changed since. The origin gets their paths again.",
		Args: usage.Args("HOST", "CODE"),
	}
	return onSite(c, cmd, func(site link.Domain, args []string) error {
		request := client.UndoPathRedirectsRequest{Domain: site}
		request.Change.WaitEdges = true
		request.Body.Undo = args[0]
		undone, got, err := command.Ask(cmd.Context(), c, (*client.Client).UndoPathRedirects, request)
		if err != nil || c.JSON {
			return c.WriteUnless(err, got)
		}
		c.TellBehind(got)
		line := output.Count(undone.Removed, "redirect") + " deleted."
		if undone.Kept > 0 {
			line += " " + output.Grouped(undone.Kept) + " kept because changed since."
		}
		return writeLines(c, []string{line})
	})
}

func forgetCommand(c *command.Line) *cobra.Command {
	cmd := &cobra.Command{
		Use: "forget HOST", Short: "Forget which paths were requested",
		Long: "Forget the paths that answered 404 and those that answered 200. The sitemap and redirects stay.",
		Args: usage.Args("HOST"),
	}
	return onSite(c, cmd, func(site link.Domain, _ []string) error {
		request := client.DeleteMissingPathsRequest{Domain: site}
		_, err := command.Send(cmd.Context(), c, (*client.Client).DeleteMissingPaths, request)
		return err
	})
}
