package guard

import (
	"slices"

	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/filters/vetting"
	"suodi/control/state"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// side is the cluster before a change or after it.
type side struct {
	reader raftstore.Reader
	setup  *model.Setup
	edge   *model.Edge // nil until it is opened
	// filters are the versions that the edge runs, as readFilters has last found them.
	filters filters
}

func readSide(r raftstore.Reader, sources model.Sources) (*side, error) {
	setup, err := model.Read(r, sources)
	return &side{reader: r, setup: setup}, err
}

// readFilters finds out what the edge's filters depend on. It runs more of them once visits have found links that bind
// some.
func (s *side) readFilters() error {
	s.filters = nil
	for _, running := range s.edge.Running() {
		if running.Version == 0 { // It passes every visit that its canary does not get.
			continue
		}
		version, err := state.GetVersion(s.reader, running.Name, running.Version)
		if err != nil {
			return err
		}
		read := filter{name: running.Name, Manifest: namedlist.ManifestOf(version.GetManifest()), needs: abi.AllFacts}
		if len(version.GetManifest()) > 0 {
			read.needs = read.Facts()
		}
		if read.source, err = vetting.SourceOf(s.reader, version); err != nil {
			return err
		}
		s.filters = append(s.filters, read)
	}
	return nil
}

// texts returns the rule sets of some filters, and all parameters. Dates and addresses may stand in them.
func (s *side) texts(of filters) [][]byte {
	texts := s.edge.Params()
	for _, f := range of {
		texts = append(texts, f.source)
	}
	return texts
}

// filter is a version of a filter, by what its decisions depend on.
type filter struct {
	abi.Manifest
	name   string
	needs  abi.Facts
	source []byte // nil for a module
}

type filters []filter

func (all filters) where(isWanted func(*filter) bool) (wanted filters) {
	for i := range all {
		if isWanted(&all[i]) {
			wanted = append(wanted, all[i])
		}
	}
	return wanted
}

// reading returns those that read any of some facts.
func (all filters) reading(facts abi.Facts) filters {
	return all.where(func(f *filter) bool { return f.needs&facts != 0 })
}

func (all filters) needs() (needs abi.Facts) {
	for _, f := range all {
		needs |= f.needs
	}
	return needs
}

func (all filters) asks() (asks []abi.Ask) {
	for _, f := range all {
		asks = append(asks, f.Asked()...)
	}
	return asks
}

func (all filters) has(name string) bool {
	return slices.ContainsFunc(all, func(f filter) bool { return f.name == name })
}

// named returns the versions of one filter.
func (all filters) named(name string) filters {
	return all.where(func(f *filter) bool { return f.name == name })
}

func (all filters) askedFacts() (facts []*abi.AskedFact) {
	for _, f := range all {
		facts = append(facts, f.AskedFacts()...)
	}
	return facts
}

// seeAllPaths reports whether one of them also runs where no link is.
func (all filters) seeAllPaths() bool {
	return slices.ContainsFunc(all, func(f filter) bool { return f.Paths == abi.AllPaths })
}

// rates returns what their limits let through in visits a second, each once and the least first: those for all visits
// together, and those for each address or network.
func (all filters) rates() (ofAll, ofEach []float64) {
	for _, f := range all {
		for _, count := range f.Counts {
			switch {
			case count.Limit == 0:
			case count.By == "":
				ofAll = append(ofAll, count.Rate())
			default:
				ofEach = append(ofEach, count.Rate())
			}
		}
	}
	slices.Sort(ofAll)
	slices.Sort(ofEach)
	return slices.Compact(ofAll), slices.Compact(ofEach)
}

// concernedBy returns those whose decisions a change may alter. The others can only come to see other visits.
func (all filters) concernedBy(change Change) filters {
	return all.where(func(f *filter) bool {
		switch change.Kind {
		case "filter":
			return f.name == change.Name
		case "list":
			return slices.ContainsFunc(f.Asked(), func(ask abi.Ask) bool { return ask.List == change.Name })
		}
		return true
	})
}
