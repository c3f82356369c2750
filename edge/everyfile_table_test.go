package edge_test

import (
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/table"
)

func openTable(t *testing.T, dir string, log *sharedLog) *table.Table {
	t.Helper()
	logger := slog.New(slog.NewTextHandler(log, nil))
	tab, err := table.Open(table.Config{Dir: filepath.Join(dir, "table"), Logger: logger})
	check(t, err)
	return tab
}

// resend gives a table's unfinished snapshot what the table holds, from one bucket on.
func resend(t *testing.T, tab *table.Table, from uint16) {
	t.Helper()
	_, held := tab.Held()
	for bucket := from; bucket < feed.Buckets; bucket++ {
		var entries []*feedpb.Entry
		tab.Each(bucket, func(key string, value []byte) bool {
			entries = append(entries, &feedpb.Entry{Key: []byte(key), Value: []byte(string(value))})
			return true
		})
		check(t, tab.Bucket(bucket, held, entries))
	}
}

func linksIn(tab *table.Table) map[string]string {
	links := map[string]string{}
	for bucket := range uint16(link.Buckets) {
		tab.Each(bucket, func(key string, value []byte) bool {
			links[key] = string(value)
			return true
		})
	}
	return links
}

// withUnfinishedSnapshot returns a copy of an edge's data, as if it was stopped before the end of a snapshot.
func withUnfinishedSnapshot(t *testing.T, whole string) string {
	t.Helper()
	dir := copyOf(t, whole)
	tab := openTable(t, dir, &sharedLog{})
	cluster, _ := tab.Held()
	check(t, tab.Begin(cluster))
	resend(t, tab, 0)
	check(t, tab.Close())
	return dir
}

// expectSnapshotRightOrRefused checks that the links stay right, whether the snapshot is dropped, refused or installed.
func expectSnapshotRightOrRefused(t *testing.T, dir, file string) {
	t.Helper()
	expectRightOrNamed(t, copyOf(t, dir), filepath.Base(file))
	tab := openTable(t, dir, &sharedLog{})
	defer func() { check(t, tab.Close()) }()
	want := linksIn(tab)
	if _, next, _ := tab.Unfinished(); next > 0 {
		_, held := tab.Held()
		resend(t, tab, next)
		t.Log("the end of the snapshot:", tab.End(held))
	}
	if got := linksIn(tab); len(got) == 0 || !maps.Equal(got, want) {
		t.Errorf("the table has %q, want %q", got, want)
	}
}

// withGaps returns a copy of an edge's data that has lost its last changes, and has noted up to which one.
func withGaps(t *testing.T, whole string) string {
	t.Helper()
	dir := copyOf(t, whole)
	name := fileLike(t, dir, "table/changes-*.log")
	changes, err := os.ReadFile(name)
	check(t, err)
	changes[len(changes)/2] ^= 1
	check(t, os.WriteFile(name, changes, 0o600))
	check(t, openTable(t, dir, &sharedLog{}).Close())
	return dir
}

// expectGapsUntilFilled checks that links are served again when the last lost change is back, and not before.
func expectGapsUntilFilled(t *testing.T, dir, file string) {
	t.Helper()
	log := &sharedLog{}
	tab := openTable(t, dir, log)
	defer func() { check(t, tab.Close()) }()
	if !log.has(file) {
		t.Error("the log does not name the file")
	}
	_, held := tab.Held()
	head := link.Revision{Epoch: held.Epoch, Index: 2 + moves} // the snapshot and the filter come first
	for ; held != head; held.Index++ {
		tab.ObserveHead(head)
		if tab.Complete() {
			t.Fatalf("the table is complete at %s, before %s", held, head)
		}
		check(t, tab.Delta(&feedpb.Delta{Revision: &feedpb.Revision{Epoch: held.Epoch, Index: held.Index + 1}}))
	}
	tab.ObserveHead(head)
	if !tab.Complete() {
		t.Errorf("the table is not complete at %s", head)
	}
}
