package workers

import (
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// Command returns the command worker.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("worker", "Run the edge as WebAssembly, near every visitor",
		`A worker is the edge compiled to WebAssembly, for Cloudflare Workers, workerd and Node.
It gets its links and rules from your own edges, and hands them the visits that need a
secret or a shared count. Its token reads only the domains named for it.`))
	cmd.AddCommand(buildCommand(c), listCommand(c), revokeCommand(c))
	return cmd
}

func listCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the workers, their visits and the age of their data",
		Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `List the workers. Their visits are those that they have reported to the connected edges
since these were started. A worker asks for changes only while it has visits, so the data
of an idle one grows old.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			list, got, err := command.Get(cmd.Context(), c, (*client.Client).ListWorkers)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			if len(list.Workers) == 0 {
				c.Say("there are no workers; `suodi worker build --to FOLDER` makes one")
				return nil
			}
			return Show(c, list.Workers, list.OldEdges)
		},
	}
}

func revokeCommand(c *command.Line) *cobra.Command {
	var waiting command.Waiting
	cmd := &cobra.Command{
		Use: "revoke NAME", Short: "Revoke a worker's token, and remove it from the list",
		Args: usage.Args("the worker's name"), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Revoke a worker's token: edges refuse it from then on. The worker itself stays deployed,
so first send its visitors back to your own edges.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			request := client.RevokeWorkerRequest{Name: args[0], Change: waiting.Change()}
			got, err := command.Send(cmd.Context(), c, (*client.Client).RevokeWorker, request)
			if err != nil {
				return err
			}
			c.Say("revoked worker %s", args[0])
			c.TellEdgesBehind(got)
			return nil
		},
	}
	waiting.Register(cmd)
	return cmd
}

// Show prints a table of workers, and names the edges that are too old to supply them.
func Show(c *command.Line, workers []client.Worker, oldEdges []string) error {
	tellOldEdges(c, oldEdges)
	var rows [][]string
	for i := range workers {
		w := &workers[i]
		age := "never asked"
		if w.AskedAt != nil {
			age = time.Duration(w.DataAgeSeconds * float64(time.Second)).Round(time.Second).String()
		}
		rows = append(rows, []string{
			w.Name, output.OrDash(w.Version), output.Grouped(w.Visits), output.Grouped(w.HandedOn), age,
			output.Shorten(strings.Join(w.Domains, " "), 60),
		})
	}
	return c.Table("WORKER", "VERSION", "VISITS", "HANDED ON", "AGE OF DATA", "DOMAINS").Write(rows)
}

func tellOldEdges(c *command.Line, ids []string) {
	if len(ids) > 0 {
		c.Say("these edges or their relays are too old to supply workers: %s; upgrade them",
			output.Printable(strings.Join(ids, ", ")))
	}
}
