package report

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// together is how far apart generators may have begun a round for their rates to add up.
const together = time.Second

// Merge adds the visits of generators that ran at the same time to a report, as one subject.
func (r *Report) Merge(parts []*Report) error {
	var subjects []Subject
	for _, part := range parts {
		if part.Kind != "run" && part.Kind != "replay" {
			return fmt.Errorf("only reports of run and replay can be merged, and one is of %s", part.Kind)
		}
		subjects = append(subjects, part.Subjects...)
		for _, warning := range part.Warnings {
			r.Warn(warning)
		}
	}
	if len(subjects) == 0 {
		return errors.New("the reports have nothing to merge")
	}
	var names, scenarios []string
	for _, s := range subjects {
		if len(s.Rounds) != len(subjects[0].Rounds) {
			return fmt.Errorf("one report has %d rounds and another %d", len(subjects[0].Rounds), len(s.Rounds))
		}
		names, scenarios = append(names, s.Name), append(scenarios, s.Scenario)
	}
	merged := Subject{
		Name:     strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), " + "),
		Scenario: fmt.Sprintf("%d loads together: %s", len(subjects), strings.Join(slices.Compact(scenarios), "; ")),
	}
	for n := range subjects[0].Rounds {
		rounds := columnOf(subjects, func(s Subject) Round { return s.Rounds[n] })
		starts := columnOf(rounds, func(round Round) time.Time { return round.Started })
		apart := slices.MaxFunc(starts, time.Time.Compare).Sub(slices.MinFunc(starts, time.Time.Compare))
		if apart > together {
			r.Warn(fmt.Sprintf("the loads began up to %v apart, so the server never had the sum of their rates all "+
				"the time; give them the same --start, and set their clocks", apart.Round(time.Second)))
		}
		merged.Rounds = append(merged.Rounds, mergeRounds(rounds))
	}
	r.Subjects = append(r.Subjects, merged)
	return nil
}

func mergeRounds(rounds []Round) Round {
	sum := Round{Started: rounds[0].Started, Latency: Subject{Rounds: rounds}.latency(), Generator: &Generator{}}
	for _, round := range rounds {
		sum.Seconds = max(sum.Seconds, round.Seconds)
		sum.Target += round.Target
		sum.Visits += round.Visits
		sum.Failed += round.Failed
		sum.Rate += round.Rate
		sum.Errors = append(sum.Errors, round.Errors...)
		sum.Series = mergeSeries(sum.Series, round.Series)
		if round.Stopped != "" {
			sum.Stopped = round.Stopped
		}
		if round.Generator != nil {
			sum.Generator.Busy = max(sum.Generator.Busy, round.Generator.Busy)
		}
	}
	return sum
}

// mergeSeries adds the visits of each interval. Its latencies are the worst of the generators'.
func mergeSeries(sum, added []Interval) []Interval {
	for _, interval := range added {
		at := slices.IndexFunc(sum, func(other Interval) bool { return other.At == interval.At })
		if at < 0 {
			sum = append(sum, interval)
			continue
		}
		sum[at].add(interval)
	}
	return sum
}

func (i *Interval) add(other Interval) {
	i.Visits += other.Visits
	i.Failed += other.Failed
	i.P50, i.P99, i.Max = max(i.P50, other.P50), max(i.P99, other.P99), max(i.Max, other.Max)
}
