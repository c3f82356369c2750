package webhooks

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/feature/webhooks/webhook"
	"suodi/control/lib/dial"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// webhookBody is a webhook as the API returns it, without its secret.
type webhookBody struct {
	Name      string   `json:"name"`
	URL       string   `json:"url"`
	Events    []string `json:"events" doc:"Types of events it receives."`
	Domain    string   `json:"domain,omitempty" doc:"Only events for links on this domain."`
	Slug      string   `json:"slug,omitempty" doc:"Only events for this link."`
	Tag       string   `json:"tag,omitempty" doc:"Only events for links with this tag."`
	Format    string   `json:"format"`
	HasSecret bool     `json:"has_secret" doc:"Whether deliveries are signed."`
	SecretID  string   `json:"secret_id,omitempty" doc:"Beginning of the HMAC-SHA256 of the webhook's name, keyed with the secret. It shows whether two secrets are the same."`
	Paused    bool     `json:"paused" doc:"Events wait until it is resumed."`
	Orphaned  bool     `json:"orphaned,omitempty" doc:"Events wait, because whoever created or last changed it is no longer an owner of everything. They are delivered once somebody adopts it."`
	Order     string   `json:"order" enum:"link,strict" doc:"link: events for the same link arrive in order; events for different links are sent in parallel. strict: all events arrive in order, one request after another."`
	Batch     uint32   `json:"batch,omitempty" doc:"Maximum number of events in a request, as {\"events\": […]}; absent: each request is one event."`
	Waiting   uint64   `json:"waiting" doc:"Events waiting to be delivered."`
	Dropped   uint64   `json:"dropped" doc:"Events dropped because 64 MiB of events, about 400,000, were already waiting."`
	GivenUp   uint64   `json:"given_up" doc:"Events abandoned because they could not be delivered within a day, or because a chat will never accept their text."`
	endpoint.Changed
}

func showWebhook(view *catalog.View, found *endpoint.MandateStatus[state.Webhook]) (webhookBody, error) {
	w := found.Object
	order := "strict"
	if w.GetParallel() && w.GetFormat() == webhook.Generic {
		order = "link"
	}
	return webhookBody{
		Order: order, Batch: w.GetBatch(), Orphaned: found.Orphaned,
		Name: w.GetName(), URL: w.GetUrl(), Events: w.GetEvents(), Domain: w.GetDomain(), Slug: w.GetSlug(), Tag: w.GetTag(), Format: w.GetFormat(), HasSecret: w.GetSecret() != "", SecretID: auth.SecretID(w.GetName(), w.GetSecret()), Paused: w.GetPaused(),
		Waiting: w.Waiting(), Dropped: w.Outbox.GetDropped(), GivenUp: w.Outbox.GetGivenUp(),
		Changed: endpoint.ChangedOf(view.Actors, w, w.Revision),
	}, nil
}

// deliveryBody is one delivery attempt as the API returns it.
type deliveryBody struct {
	Number  uint64          `json:"number"`
	At      time.Time       `json:"at"`
	Status  uint32          `json:"status" doc:"HTTP status; 0: no response."`
	TookMS  float64         `json:"took_ms" doc:"Milliseconds until the response."`
	Error   string          `json:"error" doc:"Why it failed; empty: it succeeded."`
	GivenUp bool            `json:"given_up" doc:"Whether it was the last attempt."`
	Event   webhook.Payload `json:"event"`
}

type listWebhooksOutput struct {
	Body struct {
		Webhooks []webhookBody `json:"webhooks" doc:"Sorted by name."`
	}
}

type putWebhookInputBody struct {
	URL    string   `json:"url" maxLength:"2048" doc:"Where events are sent: an http or https address on the public internet, or, with the format mail, a mailto address."`
	Events []string `json:"events,omitempty" doc:"Types of events: link.created, link.updated, link.banned, link.expired, link.deleted, link.restored, link.quota_reached, link.dead, link.first_click, live.due, live.unreachable, week.today, campaign.report, campaign.off_course, app_silent, clicks; default: all but clicks, which are sent once a second."`
	Domain string   `json:"domain,omitempty" maxLength:"253" doc:"Only events for links on this domain; default: all domains, or the default domain if slug is given."`
	Slug   string   `json:"slug,omitempty" maxLength:"512" doc:"Only events for this link, even after a rename that keeps this slug as an alias."`
	Tag    string   `json:"tag,omitempty" maxLength:"64" doc:"Only events for links that have this tag."`
	Format string   `json:"format,omitempty" enum:"generic,wecom,dingtalk,feishu,slack,mail" doc:"Message format; default generic."`
	Secret *string  `json:"secret,omitempty" maxLength:"256" doc:"Key that deliveries are signed with; if left out, the current one is kept; empty: none."`
	Paused bool     `json:"paused,omitempty" doc:"Events wait until it is resumed."`
	Order  string   `json:"order,omitempty" enum:"link,strict" doc:"link: events for the same link arrive in order; events for different links are sent in parallel. strict: all events arrive in order, one request after another. If left out, the current order is kept; a new webhook gets link."`
	Batch  uint32   `json:"batch,omitempty" maximum:"100" doc:"Maximum number of events in a request, which then has the body {\"events\": […]}; 0 or left out: each request is one event."`
}

type testWebhookInput struct {
	endpoint.NamePath
	endpoint.WriteInput
}

type redeliverInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	Number uint64 `path:"number" doc:"Number of the delivery."`
}

type listDeliveriesOutput struct {
	Body struct {
		Deliveries []deliveryBody `json:"deliveries" doc:"The last 100 attempts, newest first."`
	}
}

func (s *Service) registerWebhooks(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-webhooks", "GET /v1/webhooks", "webhooks",
		"List the webhooks",
	),
		endpoint.ListAll(s.Core, s.findWebhooks, showWebhook, func(out *listWebhooksOutput) *[]webhookBody { return &out.Body.Webhooks }))
	get := endpoint.GetOne(s.Core, "webhook", s.findWebhook, showWebhook)
	endpoint.Register(to, endpoint.AdoptOperation("webhook", "Adopt a webhook, so that its events are delivered with your rights"), endpoint.AdoptOne(s.Core, adoptWebhook, get))
	endpoint.Register(to, endpoint.Operation(
		"get-webhook", "GET /v1/webhooks/{name}", "webhooks",
		"Show a webhook",
	), get)
	endpoint.Register(to, endpoint.Operation(
		"put-webhook", "PUT /v1/webhooks/{name}", "webhooks",
		"Create or replace a webhook",
	), endpoint.PutOne(s.Core, "PUT /v1/webhooks", s.putWebhook, get))
	remove := endpoint.Operation(
		"delete-webhook", "DELETE /v1/webhooks/{name}", "webhooks",
		"Delete a webhook and its pending events",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, endpoint.DeleteOne(s.Core, "DELETE /v1/webhooks", func(name string, expected *feedpb.Revision) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeleteWebhook{DeleteWebhook: &statepb.DeleteWebhook{Name: name, Expected: expected}}}
	}))
	test := endpoint.Operation(
		"test-webhook", "POST /v1/webhooks/{name}/test", "webhooks",
		"Send a test event to a webhook",
	)
	test.DefaultStatus = http.StatusAccepted
	endpoint.Register(to, test, s.testWebhook)
	endpoint.Register(to, endpoint.Operation(
		"list-deliveries", "GET /v1/webhooks/{name}/deliveries", "webhooks",
		"List the last delivery attempts of a webhook",
	), s.listDeliveries)
	again := endpoint.Operation(
		"redeliver-delivery", "POST /v1/webhooks/{name}/deliveries/{number}/redeliver", "webhooks",
		"Redeliver the event of a delivery",
	)
	again.DefaultStatus = http.StatusAccepted
	endpoint.Register(to, again, s.redeliver)
}

func (s *Service) findWebhooks(r raftstore.Reader) ([]endpoint.MandateStatus[state.Webhook], error) {
	all, err := state.Webhooks(r)
	if err != nil {
		return nil, err
	}
	return endpoint.CheckMandates(state.NewMandates(r, s.Now()), all)
}

func (s *Service) findWebhook(r raftstore.Reader, name string) (*endpoint.MandateStatus[state.Webhook], error) {
	w, err := state.GetWebhook(r, name)
	if err != nil || w == nil {
		return nil, err
	}
	return endpoint.CheckMandate(state.NewMandates(r, s.Now()), w)
}

// adoptWebhook checks nothing: only owners of everything call it, and the state refuses names that do not exist.
func adoptWebhook(_ context.Context, _ raftstore.Reader, name string) ([]*statepb.Adopt, error) {
	return []*statepb.Adopt{{Kind: "webhook", Name: name}}, nil
}

// checkWebhook returns a webhook as it is stored. Private addresses are refused unless the
// node allows them; names that resolve to one are refused when they are dialled.
func (s *Service) checkWebhook(in *endpoint.PutInput[putWebhookInputBody]) (*statepb.Webhook, error) {
	destination, err := link.ParseDestination(in.Body.URL, link.DestinationPolicy{})
	if to, isMail := strings.CutPrefix(in.Body.URL, "mailto:"); isMail || in.Body.Format == webhook.Mail {
		address, wrong := people.Address(to)
		if !isMail || wrong != nil || address == "" || in.Body.Format != webhook.Mail {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "url", in.Body.URL, "and format do not match: an address such as mailto:anna@example.com requires the format mail, and vice versa")
		}
		destination, err = link.Destination{URL: "mailto:" + address}, nil
	}
	if field := (*link.FieldError)(nil); errors.As(err, &field) {
		return nil, link.Refuse("url", "", field.Reason, field.Hint) // whoever knows a robot's URL can post
	}
	if err != nil {
		return nil, err
	}
	if host, err := netip.ParseAddr(strings.Trim(string(destination.Host), "[]")); err == nil && !dial.Public(host) && (s.webhookAddresses == nil || !s.webhookAddresses(netip.AddrPortFrom(host, 0))) {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "url", in.Body.URL, "is not on the public internet; start the nodes with --private-webhooks yes to allow it")
	}
	events := slices.Compact(slices.Sorted(slices.Values(in.Body.Events)))
	for _, kind := range events {
		if !slices.Contains(state.EventTypes(), kind) {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "events", kind, "is not an event type; use "+strings.Join(state.EventTypes(), ", "))
		}
	}
	if len(events) == 0 {
		events = state.DefaultEventTypes()
	}
	w := &statepb.Webhook{Name: in.Name, Url: destination.URL, Events: events, Format: in.Body.Format, Paused: in.Body.Paused}
	if w.Format == "" {
		w.Format = webhook.Generic
	}
	if w.Parallel, w.Batch = in.Body.Order == "link", in.Body.Batch; w.Batch > 0 && w.Format != webhook.Generic {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "batch", strconv.Itoa(int(w.Batch)), "is only for the format generic: a chat gets one message for each event")
	}
	if in.Body.Secret != nil {
		w.Secret = *in.Body.Secret
	}
	if w.Secret != "" && (w.Format == webhook.WeCom || w.Format == webhook.Slack) {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "secret", "", fmt.Sprintf("has no effect: %s robots do not accept signatures; leave it out", w.Format))
	}
	return w, nil
}

// limitWebhook sets the links whose events a webhook receives.
func (s *Service) limitWebhook(ctx context.Context, in *endpoint.PutInput[putWebhookInputBody], w *statepb.Webhook) error {
	tag, wrong := link.CleanTag("tag", in.Body.Tag)
	if w.Tag = tag; wrong != nil {
		return wrong
	}
	if in.Body.Domain == "" && in.Body.Slug == "" {
		return nil
	}
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		domain := view.Default
		if in.Body.Domain != "" {
			if domain, err = link.ParseDomain(in.Body.Domain); err != nil {
				return err
			}
		}
		settings, known := view.Domains[domain]
		if !known {
			return endpoint.FieldProblem(http.StatusUnprocessableEntity, "domain", in.Body.Domain, "is not registered; GET /v1/domains lists the registered domains")
		}
		w.Domain = string(domain)
		if in.Body.Slug == "" {
			return nil
		}
		slug, err := link.ParseSlug(in.Body.Slug)
		if settings.GetFoldCase() {
			slug = slug.Fold()
		}
		w.Slug = string(slug)
		return err
	})
}

func (s *Service) putWebhook(ctx context.Context, in *endpoint.PutInput[putWebhookInputBody], expected *feedpb.Revision) (*statepb.Operation, error) {
	w, err := s.checkWebhook(in)
	if err == nil {
		err = s.limitWebhook(ctx, in, w)
	}
	keepOrder := false
	if err == nil && in.Body.Order == "" {
		err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
			keepOrder, err = state.KeepsEvents(r) // before an upgrade is finalized, all events are in order
			return err
		})
	}
	return &statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{
		Webhook: w, Expected: expected, KeepSecret: in.Body.Secret == nil, KeepOrder: keepOrder,
	}}}, err
}

func (s *Service) testWebhook(ctx context.Context, in *testWebhookInput) (*endpoint.ChangeResult, error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusAccepted, "POST /v1/webhooks/test", in.Name)
	return s.ChangeWithoutBody(ctx, r, &statepb.Operation{Operation: &statepb.Operation_TestWebhook{TestWebhook: &statepb.TestWebhook{Name: in.Name}}})
}

func (s *Service) redeliver(ctx context.Context, in *redeliverInput) (*endpoint.ChangeResult, error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusAccepted, "POST /v1/webhooks/deliveries/redeliver", in.Name, fmt.Sprint(in.Number))
	return s.ChangeWithoutBody(ctx, r, &statepb.Operation{Operation: &statepb.Operation_Redeliver{Redeliver: &statepb.Redeliver{Name: in.Name, Delivery: in.Number}}})
}

func (s *Service) listDeliveries(ctx context.Context, in *endpoint.NamePath) (*listDeliveriesOutput, error) {
	out := &listDeliveriesOutput{}
	out.Body.Deliveries = []deliveryBody{}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		w, err := state.GetWebhook(r, in.Name)
		if err != nil {
			return err
		}
		if w == nil {
			return endpoint.Problem(http.StatusNotFound, "there is no webhook "+in.Name)
		}
		tries, err := state.Deliveries(r, in.Name)
		for _, d := range tries {
			out.Body.Deliveries = append(out.Body.Deliveries, deliveryBody{
				Number: d.GetNumber(), At: time.Unix(0, d.GetAt()).UTC(), Status: d.GetStatus(), TookMS: float64(d.GetTook()) / 1e6, Error: d.GetError(),
				GivenUp: d.GetGivenUp(), Event: webhook.PayloadOf(d.GetEvent()),
			})
		}
		return err
	})
	return out, err
}
