package raftstore_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"suodi/raftstore"
)

// secret repeats no four bytes, so compression leaves it readable in a manifest, a log and a small table.
const secret = "Qz7Xw2Kv9Jy4Hb"

var secretRanges = []raftstore.KeyRange{{From: []byte("P"), To: []byte("Q")}, {From: []byte("z"), To: []byte("{")}}

// filesWithSecret returns the files under a folder that contain the secret.
func filesWithSecret(t *testing.T, dir string) (paths []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		var content []byte
		if err == nil && !entry.IsDir() {
			content, err = os.ReadFile(path)
		}
		if bytes.Contains(content, []byte(secret)) {
			paths = append(paths, path)
		}
		if errors.Is(err, fs.ErrNotExist) { // it was deleted meanwhile
			return nil
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

// forgetSecret stores the secret as a value and as a table's last key, and removes both.
func forgetSecret(t *testing.T, s *raftstore.Store) (index uint64) {
	t.Helper()
	apply(t, s, "set Person %s", secret)
	apply(t, s, "set z%s 1", secret)
	if err := s.Snapshot(t.Context()); err != nil {
		t.Fatal(err)
	}
	apply(t, s, "set Person nobody")
	_, index = apply(t, s, "del z%s z%s0", secret, secret)
	return index
}

func erase(t *testing.T, s *raftstore.Store, index uint64) {
	t.Helper()
	if err := errors.Join(s.EraseState(t.Context(), index, secretRanges), s.EraseLog(t.Context(), index)); err != nil {
		t.Fatal(err)
	}
}

func awaitErased(t *testing.T, dir string) {
	t.Helper()
	if !await(func() bool { return len(filesWithSecret(t, dir)) == 0 }) {
		t.Fatalf("the secret is still in %v", filesWithSecret(t, dir))
	}
}

// A view holds erasing up, a restart interrupts it, and entries are written and read while it goes on.
func TestClusterErase(t *testing.T) {
	dir := t.TempDir()
	s := open(t, testConfig(t, dir))
	view, err := s.View()
	if err != nil {
		t.Fatal(err)
	}
	index := forgetSecret(t, s)
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if err := s.EraseState(ctx, index, secretRanges); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("erasing while an older view is open: %v", err)
	}
	if err := view.Close(); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	if found := filesWithSecret(t, dir); len(found) < 3 {
		t.Fatalf("the secret should be in the log, a manifest and a table, but is in %v", found)
	}

	config := testConfig(t, dir)
	config.LogCacheSize = 1
	s = open(t, config)
	var writing sync.WaitGroup
	writing.Go(func() {
		for i := range 100 {
			command := bytes.Repeat([]byte(rand.Text()), 1+10*i)
			if _, _, err := s.Apply(t.Context(), append([]byte("set other "), command...)); err != nil {
				t.Error(err)
			}
		}
	})
	err = s.EraseLog(t.Context(), index)
	writing.Wait()
	if err != nil {
		t.Fatal(err)
	}
	erase(t, s, index)
	awaitErased(t, dir)
	for _, err := range s.Changes(index) {
		if err != nil {
			t.Fatal(err)
		}
	}
	from, _, err := s.Backup()
	if err != nil {
		t.Fatal(err)
	}
	backup, err := io.ReadAll(from)
	if err = errors.Join(err, from.Close()); err != nil || bytes.Contains(backup, []byte(secret)) {
		t.Fatalf("the backup has the secret, or failed: %v", err)
	}
	want := dump(t, s)
	closeStore(t, s)
	if got := dump(t, open(t, testConfig(t, dir))); !maps.Equal(got, want) || got["Person"] != "nobody" {
		t.Errorf("after a restart, the state has %d keys instead of %d, and the person is %q", len(got), len(want), got["Person"])
	}
}

// A follower that has missed the erased entries catches up, and all nodes go on.
func TestClusterEraseWithLaggingFollower(t *testing.T) {
	c := newCluster(t, 3, nil)
	leader := c.elect("")
	lagging := c.names[0]
	if lagging == nameOf(leader) {
		lagging = c.names[1]
	}
	c.stop(lagging)
	index := forgetSecret(t, leader)
	erase(t, leader, index)
	c.start(lagging, nil)
	for name, s := range c.stores {
		c.equal(leader, s)
		erase(t, s, index)
		awaitErased(t, c.dirs[name])
	}
	apply(t, leader, "set later 1")
	for _, s := range c.stores {
		c.equal(leader, s)
	}
}

// A compaction alone does not touch a table in the lowest level, where a view has kept an old value.
func TestClusterEraseLowestLevel(t *testing.T) {
	dir := t.TempDir()
	s := open(t, testConfig(t, dir))
	apply(t, s, "set Person %s", secret)
	view, err := s.View()
	if err != nil {
		t.Fatal(err)
	}
	_, index := apply(t, s, "set Person nobody")
	if err := errors.Join(s.CompactAll(t.Context()), view.Close()); err != nil {
		t.Fatal(err)
	}
	erase(t, s, index)
	awaitErased(t, dir)
}
