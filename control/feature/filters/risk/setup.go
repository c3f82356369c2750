package risk

import (
	"cmp"
	"slices"
	"time"

	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/filters/staging"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// setup is everything by which edges decide about some visits, before or after a change.
type setup struct {
	platforms *visit.Catalog
	// platformsAt is the revision of their last change.
	platformsAt link.Revision
	plan        wasm.Plan
	// bound has the filters that each visited link and its domain bind.
	bound map[link.Key][]*feedpb.FilterBinding
	// links replace those that are stored, and what edges recorded of them.
	links versions
	lists list.Sets
	zones zoneOf

	// edges is how many are connected.
	edges int
	needs abi.Facts
	asks  []abi.Ask
	// seesAllPaths says that some filter also runs where no link is.
	seesAllPaths bool
	// rates are those of the limits that count all visits together, in visits a second.
	rates []float64
	// addressRates are those of the limits for each address or network.
	addressRates []float64
	// readsHeaders has the names of the filters that read headers or cookies.
	readsHeaders map[string]bool
	// texts are the rule sets and parameters, in which dates and addresses may stand.
	texts [][]byte
}

// readSetup returns the setup for the visits to some links.
func readSetup(
	r raftstore.Reader, visited []link.Key, links versions, edges int, lists *namedlist.Cache,
) (*setup, error) {
	s := &setup{links: links, edges: edges, readsHeaders: map[string]bool{}}
	stored, err := state.Platforms(r)
	if err != nil {
		return nil, err
	}
	s.platformsAt = state.NewestPlatform(stored)
	if s.platforms, err = staging.Platforms(r); err != nil {
		return nil, err
	}
	if s.zones, err = catalog.ReadTimeZones(r); err != nil {
		return nil, err
	}
	if s.bound, err = readBound(r, visited, links); err != nil {
		return nil, err
	}
	if err := s.readPlan(r); err != nil {
		return nil, err
	}
	s.lists, err = lists.Sets(r, s.asks)
	return s, err
}

func readBound(r raftstore.Reader, visited []link.Key, links versions) (map[link.Key][]*feedpb.FilterBinding, error) {
	domains, err := state.Domains(r)
	if err != nil {
		return nil, err
	}
	ofDomain := map[link.Domain][]*feedpb.FilterBinding{}
	for _, domain := range domains {
		ofDomain[link.Domain(domain.GetName())] = domain.GetFilters()
	}
	bound := map[link.Key][]*feedpb.FilterBinding{}
	for _, key := range visited {
		bound[key] = ofDomain[key.Domain]
	}
	err = state.GetLinks(r, visited, func(i int, found *link.Link) {
		own := cmp.Or(links[visited[i]], found).Filters
		bound[visited[i]] = slices.Concat(ofDomain[visited[i].Domain], state.FromBindings(own))
	})
	return bound, err
}

// readPlan reads the chain, and those other filters that are bound.
func (s *setup) readPlan(r raftstore.Reader) error {
	chain, err := state.RunningChain(r)
	if err != nil {
		return err
	}
	for _, filter := range chain.GetBindings() {
		binding, err := s.readFilter(r, filter)
		if err != nil {
			return err
		}
		s.plan.Chain = append(s.plan.Chain, binding)
	}
	isBound := s.noteBindings()
	for _, filter := range chain.GetNamed() {
		if !isBound[filter.GetFilter()] {
			continue
		}
		binding, err := s.readFilter(r, filter)
		if err != nil {
			return err
		}
		s.plan.Named = append(s.plan.Named, binding)
	}
	return nil
}

// noteBindings keeps the parameters of bound filters among the texts, and returns their names.
func (s *setup) noteBindings() (isBound map[string]bool) {
	isBound = map[string]bool{}
	isKept := map[string]bool{}
	for _, bindings := range s.bound {
		for _, binding := range bindings {
			isBound[binding.GetName()] = true
			if params := binding.GetParams(); !isKept[string(params)] {
				isKept[string(params)] = true
				s.texts = append(s.texts, params)
			}
		}
	}
	return isBound
}

func (s *setup) readFilter(r raftstore.Reader, filter *feedpb.Binding) (binding wasm.Binding, err error) {
	name := filter.GetFilter()
	binding = wasm.Binding{Name: name, Version: filter.GetVersion(), Params: filter.GetParams()}
	s.texts = append(s.texts, binding.Params)
	binding.Module, err = s.readVersion(r, name, binding.Version)
	if canary := filter.GetCanary(); err == nil && canary != nil {
		binding.Canary = &wasm.Canary{Version: canary.GetVersion(), Share: s.shareOf(canary)}
		binding.Canary.Module, err = s.readVersion(r, name, canary.GetVersion())
	}
	return binding, err
}

// shareOf returns a canary's share of all visits, as if each edge had as many as any other.
func (s *setup) shareOf(canary *feedpb.BindingCanary) uint32 {
	chosen := len(canary.GetEdges())
	if chosen == 0 {
		return canary.GetShare()
	}
	return uint32(wasm.MaxShare * chosen / max(s.edges, chosen))
}

// readVersion notes what a version of a filter depends on, and returns its module.
func (s *setup) readVersion(r raftstore.Reader, name string, number uint32) ([]byte, error) {
	if number == 0 {
		return state.PassModule(), nil
	}
	version, err := state.GetVersion(r, name, number)
	if err != nil {
		return nil, err
	}
	source, err := staging.SourceOf(r, version)
	if err != nil {
		return nil, err
	}
	s.texts = append(s.texts, source)
	manifest := namedlist.ManifestOf(version.GetManifest())
	s.needs |= manifest.Facts()
	s.seesAllPaths = s.seesAllPaths || manifest.Paths == abi.AllPaths
	if len(version.GetManifest()) == 0 {
		s.needs |= abi.AllFacts
	}
	s.asks = append(s.asks, manifest.Asked()...)
	s.readsHeaders[name] = s.readsHeaders[name] || rollout.ReadsHeaders(manifest.Asked())
	for _, count := range manifest.Counts {
		switch {
		case count.Limit == 0:
		case count.By == "":
			s.rates = append(s.rates, count.Rate())
		default:
			s.addressRates = append(s.addressRates, count.Rate())
		}
	}
	return state.Module(r, version.GetHash())
}

// zoneOf returns the time zone of a domain.
type zoneOf = func(link.Domain) *time.Location
