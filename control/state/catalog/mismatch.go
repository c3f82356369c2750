package catalog

import (
	"fmt"
	"strings"

	"suodi/control/state"
	"suodi/raftstore"
)

// Mismatches describes the bindings of a filter whose parameters are not valid for the running
// versions, "" if all are. This happens when a version that requires another parameter is promoted
// after the binding was made.
func Mismatches(r raftstore.Reader, stored state.Filter, chain state.Chain) (string, error) {
	f, err := readFilter(r, stored.Filter)
	if err != nil || len(f.running) == 0 {
		return "", err
	}
	running, _, err := f.params()
	if err != nil {
		return "", err
	}
	var why error // of one of them
	suits := func(params []byte) bool {
		for _, declared := range running {
			if _, err := CompleteParams(declared, params); err != nil {
				why = err
				return false
			}
		}
		return true
	}
	where, err := bindingsWhere(r, f.name, chain, func(params []byte) bool { return !suits(params) })
	if err != nil || len(where) == 0 {
		return "", err
	}
	return fmt.Sprintf("bound with params that the running version does not accept: %s (%s); change them there", strings.Join(where, ", "), why), nil
}

// bindingsWhere names the chain, the domains and the number of links that bind a filter
// with parameters for which match is true.
func bindingsWhere(r raftstore.Reader, filter string, chain state.Chain, match func(params []byte) bool) (where []string, err error) {
	if place := chain.Place(filter); place != nil && match(place.GetParams()) {
		where = append(where, "the chain")
	}
	domains, err := state.Domains(r)
	if err != nil {
		return nil, err
	}
	for _, d := range domains {
		for _, b := range d.GetFilters() {
			if b.GetName() == filter && match(b.GetParams()) {
				where = append(where, "domain "+d.GetName())
			}
		}
	}
	links := 0
	err = state.BoundLinks(r, filter, func(params []byte) {
		if match(params) {
			links++
		}
	})
	switch {
	case links == state.MaxBound:
		where = append(where, fmt.Sprintf("%d links or more", links))
	case links == 1:
		where = append(where, "1 link")
	case links > 0:
		where = append(where, fmt.Sprintf("%d links", links))
	}
	return where, err
}
