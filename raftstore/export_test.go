package raftstore

import (
	"context"
	"io"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// Internals for the external tests.

type Mark = watermark

func CheckGap(at, first, last uint64, m Mark) error { return checkGap(at, first, last, m) }

func EncodeMark(floor, installing uint64) []byte { return watermark{floor, installing}.encode() }

func DecodeMark(b []byte) (floor, installing uint64, err error) {
	m, err := decodeWatermark(b)
	return m.Floor, m.Installing, err
}

func EncodeState(index, term uint64, epoch uint32, id string) []byte {
	return state{index, term, epoch, id}.encode()
}

func DecodeState(b []byte) (index, term uint64, epoch uint32, id string, err error) {
	s, err := decodeState(b)
	return s.Index, s.Term, s.Epoch, s.ClusterID, err
}

func EncodeIdentity(epoch uint32, id string) []byte { return encodeIdentity(epoch, id) }

func DecodeIdentity(b []byte) (uint32, string, error) { return decodeIdentity(b) }

func ListStream(dir string) (int64, error) {
	_, size, err := listStream(dir)
	return size, err
}

func WriteStream(w io.Writer, dir string, index, term uint64) error {
	files, _, err := listStream(dir)
	if err != nil {
		return err
	}
	return writeStream(w, dir, files, position{index, term})
}

func ReadStream(r io.Reader, dir string) (index, term uint64, err error) {
	at, err := readStream(r, dir)
	return at.Index, at.Term, err
}

// Raft returns the library's view of the store.
func (s *Store) Raft() *raft.Raft { return s.raft }

// FSM returns the store as the library sees it.
func (s *Store) FSM() raft.FSM { return s.fsm }

// Snapshots returns the library's snapshot store.
func (s *Store) Snapshots() raft.SnapshotStore { return s.snapshots }

// Log returns the library's log store.
func (s *Store) Log() raft.LogStore { return s.log }

// AlignLog is what an installed snapshot does to the log.
func (s *Store) AlignLog(index, term uint64) error { return s.log.alignLog(position{index, term}) }

// FiltersKeys reports whether the store has a key filter for a kind.
func (s *Store) FiltersKeys(kind byte) bool {
	s.fsm.mu.Lock()
	defer s.fsm.mu.Unlock()
	its := s.databases.current.keyFilters[kind]
	return its != nil && its.complete
}

// SetUnnoticed writes a key without updating the batch's firstKeys.
func SetUnnoticed(b Batch, key []byte) error {
	return b.(*batch).to.Set(userKey(nil, key), nil, nil)
}

// Bloom is the Bloom filter of key filters.
type Bloom struct{ bloomFilter }

func NewBloom() *Bloom { return &Bloom{newBloom()} }

func (f *Bloom) Add(hash uint64)       { f.add(hash) }
func (f *Bloom) Have(hash uint64) bool { return f.mayContain(hash) }

// PendingWrites times writes to the disk.
type PendingWrites struct{ pendingWrites }

func (p *PendingWrites) Begin() (tick int) { return p.begin() }
func (p *PendingWrites) End(tick int)      { p.end(tick) }
func (p *PendingWrites) Tick() (age int)   { return p.tick() }

// Severity returns the level at which an error of the Raft library is logged.
func Severity(msg string, args ...any) string { return severity(hclog.Error, msg, args).String() }

// CompactAll brings the whole state into Pebble's lowest level.
func (s *Store) CompactAll(ctx context.Context) error {
	return s.databases.current.pebble.Compact(ctx, []byte{metaPrefix}, []byte{userPrefix + 1}, false)
}

// Slowness judges a disk by the ages of its writes.
type Slowness struct{ slowness }

func (w *Slowness) Tick(age int) bool { return w.tick(age) }

func CheckBolt(path string) error { return checkBolt(path) }

// Appointments returns how many calls of ViewAt wait.
func (s *Store) Appointments() int {
	s.fsm.mu.Lock()
	defer s.fsm.mu.Unlock()
	return len(s.fsm.appointments)
}
