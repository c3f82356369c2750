package table

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math"
	"os"
	"slices"
	"time"

	"suodi/control/protocol/link"
)

// saveEvery is how often a snapshot's progress is saved. A snapshot that takes
// less time is restarted as quickly.
const saveEvery = 10 * time.Second

// The format of a snapshot's saved progress, specified in doc.go.
const (
	unfinishedMagic  = "SUODISNP"
	unfinishedFormat = 1
	unfinishedHead   = 208
	unfinishedBucket = 40
)

// resumable reports whether another process can resume the snapshot: not if it is
// empty or its buckets were received out of order.
func (s *snapshot) resumable() bool {
	return s.next > 0 && !slices.Contains(s.builder.seen[s.next:], true)
}

// save records the snapshot's progress for the next start: the buckets of links.
// The rest is small.
func (s *snapshot) save() error {
	s.saved = time.Now()
	next := min(s.next, link.Buckets)
	b := s.builder
	b.end()
	if err := b.flush(); err != nil {
		return err
	}
	if err := b.step("save snapshot"); err != nil {
		return err
	}
	if err := b.file.Sync(); err != nil { // before the file that refers to it is written
		return err
	}
	le := binary.LittleEndian
	p := make([]byte, unfinishedHead, unfinishedHead+next*unfinishedBucket+4)
	copy(p, unfinishedMagic)
	le.PutUint32(p[8:], unfinishedFormat)
	le.PutUint32(p[12:], b.checks)
	le.PutUint64(p[16:], s.number)
	for i, word := range b.seed {
		le.PutUint64(p[24+8*i:], word)
	}
	le.PutUint32(p[56:], uint32(next))
	le.PutUint16(p[60:], uint16(len(s.cluster)))
	copy(p[64:], s.cluster)
	le.PutUint64(p[192:], b.links)
	for n, x := range b.extents[:next] {
		p = le.AppendUint64(p, x.start)
		p = le.AppendUint64(p, x.end)
		p = le.AppendUint64(p, uint64(x.revision.Epoch))
		p = le.AppendUint64(p, x.revision.Index)
		p = le.AppendUint64(p, s.sums[n])
	}
	p = le.AppendUint32(p, crc32.Checksum(p, castagnoli))
	fresh := s.dir.file(unfinishedName + ".new")
	return errors.Join(os.WriteFile(fresh, p, 0o600), os.Rename(fresh, s.dir.file(unfinishedName)))
}

// leave closes an unfinished snapshot for the next start to resume. The mutex is
// held.
func (t *Table) leave() error {
	s := t.snapshot
	t.snapshot = nil
	if s == nil {
		return nil
	}
	s.builder.pace = nil // it was stopped and would abort the save
	if s.resumable() {
		err := s.save()
		if err == nil {
			return errors.Join(s.builder.file.Close(), s.pace.close())
		}
		t.config.Logger.Warn("cannot save unfinished snapshot, restarting it", "error", err)
	}
	return s.discard()
}

// resumeSnapshot resumes a snapshot that the last process left unfinished.
// Inconsistent files are removed, and the snapshot is restarted. Entries are
// checked when the snapshot ends, like all others. The mutex is held.
func (t *Table) resumeSnapshot() {
	s, err := readUnfinished(t.dir, t.config.Step)
	if err == nil {
		s.pace = newPace(t.maintainer.stop, t.contents.links > 0)
		s.builder.pace = s.pace
		t.snapshot, t.next = s, max(t.next, s.number+1)
		return
	}
	if !errors.Is(err, fs.ErrNotExist) {
		t.config.Logger.Warn("cannot resume snapshot, restarting it", "error", err)
	}
	if err := errors.Join(t.dir.remove(unfinishedName), t.dir.remove(snapshotName)); err != nil {
		t.config.Logger.Warn("cannot remove temporary file", "error", err)
	}
}

func readUnfinished(d *directory, step func(string) error) (*snapshot, error) {
	p, err := os.ReadFile(d.file(unfinishedName))
	if err != nil {
		return nil, err
	}
	s, err := decodeUnfinished(p)
	if err != nil {
		return nil, err
	}
	s.dir = d
	b := s.builder
	if b.file, err = os.OpenFile(d.file(snapshotName), os.O_RDWR, 0o600); err != nil {
		return nil, err
	}
	info, err := b.file.Stat()
	if err == nil && uint64(info.Size()) < b.written {
		err = damage("the file has only %d of %d bytes", info.Size(), b.written)
	}
	if err == nil { // what was received after the last save is sent again
		err = b.file.Truncate(int64(b.written))
	}
	if err != nil {
		return nil, errors.Join(err, b.file.Close())
	}
	b.step = step
	return s, nil
}

func decodeUnfinished(p []byte) (*snapshot, error) {
	le := binary.LittleEndian
	if len(p) < unfinishedHead+4 || string(p[:8]) != unfinishedMagic || le.Uint32(p[8:]) != unfinishedFormat {
		return nil, damage("unknown format")
	}
	body := p[:len(p)-4]
	next, size := uint64(le.Uint32(p[56:])), int(le.Uint16(p[60:]))
	switch {
	case crc32.Checksum(body, castagnoli) != le.Uint32(p[len(body):]):
		return nil, damage("progress fails its checksum")
	case next > link.Buckets || uint64(len(body)) != unfinishedHead+next*unfinishedBucket || size > maxCluster:
		return nil, damage("%d buckets do not match a size of %d bytes", next, len(p))
	case le.Uint32(p[12:]) != link.RecordChecks:
		return nil, fmt.Errorf("records were checked by another version")
	}
	b := &builder{open: -1, written: headerSize, others: &others{}, buffer: make([]byte, 0, writeSize+maxEntry)}
	s := &snapshot{cluster: string(p[64 : 64+size]), builder: b, next: int(next), number: le.Uint64(p[16:]), saved: time.Now()}
	for i := range b.seed {
		b.seed[i] = le.Uint64(p[24+8*i:])
	}
	b.salt, b.checks, b.links = newSalt(b.seed, s.number), link.RecordChecks, le.Uint64(p[192:])
	for n := range next {
		x := body[unfinishedHead+n*unfinishedBucket:]
		b.extents[n] = extent{start: le.Uint64(x), end: le.Uint64(x[8:]), revision: link.Revision{Epoch: uint32(le.Uint64(x[16:])), Index: le.Uint64(x[24:])}}
		s.sums[n], b.seen[n] = le.Uint64(x[32:]), true
		b.written = max(b.written, b.extents[n].end)
		if r := b.extents[n].revision; s.oldest.IsZero() || r.Compare(s.oldest) < 0 {
			s.oldest = r
		}
	}
	if b.written > math.MaxInt64 {
		return nil, damage("a bucket ends at %d, out of range", b.written)
	}
	b.started = b.written
	return s, nil
}
