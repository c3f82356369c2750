package filters

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/stats"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

const (
	// forecastVisits is how many visits a forecast evaluates.
	forecastVisits  = 1000
	samplingTimeout = 3 * time.Second
	forecastTimeout = 6 * time.Second
)

// forecasting is a forecast that runs while its version is staged.
type forecasting struct {
	cancel context.CancelFunc
	making chan *rollout.Forecast // nil: none was requested, or it is made
	made   *rollout.Forecast
}

// startForecast starts to run a version, and the one in force, over recent visits. wanted is "0"
// for no forecast and "" for one only if an edge can send visits.
func (s *Service) startForecast(ctx context.Context, name string, p *pushed, wanted string) *forecasting {
	f := &forecasting{cancel: func() {}}
	able := slices.ContainsFunc(s.Backend.Edges(), func(e feed.Edge) bool { return e.Answers })
	if wanted == "0" || wanted == "" && !able {
		return f
	}
	ctx, f.cancel = context.WithTimeout(ctx, forecastTimeout)
	f.making = make(chan *rollout.Forecast, 1)
	go func() {
		forecast, err := s.forecast(ctx, name, p)
		if err != nil {
			forecast = &rollout.Forecast{FromTo: map[string]int{}, Examples: []rollout.Example{}, Unavailable: err.Error()}
		}
		f.making <- forecast
	}()
	return f
}

// wait returns the forecast, nil if none was requested.
func (f *forecasting) wait() *rollout.Forecast {
	if f.making != nil {
		f.made = <-f.making
		f.making = nil
	}
	return f.made
}

// stop cancels the forecast and waits for it to end.
func (f *forecasting) stop() {
	f.cancel()
	f.wait()
}

// sample returns recent visits: those of the first edge, and of others if these are few.
func (s *Service) sample(ctx context.Context) (visits []abi.Visit, err error) {
	ctx, cancel := context.WithTimeout(ctx, samplingTimeout)
	defer cancel()
	answered, last := false, ""
	for _, e := range s.Backend.Edges() {
		if !e.Answers || e.ID == last { // which has two connections
			continue
		}
		last = e.ID
		asking, cancel := context.WithTimeout(ctx, stats.SampleTimeout)
		answer, failed := s.Backend.Ask(asking, e.ID, &feedpb.Ask{Ask: &feedpb.Ask_Sample{Sample: &feedpb.SampleVisits{Count: uint32(forecastVisits - len(visits))}}})
		cancel()
		if failed != nil {
			err = failed
			continue
		}
		answered = true
		if visits = append(visits, rollout.Decode(answer.GetVisits())...); len(visits) >= forecastVisits {
			break
		}
	}
	switch {
	case answered && (err == nil || len(visits) >= rollout.LeastPeople): // a busy edge that fails is not made up for by an idle one
		return visits, nil
	case errors.Is(err, context.DeadlineExceeded):
		return nil, errors.New("the edges did not respond in time")
	}
	return nil, cmp.Or(err, feed.ErrNoEdge)
}

func (s *Service) forecast(ctx context.Context, name string, p *pushed) (*rollout.Forecast, error) {
	inForce, err := s.inForce(ctx, name)
	if err != nil {
		return nil, err
	}
	visits, err := s.sample(ctx)
	if err != nil {
		return nil, err
	}
	asks := askedBy(p.manifest)
	lists, err := s.listsOf(ctx, append(askedBy(inForce.manifest), asks...))
	if err != nil {
		return nil, err
	}
	for i := range visits {
		visits[i].More = &abi.Given{Find: lists.Listed} // headers and cookies are not recorded
	}
	before, err := s.runner.Run(ctx, inForce.module, inForce.params, visits)
	if err != nil {
		return nil, err
	}
	after := before
	if !bytes.Equal(inForce.module, p.module) {
		params, err := catalog.DeclaredParams(p.manifest, nil)
		if err != nil {
			return nil, err
		}
		given, err := catalog.CompleteParams(params, inForce.params)
		if err != nil {
			given = nil // it is bound by name, with parameters that differ by binding
		}
		if after, err = s.runner.Run(ctx, p.module, given, visits); err != nil {
			return nil, err
		}
	}
	forecast := rollout.Compare(visits, before, after, p.needs&^abi.FactLink, inForce.platform)
	for _, ask := range asks {
		if what := ask.From + " " + ask.Name; (ask.From == "header" || ask.From == "cookie") && len(visits) > 0 && !slices.Contains(forecast.MissingFacts, what) {
			forecast.MissingFacts = append(forecast.MissingFacts, what)
		}
	}
	if p.set != nil {
		if forecast.Rules, err = p.set.Matched(ctx, s.runner, visits, before, after, inForce.platform); err != nil {
			return nil, err
		}
		s.countAll(name, inForce, forecast.Rules)
	}
	if inForce.elsewhere {
		forecast.Note = "the filter is not in the chain: it runs only where it is bound by name, but this forecast is based on visits to all links"
	}
	return &forecast, nil
}

// countAll adds what edges have counted for rules that log or have a limit, and have the same title in the version in
// force.
func (s *Service) countAll(name string, inForce *running, matches []rollout.RuleMatch) {
	m := manifestOf(inForce.manifest)
	for i, c := range m.Counts {
		at := slices.IndexFunc(matches, func(r rollout.RuleMatch) bool {
			return c.Rule > 0 && c.Rule <= len(m.Rules) && m.Rules[c.Rule-1] == r.Name
		})
		if at < 0 {
			continue
		}
		r, last := &matches[at], ""
		for _, e := range s.Backend.Edges() {
			for _, t := range e.Tallies {
				if noted := t.GetNoted(); e.ID != last && t.GetName() == name && t.GetVersion() == inForce.version && len(noted) == 2*len(m.Counts) {
					r.Total, r.Beyond = r.Total+noted[2*i]+noted[2*i+1], r.Beyond+noted[2*i+1]
				}
			}
			last = e.ID // it may have another connection
		}
		r.Never = r.Never && r.Total == 0
	}
}

// running is the version of a filter in force.
type running struct {
	version        uint32
	module, params []byte
	manifest       []byte // JSON; empty for a module without one
	platforms      map[uint8]string
	elsewhere      bool // in force, and not in the chain
}

func (r *running) platform(n uint8) string { return r.platforms[n] }

// inForce reads the version of a filter in force; without one, it returns a module that passes
// every visit.
func (s *Service) inForce(ctx context.Context, name string) (*running, error) {
	out := &running{module: state.PassModule(), platforms: map[uint8]string{}}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		f, _, err := state.GetFilter(r, name)
		if err != nil {
			return err
		}
		if f.GetCurrent() != 0 {
			version, err := state.GetVersion(r, name, f.GetCurrent())
			if err != nil {
				return err
			}
			out.version, out.manifest = f.GetCurrent(), version.GetManifest()
			if out.module, err = state.Module(r, version.GetHash()); err != nil {
				return err
			}
		}
		chain, err := state.GetChain(r)
		if err != nil {
			return err
		}
		place := chain.Place(name)
		out.params, out.elsewhere = place.GetParams(), place == nil && f.GetCurrent() != 0
		platforms, err := state.Platforms(r)
		for _, p := range platforms {
			out.platforms[uint8(p.GetNumber())] = p.GetId()
		}
		return err
	})
	return out, err
}
