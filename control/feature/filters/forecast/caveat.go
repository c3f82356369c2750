package forecast

import (
	"fmt"
	"slices"
	"strings"

	"suodi/control/feature/filters/namedlist"
	"suodi/wasm/abi"
)

// caveats returns what a forecast cannot see, as clauses. Lacking are the facts that no recorded visit has.
func (v *versions) caveats(lacking []string) (clauses []string) {
	active, candidate := v.active, v.candidate
	next := namedlist.ManifestOf(candidate.Manifest)
	if len(lacking) > 0 {
		clauses = append(clauses, fmt.Sprintf("recent visits were recorded without %s", strings.Join(lacking, ", ")))
	}
	clauses = append(clauses, AssumedFacts(slices.Concat(active.Manifest.AskedFacts(), next.AskedFacts()))...)
	if v.readHeaders() {
		clauses = append(clauses, AssumedHeaders)
	}
	unusual := slices.DeleteFunc(
		slices.Clone(candidate.Asks()),
		func(ask abi.Ask) bool { return !isUnusual(ask) },
	)
	if names := withUnrecorded(nil, unusual); len(names) > 0 {
		clauses = append(clauses, fmt.Sprintf("nobody knows how many visitors send %s", strings.Join(names, ", ")),
			"a canary would show it")
	}
	if (active.Manifest.Facts()|candidate.Needs)&abi.FactIP != 0 {
		clauses = append(clauses,
			"edges record only the network of an address, so rules about single addresses are not counted correctly")
	}
	isLimit := func(count abi.Counted) bool { return count.Limit > 0 }
	if slices.ContainsFunc(next.Counts, isLimit) {
		clauses = append(clauses, "limits are taken as not reached")
	}
	if active.IsOutsideChain {
		clauses = append(clauses, "the filter is not in the chain: it runs only where it is bound by name, "+
			"but this forecast is based on visits to all links")
	}
	return clauses
}

// AssumedFacts returns the clauses for a result that rests on some asked facts, each once. No sample has them.
func AssumedFacts(facts []*abi.AskedFact) (clauses []string) {
	for _, fact := range facts {
		clause := fmt.Sprintf("recent visits were recorded without %s", fact.Name)
		if fact.Usual != "" {
			clause = fmt.Sprintf("edges do not record %s, so it was taken to be %s", "visit."+fact.Name, fact.Usual)
		}
		if !slices.Contains(clauses, clause) {
			clauses = append(clauses, clause)
		}
	}
	return clauses
}
