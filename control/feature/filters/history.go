package filters

import (
	"context"
	"net/http"
	"slices"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// eventBody is an event in the history of a filter.
type eventBody struct {
	Number   int           `json:"number"`
	At       time.Time     `json:"at"`
	By       string        `json:"by" doc:"Id of the user or token that caused it, or system for the control plane itself."`
	Name     string        `json:"by_name,omitempty" doc:"Name of the user or token, even after removal; absent: the name has been erased, or it was the control plane."`
	What     string        `json:"what" enum:"pushed,promoted,canary started,canary changed,canary ended,canary halted,rolled back" doc:"What happened."`
	Version  int           `json:"version" doc:"Affected version; for a rollback, the version that became active; 0: none."`
	Previous int           `json:"previous" doc:"Previously active version; 0: none."`
	Reason   string        `json:"reason,omitempty" doc:"Why a canary was halted."`
	Canary   *CanaryFields `json:"canary,omitempty"`
}

type historyOutput struct {
	Body struct {
		Events []eventBody `json:"events" doc:"Newest first; the last 200 are kept."`
	}
}

var eventNames = map[statepb.Happened]string{
	statepb.Happened_HAPPENED_PUSHED:         "pushed",
	statepb.Happened_HAPPENED_PROMOTED:       "promoted",
	statepb.Happened_HAPPENED_CANARY_STARTED: "canary started",
	statepb.Happened_HAPPENED_CANARY_CHANGED: "canary changed",
	statepb.Happened_HAPPENED_CANARY_ENDED:   "canary ended",
	statepb.Happened_HAPPENED_CANARY_HALTED:  "canary halted",
	statepb.Happened_HAPPENED_ROLLED_BACK:    "rolled back",
}

func (s *Service) registerHistory(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"get-filter-history", "GET /v1/filters/{name}/history", "filters",
		"Show the history of a filter",
	), s.getHistory)
}

func (s *Service) getHistory(ctx context.Context, in *FilterPath) (*historyOutput, error) {
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	out := &historyOutput{}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		events, err := state.Events(r, in.Name)
		for _, event := range slices.Backward(events) {
			out.Body.Events = append(out.Body.Events, eventBody{
				Number:   int(event.GetNumber()),
				At:       endpoint.Time(event.GetAt()),
				By:       event.GetBy(),
				Name:     names[event.GetBy()],
				What:     eventNames[event.GetWhat()],
				Version:  int(event.GetVersion()),
				Previous: int(event.GetPrevious()),
				Reason:   endpoint.ToReader(ctx, event.GetReason()),
				Canary:   showTrial(event.GetTrial()),
			})
		}
		return err
	})
	if err == nil && len(out.Body.Events) == 0 {
		err = endpoint.Problem(http.StatusNotFound, "there is no filter "+in.Name)
	}
	return out, err
}
