package e2e_test

import (
	"strings"
	"testing"
	"time"

	"suodi/bench"
	"suodi/bench/peer"
	"suodi/bench/report"
)

// TestClusterChurn visits an edge while its links change.
func TestClusterChurn(t *testing.T) {
	t.Parallel()
	self := measuringProgram(t)
	seen := 0
	config := bench.ChurnConfig{
		Edge: peer.All(self)[0], Links: 500, Changes: 400, MaxLag: patience, Share: .05, Calibrate: 200 * time.Millisecond, Connections: 8,
		Warmup: 200 * time.Millisecond, Duration: 2 * time.Second, Sample: 100 * time.Millisecond, Checks: 50,
		Progress: func(p bench.ChurnProgress) {
			if p.Checked > 0 && p.Memory > 1<<20 {
				seen++
			}
		},
	}
	// churn repeats the measurement for longer until enough has happened: a busy machine does
	// less in the same time.
	churn := func(config bench.ChurnConfig, enough func(round report.Round, c *report.Churn) bool) (*report.Report, report.Round, *report.Churn) {
		t.Helper()
		for ; ; config.Duration *= 2 {
			config.Dir = t.TempDir()
			r := report.New("churn", nil, "test")
			must(t, bench.Churn(t.Context(), config, r))
			round := r.Subjects[0].Rounds[0]
			if enough(round, round.Churn) || config.Duration > time.Minute {
				return r, round, round.Churn
			}
		}
	}
	_, round, got := churn(config, func(round report.Round, c *report.Churn) bool {
		return round.Visits > 0 && c.Changed > 0 && len(c.Memory) >= 5 && c.Changes >= 400 && seen > 0
	})
	if round.Visits == 0 || round.Failed > 0 || got.Wrong > 0 || got.Checked == 0 || got.Changed == 0 || len(got.Memory) < 5 || got.Memory[0].Resident < 1<<20 ||
		got.Memory[0].Private < 1<<20 || got.Memory[0].Heap < 1<<20 || got.Lag.P50 <= 0 || got.Changes < 400 || got.Changes%8 != 0 {
		t.Errorf("%+v, %+v", round, got)
	}
	if seen == 0 {
		t.Error("no progress was reported")
	}
	// A machine that runs tests may be too busy for the visits, not for the links.
	for _, fault := range got.Faults {
		if !strings.HasPrefix(fault, "only ") {
			t.Error(fault)
		}
	}

	// Changes may take no time at all, and memory is never sampled.
	config.MaxLag, config.Rate, config.Duration, config.JudgeMemory, config.Sample = time.Nanosecond, 100, 300*time.Millisecond, true, time.Hour
	r, _, got := churn(config, func(_ report.Round, c *report.Churn) bool { return c.Lag.Max > 0 })
	if err := r.Err(); err == nil || !strings.Contains(err.Error(), "did not keep up") || !strings.Contains(err.Error(), "memory was sampled") {
		t.Errorf("%v, %+v", err, got)
	}
}

// TestClusterChurnOfAnother checks that wrong configurations and other servers are rejected.
func TestClusterChurnOfAnother(t *testing.T) {
	t.Parallel()
	self := measuringProgram(t)
	config := bench.ChurnConfig{Edge: peer.All(self)[0], Dir: t.TempDir()}
	for _, c := range []struct {
		says   string
		change func(*bench.ChurnConfig)
	}{
		{"directory", func(c *bench.ChurnConfig) { c.Dir = "" }},
		{"share", func(c *bench.ChurnConfig) { c.Share = 2 }},
		{"rate", func(c *bench.ChurnConfig) { c.Rate = -1 }},
		{"checks", func(c *bench.ChurnConfig) { c.Checks = -1 }},
		{"changes", func(c *bench.ChurnConfig) { c.Changes = -1 }},
		{"no such file", func(c *bench.ChurnConfig) { c.Program = "/nowhere/none" }},
		{"metrics", func(c *bench.ChurnConfig) { // bare fasthttp has none
			c.Edge = peer.All(self)[5]
			c.Rate, c.Links = 10, 5
		}},
	} {
		wrong := config
		c.change(&wrong)
		if err := bench.Churn(t.Context(), wrong, report.New("churn", nil, "test")); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v", c.says, err)
		}
	}
}

// TestClusterChurnOfRealVisits visits an edge on new TLS connections while its links change.
func TestClusterChurnOfRealVisits(t *testing.T) {
	t.Parallel()
	r := report.New("churn", nil, "test")
	must(t, bench.Churn(t.Context(), bench.ChurnConfig{
		Edge: peer.All(measuringProgram(t))[0], Dir: t.TempDir(), Links: 50, Changes: 10, MaxLag: patience,
		IsReal: true, Rate: 10, Connections: 2, Warmup: time.Millisecond, Duration: 2 * time.Second, Checks: 10,
	}, r))
	if round := r.Subjects[0].Rounds[0]; round.KeyExchange != "X25519MLKEM768" {
		t.Errorf("%+v", round)
	}
}

// TestClusterPushes compares an edge that gets rule sets with itself. Each push must come into force.
func TestClusterPushes(t *testing.T) {
	t.Parallel()
	kept, err := bench.PickScenarios([]string{"kept"})
	must(t, err)
	r := report.New("peers", nil, "test")
	_, err = bench.Pushes(t.Context(), bench.PeersConfig{
		Servers: peer.All(measuringProgram(t)), Scenarios: kept, Dir: t.TempDir(), Links: 50,
		Rate: 50, Rounds: 1, Warmup: time.Second, Duration: time.Second,
	}, r)
	must(t, err)
	rows := r.Rows()
	if len(rows) != 2 || rows[0].P99 == 0 || rows[1].P99 == 0 {
		t.Errorf("%+v", rows)
	}
}
