package report

import (
	"fmt"
	"math"
	"slices"
)

// Row summarizes a subject: medians of its rounds' rates, and percentiles over all its visits.
type Row struct {
	Name, Scenario string
	Rounds         int
	Rate, Spread   float64 // Spread is a share of Rate
	Capacity       float64 // 0: unknown
	P50, P99, P999 float64
	Calm99         float64 // P99 and P999 of the undisturbed visits; 0: unknown
	Calm999        float64
	Max            float64 // of all rounds
	Failed         uint64
	Busy           float64
	Others, Stolen float64 // maximum over the rounds; NaN: unknown
	Resumed        float64 // share of TLS handshakes; NaN: there were none
	KeyExchange    string
	// First is the name of the scenario's first subject. Ratio is that one's Rate
	// divided by this one's: the median over the rounds, which took turns; Least and
	// Most are its range. CapacityRatio is the same for Capacity. 0: unknown, or this
	// is the first subject.
	First              string
	Ratio, Least, Most float64
	CapacityRatio      float64
}

// Rows returns a row for each subject.
func (r *Report) Rows() []Row {
	var rows []Row
	first := map[string]Subject{}
	for _, s := range r.Subjects {
		row := s.row()
		base, known := first[s.Scenario]
		if known {
			ratios := s.ratios(base, rateOf)
			row.Ratio, row.CapacityRatio = Median(ratios), Median(s.ratios(base, capacityOf))
			if len(ratios) > 0 {
				row.Least, row.Most = slices.Min(ratios), slices.Max(ratios)
			}
		} else {
			first[s.Scenario] = s
		}
		row.First = first[s.Scenario].Name
		rows = append(rows, row)
	}
	return rows
}

func rateOf(r Round) float64 { return r.Rate }

func capacityOf(r Round) float64 {
	if r.Server == nil {
		return 0
	}
	return r.Server.Capacity
}

// row summarizes a subject, without ratios.
func (s Subject) row() Row {
	row := Row{Name: s.Name, Scenario: s.Scenario, Rounds: len(s.Rounds)}
	column := func(value func(Round) float64) []float64 { return columnOf(s.Rounds, value) }
	rates := column(rateOf)
	row.Rate, row.Spread, row.Capacity = Median(rates), Spread(rates), Median(column(capacityOf))
	all, calm := s.latency(), pool(s.undisturbed())
	row.P50, row.P99, row.P999 = all.P50, all.P99, all.P999
	row.Calm99, row.Calm999 = calm.P99, calm.P999
	row.Resumed = Median(s.resumed())
	row.Others, row.Stolen = math.NaN(), math.NaN()
	for _, round := range s.Rounds {
		if o := round.Others; o != nil {
			row.Others, row.Stolen = most(row.Others, o.Programs), most(row.Stolen, o.Stolen)
		}
		row.Failed += round.Failed
		row.KeyExchange = round.KeyExchange
		row.Max = max(row.Max, round.Latency.Max)
		if round.Generator != nil {
			row.Busy = max(row.Busy, round.Generator.Busy)
		}
	}
	return row
}

// most returns the larger of two shares, of which the first may be NaN.
func most(a, b float64) float64 {
	if math.IsNaN(a) {
		return b
	}
	return max(a, b)
}

// disagree is the spread above which a subject's rounds depend too much on the machine's state.
const disagree = .1

// Disagree reports whether the rounds differ too much for their median to be reliable.
func (r Row) Disagree() bool { return r.Spread > disagree }

func columnOf[T, V any](rows []T, value func(T) V) []V {
	values := make([]V, len(rows))
	for i, row := range rows {
		values[i] = value(row)
	}
	return values
}

// undisturbed returns the latencies of the rounds' undisturbed visits.
func (s Subject) undisturbed() (calm []Latency) {
	for _, round := range s.Rounds {
		if g := round.Generator; g != nil && g.Undisturbed != nil {
			calm = append(calm, *g.Undisturbed)
		}
	}
	return calm
}

// resumed returns the shares of the rounds' handshakes that resumed a session.
func (s Subject) resumed() (shares []float64) {
	for _, round := range s.Rounds {
		if round.Resumed != nil {
			shares = append(shares, *round.Resumed)
		}
	}
	return shares
}

// ratios returns, for each round, base's figure divided by this subject's.
func (s Subject) ratios(base Subject, value func(Round) float64) (ratios []float64) {
	for i := range min(len(s.Rounds), len(base.Rounds)) {
		if own := value(s.Rounds[i]); own > 0 {
			ratios = append(ratios, value(base.Rounds[i])/own)
		}
	}
	return ratios
}

// Ratios returns a figure of one server divided by that of another, for each round of a
// scenario: the nth rounds of both were measured shortly after each other.
func (r *Report) Ratios(scenario, one, other string, value func(Round) float64) []float64 {
	find := func(name string) Subject {
		at := slices.IndexFunc(r.Subjects, func(s Subject) bool { return s.Name == name && s.Scenario == scenario })
		if at < 0 {
			return Subject{}
		}
		return r.Subjects[at]
	}
	return find(other).ratios(find(one), value)
}

// scenarios returns the rows grouped by scenario.
func (r *Report) scenarios() (groups [][]Row) {
	rows := r.Rows()
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && rows[n].Scenario == rows[0].Scenario {
			n++
		}
		groups, rows = append(groups, rows[:n]), rows[n:]
	}
	return groups
}

// column is a column of a table of rows.
type column struct {
	Head string
	cell func(Row) string
}

// Cell formats the column's cell of a row.
func (c column) Cell(r Row) string { return c.cell(r) }

// columns returns the columns for which the rows have figures; with ratios to the first
// row if compared is set.
func columns(rows []Row, compared bool) []column {
	has := func(is func(Row) bool) bool { return slices.ContainsFunc(rows, is) }
	against := rows[0].First + " ÷ it"
	compared = compared && len(rows) > 1
	var shown []column
	add := func(wanted bool, head string, cell func(Row) string) {
		if wanted {
			shown = append(shown, column{head, cell})
		}
	}
	seen := has(func(r Row) bool { return r.Capacity > 0 })
	add(true, "rounds", func(r Row) string { return fmt.Sprint(r.Rounds) })
	loaded := has(func(r Row) bool { return r.Busy > 0 })
	add(loaded, "failed", func(r Row) string { return fmt.Sprint(r.Failed) })
	add(true, "per second", func(r Row) string { return number(r.Rate) })
	add(has(func(r Row) bool { return r.Rounds > 1 }), "±", func(r Row) string {
		if r.Disagree() {
			return fmt.Sprintf("! %.1f%%", 100*r.Spread)
		}
		return fmt.Sprintf("%.1f%%", 100*r.Spread)
	})
	add(compared, against, func(r Row) string { return ratio(r.Ratio) })
	add(compared, "least", func(r Row) string { return ratio(r.Least) })
	add(compared, "most", func(r Row) string { return ratio(r.Most) })
	add(seen, "per CPU second", func(r Row) string { return orDash(r.Capacity) })
	add(seen && compared, against+" by CPU", func(r Row) string { return ratio(r.CapacityRatio) })
	for _, p := range []struct {
		head string
		of   func(Row) float64
	}{
		{"p50 µs", func(r Row) float64 { return r.P50 }},
		{"p99 µs", func(r Row) float64 { return r.P99 }},
		{"p99.9 µs", func(r Row) float64 { return r.P999 }},
		{"longest µs", func(r Row) float64 { return r.Max }},
	} {
		add(true, p.head, func(r Row) string { return number(p.of(r)) })
	}
	calm := has(func(r Row) bool { return r.Calm99 > 0 })
	add(calm, "undisturbed p99 µs", func(r Row) string { return orDash(r.Calm99) })
	add(calm, "undisturbed p99.9 µs", func(r Row) string { return orDash(r.Calm999) })
	add(
		has(func(r Row) bool { return r.Resumed > 0 }),
		"resumed",
		func(r Row) string { return fmt.Sprintf("%.0f%%", 100*r.Resumed) },
	)
	add(
		has(func(r Row) bool { return r.KeyExchange != "" }),
		"key exchange",
		func(r Row) string { return r.KeyExchange },
	)
	add(loaded, "generator busy", func(r Row) string { return fmt.Sprintf("%.0f%%", 100*r.Busy) })
	watched := has(func(r Row) bool { return !math.IsNaN(r.Others) })
	add(watched, "others' work", func(r Row) string { return fmt.Sprintf("%.0f%%", 100*r.Others) })
	add(watched, "stolen", func(r Row) string { return fmt.Sprintf("%.0f%%", 100*r.Stolen) })
	return shown
}
