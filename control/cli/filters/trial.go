package filters

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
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
	setup    *model.Setup
	request  *model.Request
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
	Answer *forecast.Answer `json:"answer,omitempty"`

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
	// Unseen says that an edge answers the request without asking the filter.
	Unseen bool `json:"unseen,omitempty"`
}

// run has a model edge run the filter.
func (t *trial) run(ctx context.Context) (report *trialReport, err error) {
	name := cmp.Or(t.admitted.Manifest.Name, "unnamed")
	filter := wasm.Binding{Name: name, Module: t.module, Own: t.own, Params: t.params}
	edge, err := model.Open(ctx, t.setup.WithOnly(filter), model.Config{Detail: model.Explained})
	if err != nil {
		return nil, fmt.Errorf("%s cannot be run: %w", t.file, err)
	}
	defer func() { err = errors.Join(err, edge.Close()) }()
	result, err := edge.Answer(ctx, t.request)
	if err != nil {
		return nil, err
	}
	report = t.reportOn(&result.Verdict)
	report.describeVisitor(result.Facts, t.setup.Platforms)
	switch failure := result.Verdict.Err; {
	case errors.Is(failure, abi.ErrTooLarge), result.Status == http.StatusRequestURITooLong:
		report.Error = fmt.Sprintf("the visit does not fit into a filter's buffer of %d bytes; an edge would reject it", abi.BufferSize)
	case failure != nil:
		report.Error = failure.Error()
	case result.Verdict.Filter == "":
		report.Unseen, report.Calls = true, 0
	case t.repeat > 1:
		report.Nanoseconds, report.Calls = t.measure(ctx, edge)
	}
	return report, nil
}

func (t *trial) reportOn(verdict *model.Verdict) *trialReport {
	manifest := t.admitted.Manifest
	report := &trialReport{
		File: t.file, Name: manifest.Name, Class: t.admitted.Class, Fail: cmp.Or(manifest.Fail, abi.FailOpen),
		Action: verdict.Action.String(), URL: verdict.URL, Code: verdict.Code, Answer: forecast.AnswerOf(verdict),
		Rule: verdict.Rule, RuleName: verdict.RuleName, Erred: verdict.Erred,
		Fuel: min(verdict.Fuel, t.admitted.Fuel), FuelLimit: t.admitted.Fuel,
		Nanoseconds: float64(verdict.Took), Calls: 1,
	}
	reason, isDescribed := manifest.Codes[strconv.FormatUint(uint64(verdict.Code), 10)]
	if isDescribed && (verdict.Action == abi.Deny || verdict.Action == abi.Guide) && verdict.Err == nil {
		report.Reason = &reason
	}
	return report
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
		other := *t
		other.repeat = 1
		if other.module, err = guest.AddManifest(t.module, text); err != nil {
			return nil
		}
		if got, err := other.run(ctx); err == nil && (got.Action != report.Action || got.Fuel != report.Fuel || got.URL != report.URL || got.Code != report.Code) {
			names = append(names, name)
		}
	}
	return names
}

// tryTimeout bounds the time spent on repeated calls.
const tryTimeout = 2 * time.Second

// batch is how many calls are timed together, so that reading the clock, which
// takes as long as a short call, does not count.
const batch = 64

// measure returns the median time of a call in nanoseconds, over batches of
// calls. In class restored each call is timed alone, on a restored instance, as
// for real visits.
func (t *trial) measure(ctx context.Context, edge *model.Edge) (median float64, calls int) {
	size := batch
	if t.admitted.Class == abi.Restored || t.repeat < batch {
		size = 1
	}
	var took []float64
	for end := time.Now().Add(tryTimeout); calls < t.repeat && ctx.Err() == nil; {
		size = min(size, t.repeat-calls)
		took = append(took, float64(edge.TimeCalls(t.request, size))/float64(size))
		calls += size
		if time.Now().After(end) {
			break
		}
	}
	if len(took) == 0 { // it was interrupted
		return 0, 0
	}
	slices.Sort(took)
	return took[len(took)/2], calls
}
