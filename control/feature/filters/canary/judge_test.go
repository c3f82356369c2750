package canary_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"suodi/control/feature/filters/canary"
)

var standard = canary.Thresholds{MaxFailures: 0.01, MaxChange: 0.1, MinVisits: 100}

func TestJudge(t *testing.T) {
	for _, test := range []struct {
		name            string
		inForce, canary canary.Tally
		want            string // substring of the reason; "": not halted
	}{
		{"nothing yet", canary.Tally{}, canary.Tally{}, ""},
		{"unchanged", canary.Tally{Passed: 1900}, canary.Tally{Passed: 100}, ""},
		{
			"denies everybody",
			canary.Tally{Passed: 1900},
			canary.Tally{Denied: 100},
			"denied 100% of 100 visits, the active version 0% of 1900",
		},
		{"denies everybody, too few visits", canary.Tally{Passed: 1900}, canary.Tally{Denied: 99}, ""},
		{"denies everybody, too few visits to compare with", canary.Tally{Passed: 99}, canary.Tally{Denied: 1000}, ""},
		{"no longer denies", canary.Tally{Denied: 1900}, canary.Tally{Passed: 100}, "denied 0%"},
		{"guides half", canary.Tally{Passed: 1900}, canary.Tally{Passed: 100, Guided: 100}, "guided 50%"},
		{"routes half", canary.Tally{Passed: 1900}, canary.Tally{Passed: 100, Routed: 100}, "routed 50%"},
		{"allows half", canary.Tally{Passed: 1900}, canary.Tally{Passed: 100, Allowed: 100}, "allowed 50%"},
		{
			"cannot decide",
			canary.Tally{Passed: 1900},
			canary.Tally{Passed: 200, Erred: 100},
			"could not evaluate a condition for 50%",
		},
		{"within the limit", canary.Tally{Passed: 100_000}, canary.Tally{Passed: 91_000, Denied: 9_000}, ""},
		{
			"surely over the limit",
			canary.Tally{Passed: 100_000},
			canary.Tally{Passed: 88_000, Denied: 12_000},
			"denied 12%",
		},
		{"over the limit by chance", canary.Tally{Passed: 1900}, canary.Tally{Passed: 88, Denied: 12}, ""},
		{"same share denied", canary.Tally{Passed: 500, Denied: 500}, canary.Tally{Passed: 60, Denied: 45}, ""},
		{
			"leads elsewhere",
			canary.Tally{Routed: 1900, Led: [32]uint64{3: 1900}},
			canary.Tally{Routed: 100, Led: [32]uint64{5: 100}},
			"led to a different destination for 100%",
		},
		{
			"leads to the same",
			canary.Tally{Routed: 1900, Led: [32]uint64{3: 1900}},
			canary.Tally{Routed: 100, Led: [32]uint64{3: 100}},
			"",
		},
		{
			"leads where an older edge does not tell",
			canary.Tally{Routed: 1900},
			canary.Tally{Routed: 100, Led: [32]uint64{5: 100}},
			"",
		},
		{"breaks on all", canary.Tally{Passed: 1900}, canary.Tally{Failed: 100}, "failed on 100%"},
		{
			"breaks on one in twenty",
			canary.Tally{Passed: 19_000},
			canary.Tally{Passed: 950, Failed: 50},
			"failed on 5%",
		},
		{"breaks on two of many", canary.Tally{Passed: 1900}, canary.Tally{Passed: 98, Failed: 2}, ""},
		{"breaks equally often", canary.Tally{Passed: 9000, Failed: 1000}, canary.Tally{Passed: 900, Failed: 100}, ""},
		{"breaks, no version in force", canary.Tally{}, canary.Tally{Failed: 100}, "no other version had visits"},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := standard.Judge(test.inForce, test.canary)
			if (got == "") != (test.want == "") || !strings.Contains(got, test.want) {
				t.Errorf("%q; want %q", got, test.want)
			}
		})
	}
	if why := (canary.Thresholds{}).Judge(canary.Tally{}, canary.Tally{}); why != "" {
		t.Errorf("without thresholds and visits: %s", why)
	}
}

// visit counts one random visit: denied and failed are the probabilities of these
// outcomes.
func visit(r *rand.Rand, t *canary.Tally, denied, failed float64) {
	switch x := r.Float64(); {
	case x < failed:
		t.Failed++
	case x < failed+denied:
		t.Denied++
	default:
		t.Passed++
	}
}

// A canary that decides like the version in force is never halted, however long it runs and however
// often it is judged.
func TestBudgetJudgeIsFair(t *testing.T) {
	tight := canary.Thresholds{MaxFailures: 0.001, MaxChange: 0.001, MinVisits: 30}
	for _, share := range []struct{ denied, failed float64 }{{0, 0}, {0.01, 0}, {0.3, 0.01}, {0.5, 0.2}, {0.97, 0.01}} {
		for seed := range uint64(15) {
			r := rand.New(rand.NewPCG(seed, 1))
			var inForce, canary canary.Tally
			for look := range 300 {
				for range 20 {
					visit(r, &inForce, share.denied, share.failed)
				}
				visit(r, &canary, share.denied, share.failed)
				if why := tight.Judge(inForce, canary); why != "" {
					t.Fatalf("%+v, seed %d, look %d: halted wrongly: %s", share, seed, look, why)
				}
			}
		}
	}
}

func TestBudgetJudgeHaltsSoon(t *testing.T) {
	for _, bad := range []struct {
		name           string
		denied, failed float64
		within         uint64 // visits
	}{
		{"denies everybody", 1, 0, 100},
		{"denies half more", 0.6, 0, 200},
		{"denies a quarter more", 0.35, 0, 1500},
		{"breaks on a tenth", 0.1, 0.1, 800},
	} {
		t.Run(bad.name, func(t *testing.T) {
			for seed := range uint64(40) {
				r := rand.New(rand.NewPCG(seed, 2))
				var inForce, canary canary.Tally
				for standard.Judge(inForce, canary) == "" {
					for range 19 {
						visit(r, &inForce, 0.1, 0)
					}
					visit(r, &canary, bad.denied, bad.failed)
					if canary.Visits() > bad.within {
						t.Fatalf("seed %d: not halted after %d visits: %+v beside %+v",
							seed, bad.within, canary, inForce)
					}
				}
			}
		})
	}
}

func BenchmarkJudge(b *testing.B) {
	inForce, canary := canary.Tally{Passed: 19_000, Denied: 1000}, canary.Tally{Passed: 950, Denied: 50}
	for b.Loop() {
		standard.Judge(inForce, canary)
	}
}
