package feed

import (
	"fmt"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// receive handles one message of the upstream, except those that deliver handles.
func (f *follower) receive(message *feedpb.ControlMessage) error {
	if message == acknowledgeAgain {
		if !f.welcomed || f.snapshot != nil {
			return nil
		}
		return f.config.Hold.unless(f.acknowledge, func() error { return nil })
	}
	switch m := message.GetMessage().(type) {
	case *feedpb.ControlMessage_Certificate:
		return f.receiveCertificate(m.Certificate.GetCertificate())
	case *feedpb.ControlMessage_Goodbye:
		return f.receiveGoodbye(m.Goodbye)
	}
	return f.config.Hold.unless(
		func() error { return f.apply(message) },
		func() error { return f.skipWhileHeld(message) },
	)
}

// apply handles a message that may change the replica.
func (f *follower) apply(message *feedpb.ControlMessage) error {
	switch m := message.GetMessage().(type) {
	case *feedpb.ControlMessage_Welcome:
		return f.receiveWelcome(m.Welcome)
	case *feedpb.ControlMessage_Frame:
		return f.receiveFrame(m.Frame)
	case *feedpb.ControlMessage_Chunk:
		return f.receiveChunk(m.Chunk)
	case *feedpb.ControlMessage_Beat:
		return f.receiveHeartbeat(m.Beat)
	case *feedpb.ControlMessage_SnapshotEnd:
		return f.receiveEnd(ToRevision(m.SnapshotEnd.GetRevision()))
	case *feedpb.ControlMessage_Digest:
		return f.compare(m.Digest)
	case *feedpb.ControlMessage_SealingKey:
		if opener, ok := f.replica.(Opener); ok {
			opener.SealingKey(m.SealingKey.GetKey())
		}
		return nil
	case *feedpb.ControlMessage_Bucket, *feedpb.ControlMessage_Delta, *feedpb.ControlMessage_Heartbeat:
		return f.receiveUnsealed(message)
	default:
		return nil // from a newer control plane; the hello negotiates what an edge must support
	}
}

// receiveUnsealed handles messages of a control node that does not seal them.
func (f *follower) receiveUnsealed(message *feedpb.ControlMessage) error {
	switch {
	case f.unsealer.verifier != nil:
		return ErrUnsigned
	case f.config.Relay != nil:
		return fmt.Errorf("the upstream is too old for a relay")
	}
	switch m := message.GetMessage().(type) {
	case *feedpb.ControlMessage_Bucket:
		return f.receiveBucket(m.Bucket)
	case *feedpb.ControlMessage_Delta:
		if err := f.receiveDelta(m.Delta); err != nil {
			return err
		}
		f.progressed = true
		return f.acknowledge()
	case *feedpb.ControlMessage_Heartbeat:
		return f.applyHeartbeat(m.Heartbeat)
	}
	return nil
}

// beginCalls enables the requests that the upstream accepts.
func (f *follower) beginCalls(welcome *feedpb.Welcome) {
	if welcome.GetLeases() {
		f.config.Leases.upstream.begin(f.stream.Send)
	}
	if welcome.GetClicks() {
		f.config.Clicks.upstream.begin(f.stream.Send)
	}
}

// endCalls fails the pending requests, as the stream has ended.
func (f *follower) endCalls() {
	f.config.Leases.upstream.end()
	f.config.Clicks.upstream.end()
}

func (f *follower) receiveWelcome(welcome *feedpb.Welcome) error {
	if f.welcomed {
		return fmt.Errorf("a second welcome message")
	}
	f.welcomed = true
	if relay := f.config.Relay; relay != nil {
		_, held := f.replica.Held()
		if err := relay.followUpstream(f.config.EdgeID, welcome.GetVia(), held, f.fetch); err != nil {
			return err
		}
	}
	f.beginCalls(welcome)
	f.replica.Connected(true, nil)
	if !welcome.GetSnapshot() {
		if err := f.replica.Begin(welcome.GetClusterId(), false); err != nil {
			return err
		}
		return f.acknowledge() // so that the server gets the filter status
	}
	f.receiving.Store(true)
	f.snapshot = &snapshotReceiver{first: welcome.GetFirst(), runStart: welcome.GetFirst(), next: welcome.GetFirst()}
	if welcome.GetFirst() == 0 {
		return f.replica.Begin(welcome.GetClusterId(), true)
	}
	asked := f.hello.GetResume()
	if welcome.GetFirst() != asked.GetNext() || welcome.GetClusterId() != asked.GetClusterId() {
		return fmt.Errorf("the snapshot resumes at bucket %d of cluster %s, expected bucket %d of %s",
			welcome.GetFirst(), welcome.GetClusterId(), asked.GetNext(), asked.GetClusterId())
	}
	f.snapshot.oldest = ToRevision(asked.GetOldest())
	return f.replica.(Resumer).Resume() // its Unfinished returned this snapshot
}

func (f *follower) receiveCertificate(certificate []byte) error {
	if err := f.unsealer.addCertificate(certificate); err != nil {
		return err
	}
	if f.config.Relay != nil {
		f.config.Relay.hub.addCertificate(certificate)
	}
	return nil
}

// receiveFrame applies the deltas of a frame that the replica does not have.
func (f *follower) receiveFrame(sealed *feedpb.Sealed) error {
	frame := &feedpb.Frame{}
	if err := f.unsealer.open(sealFrame, sealed, frame); err != nil {
		return fmt.Errorf("frame: %w", err)
	}
	for _, delta := range frame.GetDeltas() {
		if _, held := f.replica.Held(); ToRevision(delta.GetRevision()).Compare(held) <= 0 {
			continue
		}
		if err := f.receiveDelta(delta); err != nil {
			return err
		}
	}
	f.progressed = true
	if f.config.Relay != nil {
		if err := f.config.Relay.relayFrame(sealed, frame); err != nil {
			return err
		}
	}
	return f.acknowledge()
}

// receiveDelta applies one delta, which must follow the replica's revision.
func (f *follower) receiveDelta(delta *feedpb.Delta) error {
	if f.snapshot != nil {
		return fmt.Errorf("received a delta during a snapshot")
	}
	_, held := f.replica.Held()
	previous, revision := ToRevision(delta.GetPrevious()), ToRevision(delta.GetRevision())
	if previous != held {
		return fmt.Errorf("gap: the delta follows revision %s, the edge is at %s", previous, held)
	}
	if revision.Compare(previous) <= 0 {
		return fmt.Errorf("the delta goes from revision %s back to %s", previous, revision)
	}
	if err := dropSkippable(delta); err != nil {
		return err
	}
	if err := f.config.Step("apply delta"); err != nil {
		return err
	}
	return f.replica.Delta(delta)
}

// dropSkippable removes entries of unknown buckets that are marked skippable.
func dropSkippable(delta *feedpb.Delta) error {
	known := delta.Entries[:0]
	for _, e := range delta.GetEntries() {
		switch {
		case e.GetBucket() < Buckets:
			known = append(known, e)
		case !e.GetSkippable():
			return fmt.Errorf("bucket %d: this edge supports only %d buckets; upgrade it", e.GetBucket(), Buckets)
		}
	}
	delta.Entries = known
	return nil
}

func (f *follower) receiveHeartbeat(sealed *feedpb.Sealed) error {
	heartbeat := &feedpb.Heartbeat{}
	if err := f.unsealer.open(sealHeartbeat, sealed, heartbeat); err != nil {
		return fmt.Errorf("heartbeat: %w", err)
	}
	if f.config.Relay != nil {
		if err := f.config.Relay.relayHeartbeat(sealed, heartbeat); err != nil {
			return err
		}
	}
	return f.applyHeartbeat(heartbeat)
}

// fetch requests a bucket for the edges behind the relay.
func (f *follower) fetch(bucket uint16) error {
	return f.stream.Send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Fetch{Fetch: &feedpb.Fetch{Buckets: []uint32{uint32(bucket)}}}})
}

func (f *follower) applyHeartbeat(heartbeat *feedpb.Heartbeat) error {
	head := ToRevision(heartbeat.GetHead())
	f.config.Leases.epoch.Store(heartbeat.GetEpoch())
	f.replica.Heartbeat(head, time.Unix(0, heartbeat.GetClusterTime()))
	if f.snapshot != nil {
		return nil
	}
	held, err := f.held()
	if err != nil {
		return err
	}
	if held == head {
		f.progressed = true
	}
	if err := f.fetchDamaged(); err != nil {
		return err
	}
	return f.compareRoot(heartbeat)
}

// held returns the replica's revision. It fails if that is older than what was
// acknowledged, as when a damaged file was discarded.
func (f *follower) held() (link.Revision, error) {
	_, held := f.replica.Held()
	if held.Compare(f.acked) < 0 {
		return held, fmt.Errorf("the edge has lost data: it is at revision %s but was at %s", held, f.acked)
	}
	return held, nil
}

// receiveEnd completes a snapshot; all buckets must have been received.
func (f *follower) receiveEnd(revision link.Revision) error {
	if s := f.snapshot; s == nil {
		return fmt.Errorf("received the end of a snapshot that never began")
	} else if err := s.end(revision); err != nil {
		return err
	}
	f.snapshot = nil
	f.receiving.Store(false)
	if err := f.replica.End(revision); err != nil {
		return err
	}
	if f.config.Relay != nil {
		f.config.Relay.hub.restart(revision)
	}
	f.progressed, f.acked = true, revision
	return f.acknowledge()
}

// goodbyeError is the reason why an upstream disconnects.
type goodbyeError struct {
	reason     feedpb.Goodbye_Reason
	retryAfter time.Duration
}

func (e *goodbyeError) Error() string {
	switch e.reason {
	case feedpb.Goodbye_REASON_RESYNC:
		return errTooFarBehind.Error()
	case feedpb.Goodbye_REASON_BUSY:
		return fmt.Sprintf("too many edges are receiving a snapshot: retry in %s", e.retryAfter.Round(time.Millisecond))
	case feedpb.Goodbye_REASON_REPLACED:
		return "the same edge has reconnected"
	}
	return "disconnected by the upstream"
}

// maxRetryAfter bounds the pause that an upstream may request.
const maxRetryAfter = time.Minute

func (f *follower) receiveGoodbye(why *feedpb.Goodbye) error {
	return &goodbyeError{reason: why.GetReason(), retryAfter: min(max(0, time.Duration(why.GetRetryAfter())), maxRetryAfter)}
}

func (f *follower) acknowledge() error {
	held, err := f.held()
	if err != nil {
		return err
	}
	if err := f.config.Step("ack delta"); err != nil {
		return err
	}
	f.acked = held
	ack := &feedpb.Ack{Revision: FromRevision(held)}
	if preparer, ok := f.replica.(Preparer); ok { // before the status, which may then be newer
		preparing, _ := preparer.Preparing()
		ack.Preparing = fromRevisions(preparing)
	}
	ack.Filters = f.replica.Filters()
	err = f.send(&feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Ack{Ack: ack}})
	if err != nil {
		return err
	}
	return f.config.Step("ack delta done")
}
