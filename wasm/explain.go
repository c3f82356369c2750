package wasm

import (
	"time"

	"suodi/wasm/abi"
)

// Explanation is an outcome with its cause.
type Explanation struct {
	Outcome
	Name string
	// Rule is the number of the deciding rule, from 1, and RuleName its name in the
	// manifest; 0 if none decided or the filter does not export rules.
	Rule     uint32
	RuleName string
	// Took is how long the call took.
	Took time.Duration
}

// Explain is Call with an explanation; when params is nil it uses the chain's. It has no
// side effects: nothing is counted, and the visit runs in an instance of its own, so that
// a filter that keeps state answers as if it were new. A tripped filter is not called
// here either. It is slow.
func (s *Slot) Explain(chain *Chain, place int, params []byte) Explanation {
	p := &chain.places[place]
	if params == nil {
		params = p.params
	}
	v := p.choose(&s.Visit)
	f := v.filter
	e := Explanation{Name: p.name, Outcome: Outcome{At: place, Version: v.number, Canary: v.canary, Filter: f}}
	if f.Tripped() {
		e.Err = ErrTripped
	} else {
		e.Err = s.explain(&e, params)
	}
	if e.Err != nil {
		e.Answer, e.Added = nil, nil
	}
	switch {
	case e.Err == nil:
	case e.Err == abi.ErrTooLarge: //nolint:errorlint // as Run does
		e.Action = abi.Deny
	case f.failClosed:
		e.Action, e.URL, e.Code = abi.Deny, nil, 0
	default:
		e.Action, e.URL, e.Code = abi.Pass, nil, 0
	}
	return e
}

// Rule returns the number of the rule by which the filter at a place decides about s.Visit, from 1; 0: none
// does, or the filter has no rules or writes memory. It counts nothing.
func (s *Slot) Rule(chain *Chain, place int, params []byte) uint32 {
	f := chain.places[place].choose(&s.Visit).filter
	in := f.instances[s.Index].instance
	if !f.rule || in == nil || !in.simple {
		return 0
	}
	rule, err := in.rule(s.host.ctx, &s.Visit, params)
	if err != nil {
		return 0
	}
	return rule
}

// explain runs the visit in an instance that is thrown away.
func (s *Slot) explain(e *Explanation, params []byte) error {
	f, ctx := e.Filter, s.host.ctx
	in, err := f.instantiate(ctx)
	if err != nil {
		return err
	}
	defer in.close(ctx)
	if in.peeks = true; len(f.counts) > 0 { // with the answers, what follows is the decision
		if _, err = in.decide(ctx, &s.Visit, params, s); err != nil {
			return err
		}
	}
	if f.rule {
		if e.Rule, err = in.rule(ctx, &s.Visit, params); err != nil {
			return err
		}
		if names := f.module.Manifest.Rules; e.Rule > 0 && uint64(e.Rule) <= uint64(len(names)) {
			e.RuleName = names[e.Rule-1]
		}
	}
	began := time.Now()
	verdict, err := in.call(ctx, &s.Visit, params)
	e.Took, e.Fuel = time.Since(began), in.spent()
	if err != nil {
		return err
	}
	if len(f.answers) > 0 {
		if verdict, err = s.readAnswer(&e.Outcome, verdict, params); err != nil {
			return err
		}
	}
	e.Action, e.Erred, e.Code = verdict.Action(), verdict.Erred(), verdict.Code()
	if e.Action > abi.Route {
		return errVerdict
	}
	if e.Action == abi.Route {
		e.Code = 0
		e.URL, err = in.url(make([]byte, 0, abi.BufferSize), verdict, &s.Visit, params)
		return err
	}
	return nil
}
