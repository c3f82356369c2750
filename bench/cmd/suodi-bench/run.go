package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"suodi/bench/load"
	"suodi/bench/report"
	"suodi/control/lib/buildinfo"
)

const runHelp = `Visits an address and reports rate, latencies and errors. Several addresses each get
the whole load, at the same time.

With --rate, the loop is open: visits begin at that rate, whether or not earlier ones
have finished, and latencies are measured from when a visit should have begun. Without --rate,
the loop is closed: each connection makes its next visit when the last one has
finished.

Whatever --require says, the exit status is 1 if more than 1% of the visits fail.`

const runExamples = `  # Guard a pipeline: the exit status is 1 unless both hold.
  suodi-bench run http://127.0.0.1:8080 --links 10000 --rate 2k --require 'p99<50ms' --require failed=0

  # Real visits: each opens a new TLS connection, and half of these resume a session.
  suodi-bench run https://go.example --links 10000 --fresh --resume 0.5 --rate 1k

  # A flash sale: up to 2,000 per second in 30 s, a jump to 20,000 for 10 s, and down again.
  suodi-bench run http://127.0.0.1:8080/sale --stages 30s:2k,0s:20k,10s:20k,20s:0`

func (in invocation) run() *cobra.Command {
	var v visits
	var out output
	var t timing
	cmd := &cobra.Command{
		Use: "run URL...", Short: "Load-test an address and report the results", Long: runHelp, Example: runExamples,
		Args: arguments(1, math.MaxInt, "a URL is required"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(t.stages) > 0 && cmd.Flags().Changed("duration") {
				return fmt.Errorf("%w: --stages have their own durations; leave --duration out", errUsage)
			}
			var configs []load.Config
			for _, address := range args {
				config, err := v.config(address)
				if err != nil {
					return err
				}
				config.Rate, config.Duration, config.Stages = t.rate, t.duration, t.stages
				configs = append(configs, config)
			}
			r := report.New("run", in.args, buildinfo.Version())
			if err := in.runRounds(cmd.Context(), configs, t, r); err != nil {
				return err
			}
			if v.links > 0 && hasNotFound(r) {
				r.Warn(fmt.Sprintf("some links do not exist; `suodi-bench fill --links %d` creates them", v.links))
			}
			return out.write(in, r)
		},
	}
	flags := cmd.Flags()
	t.flags(flags)
	v.flags(flags)
	out.flags(flags)
	return cmd
}

// timing are the flags that say when visits are made.
type timing struct {
	rate     float64
	stages   load.Stages
	duration time.Duration
	rounds   int
	start    time.Time // zero: at once
}

func (t *timing) flags(flags *pflag.FlagSet) {
	rateFlag(flags, &t.rate, "rate", 0, "visits per second of an open loop, such as 20k; default: a closed loop")
	flags.Func("stages", "`DURATION:RATE,...`: in each duration, the rate goes evenly to the next, beginning at --rate",
		func(text string) (err error) {
			t.stages, err = load.ParseStages(text)
			return err
		})
	flags.DurationVarP(&t.duration, "duration", "d", 10*time.Second, "duration of a round")
	flags.IntVar(&t.rounds, "rounds", 1, "`number` of rounds")
	t.startFlag(flags)
}

func (t *timing) startFlag(flags *pflag.FlagSet) {
	const usage = "begin at a `TIME` such as 2026-12-24T18:00:00Z, or with 1m at the next full minute"
	flags.Func("start", usage, func(text string) (err error) {
		t.start, err = parseStart(text, time.Now())
		return err
	})
}

// runRounds puts loads on their servers, all at the same time, and adds a subject for each to a report.
func (in invocation) runRounds(ctx context.Context, configs []load.Config, t timing, r *report.Report) error {
	view := newLive(in.stderr)
	defer view.clear()
	if !t.start.IsZero() {
		view.note("waiting until " + t.start.Format(time.RFC3339))
		select {
		case <-time.After(time.Until(t.start)):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	configs[0].Progress = view.show
	for _, config := range configs {
		r.Subjects = append(r.Subjects, report.Subject{Name: config.Address, Scenario: config.Scenario()})
		warnOfUnchecked(r, config)
	}
	isStopped := false
	for n := 0; n < t.rounds && !isStopped; n++ {
		view.begin("round %d of %d", n+1, t.rounds)
		rounds, err := runTogether(ctx, configs, uint64(n))
		if err != nil {
			return err
		}
		for i, round := range rounds {
			r.Subjects[i].Rounds = append(r.Subjects[i].Rounds, *round)
			isStopped = isStopped || round.Stopped != ""
		}
	}
	warnOfDoubts(r)
	return nil
}

// warnOfDoubts weighs each round's delays against the p99 of the whole run: they do not explain a stall in another.
func warnOfDoubts(r *report.Report) {
	for i, row := range r.Rows() {
		for _, round := range r.Subjects[i].Rounds {
			round.Latency.P99 = max(round.Latency.P99, row.P99)
			for _, doubt := range load.Doubts(&round) {
				r.Warn(doubt)
			}
		}
	}
}

// runTogether runs the nth round of some loads.
func runTogether(ctx context.Context, configs []load.Config, n uint64) ([]*report.Round, error) {
	rounds, errs := make([]*report.Round, len(configs)), make([]error, len(configs))
	var running sync.WaitGroup
	for i, config := range configs {
		config.Seed += n
		if n > 0 { // A stall between two rounds would go unnoticed.
			config.Warmup = 0
		}
		running.Go(func() { rounds[i], errs[i] = load.Run(ctx, config) })
	}
	running.Wait()
	return rounds, errors.Join(errs...)
}

func warnOfUnchecked(r *report.Report, config load.Config) {
	if config.TLS != nil && !config.TLS.Verifies {
		r.Warn("certificates were not checked, so browsers may refuse what worked here; --verify checks them")
	}
}

func hasNotFound(r *report.Report) bool {
	isNotFound := func(e report.Error) bool { return strings.HasSuffix(e.Example, "status 404") }
	return slices.ContainsFunc(r.Subjects, func(s report.Subject) bool {
		return len(s.Rounds) > 0 && slices.ContainsFunc(s.Rounds[0].Errors, isNotFound)
	})
}
