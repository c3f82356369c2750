package staging

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"time"

	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/feed/feedpb"
	"suodi/wasm/abi"
)

// forecastTimeout is how long a whole forecast may take.
const forecastTimeout = 6 * time.Second

// PendingForecast is a forecast that is made while its version is staged. A nil one stands for no forecast.
type PendingForecast struct {
	cancel   context.CancelFunc
	done     chan struct{}
	forecast *rollout.Forecast
}

// CanForecast reports whether any edge can send visits.
func (s *Stage) CanForecast() bool { return len(s.answeringEdges()) > 0 }

// StartForecast starts to run a candidate, and the version in force, over recent visits. Stop must be called.
func (s *Stage) StartForecast(ctx context.Context, candidate *Candidate) *PendingForecast {
	ctx, cancel := s.Within(ctx, forecastTimeout)
	pending := &PendingForecast{cancel: cancel, done: make(chan struct{})}
	go func() {
		defer close(pending.done)
		forecast, err := s.forecast(ctx, candidate)
		if err != nil {
			forecast = emptyForecast()
			forecast.Unavailable = err.Error()
		}
		pending.forecast = forecast
	}()
	return pending
}

func emptyForecast() *rollout.Forecast {
	return &rollout.Forecast{FromTo: map[string]int{}, Examples: []rollout.Example{}}
}

// Wait returns the forecast. One that could not be made says why.
func (p *PendingForecast) Wait() *rollout.Forecast {
	if p == nil {
		return nil
	}
	<-p.done
	return p.forecast
}

// Stop cancels the forecast, and waits for it to end.
func (p *PendingForecast) Stop() {
	if p != nil {
		p.cancel()
		<-p.done
	}
}

func (s *Stage) forecast(ctx context.Context, candidate *Candidate) (*rollout.Forecast, error) {
	active, err := s.Active(ctx, candidate.Name)
	if err != nil {
		return nil, err
	}
	visits, err := s.recentWith(ctx, active.manifest.Facts()|candidate.needs)
	if err != nil {
		return nil, err
	}
	// Both versions may look things up in named lists, and read headers: a recorded visit brings neither along.
	lists, err := s.Lists(ctx, slices.Concat(active.Asks(), candidate.Asks()))
	if err != nil {
		return nil, err
	}
	for i := range visits {
		visits[i].More = &rollout.UsualRequest{Given: abi.Given{Find: lists.Listed}, Visit: &visits[i]}
	}
	before, after, err := s.runBoth(ctx, active, candidate, visits)
	if err != nil {
		return nil, err
	}
	// The forecast names the facts that the candidate reads and that edges did not record for any visit, as far as
	// they are about the visitor.
	ofVisitor := candidate.needs &^ abi.FactLink
	forecast := rollout.Compare(visits, before, after, ofVisitor, active.platformID)
	if len(visits) > 0 {
		forecast.Note = strings.Join(caveats(active, candidate, forecast.MissingFacts), "; ")
		forecast.MissingFacts = withUnrecorded(forecast.MissingFacts, candidate.Asks())
	}
	if candidate.Rules != nil {
		forecast.Rules, err = candidate.Rules.Matched(ctx, s.Runner, visits, before, after, active.platformID)
		if err != nil {
			return nil, err
		}
		addCounts(forecast.Rules, active.manifest, s.talliesOf(candidate.Name, active.number))
	}
	if forecast.Surprises() && rollout.ReadsHeaders(slices.Concat(active.Asks(), candidate.Asks())) {
		forecast.IsAssumed, err = s.isCalmWithoutHeaders(ctx, active, candidate, visits, &abi.Given{Find: lists.Listed})
	}
	return &forecast, err
}

// isCalmWithoutHeaders reports whether a candidate is no surprise for visits that have only what edges recorded.
func (s *Stage) isCalmWithoutHeaders(
	ctx context.Context, active *Active, candidate *Candidate, visits []abi.Visit, lists abi.More,
) (bool, error) {
	bare := slices.Clone(visits)
	for i := range bare {
		bare[i].More = lists
	}
	before, after, err := s.runBoth(ctx, active, candidate, bare)
	if err != nil {
		return false, err
	}
	forecast := rollout.Compare(bare, before, after, 0, active.platformID)
	return !forecast.Surprises(), nil
}

// runBoth returns what the active version and a candidate decide about some visits.
func (s *Stage) runBoth(
	ctx context.Context, active *Active, candidate *Candidate, visits []abi.Visit,
) (before, after []rollout.Decision, err error) {
	before, err = s.Runner.Run(ctx, active.Module, active.Params, visits)
	if err != nil || bytes.Equal(active.Module, candidate.Module) {
		return before, before, err
	}
	params, err := active.ParamsFor(candidate)
	if err != nil {
		return nil, nil, err
	}
	after, err = s.Runner.Run(ctx, candidate.Module, params, visits)
	return before, after, err
}

// withUnrecorded adds the headers and cookies that a filter asks to the missing facts: edges do not record them.
func withUnrecorded(missing []string, asks []abi.Ask) []string {
	for _, ask := range asks {
		fact := ask.From + " " + ask.Name
		if rollout.IsHeader(ask) && !slices.Contains(missing, fact) {
			missing = append(missing, fact)
		}
	}
	return missing
}

// talliesOf returns what the edges have counted for a version of a filter.
func (s *Stage) talliesOf(name string, version uint32) []*feedpb.FilterTally {
	var tallies []*feedpb.FilterTally
	for _, edge := range distinct(s.Backend.Edges()) {
		for _, tally := range edge.Tallies {
			if tally.GetName() == name && tally.GetVersion() == version {
				tallies = append(tallies, tally)
			}
		}
	}
	return tallies
}

// addCounts copies what edges have counted from each rule of the active version to the new rule of the same name. Only
// rules that log or have a limit are counted: the manifest lists a counter for each, and a tally has their values.
func addCounts(matches []rollout.RuleMatch, active abi.Manifest, tallies []*feedpb.FilterTally) {
	for i, counter := range active.Counts {
		if counter.Rule <= 0 || counter.Rule > len(active.Rules) {
			continue
		}
		name := active.Rules[counter.Rule-1]
		at := slices.IndexFunc(matches, func(match rollout.RuleMatch) bool { return match.Name == name })
		if at < 0 {
			continue
		}
		match := &matches[at]
		for _, tally := range tallies {
			// Each counter has two numbers: the visits within its limit, and those beyond.
			if noted := tally.GetNoted(); len(noted) == 2*len(active.Counts) {
				match.Total += noted[2*i] + noted[2*i+1]
				match.Beyond += noted[2*i+1]
			}
		}
		// A rule that edges have seen match does not "never match".
		match.Never = match.Never && match.Total == 0
	}
}
