package blocklists

import (
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/safety"
)

// Command returns the command blocklist.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("blocklist", "Block destinations with lists of hosts and URLs",
		"Block destinations with lists of hosts and URLs. Nobody can create a link to a blocked address, and visitors to existing links get a page that says so."))
	cmd.AddCommand(listCommand(c), showCommand(c), putCommand(c), deleteCommand(c), checkCommand(c),
		banCommand(c), unbanCommand(c))
	return cmd
}

func listCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the block lists", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, got, err := command.Get(cmd.Context(), c, (*client.Client).ListBlocklists)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for _, l := range list.Lists {
				rows = append(rows, []string{l.Name, l.Action, strconv.Itoa(l.Hosts), strconv.Itoa(l.URLs), l.Source})
			}
			return c.Table("NAME", "ACTION", "HOSTS", "URLS", "SOURCE").Write(rows)
		},
	}
}

func showCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "show NAME", Short: "Show a block list", Args: usage.Args("the list's name"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			l, got, err := command.Ask(cmd.Context(), c, (*client.Client).GetBlocklist, client.GetBlocklistRequest{Name: args[0]})
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			if err := c.Pairs([][2]string{
				{"name", l.Name},
				{"action", l.Action},
				{"reason", l.Reason},
				{"source", l.Source},
				{"hosts", strconv.Itoa(l.Hosts)},
				{"urls", strconv.Itoa(l.URLs)},
				{"updated", output.Time(l.UpdatedAt) + " by " + output.Who(l.UpdatedBy, l.UpdatedByName)},
			}...); err != nil {
				return err
			}
			return showEntries(cmd.Context(), c, args[0])
		},
	}
}

// addedText says when an entry was added and by whom; "" for entries of a whole
// file.
func addedText(at *time.Time, author string) string {
	if at == nil {
		return ""
	}
	return output.Time(*at) + " by " + author
}

// entriesPerPage is how many entries one request fetches.
const entriesPerPage = 1000

// showEntries shows the entries of a list that were added individually.
func showEntries(ctx context.Context, c *command.Line, list string) error {
	entries := client.ListBlocklistEntriesRequest{Name: list, Limit: entriesPerPage}
	table := c.Table("ENTRY", "REASON", "ADDED")
	for begun := false; ; begun = true {
		page, _, err := command.Ask(ctx, c, (*client.Client).ListBlocklistEntries, entries)
		if err != nil || len(page.Entries) == 0 {
			return err
		}
		if !begun {
			if _, err := fmt.Fprintln(c.Stdout); err != nil {
				return err
			}
		}
		var rows [][]string
		for _, e := range page.Entries {
			rows = append(rows, []string{output.Shorten(e.Entry, output.URLWidth), output.Shorten(e.Reason, output.URLWidth), addedText(e.AddedAt, e.AddedBy)})
		}
		if err := table.Write(rows); err != nil || page.NextCursor == "" {
			return err
		}
		entries.Cursor = page.NextCursor
	}
}

func putCommand(c *command.Line) *cobra.Command {
	action, reason, source, skip, dry := "", "", "", false, false
	var yes bool
	cmd := &cobra.Command{
		Use: "put NAME FILE", Short: "Replace a block list with the contents of a file", Args: usage.Args("the list's name", "the file, or - for standard input"),
		Long: `Replace a block list with the contents of a file, or with standard input if FILE is -. Each line is one of:

  example.com             a host and its subdomains; also *.example.com
  0.0.0.0 example.com     the same, as in hosts files
  ||example.com^          the same, as in filter lists
  https://example.com/x   a URL; only its hash is stored
  sha256:HEX              the hash of a URL's canonical form

A # starts a comment.`,
		Example: "  suodi blocklist put phishing hosts.txt --action ban --reason \"Reported as phishing\"",
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := Read(c, args[1])
			if err != nil {
				return err
			}
			put := client.PutBlocklistRequest{
				Name: args[0], Action: action, Reason: reason, Source: source, SkipBad: skip, DryRun: dry,
			}
			if !dry && !yes {
				if err := previewPut(cmd.Context(), c, put, text); err != nil {
					return err
				}
			}
			put.Body = client.Bytes(text, "text/plain")
			l, got, err := command.Ask(cmd.Context(), c, (*client.Client).PutBlocklist, put)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			for _, line := range l.Bad {
				c.Say("skipped %s", line)
			}
			if dry {
				return printEffect(c, l.Effect)
			}
			c.Say("block list %s has %s and %s", l.Name, output.Count(l.Hosts, "host"), output.Count(l.URLs, "URL"))
			if l.Skipped > 0 {
				c.Say("%s skipped", output.Count(l.Skipped, "line"))
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&action, "action", "refuse", "`action` for visits: refuse (a 403 page) or ban (a 451 page)")
	cmd.Flags().StringVar(&reason, "reason", "", "`reason` shown on the page")
	cmd.Flags().StringVar(&source, "source", "", "`text` that describes where the list comes from")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "show which links would be affected, without changing anything")
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask or warn if it blocks existing links")
	cmd.Flags().BoolVar(&skip, "skip-bad", false, "skip lines that are not valid entries")
	usage.Complete(cmd, "action", cobra.FixedCompletions([]string{"refuse", "ban"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "reason", cobra.NoFileCompletions)
	usage.Complete(cmd, "source", cobra.NoFileCompletions)
	return cmd
}

// Read reads a file, or standard input for -.
func Read(c *command.Line, path string) (text []byte, err error) {
	from := c.Stdin
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer func() { _ = file.Close() }() // it was only read
		from = file
	}
	text, err = io.ReadAll(io.LimitReader(from, safety.MaxText+1))
	if err != nil {
		return nil, err
	}
	if len(text) > safety.MaxText {
		return nil, fmt.Errorf("%s is larger than %d bytes; split it into several lists", path, safety.MaxText)
	}
	return text, nil
}

func deleteCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "delete NAME", Short: "Delete a block list", Args: usage.Args("the list's name"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			_, err := command.Send(cmd.Context(), c, (*client.Client).DeleteBlocklist, client.DeleteBlocklistRequest{Name: args[0]})
			return err
		},
	}
}

func checkCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "check URL", Short: "Find the block list that contains a URL", Args: usage.Args("the URL"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			hit, got, err := command.Ask(cmd.Context(), c, (*client.Client).CheckBlocked, client.CheckBlockedRequest{URL: args[0]})
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			if !hit.Blocked {
				c.Say("%s is not on any block list", hit.URL)
				return nil
			}
			return c.Pairs([][2]string{{"list", hit.List}, {"entry", hit.Entry}, {"action", hit.Action}, {"reason", hit.Reason}, {"added", addedText(hit.AddedAt, hit.AddedBy)}}...)
		},
	}
}
