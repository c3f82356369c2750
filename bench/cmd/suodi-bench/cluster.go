package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"suodi/bench/cluster"
	"suodi/bench/report"
	"suodi/control/lib/buildinfo"
)

func (in invocation) cluster() *cobra.Command {
	var config cluster.Config
	var out output
	var links, dir string
	cmd := &cobra.Command{
		Use: "cluster", Args: noArguments,
		Short: "Measure a cluster of control nodes, including while its leader is killed",
		Long: `Starts three control nodes on this machine, each in its own process with its
log synced to disk and TLS between them, and measures

  - how fast single links are created through the API, by one client and by many
  - how fast events reach a webhook receiver 50 ms away
  - how long it takes for changes to be accepted again after the leader is killed, --kills times
  - with --links in the cluster: how long changes wait for a snapshot, and how long a
    restarted node and a new one take to catch up
  - how long an edge takes to serve all links, whether visits fail while new processes
    take it over, how a full backup affects visits and changes, and whether the edge
    keeps serving when all control nodes are killed
  - with --etcd, how long three etcd nodes take to import the same links

At the end it checks every acknowledged link. The exit status is 1 if a link was lost or
a visit failed. Clients and nodes share the processors.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			config.Links = -1
			if links != "0" {
				n, err := count(links)
				if err != nil {
					return fmt.Errorf("%w: --links: %w", errUsage, err)
				}
				config.Links = int(n)
			}
			if config.Kills == 0 {
				config.Kills = -1
			}
			if config.Events == 0 {
				config.Events = -1
			}
			return in.nodes(cmd.Context(), cluster.Run, config, dir, out)
		},
	}
	flags := cmd.Flags()
	flags.DurationVar(&config.Creates, "creates", 10*time.Second, "how long to create single links with each number of clients; negative: skip this")
	flags.IntSliceVar(&config.Clients, "clients", []int{1, 64}, "`numbers` of clients that create links at the same time")
	flags.IntVar(&config.Kills, "kills", 5, "`number` of times to kill the leader")
	flags.IntVar(&config.Events, "events", 10_000, "`number` of events to deliver to a webhook; 0: skip this")
	flags.StringVar(&links, "links", "100k", "`number` of links in the cluster when a node is restarted and another joins, such as 1M; 0: skip this")
	flags.DurationVar(&config.Gap, "gap", 90*time.Second, "longest wait for the leader to take a snapshot; negative: do not wait")
	flags.BoolVar(&config.Etcd, "etcd", false, "import the same links into three etcd nodes, if etcd is installed")
	flags.IntVar(&config.TakeOvers, "take-overs", 10, "`number` of times to replace the edge with a new process while it is visited; negative: skip this")
	rateFlag(flags, &config.TakeOverRate, "visits", 1000, "`visits` per second to the edge during that time")
	flags.DurationVar(&config.Alone, "alone", 10*time.Second, "duration of visits to the edge around a backup, and while all control nodes are down; if negative, no edge is started")
	nodeFlags(flags, &config, &dir)
	out.flags(flags)
	return cmd
}

// nodeFlags adds the flags that all commands with control nodes have.
func nodeFlags(flags *pflag.FlagSet, config *cluster.Config, dir *string) {
	flags.StringVar(&config.Program, "program", "", "`FILE` to run as suodi; default: the one next to this program or in PATH")
	flags.StringVar(&config.Profile, "profile", "", "`FOLDER` for CPU profiles of the nodes while they import links or store orders, for go tool pprof; default: none")
	flags.StringVar(dir, "dir", "", "`FOLDER` for the nodes' files; default: a temporary one")
}

// nodes runs a measurement of control nodes, with their files below dir, and writes the report.
func (in invocation) nodes(ctx context.Context, measure func(context.Context, cluster.Config, *report.Report) error, config cluster.Config, dir string, out output) error {
	r := report.New("cluster", in.args, buildinfo.Version())
	if err := in.measure(dir, "cluster", func(dir string, view *live) error {
		config.Dir, config.Begin = dir, view.note
		return measure(ctx, config, r)
	}); err != nil {
		return err
	}
	return out.write(in, r)
}
