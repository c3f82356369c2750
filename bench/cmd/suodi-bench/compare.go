package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"suodi/bench/report"
)

// errWorse says that a figure is worse.
var errWorse = errors.New("the second report is worse")

func (in invocation) compare() *cobra.Command {
	var fail bool
	cmd := &cobra.Command{
		Use:   "compare A.json B.json",
		Short: "Check whether two reports differ by more than noise",
		Long: `Compares the figures that two reports (made with --save) have in common. A difference
is significant when a Mann–Whitney test of the rounds gives p < 0.05 and the bootstrap
confidence interval of the ratio does not include 1, and the whole runs differ in the same
direction by at least 1%.
Reports with fewer than four rounds are compared by their seconds. Either way, a p99 that
is three times that of the worst second before is worse: such is a stall.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) != 2 {
				return fmt.Errorf("%w: exactly two reports are required; see `%s --help`", errUsage, cmd.CommandPath())
			}
			return nil
		},
		RunE: func(_ *cobra.Command, args []string) error {
			a, err := readFile(args[0], report.Read)
			if err != nil {
				return err
			}
			b, err := readFile(args[1], report.Read)
			if err != nil {
				return err
			}
			differences, err := report.Compare(a, b)
			if err != nil {
				return err
			}
			if err := report.WriteComparison(in.stdout, a, b, differences); err != nil || !fail {
				return err
			}
			if err := errors.Join(a.Err(), b.Err()); err != nil {
				return fmt.Errorf("a report is invalid: %w", err)
			}
			return judge(differences)
		},
	}
	cmd.Flags().BoolVar(&fail, "fail", false, "exit with status 1 when a figure is worse, or the reports are invalid or too short")
	return cmd
}

// judge returns an error unless the second report is known to be no worse.
func judge(differences []report.Difference) error {
	var worse []error
	isJudged := false
	for _, d := range differences {
		if d.Verdict == report.Worse {
			worse = append(worse, fmt.Errorf("%w: %s, %s: %s", errWorse, d.Subject, d.Scenario, d.Figure))
		}
		isJudged = isJudged || d.Verdict == report.Noise || d.Verdict == report.Better
	}
	if !isJudged && len(worse) == 0 {
		return errors.New("the reports are too short to be compared; each needs four rounds or four seconds")
	}
	return errors.Join(worse...)
}
