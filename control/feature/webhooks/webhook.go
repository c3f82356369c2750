package webhooks

import (
	"context"
	"net/http"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/webhooks/webhook"
	"suodi/control/protocol/feed/feedpb"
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

// The orders in which a webhook may get its events.
const (
	orderByLink = "link"
	orderStrict = "strict"
)

func showWebhook(view *catalog.View, found *endpoint.MandateStatus[state.Webhook]) (webhookBody, error) {
	hook := found.Object
	order := orderStrict
	if hook.GetParallel() && hook.GetFormat() == webhook.Generic {
		order = orderByLink
	}
	return webhookBody{
		Name:      hook.GetName(),
		URL:       hook.GetUrl(),
		Events:    hook.GetEvents(),
		Domain:    hook.GetDomain(),
		Slug:      hook.GetSlug(),
		Tag:       hook.GetTag(),
		Format:    hook.GetFormat(),
		HasSecret: hook.GetSecret() != "",
		SecretID:  auth.SecretID(hook.GetName(), hook.GetSecret()),
		Paused:    hook.GetPaused(),
		Orphaned:  found.Orphaned,
		Order:     order,
		Batch:     hook.GetBatch(),
		Waiting:   hook.Waiting(),
		Dropped:   hook.Outbox.GetDropped(),
		GivenUp:   hook.Outbox.GetGivenUp(),
		Changed:   endpoint.ChangedOf(view.Actors, hook, hook.Revision),
	}, nil
}

type listWebhooksOutput struct {
	Body struct {
		Webhooks []webhookBody `json:"webhooks" doc:"Sorted by name."`
	}
}

func (s *Service) registerWebhooks(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-webhooks", "GET /v1/webhooks", "webhooks",
		"List the webhooks",
	), endpoint.ListAll(s.Core, s.findWebhooks, showWebhook,
		func(out *listWebhooksOutput) *[]webhookBody { return &out.Body.Webhooks }))
	get := endpoint.GetOne(s.Core, "webhook", s.findWebhook, showWebhook)
	adopt := endpoint.AdoptOperation("webhook", "Adopt a webhook, so that its events are delivered with your rights")
	endpoint.Register(to, adopt, endpoint.AdoptOne(s.Core, adoptWebhook, get))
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
	endpoint.Register(to, remove, endpoint.DeleteOne(s.Core, "DELETE /v1/webhooks", deleteWebhook))
	s.registerDeliveries(to)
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

func deleteWebhook(name string, expected *feedpb.Revision) *statepb.Operation {
	remove := &statepb.DeleteWebhook{Name: name, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_DeleteWebhook{DeleteWebhook: remove}}
}
