package canary_test

import (
	"strings"
	"testing"

	"suodi/control/feature/filters/canary"
)

func passed(n uint64) canary.Tally { return canary.Tally{Passed: n} }

func denied(n uint64) canary.Tally { return canary.Tally{Denied: n} }

func reading(edge string, boot uint64, inForce, tried canary.Tally) canary.Reading {
	return canary.Reading{Edge: edge, Boot: boot, Tallies: map[uint32]canary.Tally{1: inForce, 2: tried}}
}

func TestWindow(t *testing.T) {
	onlyInForce := func(edge string, n uint64) canary.Reading {
		return canary.Reading{Edge: edge, Boot: 1, Tallies: map[uint32]canary.Tally{1: passed(n)}}
	}
	for _, test := range []struct {
		name            string
		edges           []string
		readings        []canary.Reading
		inForce, canary canary.Tally
	}{
		{"visits before the window do not count", nil, []canary.Reading{
			reading("a", 1, passed(1000), denied(50)),
		}, canary.Tally{}, canary.Tally{}},
		{"later visits count", nil, []canary.Reading{
			reading("a", 1, passed(1000), denied(50)), reading("a", 1, passed(1100), denied(51)),
			reading("a", 1, passed(1300), denied(57)),
		}, passed(300), denied(7)},
		{"a canary that appears counts from 0", nil, []canary.Reading{
			onlyInForce("a", 1000), reading("a", 1, passed(1100), denied(5)),
		}, passed(100), denied(5)},
		{"edges add up", nil, []canary.Reading{
			reading("a", 1, passed(0), denied(0)), reading("b", 7, passed(5), denied(5)),
			reading("a", 1, passed(10), denied(1)), reading("b", 7, passed(25), denied(7)),
		}, passed(30), denied(3)},
		{"an edge that is not running it yet does not count", nil, []canary.Reading{
			reading("a", 1, passed(0), denied(0)), onlyInForce("b", 0),
			reading("a", 1, passed(10), denied(1)), onlyInForce("b", 1000),
		}, passed(10), denied(1)},
		{"an edge that has not reported yet is ignored", nil, []canary.Reading{
			{Edge: "a", Boot: 1},
			reading("a", 1, passed(1000), denied(50)),
			{Edge: "a", Boot: 1},
			reading("a", 1, passed(1001), denied(52)),
		}, passed(1), denied(2)},
		{"after a restart, counting continues from the first reading", nil, []canary.Reading{
			reading("a", 1, passed(1000), denied(100)), reading("a", 1, passed(1010), denied(101)),
			reading("a", 2, passed(15), denied(1)), reading("a", 2, passed(20), denied(3)),
		}, passed(15), denied(3)},
		{"while an edge reloads, both processes report", nil, []canary.Reading{
			reading("a", 2, passed(0), denied(0)), reading("a", 1, passed(1000), denied(100)),
			reading("a", 2, passed(10), denied(1)), reading("a", 1, passed(1005), denied(101)),
			reading("a", 2, passed(30), denied(3)), reading("a", 1, passed(1006), denied(101)),
		}, passed(36), denied(4)},
		{"a decreased counter counts as 0", nil, []canary.Reading{
			reading("a", 1, passed(1000), denied(100)), reading("a", 1, passed(7), denied(101)),
		}, passed(0), denied(1)},
		{"and is the new baseline", nil, []canary.Reading{
			reading("a", 1, passed(1000), denied(100)), reading("a", 1, passed(7), denied(101)),
			reading("a", 1, passed(10), denied(101)),
		}, passed(3), denied(1)},
		{"other counters are unaffected", nil, []canary.Reading{
			reading("a", 1, canary.Tally{Passed: 1000, Routed: 901}, passed(0)),
			reading("a", 1, canary.Tally{Passed: 1005, Routed: 900, Failed: 1}, passed(200)),
		}, canary.Tally{Passed: 5, Failed: 1}, passed(200)},
		{"a version missing once keeps its baseline", nil, []canary.Reading{
			reading("a", 1, passed(1000), denied(100)),
			{Edge: "a", Boot: 1, Tallies: map[uint32]canary.Tally{2: denied(101)}},
			reading("a", 1, passed(1002), denied(103)),
		}, passed(2), denied(3)},
		{"by edges, compared with all others", []string{"a", "c"}, []canary.Reading{
			reading("a", 1, passed(0), denied(0)), onlyInForce("b", 0), reading("c", 1, passed(0), denied(0)),
			reading("a", 1, passed(99), denied(10)), onlyInForce("b", 20), reading("c", 1, passed(99), denied(11)),
		}, passed(20), denied(21)},
	} {
		t.Run(test.name, func(t *testing.T) {
			w := canary.NewWindow(canary.Canary{InForce: 1, Version: 2, Edges: test.edges, Thresholds: standard})
			for _, r := range test.readings {
				w.Read(r)
			}
			if inForce, canary := w.Counted(); inForce != test.inForce || canary != test.canary {
				t.Errorf("in force %+v, canary %+v; want %+v, %+v", inForce, canary, test.inForce, test.canary)
			}
		})
	}
}

func TestWindowJudges(t *testing.T) {
	w := canary.NewWindow(canary.Canary{InForce: 1, Version: 2, Thresholds: standard})
	w.Read(reading("a", 1, passed(0), passed(0)))
	w.Read(reading("a", 1, passed(2000), passed(50)))
	if why := w.Judge(); why != "" {
		t.Fatalf("halted: %s", why)
	}
	w.Read(reading("a", 1, passed(4000), canary.Tally{Passed: 50, Denied: 100}))
	if why := w.Judge(); !strings.Contains(why, "denied") {
		t.Errorf("not halted: %q", why)
	}

	// A canary that an edge cannot load is halted whatever it decides.
	w = canary.NewWindow(canary.Canary{InForce: 1, Version: 2, Thresholds: standard})
	w.Read(canary.Reading{Edge: "a", Errors: map[uint32]string{1: "an old error"}})
	if why := w.Judge(); why != "" {
		t.Errorf("halted because of another version: %s", why)
	}
	w.Read(canary.Reading{Edge: "b", Errors: map[uint32]string{2: "it traps"}})
	if why := w.Judge(); why != "edge b cannot run it: it traps" {
		t.Errorf("reason %q", why)
	}
}

// An edge that restarts again and again is counted, and its old processes are forgotten.
func TestWindowManyRestarts(t *testing.T) {
	w := canary.NewWindow(canary.Canary{InForce: 1, Version: 2, Thresholds: standard})
	for boot := range uint64(100) {
		w.Read(reading("a", boot, passed(0), passed(0)))
		w.Read(reading("a", boot, passed(3), denied(1)))
	}
	w.Read(reading("a", 0, passed(1000), denied(100))) // forgotten: a baseline again
	if inForce, canary := w.Counted(); inForce != passed(300) || canary != denied(100) {
		t.Errorf("in force %+v, canary %+v; want 300 and 100 visits", inForce, canary)
	}
}

// Beside a canary of 99 %, the version in force gets too few visits for a fair comparison.
func TestCanaryIsJudgedAlone(t *testing.T) {
	t.Parallel()
	third := canary.Tally{Passed: 2000, Denied: 1000}
	for name, test := range map[string]struct {
		earlier, canary canary.Tally
		maxChange       float64
		isHalted        bool
	}{
		"it refuses everybody":                {passed(1000), denied(3975), 0.1, true},
		"and there is nothing to go by":       {passed(0), denied(3975), 0.1, true},
		"it refuses as many as the other did": {third, third, 0.1, false},
		"it refuses a few more":               {passed(1000), canary.Tally{Passed: 3400, Denied: 600}, 0.1, false},
		"it refuses fewer":                    {denied(1000), passed(3975), 0.1, false},
		"any change is wanted":                {passed(1000), denied(3975), 1, false},
	} {
		thresholds := canary.Thresholds{MaxFailures: 0.01, MaxChange: test.maxChange, MinVisits: 100}
		window := canary.NewWindow(canary.Canary{InForce: 1, Version: 2, Thresholds: thresholds})
		window.Read(reading("a", 1, test.earlier, passed(0)))
		window.Read(reading("a", 1, test.earlier, test.canary))
		if reason := window.Judge(); (reason != "") != test.isHalted {
			t.Errorf("%s: %q", name, reason)
		}
	}
}

func TestVisitsBeforeTheFirstReadingCountForANewVersion(t *testing.T) {
	t.Parallel()
	for _, isFirstRun := range []bool{true, false} {
		thresholds := canary.Thresholds{MaxFailures: 0.01, MaxChange: 0.1, MinVisits: 100}
		window := canary.NewWindow(
			canary.Canary{InForce: 1, Version: 2, Thresholds: thresholds, IsFirstRun: isFirstRun},
		)
		window.Read(reading("a", 1, passed(711), denied(189)))
		if reason := window.Judge(); (reason != "") != isFirstRun {
			t.Errorf("first run %t: %q", isFirstRun, reason)
		}
	}
}
