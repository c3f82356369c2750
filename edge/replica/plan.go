package replica

import (
	"bytes"
	"errors"
	"slices"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
	"suodi/wasm"
	"suodi/wasm/filters"
)

// plan is the set of filters that should be active.
type plan struct{ chain, named []*planned }

// planned is one filter of a plan: the version the feed asks for and what runs in its place.
type planned struct {
	name            string
	params          []byte
	failClosed      bool // if no version can run, visits are refused
	current, canary planVersion
	share           uint32 // of the canary; 0: none on this edge
	substitute      substitute
}

// substitute is what runs in place of a filter version that cannot.
type substitute uint8

const (
	substituteNone substitute = iota
	substituteLastGood
	substituteShipped
	substitutePass
)

// planVersion is one version of a filter.
type planVersion struct {
	wanted  uint32 // its number
	number  uint32 // of the version that runs, normally the wanted one
	module  []byte // that runs; nil: none
	shipped bool   // the module is shipped with the edge
	err     error  // why the wanted version is not active
}

func (p *plan) each(yield func(*planned) bool) {
	for _, list := range [][]*planned{p.chain, p.named} {
		for _, filter := range list {
			if !yield(filter) {
				return
			}
		}
	}
}

// planOf looks up the modules of a chain. A chain without the platform filter gets the embedded
// one, so that links' allow and guard sets are always enforced.
func (r *Replica) planOf(chain *feedpb.Chain) plan {
	var p plan
	for _, binding := range chain.GetBindings() {
		p.chain = append(p.chain, r.planned(binding))
	}
	for _, binding := range chain.GetNamed() {
		p.named = append(p.named, r.planned(binding))
	}
	if !slices.ContainsFunc(p.chain, func(filter *planned) bool { return filter.name == answer.PlatformFilter }) {
		p.chain = append([]*planned{embeddedPlatform()}, p.chain...)
	}
	return p
}

func embeddedPlatform() *planned {
	return &planned{
		name:       answer.PlatformFilter,
		current:    planVersion{module: filters.Platform, shipped: true},
		substitute: substituteShipped,
	}
}

// dropCanary gives all visits to the current version.
func (filter *planned) dropCanary() {
	filter.canary.module = nil
	filter.share = 0
}

// planned plans one filter of a chain.
func (r *Replica) planned(binding *feedpb.Binding) *planned {
	filter := &planned{
		name:       binding.GetFilter(),
		params:     binding.GetParams(),
		failClosed: binding.GetFailClosed(),
		current:    r.version(binding.GetVersion(), binding.GetHash()),
	}
	canary := binding.GetCanary() // without one, the share is 0
	switch {
	case slices.Contains(canary.GetEdges(), r.config.EdgeID):
		filter.share = wasm.MaxShare
	case len(canary.GetEdges()) == 0:
		filter.share = canary.GetShare()
	}
	if filter.share > 0 {
		filter.canary = r.version(canary.GetVersion(), canary.GetHash())
	}
	if filter.canary.module == nil {
		filter.dropCanary()
	}
	if filter.current.module == nil {
		r.substituteVersion(filter)
	}
	return filter
}

// version looks up the module of a version.
func (r *Replica) version(number uint32, hash []byte) planVersion {
	version := planVersion{wanted: number, number: number}
	module, found := r.table.Get(feed.BucketModules, hash)
	sum := wasm.HashOf(module)
	switch {
	case !found:
		version.err = errors.New("its module was not received")
	case !bytes.Equal(sum[:], hash):
		version.err = errors.New("its module does not match its hash")
	default:
		version.module, version.shipped = module, bytes.Equal(module, filters.Platform)
	}
	return version
}

// statuses returns the filters' status as it is reported to the control plane.
func (p *plan) statuses() []*feedpb.FilterStatus {
	var all []*feedpb.FilterStatus
	seen := map[string]bool{} // a filter may be both in the chain and named
	for filter := range p.each {
		if seen[filter.name] {
			continue
		}
		seen[filter.name] = true
		all = append(all, filter.status(&filter.current, false))
		if filter.share > 0 || filter.canary.err != nil {
			all = append(all, filter.status(&filter.canary, true))
		}
	}
	return all
}

func (filter *planned) status(version *planVersion, canary bool) *feedpb.FilterStatus {
	status := &feedpb.FilterStatus{Name: filter.name, Version: version.wanted, Canary: canary}
	if version.module != nil {
		hash := wasm.HashOf(version.module)
		status.Hash = hash[:]
	}
	if version.err != nil {
		status.Error = version.err.Error()
	}
	return status
}

// lastKnownGood returns the active filters that are worth keeping for the next start: all but the
// shipped ones.
func (p *plan) lastKnownGood() []goodFilter {
	var all []goodFilter
	seen := map[string]bool{}
	for filter := range p.each {
		version := &filter.current
		if version.module == nil || version.shipped || filter.substitute > substituteLastGood || seen[filter.name] {
			continue
		}
		seen[filter.name] = true
		hash := wasm.HashOf(version.module).String()
		all = append(all, goodFilter{Filter: filter.name, Version: version.number, Hash: hash, Module: version.module})
	}
	return all
}

// wasm converts the plan for the filter host.
func (p *plan) wasm() wasm.Plan {
	return wasm.Plan{Chain: bindingsOf(p.chain), Named: bindingsOf(p.named)}
}

func bindingsOf(list []*planned) (bindings []wasm.Binding) {
	for _, filter := range list {
		if filter.current.module == nil {
			continue // that is the same as a filter that passes
		}
		binding := wasm.Binding{
			Name:    filter.name,
			Version: filter.current.number,
			Module:  filter.current.module,
			Params:  filter.params,
			Own:     filter.current.shipped,
		}
		if filter.share > 0 {
			binding.Canary = &wasm.Canary{
				Version: filter.canary.number,
				Module:  filter.canary.module,
				Share:   filter.share,
				Own:     filter.canary.shipped,
			}
		}
		bindings = append(bindings, binding)
	}
	return bindings
}

// markInactive marks the versions that are not active after the host refused the whole plan and kept the previous one.
func (p *plan) markInactive(uses []wasm.Use, reason error) {
	for filter := range p.each {
		for isCanary, version := range map[bool]*planVersion{false: &filter.current, true: &filter.canary} {
			if version.err != nil || version.module == nil {
				continue
			}
			at := slices.IndexFunc(uses, func(use wasm.Use) bool {
				return use.Name == filter.name && use.Canary == isCanary
			})
			if at < 0 || uses[at].Filter.Hash() != wasm.HashOf(version.module) {
				version.err = reason
				version.module = nil
			}
		}
	}
}
