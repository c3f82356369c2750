package webhooks

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/cluster"
	"suodi/control/feature/webhooks/eventlog"
	"suodi/control/feature/webhooks/webhook"
	"suodi/control/state"
	"suodi/raftstore"
)

// fromNow stands for the newest event.
const fromNow = "now"

type listEventsInput struct {
	After string `query:"after" maxLength:"100" doc:"Only events after this one: the value of last from an earlier response, or the id of an event that a webhook delivered. With \"now\", the response has no events, only the value of last to continue from. Default: all events that are kept."`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of events to return."`
}

type listEventsOutput struct {
	Body eventPage
}

type eventPage struct {
	Events []webhook.Payload `json:"events" doc:"Oldest first. Events of type clicks are not kept."`
	Last   string            `json:"last" doc:"Pass this in the after parameter to get later events. Empty: there are no events yet; leave the parameter out."`
	More   bool              `json:"more" doc:"Whether there may already be more events."`
}

func (s *Service) registerEvents(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-events", "GET /v1/events", "events",
		"List the events after a given one",
	)
	list.Description = "Returns the events that webhooks send, in the same order, even if there are no webhooks. Use it if a receiver missed events, or to follow all changes. " +
		"A token limited to certain domains only gets events for links on them. Events are kept for seven days, or fewer if they exceed 256 MiB. " +
		"If the event given in `after` is no longer kept, the response is 410: start again with after=now, read all links with GET /v1/exports, and continue from the value of `last`."
	endpoint.Register(to, list, s.listEvents)
}

func (s *Service) listEvents(ctx context.Context, in *listEventsInput) (*listEventsOutput, error) {
	caller := endpoint.CallerOf(ctx)
	reader := eventlog.Reader{Grant: caller.Grant(), SeesClicks: caller.SeesClicks()}
	page, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (eventlog.Page, error) {
		if err := checkEventsAreKept(r); err != nil {
			return eventlog.Page{}, err
		}
		if in.After == fromNow {
			last, err := state.LastEvent(r)
			return eventlog.Page{Last: last}, err
		}
		return reader.After(r, in.After, in.Limit)
	})
	if err != nil {
		return nil, withPosition(err, in.After)
	}
	body := eventPage{Events: []webhook.Payload{}, Last: page.Last, More: page.More}
	for _, event := range page.Events {
		body.Events = append(body.Events, webhook.PayloadOf(event))
	}
	return &listEventsOutput{Body: body}, nil
}

func checkEventsAreKept(r raftstore.Reader) error {
	kept, err := state.KeepsEvents(r)
	if err != nil || kept {
		return err
	}
	return fmt.Errorf("%w: events are stored only after the upgrade has been finalized (suodi cluster finalize)",
		cluster.ErrNotFinalized)
}

// withPosition returns the problem for an error about the parameter after, and any other error as it is.
func withPosition(err error, after string) error {
	switch {
	case errors.Is(err, state.ErrBadEventID):
		return endpoint.Problem(http.StatusUnprocessableEntity,
			"after must be the id of an event, the value of last from an earlier response, or now",
			&huma.ErrorDetail{Location: "query.after", Message: "is not the id of an event", Value: after})
	case errors.Is(err, state.ErrEventGone):
		return endpoint.Problem(http.StatusGone,
			"the events after this one are no longer kept, or an older backup has been restored; start again with after=now, read all links with GET /v1/exports, and continue from the value of last",
			&huma.ErrorDetail{
				Location: "query.after",
				Value:    after,
				Message:  "is no longer kept; start again with after=now, read all links with GET /v1/exports, and continue from the value of last",
			})
	}
	return err
}
