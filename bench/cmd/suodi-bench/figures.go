package main

import (
	"errors"
	"os"
	"time"

	"github.com/spf13/cobra"

	"suodi/bench"
	"suodi/bench/report"
	"suodi/control/lib/buildinfo"
)

func (in invocation) figures() *cobra.Command {
	var config bench.PeersConfig
	var save string
	cmd := &cobra.Command{
		Use:   "figures",
		Short: "Measure the edge's key figures and write them in Markdown",
		Long: `Compares Suodi's edge with nginx, HAProxy, Caddy and bare fasthttp, like suodi-bench peers but in
short rounds, and with itself while rules are pushed. Writes the chart and the table of
/manual/figures in Markdown, and then all that was measured. It takes five to ten minutes.

If other programs are running, run 'chrt -r 1 suodi-bench lab figures' as root to give the
servers and the load generator priority over them.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			self, err := os.Executable()
			if err != nil {
				return err
			}
			if config.Cores, err = pickCores(nil); err != nil {
				return err
			}
			r := report.New("peers", in.args, buildinfo.Version())
			var figures *bench.Figures
			if err := in.measure("", "figures", func(dir string, view *live) (err error) {
				config.Dir, config.Progress, config.Begin = dir, view.show, view.section
				figures, err = bench.MeasureFigures(cmd.Context(), self, config, r)
				return err
			}); err != nil {
				return err
			}
			return errors.Join(figures.Write(in.stdout), writeFile(save, r.WriteJSON))
		},
	}
	flags := cmd.Flags()
	flags.Uint64Var(&config.Links, "links", 1_000_000, "number of links on each server")
	flags.IntVar(&config.Rounds, "rounds", 9, "`number` of rounds for each server and load")
	flags.DurationVar(&config.Duration, "duration", 800*time.Millisecond, "duration of a round")
	flags.DurationVar(&config.Warmup, "warmup", 200*time.Millisecond, "warm-up before each round")
	flags.StringToStringVar(&config.Programs, "program", nil, "paths of programs, such as nginx=./nginx; default: next to this one or in PATH")
	flags.StringVar(&save, "save", "", "also write the report as JSON to `FILE`, for compare")
	return cmd
}
