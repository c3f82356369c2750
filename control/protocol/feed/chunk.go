package feed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
	"weak"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

const (
	// chunkPartSize is the approximate size of the entries in one message, in
	// bytes.
	chunkPartSize = 1 << 20
	// maxChunkAge is how long a bucket that was read is used for other edges. The
	// only cost of an older one is that more deltas follow.
	maxChunkAge = 10 * time.Second
)

// chunk is a bucket at a revision, in sealed parts. It is immutable.
type chunk struct {
	revision   link.Revision
	parts      []sealedMessage
	size       int
	made       time.Time
	emptyAfter uint16 // number of buckets right after it that are known to be empty at the same revision
}

// readChunk reads the current state of a bucket. The view is closed before
// anything is sent, so that slow edges do not keep it open.
func readChunk(source Source, signer Signer, number uint16) (c *chunk, err error) {
	snapshot, err := source.Snapshot()
	if err != nil {
		return nil, fmt.Errorf("open snapshot: %w", err)
	}
	defer func() { err = errors.Join(err, snapshot.Close()) }()
	c = &chunk{revision: snapshot.Revision(), made: time.Now()}
	part := &feedpb.Bucket{Number: uint32(number), Revision: FromRevision(c.revision)}
	var sealErr error
	var hash uint64
	size := 0
	flush := func() bool {
		var message sealedMessage
		if message, sealErr = sealAndPack(signer, sealChunk, part); sealErr != nil {
			return false
		}
		c.parts, c.size = append(c.parts, message), c.size+len(message.message)
		part = &feedpb.Bucket{Number: part.GetNumber(), Revision: part.GetRevision(), Part: part.GetPart() + 1}
		size = 0
		return true
	}
	err = snapshot.Bucket(number, func(key, value []byte) bool {
		if size > 0 && size+len(key)+len(value) > chunkPartSize && !flush() {
			return false
		}
		part.Entries = append(part.Entries, &feedpb.Entry{Key: key, Value: value})
		size += len(key) + len(value)
		hash += EntryHash(key, value)
		return true
	})
	if err = errors.Join(err, sealErr); err != nil {
		return nil, fmt.Errorf("read bucket %d: %w", number, err)
	}
	if c.emptyAfter, err = emptyAfter(snapshot, number); err != nil {
		return nil, fmt.Errorf("read bucket %d: %w", number, err)
	}
	part.Last, part.Hash, part.EmptyAfter = true, hash, uint32(c.emptyAfter)
	flush()
	return c, sealErr
}

// unseal returns a part of a bucket for edges that do not support sealed messages.
func unseal(part sealedMessage) (*feedpb.ControlMessage, error) {
	control, bucket := &feedpb.ControlMessage{}, &feedpb.Bucket{}
	if err := proto.Unmarshal(part.message, control); err != nil {
		return nil, fmt.Errorf("decode chunk: %w", err)
	}
	if err := proto.Unmarshal(control.GetChunk().GetPayload(), bucket); err != nil {
		return nil, fmt.Errorf("decode bucket: %w", err)
	}
	return &feedpb.ControlMessage{Message: &feedpb.ControlMessage_Bucket{Bucket: bucket}}, nil
}

// chunkCache caches buckets that were read, for other edges that need them soon: edges that start
// together request them at about the same pace.
type chunkCache struct {
	read  func(ctx context.Context, number uint16) (*chunk, error)
	limit int // bytes

	mu      sync.Mutex
	chunks  map[uint16]*chunk
	large   map[uint16]weak.Pointer[chunk] // too large to keep, but shared while they are being sent
	order   []uint16                       // of reading, oldest first
	size    int
	reading map[uint16]chan struct{} // closed when the read has ended
}

// chunk returns a bucket at revision atLeast or later.
func (l *chunkCache) chunk(ctx context.Context, number uint16, atLeast link.Revision) (*chunk, error) {
	for {
		l.mu.Lock()
		c := l.chunks[number]
		if c != nil && time.Since(c.made) >= maxChunkAge {
			c = nil
		}
		if c == nil {
			c = l.large[number].Value()
		}
		if c != nil && c.revision.Compare(atLeast) >= 0 {
			l.mu.Unlock()
			return c, nil
		}
		wait, ok := l.reading[number]
		if !ok {
			if l.reading == nil {
				l.chunks, l.reading = map[uint16]*chunk{}, map[uint16]chan struct{}{}
				l.large = map[uint16]weak.Pointer[chunk]{}
			}
			l.reading[number] = make(chan struct{})
			l.mu.Unlock()
			return l.fetch(ctx, number)
		}
		l.mu.Unlock()
		select {
		case <-wait:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

func (l *chunkCache) fetch(ctx context.Context, number uint16) (*chunk, error) {
	c, err := l.read(ctx, number)
	l.mu.Lock()
	defer l.mu.Unlock()
	close(l.reading[number])
	delete(l.reading, number)
	if err != nil {
		return nil, err
	}
	l.evict(number)
	delete(l.large, number)
	if c.size > l.limit/4 { // it would evict too many others
		l.large[number] = weak.Make(c)
		return c, nil
	}
	l.chunks[number], l.order, l.size = c, append(l.order, number), l.size+c.size
	for l.size > l.limit {
		l.evict(l.order[0])
	}
	return c, nil
}

// evict removes a bucket from the cache. The mutex is held.
func (l *chunkCache) evict(number uint16) {
	if c := l.chunks[number]; c != nil {
		l.size -= c.size
		delete(l.chunks, number)
		l.order = slices.Delete(l.order, slices.Index(l.order, number), slices.Index(l.order, number)+1)
	}
}
