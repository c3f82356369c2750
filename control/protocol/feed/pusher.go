package feed

import (
	"bytes"
	"context"
	"errors"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// pusher sends messages to one edge. It has a cursor into the frames that all edges share
// instead of a queue.
type pusher struct {
	server     *Server
	subscriber *subscriber
	stream     grpc.BidiStreamingServer[feedpb.EdgeMessage, feedpb.ControlMessage]
	hello      *feedpb.Hello
	clusterID  string
	format     uint32
	sent       link.Revision // last revision sent
	acked      link.Revision
	heartbeat  *sealedHeartbeat // last one sent
	standing   feedpb.Standing  // last one sent
	announced  map[string]bool  // certificates that were sent, by ID
	sealingKey []byte           // last one sent
	catchingUp bool             // after a snapshot, the edge has not reached the head yet
	stall      sendWatchdog
}

func newPusher(
	s *Server, sub *subscriber, stream grpc.BidiStreamingServer[feedpb.EdgeMessage, feedpb.ControlMessage],
	hello *feedpb.Hello, cluster string, format uint32,
) *pusher {
	return &pusher{
		server: s, subscriber: sub, stream: stream, hello: hello, clusterID: cluster, format: format, announced: map[string]bool{},
	}
}

// sealed reports whether the edge supports sealed messages.
func (p *pusher) sealed() bool { return p.hello.GetFrames() }

func (p *pusher) run(ctx context.Context) error {
	p.stall.timer = time.AfterFunc(p.server.config.Stall, func() { p.subscriber.disconnect(errStalled) })
	defer p.stall.timer.Stop()
	p.stall.timer.Stop()
	defer p.leaveFrames()
	if err := p.server.hub.refreshHeartbeat(); err != nil {
		return err
	}
	if p.server.config.Relay || p.server.config.behind() { // the last heartbeat may be old and must not set the edge's clock
		_, p.heartbeat = p.server.hub.latest()
	}
	if err := p.begin(ctx); err != nil {
		return err
	}
	for {
		news, beat := p.server.hub.latest()
		if err := p.step(ctx, beat); err != nil {
			return err
		}
		select {
		case <-news:
		case <-p.subscriber.wake:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// resumeWithin is how long a relay keeps the frames for an edge that disconnected before it had
// caught up: with them, it can resume its snapshot. It may have to wait for a slot.
const resumeWithin = 2 * maxRetryAfter

// leaveFrames is called when the stream ends.
func (p *pusher) leaveFrames() {
	if !p.catchingUp || !p.server.config.Relay {
		p.server.hub.release(p)
		return
	}
	time.AfterFunc(resumeWithin, func() { p.server.hub.release(p) })
}

// begin answers the hello.
func (p *pusher) begin(ctx context.Context) error {
	p.sent = ToRevision(p.hello.GetRevision())
	on, err := p.canContinue(p.hello.GetClusterId(), p.sent)
	if err != nil {
		return err
	}
	welcome := &feedpb.Welcome{ClusterId: p.clusterID, RecordFormat: p.format, Snapshot: !on, Via: p.server.via(), Leases: p.server.config.Leaser != nil, Clicks: p.server.config.Clicks != nil}
	if on { // the edge's revision counts as acknowledged
		p.acked = p.sent
		p.server.acknowledged(p.subscriber, p.sent, nil)
		return p.sendWelcome(welcome)
	}
	mine, after := p.server.snapshots.begin(time.Now(), p.subscriber.disconnect)
	if mine == nil {
		return p.rejectBusy(after)
	}
	defer mine.end()
	p.catchingUp = true
	p.server.hub.keepFrames(p, link.Revision{})
	resume := p.hello.GetResume()
	oldest := ToRevision(resume.GetOldest())
	if resume.GetNext() > 0 && resume.GetNext() <= p.buckets() { // if equal, only SnapshotEnd is missing
		on, err := p.canContinue(resume.GetClusterId(), oldest)
		if err != nil {
			return err
		}
		if on {
			welcome.First = resume.GetNext()
		}
	}
	if welcome.First == 0 {
		oldest = link.Revision{}
	}
	if err := p.sendWelcome(welcome); err != nil {
		return err
	}
	return p.sendSnapshot(ctx, mine, uint16(welcome.GetFirst()), oldest)
}

func (p *pusher) sendWelcome(welcome *feedpb.Welcome) error {
	return p.send(&feedpb.ControlMessage{Message: &feedpb.ControlMessage_Welcome{Welcome: welcome}})
}

// canContinue reports whether deltas can update data of a cluster at a
// revision. If the first delta follows that revision, it is part of this
// cluster's history, even if the epoch differs.
func (p *pusher) canContinue(cluster string, held link.Revision) (bool, error) {
	if cluster != p.clusterID || held.IsZero() {
		return false, nil
	}
	head, err := p.server.config.Source.Head()
	if err != nil {
		return false, err
	}
	if held.Compare(head) > 0 {
		// A relay may be behind an edge that followed another server.
		if p.server.config.Relay && !p.server.hub.isLost(held, head) {
			return false, status.Error(codes.Unavailable, "this relay is behind the edge; retry later")
		}
		return false, nil // from another history: start over
	}
	_, err = p.server.hub.after(held)
	if errors.Is(err, ErrCompacted) {
		return false, nil
	}
	return err == nil, err
}

// step sends everything that is due.
func (p *pusher) step(ctx context.Context, beat *sealedHeartbeat) error {
	if err := p.takeAck(); err != nil {
		return err
	}
	if p.acked.Compare(p.sent) >= 0 {
		if err := p.sendBatch(); err != nil {
			return err
		}
	}
	if err := p.sendOutOfBand(beat); err != nil {
		return err
	}
	return p.sendRepair(ctx)
}

// sendOutOfBand sends messages that do not wait for deltas or a snapshot: heartbeats, the
// sealing key, asks and answers.
func (p *pusher) sendOutOfBand(beat *sealedHeartbeat) error {
	if err := p.sendHeartbeat(beat); err != nil {
		return err
	}
	if standing := p.server.hub.standingNow(); standing != p.standing {
		p.standing = standing
		if err := p.send(&feedpb.ControlMessage{Message: &feedpb.ControlMessage_Look{Look: &feedpb.LookResponse{Standing: standing}}}); err != nil {
			return err
		}
	}
	if key := p.server.config.SealingKey(); len(key) > 0 && !bytes.Equal(key, p.sealingKey) {
		p.sealingKey = key
		if err := p.send(&feedpb.ControlMessage{Message: &feedpb.ControlMessage_SealingKey{SealingKey: &feedpb.SealingKey{Key: key}}}); err != nil {
			return err
		}
	}
	for _, ask := range p.subscriber.asked.take() {
		if err := p.send(&feedpb.ControlMessage{Message: &feedpb.ControlMessage_Ask{Ask: ask}}); err != nil {
			return err
		}
	}
	for _, answer := range append(p.subscriber.leasing.take(), p.subscriber.collecting.take()...) {
		if err := p.send(answer); err != nil {
			return err
		}
	}
	return nil
}

func (p *pusher) takeAck() error {
	ack := p.subscriber.acked.take()
	if ack == nil {
		return nil
	}
	revision := ToRevision(ack.GetRevision())
	if revision.Compare(p.sent) > 0 {
		return status.Errorf(codes.InvalidArgument, "the edge acknowledged revision %s, but the last one sent is %s", revision, p.sent)
	}
	if revision.Compare(p.acked) < 0 { // else nothing would be sent anymore, and the edge would not count as slow
		return status.Errorf(codes.InvalidArgument, "the edge acknowledged revision %s after %s: reconnect", revision, p.acked)
	}
	p.acked = revision
	if p.acked == p.sent {
		p.stall.timer.Stop()
	}
	p.server.acknowledged(p.subscriber, revision, ack)
	return nil
}

// batchBytes is how many bytes of frames are sent before an acknowledgement is
// needed; the last frame may exceed it. A distant edge gets this much per round
// trip.
const batchBytes = 256 << 10

// sendBatch sends the next frames, if there are any.
func (p *pusher) sendBatch() error {
	if !p.sealed() {
		return p.sendDeltas()
	}
	if p.catchingUp {
		p.server.hub.keepFrames(p, p.sent)
	}
	for bytes := 0; bytes < batchBytes; {
		f, err := p.server.hub.after(p.sent)
		switch {
		case errors.Is(err, ErrCompacted):
			return p.resync()
		case err != nil:
			return err
		case f == nil:
			if p.catchingUp {
				p.catchingUp = false
				p.server.hub.release(p)
			}
			return nil
		}
		if err := p.sendSealed(f.sealedMessage); err != nil {
			return err
		}
		p.sent = f.revision
		p.stall.timer.Reset(p.server.config.Stall)
		bytes += len(f.message)
	}
	return nil
}

// sendDeltas sends the next batch to an edge that does not support frames. The
// source is read before anything is sent, so that slow edges do not keep a view
// of it open.
func (p *pusher) sendDeltas() error {
	var batch []*feedpb.Delta
	bytes, large := 0, false
	err := p.server.config.Source.Deltas(p.sent, func(delta *feedpb.Delta) bool {
		if large = tooLarge(delta); large {
			return false
		}
		batch, bytes = append(batch, withoutUnknown(delta, legacyBuckets)), bytes+proto.Size(delta)
		return len(batch) < min(p.server.config.BatchSize, 64) && bytes < batchBytes
	})
	switch {
	case errors.Is(err, ErrCompacted) || large && len(batch) == 0:
		return p.resync()
	case err != nil:
		return err
	}
	for _, delta := range batch {
		if err := p.send(&feedpb.ControlMessage{Message: &feedpb.ControlMessage_Delta{Delta: delta}}); err != nil {
			return err
		}
		p.sent = ToRevision(delta.GetRevision())
		p.stall.timer.Reset(p.server.config.Stall)
	}
	return nil
}

// withoutUnknown returns a delta without entries in buckets that the edge does not
// know.
func withoutUnknown(delta *feedpb.Delta, buckets uint32) *feedpb.Delta {
	known := &feedpb.Delta{Previous: delta.GetPrevious(), Revision: delta.GetRevision()}
	for _, e := range delta.GetEntries() {
		if e.GetBucket() < buckets {
			known.Entries = append(known.Entries, e)
		}
	}
	return known
}

// resync tells the edge to reconnect for a snapshot.
func (p *pusher) resync() error {
	return p.goodbye(&feedpb.Goodbye{Reason: feedpb.Goodbye_REASON_RESYNC}, status.Error(codes.OutOfRange, errTooFarBehind.Error()))
}

// goodbye sends the reason why the stream ends, to edges that support it.
func (p *pusher) goodbye(why *feedpb.Goodbye, reason error) error {
	if p.sealed() {
		if err := p.send(&feedpb.ControlMessage{Message: &feedpb.ControlMessage_Goodbye{Goodbye: why}}); err != nil {
			return err
		}
	}
	return reason
}

// sendHeartbeat sends a heartbeat unless it was sent already.
func (p *pusher) sendHeartbeat(b *sealedHeartbeat) error {
	if b == nil || b == p.heartbeat {
		return nil
	}
	p.heartbeat = b
	if p.sealed() {
		return p.sendSealed(b.sealedMessage)
	}
	return p.send(&feedpb.ControlMessage{Message: &feedpb.ControlMessage_Heartbeat{Heartbeat: b.heartbeat}})
}

// sendSealed sends a shared message, after the certificate of its signer if the
// edge does not have it.
func (p *pusher) sendSealed(m sealedMessage) error {
	if m.signer != "" && !p.announced[m.signer] {
		p.announced[m.signer] = true
		certificate := p.server.hub.certificate(m.signer)
		err := p.send(&feedpb.ControlMessage{Message: &feedpb.ControlMessage_Certificate{Certificate: &feedpb.Certificate{Certificate: certificate}}})
		if err != nil {
			return err
		}
	}
	return p.sending(func() error { return p.stream.SendMsg(m.message) })
}

func (p *pusher) send(message *feedpb.ControlMessage) error {
	return p.sending(func() error { return p.stream.Send(message) })
}

// sending calls send, which blocks while the edge does not read; the watchdog
// disconnects the edge if that takes too long.
func (p *pusher) sending(send func() error) error {
	waiting := p.acked.Compare(p.sent) < 0
	if !waiting {
		p.stall.timer.Reset(p.server.config.Stall)
	}
	p.stall.sending.Store(true)
	err := send()
	p.stall.sending.Store(false)
	if !waiting {
		p.stall.timer.Stop()
	}
	return err
}

// abandon waits for the pusher, whose context has ended, unless it is blocked by
// the edge: then it ends with the stream, without touching shared state.
func (p *pusher) abandon(pushed <-chan struct{}) {
	const grace = 50 * time.Millisecond
	for {
		timer := time.NewTimer(grace)
		select {
		case <-pushed:
			timer.Stop()
			return
		case <-timer.C:
			if p.stall.sending.Load() {
				return
			}
		}
	}
}
