package leader

import (
	"context"
	"fmt"
	"slices"

	"suodi/control/cluster"
	"suodi/control/feature/filters/canary"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// canaries implements canary.Fleet: the filters under trial.
type canaries struct{ node *cluster.Node }

// Leads implements canary.Fleet.
func (c canaries) Leads() bool { return c.node.Leads() }

func (c canaries) Canaries() (list []canary.Canary, err error) {
	err = c.node.View(func(v *raftstore.View) error {
		filters, err := state.Filters(v)
		for _, filter := range filters {
			running := filter.GetCanary()
			if running == nil {
				continue
			}
			events, err := state.Events(v, filter.GetName())
			if err != nil {
				return err
			}
			t := running.GetTrial()
			list = append(list, canary.Canary{
				Filter: filter.GetName(), Started: feed.ToRevision(running.GetStarted()),
				InForce: filter.GetCurrent(), Version: running.GetVersion(), Edges: t.GetEdges(),
				IsFirstRun: isFirstRun(events, running.GetVersion()),
				Thresholds: canary.Thresholds{
					MaxFailures: t.GetMaxFailures(), MaxChange: t.GetMaxChange(), MinVisits: uint64(t.GetMinVisits()),
				},
			})
		}
		return err
	})
	return list, err
}

// isFirstRun reports whether nothing has happened to a version but its push and the start of its trial.
func isFirstRun(events []*statepb.FilterEvent, version uint32) bool {
	var happened []statepb.Happened
	for _, event := range events {
		if event.GetVersion() == version {
			happened = append(happened, event.GetWhat())
		}
	}
	return slices.Equal(
		happened,
		[]statepb.Happened{statepb.Happened_HAPPENED_PUSHED, statepb.Happened_HAPPENED_CANARY_STARTED},
	)
}

func (c canaries) Readings(filter string) (readings []canary.Reading) {
	for _, edge := range c.node.Edges() {
		r := canary.Reading{Edge: edge.ID, Boot: edge.Boot, Errors: map[uint32]string{}}
		for _, status := range edge.Filters {
			if status.GetName() == filter && status.GetError() != "" {
				r.Errors[status.GetVersion()] = status.GetError()
			}
		}
		if edge.Reported {
			r.Tallies = map[uint32]canary.Tally{}
		}
		for _, t := range edge.Tallies {
			if t.GetName() == filter {
				tally := canary.Tally{
					Passed: t.GetPassed(), Allowed: t.GetAllowed(), Denied: t.GetDenied(), Guided: t.GetGuided(),
					Routed: t.GetRouted(), Failed: t.GetFailed(), Erred: t.GetErred(),
				}
				copy(tally.Led[:], t.GetLed())
				r.Tallies[t.GetVersion()] = tally
			}
		}
		readings = append(readings, r)
	}
	return readings
}

// Halt proposes the halt. A canary that was replaced meanwhile counts as halted.
func (c canaries) Halt(ctx context.Context, harmful canary.Canary, reason string) error {
	result, err := c.node.Propose(ctx, &statepb.Command{Actor: system, Operations: []*statepb.Operation{
		{Operation: &statepb.Operation_HaltCanary{HaltCanary: &statepb.HaltCanary{
			Name: harmful.Filter, Started: feed.FromRevision(harmful.Started), Reason: reason,
		}}},
	}})
	if err != nil {
		return err
	}
	switch out := result.GetOutcomes()[0]; out.GetRefusal() {
	case statepb.Refusal_REFUSAL_UNSPECIFIED, statepb.Refusal_REFUSAL_CHANGED:
		return nil
	default:
		return fmt.Errorf("%s: %s", out.GetRefusal(), out.GetDetail())
	}
}
