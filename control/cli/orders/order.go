package orders

import (
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// Command returns the command order.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("order", "Import a shop's orders, and undo imports",
		"Import the table of orders that your shop exports. Imports are listed for 30 days, and can be undone, the newest first."))
	cmd.AddCommand(importCommand(c), importsCommand(c), undoCommand(c))
	return cmd
}

func importsCommand(c *command.Line) *cobra.Command {
	request := client.ListConversionImportsRequest{}
	cmd := &cobra.Command{
		Use: "imports", Short: "List the imports of the last 30 days",
		Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			all, got, err := command.Ask(cmd.Context(), c, (*client.Client).ListConversionImports, request)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for _, one := range all.Imports {
				rows = append(rows, []string{
					strconv.Itoa(one.ID), output.Time(one.CreatedAt), output.Who(one.CreatedBy, one.CreatedByName),
					output.OrDash(one.File), output.Grouped(one.Orders), output.OrDash(sumsOf(one.Sums)),
					output.OrDash(period(one.FirstDay, one.LastDay)), one.Status,
				})
			}
			return c.Table("ID", "IMPORTED", "BY", "FILE", "ORDERS", "VALUE", "DAYS", "STATUS").Write(rows)
		},
	}
	cmd.Flags().IntVar(&request.Limit, "limit", 100, "list at most this `number` of imports")
	usage.Complete(cmd, "limit", cobra.NoFileCompletions)
	return cmd
}

func undoCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "undo ID", Short: "Undo an import of orders",
		Long:    "Undo an import: what it added is deleted, and what it changed is restored, unless it was reported again since. Commissions that were paid stay on their statement, and the difference goes into the next.",
		Example: "  suodi order undo 7",
		Args:    usage.Args("ID"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := strconv.Atoi(args[0])
			if err != nil || id < 1 {
				return usage.Wrong(cmd, "%q is not the id of an import; suodi order imports lists them", args[0])
			}
			request := client.UndoConversionImportRequest{ID: id}
			undone, got, err := command.Ask(cmd.Context(), c, (*client.Client).UndoConversionImport, request)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(),
				"Import %d is undone: %s deleted, %s restored, %s kept because reported again since.\n",
				id, output.Count(undone.Removed, "order"), output.Grouped(undone.Restored), output.Grouped(undone.Kept))
			return err
		},
	}
}
