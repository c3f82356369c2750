package filters

import (
	"encoding/json"
	"errors"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// aboutGuard explains in the help of commands what becomes of a risky version.
const aboutGuard = `A version that would refuse or divert more than a fifth of recent visits by people (or,
without enough visits, most known browsers and apps), or that was halted as a canary, is
only activated everywhere if you pass the filter's name as --yes. If a canary would harm
so many, or the version would once a limit is reached or at a later time, or by what
edges do not record (headers, single addresses), or would guide or fail on so many
visits, you are asked for the name in a terminal. A script gets a warning, or with
--strict a refusal.`

// withForecast shows what a version would do that is refused for all visits, and adds another way out to the error.
func withForecast(c *command.Line, err error, silent bool) error {
	problem, isProblem := errors.AsType[*client.Problem](err)
	if !isProblem || problem.Type != client.NeedsConfirmation || len(command.Risks(err)) > 0 {
		return err
	}
	forecast := &client.Forecast{}
	if len(problem.Errors) > 0 && problem.Errors[0].Value != nil && !c.JSON && !silent {
		if value, err := json.Marshal(problem.Errors[0].Value); err == nil && json.Unmarshal(value, forecast) == nil {
			printForecast(c, forecast)
		}
	}
	return command.Refuse(problem, err.Error()+". To try it on a few visitors first, use `--canary 5%`")
}

func guardCommand(c *command.Line) *cobra.Command {
	var isStrict bool
	cmd := &cobra.Command{
		Use: "guard", Short: "Show or set whether risky changes must always be confirmed", Args: usage.Args(),
		Long: `Show or set what happens when a script changes filters, lists, platforms, the chain or a
domain's filters so that more than a fifth of people would be refused, diverted or meet a broken filter. By default
the change is made, with a warning and the event rules.risky_change. With --strict it is refused until it is
confirmed with --yes.`,
		Example:           "  suodi filter guard\n  suodi filter guard --strict\n  suodi filter guard --strict=false",
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("strict") {
				put := client.PutGuardRequest{Body: client.GuardSettings{Strict: isStrict}}
				if _, _, err := command.Ask(cmd.Context(), c, (*client.Client).PutGuard, put); err != nil {
					return err
				}
			}
			guard, got, err := command.Get(cmd.Context(), c, (*client.Client).GetGuard)
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			if guard.Strict {
				return c.Pairs([2]string{"risky changes", "are refused until they are confirmed"})
			}
			return c.Pairs([2]string{"risky changes", "are made with a warning and an event, unless a command says --strict"})
		},
	}
	cmd.Flags().BoolVar(&isStrict, "strict", false, "refuse every risky change that is not confirmed")
	return cmd
}
