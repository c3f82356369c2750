package edge

import (
	"bytes"
	"errors"
	"slices"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/wasm"
	"suodi/wasm/filters"
)

// platformFilter enforces links' allow and guard sets.
const platformFilter = "platform"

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
		for _, f := range list {
			if !yield(f) {
				return
			}
		}
	}
}

// planOf looks up the modules of a chain. A chain without the platform filter gets the embedded
// one, so that links' allow and guard sets are always enforced.
func (r *replica) planOf(chain *feedpb.Chain) plan {
	var p plan
	for _, b := range chain.GetBindings() {
		p.chain = append(p.chain, r.planned(b))
	}
	for _, b := range chain.GetNamed() {
		p.named = append(p.named, r.planned(b))
	}
	if !slices.ContainsFunc(p.chain, func(f *planned) bool { return f.name == platformFilter }) {
		p.chain = append([]*planned{embeddedPlatform()}, p.chain...)
	}
	return p
}

func embeddedPlatform() *planned {
	return &planned{name: platformFilter, current: planVersion{module: filters.Platform, shipped: true}, substitute: substituteShipped}
}

func (r *replica) planned(b *feedpb.Binding) *planned {
	f := &planned{
		name: b.GetFilter(), params: b.GetParams(), failClosed: b.GetFailClosed(), current: r.version(b.GetVersion(), b.GetHash()),
	}
	if c := b.GetCanary(); c != nil {
		switch {
		case slices.Contains(c.GetEdges(), r.server.config.ID):
			f.share = wasm.MaxShare
		case len(c.GetEdges()) == 0:
			f.share = c.GetShare()
		}
		if f.share > 0 {
			f.canary = r.version(c.GetVersion(), c.GetHash())
		}
		if f.canary.module == nil {
			f.share = 0
		}
	}
	if f.current.module == nil {
		r.substituteVersion(f)
	}
	return f
}

func (r *replica) version(number uint32, hash []byte) planVersion {
	v := planVersion{wanted: number, number: number}
	module, found := r.server.table.Get(feed.BucketModules, hash)
	switch sum := wasm.HashOf(module); {
	case !found:
		v.err = errors.New("its module was not received")
	case !bytes.Equal(sum[:], hash):
		v.err = errors.New("its module does not match its hash")
	default:
		v.module, v.shipped = module, bytes.Equal(module, filters.Platform)
	}
	return v
}

// wasm converts the plan for the filter host.
func (p *plan) wasm() wasm.Plan {
	var to wasm.Plan
	for _, part := range []struct {
		from []*planned
		to   *[]wasm.Binding
	}{{p.chain, &to.Chain}, {p.named, &to.Named}} {
		for _, f := range part.from {
			if f.current.module == nil {
				continue // equivalent to a filter that passes
			}
			b := wasm.Binding{
				Name: f.name, Version: f.current.number, Module: f.current.module, Params: f.params, Own: f.current.shipped,
			}
			if f.share > 0 {
				b.Canary = &wasm.Canary{
					Version: f.canary.number, Module: f.canary.module, Share: f.share, Own: f.canary.shipped,
				}
			}
			*part.to = append(*part.to, b)
		}
	}
	return to
}

// statuses returns the filters' status as it is reported to the control plane.
func (p *plan) statuses() []*feedpb.FilterStatus {
	var all []*feedpb.FilterStatus
	seen := map[string]bool{} // a filter may be both in the chain and named
	for f := range p.each {
		if seen[f.name] {
			continue
		}
		seen[f.name] = true
		all = append(all, f.status(&f.current, false))
		if f.share > 0 || f.canary.err != nil {
			all = append(all, f.status(&f.canary, true))
		}
	}
	return all
}

func (f *planned) status(v *planVersion, canary bool) *feedpb.FilterStatus {
	status := &feedpb.FilterStatus{Name: f.name, Version: v.wanted, Canary: canary}
	if v.module != nil {
		hash := wasm.HashOf(v.module)
		status.Hash = hash[:]
	}
	if v.err != nil {
		status.Error = v.err.Error()
	}
	return status
}

// lastKnownGood returns the active filters that are worth keeping for the next start: all but the
// shipped ones.
func (p *plan) lastKnownGood() []goodFilter {
	var all []goodFilter
	seen := map[string]bool{}
	for f := range p.each {
		if v := &f.current; v.module != nil && !v.shipped && f.substitute <= substituteLastGood && !seen[f.name] {
			seen[f.name] = true
			all = append(all, goodFilter{Filter: f.name, Version: v.number, Hash: wasm.HashOf(v.module).String(), Module: v.module})
		}
	}
	return all
}

// markInactive marks the versions that are not active after the host refused the whole plan and
// kept the previous one.
func (p *plan) markInactive(uses []wasm.Use, reason error) {
	for f := range p.each {
		for canary, v := range map[bool]*planVersion{false: &f.current, true: &f.canary} {
			runs := slices.IndexFunc(uses, func(u wasm.Use) bool { return u.Name == f.name && u.Canary == canary })
			switch {
			case v.err != nil || v.module == nil:
			case runs < 0 || uses[runs].Filter.Hash() != wasm.HashOf(v.module):
				v.err, v.module = reason, nil
			}
		}
	}
}
