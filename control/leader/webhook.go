package leader

import (
	"context"
	"net/http"
	"net/netip"
	"time"

	"suodi/control/cluster"
	"suodi/control/feature/webhooks/webhook"
	"suodi/control/lib/dial"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// webhookStore implements webhook.Store with the events queued in the replicated state,
// while this node leads.
type webhookStore struct{ node *cluster.Node }

// Outboxes implements webhook.Store.
func (o webhookStore) Outboxes(ctx context.Context) (all []webhook.Outbox, err error) {
	if !o.node.Leads() {
		return nil, nil // the leader delivers
	}
	err = o.node.ReadLocal(ctx, func(r raftstore.Reader) error {
		logged, err := state.KeepsEvents(r)
		if err != nil {
			return err
		}
		hooks, err := state.Webhooks(r)
		if err != nil {
			return err
		}
		mandates := state.NewMandates(r, o.node.Now())
		for _, w := range hooks {
			holds, err := mandates.Holds(w.Mandate())
			if err != nil {
				return err
			}
			all = append(all, webhook.Outbox{
				Webhook: w.Webhook, Revision: w.Revision, Orphaned: !holds, InOrder: !logged,
				Waiting: w.Waiting(), Dropped: w.Outbox.GetDropped(), GivenUp: w.Outbox.GetGivenUp(),
			})
		}
		// Whether a campaign may still report was checked when its report was made.
		mailbox, err := state.ReportMailbox(r)
		if err == nil && mailbox.Outbox.GetNext() > 1 {
			all = append(all, webhook.Outbox{
				Webhook: mailbox.Webhook,
				Waiting: mailbox.Waiting(), Dropped: mailbox.Outbox.GetDropped(), GivenUp: mailbox.Outbox.GetGivenUp(),
			})
		}
		return err
	})
	return all, err
}

// Events implements webhook.Store.
func (o webhookStore) Events(ctx context.Context, w *statepb.Webhook, after uint64, most int) (events []webhook.Waiting, err error) {
	err = o.node.ReadLocal(ctx, func(r raftstore.Reader) error {
		now, err := state.GetWebhook(r, w.GetName())
		if err != nil || now == nil || now.GetCreatedAt() != w.GetCreatedAt() || now.GetUpdatedAt() != w.GetUpdatedAt() {
			return err // it was deleted, or changed: events from then on are for the new settings, such as a pause
		}
		waiting, err := state.WaitingEvents(r, now, after, most)
		for _, e := range waiting {
			one := webhook.Waiting{Number: e.Number, Event: e.Event}
			if e.Number == now.Outbox.GetSending() {
				one.Sending = time.Unix(0, now.Outbox.GetSendingAt())
			}
			events = append(events, one)
		}
		return err
	})
	return events, err
}

// Note implements webhook.Store.
func (o webhookStore) Note(ctx context.Context, w *statepb.Webhook, notes webhook.Notes) error {
	logged := false
	if err := o.node.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		logged, err = state.KeepsEvents(r)
		return err
	}); err != nil {
		return err
	}
	all := &statepb.NoteDeliveries{Name: w.GetName(), CreatedAt: w.GetCreatedAt(), Fill: notes.Fill, Sending: notes.Sending}
	for _, try := range notes.Tries {
		if !logged {
			if err := o.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_NoteDelivery{NoteDelivery: &statepb.NoteDelivery{
				Name: w.GetName(), Number: try.Number, Delivery: try.Delivery, Done: try.Done,
			}}}); err != nil {
				return err
			}
			continue
		}
		all.Deliveries = append(all.Deliveries, try.Delivery)
		switch {
		case try.Delivery.GetGivenUp():
			all.GivenUp = append(all.GivenUp, try.Number)
		case try.Done:
			all.Delivered = append(all.Delivered, try.Number)
		}
	}
	if !logged {
		return nil
	}
	return o.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_NoteDeliveries{NoteDeliveries: all}})
}

// Expire implements webhook.Store.
func (o webhookStore) Expire(ctx context.Context) error {
	if !o.node.Leads() {
		return nil
	}
	var next int64
	if err := o.node.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		next, err = state.NextExpiry(r)
		return err
	}); err != nil || next == 0 || o.node.Now().Unix() < next {
		return err
	}
	return o.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_ExpireLinks{ExpireLinks: &statepb.ExpireLinks{}}})
}

func (o webhookStore) propose(ctx context.Context, op *statepb.Operation) error {
	_, err := o.node.Propose(ctx, &statepb.Command{Operations: []*statepb.Operation{op}})
	return err
}

// newWebhookDispatcher returns the dispatcher that delivers events to webhooks.
func newWebhookDispatcher(config Config) *webhook.Dispatcher {
	dispatcher := webhook.New(webhook.Config{
		Store: webhookStore{config.Node}, Transport: config.transport(config.WebhookAddresses), Timeout: config.OutgoingTimeout,
		ConfirmedTime: config.Node.ConfirmedTime, Logger: config.Logger.With("part", "webhooks"),
		Mail:     config.Mail,
		SlotLink: slotLinks(config.Node, config.ConsoleURL),
	})
	config.Registerer.MustRegister(dispatcher)
	return dispatcher
}

// transport returns the HTTP transport for addresses that users enter. allow permits
// some outside the public internet; nil: none.
func (c Config) transport(allow func(netip.AddrPort) bool) *http.Transport {
	return dial.New(dial.Config{
		Allow:   allow,
		Timeout: c.OutgoingTimeout / 2, // by default 5 s, too
	}).Transport()
}
