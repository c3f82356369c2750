package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// How far back the changelog reaches. All nodes must have the same.
const (
	// keepDeltaTime is how long deltas are kept, unless the changelog grows too large: an edge that
	// was offline overnight needs no snapshot.
	keepDeltaTime = 24 * time.Hour
	// keepTimedDeltaBytes is the maximum size of the changelog, and keepDeltaBytes that below
	// timedChangelogVersion: a delta may contain modules of megabytes.
	keepTimedDeltaBytes = 256 << 20
	keepDeltaBytes      = 64 << 20
	// keepDeltas is how many entries of the Raft log it reaches back at least, and below
	// timedChangelogVersion at most.
	keepDeltas = 1 << 16
	// trimEvery is how often, in entries, old deltas are trimmed.
	trimEvery = 256
)

// Head returns the revision of the last delta, zero when there is none.
func Head(r raftstore.Reader) (link.Revision, error) {
	value, found, err := r.Get([]byte{prefixHead})
	if err != nil || !found {
		return link.Revision{}, err
	}
	if len(value) != revisionSize {
		return link.Revision{}, fmt.Errorf("the head of the changelog is damaged: %d bytes instead of %d", len(value), revisionSize)
	}
	return readRevision(value), nil
}

// Deltas calls yield with the deltas after a revision, oldest first, until it
// returns false. It fails with feed.ErrCompacted when the first of them is no
// longer kept.
func Deltas(r raftstore.Reader, after link.Revision, yield func(*feedpb.Delta) bool) error {
	head, err := Head(r)
	if err != nil {
		return err
	}
	if after.Compare(head) >= 0 {
		return nil
	}
	first := true
	from := deltaKey(link.Revision{Epoch: after.Epoch, Index: after.Index + 1})
	for item, err := range r.Scan(from, end([]byte{prefixDelta})) {
		if err != nil {
			return err
		}
		delta := &feedpb.Delta{}
		if err := proto.Unmarshal(item.Value, delta); err != nil {
			return fmt.Errorf("changelog: %w", err)
		}
		if first && feed.ToRevision(delta.GetPrevious()) != after {
			return feed.ErrCompacted
		}
		first = false
		if !yield(delta) {
			return nil
		}
	}
	if first {
		return feed.ErrCompacted
	}
	return nil
}

// ChangelogSize returns the size of the changelog, in bytes.
func ChangelogSize(r raftstore.Reader) (size uint64, err error) {
	value, found, err := r.Get([]byte{prefixChangelogSize})
	switch {
	case err != nil:
		return 0, err
	case found && len(value) != 8:
		return 0, fmt.Errorf("the changelog's size field is corrupt: expected 8 bytes, got %d", len(value))
	case found:
		return binary.BigEndian.Uint64(value), nil
	}
	// Older versions did not record the size.
	err = each(r, []byte{prefixDelta}, func(_, value []byte) error {
		size += uint64(len(value))
		return nil
	})
	return size, err
}

// writeDelta appends the command's changes for edges to the changelog.
func (a *applier) writeDelta() error {
	if len(a.entries) == 0 {
		return nil
	}
	head, err := Head(a.batch)
	if err != nil {
		return err
	}
	delta, err := proto.MarshalOptions{Deterministic: true}.Marshal(&feedpb.Delta{
		Previous: feed.FromRevision(head),
		Revision: feed.FromRevision(a.revision),
		Entries:  a.entries,
	})
	if err != nil {
		return err
	}
	size, err := ChangelogSize(a.batch)
	if err != nil {
		return err
	}
	a.batch.Set(deltaKey(a.revision), delta)
	a.batch.Set([]byte{prefixHead}, appendRevision(nil, a.revision))
	var oldest link.Revision
	if a.revision.Index/trimEvery != head.Index/trimEvery {
		if oldest, err = a.oldestDelta(); err != nil {
			return err
		}
	}
	return a.trimDeltas(oldest, size+uint64(len(delta)))
}

// oldestDelta returns the revision that the changelog reaches back to: that of a day ago,
// or the one keepDeltas entries ago when that is older, so that a clock which jumps ahead
// empties nothing. Zero: keep all deltas.
func (a *applier) oldestDelta() (link.Revision, error) {
	var oldest link.Revision
	if a.revision.Index > keepDeltas {
		oldest = link.Revision{Epoch: a.revision.Epoch, Index: a.revision.Index - keepDeltas}
	}
	version, err := ClusterVersion(a.batch)
	if err != nil || version < timedChangelogVersion {
		return oldest, err
	}
	a.batch.Set(momentKey(a.command.GetTime()), appendRevision(nil, a.revision))
	var last []byte // the last time at least a day ago
	for item, err := range a.batch.ScanReverse(momentKey(0), momentKey(a.command.GetTime()-int64(keepDeltaTime)+1)) {
		if err != nil {
			return oldest, err
		}
		if dayAgo := readRevision(item.Value); dayAgo.Compare(oldest) < 0 {
			oldest = dayAgo
		}
		last = bytes.Clone(item.Key)
		break
	}
	if last == nil { // the changelog is younger than a day
		return link.Revision{}, nil
	}
	a.batch.DeleteRange(momentKey(0), last)
	return oldest, nil
}

// momentKey is the key of the changelog's revision at a time, in nanoseconds since 1970.
func momentKey(at int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{prefixChangelogSize}, uint64(max(0, at)))
}

// trimDeltas removes the oldest deltas while the changelog is too large, size
// being its bytes, or reaches farther back than oldest, unless that is zero. The
// newest delta always stays.
func (a *applier) trimDeltas(oldest link.Revision, size uint64) error {
	limit := uint64(keepDeltaBytes)
	if size > limit {
		version, err := ClusterVersion(a.batch)
		if err != nil {
			return err
		}
		if version >= timedChangelogVersion {
			limit = keepTimedDeltaBytes
		}
	}
	var last []byte // the last delta to remove
	if size > limit || !oldest.IsZero() {
		for item, err := range a.batch.Scan([]byte{prefixDelta}, deltaKey(a.revision)) {
			if err != nil {
				return err
			}
			if size <= limit && bytes.Compare(item.Key, deltaKey(oldest)) >= 0 {
				break
			}
			size -= min(size, uint64(len(item.Value)))
			last = append(last[:0], item.Key...)
		}
	}
	if last != nil {
		a.batch.DeleteRange([]byte{prefixDelta}, append(last, 0))
	}
	a.batch.Set([]byte{prefixChangelogSize}, binary.BigEndian.AppendUint64(nil, size))
	return nil
}

// Bucket calls yield with the entries of a bucket as edges hold them, until it returns false.
func Bucket(r raftstore.Reader, number uint16, yield func(key, value []byte) bool) error {
	switch number {
	case feed.BucketDomains:
		domains, err := Domains(r)
		if err != nil {
			return err
		}
		for _, d := range domains {
			value, err := feedDomain(r, d.Domain)
			if err != nil {
				return err
			}
			if !yield([]byte(d.GetName()), value) {
				return nil
			}
		}
		return nil
	case feed.BucketPlatforms:
		platforms, err := Platforms(r)
		if err != nil {
			return err
		}
		for _, p := range platforms {
			value, err := proto.MarshalOptions{Deterministic: true}.Marshal(p)
			if err != nil {
				return err
			}
			if !yield([]byte{byte(p.GetNumber())}, value) {
				return nil
			}
		}
		return nil
	case feed.BucketChain, feed.BucketModules:
		return chainBucket(r, number, yield)
	case feed.BucketBlocked:
		return blockedBucket(r, yield)
	default:
		return linkBucket(r, number, yield)
	}
}

// NextUsedBucket returns the first bucket at or after from that may have entries: those it skips
// contain no links, not even in the trash.
func NextUsedBucket(r raftstore.Reader, from uint16) (uint16, error) {
	if from >= link.Buckets {
		return from, nil
	}
	for item, err := range r.Scan([]byte{prefixLink, byte(from >> 8), byte(from)}, []byte{prefixLink + 1}) {
		if err != nil {
			return 0, err
		}
		return binary.BigEndian.Uint16(item.Key[1:]), nil
	}
	return link.Buckets, nil
}

// FeedRecord returns the record that edges hold under a flat link key, or nil if they hold none.
func FeedRecord(r raftstore.Reader, flat []byte) ([]byte, error) {
	main, stored, revision, err := linkOf(r, flat)
	if err != nil || stored == nil || stored.GetDeletedAt() != 0 {
		return nil, err
	}
	records := recorder{reader: r, bucket: link.Bucket(flat)}
	if isAlias := !bytes.Equal(main, flat); isAlias {
		return records.aliasRecord(nil, stored, revision)
	}
	return records.record(nil, stored, revision)
}

// errStop ends a walk early.
var errStop = errors.New("stop")

func linkBucket(r raftstore.Reader, number uint16, yield func(key, value []byte) bool) error {
	records := recorder{reader: r, bucket: number}
	prefix := []byte{prefixLink, byte(number >> 8), byte(number)}
	stored := &statepb.Link{} // reused for each link
	var space []byte          // for keys and records, allocated in blocks
	err := each(r, prefix, func(k, value []byte) error {
		revision, err := decode(k, value, stored)
		if err != nil {
			return err
		}
		flat := k[len(prefix):]
		l, appendRecord := stored, records.record
		if stored.GetAliasOf() != "" {
			appendRecord = records.aliasRecord
			if _, l, revision, err = linkOf(r, flat); err != nil {
				return err
			}
		}
		if l == nil || l.GetDeletedAt() != 0 {
			return nil
		}
		if most := len(flat) + len(value) + 64; cap(space)-len(space) < most { // records are rarely longer than the stored links
			space = make([]byte, 0, max(64<<10, most))
		}
		record, err := appendRecord(append(space[len(space):], flat...), l, revision)
		if err != nil {
			return err
		}
		if len(record) <= cap(space)-len(space) {
			space = space[:len(space)+len(record)]
		}
		n := len(flat)
		if !yield(record[:n:n], record[n:len(record):len(record)]) {
			return errStop
		}
		return nil
	})
	if errors.Is(err, errStop) {
		return nil
	}
	return err
}
