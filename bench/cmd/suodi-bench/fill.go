package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"suodi/bench"
	"suodi/bench/peer"
)

func (in invocation) fill() *cobra.Command {
	var config bench.FillConfig
	var ca string
	cmd := &cobra.Command{
		Use:   "fill",
		Short: "Create links to visit, through the API",
		Long: `Creates links on the default domain, tagged bench, for ` + "`suodi-bench run --links N`" + `.
Existing links are kept. The N links are always the same, and the Location of each is

  ` + peer.Location + `SLUG`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if config.Token, err = in.token(config.Token); err != nil {
				return err
			}
			if config.TLS, err = in.trust(ca); err != nil {
				return err
			}
			bar := newBar(in.stderr, "links")
			config.Progress = bar.show
			made, err := bench.Fill(cmd.Context(), config)
			bar.clear()
			if err != nil {
				return wayOut(err)
			}
			_, err = fmt.Fprintf(in.stdout, "%d links created, %d already existed\n", made, config.Links-made)
			return err
		},
	}
	flags := cmd.Flags()
	in.apiFlag(flags, &config.API)
	addCA(flags, &ca)
	flags.StringVar(&config.Token, "token", "", "API token; default: SUODI_TOKEN, else the contents of ./"+tokenFile)
	flags.Uint64Var(&config.Links, "links", 10_000, "`number` of links")
	return cmd
}
