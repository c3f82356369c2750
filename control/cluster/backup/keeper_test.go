package backup

import (
	"bytes"
	"context"
	"errors"
	"io"
	"iter"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"
	"github.com/prometheus/client_golang/prometheus"

	"suodi/raftstore"
)

// node is one of cluster c1 in its first epoch.
type node struct{ Node }

func (node) ClusterID() string { return "c1" }
func (node) Epoch() uint32     { return 1 }
func (node) Applied() uint64   { return 2 }
func (node) Now() time.Time    { return time.Now() }
func (node) Changes(after uint64) iter.Seq2[raftstore.Entry, error] {
	return func(yield func(raftstore.Entry, error) bool) { yield(raftstore.Entry{Index: after + 1}, nil) }
}

func newKey(t *testing.T) *age.X25519Identity {
	t.Helper()
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// A node that begins to make backups sees in the store what is missing.
func TestKnown(t *testing.T) {
	t.Parallel()
	now := time.Now().UTC().Truncate(time.Second)
	last, future := file(full, now.Add(-time.Hour), 1, 0, 10), file(full, now.Add(24*time.Hour), 1, 0, 5)
	other := file(full, now, 1, 0, 99) // of another cluster, in the same store
	other.Cluster = "c2"
	key := newKey(t)
	for _, test := range []struct {
		name    string
		changes []File
		gap     bool
		damaged File
	}{
		{"no changes", nil, false, File{}},
		{"older changes", []File{file(changes, now.Add(-2*time.Hour), 1, 2, 8)}, false, File{}},
		{"all changes", []File{file(changes, now, 1, 9, 15), file(changes, now, 1, 16, 20)}, false, File{}},
		{"a gap", []File{file(changes, now, 1, 9, 15), file(changes, now, 1, 17, 20)}, true, File{}},
		{"another epoch", []File{file(changes, now, 2, 17, 20)}, false, File{}},
		{"damaged", []File{file(changes, now, 1, 9, 15)}, true, file(changes, now, 1, 9, 15)},
		{"damaged and written again", []File{file(changes, now, 1, 9, 15), file(changes, now, 1, 9, 16)}, false, file(changes, now, 1, 9, 15)},
	} {
		store := folder(t.TempDir())
		k := &Keeper{Config: Config{Node: node{}, Store: store, Key: key}}
		for _, f := range append(test.changes, last, future, other) {
			content := func(io.Writer) error { return nil }
			if err := errors.Join(put(t.Context(), store, key, f.name(), content), MarkChecked(t.Context(), store, f, true)); err != nil {
				t.Fatal(err)
			}
			if f == test.damaged {
				if err := store.Put(t.Context(), f.name(), strings.NewReader("age")); err != nil {
					t.Fatal(err)
				}
			}
		}
		if _, err := k.files(t.Context()); err != nil {
			t.Fatal(err)
		}
		n := k.now()
		if n.last.Size = 0; n.gap != test.gap || n.last != last {
			t.Errorf("%s: %+v; want gap %t, and the last backup that is not of the future", test.name, n, test.gap)
		}
	}
}

// After the key was changed, a full backup is due: no single key would restore changes that follow on an older one.
// A node says so, whether or not it makes the backups.
func TestChangedKey(t *testing.T) {
	t.Parallel()
	store, last := folder(t.TempDir()), file(full, time.Now().UTC().Truncate(time.Second), 1, 0, 10)
	keys := [2]*age.X25519Identity{newKey(t), newKey(t)}
	if err := errors.Join(put(t.Context(), store, keys[0], last.name(), func(io.Writer) error { return nil }), MarkChecked(t.Context(), store, last, true)); err != nil {
		t.Fatal(err)
	}
	for i, key := range keys {
		k := &Keeper{Config: Config{Node: node{}, Store: store, Key: key, Logger: slog.New(slog.DiscardHandler)}}
		if err := k.tryKey(t.Context()); err != nil || len(k.Problems()) != i {
			t.Errorf("key %d, while another node makes the backups: %q (%v)", i, k.Problems(), err)
		}
		if _, err := k.files(t.Context()); err != nil || k.now().gap != (i == 1) || len(k.Problems()) != 2*i {
			t.Errorf("key %d: %+v (%v)", i, k.now(), err)
		}
	}
}

// A key restores only up to the moment when it was replaced.
func TestChainEndsWithItsKey(t *testing.T) {
	t.Parallel()
	store, old, next := folder(t.TempDir()), newKey(t), newKey(t)
	chain := Chain{Full: file(full, day(5), 1, 0, 10)}
	for i, key := range []*age.X25519Identity{old, old, next, next} {
		f := file(changes, day(4-i), 1, uint64(11+i), uint64(11+i))
		if err := put(t.Context(), store, key, f.name(), func(io.Writer) error { return nil }); err != nil {
			t.Fatal(err)
		}
		chain.Changes = append(chain.Changes, f)
	}
	if got := chain.ForKey(t.Context(), store, old).Until(); !got.Equal(day(3)) {
		t.Errorf("the old key restores until %s, want %s", got, day(3))
	}
}

// lying is a store that keeps less of a file than it says.
type lying struct {
	folder
	kept func(data []byte) []byte // nil: nothing is kept
}

func (l lying) Put(ctx context.Context, name string, from io.Reader) error {
	data, err := io.ReadAll(from)
	if err != nil || l.kept == nil {
		return err
	}
	return l.folder.Put(ctx, name, bytes.NewReader(l.kept(data)))
}

// Changes count as backed up only once they can be read, and nothing else is left in the store.
func TestChangesNotKept(t *testing.T) {
	t.Parallel()
	key := newKey(t)
	for name, test := range map[string]struct {
		kept func([]byte) []byte
		ok   bool
	}{
		"all":     {func(data []byte) []byte { return data }, true},
		"a part":  {func(data []byte) []byte { return data[:len(data)-1] }, false},
		"nothing": {nil, false},
	} {
		k := &Keeper{Config: Config{Node: node{}, Store: lying{folder(t.TempDir()), test.kept}, Key: key}, known: known{begun: 1}}
		if err := k.backUpChanges(t.Context()); (err == nil) != test.ok || (k.now().changes.To == 2) != test.ok {
			t.Errorf("%s is kept: %v, %+v", name, err, k.now().changes)
		}
		if files, err := List(t.Context(), k.Store); err != nil || (len(files["c1"]) == 1) != test.ok {
			t.Errorf("%s is kept: the store has %v (%v)", name, files, err)
		}
	}
}

// What a damaged file of changes lacks is taken from the next one. If that does not have it, all before it is restored.
func TestDamagedChanges(t *testing.T) {
	t.Parallel()
	key, now := newKey(t), time.Now().UTC().Truncate(time.Second)
	last, first, cut := file(full, now, 1, 0, 10), file(changes, now.Add(time.Minute), 1, 11, 12), file(changes, now.Add(2*time.Minute), 1, 13, 14)
	again, later := cut, file(changes, now.Add(4*time.Minute), 1, 15, 16)
	again.At = now.Add(3 * time.Minute)
	for name, test := range map[string]struct {
		files   []File
		damaged File
		want    uint64 // the last entry that is restored
		lost    time.Time
	}{
		"written again": {[]File{first, cut, again, later}, cut, 16, time.Time{}},
		"not replaced":  {[]File{first, cut, later}, cut, 12, first.At},
		"the first":     {[]File{first, cut, later}, first, 10, last.At},
	} {
		store := folder(t.TempDir())
		for _, f := range test.files {
			if err := put(t.Context(), store, key, f.name(), func(to io.Writer) error {
				return writeChanges(to, takingTurns{}.Changes(f.From-1), f.To)
			}); err != nil {
				t.Fatal(err)
			}
		}
		if err := store.Put(t.Context(), test.damaged.name(), strings.NewReader("age-encryption.org/v1")); err != nil {
			t.Fatal(err)
		}
		chain, _ := ChainAt(append(test.files, last), time.Time{})
		var lost *Lost
		got := last.To
		for entry, err := range chain.entries(t.Context(), store, key, &lost) {
			if err != nil || entry.Index != got+1 {
				t.Fatalf("%s: entry %d follows on %d (%v)", name, entry.Index, got, err)
			}
			got = entry.Index
		}
		if got != test.want || (lost == nil) != test.lost.IsZero() || lost != nil && !lost.Since.Equal(test.lost) {
			t.Errorf("%s: restored up to %d, and %+v is lost; want %d and %v", name, got, lost, test.want, test.lost)
		}
	}
}

// truncated is a node whose log begins with an entry.
type truncated struct {
	node
	first uint64
}

func (n truncated) Changes(after uint64) iter.Seq2[raftstore.Entry, error] {
	return func(yield func(raftstore.Entry, error) bool) {
		if after+1 < n.first {
			yield(raftstore.Entry{}, raftstore.ErrGap)
			return
		}
		for more := true; more; {
			after++
			more = yield(raftstore.Entry{Index: after}, nil)
		}
	}
}

// A backup can be compared although the log lost the entries after it meanwhile: they are in the store.
func TestBetween(t *testing.T) {
	t.Parallel()
	key, store, last := newKey(t), folder(t.TempDir()), file(full, day(0), 1, 0, 10)
	for _, f := range []File{last, file(changes, day(0), 1, 8, 15), file(changes, day(0), 1, 16, 20)} {
		if err := put(t.Context(), store, key, f.name(), func(to io.Writer) error {
			return writeChanges(to, truncated{}.Changes(f.From-1), f.To)
		}); err != nil {
			t.Fatal(err)
		}
	}
	for first, ok := range map[uint64]bool{1: true, 21: true, 22: false} {
		k := &Keeper{Config: Config{Node: truncated{first: first}, Store: store, Key: key}}
		next, err := uint64(8), error(nil)
		for entry, failed := range k.between(t.Context(), last, 25) {
			if err = failed; err == nil && entry.Index != next {
				t.Fatalf("entry %d follows on %d", entry.Index, next-1)
			}
			next++
		}
		if (err == nil) != ok || ok && next != 26 {
			t.Errorf("a log from %d: the entries end before %d: %v", first, next, err)
		}
	}
}

// takingTurns is one of two nodes that make the backups in turns. A change is applied every second.
type takingTurns struct {
	node
	began time.Time
	first bool
}

func (n takingTurns) Applied() uint64 { return 10 + uint64(time.Since(n.began)/time.Second) }
func (n takingTurns) BacksUp(context.Context) bool {
	return time.Since(n.began)/(95*time.Second)%2 == 0 == n.first
}

func (n takingTurns) Backup(context.Context) (io.ReadCloser, int64, error) {
	return nil, 0, errors.New("only changes are tried here")
}

func (n takingTurns) Changes(after uint64) iter.Seq2[raftstore.Entry, error] {
	return func(yield func(raftstore.Entry, error) bool) {
		for more := true; more; {
			after++
			more = yield(raftstore.Entry{Index: after}, nil)
		}
	}
}

// If all nodes are destroyed, at most the last minute of changes is lost, even if the node that made the backups
// was lost before.
func TestLastMinute(t *testing.T) {
	t.Parallel()
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		store, began := folder(t.TempDir()), time.Now()
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		for _, first := range []bool{true, false} {
			k := New(Config{
				Node: takingTurns{began: began, first: first}, Store: store, Key: key, Every: 24 * time.Hour, Keep: DefaultKeep,
				Logger: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry(),
			})
			running.Go(func() { k.Run(ctx) })
		}
		for range 60 {
			time.Sleep(7 * time.Second)
			files, err := List(ctx, store)
			if err != nil {
				t.Fatal(err)
			}
			saved := uint64(10)
			for _, f := range files["c1"] {
				saved = max(saved, f.To)
			}
			if now := (takingTurns{began: began}).Applied(); now-saved > 60 {
				t.Errorf("after %v, the changes of the last %d seconds would be lost", time.Since(began), now-saved)
			}
		}
		stop()
		running.Wait()
	})
}
