package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/bench/load"
	"suodi/bench/micro"
	"suodi/bench/report"
	"suodi/control/lib/buildinfo"
)

// timing returns a command that runs a micro-benchmark.
func (in invocation) timing(use, short string, config *micro.Config, measure func(*cobra.Command) ([]report.Subject, error)) *cobra.Command {
	var out output
	cmd := &cobra.Command{
		Use: use, Short: short, Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			view := newLive(in.stderr)
			config.Begin = func(what string) { view.note(what) }
			subjects, err := measure(cmd)
			view.clear()
			if err != nil {
				return err
			}
			r := report.New(use, in.args, buildinfo.Version())
			r.Subjects = subjects
			return out.write(in, r)
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&config.Rounds, "rounds", 5, "`number` of rounds")
	flags.DurationVar(&config.Duration, "duration", time.Second, "duration of a round")
	out.flags(flags)
	return cmd
}

func (in invocation) table() *cobra.Command {
	var config micro.TableConfig
	var dir, links string
	cmd := in.timing("table", "Benchmark link lookups", &config.Config, func(cmd *cobra.Command) (subjects []report.Subject, err error) {
		if config.Links, err = count(links); err != nil {
			return nil, fmt.Errorf("%w: --links: %w", errUsage, err)
		}
		folder, err := os.MkdirTemp(dir, "suodi-bench-table-*")
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
		config.Dir = filepath.Join(folder, "table")
		return micro.Table(cmd.Context(), config)
	})
	cmd.Flags().StringVar(&links, "links", "1M", "`number` of links in the table, such as 10M")
	cmd.Flags().StringVar(&dir, "dir", "", "`FOLDER` for the table; default: a temporary one")
	return cmd
}

func (in invocation) classify() *cobra.Command {
	var config micro.Config
	var file string
	cmd := in.timing("classify", "Benchmark the classification of user agents", &config, func(cmd *cobra.Command) (_ []report.Subject, err error) {
		var agents *load.Agents
		if file != "" {
			if agents, err = readFile(file, load.ReadAgents); err != nil {
				return nil, err
			}
		}
		return micro.Classify(cmd.Context(), config, agents)
	})
	cmd.Flags().StringVar(&file, "agents", "", "user agents from `FILE`: weight, tab, agent; default: a built-in mix")
	return cmd
}

func (in invocation) filter() *cobra.Command {
	var config micro.Config
	var file string
	cmd := in.timing("filter", "Benchmark calls to a filter", &config, func(cmd *cobra.Command) ([]report.Subject, error) {
		if file == "" {
			return micro.Filter(cmd.Context(), config, "", nil)
		}
		module, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("module: %w", err)
		}
		return micro.Filter(cmd.Context(), config, strings.TrimSuffix(filepath.Base(file), ".wasm"), module)
	})
	cmd.Flags().StringVar(&file, "module", "", "a filter's .wasm `FILE`; default: the platform rule set")
	return cmd
}
