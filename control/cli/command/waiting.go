package command

import (
	"github.com/spf13/cobra"

	"suodi/control/cli/output"
	"suodi/control/client"
)

// Waiting holds the flags that say whether a command waits until the edges have
// its change.
type Waiting struct{ wait, noWait bool }

// Register adds the flags.
func (w *Waiting) Register(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&w.wait, "wait", true, "wait until every connected edge has the change")
	cmd.Flags().BoolVar(&w.noWait, "no-wait", false, "do not wait for the edges")
}

// Change returns the request's option for waiting.
func (w *Waiting) Change() client.Change { return client.Change{WaitEdges: w.wait && !w.noWait} }

// TellBehind reports the edges that did not get a change in time, and once that workers were not waited for.
func (c *Line) TellBehind(got *client.Response) {
	c.TellEdgesBehind(got)
	if got.HasWorkers() {
		c.toldOfWorkers.Do(func() { c.Say("workers follow within seconds, and are not waited for") })
	}
}

// TellEdgesBehind is TellBehind for a change that workers need not follow.
func (c *Line) TellEdgesBehind(got *client.Response) {
	if behind := got.EdgesBehind(); behind != "" {
		c.Say("suodi: the change is stored, but these edges do not have it yet: %s; `suodi fleet` shows their progress", output.Printable(behind))
	}
}
