package bench_test

import (
	"strings"
	"testing"

	"suodi/bench"
	"suodi/bench/report"
)

// TestFigures checks ratios over rounds, and the marks of figures that missed their target or could not
// be measured.
func TestFigures(t *testing.T) {
	t.Parallel()
	r := report.New("peers", nil, "test")
	subject := func(name, scenario string, rates ...float64) {
		s := report.Subject{Name: name, Scenario: scenario}
		for _, rate := range rates {
			s.Rounds = append(s.Rounds, report.Round{Rate: rate, Visits: 1, Server: &report.Server{Capacity: rate}, Latency: report.Latency{P99: 1e6 / rate}})
		}
		r.Subjects = append(r.Subjects, s)
	}
	subject("suodi", "sixty-four", 150, 300, 100)
	subject("nginx", "sixty-four", 100, 150, 100)
	subject("suodi", "new", 100, 50)
	subject("nginx", "new", 80, 100)
	subject("suodi, rules pushed", "rules", 100, 25, 100)
	subject("suodi, rules at rest", "rules", 100, 100, 100)
	figures := bench.FiguresOf(r,
		map[string]string{"kept": "sixty-four", "fresh": "new", "quarter": "sixty-four", "pushes": "rules"})
	var text strings.Builder
	if err := figures.Write(&text); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		"| 64 keep-alive connections ÷ nginx | 1.50 | 1.00–2.00 | 3 | ≥ 1.5 |",
		"| 512 keep-alive connections ÷ nginx | not measured | | 0 | ≥ 1.5 |",
		"| a new plain connection per visit, processor time ÷ nginx | 1.40 | 0.80–2.00 | 2 | **missed**: ≤ 0.95 |",
		"| p99 at a quarter of the highest rate, in ms | 10.00 | 3.33–10.00 | 3 | **missed**: ≤ 1 |",
		"| the same while a rule set is pushed every second ÷ without | 4.00 | 1.00–4.00 | 3 | **missed**: ≤ 1.2 |",
		"  suodi        150 " + strings.Repeat("█", 36),
		"  nginx        100 " + strings.Repeat("█", 24),
	} {
		if !strings.Contains(text.String(), line+"\n") {
			t.Errorf("no line %s in\n%s", line, text.String())
		}
	}
}
