package forecast

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// forecastTimeout is how long a whole forecast may take.
const forecastTimeout = 6 * time.Second

// ErrTooSlow says that a forecast was not finished in its time.
var ErrTooSlow = errors.New("the filters are too slow for a forecast")

// Forecaster makes forecasts with the state and the edges of an Admitter. It is safe for concurrent use.
type Forecaster struct {
	Admitter *vetting.Admitter
	Now      func() time.Time

	// Lists has those that filters were last tried with.
	Lists namedlist.Cache
}

// Pending is a forecast that is made while its version is staged. A nil one stands for no forecast.
type Pending struct {
	cancel   context.CancelFunc
	done     chan struct{}
	forecast *Forecast
}

// CanForecast reports whether any edge can send visits.
func (f *Forecaster) CanForecast() bool { return len(f.Admitter.AnsweringEdges()) > 0 }

// Start starts to run a candidate, and the version in force, over recent visits. Stop must be called.
func (f *Forecaster) Start(ctx context.Context, candidate *vetting.Candidate) *Pending {
	ctx, cancel := f.Admitter.Within(ctx, forecastTimeout)
	pending := &Pending{cancel: cancel, done: make(chan struct{})}
	go func() {
		defer close(pending.done)
		forecast, err := f.forecast(ctx, candidate)
		if errors.Is(err, context.DeadlineExceeded) {
			err = ErrTooSlow
		}
		if err != nil {
			forecast = Empty()
			forecast.Unavailable = err.Error()
		}
		pending.forecast = forecast
	}()
	return pending
}

// Empty returns a forecast without visits.
func Empty() *Forecast {
	return &Forecast{FromTo: map[string]int{}, Examples: []Example{}}
}

// Wait returns the forecast. One that could not be made says why.
func (p *Pending) Wait() *Forecast {
	if p == nil {
		return nil
	}
	<-p.done
	return p.forecast
}

// Stop cancels the forecast, and waits for it to end.
func (p *Pending) Stop() {
	if p != nil {
		p.cancel()
		<-p.done
	}
}

func (f *Forecaster) forecast(ctx context.Context, candidate *vetting.Candidate) (forecast *Forecast, err error) {
	recent, err := f.Recent(ctx)
	if err != nil {
		return nil, err
	}
	err = f.Admitter.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		whole, err := state.Rehearse(r) // It has the links that the caller may not see: their visitors count, too.
		if err != nil {
			return err
		}
		versions, err := f.readVersions(whole, candidate)
		if err != nil {
			return err
		}
		if forecast, err = versions.forecast(ctx, recent, f.Now()); err != nil {
			return err
		}
		active := versions.active
		addCounts(forecast.Rules, active.Manifest, f.talliesOf(active.Name, active.Version))
		return nil
	})
	return forecast, err
}

// withUnrecorded adds the headers, cookies and asked facts of a filter to the missing facts: edges do not record them.
func withUnrecorded(missing []string, asks []abi.Ask) []string {
	for _, ask := range asks {
		fact := strings.TrimSpace(ask.From + " " + ask.Name)
		isUnrecorded := isHeader(ask) || abi.AskedFactNamed(ask.From) != nil
		if isUnrecorded && !slices.Contains(missing, fact) {
			missing = append(missing, fact)
		}
	}
	return missing
}

// talliesOf returns what the edges have counted for a version of a filter.
func (f *Forecaster) talliesOf(name string, version uint32) []*feedpb.FilterTally {
	var tallies []*feedpb.FilterTally
	for _, edge := range distinct(f.Admitter.Backend.Edges()) {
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
func addCounts(matches []RuleMatch, active abi.Manifest, tallies []*feedpb.FilterTally) {
	for i, counter := range active.Counts {
		if counter.Rule <= 0 || counter.Rule > len(active.Rules) {
			continue
		}
		name := active.Rules[counter.Rule-1]
		at := slices.IndexFunc(matches, func(match RuleMatch) bool { return match.Name == name })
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
