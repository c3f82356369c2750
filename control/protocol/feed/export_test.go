package feed

import (
	"context"
	"time"

	"google.golang.org/grpc"

	"suodi/control/protocol/feed/feedpb"
)

// Take handles one message like a connected edge does.
func Take(replica Replica, verifier Verifier, message *feedpb.ControlMessage) error {
	f := &follower{config: FollowConfig{}.withDefaults(), replica: replica, unsealer: unsealer{verifier: verifier}, stream: deafStream{}}
	return f.receive(message)
}

// deafStream discards the edge's messages.
type deafStream struct {
	grpc.BidiStreamingClient[feedpb.EdgeMessage, feedpb.ControlMessage]
}

func (deafStream) Send(*feedpb.EdgeMessage) error { return nil }

// SnapshotLimiter exports snapshotLimiter.
type SnapshotLimiter struct{ snapshotLimiter }

func NewSnapshotLimiter(most int, grace time.Duration) *SnapshotLimiter {
	return &SnapshotLimiter{newSnapshotLimiter(most, grace)}
}

// SnapshotSlot exports snapshotSlot.
type SnapshotSlot struct{ *snapshotSlot }

// Begin returns a slot; false: there is none.
func (t *SnapshotLimiter) Begin(now time.Time, hangUp context.CancelCauseFunc) (SnapshotSlot, bool) {
	mine, _ := t.begin(now, hangUp)
	return SnapshotSlot{mine}, mine != nil
}

// MarkResumable records that a whole bucket was sent.
func (t SnapshotSlot) MarkResumable() { t.markResumable() }
