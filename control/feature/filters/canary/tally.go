package canary

// Tally counts the decisions of one version of a filter: every visit is counted as one of Passed,
// Allowed, Denied, Guided, Routed and Failed, and may also count as Erred.
type Tally struct {
	Passed, Allowed, Denied, Guided, Routed uint64
	Failed                                  uint64 // the filter failed
	Erred                                   uint64 // a condition could not be decided
	// Led counts the routed visits by hashes of where they were led, each twice; older edges do not
	// report it.
	Led [32]uint64
}

// Visits returns the number of visits.
func (t Tally) Visits() uint64 {
	return t.Passed + t.Allowed + t.Denied + t.Guided + t.Routed + t.Failed
}

func (t *Tally) counts() [7]*uint64 {
	return [7]*uint64{&t.Passed, &t.Allowed, &t.Denied, &t.Guided, &t.Routed, &t.Failed, &t.Erred}
}

// Add returns the sum of both.
func (t Tally) Add(other Tally) Tally {
	mine, its := t.counts(), other.counts()
	for i := range mine {
		*mine[i] += *its[i]
	}
	for i := range t.Led {
		t.Led[i] += other.Led[i]
	}
	return t
}

// tellsWhere reports whether the routed visits are also counted by where they were led.
func (t Tally) tellsWhere() bool {
	sum := uint64(0)
	for _, n := range t.Led {
		sum += n
	}
	return sum >= t.Routed
}

// since returns the increase since an earlier reading of the same counters. For a counter that has
// decreased it is 0: its value may be from long before the earlier reading, and must not count as
// new.
func (t Tally) since(earlier Tally) Tally {
	mine, its := t.counts(), earlier.counts()
	for i := range mine {
		*mine[i] -= min(*mine[i], *its[i])
	}
	for i := range t.Led {
		t.Led[i] -= min(t.Led[i], earlier.Led[i])
	}
	return t
}
