package wasm

import (
	"context"
	"fmt"

	"suodi/wasm/abi"
)

// Plan lists the filters to activate: those that every visit passes, in order, and those
// that run only where a domain or a link names them.
type Plan struct{ Chain, Named []Binding }

// Binding is one place of a plan: which module runs and with which params.
type Binding struct {
	Name    string // the filter's name; no two of Plan.Named have the same
	Version uint32 // its number, for display
	Module  []byte
	// Own says that the module certainly comes from our own rule compiler: it is isolated
	// from uploaded ones.
	Own bool
	// Params are passed to the filter: at most abi.MaxParams bytes in the form of
	// abi.CanonicalParams. Named filters get theirs with each call.
	Params []byte
	Canary *Canary // a newer version for some of the visits; nil: none
}

// Canary is a version that a share of the visits gets.
type Canary struct {
	Version uint32
	Module  []byte
	Own     bool
	// Share is how many of MaxShare visits get it, chosen by the visit hash. A visit
	// without a hash gets it only if all visits do.
	Share uint32
}

// MaxShare is the share of a canary that every visit gets.
const MaxShare = 10_000

// source is a module to be loaded.
type source struct {
	module []byte
	own    bool
}

// Install activates a plan: once it returns, all visits run the new plan and none the old
// one. When a part of it cannot be loaded, nothing changes and the error is a *Refusal.
// Modules that are already loaded keep their instances; those loaded for a refused plan
// are kept for the next one, so that trying again without the refused module is cheap.
func (h *Host) Install(ctx context.Context, plan Plan) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return ErrClosed
	}
	b := builder{host: h, next: map[Hash]*Filter{}, chain: &Chain{length: len(plan.Chain), named: map[string]int{}}}
	if err := b.build(ctx, plan); err != nil {
		for _, f := range b.fresh {
			if h.loaded[f.hash] == nil {
				h.loaded[f.hash] = f
			} else { // the same module, without instances, is active
				f.close(ctx)
			}
		}
		return err
	}
	h.chain.Store(b.chain)
	h.Wait()
	for hash, f := range h.loaded {
		if b.next[hash] != f {
			f.close(ctx)
		}
	}
	h.loaded = b.next
	h.tallies.trim(b.chain)
	return nil
}

// Refusal says which module of a plan was refused. It wraps ErrRefused.
type Refusal struct {
	Name    string // the filter's
	Version uint32
	Canary  bool // that version is the canary
	Err     error
}

func (r *Refusal) Error() string {
	if r.Canary {
		return fmt.Sprintf("filter %s: canary version %d: %v", r.Name, r.Version, r.Err)
	}
	return fmt.Sprintf("filter %s: %v", r.Name, r.Err)
}

// Unwrap returns the reason.
func (r *Refusal) Unwrap() error { return r.Err }

// builder makes a chain from a plan.
type builder struct {
	host  *Host
	next  map[Hash]*Filter // what the new chain uses
	fresh []*Filter        // those loaded for it
	chain *Chain

	eager  bool  // the filters being added get all their instances at once
	memory int64 // bytes of all instances, once they are made
}

func (b *builder) build(ctx context.Context, plan Plan) error {
	b.eager = true
	for _, binding := range plan.Chain {
		if err := b.add(ctx, binding); err != nil {
			return err
		}
	}
	for i := range b.chain.places {
		b.chain.needs |= b.chain.NeedsAt(i)
		if b.chain.SeesAllPathsAt(i) {
			b.chain.seeingAll = append(b.chain.seeingAll, i)
		}
	}
	b.eager = false
	for _, binding := range plan.Named {
		if err := b.name(binding); err != nil {
			return &Refusal{Name: binding.Name, Version: binding.Version, Err: err}
		}
		if err := b.add(ctx, binding); err != nil {
			return err
		}
	}
	return nil
}

// name registers the next place for Chain.Named.
func (b *builder) name(binding Binding) error {
	if _, twice := b.chain.named[binding.Name]; twice {
		return fmt.Errorf("%w: two named filters have this name", ErrRefused)
	}
	if len(binding.Params) > 0 {
		return fmt.Errorf("%w: params of a named filter must be set where it is bound", ErrRefused)
	}
	b.chain.named[binding.Name] = len(b.chain.places)
	return nil
}

func (b *builder) add(ctx context.Context, binding Binding) error {
	refusal := &Refusal{Name: binding.Name, Version: binding.Version}
	if len(binding.Params) > abi.MaxParams {
		refusal.Err = fmt.Errorf("%w: %d bytes of params; the limit is %d", ErrRefused, len(binding.Params), abi.MaxParams)
		return refusal
	}
	p := place{name: binding.Name, params: binding.Params}
	if p.current, refusal.Err = b.version(ctx, edition{binding.Name, binding.Version}, source{binding.Module, binding.Own}); refusal.Err != nil {
		return refusal
	}
	if c := binding.Canary; c != nil && c.Share > 0 {
		p.share = min(c.Share, MaxShare)
		if p.canary, refusal.Err = b.version(ctx, edition{binding.Name, c.Version}, source{c.Module, c.Own}); refusal.Err != nil {
			refusal.Version, refusal.Canary = c.Version, true
			return refusal
		}
		p.canary.canary = true
	}
	b.chain.places = append(b.chain.places, p)
	return nil
}

// version finds or loads a module.
func (b *builder) version(ctx context.Context, e edition, from source) (version, error) {
	hash := HashOf(from.module)
	filter := b.next[hash]
	if filter == nil {
		var err error
		if filter, err = b.find(ctx, hash, from); err != nil {
			return version{}, err
		}
		b.next[hash] = filter
		b.memory += filter.footprint()
	}
	return version{number: e.number, filter: filter, counters: b.host.tallies.of(e, len(b.host.slots), len(filter.counts) > 0)}, nil
}

// find returns a loaded module, or loads it, with the instances that it needs. A named
// filter that moves into the chain is loaded again, since its instances belong to running
// visits.
func (b *builder) find(ctx context.Context, hash Hash, from source) (*Filter, error) {
	f := b.host.loaded[hash]
	if f != nil && (f.eager || !b.eager) {
		return f, b.afford(f)
	}
	f, err := b.host.load(ctx, from)
	if err != nil {
		return nil, err
	}
	if err = b.afford(f); err == nil && b.eager {
		err = f.fillSlots(ctx)
	}
	if err != nil {
		f.close(ctx)
		return nil, err
	}
	b.fresh = append(b.fresh, f)
	return f, nil
}

// afford refuses a filter that would exceed the limits.
func (b *builder) afford(f *Filter) error {
	limits := &b.host.config
	if len(b.next) == limits.Filters {
		return fmt.Errorf("%w: the limit of %d modules has been reached", ErrRefused, limits.Filters)
	}
	if b.memory+f.footprint() > limits.Memory {
		return fmt.Errorf("%w: its %d instances of %d KiB would bring the memory of all filters to %d MiB; the limit is %d MiB",
			ErrRefused, len(f.instances)+cap(f.spares), f.size>>10, (b.memory+f.footprint())>>20, limits.Memory>>20)
	}
	return nil
}
