package filters

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"suodi/control/feature/filters/rollout"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/guest"
	"suodi/wasm/meter"
)

// trial is a filter to run on one visit.
type trial struct {
	file     string
	module   []byte
	own      bool // compiled here from a rule set
	admitted *meter.Module
	params   []byte
	visit    *abi.Visit
	repeat   int
}

// trialReport is the result of filter run, and its JSON output.
type trialReport struct {
	File      string       `json:"file"`
	Name      string       `json:"name,omitempty"` // from the manifest
	Action    string       `json:"action"`
	URL       string       `json:"url,omitempty"` // of a route
	Code      uint32       `json:"code,omitempty"`
	Reason    *abi.Reason  `json:"reason,omitempty"`
	Rule      uint32       `json:"rule,omitempty"`
	RuleName  string       `json:"rule_name,omitempty"`
	Erred     bool         `json:"erred,omitempty"` // some condition could not be decided
	Error     string       `json:"error,omitempty"` // why it failed; the action is then its fail mode's
	Class     abi.Class    `json:"class"`
	Fail      abi.FailMode `json:"fail"`
	Platform  string       `json:"platform"`
	Platforms []string     `json:"platforms"`
	Fuel      int64        `json:"fuel"`
	FuelLimit int64        `json:"fuel_limit"`
	// Answer is nil if the verdict has no details.
	Answer *rollout.Answer `json:"answer,omitempty"`

	Browser        string `json:"browser,omitempty"`
	BrowserFamily  string `json:"browser_family,omitempty"`
	BrowserVersion string `json:"browser_version,omitempty"`
	OSVersion      string `json:"os_version,omitempty"`
	AppVersion     string `json:"app_version,omitempty"`

	// Nanoseconds is the median over Calls.
	Nanoseconds float64 `json:"nanoseconds,omitempty"`
	Calls       int     `json:"calls"`
	// Undeclared are facts that the filter reads although its manifest does not have them.
	Undeclared []string `json:"undeclared,omitempty"`
}

// run runs the filter as an edge does.
func (t *trial) run(ctx context.Context) (report *trialReport, err error) {
	host, err := wasm.NewHost(wasm.Config{Slots: 1, Go: true})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, host.Close()) }()
	manifest := t.admitted.Manifest
	name := manifest.Name
	if name == "" {
		name = "unnamed"
	}
	plan := wasm.Plan{Chain: []wasm.Binding{{Name: name, Module: t.module, Own: t.own, Params: t.params}}}
	if err := host.Install(ctx, plan); err != nil {
		return nil, fmt.Errorf("%s cannot be run: %w", t.file, err)
	}
	e := t.explain(host)
	report = &trialReport{
		File: t.file, Name: manifest.Name, Action: e.Action.String(), URL: string(e.URL), Code: e.Code, Rule: e.Rule, RuleName: e.RuleName,
		Erred: e.Erred, Class: t.admitted.Class, Fail: abi.FailOpen, Fuel: min(e.Fuel, t.admitted.Fuel), FuelLimit: t.admitted.Fuel,
		Nanoseconds: float64(e.Took), Calls: 1, Answer: rollout.AnswerOf(&e.Outcome),
	}
	if manifest.Fail != "" {
		report.Fail = manifest.Fail
	}
	if reason, ok := manifest.Codes[strconv.FormatUint(uint64(e.Code), 10)]; ok && (e.Action == abi.Deny || e.Action == abi.Guide) && e.Err == nil {
		report.Reason = &reason
	}
	switch {
	case errors.Is(e.Err, abi.ErrTooLarge):
		report.Error = fmt.Sprintf("the visit does not fit into a filter's buffer of %d bytes; an edge would reject it", abi.BufferSize)
	case e.Err != nil:
		report.Error = e.Err.Error()
	case t.repeat > 1:
		report.Nanoseconds, report.Calls = t.measure(ctx, host)
	}
	return report, nil
}

// undeclared returns the facts that the filter reads without declaring them: with such a fact, it decides
// otherwise or takes another number of steps. Class go would take minutes.
func (t *trial) undeclared(ctx context.Context, report *trialReport) (names []string) {
	manifest := t.admitted.Manifest
	if t.own || !t.admitted.HasManifest || t.admitted.Class == abi.Go || report.Error != "" {
		return nil
	}
	for _, name := range (abi.KnownFacts &^ manifest.Facts()).Names() {
		with := manifest
		with.Needs = append(slices.Clone(manifest.Needs), name)
		text, err := json.Marshal(with)
		if err != nil {
			return nil
		}
		other := &trial{file: t.file, admitted: t.admitted, params: t.params, visit: t.visit, repeat: 1}
		if other.module, err = guest.AddManifest(t.module, text); err != nil {
			return nil
		}
		if got, err := other.run(ctx); err == nil && (got.Action != report.Action || got.Fuel != report.Fuel || got.URL != report.URL || got.Code != report.Code) {
			names = append(names, name)
		}
	}
	return names
}

// explain runs the filter once.
func (t *trial) explain(host *wasm.Host) wasm.Explanation {
	slot := host.Acquire(0)
	defer slot.Release()
	slot.Visit = *t.visit
	e := slot.Explain(slot.Chain(), 0, t.params)
	e.URL, e.Added = slices.Clone(e.URL), slices.Clone(e.Added)
	return e
}

// tryTimeout bounds the time spent on repeated calls.
const tryTimeout = 2 * time.Second

// batch is how many calls are timed together, so that reading the clock, which
// takes as long as a short call, does not count.
const batch = 64

// measure returns the median time of a call in nanoseconds, over batches of
// calls. In class restored each call is timed alone, on a restored instance, as
// for real visits.
func (t *trial) measure(ctx context.Context, host *wasm.Host) (median float64, calls int) {
	size := batch
	if t.admitted.Class == abi.Restored || t.repeat < batch {
		size = 1
	}
	var took []float64
	for end := time.Now().Add(tryTimeout); calls < t.repeat && ctx.Err() == nil; {
		size = min(size, t.repeat-calls)
		slot := host.Acquire(0)
		slot.Visit = *t.visit
		chain, began := slot.Chain(), time.Now()
		for range size {
			slot.Call(chain, 0, t.params)
		}
		now := time.Now()
		slot.Release()
		took = append(took, float64(now.Sub(began))/float64(size))
		if calls += size; now.After(end) {
			break
		}
	}
	if len(took) == 0 { // it was interrupted
		return 0, 0
	}
	slices.Sort(took)
	return took[len(took)/2], calls
}
