package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"time"

	"suodi/bench/peer"
	"suodi/bench/report"
)

// Figure compares our edge with another server in one respect.
type Figure struct {
	What                string
	Median, Least, Most float64 // ratio over the rounds, in which the servers took turns
	Rounds              int     // 0: one of the two could not be measured
	Wanted              float64 // the target
	Less                bool    // less is better
}

// Missed reports whether the median misses the target.
func (f Figure) Missed() bool {
	if f.Less {
		return f.Median > f.Wanted
	}
	return f.Median < f.Wanted
}

// figure defines a Figure.
type figure struct {
	what     string
	scenario string // id
	ours     string // server
	other    string // server
	value    func(report.Round) float64
	less     bool // less is better
	wanted   float64
}

func p99Of(r report.Round) float64 { return r.Latency.P99 }

// capacityOf returns the visits per second of the server's processor time: on keep-alive connections, the
// generator is the limit, not the server.
func capacityOf(r report.Round) float64 {
	if r.Server == nil {
		return 0
	}
	return r.Server.Capacity
}

// processorTimeOf returns the server's processor time per visit, in seconds.
func processorTimeOf(r report.Round) float64 {
	if capacityOf(r) == 0 {
		return 0
	}
	return 1 / capacityOf(r)
}

// uncounted is our edge without statistics.
const uncounted = "suodi, no clicks"

// These are the ids of loads that vary a scenario.
const (
	classicTLS  = "classic" // real visits with X25519 alone
	quarterRate = "quarter" // an open loop over kept connections, at a quarter of the slower server's highest rate
)

// ordinaryRates are the visits per second of open loops over kept connections, by id.
var ordinaryRates = map[string]float64{"5k": 5000, "25k": 25_000, "50k": 50_000}

func figures() []figure {
	return []figure{
		{"real visits per CPU second ÷ nginx", "tls-half", "suodi", "nginx", capacityOf, false, 1.1},
		{"the same with X25519 alone", classicTLS, "suodi", "nginx", capacityOf, false, 1.2},
		{"64 keep-alive connections ÷ nginx", "kept", "suodi", "nginx", capacityOf, false, 1.5},
		{"512 keep-alive connections ÷ nginx", "kept-512", "suodi", "nginx", capacityOf, false, 1.5},
		{"64 keep-alive connections ÷ bare fasthttp", "kept", "suodi", "fasthttp", capacityOf, false, 1.6},
		{"64 keep-alive connections, with statistics ÷ without", "kept", "suodi", uncounted, capacityOf, false, .97},
		{"a new plain connection per visit, processor time ÷ nginx", "fresh", "suodi", "nginx", processorTimeOf, true, .95},
		{"processor time at 5,000 per second ÷ nginx's", "5k", "suodi", "nginx", processorTimeOf, true, 1},
		{"processor time at 25,000 per second ÷ nginx's", "25k", "suodi", "nginx", processorTimeOf, true, 1},
		{"processor time at 50,000 per second ÷ nginx's", "50k", "suodi", "nginx", processorTimeOf, true, 1},
		{"p99 at a quarter of the highest rate ÷ nginx's", quarterRate, "suodi", "nginx", p99Of, true, 1},
	}
}

// Figures measures the figures by which our edge is compared with nginx and bare fasthttp.
// It sets the configuration's servers, scenarios and rate itself. Self is the path of this
// program.
func Figures(ctx context.Context, self string, config PeersConfig, out *report.Report) ([]Figure, error) {
	only := func(names ...string) []peer.Server {
		return slices.DeleteFunc(peer.All(self), func(s peer.Server) bool { return !slices.Contains(names, s.Name) })
	}
	config.Servers = append(only("suodi", "nginx", "fasthttp"), peer.Uncounted(self))
	scenarios, err := PickScenarios([]string{"kept", "kept-512", "fresh", "tls-half"})
	if err != nil {
		return nil, err
	}
	config.Scenarios, config.Rate = scenarios, 0
	if err := Peers(ctx, config, out); err != nil {
		return nil, err
	}
	names, byID := map[string]string{}, map[string]Scenario{}
	for _, s := range scenarios {
		names[s.ID], byID[s.ID] = s.Name, s
	}
	rates := maps.Clone(ordinaryRates)
	rates[quarterRate] = max(1, math.Floor(slowestRate(out, names["kept"])/4))
	config.Servers = only("suodi", "nginx")
	for _, id := range []string{classicTLS, "5k", "25k", "50k", quarterRate} {
		config.Scenarios, config.Rate, config.IsClassic = []Scenario{byID["kept"]}, rates[id], id == classicTLS
		if config.IsClassic {
			config.Scenarios[0] = byID["tls-half"]
		}
		if err := Peers(ctx, config, out); err != nil {
			return nil, err
		}
		names[id] = config.nameOf(config.Scenarios[0])
	}
	return figuresOf(out, names), nil
}

// slowestRate returns the lower of our edge's and nginx's rates in a scenario.
func slowestRate(r *report.Report, scenario string) (slowest float64) {
	for _, row := range r.Rows() {
		isCompared := row.Scenario == scenario && (row.Name == "suodi" || row.Name == "nginx")
		if isCompared && (slowest == 0 || row.Rate < slowest) {
			slowest = row.Rate
		}
	}
	return slowest
}

// figuresOf computes the figures of a report; names are its scenarios' names by id.
func figuresOf(r *report.Report, names map[string]string) (found []Figure) {
	for _, f := range figures() {
		ratios := r.Ratios(names[f.scenario], f.ours, f.other, f.value)
		one := Figure{What: f.what, Rounds: len(ratios), Wanted: f.wanted, Less: f.less}
		if len(ratios) > 0 {
			one.Median, one.Least, one.Most = report.Median(ratios), slices.Min(ratios), slices.Max(ratios)
		}
		found = append(found, one)
	}
	return found
}

// WriteFigures writes figures as a Markdown table, with a description of the machine.
func WriteFigures(to io.Writer, figures []Figure, r *report.Report) error {
	_, err := fmt.Fprintf(to, "%s; %s.\n\n| metric | measured | range | rounds | target |\n| --- | --- | --- | --- | --- |\n",
		r.Started.Format(time.DateOnly), r.Machine)
	for _, f := range figures {
		sign, missed := "≥", ""
		if f.Less {
			sign = "≤"
		}
		if f.Missed() {
			missed = "**missed**: "
		}
		line := fmt.Sprintf("| %s | %.2f | %.2f–%.2f | %d | %s%s %g |\n", f.What, f.Median, f.Least, f.Most, f.Rounds, missed, sign, f.Wanted)
		if f.Rounds == 0 {
			line = fmt.Sprintf("| %s | not measured | | 0 | %s %g |\n", f.What, sign, f.Wanted)
		}
		_, lineErr := io.WriteString(to, line)
		err = errors.Join(err, lineErr)
	}
	_, rowsErr := fmt.Fprint(to, "\n| load | server | visits per second | ± | per second of its processor time | p50 µs | p99 µs | others' work | stolen |\n"+
		"| --- | --- | --- | --- | --- | --- | --- | --- | --- |\n")
	err = errors.Join(err, rowsErr)
	for _, row := range r.Rows() {
		mark := ""
		if row.Disagree() {
			mark = " !"
		}
		_, rowErr := fmt.Fprintf(to, "| %s | %s | %.0f | %.0f%%%s | %.0f | %.0f | %.0f | %.0f%% | %.0f%% |\n",
			row.Scenario, row.Name, row.Rate, 100*row.Spread, mark, row.Capacity, row.P50, row.P99, 100*row.Others, 100*row.Stolen)
		err = errors.Join(err, rowErr)
	}
	for _, note := range r.Notes() {
		_, noteErr := fmt.Fprintf(to, "\n%s\n", note)
		err = errors.Join(err, noteErr)
	}
	for _, missing := range r.Missing {
		_, missingErr := fmt.Fprintf(to, "\nNot measured: %s: %s\n", missing.Name, missing.Reason)
		err = errors.Join(err, missingErr)
	}
	for _, warning := range r.Warnings {
		_, warningErr := fmt.Fprintf(to, "\nWarning: %s\n", warning)
		err = errors.Join(err, warningErr)
	}
	return err
}
