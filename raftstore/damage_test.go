package raftstore_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"suodi/control/lib/damagetest"
	"suodi/raftstore"
)

// killedCopy returns what the directory of an idle store would hold after kill -9.
func killedCopy(t *testing.T, dir string) string {
	t.Helper()
	to := filepath.Join(t.TempDir(), "copy")
	copyDir(t, dir, to)
	return to
}

// replaceInLog changes a text wherever raft.db has it.
func replaceInLog(t *testing.T, dir, old, wrong string) {
	t.Helper()
	path := filepath.Join(dir, "raft.db")
	content, err := os.ReadFile(path)
	if err != nil || !bytes.Contains(content, []byte(old)) {
		t.Fatalf("%s does not have %q: %v", path, old, err)
	}
	write(t, path, bytes.ReplaceAll(content, []byte(old), []byte(wrong)))
}

func TestClusterDamagedEntryIsNotApplied(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	apply(t, open(t, testConfig(t, dir)), "set pay AAAA")
	killed := killedCopy(t, dir)
	replaceInLog(t, killed, "pay AAAA", "pay CAAA")
	_, err := raftstore.Open(t.Context(), testConfig(t, killed))
	if !errors.Is(err, raftstore.ErrCorrupt) || !strings.Contains(err.Error(), filepath.Join(killed, "raft.db")) {
		t.Errorf("got %v, want an ErrCorrupt that names raft.db", err)
	}
}

// The state is whole, so the node runs. Whoever asks for the entry is told to take the state instead.
func TestClusterDamagedEntryThatTheStateHas(t *testing.T) {
	t.Parallel()
	for name, later := range map[string]int{"last": 0, "earlier": 3} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			s := open(t, testConfig(t, dir))
			_, index := apply(t, s, "set pay AAAA")
			for i := range later {
				apply(t, s, "set other %d", i)
			}
			closeStore(t, s)
			replaceInLog(t, dir, "pay AAAA", "pay CAAA")

			s = open(t, testConfig(t, dir))
			apply(t, s, "set after 1")
			if got := dump(t, s)["pay"]; got != "AAAA" {
				t.Errorf("pay is %q", got)
			}
			if err := s.Log().GetLog(index, new(raft.Log)); !errors.Is(err, raft.ErrLogNotFound) {
				t.Errorf("a follower that needs the entry gets %v", err)
			}
			for entry, err := range s.Changes(index - 1) {
				if !errors.Is(err, raftstore.ErrGap) {
					t.Errorf("a backup gets %q, %v", entry.Data, err)
				}
			}
		})
	}
}

func TestClusterEntryThatArrivesDamagedIsRefused(t *testing.T) {
	t.Parallel()
	s := open(t, testConfig(t, t.TempDir()))
	_, index := apply(t, s, "set pay AAAA")
	var entry raft.Log
	if err := s.Log().GetLog(index, &entry); err != nil {
		t.Fatal(err)
	}
	entry.Data = bytes.Replace(entry.Data, []byte("AAAA"), []byte("CAAA"), 1)
	if err := s.Log().StoreLog(&entry); err == nil {
		t.Error("the entry was stored")
	}
}

func openRawLog(t *testing.T, path string) *raftboltdb.BoltStore {
	t.Helper()
	options := &bbolt.Options{NoFreelistSync: true, FreelistType: bbolt.FreelistMapType}
	bolt, err := raftboltdb.New(raftboltdb.Options{Path: path, NoSync: true, BoltOptions: options})
	if err != nil {
		t.Fatal(err)
	}
	return bolt
}

func TestClusterEntriesWithoutChecksumsAreApplied(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, last := apply(t, open(t, testConfig(t, dir)), "set pay AAAA")
	killed := killedCopy(t, dir)
	bolt := openRawLog(t, filepath.Join(killed, "raft.db"))
	for index := uint64(1); index <= last; index++ {
		var entry raft.Log
		err := bolt.GetLog(index, &entry)
		entry.Extensions = nil
		if err := errors.Join(err, bolt.StoreLog(&entry)); err != nil {
			t.Fatal(err)
		}
	}
	if err := bolt.Close(); err != nil {
		t.Fatal(err)
	}
	if got := dump(t, open(t, testConfig(t, killed)))["pay"]; got != "AAAA" {
		t.Errorf("pay is %q", got)
	}
}

// The check of pages demands more than bbolt's own. A sound file that failed it would keep a sound node from starting.
func TestSoundLogsPassTheCheckOfPages(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	path := filepath.Join(t.TempDir(), "raft.db")
	log := rawLog{first: 1, next: 1}
	for round := range 150 {
		bolt := openRawLog(t, path)
		if err := errors.Join(log.change(bolt, random), bolt.Close(), raftstore.CheckBolt(path)); err != nil {
			t.Fatalf("round %d, entries %d to %d: %v", round, log.first, log.next-1, err)
		}
	}
}

// rawLog is the range of entries in a file.
type rawLog struct{ first, next uint64 }

// change appends entries, or deletes some or all of them at either end, as the Raft library does.
func (l *rawLog) change(bolt *raftboltdb.BoltStore, random *rand.Rand) error {
	count := min(random.Uint64N((l.next-l.first)*5/4+1), l.next-l.first)
	switch random.IntN(5) {
	case 0:
		l.first += count
		return bolt.DeleteRange(0, l.first-1)
	case 1:
		l.next -= count
		return bolt.DeleteRange(l.next, l.next+count)
	}
	var entries []*raft.Log
	for range 1 + random.IntN(1<<random.IntN(11)) {
		data := make([]byte, random.IntN(1<<random.IntN(14)))
		entries = append(entries, &raft.Log{Index: l.next, Term: 1, Data: data})
		l.next++
	}
	return bolt.StoreLogs(entries)
}

// Whatever happens to one file, a store has all that it had, or says that it is damaged.
func TestClusterDamagedFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := open(t, testConfig(t, dir))
	for i := range 120 {
		apply(t, s, "set key-%d %s", i, strings.Repeat(fmt.Sprint(i), 1+i*i%97))
		if i == 60 {
			closeStore(t, s) // The first half is in the state, the second only in the log.
			s = open(t, testConfig(t, dir))
		}
	}
	want, sound := dump(t, s), killedCopy(t, dir)
	for pattern, times := range map[string]uint64{
		"raft.db": 40, "state/CURRENT": 2, "state/db-*/*.sst": 4, "state/db-*/MANIFEST-*": 4, "state/db-*/OPTIONS-*": 3,
	} {
		for _, kind := range damagetest.Kinds() {
			t.Run(fmt.Sprintf("%s, %s", filepath.Base(pattern), kind), func(t *testing.T) {
				t.Parallel()
				for seed := range times {
					checkDamage(t, killedCopy(t, sound), pattern, kind, seed, want)
				}
			})
		}
	}
}

func checkDamage(t *testing.T, dir, pattern string, kind damagetest.Kind, seed uint64, want map[string]string) {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	files, _ := filepath.Glob(filepath.Join(dir, pattern))
	if len(files) == 0 {
		t.Fatalf("there is no %s", pattern)
	}
	file := files[random.IntN(len(files))]
	damage, err := damagetest.Apply(file, kind, random)
	if err != nil {
		t.Fatal(err)
	}
	got, err := readAndBackUp(t.Context(), testConfig(t, dir))
	named := filepath.Dir(file) // Pebble does not say which of its own records it cannot read.
	if !strings.Contains(file, "MANIFEST") && !strings.Contains(file, "OPTIONS") {
		named = filepath.Base(file)
	}
	switch {
	case err == nil && !maps.Equal(got, want):
		t.Errorf("%s: the state has changed, and has %d of %d keys", damage, len(got), len(want))
	case err != nil && !strings.Contains(err.Error(), named):
		t.Errorf("%s: the error does not name %s: %v", damage, named, err)
	}
}

// readAndBackUp opens a store, and returns its keys once it has made a backup.
func readAndBackUp(ctx context.Context, config raftstore.Config) (all map[string]string, err error) {
	s, err := raftstore.Open(ctx, config)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	backup, _, err := s.Backup()
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(io.Discard, backup)
	if err := errors.Join(err, backup.Close()); err != nil {
		return nil, err
	}
	view, err := s.View()
	if err != nil {
		return nil, err
	}
	defer func() { _ = view.Close() }()
	all = map[string]string{}
	for item, err := range view.Scan(nil, nil) {
		if err != nil {
			return nil, errors.New("the backup has damage that a read finds")
		}
		all[string(item.Key)] = string(item.Value)
	}
	return all, nil
}
