package backup

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"sort"
	"strings"
	"time"

	"filippo.io/age"
	"github.com/hashicorp/raft"
	"google.golang.org/protobuf/proto"

	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// ErrKey says that a backup was encrypted with another key.
var ErrKey = errors.New("the key does not decrypt this backup; use the backup-key that the cluster's nodes were configured with")

// ParseKey reads a key for backups.
func ParseKey(text string) (*age.X25519Identity, error) {
	key, err := age.ParseX25519Identity(strings.TrimSpace(text))
	if err != nil { // which may repeat the key
		return nil, errors.New("is not a backup key; `suodi backup key` creates one")
	}
	return key, nil
}

// List returns the files of a store by the clusters' ids.
func List(ctx context.Context, store Store) (map[string][]File, error) {
	files, marks := map[string][]File{}, map[string]int64{} // the marks' sizes, and 1
	err := store.List(ctx, func(name string, size int64) {
		if of, ok := strings.CutSuffix(name, checked); ok {
			marks[of] = size + 1
		} else if f, ok := parse(name); ok {
			f.Size = size
			files[f.Cluster] = append(files[f.Cluster], f)
		}
	})
	for _, of := range files {
		for i := range of {
			mark := marks[of[i].name()]
			of[i].Checked, of[i].Compared = mark > 0, mark == 1
		}
	}
	return files, err
}

// nextSecond returns the time of a file with what a cluster has now: nothing in it is newer.
func nextSecond(now time.Time) time.Time { return now.UTC().Truncate(time.Second).Add(time.Second) }

// Save stores a full backup. f has the cluster, its epoch, and To, which the node had applied before. Backup also
// returns the cluster's time.
func Save(ctx context.Context, store Store, key *age.X25519Identity, f File, backup func(context.Context) (io.ReadCloser, int64, time.Time, error)) (File, error) {
	from, size, now, err := backup(ctx)
	if err != nil {
		return File{}, err
	}
	f.At, f.Size, f.kind = nextSecond(now), size, full
	return f, errors.Join(put(ctx, store, key, f.name(), func(to io.Writer) error {
		n, err := io.Copy(to, from)
		if err == nil && n != size {
			err = io.ErrUnexpectedEOF
		}
		return err
	}), from.Close())
}

// MarkChecked records that a full backup was restored, and whether the result was compared with the cluster's state.
func MarkChecked(ctx context.Context, store Store, f File, compared bool) error {
	mark := "restored"
	if compared {
		mark = ""
	}
	return store.Put(ctx, f.name()+checked, strings.NewReader(mark))
}

// put encrypts what write writes.
func put(ctx context.Context, store Store, key *age.X25519Identity, name string, write func(to io.Writer) error) error {
	r, w := io.Pipe()
	done := make(chan struct{})
	go func() { // ends when the file is written, or the store stops reading
		defer close(done)
		to, err := age.Encrypt(w, key.Recipient())
		if err == nil {
			if err = write(to); err == nil {
				err = to.Close()
			}
		}
		if err != nil { // not bare: stores take io.ErrUnexpectedEOF for the end of a whole file
			err = fmt.Errorf("read the data to back up: %w", err)
		}
		_ = w.CloseWithError(err) // never fails
	}()
	err := store.Put(ctx, name, r)
	_ = r.CloseWithError(err) // never fails
	<-done
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// open decrypts a file.
func open(ctx context.Context, store Store, key *age.X25519Identity, f File, read func(io.Reader) error) error {
	from, err := store.Open(ctx, f.name())
	if err != nil {
		return fmt.Errorf("%w: %w", errStore, err)
	}
	plain, err := age.Decrypt(bufio.NewReaderSize(stored{from}, 1<<20), key)
	if none := (*age.NoIdentityMatchError)(nil); errors.As(err, &none) {
		err = ErrKey
	}
	if err == nil {
		err = read(plain)
	}
	if err = errors.Join(err, from.Close()); err != nil {
		return fmt.Errorf("%s: %w", f.name(), err)
	}
	return nil
}

// TryKey returns ErrKey if a file was encrypted with another key. It reads only the file's beginning.
func TryKey(ctx context.Context, store Store, key *age.X25519Identity, f File) error {
	return open(ctx, store, key, f, func(io.Reader) error { return nil })
}

// ForKey returns the chain without the changes that were written after a key was replaced by another.
func (c Chain) ForKey(ctx context.Context, store Store, key *age.X25519Identity) Chain {
	hasOtherKey := func(i int) bool { return errors.Is(TryKey(ctx, store, key, c.Changes[i]), ErrKey) }
	if len(c.Changes) > 0 && hasOtherKey(len(c.Changes)-1) {
		c.Changes = c.Changes[:sort.Search(len(c.Changes), hasOtherKey)]
	}
	return c
}

func readAll(r io.Reader) error {
	_, err := io.Copy(io.Discard, r)
	return err
}

// errStore says that a store did not answer as it should: what it has may be whole.
var errStore = errors.New("the backup store failed")

// stored is a file whose errors are those of its store.
type stored struct{ io.Reader }

func (s stored) Read(p []byte) (int, error) {
	n, err := s.Reader.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = fmt.Errorf("%w: %w", errStore, err)
	}
	return n, err
}

// isDamage reports whether a file could not be read because it is not what was written, or has another key.
func isDamage(ctx context.Context, err error) bool {
	return err != nil && !errors.Is(err, errStore) && ctx.Err() == nil
}

// writeChanges writes entries up to an index.
func writeChanges(w io.Writer, entries iter.Seq2[raftstore.Entry, error], last uint64) error {
	to := bufio.NewWriterSize(w, 64<<10)
	for entry, err := range entries {
		if err != nil {
			return err
		}
		head := binary.AppendUvarint(binary.AppendUvarint(nil, entry.Index), entry.Term)
		if entry.Data == nil {
			head = append(head, 0)
		} else {
			head = binary.AppendUvarint(head, uint64(len(entry.Data))+1)
		}
		if _, err := to.Write(head); err != nil {
			return err
		}
		if _, err := to.Write(entry.Data); err != nil {
			return err
		}
		if entry.Index >= last {
			break
		}
	}
	return to.Flush()
}

// readChanges reads what writeChanges wrote, until yield returns false.
func readChanges(r io.Reader, yield func(raftstore.Entry) bool) error {
	from := bufio.NewReaderSize(r, 64<<10)
	for {
		entry, length := raftstore.Entry{}, uint64(0)
		for i, field := range []*uint64{&entry.Index, &entry.Term, &length} {
			n, err := binary.ReadUvarint(from)
			if i == 0 && errors.Is(err, io.EOF) {
				return nil
			}
			if err != nil {
				return err
			}
			*field = n
		}
		if length > raftstore.MaxEntrySize+1 {
			return fmt.Errorf("entry %d is too large: %d bytes", entry.Index, length)
		}
		if length > 0 {
			entry.Data = make([]byte, length-1)
			if _, err := io.ReadFull(from, entry.Data); err != nil {
				return err
			}
		}
		if !yield(entry) {
			return nil
		}
	}
}

var errEnough = errors.New("no more changes are wanted")

// Lost says which changes a backup should have and does not, because a file is damaged.
type Lost struct {
	Since time.Time
	Err   error // names the file
}

// entries returns the entries of a chain's changes up to its moment. If a file is damaged and no other has what it
// lacks, they end there, and lost is set.
func (c Chain) entries(ctx context.Context, store Store, key *age.X25519Identity, lost **Lost) iter.Seq2[raftstore.Entry, error] {
	return func(yield func(raftstore.Entry, error) bool) {
		next, since := uint64(0), c.Full.At
		for i, f := range c.Changes {
			if *lost != nil && f.From > max(next, c.Full.To+1) {
				return
			}
			late := i >= len(c.Changes)-c.late
			err := open(ctx, store, key, f, func(r io.Reader) error {
				wanted := true
				err := readChanges(r, func(entry raftstore.Entry) bool {
					if entry.Index < next { // files may overlap
						return true
					}
					next = entry.Index + 1
					var command statepb.Command
					if late && entry.Data != nil && proto.Unmarshal(entry.Data, &command) == nil && command.GetTime() > c.at.UnixNano() {
						wanted = false
					}
					wanted = wanted && yield(entry, nil)
					return wanted
				})
				if err == nil && !wanted {
					err = errEnough
				}
				return err
			})
			switch {
			case err == nil:
				since, *lost = f.At, nil
			case errors.Is(err, errEnough):
				*lost = nil
				return
			case isDamage(ctx, err):
				*lost = &Lost{since, err}
			default:
				yield(raftstore.Entry{}, err)
				return
			}
		}
	}
}

// soon is how long a node that is alone waits before it leads.
const soon = 100 * time.Millisecond

// replay restores a full backup in a new folder, with the entries that follow on it. The store must be closed.
func replay(ctx context.Context, store Store, key *age.X25519Identity, f File, dir string, entries iter.Seq2[raftstore.Entry, error]) (restored *raftstore.Store, err error) {
	if err := os.RemoveAll(dir); err != nil { // left by a crash
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	self, place := raftstore.Peer{ID: "backup", Address: "backup"}, filepath.Join(dir, "raft")
	if err := open(ctx, store, key, f, func(r io.Reader) error {
		_, err := raftstore.Restore(raftstore.RestoreConfig{Dir: place, Self: self, From: r, Changes: entries})
		return err
	}); err != nil {
		return nil, err
	}
	_, transport := raft.NewInmemTransport(raft.ServerAddress(self.Address))
	restored, err = raftstore.Open(ctx, raftstore.Config{
		Dir: place, NodeID: self.ID, Transport: transport, StateMachine: state.Machine{},
		HeartbeatTimeout: soon, LeaderLeaseTimeout: soon, MemTableSize: 16 << 20, CacheSize: 64 << 20, // beside those of the node
	})
	if err != nil {
		return nil, err
	}
	if err := restored.Ready(ctx); err != nil {
		return nil, errors.Join(err, restored.Close())
	}
	return restored, nil
}

// digest sums up a state.
func digest(ctx context.Context, v *raftstore.View) (sum [sha256.Size]byte, err error) {
	h, length := sha256.New(), make([]byte, 0, 2*binary.MaxVarintLen64)
	for item, err := range v.Scan(nil, nil) {
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return sum, err
		}
		length = binary.AppendUvarint(binary.AppendUvarint(length[:0], uint64(len(item.Key))), uint64(len(item.Value)))
		for _, part := range [][]byte{length, item.Key, item.Value} {
			_, _ = h.Write(part) // never fails
		}
	}
	return [sha256.Size]byte(h.Sum(nil)), nil
}

// Restore restores a chain to its moment, and passes on the result as raftstore's Backup returns it. It needs room
// for it in dir, which may be where then restores it. If changes are damaged, those before them are restored, and lost
// is not nil.
func (c Chain) Restore(ctx context.Context, store Store, key *age.X25519Identity, dir string, then func(io.Reader) error) (lost *Lost, err error) {
	scratch := filepath.Join(dir, "backup-restore")
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	restored, err := replay(ctx, store, key, c.Full, scratch, c.entries(ctx, store, key, &lost))
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, restored.Close()) }()
	from, _, err := restored.Backup()
	if err != nil {
		return nil, err
	}
	return lost, errors.Join(then(from), from.Close())
}

// SealingKey returns the key for secrets that is kept with a full backup, or with the last one before it: one that was
// made by hand has none. nil: none is kept.
func SealingKey(ctx context.Context, store Store, identity *age.X25519Identity, files []File, f File) (found []byte, err error) {
	last := File{}
	for _, one := range files {
		if one.kind == key && one.Epoch == f.Epoch && one.Compare(last) > 0 && one.Compare(f) <= 0 {
			last = one
		}
	}
	if last.kind == key {
		err = open(ctx, store, identity, last, func(r io.Reader) error {
			found, err = io.ReadAll(r)
			return err
		})
	}
	if errors.Is(err, ErrKey) { // the key for backups was changed in between
		err = nil
	}
	return found, err
}
