package main

import (
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/bench/load"
	"suodi/bench/report"
	"suodi/control/lib/buildinfo"
)

func (in invocation) sweep() *cobra.Command {
	var v visits
	var out output
	var config load.SweepConfig
	var duration time.Duration
	cmd := &cobra.Command{
		Use:   "sweep URL",
		Short: "Find the highest rate at which p99 stays under a limit",
		Long: `Visits an address in open loops at increasing rates until the 99th percentile of
latencies reaches the limit, narrows the rate down, and confirms the result several
times: at the reported rate, p99 stayed under the limit every time.`,
		Args: arguments(1, 1, "exactly one URL is required"),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if config.Load, err = v.config(args[0]); err != nil {
				return err
			}
			config.Load.Duration = duration
			view := newLive(in.stderr)
			config.Load.Progress = view.show
			config.Try = func(rate float64, confirms bool) {
				again := ""
				if confirms {
					again = " again"
				}
				view.begin("%.0f per second%s", rate, again)
			}
			sweep, rounds, err := load.Sweep(cmd.Context(), config)
			view.clear()
			if err != nil {
				return err
			}
			r := report.New("sweep", in.args, buildinfo.Version())
			r.Sweep = sweep
			// Reports of sweeps are compared by their scenario, which therefore has no rate.
			scenario := strings.Replace(config.Load.Scenario(), "closed loop", "open loop", 1) + ", at the highest rate"
			r.Subjects = []report.Subject{{Name: config.Load.Address, Scenario: scenario, Rounds: rounds}}
			warnOfUnchecked(r, config.Load)
			for i := range rounds {
				for _, doubt := range load.Doubts(&rounds[i]) {
					r.Warn(doubt)
				}
			}
			return out.write(in, r)
		},
	}
	flags := cmd.Flags()
	flags.DurationVar(&config.Limit, "limit", time.Millisecond, "p99 must stay under this `duration`")
	rateFlag(flags, &config.From, "from", 1000, "the first rate, in visits per second")
	rateFlag(flags, &config.Most, "most", 1_000_000, "the highest rate to try")
	flags.Float64Var(&config.Precise, "precision", .03, "precision of the result, as a `SHARE` of the rate")
	flags.IntVar(&config.Confirm, "confirm", 3, "`number` of additional runs that must confirm the rate")
	flags.DurationVarP(&duration, "duration", "d", 5*time.Second, "duration of each step")
	v.flags(flags)
	out.flags(flags)
	return cmd
}
