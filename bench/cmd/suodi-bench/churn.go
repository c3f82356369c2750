package main

import (
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"suodi/bench"
	"suodi/bench/load"
	"suodi/bench/peer"
	"suodi/bench/report"
	"suodi/control/lib/buildinfo"
)

func (in invocation) churn() *cobra.Command {
	cmd, flags := in.churning("churn", bench.ChurnConfig{Duration: 30 * time.Second})
	cmd.Short = "Visit an edge on this machine while its links change"
	cmd.Long = `Starts Suodi's edge on this machine and sends it constantly changing links from a
simulated control plane, which uses little processor time: eight out of ten changes give
a link a new destination, and two create or delete a link. Meanwhile an open loop visits
the links.

The report shows latencies, the time until changes take effect, how often they were
folded into a new base, and memory usage. Some visits, mostly to links that are changing,
are compared with the link's destinations before and after. The exit status is 1 when
a visit fails or gets a wrong destination, when the edge does not keep up with the
changes, or when nothing was measured.

The edge runs on one core, the load generator and the feed on another.`
	flags(cmd)
	return cmd
}

func (in invocation) soak() *cobra.Command {
	cmd, flags := in.churning("soak", bench.ChurnConfig{Duration: time.Hour, JudgeMemory: true})
	cmd.Short = "Run churn for an hour and check that the edge's memory does not grow"
	cmd.Long = `Runs churn for longer and samples the edge's memory. Fails if the edge's own memory,
excluding mapped files, grows by more than both 5% and 8 MiB in the second half. Growth
is the median slope between all pairs of samples.`
	flags(cmd)
	return cmd
}

// churning returns a command without help texts, and a function that adds its flags.
func (in invocation) churning(use string, config bench.ChurnConfig) (*cobra.Command, func(*cobra.Command)) {
	var out output
	var links, rate, popularity, dir string
	var cores []int
	cmd := &cobra.Command{
		Use: use, Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			self, err := os.Executable()
			if err != nil {
				return err
			}
			config.Edge = peer.All(self)[0]
			if config.Links, err = count(links); err != nil {
				return fmt.Errorf("%w: --links: %w", errUsage, err)
			}
			if config.Rate, err = rateOrShare(cmd, rate, &config.Share); err != nil {
				return err
			}
			if config.Popularity, err = load.ParsePopularity(popularity); err != nil {
				return fmt.Errorf("%w: %w", errUsage, err)
			}
			if config.Cores, err = pickCores(cores); err != nil {
				return err
			}
			r := report.New(use, in.args, buildinfo.Version())
			if err := in.measure(dir, "churn", func(dir string, view *live) error {
				view.what = use
				config.Dir, config.Progress, config.Begin = dir, view.showChurn, view.note
				return bench.Churn(cmd.Context(), config, r)
			}); err != nil {
				return err
			}
			return out.write(in, r)
		},
	}
	return cmd, func(cmd *cobra.Command) {
		flags := cmd.Flags()
		flags.StringVar(&links, "links", "1M", "`number` of permanent links, such as 1M; in addition, a tenth as many are created and deleted")
		rateFlag(flags, &config.Changes, "changes", 10_000, "link changes per second")
		flags.DurationVar(&config.Every, "every", 20*time.Millisecond, "interval between the feed's deltas")
		flags.DurationVar(&config.MaxLag, "max-lag", time.Second, "limit for p99 of the time until changes take effect")
		flags.StringVar(&rate, "rate", "half", "`visits` per second of the open loop; \"half\" means --share 0.5")
		flags.Float64Var(&config.Share, "share", .5, "`SHARE` of the edge's maximum rate, which a closed loop measures first")
		flags.DurationVar(&config.Calibrate, "calibrate", 5*time.Second, "duration of the closed loop that measures the maximum rate")
		flags.BoolVar(&config.Fresh, "fresh", false, "open a connection for every visit, as most visitors do")
		flags.BoolVar(&config.IsReal, "real", false, "open a TLS connection for every visit, half of them resumed")
		flags.IntVar(&config.Connections, "connections", 64, "maximum `number` of connections at a time")
		flags.StringVar(&popularity, "popularity", "uniform", "distribution of visits over links: uniform, zipf or zipf:EXPONENT")
		flags.DurationVar(&config.Warmup, "warmup", 2*time.Second, "warm-up with load and changes before the measurement")
		flags.DurationVar(&config.Duration, "duration", config.Duration, "duration of the measurement")
		flags.DurationVar(&config.Sample, "sample", 0, "interval between samples of the edge's memory; 0: 1/360 of the duration, at least 1s")
		rateFlag(flags, &config.Checks, "checks", 200, "`visits` per second to check against the feed")
		flags.IntSliceVar(&cores, "cores", nil, "cores for the edge and the generator, such as 0,1; default: the first two; -1,-1: not pinned")
		flags.StringVar(&config.Program, "program", "", "`FILE` of the edge; default: next to this program or in PATH")
		flags.StringVar(&dir, "dir", "", "`FOLDER` for the edge's files; default: a temporary one")
		out.flags(flags)
	}
}

// rateOrShare parses --rate. It returns 0 when the rate is a share of the maximum.
func rateOrShare(cmd *cobra.Command, rate string, share *float64) (float64, error) {
	if rate == "half" || !cmd.Flags().Changed("rate") {
		if rate == "half" && cmd.Flags().Changed("rate") {
			*share = .5
		}
		return 0, nil
	}
	if cmd.Flags().Changed("share") {
		return 0, fmt.Errorf("%w: use either --rate or --share, not both", errUsage)
	}
	n, err := load.ParseRate(rate)
	if err != nil || n == 0 {
		return 0, fmt.Errorf("%w: --rate %q: must be a number of visits per second, or \"half\"", errUsage, rate)
	}
	return n, nil
}

// count parses a number such as 20000, 50k or 10M.
func count(s string) (uint64, error) {
	digits, factor := s, uint64(1)
	switch {
	case s == "":
	case s[len(s)-1] == 'k':
		digits, factor = s[:len(s)-1], 1000
	case s[len(s)-1] == 'M':
		digits, factor = s[:len(s)-1], 1_000_000
	}
	n, err := strconv.ParseUint(digits, 10, 40)
	if err != nil || n == 0 {
		return 0, fmt.Errorf("%q: must be a number such as 20000, 50k or 10M", s)
	}
	return n * factor, nil
}
