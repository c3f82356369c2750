package webhook

import (
	"context"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// Outbox is a webhook with the state of its outbox.
type Outbox struct {
	Webhook          *statepb.Webhook
	Revision         link.Revision // of the webhook's settings
	Waiting          uint64        // events that are not delivered yet
	Dropped, GivenUp uint64        // events that were lost, since the webhook was made
	// InOrder means that only the oldest event can be removed, as before an upgrade is finalized.
	InOrder bool
	// Orphaned means that an author of the webhook has lost the right to it: events wait until it is adopted.
	Orphaned bool
}

// Waiting is an event in an outbox.
type Waiting struct {
	Number uint64 // later events have higher ones
	Event  *statepb.Event
	// Sending is since when it has been in Notes.Sending, zero if it is not.
	Sending time.Time
}

// Try is an attempt to deliver an event.
type Try struct {
	Number   uint64
	Delivery *statepb.Delivery
	Done     bool // the event was delivered, or never will be
}

// Notes is what happened to events of an outbox.
type Notes struct {
	Tries []Try
	Fill  uint64 // number of an event about clicks whose links are wanted now; 0: none
	// Sending is the number of an event that is about to be sent and must not arrive twice. 0: none from now on.
	Sending uint64
}

// Store holds the outboxes of webhooks.
type Store interface {
	// Outboxes returns all webhooks. It returns none unless this node is the leader.
	Outboxes(ctx context.Context) ([]Outbox, error)
	// Events returns the oldest events of an outbox after a number, at most as many as given.
	Events(ctx context.Context, w *statepb.Webhook, after uint64, most int) ([]Waiting, error)
	// Note records attempts and removes events.
	Note(ctx context.Context, w *statepb.Webhook, notes Notes) error
	// Expire creates events for links that have expired since the last call.
	Expire(ctx context.Context) error
}
