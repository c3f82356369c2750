package feed

import (
	"context"
	"runtime"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// snapshotStall is how many times longer than a frame a snapshot may take to be
// acknowledged: the edge builds an index.
const snapshotStall = 10

// How many buckets of a snapshot are read ahead. A relay must request each one from
// its upstream: with one round trip per bucket, an edge behind a distant relay would
// wait for minutes.
const (
	readAheadBuckets      = 2
	relayReadAheadBuckets = 32
)

// rejectBusy tells an edge to retry when other snapshots are complete.
func (p *pusher) rejectBusy(after time.Duration) error {
	return p.goodbye(&feedpb.Goodbye{Reason: feedpb.Goodbye_REASON_BUSY, RetryAfter: int64(after)},
		status.Errorf(codes.Unavailable, "%d edges are already receiving a snapshot: retry in %s", p.server.snapshots.limit, after.Round(time.Millisecond)))
}

// buckets returns the number of buckets that both sides know.
func (p *pusher) buckets() uint32 {
	if p.hello.GetBuckets() == 0 {
		return legacyBuckets
	}
	return min(p.hello.GetBuckets(), Buckets)
}

// sendSnapshot sends every bucket from first on, each at its own revision.
// oldest is the oldest revision of the buckets that the edge has from before.
// The snapshot's revision is the oldest of all: the edge skips deltas that a
// bucket already includes.
func (p *pusher) sendSnapshot(ctx context.Context, mine *snapshotSlot, first uint16, oldest link.Revision) error {
	p.sent, p.acked = link.Revision{}, link.Revision{}
	end, ahead := uint16(p.buckets()), readAheadBuckets
	if p.server.config.Relay {
		ahead = relayReadAheadBuckets
	}
	var reading sync.WaitGroup
	defer reading.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var coming []<-chan chunkRead
	next := first
	for number := first; number < end; {
		for ; next < end && len(coming) < ahead; next++ {
			coming = append(coming, p.readAhead(ctx, &reading, next))
		}
		r := <-coming[0]
		if r.err != nil {
			return r.err
		}
		c, taken := r.chunk, uint16(1)
		if p.hello.GetRuns() {
			taken += min(c.emptyAfter, end-number-1)
		}
		number += taken
		next, coming = max(next, number), coming[min(int(taken), len(coming)):]
		if err := p.sendChunk(c, mine.addSent); err != nil {
			return err
		}
		if p.sealed() { // older edges cannot resume
			mine.markResumable()
		}
		if oldest.IsZero() || c.revision.Compare(oldest) < 0 {
			oldest = c.revision
		}
		_, beat := p.server.hub.latest()
		if err := p.sendOutOfBand(beat); err != nil {
			return err
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	err := p.send(&feedpb.ControlMessage{Message: &feedpb.ControlMessage_SnapshotEnd{
		SnapshotEnd: &feedpb.SnapshotEnd{Revision: FromRevision(oldest)},
	}})
	if err != nil {
		return err
	}
	p.sent = oldest
	p.stall.timer.Reset(snapshotStall * p.server.config.Stall)
	return nil
}

// chunkRead is the result of reading a bucket.
type chunkRead struct {
	chunk *chunk
	err   error
}

// readAhead reads a bucket while those before it are sent.
func (p *pusher) readAhead(ctx context.Context, reading *sync.WaitGroup, number uint16) <-chan chunkRead {
	read := make(chan chunkRead, 1)
	reading.Go(func() {
		c, err := p.server.chunks.chunk(ctx, number, p.server.hub.oldest())
		read <- chunkRead{c, err}
	})
	return read
}

// sendChunk sends a bucket, and calls sent with the size of each part.
func (p *pusher) sendChunk(c *chunk, sent func(bytes int)) error {
	for _, part := range c.parts {
		if err := p.sendPart(part); err != nil {
			return err
		}
		sent(len(part.message))
	}
	runtime.KeepAlive(c) // keeps it in the cache for other edges while it is sent
	return nil
}

func (p *pusher) sendPart(part sealedMessage) error {
	if p.sealed() {
		return p.sendSealed(part)
	}
	bare, err := unseal(part)
	if err != nil {
		return err
	}
	return p.send(bare)
}

// digests returns the hash of every bucket at a revision, none while they are
// unknown.
func (s *Server) digests() (revision link.Revision, hashes []uint64) {
	if s.hub.digests != nil {
		revision, hashes, _ = s.hub.digests.all()
	} else if digester, ok := s.config.Source.(interface {
		Digests() (link.Revision, []uint64, bool)
	}); ok {
		revision, hashes, _ = digester.Digests()
	}
	return revision, hashes
}

// sendRepair sends one requested bucket, or the hashes of all. It is called
// after frames are sent, so that repairs do not delay changes.
func (p *pusher) sendRepair(ctx context.Context) error {
	number, fetch, compare := p.subscriber.repairs.take()
	if fetch {
		// The edge ignores a bucket that is older than its revision.
		c, err := p.server.chunks.chunk(ctx, number, p.sent)
		if err != nil {
			return err
		}
		if err := p.sendChunk(c, func(int) {}); err != nil {
			return err
		}
	}
	if compare {
		revision, hashes := p.server.digests()
		return p.send(&feedpb.ControlMessage{Message: &feedpb.ControlMessage_Digest{
			Digest: &feedpb.Digest{Revision: FromRevision(revision), Hashes: hashes},
		}})
	}
	return nil
}
