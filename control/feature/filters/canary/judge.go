package canary

import (
	"fmt"
	"math"
)

// Default thresholds of a canary.
const (
	DefaultMaxFailures = 0.01
	DefaultMaxChange   = 0.1
	DefaultMinVisits   = 100
)

// Thresholds say when a canary is halted.
type Thresholds struct {
	MaxFailures float64 // how much larger the share of broken visits may be, 0 to 1
	MaxChange   float64 // by how much the share of any verdict may differ, 0 to 1
	MinVisits   uint64  // of each group, before shares are compared
}

// doubt is the probability that a share lies outside its bounds.
const doubt = 1e-8

// Judge returns why a canary must be halted, given its decisions and those of the version in force;
// "" if it need not be.
func (t Thresholds) Judge(inForce, canary Tally) string {
	if canary.Visits() < max(t.MinVisits, 1) {
		return ""
	}
	if d := moved(inForce.Failed, inForce.Visits(), canary.Failed, canary.Visits()); d > t.MaxFailures {
		return t.reason("failed on", inForce.Failed, inForce, canary.Failed, canary, t.MaxFailures)
	}
	if inForce.Visits() < max(t.MinVisits, 1) {
		return ""
	}
	for _, share := range []compared{
		{"denied", inForce.Denied, canary.Denied},
		{"guided", inForce.Guided, canary.Guided},
		{"routed", inForce.Routed, canary.Routed},
		{"allowed", inForce.Allowed, canary.Allowed},
		{"could not evaluate a condition for", inForce.Erred, canary.Erred},
	} {
		if d := moved(share.inForce, inForce.Visits(), share.canary, canary.Visits()); math.Abs(d) > t.MaxChange {
			return t.reason(share.what, share.inForce, inForce, share.canary, canary, t.MaxChange)
		}
	}
	if !inForce.tellsWhere() || !canary.tellsWhere() {
		return ""
	}
	for i := range canary.Led {
		if moved(inForce.Led[i], inForce.Visits(), canary.Led[i], canary.Visits()) > t.MaxChange {
			return t.reason("led to a different destination for", inForce.Led[i], inForce, canary.Led[i], canary, t.MaxChange)
		}
	}
	return ""
}

// leastHarm is the share of visits that a canary must harm to be halted without a fair comparison.
const leastHarm = 0.2

// JudgeAlone returns why a canary must be halted while the version in force gets too few visits to be compared with;
// "" if it need not be. What that version has decided at any time counts as exact, so only harm is judged, and only
// if it is large. If it has never had a visit, it is taken to harm nobody.
func (t Thresholds) JudgeAlone(ever, canary Tally) string {
	if canary.Visits() < max(t.MinVisits, 1) {
		return ""
	}
	limit := max(t.MaxChange, leastHarm)
	for _, harm := range harms(ever, canary) {
		lower, _ := bounds(harm.canary, canary.Visits())
		if lower-float64(harm.inForce)/float64(max(ever.Visits(), 1)) > limit {
			return t.reason(harm.what, harm.inForce, ever, harm.canary, canary, limit)
		}
	}
	return ""
}

// compared is how many visits each version treated in one way.
type compared struct {
	what            string
	inForce, canary uint64
}

// harms returns the counts of verdicts that keep visitors from a link's destination.
func harms(inForce, canary Tally) []compared {
	all := []compared{
		{"denied", inForce.Denied, canary.Denied},
		{"guided", inForce.Guided, canary.Guided},
		{"routed", inForce.Routed, canary.Routed},
	}
	if inForce.tellsWhere() && canary.tellsWhere() {
		for i := range canary.Led {
			all = append(all, compared{"led to a different destination for", inForce.Led[i], canary.Led[i]})
		}
	}
	return all
}

func (Thresholds) reason(what string, k uint64, inForce Tally, ck uint64, canary Tally, limit float64) string {
	before := "no other version had visits to compare it with"
	if n := inForce.Visits(); n > 0 {
		before = fmt.Sprintf("the active version %s of %d", percent(k, n), n)
	}
	return fmt.Sprintf("the canary %s %s of %d visits, %s; the limit is a difference of %.3g%%",
		what, percent(ck, canary.Visits()), canary.Visits(), before, 100*limit)
}

func percent(k, n uint64) string { return fmt.Sprintf("%.3g%%", 100*float64(k)/float64(n)) }

// moved returns by how much the share k2 of n2 differs from k1 of n1 at least: the gap between
// their bounds, 0 if these overlap. Without any visits, the share is exactly 0.
func moved(k1, n1, k2, n2 uint64) float64 {
	lower1, upper1 := bounds(k1, n1)
	lower2, upper2 := bounds(k2, n2)
	switch {
	case lower2 > upper1:
		return lower2 - upper1
	case upper2 < lower1:
		return upper2 - lower1
	}
	return 0
}

// bounds returns the confidence interval of the true share after k of n visits were observed: all
// shares that could have produced the observation by chance.
func bounds(k, n uint64) (lower, upper float64) {
	if n == 0 {
		return 0, 0
	}
	seen := min(float64(k)/float64(n), 1)
	far := math.Log(2/doubt) / float64(n)
	return between(seen, 0, far), between(seen, 1, far)
}

// between returns the share between seen and end, which is 0 or 1, whose divergence from seen is
// far; or end, if its own divergence is less.
func between(seen, end, far float64) float64 {
	near := seen
	for range 40 { // bisection, to far more digits than are shown
		middle := (near + end) / 2
		if divergence(seen, middle) < far {
			near = middle
		} else {
			end = middle
		}
	}
	return end
}

// divergence is the Kullback–Leibler divergence of a coin with bias p from one
// with bias q.
func divergence(p, q float64) float64 {
	part := func(p, q float64) float64 {
		if p == 0 {
			return 0
		}
		return p * math.Log(p/q)
	}
	return part(p, q) + part(1-p, 1-q)
}
