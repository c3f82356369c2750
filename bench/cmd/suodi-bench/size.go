package main

import (
	"errors"
	"fmt"
	"math"
	"os"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"suodi/bench"
	"suodi/bench/peer"
	"suodi/bench/report"
	"suodi/control/lib/buildinfo"
)

func (in invocation) size() *cobra.Command {
	var visits, fresh float64
	var out output
	config := bench.PeersConfig{Rounds: 8}
	cmd := &cobra.Command{
		Use:   "size --visits RATE",
		Short: "Estimate how many edges like this machine you need for your visits",
		Long: `Measures an edge on this machine for a minute, and estimates how many edges like it you need
for --visits visits per second. Each visit opens a TLS connection, as most do; --new-tls is the
share of connections that do not resume a session, because the visitor is new or has been away
for a long time. Half of the capacity is kept in reserve, so that responses stay fast and one edge can fail.`,
		Example: "  suodi-bench size --visits 30000 --new-tls 0.7",
		Args:    noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !(visits > 0) || math.IsInf(visits, 0) || !(fresh >= 0 && fresh <= 1) {
				return fmt.Errorf("%w: --visits must be more than 0, and --new-tls must be from 0 to 1", errUsage)
			}
			self, err := os.Executable()
			if err != nil {
				return err
			}
			if config.Cores, err = pickCores(nil); err != nil {
				return err
			}
			config.Servers = peer.All(self)[:1]
			config.Scenarios = []bench.Scenario{{
				ID: "size", Name: fmt.Sprintf("a TLS 1.3 connection per visit, %.0f%% resumed", 100*(1-fresh)), TLS: true, Fresh: true, Resume: 1 - fresh,
			}}
			r := report.New("size", in.args, buildinfo.Version())
			if err := in.measure("", "size", func(dir string, view *live) error {
				config.Dir, config.Progress, config.Begin = dir, view.show, view.section
				return bench.Peers(cmd.Context(), config, r)
			}); err != nil {
				return err
			}
			rows := r.Rows()
			if len(rows) == 0 || rows[0].Capacity == 0 {
				return errors.Join(errors.New("the edge could not be measured"), r.Err())
			}
			if !out.json {
				if _, err := fmt.Fprintln(in.stdout, sizing(visits, rows[0].Capacity, runtime.NumCPU())+"\n"); err != nil {
					return err
				}
			}
			return out.write(in, r)
		},
	}
	flags := cmd.Flags()
	rateFlag(flags, &visits, "visits", 0, "visits per `second` at peak times")
	flags.Float64Var(&fresh, "new-tls", .5, "`SHARE` of visits with a new TLS session instead of a resumed one")
	flags.Uint64Var(&config.Links, "links", 1_000_000, "`number` of links on the edge")
	flags.DurationVar(&config.Duration, "duration", 5*time.Second, "duration of each of the eight rounds")
	flags.StringToStringVar(&config.Programs, "program", nil, "path of the edge, as suodi=PATH; default: next to this program or in PATH")
	out.flags(flags)
	return cmd
}

// sizing says how many edges are needed, given how many visits one core answers in a second.
func sizing(visits, capacity float64, cores int) string {
	edges := max(2, math.Ceil(2*visits/capacity/float64(cores)))
	return fmt.Sprintf("For %.0f visits per second, you need %.0f edges like this machine with its %d cores. One core serves %.0f visits per second; half of the capacity is kept in reserve.",
		visits, edges, cores, capacity)
}
