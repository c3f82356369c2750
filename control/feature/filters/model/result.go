package model

import (
	"strings"
	"time"

	"suodi/control/protocol/link"
	"suodi/edge/answer"
	"suodi/wasm"
	"suodi/wasm/abi"
)

// Outcome is how a visit was answered, as an edge's metrics and access log name it.
type Outcome string

// The outcomes that the control plane tells apart. edge/answer/outcome.go has all.
const (
	Guided     Outcome = "guided"
	Refused    Outcome = "refused"
	Limited    Outcome = "limited"
	NotFound   Outcome = "not_found"
	Root       Outcome = "root"
	Reserved   Outcome = "reserved"
	BadRequest Outcome = "bad_request"
	Passed     Outcome = "passed" // to the origin of a site
	Paused     Outcome = "paused"
	Banned     Outcome = "banned"
	Expired    Outcome = "expired"
	Countdown  Outcome = "countdown"
	Blocked    Outcome = "blocked"
	Circular   Outcome = "circular"
	ToHTTPS    Outcome = "to_https"
	Moved      Outcome = "moved" // with its whole domain

	panicked Outcome = "panic"
)

// Result is what a request gets, and from whom.
type Result struct {
	Outcome  Outcome
	Status   int    // 0: an origin chooses it
	Location string // of a redirect
	// Link is the key of the link that the visit has found; it is zero if there is none.
	Link link.Key

	// Verdict is that of the last filter that has seen the visit, which is the deciding one unless it passes. It is
	// zero if none has.
	Verdict Verdict
	// Broken names the first filter that has failed on the way, whatever its fail mode.
	Broken string

	// Facts has the visitor's platforms, and what the filters have read. It is valid until the edge's next visit.
	Facts *abi.Visit
}

// Verdict is what a filter has said about a visit.
type Verdict struct {
	Filter string
	Action abi.Action
	URL    string // of a route
	Code   uint32 // of the reason in the filter's manifest
	// Answer has the status and the headers that it gives; nil: the usual ones. Added is the query that it adds.
	Answer *wasm.Answer
	Added  string

	// Rule is the number of the deciding rule, from 1; 0: none. Config.Detail says for which verdicts it is known.
	Rule     uint32
	RuleName string
	Counts   uint64 // as in abi.Visit: which rules have counted the visit

	Erred bool  // a condition could not be decided on the way
	Err   error // why the filter has failed, so that Action is that of its fail mode

	Fuel int64
	Took time.Duration // only with Explained
}

// Detail says how much an edge finds out about verdicts. Each step costs many times as much as the one before.
type Detail uint8

const (
	// DecidingRules names the rule of each verdict that makes a difference to the visitor.
	DecidingRules Detail = iota
	// AllRules also names a rule that only passes the visit.
	AllRules
	// Explained gathers every fact, and runs each call on a new instance of the filter, where it is timed.
	Explained
)

// callFilter runs a filter for the visit at hand, and notes its verdict.
func (e *Edge) callFilter(slot *wasm.Slot, position int, params []byte) wasm.Outcome {
	chain := slot.Chain()
	name, _ := chain.At(position)
	verdict := &e.result.Verdict
	*verdict = Verdict{Filter: name}

	var outcome wasm.Outcome
	if e.config.Detail != Explained {
		outcome = slot.Call(chain, position, params)
	}
	// If an earlier visit has broken the instance, that says nothing about this one.
	if e.config.Detail == Explained || outcome.Err == wasm.ErrNoInstance { //nolint:errorlint // It is never wrapped.
		explained := slot.Explain(chain, position, params)
		outcome, verdict.Rule, verdict.Took = explained.Outcome, explained.Rule, explained.Took
	} else if e.wantsRule(&outcome) {
		verdict.Rule = slot.Rule(chain, position, params)
	}
	verdict.Counts = slot.Visit.Counts
	e.result.note(&outcome)
	return outcome
}

func (e *Edge) wantsRule(outcome *wasm.Outcome) bool {
	makesDifference := outcome.Action != abi.Pass || outcome.Answer != nil
	return outcome.Err == nil && (makesDifference || e.config.Detail == AllRules)
}

// note completes the verdict with what its filter has returned.
func (r *Result) note(outcome *wasm.Outcome) {
	verdict := &r.Verdict
	verdict.Action, verdict.Code, verdict.Fuel = outcome.Action, outcome.Code, outcome.Fuel
	verdict.URL, verdict.Answer, verdict.Added = string(outcome.URL), outcome.Answer, string(outcome.Added)
	verdict.Erred, verdict.Err = outcome.Erred, outcome.Err
	if outcome.Err != nil && r.Broken == "" {
		r.Broken = verdict.Filter
	}
	if verdict.Rule == 0 {
		return
	}
	if names := outcome.Filter.Manifest().Rules; int(verdict.Rule) <= len(names) {
		verdict.RuleName = names[verdict.Rule-1]
	}
}

// complete adds how the visit has ended.
func (r *Result) complete(fate *answer.Fate, response *answer.Response, chain *wasm.Chain) {
	r.Outcome, r.Facts = Outcome(fate.Outcome), fate.Facts
	r.Status, r.Location = response.Status, string(response.Field("Location"))
	domain, slug, _ := strings.Cut(string(fate.Link), "\x00")
	r.Link = link.Key{Domain: link.Domain(domain), Slug: link.Slug(slug)}
	if fate.Rejected.Err == nil {
		return
	}
	rejected, _ := chain.At(fate.Rejected.At)
	if r.Verdict.Filter == rejected {
		r.note(&fate.Rejected)
	} else if r.Broken == "" {
		r.Broken = rejected
	}
}
