package main

import (
	"math"

	"github.com/spf13/cobra"

	"suodi/bench/report"
	"suodi/control/lib/buildinfo"
)

func (in invocation) merge() *cobra.Command {
	var out output
	cmd := &cobra.Command{
		Use:   "merge A.json B.json...",
		Short: "Add up the reports of generators that ran at the same time",
		Long: `Adds up reports that run or replay have saved: rates are summed, and percentiles are
over all visits. Give the generators the same --start, so that they run together.`,
		Example: "  suodi-bench merge one.json two.json --require 'p99<50ms'",
		Args:    arguments(1, math.MaxInt, "at least one report is required"),
		RunE: func(_ *cobra.Command, args []string) error {
			var parts []*report.Report
			for _, name := range args {
				part, err := readFile(name, report.Read)
				if err != nil {
					return err
				}
				parts = append(parts, part)
			}
			r := report.New("merge", in.args, buildinfo.Version())
			r.Machine = parts[0].Machine
			if err := r.Merge(parts); err != nil {
				return err
			}
			return out.write(in, r)
		},
	}
	out.flags(cmd.Flags())
	return cmd
}
