package chaos_test

import (
	"slices"
	"testing"

	"suodi/bench/chaos"
)

// The kit evaluates the rules that compare one metric with a number, and no others.
func TestAlerts(t *testing.T) {
	t.Parallel()
	const rules = `{"groups":[{"rules":[
		{"alert":"Down","expr":"up{job=\"suodi\"} == 0"}, {"alert":"Skew","expr":"skew > 3"},
		{"alert":"Space","expr":"free < 1e9"}, {"alert":"NoLeader","expr":"max(leader) == 0"}]}]}`
	for metrics, want := range map[string][]string{
		"skew 0.1\nskew_total 9\nfree 2e+09\nleader 0\n": nil,
		"up 0\n":                                {"Down"},
		"# HELP skew 7\nfree{disk=\"a b\"} 5\n": {"Space"},
		"skew 7200\n":                           {"Skew"},
	} {
		if got, err := chaos.Alerts(rules, metrics); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %v hold, want %v: %v", metrics, got, want, err)
		}
	}
}

// A process is named only by a line that calls attention to it.
func TestCallsAttentionTo(t *testing.T) {
	t.Parallel()
	const status = `n1  leader  healthy
attention: edge e1: it disappeared
attention: edges: io_uring is not available: e1, e2
suodi: nodes n2, n3-7 need attention
`
	for id, want := range map[string]bool{"n1": false, "n2": true, "n3": false, "n3-7": true, "e1": true, "e2": false} {
		if got := chaos.CallsAttentionTo(status, id); got != want {
			t.Errorf("%s is named: %t", id, got)
		}
	}
}
