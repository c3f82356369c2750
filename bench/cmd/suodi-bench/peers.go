package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"suodi/bench"
	"suodi/bench/load"
	"suodi/bench/peer"
	"suodi/bench/report"
	"suodi/control/lib/buildinfo"
)

func (in invocation) peers() *cobra.Command {
	var config bench.PeersConfig
	var out output
	var only, scenarios []string
	var cores []int
	var popularity, another string
	cmd := &cobra.Command{
		Use:   "peers",
		Short: "Compare Suodi's edge with nginx, HAProxy, Caddy, workerd and bare fasthttp on this machine",
		Long: `Starts Suodi's edge and the other installed servers, all with the same links, and
puts the same load on each in turn, in several rounds of each scenario:

  tls-half  a new TLS 1.3 connection per visit, half of them resumed
  tls-full  a new TLS 1.3 connection per visit, none resumed
  fresh     a new plain connection per visit
  kept      64 plain keep-alive connections
  kept-512  512 plain keep-alive connections
  pass-2k   a page of 2 KB that is passed from an origin: only suodi and nginx
  pass-5m   the same with a file of 5 MB

With --rate, the loops are open, so that latencies can be compared: visits begin at
that rate, whether or not earlier ones have finished.

The server runs on one core and the load generator on another. The report shows medians,
spreads and ratios, and explains how to install servers that are missing.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			self, err := os.Executable()
			if err != nil {
				return err
			}
			if config.Servers, err = pickServers(peer.All(self), only); err != nil {
				return err
			}
			if another != "" {
				if another, err = filepath.Abs(another); err != nil {
					return err
				}
				config.Servers = append(config.Servers, peer.Another(another))
			}
			if config.Scenarios, err = bench.PickScenarios(scenarios); err != nil {
				return fmt.Errorf("%w: %w", errUsage, err)
			}
			if config.Popularity, err = load.ParsePopularity(popularity); err != nil {
				return fmt.Errorf("%w: %w", errUsage, err)
			}
			if config.Cores, err = pickCores(cores); err != nil {
				return err
			}
			r := report.New("peers", in.args, buildinfo.Version())
			if err := in.measure("", "peers", func(dir string, view *live) error {
				config.Dir, config.Progress, config.Begin = dir, view.show, view.section
				return bench.Peers(cmd.Context(), config, r)
			}); err != nil {
				return err
			}
			return out.write(in, r)
		},
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&only, "only", nil, "servers to compare, such as suodi,nginx; default: all")
	flags.StringSliceVar(&scenarios, "scenarios", []string{"tls-half", "tls-full", "fresh", "kept"}, "scenarios to measure")
	flags.StringToStringVar(&config.Programs, "program", nil, "paths of programs, such as workerd=./workerd; default: next to this one or in PATH")
	flags.StringVar(&another, "another", "", "`FILE` of another suodi-edge, to compare two versions of it")
	flags.Uint64Var(&config.Links, "links", 1_000_000, "`number` of links on each server")
	flags.StringVar(&popularity, "popularity", "uniform", "distribution of visits over links: uniform, zipf or zipf:EXPONENT")
	flags.IntVar(&config.Rounds, "rounds", 5, "`number` of rounds for each server and scenario")
	classicFlag(flags, &config.IsClassic)
	rateFlag(flags, &config.Rate, "rate", 0, "visits per second of an open loop; 0: a closed loop")
	flags.DurationVar(&config.Duration, "duration", 0, "duration of a round (default 5s)")
	flags.DurationVar(&config.Warmup, "warmup", 0, "warm-up before each round (default 1s)")
	flags.IntSliceVar(&cores, "cores", nil, "cores for the server and the generator, such as 0,1; default: the first two; -1,-1: not pinned")
	out.flags(flags)
	return cmd
}

// pickServers returns the servers with the given names; all if there are none.
func pickServers(all []peer.Server, names []string) ([]peer.Server, error) {
	if len(names) == 0 {
		return all, nil
	}
	known := map[string]bool{}
	for _, s := range all {
		known[s.Name] = true
	}
	for _, name := range names {
		if !known[name] {
			return nil, fmt.Errorf("%w: unknown server %q; choose from %s", errUsage, name, strings.Join(slices.Sorted(maps.Keys(known)), ", "))
		}
	}
	return slices.DeleteFunc(all, func(s peer.Server) bool { return !slices.Contains(names, s.Name) }), nil
}

// pickCores returns the server's core and the generator's; nil when they are not pinned or
// the machine has only one.
func pickCores(given []int) (*[2]int, error) {
	switch {
	case len(given) == 2 && given[0] < 0 && given[1] < 0:
		return nil, nil
	case len(given) == 2 && given[0] >= 0 && given[1] >= 0 && given[0] != given[1]:
		return &[2]int{given[0], given[1]}, nil
	case len(given) > 0:
		return nil, fmt.Errorf("%w: --cores: must be two different cores, such as 0,1", errUsage)
	}
	if !peer.CanPin {
		return nil, nil
	}
	cores, err := peer.Cores()
	if err != nil || len(cores) < 2 {
		return nil, err
	}
	return &[2]int{cores[0], cores[1]}, nil
}

// bare serves the bare fasthttp handler, which peers starts.
func (in invocation) bare() *cobra.Command {
	return &cobra.Command{
		Use: peer.BareCommand + " ADDRESS [TLS-ADDRESS CHAIN KEY]", Hidden: true,
		Short: "Respond to every visit with the same redirect",
		Args:  cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := peer.ServeBare(cmd.Context(), args); err != nil {
				return fmt.Errorf("%s: %w", peer.BareCommand, err)
			}
			return nil
		},
	}
}
