package rollout

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"suodi/wasm"
	"suodi/wasm/abi"
)

// Trial is a rule set's decision on one visit.
type Trial struct {
	Action string `json:"action" enum:"pass,allow,deny,guide,route" doc:"What it decides."`
	URL    string `json:"url,omitempty" doc:"Where a route leads."`
	Rule   uint32 `json:"rule,omitempty" doc:"Number of the rule that decides, counting from 1; absent if none does."`
	Name   string `json:"name,omitempty" doc:"Name of that rule."`
	// Answer is nil if the rule says no more than its action.
	Answer *Answer `json:"answer,omitempty" doc:"What else the rule says about the answer."`
	// Platforms are ids.
	Platforms []string `json:"platforms" doc:"Platforms that the visitor was recognized as."`
	Erred     bool     `json:"erred,omitempty" doc:"Whether a condition could not be evaluated before the decision."`
	Error     string   `json:"error,omitempty" doc:"Why it failed; its fail mode determines the action."`
}

// Answer is the details of a verdict.
type Answer struct {
	Status  int               `json:"status,omitempty" doc:"HTTP status; absent: the usual one."`
	Headers map[string]string `json:"headers,omitempty" doc:"Headers that are added."`
	Added   string            `json:"added,omitempty" doc:"Query that is added to the link's own destination."`
}

// AnswerOf returns the details of an outcome, or nil if it has none.
func AnswerOf(outcome *wasm.Outcome) *Answer {
	given := outcome.Answer
	if given == nil || given.Status == 0 && len(given.Headers) == 0 && len(outcome.Added) == 0 {
		return nil
	}
	return &Answer{Status: given.Status, Headers: given.Headers, Added: string(outcome.Added)}
}

// Try runs the rule set on a visit, classified as on edges.
func (s *RuleSet) Try(ctx context.Context, v abi.Visit, params []byte) (trial Trial, err error) {
	if err := Classify(s.platforms.Catalog, &v); err != nil {
		return trial, err
	}

	host, err := wasm.NewHost(wasm.Config{Slots: 1})
	if err != nil {
		return trial, err
	}
	defer func() { err = errors.Join(err, host.Close()) }()
	plan := wasm.Plan{Chain: []wasm.Binding{{Name: s.Name, Module: s.Module.Wasm, Own: true, Params: params}}}
	if err := host.Install(ctx, plan); err != nil {
		return trial, fmt.Errorf("load the rule set: %w", err)
	}
	slot := host.Acquire(0)
	defer slot.Release()
	slot.Visit = v
	e := slot.Explain(slot.Chain(), 0, params)
	trial = Trial{Action: e.Action.String(), URL: strings.ToValidUTF8(string(e.URL), "\uFFFD"), Rule: e.Rule, Name: e.RuleName, Erred: e.Erred}
	trial.Answer = AnswerOf(&e.Outcome)
	trial.Platforms = []string{}
	for _, entry := range s.platforms.Entries() {
		if v.Platforms.Has(entry.Number) {
			trial.Platforms = append(trial.Platforms, entry.ID)
		}
	}
	if e.Err != nil {
		trial.Error = e.Err.Error()
	}
	return trial, nil
}
