package fleet

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/cli/workers"
	"suodi/control/client"
)

// Command returns the command fleet.
func Command(c *command.Line) *cobra.Command {
	watch := false
	cmd := c.Remote(&cobra.Command{
		Use: "fleet", Short: "List the edges, their health and how far behind they are", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `List the edges that are connected, directly or through relays. For each edge, the list
shows the revision that it has acknowledged and how far it lags behind, its active
filters, its visits and errors per second, whether it uses Linux's io_uring, the node
and relays that it is connected through, and any problems.

An edge that disappears without being shut down properly is listed as lost, with the time
when it was last connected, for 30 days or until it returns. To remove it from the list,
use suodi fleet remove.

Below the edges are the servers of sites, as the edges find them, and the workers, as suodi worker
list shows them.

With --watch, the list stays on the screen and is kept up to date. If the output is not a
terminal, the list is printed again after each change; with --json, as a single line each
time.`,
		Example: "  suodi fleet\n  suodi fleet --watch\n  suodi fleet --watch --json | jq .head",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if watch {
				return watchFleet(cmd.Context(), c)
			}
			fleet, got, err := command.Get(cmd.Context(), c, (*client.Client).ListFleet)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			return showFleet(c, fleet)
		},
	})
	cmd.Flags().BoolVar(&watch, "watch", false, "keep updating the list until interrupted")
	cmd.AddCommand(c.Remote(removeCommand(c)))
	return cmd
}

func removeCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "remove ID", Short: "Remove a lost edge from the list", Args: usage.Args("the edge's id"), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Remove a lost edge from the list. It is listed again if it returns; to prevent
that, revoke its certificates with suodi cluster revoke.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := command.Send(cmd.Context(), c, (*client.Client).RemoveEdge, client.RemoveEdgeRequest{ID: args[0]}); err != nil {
				return err
			}
			c.Say("removed edge %s from the list", args[0])
			return nil
		},
	}
}

func showFleet(c *command.Line, fleet *client.Fleet) error {
	if err := showEdges(c, fleet); err != nil {
		return err
	}
	if err := showOrigins(c, fleet); err != nil || len(fleet.Workers) == 0 {
		return err
	}
	var oldEdges []string
	for i := range fleet.Edges {
		if !fleet.Edges[i].SuppliesWorkers {
			oldEdges = append(oldEdges, fleet.Edges[i].ID)
		}
	}
	if _, err := fmt.Fprintln(c.Stdout); err != nil {
		return err
	}
	return workers.Show(c, fleet.Workers, oldEdges)
}

func showEdges(c *command.Line, fleet *client.Fleet) error {
	for i := range fleet.Certificates {
		cert := &fleet.Certificates[i]
		why := "it has expired and is being renewed"
		if cert.HeldUp != nil {
			why = output.Printable(cert.HeldUp.Detail) + "; " + cert.HeldUp.Hint
		}
		c.Say("certificate of %s (%s): %s", cert.Name, cert.State, why)
	}
	if len(fleet.SilentNodes) > 0 {
		c.Say("%s", unlisted(fleet))
	}
	if len(fleet.Edges)+len(fleet.Lost) == 0 {
		if len(fleet.SilentNodes) == 0 {
			c.Say("no edge is connected; start one with `suodi dev`, or with suodi-edge --upstream and the feed's address")
		}
		return nil
	}
	var rows [][]string
	for _, e := range fleet.Lost {
		is := "LOST since " + output.Time(e.Since)
		if e.Expired {
			is += "; to bring it back, delete the identity folder in its data folder and start it with --join and a token from `suodi cluster token --node " + e.ID + "`"
		}
		rows = append(rows, []string{e.ID, e.Version, "-", "-", "-", "-", "-", "-", "-", "-", is})
	}
	for i := range fleet.Edges {
		rows = append(rows, edgeRow(&fleet.Edges[i]))
	}
	return c.Table("EDGE", "VERSION", "CONNECTED", "REVISION", "LAG", "VISITS/S", "ERRORS/S", "FILTERS", "IO_URING", "VIA", "STATE").Write(rows)
}

func edgeRow(e *client.Edge) []string {
	lag := "none"
	if e.LagRevisions > 0 || e.LagSeconds > 0 {
		lag = fmt.Sprintf("%d, %.1f s", e.LagRevisions, e.LagSeconds)
	}
	var filters []string
	for _, f := range e.Filters {
		version := fmt.Sprintf("%s@%d", f.Name, f.Version)
		if f.Canary {
			version += "?"
		}
		if f.Error != "" {
			version += "!"
		}
		filters = append(filters, version)
	}
	ioUring := "no"
	if e.IoUring {
		ioUring = "yes"
	}
	return []string{
		e.ID, e.Version, output.Time(e.ConnectedAt), e.Revision, lag, fmt.Sprintf("%.0f", e.VisitsPerSecond), fmt.Sprintf("%.1f", e.ErrorsPerSecond),
		output.OrDash(strings.Join(filters, " ")), ioUring, strings.Join(append([]string{e.Node}, e.Via...), " "), edgeState(e),
	}
}

// edgeState lists an edge's problems and role; "ok" for neither.
func edgeState(e *client.Edge) string {
	var said []string
	if e.Revision == "0.0" { // it has no revision of this epoch
		said = append(said, "loading a snapshot")
	}
	if e.Stale {
		said = append(said, "STALE")
	}
	if e.Duplicate {
		said = append(said, "another edge has this id")
	}
	if e.LastError != "" {
		said = append(said, output.Shorten(e.LastError, 80))
	}
	if e.Relay {
		said = append(said, "relay")
	}
	if len(said) == 0 {
		return "ok"
	}
	return strings.Join(said, "; ")
}

// watchFleet shows the fleet whenever it changes, until the context ends.
func watchFleet(ctx context.Context, c *command.Line) error {
	s, err := c.Connect()
	if err != nil {
		return err
	}
	for event, err := range s.WatchFleet(ctx) {
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, client.ErrLost):
			c.Say("%v; retrying", err)
			continue
		case err != nil:
			return s.Explain(err)
		}
		if err := showChange(c, event); err != nil {
			return err
		}
	}
	return nil
}

// showChange prints the fleet after a change.
func showChange(c *command.Line, event *client.Event[client.Fleet]) error {
	if c.JSON {
		_, err := fmt.Fprintf(c.Stdout, "%s\n", event.JSON)
		return err
	}
	fleet := event.Value
	head := fmt.Sprintf("%s  %s, head %s\n", output.Time(time.Now()), output.Count(len(fleet.Edges), "edge"), fleet.Head)
	if c.Style(c.Stdout).On {
		head = "\x1b[H\x1b[2J" + head // clear the screen
	}
	if _, err := fmt.Fprint(c.Stdout, head); err != nil {
		return err
	}
	return showFleet(c, fleet)
}
