package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/bench/cluster"
)

func (in invocation) orders() *cobra.Command {
	config := cluster.Config{Links: 1000}
	var out output
	var rate, dir string
	cmd := &cobra.Command{
		Use: "orders", Args: noArguments,
		Short: "Measure how fast control nodes store orders",
		Long: `Starts three control nodes and an edge on this machine, and reports orders to them as
shops and browsers do, some of them twice. Then it reports all orders again in a file.
It fails if a node does not count each accepted order exactly once, or if an order is
refused without saying when to report it again. Clients and nodes share the processors.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			n, err := count(strings.TrimSuffix(rate, "/s"))
			if err != nil {
				return fmt.Errorf("%w: --rate: must be a number such as 10k, not %q", errUsage, rate)
			}
			if config.Creates < time.Second {
				return fmt.Errorf("%w: --duration: must be at least 1s, not %s", errUsage, config.Creates)
			}
			config.OrderRate = int(n)
			return in.nodes(cmd.Context(), cluster.Orders, config, dir, out)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&rate, "rate", "10k", "orders per second")
	flags.DurationVar(&config.Creates, "duration", time.Minute, "how long to report orders")
	nodeFlags(flags, &config, &dir)
	out.flags(flags)
	return cmd
}
