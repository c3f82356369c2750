package campaign

import (
	"math"
	"time"
)

// What a goal counts.
const (
	ofClicks  = "clicks"
	ofOrders  = "orders"
	ofMembers = "members"
)

// Goal is how far a campaign has come.
type Goal struct {
	Of       string `json:"of" enum:"clicks,orders,members"`
	Target   uint64 `json:"target"`
	Reached  uint64 `json:"reached"`
	Expected uint64 `json:"expected,omitempty" doc:"Number of clicks, orders or members expected by the last day at this pace; for a campaign without a last day, within a year. Absent: none have been counted yet, or it is too early to say."`
	On       string `json:"on,omitempty" doc:"Day on which the target is or was reached, at this pace; absent: it will not be reached during the campaign, or within a year if the campaign has no last day."`
	Early    bool   `json:"early,omitempty" doc:"Whether it is too early for a forecast."`
	Daily    uint64 `json:"daily,omitempty" doc:"About how many are needed on each remaining day, including today, to reach the target. Absent: next to none, or the campaign is over or has no last day."`
	Over     bool   `json:"over" doc:"Whether the campaign has ended."`
}

// Year is how many days are looked ahead in a campaign without a last day.
const Year = 365

// enoughDays is after how many days a campaign's pace says something; of a short one, half of it.
const enoughDays = 2

// Course returns how a campaign does whose days brought some of what it counts. The last one is today, of
// which only a part has passed, unless the campaign is over. More is how many days are left after it.
func Course(of string, target uint64, from time.Time, days []uint64, part float64, more int, over bool) *Goal {
	g := &Goal{Of: of, Target: target, Over: over}
	for i, n := range days {
		if g.Reached += n; g.Reached >= target && g.On == "" {
			g.On = from.AddDate(0, 0, i).Format(time.DateOnly)
		}
	}
	passed := float64(len(days)-1) + part
	if over {
		g.Expected = g.Reached
	}
	g.Early = !over && (passed <= 0 || passed < min(enoughDays, float64(len(days)+more)/2))
	if over || g.Early || g.Reached == 0 {
		return g
	}
	pace := float64(g.Reached) / passed
	g.Expected = g.Reached + uint64(math.Round(pace*(float64(more)+1-part)))
	if g.On == "" && g.Expected >= target {
		g.On = from.Add(time.Duration(float64(target) / pace * 24 * float64(time.Hour))).Format(time.DateOnly)
	}
	return g
}

// Spread works out what each of the remaining days must bring.
func (g *Goal) Spread(days int) {
	if missing := g.Target - min(g.Reached, g.Target); days > 0 && missing > uint64(days/2) {
		g.Daily = (missing-1)/uint64(days) + 1
	}
}

// OffCourse reports whether a campaign that still runs is far from its goal: at this pace it will miss half of
// it. The first days say little.
func (g *Goal) OffCourse(days int) bool {
	return g != nil && !g.Over && days >= 3 && g.On == "" && 2*g.Expected < g.Target
}

// Comparison compares the destinations of a split.
type Comparison struct {
	Domain  string   `json:"domain"`
	Slug    string   `json:"slug"`
	Title   string   `json:"title"`
	Of      string   `json:"of" enum:"orders" doc:"What is counted per click to compare the destinations."`
	Targets []Target `json:"targets"`
	Winner  string   `json:"winner,omitempty" doc:"Letter of the destination that performs better; absent: it is too early to say."`
	Sure    int      `json:"sure" doc:"Confidence, in percent, that the difference is not due to chance."`
	Missing uint64   `json:"missing,omitempty" doc:"Roughly how many more orders would settle it if both continue at this rate; absent: it is settled, or the number is unknown."`
}

// Target is a destination of a split.
type Target struct {
	Letter string `json:"letter"`
	Clicks uint64 `json:"clicks"`
	Orders uint64 `json:"orders"`
}

// fewest is how many orders decide at least: with fewer, the normal distribution does not hold.
const fewest = 10

// decided is how sure a winner must be, and quantile the corresponding one of the normal distribution.
const decided, quantile = 0.95, 1.645

// Judge says which destination of a trial brings most orders per click, and how sure that is: by a one-sided
// test of the two best proportions with a pooled variance.
func (t *Comparison) Judge() {
	best, next := -1, -1
	rate := func(i int) float64 { return float64(t.Targets[i].Orders) / float64(max(t.Targets[i].Clicks, 1)) }
	orders := uint64(0)
	for i := range t.Targets {
		orders += t.Targets[i].Orders
		switch {
		case best < 0 || rate(i) > rate(best):
			best, next = i, best
		case next < 0 || rate(i) > rate(next):
			next = i
		}
	}
	if next < 0 || t.Targets[best].Clicks == 0 || t.Targets[next].Clicks == 0 || orders == 0 {
		return
	}
	a, b := t.Targets[best], t.Targets[next]
	pooled := min(1, float64(a.Orders+b.Orders)/float64(a.Clicks+b.Clicks))
	deviation := math.Sqrt(pooled * (1 - pooled) * (1/float64(a.Clicks) + 1/float64(b.Clicks)))
	if deviation == 0 {
		return
	}
	z := (rate(best) - rate(next)) / deviation
	sure := 0.5 * math.Erfc(-z/math.Sqrt2)
	t.Sure = min(99, int(100*sure))
	if sure >= decided && orders >= fewest {
		t.Winner = a.Letter
	} else if z > 0.2 {
		t.Missing = uint64(max(1, fewest-float64(orders), float64(orders)*(quantile*quantile/(z*z)-1)))
	}
}
