package audit

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/access/auth"
	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// Command returns the command audit.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("audit", "Show, verify and export the audit log",
		`Show, verify and export the audit log: who changed what, when and from where.

Each record contains the hash of the previous one, so that tampering cannot go
unnoticed. To be able to prove later that nothing was changed, store the newest
hash elsewhere.`))
	cmd.AddCommand(listCommand(c), verifyCommand(c), exportCommand(c))
	return cmd
}

func listCommand(c *command.Line) *cobra.Command {
	var token, entity, from, to string
	limit := 50
	cmd := &cobra.Command{
		Use: "list", Short: "List the audit log, newest first", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Example: "  suodi audit list --entity go.example.com/sale\n  suodi audit list --token 0123456789ab --from 2026-11-01T00:00:00Z",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if limit < 1 || limit > 1000 {
				return usage.Wrong(cmd, "--limit must be between 1 and 1000, not %d", limit)
			}
			query := client.ListAuditRequest{Token: token, Entity: entity}
			for _, end := range []struct {
				flag, value string
				to          *time.Time
			}{{"from", from, &query.From}, {"to", to, &query.To}} {
				if end.value == "" {
					continue
				}
				at, err := usage.ParseTime(end.value, time.Now(), end.flag == "from")
				if err != nil {
					return usage.Wrong(cmd, "--%s: %s", end.flag, err)
				}
				*end.to = at
			}
			return printAudit(cmd.Context(), c, query, limit)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&token, "by", "", "only changes by this `user` (id or name) or token (id)")
	flags.StringVar(&entity, "entity", "", "only records about the object with this `name`, such as go.example.com/sale; a * at the end matches anything")
	flags.StringVar(&from, "from", "", "only records from this `time` on")
	flags.StringVar(&to, "to", "", "only records before this `time`")
	flags.IntVarP(&limit, "limit", "n", limit, "maximum `number` of records")
	usage.Complete(cmd, "by", c.CompleteTokens)
	return cmd
}

// printAudit fetches and prints pages until the limit or the end is reached.
func printAudit(ctx context.Context, c *command.Line, query client.ListAuditRequest, limit int) error {
	table := c.Table("NUMBER", "TIME", "BY", "ADDRESS", "ACTION", "SUMMARY")
	for left := limit; left > 0; {
		query.Limit = left
		page, got, err := command.Ask(ctx, c, (*client.Client).ListAudit, query)
		if err != nil || c.JSON {
			return c.WriteUnless(err, got)
		}
		var rows [][]string
		for i := range page.Records {
			rows = append(rows, auditRows(&page.Records[i])...)
		}
		if err := table.Write(rows); err != nil {
			return err
		}
		left -= len(page.Records)
		if page.NextCursor == "" {
			return nil
		}
		query.Cursor = page.NextCursor
	}
	return nil
}

// auditRows returns a record's rows, one for each entity.
func auditRows(r *client.AuditRecord) (rows [][]string) {
	by := output.Who(r.Actor, cmp.Or(r.ActorName, r.Token))
	head := []string{strconv.Itoa(r.Number), output.Time(r.Time), by, r.Address}
	for _, e := range r.Entities {
		summary := e.Summary
		if e.Refusal != "" {
			summary = "refused: " + e.Refusal
		}
		if e.Count > 0 {
			summary += fmt.Sprintf(", %d requests", e.Count)
		}
		rows = append(rows, append(head, strings.TrimSpace(e.Action+" "+e.Name), output.Shorten(summary, 60)))
		head = []string{"", "", "", ""}
	}
	if r.More > 0 {
		rows = append(rows, append(head, fmt.Sprintf("and %d more", r.More), ""))
	}
	return rows
}

func verifyCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "verify [FILE]", Short: "Verify that the audit log or an export of it has not been changed",
		Long: `Check that the audit log has not been changed: the hashes must match the contents
of the records and form an unbroken chain. A FILE written by "suodi audit export"
is checked locally, without a control plane. The exit code is 1 if the check fails.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				return verifyFile(c, args[0])
			}
			found, got, err := command.Get(cmd.Context(), c, (*client.Client).VerifyAudit)
			if err != nil {
				return err
			}
			if !found.OK {
				return errors.New(found.Problem)
			}
			if c.JSON {
				return c.WriteAnswer(got)
			}
			return printVerified(c, found.Records, found.First, found.Head)
		},
	}
}

func printVerified(c *command.Line, records, first int, head string) error {
	_, err := fmt.Fprintf(c.Stdout, "verified %s, starting with number %d; the newest hash is %s\n", output.Count(records, "record"), first, head)
	return err
}

// verifyFile checks an export.
func verifyFile(c *command.Line, path string) (err error) {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	decoder := json.NewDecoder(bufio.NewReader(f))
	var chain *auth.Chain
	var first, n uint64
	for {
		var r auth.Record
		if err := decoder.Decode(&r); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return fmt.Errorf("%s, after record %d: %w; the file is incomplete or not an export of the audit log", path, n, err)
		}
		if chain == nil {
			first, chain = r.Number, auth.NewChain(r.Number, r.Previous)
		}
		if err := chain.Add(&r); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		n++
	}
	if chain == nil {
		return fmt.Errorf("%s has no records", path)
	}
	if c.JSON {
		return c.WriteJSON(map[string]any{"ok": true, "records": n, "first": first, "head": chain.Head()})
	}
	return printVerified(c, int(n), int(first), chain.Head())
}

func exportCommand(c *command.Line) *cobra.Command {
	path := ""
	cmd := &cobra.Command{
		Use: "export", Short: "Export the audit log as NDJSON, oldest first", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Example: "  suodi audit export -o audit.ndjson && suodi audit verify audit.ndjson",
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			s, err := c.Connect()
			if err != nil {
				return err
			}
			from, _, _, err := s.ExportAudit(cmd.Context())
			if err != nil {
				return s.Explain(err)
			}
			defer func() { err = errors.Join(err, from.Close()) }()
			out := c.Stdout
			if path != "" { // an earlier export stays until there is a new one
				var f *os.File
				if f, err = output.OpenFile(path, 0o600); err != nil {
					return err
				}
				defer func() { err = errors.Join(err, f.Close()) }()
				out = f
			}
			if _, err := io.Copy(out, from); err != nil {
				return fmt.Errorf("the export is incomplete: %w", err)
			}
			return nil
		},
	}
	cmd.Flags().StringVarP(&path, "output", "o", "", "write to this `file` (mode 0600) instead of standard output")
	return cmd
}
