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
	// Platforms are ids.
	Platforms []string `json:"platforms" doc:"Platforms that the visitor was recognized as."`
	Erred     bool     `json:"erred,omitempty" doc:"Whether a condition could not be evaluated before the decision."`
	Error     string   `json:"error,omitempty" doc:"Why it failed; its fail mode determines the action."`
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
