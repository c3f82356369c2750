package report

import (
	"fmt"
	"slices"
	"strings"
)

// latency returns the distribution of all visits of all rounds, so that no round hides a stall. If a round lacks its
// distribution, each figure is the worst round's.
func (s Subject) latency() Latency {
	return pool(columnOf(s.Rounds, func(r Round) Latency { return r.Latency }))
}

func pool(latencies []Latency) (worst Latency) {
	if len(latencies) == 1 {
		return latencies[0]
	}
	all, isWhole := NewHistogram(), true
	for _, l := range latencies {
		worst = Latency{
			Mean: max(worst.Mean, l.Mean), P50: max(worst.P50, l.P50), P90: max(worst.P90, l.P90),
			P99: max(worst.P99, l.P99), P999: max(worst.P999, l.P999), P9999: max(worst.P9999, l.P9999),
			Max: max(worst.Max, l.Max),
		}
		if l == (Latency{}) {
			continue
		}
		h, err := l.Histogram()
		isWhole = isWhole && err == nil
		if isWhole {
			all.Add(h)
		}
	}
	if !isWhole {
		return worst
	}
	return all.Latency()
}

func (s Subject) counts() (visits, failed uint64) {
	for _, round := range s.Rounds {
		visits += round.Visits
		failed += round.Failed
	}
	return visits, failed
}

// rate returns the visits per second over all rounds.
func (s Subject) rate() float64 {
	visits, seconds := 0.0, 0.0
	for _, round := range s.Rounds {
		visits += round.Rate * round.Seconds
		seconds += round.Seconds
	}
	if seconds == 0 {
		return 0
	}
	return visits / seconds
}

// duration formats microseconds in the unit that is easiest to read.
func duration(micros float64) string {
	switch {
	case micros >= 1e6:
		return number(micros/1e6) + " s"
	case micros >= 1e3:
		return number(micros/1e3) + " ms"
	}
	return number(micros) + " µs"
}

// Answer returns what the report has found, in a sentence for each subject or comparison.
func (r *Report) Answer() (sentences []string) {
	switch {
	case r.Sweep != nil:
		return []string{r.Sweep.answer()}
	case r.Cluster != nil:
		return nil // Its own lines are sentences.
	case r.Kind == "peers":
		for _, rows := range r.scenarios() {
			sentences = append(sentences, comparisonOf(rows))
		}
		return sentences
	}
	for _, s := range r.Subjects {
		sentences = append(sentences, s.answer())
	}
	return sentences
}

func (s *Sweep) answer() string {
	if s.Rate == 0 {
		return fmt.Sprintf("No rate was found at which p99 stays under %s.", duration(s.Limit))
	}
	const found = "%s visits per second is the highest rate at which p99 stays under %s"
	sentence := fmt.Sprintf(found, number(s.Rate), duration(s.Limit))
	if !slices.ContainsFunc(s.Steps, func(step Step) bool { return !step.OK }) {
		return sentence + ", of those that were tried."
	}
	return sentence + "."
}

func (s Subject) answer() string {
	visits, failed := s.counts()
	if visits == 0 {
		return s.Name + ": nothing was answered as expected."
	}
	failures := "none failed"
	if failed > 0 {
		failures = fmt.Sprintf("%s of %s failed", group(fmt.Sprint(failed)), group(fmt.Sprint(visits+failed)))
	}
	latency := s.latency()
	return fmt.Sprintf("%s: %s per second, half within %s and 99%% within %s; %s.",
		s.Name, number(s.rate()), duration(latency.P50), duration(latency.P99), failures)
}

// comparisonOf compares the first server with the others by processor time, since the generator may be the limit.
func comparisonOf(rows []Row) string {
	first := rows[0]
	sentence := fmt.Sprintf("%s: one core of %s serves %s visits per second",
		first.Scenario, first.Name, orDash(first.Capacity))
	var ratios []string
	for _, row := range rows[1:] {
		ratios = append(ratios, fmt.Sprintf("%s times %s's", ratio(row.CapacityRatio), row.Name))
	}
	if len(ratios) == 0 {
		return sentence + "."
	}
	return sentence + ", " + strings.Join(ratios, ", ") + "."
}
