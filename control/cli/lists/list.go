// Package lists implements the list commands, for the named lists of rules.
package lists

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/blocklists"
	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// Command returns the command list.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("list", "Manage lists of hosts, networks, words, slugs or parts for rules",
		`Manage lists of hosts, networks, words or slugs for rules, up to a million entries each, or of parts that are
found anywhere in a text, up to 64 KiB together. Rules use them like this:

  visit.referrer_host in lists.competitors
  visit.ip in lists.datacentres
  visit.user_agent in lists.crawlers
  visit.query.value("utm_source") in lists.partners

A change to a list takes effect within a second, without a new version of the rules.`))
	lists := command.Objects[client.List]{One: "list", Many: "lists"}
	cmd.AddCommand(
		lists.List(c, "List the lists", func(l *client.List) []string {
			return []string{l.Name, l.Kind, output.Grouped(l.Entries), strings.Join(l.UsedBy, " "), output.Shorten(output.Printable(l.URL+" "+l.Problem), output.URLWidth)}
		}, "NAME", "KIND", "ENTRIES", "USED BY", "FETCHED FROM"),
		showCommand(c), putCommand(c),
		editCommand(c, "add NAME ENTRY...", "Add entries to a list", "  suodi list add competitors rival.example shop.example", func(entries []string) client.PatchListInput {
			return client.PatchListInput{Add: client.Set(entries)}
		}),
		editCommand(c, "remove NAME ENTRY...", "Remove entries from a list", "  suodi list remove competitors rival.example", func(entries []string) client.PatchListInput {
			return client.PatchListInput{Remove: client.Set(entries)}
		}),
		historyCommand(c), undoCommand(c), lists.Delete(c, "Delete a list that no rules use"),
	)
	return cmd
}

func putCommand(c *command.Line) *cobra.Command {
	r := client.PutListRequest{}
	var caution command.Caution
	cmd := &cobra.Command{
		Use: "put NAME [FILE]", Short: "Create or replace a list from a file with one entry per line; - reads standard input",
		Long: `Create or replace a list from a file with one entry per line, or from a URL. Invalid lines are reported and
skipped. The name can contain lower-case letters, digits and _; rules refer to the list as lists.NAME.`,
		Example: `  suodi list put competitors hosts.txt
  suodi list put datacentres networks.txt --kind networks
  suodi list put partners --kind words --url http://intranet.example/partners.txt --minutes 10`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) < 1 || len(args) > 2 || len(args) == 1 && r.URL == "" {
				return usage.Wrong(cmd, "name the list and the file with its entries, or give a URL with --url")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			var text []byte
			if len(args) == 2 {
				var err error
				if text, err = blocklists.Read(c, args[1]); err != nil {
					return err
				}
			}
			saved, got, err := command.Guarded(
				c,
				&caution,
				args[0],
				func(guard command.Guard) (*client.SavedList, *client.Response, error) {
					r.Name, r.Body = args[0], client.Bytes(text, "text/plain")
					r.Strict, r.Confirm = guard.Strict, guard.Confirm
					return command.Ask(cmd.Context(), c, (*client.Client).PutList, r)
				},
			)
			return say(c, saved, got, err)
		},
	}
	cmd.Flags().StringVar(&r.Kind, "kind", "", "`kind` of entries: hosts (with their subdomains), networks, words, slugs or parts (default: the list's current kind, or detected from the lines)")
	cmd.Flags().StringVar(&r.URL, "url", "", "`URL` to fetch the list from regularly; it can be on the nodes' private network")
	cmd.Flags().IntVar(&r.Minutes, "minutes", 60, "fetch the list every `n` minutes")
	usage.Complete(
		cmd,
		"kind",
		cobra.FixedCompletions(
			[]string{"hosts", "networks", "words", "slugs", "parts"},
			cobra.ShellCompDirectiveNoFileComp,
		),
	)
	usage.Complete(cmd, "url", cobra.NoFileCompletions)
	usage.Complete(cmd, "minutes", cobra.NoFileCompletions)
	caution.Register(cmd, "the list's `name`")
	return cmd
}

// say tells what a change has made of a list.
func say(c *command.Line, l *client.SavedList, got *client.Response, err error) error {
	if err != nil || c.JSON {
		return c.WriteUnless(err, got)
	}
	for _, line := range l.Bad {
		c.Say("skipped: %s", output.Printable(line))
	}
	if more := l.Skipped - len(l.Bad); more > 0 {
		c.Say("skipped another %s", output.Count(more, "line"))
	}
	c.Say("list %s has %s; rules refer to it as lists.%[1]s", l.Name, output.Count(l.Entries, strings.TrimSuffix(l.Kind, "s")))
	return nil
}

func editCommand(c *command.Line, use, short, example string, body func([]string) client.PatchListInput) *cobra.Command {
	var caution command.Caution
	cmd := &cobra.Command{
		Use: use, Short: short, Example: example, ValidArgsFunction: cobra.NoFileCompletions,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) < 2 {
				return usage.Wrong(cmd, "name the list and at least one entry")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			saved, got, err := command.Guarded(
				c,
				&caution,
				args[0],
				func(guard command.Guard) (*client.SavedList, *client.Response, error) {
					edit := client.EditListRequest{
						Name:    args[0],
						Body:    body(args[1:]),
						Strict:  guard.Strict,
						Confirm: guard.Confirm,
					}
					return command.Ask(cmd.Context(), c, (*client.Client).EditList, edit)
				},
			)
			return say(c, saved, got, err)
		},
	}
	caution.Register(cmd, "the list's `name`")
	return cmd
}

func showCommand(c *command.Line) *cobra.Command {
	r := client.ListListEntriesRequest{}
	cmd := &cobra.Command{
		Use: "show NAME", Short: "Print the entries of a list, one per line", Args: usage.Args("the list's name"), ValidArgsFunction: cobra.NoFileCompletions,
		Example: "  suodi list show competitors --find tea\n  suodi list show competitors > hosts.txt",
		RunE: func(cmd *cobra.Command, args []string) error {
			r.Name = args[0]
			page, got, err := command.Ask(cmd.Context(), c, (*client.Client).ListListEntries, r)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			for _, e := range page.Entries {
				if _, err := fmt.Fprintln(c.Stdout, output.Printable(e.Entry)); err != nil {
					return err
				}
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&r.Query, "find", "", "only entries that contain this `text`")
	cmd.Flags().IntVar(&r.Limit, "limit", 1_000_000, "at most `n` entries")
	usage.Complete(cmd, "find", cobra.NoFileCompletions)
	usage.Complete(cmd, "limit", cobra.NoFileCompletions)
	return cmd
}

func historyCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "history NAME", Short: "Show who changed a list, and when", Args: usage.Args("the list's name"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			history, got, err := command.Ask(cmd.Context(), c, (*client.Client).GetListHistory, client.GetListHistoryRequest{Name: args[0]})
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for _, change := range history.Changes {
				rows = append(rows, []string{strconv.Itoa(change.Number), output.Time(change.At), output.Who(change.By, change.ByName), output.Grouped(change.Added), output.Grouped(change.Removed)})
			}
			return c.Table("CHANGE", "AT", "BY", "ADDED", "REMOVED").Write(rows)
		},
	}
}

func undoCommand(c *command.Line) *cobra.Command {
	r := client.UndoListRequest{}
	var caution command.Caution
	cmd := &cobra.Command{
		Use: "undo NAME", Short: "Undo the last change to a list, or several changes", Args: usage.Args("the list's name"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			r.Name = args[0]
			saved, got, err := command.Guarded(
				c,
				&caution,
				r.Name,
				func(guard command.Guard) (*client.SavedList, *client.Response, error) {
					r.Strict, r.Confirm = guard.Strict, guard.Confirm
					return command.Ask(cmd.Context(), c, (*client.Client).UndoList, r)
				},
			)
			return say(c, saved, got, err)
		},
	}
	cmd.Flags().IntVar(&r.From, "from", 0, "`number` of the oldest change to undo, as shown in the history; all later ones are undone too")
	usage.Complete(cmd, "from", cobra.NoFileCompletions)
	caution.Register(cmd, "the list's `name`")
	return cmd
}
