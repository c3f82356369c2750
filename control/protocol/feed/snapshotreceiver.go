package feed

import (
	"fmt"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// snapshotReceiver checks an incoming snapshot: all buckets must arrive, in order. The snapshot's
// revision is that of the oldest bucket, so that the following deltas bring each bucket up to
// date.
type snapshotReceiver struct {
	first    uint32 // first bucket of this stream
	next     uint32
	runStart uint32        // buckets from here to next were reported empty by the one before them
	oldest   link.Revision // oldest revision of the received buckets
}

// bucket records a bucket and how many after it are empty. news is false for a bucket
// that was already reported empty: a relay that does not support empty_after sends those
// as well.
func (t *snapshotReceiver) bucket(number, emptyAfter uint32, revision link.Revision) (news bool, err error) {
	if t.runStart <= number && number < t.next {
		return false, nil
	}
	if number != t.next {
		return false, fmt.Errorf("received bucket %d of the snapshot, expected %d", number, t.next)
	}
	t.runStart = number + 1
	t.next = t.runStart + emptyAfter
	if t.oldest.IsZero() || revision.Compare(t.oldest) < 0 {
		t.oldest = revision
	}
	return true, nil
}

func (t *snapshotReceiver) end(revision link.Revision) error {
	switch {
	case t.next < legacyBuckets:
		return fmt.Errorf("the snapshot ends before bucket %d", t.next)
	case revision.Compare(t.oldest) > 0:
		return fmt.Errorf("the snapshot ends at revision %s, but a bucket is at %s: the changes between them are missing", revision, t.oldest)
	}
	return nil
}

// maxParts bounds the bytes of a bucket that are kept until its last part
// arrives.
const maxParts = 1 << 30

// partialBucket is a bucket whose parts are arriving.
type partialBucket struct {
	number   uint32
	revision link.Revision
	entries  []*feedpb.Entry
	count    uint32
	size     int
}

// add adds a part; the bucket is complete after its last one.
func (p *partialBucket) add(part *feedpb.Bucket) error {
	revision := ToRevision(part.GetRevision())
	if p.count > 0 && (part.GetNumber() != p.number || revision != p.revision) {
		return fmt.Errorf("bucket %d: a part belongs to bucket %d at revision %s: its entries do not match its hash",
			p.number, part.GetNumber(), revision)
	}
	if part.GetPart() != 0 && part.GetPart() != p.count {
		return fmt.Errorf("bucket %d: received part %d, expected %d", part.GetNumber(), part.GetPart(), p.count)
	}
	for _, e := range part.GetEntries() {
		p.size += len(e.GetKey()) + len(e.GetValue())
	}
	if p.size > maxParts {
		return fmt.Errorf("bucket %d: more than %d bytes", part.GetNumber(), maxParts)
	}
	p.number, p.revision, p.count = part.GetNumber(), revision, p.count+1
	p.entries = append(p.entries, part.GetEntries()...)
	return nil
}

func (f *follower) receiveChunk(sealed *feedpb.Sealed) error {
	part := &feedpb.Bucket{}
	if err := f.unsealer.open(sealChunk, sealed, part); err != nil {
		return fmt.Errorf("bucket: %w", err)
	}
	if f.config.Relay != nil {
		if err := f.config.Relay.relayChunkPart(sealed, part); err != nil {
			return err
		}
	}
	return f.receiveBucket(part)
}

// receiveBucket adds a part of a bucket, and applies the bucket when it is
// complete.
func (f *follower) receiveBucket(part *feedpb.Bucket) error {
	unknown := part.GetNumber() >= Buckets
	if unknown && !part.GetSkippable() {
		return fmt.Errorf("bucket %d: this edge supports only %d buckets; upgrade it", part.GetNumber(), Buckets)
	}
	if unknown {
		return nil
	}
	if err := f.partial.add(part); err != nil {
		return err
	}
	if !part.GetLast() {
		return nil
	}
	whole := f.partial
	f.partial = partialBucket{}
	var hash uint64
	for _, e := range whole.entries {
		hash += EntryHash(e.GetKey(), e.GetValue())
	}
	if hash != part.GetHash() {
		return fmt.Errorf("bucket %d: its entries do not match its hash", part.GetNumber())
	}
	if f.snapshot == nil {
		return f.repair(&whole)
	}
	empty := min(part.GetEmptyAfter(), Buckets-1-whole.number)
	if news, err := f.snapshot.bucket(whole.number, empty, whole.revision); err != nil || !news {
		return err
	}
	for number := whole.number; number <= whole.number+empty; number++ {
		if err := f.replica.Bucket(uint16(number), whole.revision, whole.entries); err != nil {
			return err
		}
		whole.entries = nil
	}
	return nil
}
