package filters

import (
	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// promoteFlags are the flags of filter promote.
type promoteFlags struct {
	canary      string
	edges       []string
	maxFailures string
	maxChange   string
	minVisits   int
	version     int
	caution     command.Caution
	named       bool
	command.Waiting
}

func promoteCommand(c *command.Line) *cobra.Command {
	f := &promoteFlags{}
	cmd := &cobra.Command{
		Use: "promote NAME", Short: "Activate a filter's staged version, everywhere or as a canary", Args: usage.Args("the filter's name"),
		Long: `Activate a filter's staged version. With --canary or --canary-edges, it first runs
on some of the visits, as a canary. The canary is halted automatically if it fails
more often than the active version, or decides differently, by more than the limits
allow. Promoting it again activates it everywhere, or on other visits. With --version,
you can activate any version that is still stored; ` + "`suodi filter versions NAME`" + `
lists them.

` + aboutGuard,
		Example: `  suodi filter promote campaign
  suodi filter promote campaign --canary 5%
  suodi filter promote campaign --version 3
  suodi filter promote campaign --canary-edges edge-1,edge-2 --max-change 20% --min-visits 1000`,
		ValidArgsFunction: c.CompleteFilters,
		RunE: func(cmd *cobra.Command, args []string) error {
			body, err := f.fields(cmd)
			if err != nil {
				return err
			}
			request := client.PromoteFilterRequest{Name: args[0], Change: f.Change(), Body: body}
			moved, got, err := command.Guarded(
				c,
				&f.caution,
				args[0],
				func(guard command.Guard) (*client.Filter, *client.Response, error) {
					request.Strict = guard.Strict
					if guard.Confirm != "" {
						request.Body.Confirm = &guard.Confirm
					}
					return command.Ask(cmd.Context(), c, (*client.Client).PromoteFilter, request)
				},
			)
			return printMoved(c)(moved, got, withForecast(c, err, false))
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.canary, "canary", "", "`share` of all visits to run it on first, such as 5%; each visitor always gets the same version")
	flags.StringSliceVar(&f.edges, "canary-edges", nil, "`edges` to run it on first, for all of their visits, separated by commas")
	flags.StringVar(&f.maxFailures, "max-failures", "", "halt the canary if its `share` of failed visits exceeds the active version's by more than this (default 1%)")
	flags.StringVar(&f.maxChange, "max-change", "", "halt the canary if a verdict's `share` of visits differs from the active version's by more than this (default 10%)")
	flags.IntVar(&f.minVisits, "min-visits", 0, "`visits` that each of the two versions needs before they are compared (default 100)")
	flags.IntVar(&f.version, "version", 0, "`number` of the version (default: the canary, else the staged one)")
	f.caution.Register(cmd, "the filter's `name`")
	flags.BoolVar(&f.named, "named", false, "do not append a new filter to the chain; it runs only for links and domains that use it")
	for _, name := range []string{"canary", "max-failures", "max-change", "min-visits", "version"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	usage.Complete(cmd, "canary-edges", c.CompleteEdges)
	f.Register(cmd)
	return cmd
}

// fields returns the body of the request.
func (f *promoteFlags) fields(cmd *cobra.Command) (fields client.PromoteFields, err error) {
	if f.named {
		fields.Chain = new(false)
	}
	if cmd.Flags().Changed("version") {
		if fields.Version = &f.version; f.version < 1 {
			return fields, usage.Wrong(cmd, "--version must be 1 or more, not %d", f.version)
		}
	}
	canary := client.CanaryFields{Edges: usage.Words(f.edges)}
	if f.canary != "" && len(canary.Edges) > 0 {
		return fields, usage.Wrong(cmd, "--canary and --canary-edges cannot be used together; choose one")
	}
	if f.canary != "" {
		if canary.Percent, err = output.ParsePercent(f.canary); err != nil {
			return fields, usage.Wrong(cmd, "--canary: %s", err)
		}
	}
	limited := cmd.Flags().Changed("min-visits")
	if limited {
		canary.MinVisits = &f.minVisits
	}
	for _, limit := range []struct {
		flag, value string
		to          **float64
	}{{"--max-failures", f.maxFailures, &canary.MaxFailures}, {"--max-change", f.maxChange, &canary.MaxChange}} {
		if limit.value == "" {
			continue
		}
		share, err := output.ParsePercent(limit.value)
		if err != nil {
			return fields, usage.Wrong(cmd, "%s: %s", limit.flag, err)
		}
		*limit.to, limited = new(share/100), true
	}
	switch {
	case f.canary != "" || len(canary.Edges) > 0:
		fields.Canary = &canary
	case limited:
		return fields, usage.Wrong(cmd, "--max-failures, --max-change and --min-visits need --canary or --canary-edges")
	}
	return fields, nil
}

func rollbackCommand(c *command.Line) *cobra.Command {
	var w command.Waiting
	var caution command.Caution
	cmd := &cobra.Command{
		Use: "rollback NAME", Short: "End a filter's canary, or return to the previous version", Args: usage.Args("the filter's name"),
		Long: `End a filter's canary if there is one. Otherwise, return to the previously active
version; if there is none, the filter is deactivated and lets every visit through.
If a canary was halted, the first rollback only says so, and leaves the active version.`,
		ValidArgsFunction: c.CompleteFilters,
		RunE: func(cmd *cobra.Command, args []string) error {
			request := client.RollbackFilterRequest{Name: args[0], Change: w.Change()}
			moved, got, err := command.Guarded(
				c,
				&caution,
				args[0],
				func(guard command.Guard) (*client.Filter, *client.Response, error) {
					request.Strict, request.Confirm = guard.Strict, guard.Confirm
					return command.Ask(cmd.Context(), c, (*client.Client).RollbackFilter, request)
				},
			)
			if err == nil && moved.Halted != nil && !c.JSON {
				c.Say("%s: %s", moved.Name, output.Printable(moved.Note))
			}
			return printMoved(c)(moved, got, err)
		},
	}
	w.Register(cmd)
	caution.Register(cmd, "the filter's `name`")
	return cmd
}

func deleteCommand(c *command.Line) *cobra.Command {
	var w command.Waiting
	cmd := &cobra.Command{
		Use: "delete NAME", Short: "Delete a filter that is not in use", Args: usage.Args("the filter's name"),
		Long: `Delete a filter with its versions and its history. If it is active and in the chain,
roll it back or take it out of the chain first. If links or domains use it, remove it
from them first.`,
		ValidArgsFunction: c.CompleteFilters,
		RunE: func(cmd *cobra.Command, args []string) error {
			_, err := command.Send(cmd.Context(), c, (*client.Client).DeleteFilter, client.DeleteFilterRequest{Name: args[0], Change: w.Change()})
			return err
		},
	}
	w.Register(cmd)
	return cmd
}

// printMoved returns a function that prints the state of a filter after a promotion
// or rollback.
func printMoved(c *command.Line) func(*client.Filter, *client.Response, error) error {
	return func(f *client.Filter, got *client.Response, err error) error {
		if err != nil {
			return err
		}
		return printFilter(c, got, f)
	}
}
