package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
	"suodi/wasm"
	"suodi/wasm/filters"
)

// refreshFilters activates the filters of the chain in the table. A filter that cannot run is
// reported and its last good version stays active; the others are not affected.
func (r *Replica) refreshFilters() {
	r.step(StepFilters)
	chain, err := r.readChain()
	if err != nil { // keep the active filters
		r.logger.Error("cannot read filter chain", "error", err)
		r.mu.Lock()
		r.chainErr = err
		r.mu.Unlock()
		return
	}
	plan := r.planOf(chain)
	whole, err := r.install(&plan)
	if err != nil {
		r.logger.Error("cannot apply all filters, keeping the last good ones", "error", err)
	}
	if whole {
		if err := r.lastGood.save(plan.lastKnownGood()); err != nil {
			r.logger.Error("cannot save active filters for the next start", "error", err)
		}
	}
	statuses := plan.statuses()
	r.mu.Lock()
	r.filterStatuses = statuses
	r.chainErr = err
	r.mu.Unlock()
}

// Filters implements feed.Replica.
func (r *Replica) Filters() []*feedpb.FilterStatus {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.filterStatuses
}

func (r *Replica) readChain() (*feedpb.Chain, error) {
	chain := &feedpb.Chain{}
	value, found := r.table.Get(feed.BucketChain, nil)
	if !found {
		return chain, nil
	}
	if err := proto.Unmarshal(value, chain); err != nil {
		return nil, fmt.Errorf("chain: %w", err)
	}
	return chain, nil
}

// install activates a plan. Versions that the host refuses are replaced by the next best ones. The
// error lists everything that is wrong, even if the rest is active; whole is false if the host
// kept the previous plan.
func (r *Replica) install(p *plan) (whole bool, err error) {
	host := r.config.Filters
	for {
		err = host.Install(context.Background(), p.wasm())
		var refusal *wasm.Refusal
		if !errors.As(err, &refusal) {
			break
		}
		if dropped := r.dropRefused(p, refusal); !dropped {
			break
		}
	}
	if err != nil {
		p.markInactive(host.Chain().Uses(), err)
	}
	errs := []error{err}
	for filter := range p.each {
		for _, version := range []*planVersion{&filter.current, &filter.canary} {
			if version.err != nil {
				errs = append(errs, fmt.Errorf("filter %s version %d: %w", filter.name, version.wanted, version.err))
			}
		}
	}
	return err == nil, errors.Join(errs...)
}

// dropRefused removes a refused version from the plan wherever it occurs. It reports whether there
// was one.
func (r *Replica) dropRefused(p *plan, refusal *wasm.Refusal) (dropped bool) {
	for filter := range p.each {
		switch {
		case filter.name != refusal.Name:
		case refusal.Canary && filter.share > 0:
			filter.canary.err = refusal.Err
			filter.dropCanary()
			dropped = true
		case !refusal.Canary && filter.current.module != nil:
			filter.current.err = cmp.Or(filter.current.err, refusal.Err)
			r.substituteVersion(filter)
			dropped = true
		}
	}
	return dropped
}

// substituteVersion replaces a filter's version by the next best: the one that was last active, a
// shipped one, none.
func (r *Replica) substituteVersion(filter *planned) {
	version := &filter.current
	version.module, version.number, version.shipped = nil, 0, false
	if filter.substitute == substituteNone {
		filter.substitute = substituteLastGood
		if good := r.lastGood.find(filter.name); good != nil {
			version.module, version.number = good.Module, good.Version
			return
		}
	}
	if filter.substitute == substituteLastGood {
		filter.substitute = substituteShipped
		switch {
		case filter.name == answer.PlatformFilter:
			version.module, version.shipped = filters.Platform, true
			return
		case filter.failClosed:
			version.module = denyModule
			filter.params = nil // they may be why no version runs
			return
		}
	}
	filter.substitute = substitutePass
	if filter.canary.err == nil && filter.share > 0 {
		filter.canary.err = errors.New("a canary requires a working active version")
	}
	filter.dropCanary()
}
