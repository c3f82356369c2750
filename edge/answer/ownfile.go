package answer

import "suodi/wasm/abi"

// A domain without an origin has two files that nobody has asked for: no favicon, and a robots.txt that allows all.
// When a domain's rules send its paths elsewhere, these go along.

// isUnwantedFile reports whether a visit to a domain with filters asks for one of these.
func (v *visit) isUnwantedFile(path []byte) bool {
	if len(v.domain.filters) == 0 || v.domain.site != nil || v.post || v.isHop {
		return false
	}
	switch string(path) {
	case pathFavicon:
		return v.domain.files.at(path) == nil
	case pathRobots:
		return string(v.domain.files.at(path).body) == defaultRobots
	}
	return false
}

// offerFileToFilters lets the domain's own filters route the visit.
func (v *visit) offerFileToFilters() flow {
	v.boundFilters = v.buffers.boundFilters[:0]
	return v.bindDomainAt(vacancyOwnFile)
}

// ignoreRefusalOfFile keeps the file from what filters do to other paths, unless they route it.
func (v *visit) ignoreRefusalOfFile() {
	if v.vacancy == vacancyOwnFile && v.verdict.Action != abi.Route {
		v.verdict.Action, v.verdict.Answer, v.answers = abi.Pass, nil, nil
	}
}
