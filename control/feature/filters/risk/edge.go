package risk

import (
	"context"
	"errors"
	"fmt"
	"time"

	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/filters/staging"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
	"suodi/wasm/visit"
)

// edge runs the filters of a setup in the order in which edges do.
type edge struct {
	*setup
	host    *wasm.Host
	request rollout.UsualRequest
	now     time.Time
}

// conditions are what edges work under.
type conditions struct {
	// traffic, in visits a second, reaches the limits that let no more through.
	traffic float64
	// isFromOneAddress says that it also reaches those for each address or network.
	isFromOneAddress bool
	// headers are added to those of browsers.
	headers map[string]string
	// now decides which links are open, also for visits that are moved to other times.
	now time.Time
}

// fate is what the filters do to a visit.
type fate struct {
	action abi.Action
	url    string
	by     cause
	// failed names a filter that failed on the way.
	failed string
}

// start returns an edge, to be closed.
func (s *setup) start(ctx context.Context, under conditions) (*edge, error) {
	host, err := wasm.NewHost(wasm.Config{
		Slots:     1,
		Go:        true, // Whether such modules are wanted was decided when they were pushed.
		Meter:     meter.Options{Compiled: true},
		Trip:      wasm.NeverTrip,
		Unlimited: true,
		Traffic:   under.traffic,

		FromOneAddress: under.isFromOneAddress,
	})
	if err != nil {
		return nil, err
	}
	if err := host.Install(ctx, s.plan); err != nil {
		return nil, errors.Join(fmt.Errorf("load the filters: %w", err), host.Close())
	}
	given := abi.Given{Headers: under.headers, Find: s.lists.Listed}
	return &edge{setup: s, host: host, request: rollout.UsualRequest{Given: given}, now: under.now}, nil
}

// decide returns the fate of a visit, if it came from some address.
func (e *edge) decide(sample *rollout.Sample, from address) (result fate) {
	slot := e.host.Acquire(0)
	defer slot.Release()
	slot.Visit = sample.Visit
	slot.Visit.IP = from
	if visited, isChanged := e.links[sample.Link]; isChanged {
		if closed, isClosed := closedFate(visited, e.now); isClosed {
			return closed
		}
		staging.SetLinkFields(&slot.Visit, visited, e.platforms)
	}
	e.request.Visit = &sample.Visit
	slot.Visit.More = &e.request
	chain := slot.Chain()
	for place := range chain.Len() {
		if result.meet(slot, place, chain.ParamsAt(place)) {
			return result
		}
	}
	for _, binding := range e.bound[sample.Link] {
		place, isActive := chain.Named([]byte(binding.GetName()))
		if isActive && result.meet(slot, place, binding.GetParams()) {
			return result
		}
	}
	return result
}

// meet passes the slot's visit to one filter, and reports whether that decides.
func (f *fate) meet(slot *wasm.Slot, place int, params []byte) (isDecided bool) {
	chain := slot.Chain()
	if slot.Visit.NoLink && !slot.SeesAllPaths(chain, place) {
		return false
	}
	name, filter := chain.At(place)
	outcome := slot.Call(chain, place, params)
	if errors.Is(outcome.Err, wasm.ErrNoInstance) { // An earlier visit broke it, which says nothing about this one.
		outcome = slot.Explain(chain, place, params).Outcome
	}
	if outcome.Err != nil {
		f.failed = name
	}
	if outcome.Action == abi.Pass {
		return false
	}
	f.action, f.url, f.by = outcome.Action, string(outcome.URL), cause{filter: name}
	if outcome.Err == nil && !outcome.Canary {
		titles := filter.Manifest().Rules
		if rule := int(slot.Rule(chain, place, params)); rule > 0 && rule <= len(titles) {
			f.by.rule = titles[rule-1]
		}
	}
	return true
}

// harmOf compares a visit's fates. Guiding somebody out of an app is ordinary, but leads nowhere in a browser.
func harmOf(before, after fate, isInBrowser bool) (harm, cause) {
	switch {
	case after.failed != "" && before.failed == "":
		return broken, cause{filter: after.failed}
	case after.action == abi.Deny && before.action != abi.Deny:
		return refused, after.by
	case before.action == abi.Deny: // Anything is better.
	case after.action == abi.Route && after.url != before.url:
		return diverted, after.by
	case after.action == abi.Guide && before.action != abi.Guide && isInBrowser:
		return diverted, after.by
	}
	return unharmed, cause{}
}

// isInBrowser reports whether a visit comes from no app that the setup knows.
func (s *setup) isInBrowser(v *abi.Visit) bool {
	browser, _ := s.platforms.ByID(visit.Browser)
	return v.App == browser.Number
}
