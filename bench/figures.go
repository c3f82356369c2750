package bench

import (
	"context"
	"maps"
	"math"
	"slices"

	"suodi/bench/peer"
	"suodi/bench/report"
)

// Figure compares our edge with another server in one respect, or is a latency of its own.
type Figure struct {
	What string
	// Value is the median of the rounds, in which the servers took turns. A latency is that of all visits.
	Value       float64
	Least, Most float64 // of the rounds
	Rounds      int     // 0: one of the two could not be measured
	Wanted      float64 // the target
	Less        bool    // less is better
}

// Missed reports whether the value misses the target.
func (f Figure) Missed() bool {
	if f.Less {
		return f.Value > f.Wanted
	}
	return f.Value < f.Wanted
}

// Figures are the results of one run.
type Figures struct {
	All    []Figure
	report *report.Report
	names  map[string]string // of the report's scenarios, by id
}

// quantity is what a figure is about.
type quantity int

const (
	capacity quantity = iota
	processorTime
	p99
)

// of returns the quantity in a round; 0 if it is unknown. Visits are counted per second of the server's processor time,
// since the generator is often the limit.
func (q quantity) of(r report.Round) float64 {
	switch {
	case q == p99:
		return r.Latency.P99
	case r.Server == nil || r.Server.Capacity == 0:
		return 0
	case q == processorTime:
		return 1 / r.Server.Capacity
	}
	return r.Server.Capacity
}

// figure defines a Figure.
type figure struct {
	what     string
	scenario string // id
	ours     string // server
	other    string // server; empty: the figure is our p99 in milliseconds
	quantity quantity
	wanted   float64
}

// uncounted is our edge without statistics.
const uncounted = "suodi, no clicks"

// These are the ids of scenarios, and of loads that vary one.
const (
	realVisits  = "tls-half"
	freshPlain  = "fresh"
	kept        = "kept"
	keptMany    = "kept-512"
	classicTLS  = "classic" // real visits with X25519 alone
	quarterRate = "quarter" // an open loop over kept connections, at a quarter of our edge's highest rate
	pushes      = "pushes"  // the same with a rule set
)

// ordinaryRates are the visits per second of open loops over kept connections, by id.
var ordinaryRates = map[string]float64{"5k": 5000, "25k": 25_000, "50k": 50_000}

func figures() []figure {
	return []figure{
		{"real visits per CPU second ÷ nginx", realVisits, "suodi", "nginx", capacity, 1.1},
		{"the same with X25519 alone", classicTLS, "suodi", "nginx", capacity, 1.2},
		{"64 keep-alive connections ÷ nginx", kept, "suodi", "nginx", capacity, 1.5},
		{"512 keep-alive connections ÷ nginx", keptMany, "suodi", "nginx", capacity, 1.5},
		{"64 keep-alive connections ÷ bare fasthttp", kept, "suodi", "fasthttp", capacity, 1.6},
		{"64 keep-alive connections, with statistics ÷ without", kept, "suodi", uncounted, capacity, .97},
		{"a new plain connection per visit, processor time ÷ nginx", freshPlain, "suodi", "nginx", processorTime, .95},
		{"processor time at 5,000 per second ÷ nginx's", "5k", "suodi", "nginx", processorTime, 1},
		{"processor time at 25,000 per second ÷ nginx's", "25k", "suodi", "nginx", processorTime, 1},
		{"processor time at 50,000 per second ÷ nginx's", "50k", "suodi", "nginx", processorTime, 1},
		{"p99 at a quarter of the highest rate, in ms", quarterRate, "suodi", "", p99, 1},
		{"the same while a rule set is pushed every second ÷ without", pushes, whilePushed, withRules, p99, 1.2},
	}
}

// MeasureFigures measures the figures by which our edge is compared with other servers. It sets the configuration's
// servers, scenarios and rate itself. Self is the path of this program.
func MeasureFigures(ctx context.Context, self string, config PeersConfig, out *report.Report) (*Figures, error) {
	only := func(names ...string) []peer.Server {
		return slices.DeleteFunc(peer.All(self), func(s peer.Server) bool { return !slices.Contains(names, s.Name) })
	}
	names := map[string]string{}
	compare := func(servers []peer.Server, ids ...string) (err error) {
		config.Servers = servers
		if config.Scenarios, err = PickScenarios(ids); err != nil {
			return err
		}
		return Peers(ctx, config, out)
	}
	config.Rate = 0
	all := append(only("suodi", "nginx", "haproxy", "caddy", "fasthttp"), peer.Uncounted(self))
	if err := compare(all, realVisits, freshPlain, kept); err != nil {
		return nil, err
	}
	for _, scenario := range config.Scenarios {
		names[scenario.ID] = scenario.Name
	}
	rates := maps.Clone(ordinaryRates)
	highest := figuresOf(out, names).row(kept, "suodi").Rate
	rates[quarterRate] = max(1, math.Floor(highest/4))
	for _, variant := range [][2]string{
		{classicTLS, realVisits}, {keptMany, keptMany}, {"5k", kept}, {"25k", kept}, {"50k", kept}, {quarterRate, kept},
	} {
		id, scenario := variant[0], variant[1]
		config.Rate, config.IsClassic = rates[id], id == classicTLS
		if err := compare(only("suodi", "nginx"), scenario); err != nil {
			return nil, err
		}
		names[id] = config.nameOf(config.Scenarios[0])
	}
	config.Servers, config.Rate, config.IsClassic = only("suodi"), rates[quarterRate], false
	var err error
	if config.Scenarios, err = PickScenarios([]string{kept}); err != nil {
		return nil, err
	}
	if names[pushes], err = Pushes(ctx, config, out); err != nil {
		return nil, err
	}
	return figuresOf(out, names), nil
}

// figuresOf computes the figures of a report; names are its scenarios' names by id.
func figuresOf(r *report.Report, names map[string]string) *Figures {
	found := &Figures{report: r, names: names}
	for _, f := range figures() {
		one := Figure{What: f.what, Wanted: f.wanted, Less: f.quantity != capacity}
		if rounds := found.roundsOf(f); len(rounds) > 0 {
			one.Rounds, one.Least, one.Most = len(rounds), slices.Min(rounds), slices.Max(rounds)
			one.Value = found.valueOf(f, rounds)
		}
		found.All = append(found.All, one)
	}
	return found
}

const microsPerMilli = 1000

// roundsOf returns the value of a figure in each round.
func (f *Figures) roundsOf(one figure) (values []float64) {
	scenario := f.names[one.scenario]
	if one.other != "" {
		return f.report.Ratios(scenario, one.ours, one.other, one.quantity.of)
	}
	for _, subject := range f.report.Subjects {
		if subject.Scenario != scenario || subject.Name != one.ours {
			continue
		}
		for _, round := range subject.Rounds {
			values = append(values, round.Latency.P99/microsPerMilli)
		}
	}
	return values
}

// valueOf takes latencies over all visits, since a median of rounds would hide a stall.
func (f *Figures) valueOf(one figure, rounds []float64) float64 {
	switch {
	case one.quantity != p99:
		return report.Median(rounds)
	case one.other == "":
		return f.row(one.scenario, one.ours).P99 / microsPerMilli
	}
	return f.row(one.scenario, one.ours).P99 / f.row(one.scenario, one.other).P99
}

// rows returns those of the scenario with an id.
func (f *Figures) rows(id string) []report.Row {
	return slices.DeleteFunc(f.report.Rows(), func(row report.Row) bool { return row.Scenario != f.names[id] })
}

// row returns that of a server; it has no rounds if the server was not measured.
func (f *Figures) row(id, server string) report.Row {
	for _, row := range f.rows(id) {
		if row.Name == server {
			return row
		}
	}
	return report.Row{}
}
