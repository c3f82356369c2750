package table_test

import (
	"bytes"
	"fmt"
	"os"
	"reflect"
	"slices"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/table"
)

// flip changes a bit of the newest segment, at a distance from the key of a slug.
func flip(t *testing.T, dir, slug string, distance int) {
	t.Helper()
	path := newest(t, dir, "base-*")
	b, err := os.ReadFile(path)
	check(t, err)
	at := bytes.Index(b, key(slug)) + distance
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	check(t, err)
	_, err = f.WriteAt([]byte{b[at] ^ 0x40}, int64(at))
	check(t, err)
	check(t, f.Close())
}

// Without a previous segment, a damaged entry costs only its own link, until its bucket is replaced.
func TestDamagedEntry(t *testing.T) {
	t.Parallel()
	slugs := sameBucket(4)
	bucket := link.Bucket(key(slugs[0]))
	for name, test := range map[string]struct {
		distance int
		restart  bool
		deleted  bool // the link no longer exists when the bucket is fetched
	}{
		"in the checksum":           {distance: -8},
		"in the length":             {distance: -1},
		"in the key":                {distance: 2},
		"in the record":             {distance: 40},
		"found at the start":        {distance: 40, restart: true},
		"of a link that is deleted": {distance: -1, deleted: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config := table.Config{Dir: t.TempDir()}
			tab := open(t, config)
			var entries []*feedpb.Entry
			for _, slug := range append(slices.Clone(slugs), "other") {
				entries = append(entries, put(t, 1, slug, "https://example.org/"+slug))
			}
			snapshot(t, tab, 1, entries...)
			delta(t, tab, 2, put(t, 2, slugs[0], "https://example.org/changed"))
			want := stateOf(tab)
			flip(t, config.Dir, slugs[1], test.distance)
			if test.restart {
				closeTable(t, tab)
				tab = open(t, config)
				settled(t, tab)
			} else {
				right(t, tab, want)
			}
			if got := tab.DamagedBuckets(); !slices.Equal(got, []uint16{bucket}) {
				t.Fatalf("damaged buckets: %v, want %d", got, bucket)
			}
			if got := right(t, tab, want); got != 1 || !tab.Complete() || tab.Whole() {
				t.Errorf("%d links are not served, want 1; complete: %t, whole: %t", got, tab.Complete(), tab.Whole())
			}

			// The last link of the bucket, which lies behind the damage, was deleted in the meantime.
			fetched := []*feedpb.Entry{put(t, 2, slugs[0], "https://example.org/changed"), entries[2], entries[1]}
			delete(want.Entries, fmt.Sprintf("%d %s", bucket, key(slugs[3])))
			if test.deleted {
				fetched = fetched[:2]
				delete(want.Entries, fmt.Sprintf("%d %s", bucket, key(slugs[1])))
			}
			want.Links = len(want.Entries)
			check(t, tab.Bucket(bucket, at(2), fetched))
			expect := func(when string) {
				t.Helper()
				_, damagedFound := tab.Lookup(key(slugs[1]))
				_, lastFound := tab.Lookup(key(slugs[3]))
				if right(t, tab, want) > 0 || !tab.Whole() || damagedFound == test.deleted || lastFound {
					t.Errorf("%s: whole: %t, found: %t and %t", when, tab.Whole(), damagedFound, lastFound)
				}
				if got := stateOf(tab); !reflect.DeepEqual(got, want) {
					t.Errorf("%s: %+v\nwant %+v", when, got, want)
				}
			}
			expect("repaired")
			compacted(t, tab, 0)
			expect("compacted")
			closeTable(t, tab)
			tab = open(t, config)
			settled(t, tab)
			expect("reopened")
		})
	}
}

// A compaction that comes across a damaged entry waits for its repair, instead of dropping the link.
func TestDamagedEntryStopsCompaction(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	tab := open(t, table.Config{Dir: dir})
	damaged := put(t, 1, "damaged", "https://example.org/damaged")
	snapshot(t, tab, 1, damaged, put(t, 1, "other", "https://example.org/other"))
	want := stateOf(tab)
	flip(t, dir, "damaged", 30)
	tab.CompactNow()
	await.Until(t, "the damage to be found", func() bool { return !tab.Whole() })
	if got := right(t, tab, want); got != 1 {
		t.Errorf("%d links are not served, want 1", got)
	}
	check(t, tab.Bucket(uint16(damaged.GetBucket()), at(1), []*feedpb.Entry{damaged}))
	compacted(t, tab, 0)
	if got := stateOf(tab); !reflect.DeepEqual(got, want) || !tab.Whole() {
		t.Errorf("%+v\nwant %+v", got, want)
	}
}

// Files that vanish under a running table are written again.
func TestSavesLostFilesAgain(t *testing.T) {
	t.Parallel()
	for _, pattern := range []string{"base-*", "changes-*"} {
		t.Run(pattern, func(t *testing.T) {
			t.Parallel()
			config := table.Config{Dir: t.TempDir(), RetryEvery: time.Millisecond}
			tab := open(t, config)
			snapshot(t, tab, 1, put(t, 1, "a", "https://example.org/a"))
			delta(t, tab, 2, put(t, 2, "b", "https://example.org/b"))
			want := stateOf(tab)
			check(t, os.Remove(newest(t, config.Dir, pattern)))
			compacted(t, tab, 0)
			closeTable(t, tab)
			tab = open(t, config)
			if got := stateOf(tab); !reflect.DeepEqual(got, want) || !tab.Whole() {
				t.Errorf("whole: %t; %+v\nwant %+v", tab.Whole(), got, want)
			}
		})
	}
}

func TestBudgetDamagedEntryAllocatesNothing(t *testing.T) {
	dir := t.TempDir()
	tab := open(t, table.Config{Dir: dir})
	snapshot(t, tab, 1, put(t, 1, "damaged", "https://example.org/damaged"))
	flip(t, dir, "damaged", 30)
	damaged := key("damaged")
	if got := testing.AllocsPerRun(10_000, func() { tab.Lookup(damaged) }); got > 0 {
		t.Errorf("%v allocations", got)
	}
}
