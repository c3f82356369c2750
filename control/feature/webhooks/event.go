package webhooks

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/cluster"
	"suodi/control/feature/webhooks/webhook"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxScanned is how many events one request reads. A token for one domain may find none in them.
const maxScanned = 10_000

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
	out := &listEventsOutput{}
	grant := endpoint.CallerOf(ctx).Grant()
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		out.Body = eventPage{Events: []webhook.Payload{}, Last: in.After}
		body := &out.Body
		kept, err := state.KeepsEvents(r)
		if err != nil {
			return err
		}
		if !kept {
			return fmt.Errorf("%w: events are stored only after the upgrade has been finalized (suodi cluster finalize)", cluster.ErrNotFinalized)
		}
		if in.After == fromNow {
			body.Last, err = state.LastEvent(r)
			return err
		}
		scanned := 0
		var failed error
		err = state.EventsAfter(r, in.After, func(e *statepb.Event) bool {
			if len(body.Events) == in.Limit || scanned == maxScanned {
				body.More = true
				return false
			}
			scanned++
			body.Last = e.GetId()
			visible, err := within(r, grant, e)
			if !endpoint.CallerOf(ctx).SeesClicks() {
				hideFigures(e)
			}
			if visible {
				body.Events = append(body.Events, webhook.PayloadOf(e))
			}
			failed = err
			return err == nil
		})
		return errors.Join(err, failed)
	})
	switch {
	case errors.Is(err, state.ErrBadEventID):
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "after must be the id of an event, the value of last from an earlier response, or now",
			&huma.ErrorDetail{Location: "query.after", Message: "is not the id of an event", Value: in.After})
	case errors.Is(err, state.ErrEventGone):
		return nil, endpoint.Problem(http.StatusGone, "the events after this one are no longer kept, or an older backup has been restored; start again with after=now, read all links with GET /v1/exports, and continue from the value of last",
			&huma.ErrorDetail{
				Location: "query.after", Value: in.After,
				Message: "is no longer kept; start again with after=now, read all links with GET /v1/exports, and continue from the value of last",
			})
	case err != nil:
		return nil, err
	}
	return out, nil
}

// hideFigures removes from an event how many people clicked a link or were shown a group's code, and reports.
func hideFigures(e *statepb.Event) {
	for _, l := range e.GetLinks() {
		if e.GetType() == state.EventReport || e.GetType() == state.EventOffCourse {
			l.Text, l.Chinese = "", ""
		}
		l.People, l.Bots = 0, 0
		for _, s := range l.GetSlots() {
			s.Left, s.Counted = 0, false
		}
	}
}

// within limits an event to the links that a token or a user may see, and reports whether any are left.
func within(r raftstore.Reader, grant auth.Grant, e *statepb.Event) (bool, error) {
	if !grant.Limited() && grant.See == nil {
		return true, nil
	}
	var failed error
	hidden := func(domain, slug string, id uint64) bool {
		if !grant.Reaches(domain) {
			return true
		}
		sees, err := state.ReachesEvent(r, domain, slug, id, grant.See)
		failed = errors.Join(failed, err)
		return !sees
	}
	e.Links = slices.DeleteFunc(e.GetLinks(), func(l *statepb.EventLink) bool { return hidden(l.GetDomain(), l.GetSlug(), l.GetId()) })
	count := len(e.GetLinks())
	if len(e.GetAll()) > 0 {
		count = 0
		for _, s := range e.GetAll() {
			s.Slugs = slices.DeleteFunc(s.GetSlugs(), func(slug string) bool { return hidden(s.GetDomain(), slug, 0) })
			count += len(s.GetSlugs())
		}
		e.All = slices.DeleteFunc(e.GetAll(), func(s *statepb.EventSlugs) bool { return len(s.GetSlugs()) == 0 })
	}
	e.Count = uint64(count)
	return count > 0, failed
}

// DescribeWebhook adds the requests that webhooks receive to the document.
func DescribeWebhook(spec *huma.OpenAPI) {
	text := func(name, doc string) *huma.Param {
		return &huma.Param{Name: name, In: "header", Description: doc, Schema: &huma.Schema{Type: huma.TypeString}}
	}
	one := spec.Components.Schemas.Schema(reflect.TypeFor[webhook.Payload](), true, "")
	several := spec.Components.Schemas.Schema(reflect.TypeFor[webhook.Payloads](), true, "")
	spec.Webhooks = map[string]*huma.PathItem{"event": {Post: &huma.Operation{
		Method: http.MethodPost, Path: "to your address", // for people, not in the document
		OperationID: "receive-event", Summary: "Receive an event from a webhook in the generic format", Tags: []string{"webhooks"},
		Description: strings.Join([]string{
			"Respond with a status from 200 to 299 within 10 seconds; otherwise the event is sent again, at increasing intervals, for up to a day.",
			"An event may arrive more than once, with the same id, if a response is lost or another control node takes over.",
			"Events for one link arrive in order; with \"order\": \"strict\", all events do.",
			"To verify a delivery, compute the HMAC-SHA256 of Suodi-Timestamp, a full stop and the unchanged body, with the secret as key, and compare it in constant time. Reject timestamps that are more than a few minutes old.",
		}, " "),
		Parameters: []*huma.Param{
			text("Suodi-Event", "Id of the event, or of the last one if there are several."),
			text("Suodi-Timestamp", "When this attempt was made, in Unix seconds."),
			text("Suodi-Signature", "v1= and the signature in hexadecimal; absent if the webhook has no secret."),
		},
		RequestBody: &huma.RequestBody{Required: true, Content: map[string]*huma.MediaType{"application/json": {Schema: &huma.Schema{OneOf: []*huma.Schema{one, several}}}}},
		Responses:   map[string]*huma.Response{"204": {Description: "The event was received."}},
		Security:    []map[string][]string{},
	}}}
}
