package edge

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/wasm"
	"suodi/wasm/filters"
)

// refreshFilters activates the filters of the chain in the table. A filter that cannot run is
// reported and its last good version stays active; the others are not affected.
func (r *replica) refreshFilters() {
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
	r.filters, r.chainErr = statuses, err
	r.mu.Unlock()
}

func (r *replica) readChain() (*feedpb.Chain, error) {
	chain := &feedpb.Chain{}
	value, found := r.server.table.Get(feed.BucketChain, nil)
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
func (r *replica) install(p *plan) (whole bool, err error) {
	host := r.server.host
	for {
		err = host.Install(context.Background(), p.wasm())
		var refusal *wasm.Refusal
		if !errors.As(err, &refusal) || !r.dropRefused(p, refusal) {
			break
		}
	}
	if err != nil {
		p.markInactive(host.Chain().Uses(), err)
	}
	errs := []error{err}
	for f := range p.each {
		for _, v := range []*planVersion{&f.current, &f.canary} {
			if v.err != nil {
				errs = append(errs, fmt.Errorf("filter %s version %d: %w", f.name, v.wanted, v.err))
			}
		}
	}
	return err == nil, errors.Join(errs...)
}

// dropRefused removes a refused version from the plan wherever it occurs. It reports whether there
// was one.
func (r *replica) dropRefused(p *plan, refusal *wasm.Refusal) (ok bool) {
	for f := range p.each {
		switch {
		case f.name != refusal.Name:
		case refusal.Canary && f.share > 0:
			f.canary.err, f.canary.module, f.share = refusal.Err, nil, 0
			ok = true
		case !refusal.Canary && f.current.module != nil:
			if f.current.err == nil {
				f.current.err = refusal.Err
			}
			r.substituteVersion(f)
			ok = true
		}
	}
	return ok
}

// substituteVersion replaces a filter's version by the next best: the one that was last active, a
// shipped one, none.
func (r *replica) substituteVersion(f *planned) {
	v := &f.current
	v.module, v.number, v.shipped = nil, 0, false
	if f.substitute == substituteNone {
		f.substitute = substituteLastGood
		if good := r.lastGood.find(f.name); good != nil {
			v.module, v.number = good.Module, good.Version
			return
		}
	}
	if f.substitute == substituteLastGood {
		f.substitute = substituteShipped
		switch {
		case f.name == platformFilter:
			v.module, v.shipped = filters.Platform, true
			return
		case f.failClosed:
			v.module, f.params = denyModule, nil // they may be the cause
			return
		}
	}
	f.substitute = substitutePass
	if f.canary.err == nil && f.share > 0 {
		f.canary.err = errors.New("a canary requires a working active version")
	}
	f.canary.module, f.share = nil, 0
}
