package links

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

func historyCommand(c *command.Line) *cobra.Command {
	limit := 20
	cmd := &cobra.Command{
		Use: "history LINK", Short: "Show the changes to a link", Args: usage.Args("the link"), ValidArgsFunction: cobra.NoFileCompletions,
		Long: "Show the changes to a link, newest first. The last 100 are kept. `suodi link diff` shows the details of one, `suodi link undo` reverts the last.",
		RunE: func(cmd *cobra.Command, args []string) error {
			if limit < 1 || limit > 101 {
				return usage.Wrong(cmd, "--limit %d: must be from 1 to 101", limit)
			}
			s, key, err := c.FindLink(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			list, got, err := s.GetLinkHistory(cmd.Context(), client.GetLinkHistoryRequest{Domain: key.Domain, Slug: key.Slug, Limit: limit})
			if err != nil || c.JSON {
				return c.WriteUnless(s.Explain(err), got)
			}
			var rows [][]string
			for i, v := range list.Versions {
				what := strings.Join(v.Changed, ", ")
				if what == "" && i == len(list.Versions)-1 && list.NextCursor == "" {
					what = "(the oldest kept)"
				}
				rows = append(rows, []string{v.Revision, output.Time(v.At), output.Who(v.By, v.ByName), what, output.Shorten(v.Link.URL, output.URLWidth)})
			}
			if err := c.Table("REVISION", "AT", "BY", "CHANGED", "LEADS TO").Write(rows); err != nil {
				return err
			}
			if list.NextCursor != "" {
				c.Say("there are older changes; --limit 101 lists them all")
			}
			return nil
		},
	}
	cmd.Flags().IntVar(&limit, "limit", limit, "maximum `number` of versions")
	usage.Complete(cmd, "limit", cobra.NoFileCompletions)
	return cmd
}

func diffCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "diff LINK [FROM [TO]]", Short: "Compare two versions of a link, field by field", Args: usage.ArgsFrom("the link", "FROM", "TO"),
		Long: "Compare two versions of a link, given by the revisions that `suodi link history` lists. TO is the current version by default, FROM the one before it.",
		Example: `  suodi link diff hello
  suodi link diff hello 1.42 1.57`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			s, key, err := c.FindLink(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			versions := client.DiffLinkRequest{Domain: key.Domain, Slug: key.Slug}
			for i, to := range []*string{&versions.From, &versions.To} {
				if len(args) > i+1 {
					*to = args[i+1]
				}
			}
			diff, got, err := s.DiffLink(cmd.Context(), versions)
			if err != nil || c.JSON {
				return c.WriteUnless(s.Explain(err), got)
			}
			if len(diff.Changes) == 0 {
				c.Say("the two versions are identical")
			}
			_, err = c.Stdout.Write([]byte(diffText(diff.Changes, c.Style(c.Stdout))))
			return err
		},
	}
}

// diffText returns changes as lines: old values with a minus, new ones with a
// plus.
func diffText(changes []client.FieldChange, s output.Style) string {
	var b strings.Builder
	for _, change := range changes {
		b.WriteString(s.Bold(output.Printable(change.Field)) + "\n")
		if change.Secret {
			b.WriteString("  (changed, not shown)\n")
			continue
		}
		b.WriteString(s.Removed("- "+plainValue(change.Before)) + "\n")
		b.WriteString(s.Added("+ "+plainValue(change.After)) + "\n")
	}
	return b.String()
}

// changeLine returns a change as one line.
func changeLine(change *client.FieldChange, s output.Style) string {
	if change.Secret {
		return output.Printable(change.Field) + " (not shown)"
	}
	short := func(raw json.RawMessage) string {
		return output.Shorten(output.Printable(string(raw)), output.URLWidth)
	}
	return output.Printable(change.Field) + ": " + s.Removed(short(change.Before)) + " → " + s.Added(short(change.After))
}

// plainValue returns a JSON value for display: a string without its quotes.
func plainValue(raw json.RawMessage) string {
	var text string
	if json.Unmarshal(raw, &text) == nil && !bytes.Equal(raw, []byte("null")) {
		return output.Printable(text)
	}
	return output.Printable(string(raw))
}

func undoCommand(c *command.Line) *cobra.Command {
	w, to := &command.Waiting{}, ""
	cmd := &cobra.Command{
		Use: "undo LINK", Short: "Restore an earlier version of a link", Args: usage.Args("the link"),
		Long:              "Revert the last change to a link, or go back to the version given with --to. This is itself a change, so undoing twice restores the current version.",
		Example:           "  suodi link undo hello\n  suodi link undo hello --to 1.42",
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			return changeLink(cmd.Context(), c, args[0], func(ctx context.Context, api *client.Client, key link.Key) (*client.Link, *client.Response, error) {
				return api.UndoLink(ctx, client.UndoLinkRequest{Domain: key.Domain, Slug: key.Slug, To: to, Change: w.Change()})
			})
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "`revision` to go back to, as listed by `suodi link history`")
	usage.Complete(cmd, "to", cobra.NoFileCompletions)
	w.Register(cmd)
	return cmd
}
