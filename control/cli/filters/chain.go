package filters

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/protocol/link"
)

func chainCommand(c *command.Line) *cobra.Command {
	var w command.Waiting
	var caution command.Caution
	var set, params []string
	cmd := &cobra.Command{
		Use: "chain", Short: "Show or set the filters that run on every visit", Args: usage.Args(),
		Long: `Show or set the filters that run on every visit, and their parameters. Filters
that are not listed in --params keep their parameters, and a secret set to "***"
keeps its value.`,
		Example: `  suodi filter chain
  suodi filter chain --set platform,campaign
  suodi filter chain --params campaign='{"limit": 3}'`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			given, err := usage.ParseBindings(cmd, "params", params)
			if err != nil {
				return err
			}
			show := func(ctx context.Context) (*client.Chain, *client.Response, error) {
				return command.Get(ctx, c, (*client.Client).GetChain)
			}
			if cmd.Flags().Changed("set") || len(given) > 0 {
				show = func(ctx context.Context) (*client.Chain, *client.Response, error) {
					body := client.ChainFields{Filters: usage.Words(set), Params: paramsOf(given)}
					return changeChain(
						ctx,
						c,
						&caution,
						client.PutChainRequest{Change: w.Change(), Body: body},
						!cmd.Flags().Changed("set"),
					)
				}
			}
			chain, got, err := show(cmd.Context())
			if err != nil {
				return err
			}
			c.TellBehind(got)
			if c.JSON {
				return c.WriteAnswer(got)
			}
			for _, name := range chain.Filters {
				line := strings.TrimSpace(name + " " + string(chain.Params[name]))
				if _, err := fmt.Fprintln(c.Stdout, output.Printable(line)); err != nil {
					return err
				}
			}
			return nil
		},
	}
	cmd.Flags().StringSliceVar(&set, "set", nil, "the new `filters`, in order, platform first, separated by commas")
	cmd.Flags().StringArrayVar(&params, "params", nil, "parameters of a filter, as `NAME={…}` with a JSON object; can be repeated")
	usage.Complete(cmd, "set", cobra.NoFileCompletions)
	usage.Complete(cmd, "params", c.CompleteBindings)
	w.Register(cmd)
	caution.Register(cmd, "the word `chain`")
	return cmd
}

// changeChain changes the chain. With keepOrder the filters stay as they are, and
// the change fails if someone else changes them at the same time.
func changeChain(
	ctx context.Context, c *command.Line, caution *command.Caution, change client.PutChainRequest, keepOrder bool,
) (*client.Chain, *client.Response, error) {
	if keepOrder {
		chain, got, err := command.Get(ctx, c, (*client.Client).GetChain)
		if err != nil {
			return nil, got, err
		}
		change.Body.Filters, change.IfMatch = chain.Filters, got.ETag()
	}
	return command.Guarded(c, caution, "chain", func(guard command.Guard) (*client.Chain, *client.Response, error) {
		change.Strict, change.Confirm = guard.Strict, guard.Confirm
		return command.Ask(ctx, c, (*client.Client).PutChain, change)
	})
}

// paramsOf returns the parameters of bindings by their filters' names.
func paramsOf(bindings []link.Binding) map[string]json.RawMessage {
	params := map[string]json.RawMessage{}
	for _, b := range bindings {
		params[b.Filter] = b.Params
	}
	return params
}
