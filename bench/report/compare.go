package report

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
)

// enoughRounds is how many rounds each report needs: with three, even the clearest outcome
// has a probability of one in ten by chance.
const enoughRounds = 4

// chance is the significance level.
const chance = .05

// leastDifference is the smallest that counts, as a share.
const leastDifference = .01

// Difference compares one figure of a subject in two reports.
type Difference struct {
	Subject, Scenario string
	Figure            string  // such as p99
	A, B              float64 // as the reports show them
	Low, High         float64 // bounds of the ratio B ÷ A, 95 % of bootstrap samples
	Chance            float64 // p-value (Mann–Whitney)
	Rounds            [2]int  // or seconds, if there are too few
	IsStall           bool    // a part of B is far worse than any of A
	Verdict           Verdict
}

// Verdict classifies a difference.
type Verdict string

// The verdicts, of B against A.
const (
	Better   Verdict = "better"
	Worse    Verdict = "worse"
	Noise    Verdict = "noise" // no larger than expected by chance
	TooFew   Verdict = "too few rounds"
	Nonsense Verdict = "nothing to tell" // one report lacks the figure
)

// Ratio returns B ÷ A.
func (d Difference) Ratio() float64 { return d.B / d.A }

// figure is a compared one.
type figure struct {
	name string
	of   func(Round) float64
	// ofSecond returns it for a second of a round; nil: seconds do not have it.
	ofSecond func(Interval) float64
	lower    bool // less is better
	isTail   bool // a stall shows in it
}

var figures = []figure{
	{name: "visits/s", of: rateOf, ofSecond: func(i Interval) float64 { return float64(i.Visits) / i.Seconds }},
	{name: "visits per CPU s", of: capacityOf},
	{
		name: "p50 µs", lower: true,
		of: func(r Round) float64 { return r.Latency.P50 }, ofSecond: func(i Interval) float64 { return i.P50 },
	},
	{
		name: "p99 µs", lower: true, isTail: true,
		of: func(r Round) float64 { return r.Latency.P99 }, ofSecond: func(i Interval) float64 { return i.P99 },
	},
	{name: "p99.9 µs", lower: true, of: func(r Round) float64 { return r.Latency.P999 }},
}

// samples returns a subject's values of a figure, by round or else by second.
func (f figure) samples(s Subject, isBySecond bool) []float64 {
	values := columnOf(s.Rounds, f.of)
	if isBySecond {
		values = columnOf(s.seconds(), f.ofSecond)
	}
	if isBySecond && !f.lower { // A second without visits counts.
		return values
	}
	return slices.DeleteFunc(values, func(v float64) bool { return !(v > 0) })
}

// whole returns a subject's figure as its report shows it.
func (f figure) whole(s Subject) float64 {
	if f.lower {
		return f.of(Round{Latency: s.latency()})
	}
	return Median(f.samples(s, false))
}

// seconds returns the whole seconds of a subject's rounds. Their latencies are those of their worst intervals.
func (s Subject) seconds() (seconds []Interval) {
	const nearlyOne = .999
	for _, round := range s.Rounds {
		var second Interval
		for _, interval := range round.Series {
			second.add(interval)
			second.Seconds += interval.Seconds
			if second.Seconds >= nearlyOne {
				seconds, second = append(seconds, second), Interval{}
			}
		}
	}
	return seconds
}

// Compare compares b with a, and tests whether differences are significant. It compares only
// subjects that both reports have, by name and scenario.
func Compare(a, b *Report) ([]Difference, error) {
	var differences []Difference
	for _, sa := range a.Subjects {
		for _, sb := range b.Subjects {
			if sa.Name == sb.Name && sa.Scenario == sb.Scenario {
				differences = append(differences, compareSubjects(sa, sb)...)
			}
		}
	}
	if len(differences) == 0 {
		return nil, errors.New("the reports have nothing in common: no subject has the same name and scenario in both")
	}
	return differences, nil
}

func compareSubjects(a, b Subject) (differences []Difference) {
	for _, f := range figures {
		if len(f.samples(a, false))+len(f.samples(b, false)) > 0 {
			differences = append(differences, f.compare(a, b))
		}
	}
	return differences
}

// stall is how many times the worst second of one report the p99 of another must be to be worse beyond doubt. One bad
// second or round among good ones has no rank that a test would notice.
const stall = 3

func (f figure) compare(a, b Subject) Difference {
	hasSeconds := f.ofSecond != nil && len(a.seconds()) > 0 && len(b.seconds()) > 0
	isBySecond := hasSeconds && min(len(a.Rounds), len(b.Rounds)) < enoughRounds
	va, vb := f.samples(a, isBySecond), f.samples(b, isBySecond)
	d := Difference{
		Subject: a.Name, Scenario: a.Scenario, Figure: f.name, A: f.whole(a), B: f.whole(b),
		Rounds: [2]int{len(va), len(vb)}, Verdict: Nonsense, Chance: 1,
	}
	if len(va) == 0 || len(vb) == 0 {
		return d
	}
	d.Low, d.High = ratioInterval(va, vb)
	d.Chance = mannWhitney(va, vb)
	d.Verdict = verdict(d, f.lower)
	hasLongTail := f.isTail && d.B > stall*slices.Max(append(f.samples(a, hasSeconds), d.A))
	// A closed loop makes no visits while the server is frozen, so few are slow.
	hasGap := hasSeconds && !f.lower && slices.Contains(f.samples(b, true), 0) &&
		!slices.Contains(f.samples(a, true), 0)
	if (hasLongTail || hasGap) && d.Verdict != Worse {
		d.Verdict, d.IsStall = Worse, true
	}
	return d
}

func verdict(d Difference, lower bool) Verdict {
	switch {
	case min(d.Rounds[0], d.Rounds[1]) < enoughRounds:
		return TooFew
	case d.Chance >= chance || d.Low <= 1 && d.High >= 1:
		return Noise
	// Ranks may tell of a difference that the figures of the whole runs do not have.
	case (d.Low > 1) != (d.Ratio() > 1) || abs(d.Ratio()-1) < leastDifference:
		return Noise
	case (d.Low > 1) == lower:
		return Worse
	}
	return Better
}

// WriteComparison writes the result of Compare as text.
func WriteComparison(to io.Writer, a, b *Report, differences []Difference) error {
	var doubts []string
	if !a.Machine.Same(b.Machine) {
		doubts = append(doubts, "The reports are from different machines or Go versions.")
	}
	if !slices.Equal(withoutOutputs(a.Command), withoutOutputs(b.Command)) {
		doubts = append(doubts, fmt.Sprintf("The commands differ:\n  A: %s\n  B: %s", strings.Join(a.Command, " "), strings.Join(b.Command, " ")))
	}
	for _, side := range []struct {
		name       string
		has, lacks *Report
	}{{"A", a, b}, {"B", b, a}} {
		if err := side.has.Err(); err != nil {
			doubts = append(doubts, fmt.Sprintf("%s is invalid: %v", side.name, err))
		}
		for _, s := range side.has.Subjects {
			if !side.lacks.has(s) {
				doubts = append(doubts, fmt.Sprintf("Only %s contains %s · %s, so it was not compared.", side.name, s.Name, s.Scenario))
			}
		}
	}
	w := tabwriter.NewWriter(to, 0, 0, 2, ' ', 0)
	subject := ""
	for _, d := range differences {
		if name := d.Subject + " · " + d.Scenario; name != subject {
			subject = name
			_, _ = fmt.Fprintf(w, "\n%s\nFIGURE\tA\tB\tB ÷ A\tVERDICT\n", name) // Flush returns errors
		}
		_, _ = fmt.Fprintf(w, "%s\t%s\t%s\t%.3f\t%s\n", d.Figure, number(d.A), number(d.B), d.Ratio(), d.words())
	}
	err := w.Flush()
	for _, doubt := range doubts {
		_, e := fmt.Fprintf(to, "\nWarning: %s\n", doubt)
		err = errors.Join(err, e)
	}
	return err
}

// withoutOutputs returns a command without the flags that change nothing of what is measured.
func withoutOutputs(command []string) (rest []string) {
	for i := 0; i < len(command); i++ {
		name, _, hasValue := strings.Cut(command[i], "=")
		switch {
		case name == "--json":
		case !slices.Contains([]string{"--save", "--report", "--require", "--start"}, name):
			rest = append(rest, command[i])
		case !hasValue:
			i++
		}
	}
	return rest
}

// has reports whether the report has a subject to compare with s.
func (r *Report) has(s Subject) bool {
	return slices.ContainsFunc(r.Subjects, func(o Subject) bool { return o.Name == s.Name && o.Scenario == s.Scenario })
}

// words describes the verdict.
func (d Difference) words() string {
	bounds := fmt.Sprintf("typical rounds or seconds: ratio %.3f to %.3f, p = %.2g", d.Low, d.High, d.Chance)
	if d.IsStall {
		return "worse: far beyond the worst second or round of A, as after a stall"
	}
	switch d.Verdict {
	case Better, Worse:
		return fmt.Sprintf("%s by %.1f%%, more than the noise (%s)", d.Verdict, 100*abs(d.Ratio()-1), bounds)
	case Noise:
		return fmt.Sprintf("no difference larger than the noise (%s)", bounds)
	case TooFew:
		return fmt.Sprintf("unknown: the reports have %d and %d values of it; each needs %d (--rounds)",
			d.Rounds[0], d.Rounds[1], enoughRounds)
	}
	return "unknown: only one report has this figure"
}

func abs(x float64) float64 { return max(x, -x) }
