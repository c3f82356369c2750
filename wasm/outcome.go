package wasm

import (
	"errors"
	"fmt"

	"suodi/wasm/abi"
)

// Outcome is what a filter decided about a visit.
type Outcome struct {
	Action abi.Action
	// Erred says that a condition could not be decided on the way.
	Erred bool
	// Canary says that the version which decided is the place's canary.
	Canary bool
	// Version numbers it.
	Version uint32
	// Code is the reason of a deny or guide, 0 for none; the deciding filter's
	// manifest tells what it means.
	Code uint32
	// At is the deciding filter's place; Chain.Len if the whole chain passed.
	At int
	// Filter is the deciding filter; nil if the whole chain passed.
	Filter *Filter
	// Fuel is what the deciding call used.
	Fuel int64
	// URL is the target of a route, borrowed from the slot. It is not validated: callers
	// must do that and report the result by Slot.Accept or Slot.Fail.
	URL []byte
	// Answer says more about the verdict; nil: there is none. Added is the query that it adds to the link's own
	// destination, borrowed from the slot until its next call.
	Answer *Answer
	Added  []byte
	// Err says that the filter returned no verdict, so that Action follows its fail mode;
	// or, with abi.ErrTooLarge, that the visit is too large for filters; or, with ErrWaits, that
	// it is to be served again. For a filter that was not called it is exactly ErrTripped or
	// ErrNoInstance.
	Err error
}

// Why a filter was not called.
var (
	// ErrTripped says that the filter broke too often and is tripped.
	ErrTripped = errors.New("the filter has been disabled because it failed too often")
	// ErrNoInstance says that visits broke instances faster than they were made.
	ErrNoInstance = errors.New("no instance of the filter is available")
)

var (
	// errVerdict says that a filter returned an invalid verdict.
	errVerdict = errors.New("bad verdict")
	// errTrap says that the guest trapped, including when it ran out of fuel.
	errTrap = errors.New("it trapped")
)

// Chain returns the active chain; it stays usable until the slot is released.
func (s *Slot) Chain() *Chain { return s.host.chain.Load() }

// Run passes s.Visit to the filters of the chain, beginning at place from, until one
// decides. A filter that breaks loses its instance and follows its fail mode: open lets
// the next one decide, closed denies with Err set, after which a caller may choose to
// continue from At+1. A filter that passes the visit with an Answer is returned too, and the caller continues from
// At+1. It does not allocate unless a filter breaks.
func (s *Slot) Run(chain *Chain, from int) Outcome {
	for i := from; i < chain.length; i++ {
		p := &chain.places[i]
		v := p.choose(&s.Visit)
		verdict, in, err := s.ask(v, p.params)
		if err == nil && verdict == abi.Verdict(abi.Pass) {
			s.tried(true)
			if s.Verdicts++; s.Verdicts > 0 {
				v.counters[s.Index].add(abi.Pass, s.Visit.Counts)
			}
			continue
		}
		outcome := s.judge(p, i, v, p.params, verdict, in, err)
		if outcome.Action != abi.Pass || outcome.Answer != nil {
			return outcome
		}
	}
	return Outcome{Action: abi.Pass, At: chain.length}
}

// Call passes s.Visit to the filter at one place, with the params of its binding. If the
// filter returns no verdict and fails open, the outcome is pass with Err set.
func (s *Slot) Call(chain *Chain, place int, params []byte) Outcome {
	p := &chain.places[place]
	v := p.choose(&s.Visit)
	verdict, in, err := s.ask(v, params)
	return s.judge(p, place, v, params, verdict, in, err)
}

// ask calls a filter.
func (s *Slot) ask(v *version, params []byte) (abi.Verdict, *instance, error) {
	f := v.filter
	if f.breaker.open.Load() {
		if !f.breaker.admits(s.host.config.Now()) {
			return 0, nil, ErrTripped
		}
		s.trying = f
	}
	in := f.instances[s.Index].instance
	if in == nil {
		if in = f.spare(&f.instances[s.Index]); in == nil {
			return 0, nil, ErrNoInstance
		}
	}
	if f.engine == engineGo {
		verdict, err := s.askGo(f, in, params)
		return verdict, in, err
	}
	if f.image != nil {
		s.dirty, s.dirtyBytes = append(s.dirty, in), s.dirtyBytes+int(f.size)
	}
	verdict, err := in.decide(s.host.ctx, &s.Visit, params, s)
	f.noteSpent(in.spent())
	return verdict, in, err
}

// askGo calls a filter of class go. Such calls may be long: a quarter of the
// slots may be in them at a time, so that other visits find one, and the time
// they take counts against the filter.
func (s *Slot) askGo(f *Filter, in *instance, params []byte) (abi.Verdict, error) {
	h := s.host
	defer h.inGo.Add(-1)
	if h.inGo.Add(1) > int64(max(1, len(h.slots)/4)) {
		return 0, ErrNoInstance
	}
	began := h.config.Now()
	verdict, err := in.decide(h.ctx, &s.Visit, params, s)
	if now := h.config.Now(); f.breaker.slow(now, now.Sub(began)) {
		s.trying = nil // too slow to close the breaker
	}
	return verdict, err
}

// tried ends the trial of a tripped filter, if this call was one.
func (s *Slot) tried(good bool) {
	if s.trying != nil && good {
		s.trying.breaker.reset()
	}
	s.trying = nil
}

// judge makes an outcome of a verdict, or of an error.
func (s *Slot) judge(p *place, at int, v *version, params []byte, verdict abi.Verdict, in *instance, err error) Outcome {
	outcome := Outcome{Action: verdict.Action(), Erred: verdict.Erred(), At: at, Version: v.number, Canary: v.canary, Filter: v.filter}
	switch {
	case err == abi.ErrTooLarge || err == ErrWaits: //nolint:errorlint // hot path; Encode and decide never wrap them
		s.tried(false)
		outcome.Action, outcome.Err = abi.Deny, err
		return outcome
	case err == ErrTripped || err == ErrNoInstance: //nolint:errorlint // as ask returns them
		return s.fallback(v, outcome, err)
	case err != nil:
		return s.broke(p, v, outcome, err)
	}
	if len(v.filter.answers) > 0 {
		if verdict, err = s.readAnswer(&outcome, verdict, params); err != nil {
			return s.broke(p, v, outcome, err)
		}
	}
	switch outcome.Action {
	case abi.Pass, abi.Allow, abi.Deny, abi.Guide:
		outcome.Code = verdict.Code()
	case abi.Route:
		url, err := in.url(s.url[:0], verdict, &s.Visit, params)
		if err != nil {
			return s.broke(p, v, outcome, err)
		}
		outcome.URL, outcome.Fuel = url, in.spent()
		return outcome // counted when its URL is accepted
	default:
		return s.broke(p, v, outcome, fmt.Errorf("%w: %s", errVerdict, outcome.Action))
	}
	outcome.Fuel = in.spent()
	s.count(v, &outcome)
	return outcome
}

// count counts a valid verdict.
func (s *Slot) count(v *version, outcome *Outcome) {
	s.tried(true)
	if s.Verdicts++; s.Verdicts <= 0 {
		return
	}
	line := &v.counters[s.Index]
	line.add(outcome.Action, s.Visit.Counts)
	if outcome.Erred {
		line.counts[countErred].Add(1)
	}
	if outcome.Action == abi.Route {
		line.lead(outcome.URL)
	}
}

// Accept reports that the URL of a route is valid, which counts the route.
func (s *Slot) Accept(chain *Chain, outcome *Outcome) {
	s.count(chain.version(outcome), outcome)
}

// Fail reports that the URL of a route is not allowed: the filter loses its instance, and
// the failure is counted. The result follows its fail mode: deny with Err set, or pass,
// after which the caller continues from At+1.
func (s *Slot) Fail(chain *Chain, outcome Outcome, reason error) Outcome {
	return s.broke(&chain.places[outcome.At], chain.version(&outcome), outcome, reason)
}

// broke counts a failure and discards the slot's instance: its state is unknown.
func (s *Slot) broke(p *place, v *version, outcome Outcome, reason error) Outcome {
	f := outcome.Filter
	f.failed()
	own := &f.instances[s.Index]
	if in := own.instance; in != nil {
		in.dirty, own.instance = false, nil
		s.host.refiller.enqueue(refill{f, in})
	}
	return s.fallback(v, outcome, fmt.Errorf("filter %s: %w", p.name, reason))
}

// fallback makes the outcome that follows a filter's fail mode.
func (s *Slot) fallback(v *version, outcome Outcome, reason error) Outcome {
	s.tried(false)
	if s.Verdicts++; s.Verdicts > 0 {
		v.counters[s.Index].counts[countFailed].Add(1)
	}
	outcome.Action, outcome.Code, outcome.URL, outcome.Erred, outcome.Err = abi.Pass, 0, nil, false, reason
	outcome.Answer, outcome.Added = nil, nil
	if v.filter.failClosed {
		outcome.Action = abi.Deny
	}
	return outcome
}
