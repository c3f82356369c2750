package table_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"suodi/control/lib/await"
	"suodi/control/lib/unchecked"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/table"
)

// smallDisk mounts a disk of the given size for the duration of the test. Where
// that is not allowed, the test is skipped.
func smallDisk(t *testing.T, size int) string {
	t.Helper()
	dir := t.TempDir()
	err := unix.Mount("tmpfs", dir, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, fmt.Sprintf("size=%d,mode=700", size))
	if errors.Is(err, unix.EPERM) || errors.Is(err, unix.EACCES) {
		unchecked.Skip(t, "an edge's full disk: mounting a small one needs root (CAP_SYS_ADMIN): "+err.Error())
	}
	check(t, err)
	t.Cleanup(func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Errorf("unmount %s: %v", dir, err)
		}
	})
	return dir
}

// ballast is a file that fills a disk up to a given free space.
type ballast struct {
	t    *testing.T
	file *os.File
	dir  string
}

func newBallast(t *testing.T, dir string) *ballast {
	t.Helper()
	f, err := os.Create(filepath.Join(dir, "ballast"))
	check(t, err)
	t.Cleanup(func() { check(t, f.Close()) })
	return &ballast{t: t, file: f, dir: dir}
}

// leave fills the disk until only room bytes, in whole pages, are free.
func (b *ballast) leave(room int64) {
	b.t.Helper()
	check(b.t, b.file.Truncate(0))
	var disk unix.Statfs_t
	check(b.t, unix.Statfs(b.dir, &disk))
	size := int64(disk.Bavail)*disk.Bsize - room
	if size < 0 {
		b.t.Fatalf("cannot leave %d bytes free: the disk has fewer", room)
	}
	if _, err := b.file.WriteAt(make([]byte, size), 0); err != nil {
		b.t.Fatal(err)
	}
}

// none frees the ballast's space.
func (b *ballast) none() {
	b.t.Helper()
	check(b.t, b.file.Truncate(0))
}

// many returns the entries of a thousand links, about 1,100 bytes each.
func many(t *testing.T, index uint64) (entries []*feedpb.Entry) {
	t.Helper()
	for i := range 1000 {
		entries = append(entries, put(t, index, fmt.Sprint("s", i), fmt.Sprintf("https://example.org/%d/%s", i, strings.Repeat("x", 1000))))
	}
	return entries
}

// opened opens a copy of the files on the disk, as after a power cut. Temporary
// files of a failing compaction may disappear before they are copied.
func opened(t *testing.T, dir string) state {
	t.Helper()
	copied := t.TempDir()
	for _, name := range names(t, dir, "*") {
		b, err := os.ReadFile(filepath.Join(dir, name))
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		check(t, err)
		check(t, os.WriteFile(filepath.Join(copied, name), b, 0o600))
	}
	tab := open(t, table.Config{Dir: copied})
	defer closeTable(t, tab)
	return stateOf(tab)
}

// A disk that fills up in the middle of a change, a compaction or a snapshot, at
// any byte: look-ups stay correct, the files stay intact, and everything is saved
// as soon as there is room.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	dir := smallDisk(t, 8<<20)
	load := newBallast(t, dir)
	files := filepath.Join(dir, "table")
	config := table.Config{Dir: files, RewriteBytes: 256 << 10, RetryEvery: time.Millisecond}
	var looking sync.Mutex // a segment is unmapped, and its space freed, while no look-up runs
	config.Wait = func() {
		looking.Lock()
		defer looking.Unlock()
	}
	tab := open(t, config)
	snapshot(t, tab, 1, many(t, 1)...)
	settled(t, tab)
	index := uint64(1) // of the revision held
	change := func() {
		index++
		slug := fmt.Sprint("s", index%1000)
		delta(t, tab, index, put(t, index, slug, fmt.Sprintf("https://example.org/%d/%s", index, strings.Repeat("y", 1000))))
	}
	rightNow := func(when string) {
		t.Helper()
		if _, held := tab.Held(); held != at(index) || tab.Links() != 1000 {
			t.Fatalf("%s: holds %s with %d links, want %s with 1000", when, held, tab.Links(), at(index))
		}
		looking.Lock()
		defer looking.Unlock()
		for n := range uint64(1000) {
			last, fill := n, "x"
			if changed := index - (index-n)%1000; n <= index && changed > 1 {
				last, fill = changed, "y"
			}
			if got, want := destination(tab, fmt.Sprint("s", n)), fmt.Sprintf("https://example.org/%d/%s", last, strings.Repeat(fill, 1000)); got != want {
				t.Fatalf("%s: s%d leads to %.40s…, want %.40s…", when, n, got, want)
			}
		}
	}
	mends := func(when string) {
		t.Helper()
		rightNow(when)
		load.none()
		change()
		await.Until(t, "everything to be saved", func() bool { return tab.Saving() == nil })
		settled(t, tab)
		// Removed files take space until they are unmapped.
		await.Until(t, "old segments to be unmapped", func() bool { return tab.Stats().MappedBytes < 3<<19 })
		rightNow(when + ", with room again")
		if got, want := opened(t, files), stateOf(tab); !reflect.DeepEqual(got, want) {
			t.Fatalf("%s: on the disk is revision %s with %d links, want %s with %d", when, got.Revision, got.Links, want.Revision, want.Links)
		}
	}

	for range 3 { // no room for a change
		load.leave(random.Int64N(64 << 10))
		for tab.Saving() == nil {
			change()
		}
		before, last := opened(t, files), index-1
		if before.Revision.Index < last-1 || before.Links != 1000 {
			t.Errorf("on a full disk is revision %s with %d links; %d was acknowledged before it was full", before.Revision, before.Links, last)
		}
		for range 300 {
			change()
		}
		mends("no room for a change")
	}
	for range 2 { // room for changes, none for a compaction
		load.leave(512<<10 + random.Int64N(512<<10))
		failed := tab.Stats().CompactionFailures
		await.Until(t, "two failed compactions", func() bool {
			change()
			for tab.Stats().LogBytes < config.RewriteBytes && tab.Saving() == nil {
				change()
			}
			return tab.Stats().CompactionFailures > failed+1
		})
		if left := names(t, files, "*.tmp"); tab.Saving() == nil && len(left) > 1 {
			t.Errorf("failed compactions leave %q behind", left)
		}
		mends("no room for a compaction")
	}
	for range 3 { // no room for a snapshot
		load.leave(random.Int64N(1 << 20))
		buckets := map[uint16][]*feedpb.Entry{}
		for _, e := range many(t, index) {
			buckets[uint16(e.GetBucket())] = append(buckets[uint16(e.GetBucket())], e)
		}
		err := tab.Begin("cluster-1")
		for n := uint16(0); err == nil && n < link.Buckets; n++ {
			err = tab.Bucket(n, at(index+1), buckets[n])
		}
		if err == nil {
			err = tab.End(at(index + 1))
		}
		if !errors.Is(err, unix.ENOSPC) {
			t.Errorf("a snapshot without room for it: %v", err)
		}
		mends("no room for a snapshot")
	}
	load.leave(3 << 20)
	snapshot(t, tab, 1, many(t, 1)...)
	index = 1
	mends("after a snapshot with room for it")
}

// Once everything is saved again, the next start does not consider the table
// incomplete, even if there was no room to record that changes were missing.
func TestFullDiskIsForgotten(t *testing.T) {
	t.Parallel()
	dir := smallDisk(t, 4<<20)
	load := newBallast(t, dir)
	files := filepath.Join(dir, "table")
	tab := open(t, table.Config{Dir: files, RetryEvery: time.Millisecond})
	snapshot(t, tab, 1, put(t, 1, "a", "https://example.org/"))
	settled(t, tab)
	load.leave(0)
	for index := uint64(2); tab.Saving() == nil; index++ {
		delta(t, tab, index, put(t, index, "a", fmt.Sprint("https://example.org/", index)))
	}
	load.none()
	await.Until(t, "everything to be saved", func() bool { return tab.Saving() == nil })
	await.Until(t, "the table on disk to be complete", func() bool { return len(names(t, files, "incomplete")) == 0 })
}
