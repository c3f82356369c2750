package load_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"suodi/bench/load"
)

func TestRatesAreRead(t *testing.T) {
	for text, want := range map[string]float64{"20000": 2e4, "20k": 2e4, "20000/s": 2e4, "1.5M/s": 1.5e6, "0": 0} {
		if got, err := load.ParseRate(text); err != nil || got != want {
			t.Errorf("%s is read as %v (%v)", text, got, err)
		}
	}
	for _, text := range []string{"", "k", "-1", "NaN", "Inf", "20/m", "1e308M"} {
		if _, err := load.ParseRate(text); err == nil {
			t.Errorf("%q is taken for a rate", text)
		}
	}
}

// checkStages checks that the visits of stages come in order, and that as many come as their rates say.
func checkStages(t *testing.T, stages load.Stages, first float64) {
	t.Helper()
	total, last := stages.Visits(first), 0.0
	for i := range 100 {
		at := stages.At(first, total*float64(i)/100)
		if total > 0 && !(at >= last && at <= stages.Duration().Seconds()*1.000001) {
			t.Fatalf("%v: %d%% of the visits have begun after %v s, and fewer after %v", stages, i, at, last)
		}
		last = at
	}
	if at := stages.At(first, total*1.001+1); !math.IsInf(at, 1) {
		t.Errorf("%v: a visit after the last begins at %v s", stages, at)
	}
}

func TestStagesRampAndJump(t *testing.T) {
	stages, err := load.ParseStages("10s:100,0s:1k,2s:1k")
	if err != nil {
		t.Fatal(err)
	}
	for visits, want := range map[float64]float64{0: 0, 125: 5, 500: 10, 1500: 11} {
		if got := stages.At(0, visits); math.Abs(got-want) > 1e-9 {
			t.Errorf("%v visits have begun after %v s, want %v", visits, got, want)
		}
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		stages = nil
		for range 1 + random.IntN(5) {
			duration := time.Duration(random.IntN(3)) * time.Second
			stages = append(stages, load.Stage{Duration: duration, Rate: float64(100 * random.IntN(3))})
		}
		checkStages(t, stages, float64(random.IntN(2)))
	}
}

func FuzzStages(f *testing.F) {
	f.Add("30s:2k,0s:20k,10s:20k,20s:0")
	f.Fuzz(func(t *testing.T, text string) {
		if stages, err := load.ParseStages(text); err == nil && len(stages) < 100 && stages.Visits(1) > 1 {
			checkStages(t, stages, 1)
		}
	})
}

func TestReplayKeepsThePace(t *testing.T) {
	var log strings.Builder
	for _, line := range []string{"10 GET", "00 GET", "00 GET", "05 POST"} {
		second, method, _ := strings.Cut(line, " ")
		fmt.Fprintf(
			&log,
			`192.0.2.1 - - [24/Dec/2026:18:00:%s +0000] "%s /a HTTP/1.1" 302 0 "-" "-"`+"\n",
			second,
			method,
		)
	}
	replay, err := load.ReadReplay(t.Context(), strings.NewReader(log.String()), 2)
	if err != nil || replay.Len() != 3 || replay.Skipped != 1 || replay.Duration().Round(time.Second) != 5*time.Second {
		t.Errorf("got %+v (%v), want three requests in 5 s", replay, err)
	}
}
