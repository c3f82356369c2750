package staging

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/wasm/abi"
)

const (
	// forecastVisits is how many visits a forecast evaluates.
	forecastVisits = 1000
	// samplingTimeout is how long all edges may take to send them.
	samplingTimeout = 3 * time.Second
	// forecastTimeout is how long the whole forecast may take.
	forecastTimeout = 6 * time.Second
)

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
	ctx, cancel := context.WithTimeout(ctx, forecastTimeout)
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
	visits, err := s.sample(ctx)
	if err != nil {
		return nil, err
	}
	// Both versions may look things up in named lists, which a recorded visit does not bring along.
	lists, err := s.Lists(ctx, slices.Concat(active.manifest.Asked(), candidate.Asks()))
	if err != nil {
		return nil, err
	}
	for i := range visits {
		visits[i].More = &abi.Given{Find: lists.Listed}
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
		forecast.MissingFacts = withUnrecorded(forecast.MissingFacts, candidate.Asks())
	}
	if candidate.Rules != nil {
		forecast.Rules, err = candidate.Rules.Matched(ctx, s.Runner, visits, before, after, active.platformID)
		if err != nil {
			return nil, err
		}
		addCounts(forecast.Rules, active.manifest, s.talliesOf(candidate.Name, active.number))
	}
	if active.outsideChain {
		forecast.Note = "the filter is not in the chain: it runs only where it is bound by name, but this forecast is based on visits to all links"
	}
	return &forecast, nil
}

// runBoth returns what the active version and a candidate decide about some visits.
func (s *Stage) runBoth(
	ctx context.Context, active *Active, candidate *Candidate, visits []abi.Visit,
) (before, after []rollout.Decision, err error) {
	before, err = s.Runner.Run(ctx, active.module, active.Params, visits)
	if err != nil || bytes.Equal(active.module, candidate.Module) {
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
		if (ask.From == "header" || ask.From == "cookie") && !slices.Contains(missing, fact) {
			missing = append(missing, fact)
		}
	}
	return missing
}

// sample returns recent visits: those of the first edge, and of others if these are few.
func (s *Stage) sample(ctx context.Context) ([]abi.Visit, error) {
	ctx, cancel := context.WithTimeout(ctx, samplingTimeout)
	defer cancel()
	var visits []abi.Visit
	var lastErr error
	answered := false
	for _, edge := range distinct(s.answeringEdges()) {
		more, err := s.sampleOf(ctx, edge.ID, forecastVisits-len(visits))
		if err != nil {
			lastErr = err
			continue
		}
		answered = true
		visits = append(visits, more...)
		if len(visits) >= forecastVisits {
			break
		}
	}
	// An idle edge does not make up for a busy one that fails.
	areEnoughToJudge := len(visits) >= rollout.LeastPeople
	if answered && (lastErr == nil || areEnoughToJudge) {
		return visits, nil
	}
	if errors.Is(lastErr, context.DeadlineExceeded) {
		return nil, errors.New("the edges did not respond in time")
	}
	return nil, cmp.Or(lastErr, feed.ErrNoEdge)
}

// distinct returns each of some edges once. The list has one for each connection, and an edge may have two.
func distinct(edges []feed.Edge) []feed.Edge {
	return slices.CompactFunc(edges, func(a, b feed.Edge) bool { return a.ID == b.ID })
}

func (s *Stage) sampleOf(ctx context.Context, edge string, count int) ([]abi.Visit, error) {
	ctx, cancel := context.WithTimeout(ctx, edgeTimeout)
	defer cancel()
	question := &feedpb.Ask{Ask: &feedpb.Ask_Sample{Sample: &feedpb.SampleVisits{Count: uint32(count)}}}
	answer, err := s.Backend.Ask(ctx, edge, question)
	if err != nil {
		return nil, err
	}
	return rollout.Decode(answer.GetVisits()), nil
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
