package replay

import (
	"context"
	"errors"
	"math/rand/v2"

	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/rules"
)

// keptVisits is how many visits the costs of rules are measured on.
const keptVisits = 500

// reservoir keeps an even sample of any number of visits (Vitter, "Random sampling with a reservoir", 1985).
type reservoir struct {
	visits  []keptVisit
	offered int
	// random is always seeded alike, so that the same log gives the same report.
	random rand.PCG
}

type keptVisit struct {
	abi.Visit
	// decidedBy is the number of the last rule that it reaches; 0: it reaches all.
	decidedBy int
}

func (r *reservoir) offer(v *abi.Visit, decidedBy int) {
	r.offered++
	at := len(r.visits)
	if at == keptVisits {
		at = int(r.random.Uint64() % uint64(r.offered))
	}
	if at >= keptVisits {
		return
	}
	kept := keptVisit{decidedBy: decidedBy}
	record := make([]byte, abi.BufferSize)
	size, err := v.Encode(record, v.Facts, nil)
	if err == nil {
		_, err = kept.Decode(append([]byte{}, record[:size]...))
	}
	kept.More = v.More
	switch {
	case err != nil: // Filters could not get it either.
	case at == len(r.visits):
		r.visits = append(r.visits, kept)
	default:
		r.visits[at] = kept
	}
}

// addCosts runs each rule of the new version on its own. Rules that share a search cost less together.
func (r *run) addCosts(ctx context.Context, report *Report) (err error) {
	set := r.New.Rules
	if set == nil {
		return nil
	}
	for i := range set.Rules {
		report.Rules[i].Line = set.Rules[i].Line
	}
	if len(set.Rules) > rules.MaxRules { // A site's rules are searched together, not one by one.
		return nil
	}
	host, err := newHost(wasm.Config{Unlimited: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, host.Close()) }()
	for i := range set.Rules {
		if err := ctx.Err(); err != nil {
			return err
		}
		module, err := set.CompileAlone(i)
		if err != nil {
			return err
		}
		if err := host.Install(ctx, wasm.Plan{Chain: []wasm.Binding{{Name: set.Name, Module: module}}}); err != nil {
			return err
		}
		report.Rules[i].Fuel = r.meanFuel(host, i+1)
	}
	return nil
}

// meanFuel returns what the host's only filter takes on the kept visits that reach a rule, or nil if none does.
func (r *run) meanFuel(host *wasm.Host, rule int) *int {
	slot := host.Acquire(0)
	defer slot.Release()
	fuel, visits := 0, 0
	for _, kept := range r.kept.visits {
		if kept.decidedBy == 0 || kept.decidedBy >= rule {
			slot.Visit = kept.Visit
			fuel += int(slot.Call(slot.Chain(), 0, r.New.Params).Fuel)
			visits++
		}
	}
	if visits == 0 {
		return nil
	}
	return new(fuel / visits)
}
