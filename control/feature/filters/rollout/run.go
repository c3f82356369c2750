package rollout

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
)

// HostRunner runs filters like an edge, on a new host for each call.
type HostRunner struct {
	Go bool // admits modules of class go
}

// Run returns the decision of the module's filter on each visit.
func (r HostRunner) Run(ctx context.Context, module, params []byte, visits []abi.Visit) (decisions []Decision, err error) {
	host, err := wasm.NewHost(wasm.Config{Slots: 1, Go: r.Go, Unlimited: true, Meter: meter.Options{Compiled: true}})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, host.Close()) }()
	if err := host.Install(ctx, wasm.Plan{Chain: []wasm.Binding{{Name: "forecast", Module: module}}}); err != nil {
		return nil, fmt.Errorf("load the filter: %w", err)
	}
	slot := host.Acquire(0)
	defer slot.Release()
	chain := slot.Chain()
	for i := range visits {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		slot.Visit = visits[i]
		out := slot.Call(chain, 0, params)
		decisions = append(decisions, Decision{
			Action: out.Action, URL: string(out.URL), Answer: describeAnswer(out), Failed: out.Err != nil,
			Rule: slot.Rule(chain, 0, params), Counts: slot.Visit.Counts,
		})
	}
	return decisions, nil
}

// describeAnswer returns Decision.Answer.
func describeAnswer(out wasm.Outcome) string {
	if out.Answer == nil {
		return ""
	}
	var parts []string
	if out.Answer.Status != 0 {
		parts = append(parts, strconv.Itoa(out.Answer.Status))
	}
	if len(out.Added) > 0 {
		parts = append(parts, "?"+string(out.Added))
	}
	for _, header := range out.Answer.Fields {
		parts = append(parts, header.Name+": "+header.Value)
	}
	return strings.Join(parts, ", ")
}
