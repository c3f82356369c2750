package report_test

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"suodi/bench/report"
)

// twentySeconds returns a report of 1,000 visits a second in some rounds. They take 1 ms, unless the server is frozen
// for one of the seconds.
func twentySeconds(rounds int, isFrozen bool) *report.Report {
	var made []report.Round
	length := 20 / rounds
	for n := range rounds {
		round := report.Round{Seconds: float64(length), Visits: uint64(1000 * length), Rate: 1000}
		all := report.NewHistogram()
		for second := range length {
			one := report.NewHistogram()
			for visit := range int64(1000) {
				latency := int64(time.Millisecond)
				if isFrozen && n*length+second == 7 {
					latency *= 1000 - visit
				}
				one.Record(latency)
			}
			all.Add(one)
			round.Series = append(round.Series, report.Interval{
				At: float64(second), Seconds: 1, Visits: 1000, P50: one.Quantile(.5), P99: one.Quantile(.99),
			})
		}
		round.Latency = all.Latency()
		made = append(made, round)
	}
	r := of(made)
	r.Kind = "run"
	return r
}

func require(t *testing.T, r *report.Report, text string) error {
	t.Helper()
	requirement, err := report.ParseRequirement(
		text,
		func(s string) (float64, error) { return strconv.ParseFloat(s, 64) },
	)
	check(t, err)
	return r.Require([]report.Requirement{requirement})
}

func TestNoRoundHidesAStall(t *testing.T) {
	isWorse := func(d report.Difference) bool { return d.Verdict == report.Worse }
	for _, rounds := range []int{1, 5} {
		calm, frozen := twentySeconds(rounds, false), twentySeconds(rounds, true)
		if require(t, calm, "p99<50ms") != nil || require(t, frozen, "p99<50ms") == nil {
			t.Errorf("%d rounds: %v and %v", rounds, calm.Checks, frozen.Checks)
		}
		differences, err := report.Compare(calm, frozen)
		if err != nil || !slices.ContainsFunc(differences, isWorse) {
			t.Errorf("%d rounds: a stall is not worse: %+v (%v)", rounds, differences, err)
		}
		differences, err = report.Compare(calm, calm)
		if err != nil || differences[0].Verdict != report.Noise || slices.ContainsFunc(differences, isWorse) {
			t.Errorf("%d rounds: a report differs from itself: %+v (%v)", rounds, differences, err)
		}
	}
}

func TestSecondWithoutVisitsIsWorse(t *testing.T) {
	frozen := twentySeconds(1, false)
	frozen.Subjects[0].Rounds[0].Series[7] = report.Interval{At: 7, Seconds: 1}
	differences, err := report.Compare(twentySeconds(1, false), frozen)
	if err != nil || differences[0].Verdict != report.Worse {
		t.Errorf("got %+v (%v)", differences, err)
	}
}

func TestMergedReportHasAllVisits(t *testing.T) {
	merged := report.New("merge", nil, "v")
	check(t, merged.Merge([]*report.Report{twentySeconds(2, false), twentySeconds(2, true)}))
	for text, holds := range map[string]bool{
		"rate=2000": true, "rate>2000": false, "failed=0": true, "failed<0.1%": true,
		"p90 <= 2ms": true, "p99<500ms": false, "p99<700ms": true, "max<1s": false,
	} {
		if err := require(t, merged, text); (err == nil) != holds {
			t.Errorf("%s: %v", text, merged.Checks[len(merged.Checks)-1])
		}
	}
	if merged.Merge([]*report.Report{twentySeconds(1, false), twentySeconds(2, false)}) == nil {
		t.Error("reports with different rounds are merged")
	}
}
