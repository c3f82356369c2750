package table_test

import (
	"fmt"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/edge/table"
)

// full fails writes of a name, or all, like a full disk while it is on.
type full struct {
	on   atomic.Bool
	name string
}

func (f *full) step(name string) error {
	if f.on.Load() && (name == f.name || f.name == "") {
		return syscall.ENOSPC
	}
	return nil
}

// While the disk is full, the table continues in memory; once there is room
// again, everything is saved.
func TestDiskFull(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"", "write log", "create log", "create segment", "write segment", "write header", "sync segment", "rename segment", "sync directory"} {
		t.Run(strings.ReplaceAll("no "+name, " ", "-"), func(t *testing.T) {
			disk := &full{name: name}
			config := table.WithStep(table.Config{Dir: t.TempDir(), RewriteBytes: 1, RetryEvery: time.Millisecond}, disk.step)
			tab := open(t, config)
			snapshot(t, tab, 1, put(t, 1, "a", "https://a.example/"))
			delta(t, tab, 2, put(t, 2, "b", "https://b.example/"))
			disk.on.Store(true)
			failed := tab.Stats().CompactionFailures
			for n := uint64(3); n < 50; n++ {
				url := fmt.Sprintf("https://b.example/%d", n)
				delta(t, tab, n, put(t, n, "b", url))
				if destination(tab, "a") != "https://a.example/" || destination(tab, "b") != url {
					t.Fatalf("a leads to %q, b to %q", destination(tab, "a"), destination(tab, "b"))
				}
			}
			if _, held := tab.Held(); held != at(49) {
				t.Errorf("holds %s", held)
			}
			await.Until(t, "a failure", func() bool { return tab.Stats().CompactionFailures > failed+1 || tab.Saving() != nil })
			if err := tab.Saving(); (name == "" || name == "write log") && err == nil {
				t.Error("the table claims to be saved")
			}
			disk.on.Store(false)
			before := tab.Stats().Compactions
			delta(t, tab, 50, put(t, 50, "c", "https://c.example/"))
			compacted(t, tab, before)
			settled(t, tab)
			want := stateOf(tab)
			closeTable(t, tab)
			if got := stateOf(open(t, config)); !reflect.DeepEqual(got, want) {
				t.Errorf("reopened: %+v\nwant %+v", got, want)
			}
		})
	}
}

// A snapshot that cannot be saved is rejected; the table keeps its contents.
func TestDiskFullForASnapshot(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"create log", "create segment", "write segment", "write header", "sync segment", "rename segment"} {
		t.Run(strings.ReplaceAll("no "+name, " ", "-"), func(t *testing.T) {
			disk := &full{name: name}
			config := table.WithStep(table.Config{Dir: t.TempDir()}, disk.step)
			tab := open(t, config)
			snapshot(t, tab, 1, put(t, 1, "a", "https://a.example/"))
			want := stateOf(tab)
			settled(t, tab)
			disk.on.Store(true)
			err := tab.Begin("cluster-1")
			if err == nil {
				err = tab.End(at(9))
			}
			if err == nil {
				t.Error("the snapshot was accepted")
			}
			disk.on.Store(false)
			if got := stateOf(tab); !reflect.DeepEqual(got, want) {
				t.Errorf("afterwards: %+v\nwant %+v", got, want)
			}
			delta(t, tab, 2, put(t, 2, "b", "https://b.example/"))
			want = stateOf(tab)
			closeTable(t, tab)
			tab = open(t, config)
			if got := stateOf(tab); !reflect.DeepEqual(got, want) {
				t.Errorf("reopened: %+v\nwant %+v", got, want)
			}
			snapshot(t, tab, 9, put(t, 9, "c", "https://c.example/"))
			if destination(tab, "c") == "" || tab.Links() != 1 {
				t.Error("the next snapshot was not accepted")
			}
		})
	}
}

// Changing the same links repeatedly, while nothing can be compacted, takes
// bounded memory.
func TestMemoryIsBounded(t *testing.T) {
	t.Parallel()
	disk := &full{}
	tab := open(t, table.WithStep(table.Config{Dir: t.TempDir(), RewriteBytes: 1 << 20, RetryEvery: time.Hour}, disk.step))
	snapshot(t, tab, 1)
	disk.on.Store(true)
	long := "https://example.org/" + strings.Repeat("x", 1900)
	var most int64
	for n := uint64(2); n < 8000; n++ {
		delta(t, tab, n, put(t, n, fmt.Sprint(n%100), long))
		most = max(most, tab.Stats().MemtableBytes)
	}
	if most > 5<<20 {
		t.Errorf("100 links of 2 KB took %d bytes", most)
	}
	if destination(tab, "99") != long || tab.Links() != 100 {
		t.Errorf("%d links", tab.Links())
	}
}

// Wherever the maintainer finds the disk hanging, changes are applied, and are saved afterwards.
func TestChangesArriveWhileTheMaintainerHangs(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"check files", "create log", "rename segment", "sync directory", "prune"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var isFrozen atomic.Bool
			hangs, thawed := make(chan struct{}), make(chan struct{})
			noteHang, thaw := sync.OnceFunc(func() { close(hangs) }), sync.OnceFunc(func() { close(thawed) })
			defer thaw()
			config := table.Config{Dir: t.TempDir(), RewriteBytes: 1, RetryEvery: 10 * time.Millisecond}
			tab := open(t, table.WithStep(config, func(step string) error {
				if step == name && isFrozen.Load() {
					noteHang()
					<-thawed
				}
				return nil
			}))
			snapshot(t, tab, 1, put(t, 1, "a", "https://a.example/"))
			isFrozen.Store(true)
			delta(t, tab, 2, put(t, 2, "b", "https://b.example/"+strings.Repeat("x", 1900)))
			<-hangs
			giveUp := time.AfterFunc(20*time.Second, thaw)
			delta(t, tab, 3, put(t, 3, "c", "https://c.example/"))
			if !giveUp.Stop() {
				t.Error("the change has waited for the disk")
			}
			thaw()
			compacted(t, tab, 0)
			settled(t, tab)
			want := stateOf(tab)
			closeTable(t, tab)
			if got := stateOf(open(t, config)); !reflect.DeepEqual(got, want) {
				t.Errorf("reopened: %+v\nwant %+v", got, want)
			}
		})
	}
}
