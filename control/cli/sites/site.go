// Package sites has the commands for moving a site to new paths: missing paths, their redirects, the sitemap that
// suggestions come from, and the check of old addresses. It uses a control plane only through its API.
package sites

import (
	"errors"
	"fmt"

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

func redirectCommand(c *command.Line) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "redirect HOST (FROM TO | --sure | --reason REASON)",
		Short: "Redirect a missing path, or accept suggestions together",
		Long:  "Create permanent redirects with the tag moved. The last line says how to take them back. Exits with 1 if some were refused.",
		Example: "  suodi site redirect shop.example /old/green-tea.html /tea/green\n" +
			"  suodi site redirect shop.example --sure\n" +
			"  suodi site redirect shop.example --reason common_name --reason no_sitemap",
		Args: usage.ArgsFrom("HOST", "FROM", "TO"),
	}
	sure := cmd.Flags().Bool("sure", false, "take all suggestions that are sure")
	var reasons []string
	reasonFlag(cmd, &reasons, "take all suggestions with this `reason`, sure or not; may be repeated")
	return onSite(c, cmd, func(site link.Domain, args []string) error {
		request := client.RedirectMissingPathsRequest{Domain: site}
		request.Change.WaitEdges = true
		accepts := *sure || len(reasons) > 0
		switch {
		case accepts && len(args) == 0:
			request.Body.Sure, request.Body.Reasons = sure, reasons
		case !accepts && len(args) == 2:
			request.Body.Redirects = []client.PathRedirect{{From: args[0], To: args[1]}}
		default:
			return usage.Wrong(cmd, "give FROM and TO, or else --sure or --reason")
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
