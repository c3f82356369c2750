package table_test

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/table"
)

// crash copies the directory at every write, as a kill would leave it.
type crash struct {
	t   *testing.T
	dir string

	mu     sync.Mutex // the table writes in two goroutines
	acked  uint64     // last acknowledged index
	copies []crashed
	during func()            // called once during a compaction
	model  map[string]string // what the table should hold
	states map[uint64]map[string]string
}

type crashed struct {
	step  string
	dir   string
	acked uint64
}

func (c *crash) step(name string) error {
	c.mu.Lock()
	during := c.during
	if name == "sync segment" {
		c.during = nil
	}
	c.mu.Unlock()
	if during != nil && name == "sync segment" {
		during()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	dir := c.t.TempDir()
	// The other goroutine may write meanwhile, but only what a kill could leave
	// behind, too.
	check(c.t, os.CopyFS(dir, os.DirFS(c.dir)))
	c.copies = append(c.copies, crashed{name, dir, c.acked})
	return nil
}

// expect records the table's contents after a change.
func (c *crash) expect(index uint64, entries []*feedpb.Entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range entries {
		if e.Value == nil {
			delete(c.model, string(e.GetKey()))
		} else {
			c.model[string(e.GetKey())] = string(e.GetValue())
		}
	}
	c.states[index] = maps.Clone(c.model)
}

func (c *crash) acknowledged(index uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.acked = max(c.acked, index)
}

// A process that is killed at any write restarts with everything that it
// acknowledged, and with no partial change.
func TestKilledAtEveryWrite(t *testing.T) {
	t.Parallel()
	c := &crash{t: t, dir: t.TempDir(), model: map[string]string{}, states: map[uint64]map[string]string{0: {}}}
	tab := open(t, table.WithStep(table.Config{Dir: c.dir, RewriteBytes: 1500}, c.step))
	change := func(index uint64, entries ...*feedpb.Entry) {
		c.expect(index, entries)
		delta(t, tab, index, entries...)
		c.acknowledged(index)
	}
	few := func(index uint64, entries ...*feedpb.Entry) { // a snapshot of few buckets
		clear(c.model)
		c.expect(index, entries)
		check(t, tab.Begin("cluster-1"))
		for _, e := range entries {
			check(t, tab.Bucket(uint16(e.GetBucket()), at(index), []*feedpb.Entry{{Key: e.GetKey(), Value: e.GetValue()}}))
		}
		check(t, tab.End(at(index)))
		c.acknowledged(index)
	}
	few(5, put(t, 5, "a", "https://a.example/"), put(t, 5, "b", "https://b.example/"))
	for n := uint64(6); n < 40; n++ {
		done := make(chan struct{})
		c.mu.Lock()
		c.during = func() {
			defer close(done)
			change(n*100+50, put(t, n, fmt.Sprint("during-", n), "https://example.org/"), put(t, n, "b", ""))
		}
		c.mu.Unlock()
		change(n*100, put(t, n, "a", fmt.Sprint("https://a.example/", n)), put(t, n, fmt.Sprint("s", n%7), "https://example.org/"))
		settled(t, tab)
		c.mu.Lock()
		began := c.during == nil
		c.during = nil
		c.mu.Unlock()
		if began {
			<-done
		}
	}
	few(5000, put(t, 5000, "z", "https://z.example/"))
	change(5001, put(t, 5001, "y", "https://y.example/"))
	closeTable(t, tab)
	compactions := 0
	for _, k := range c.copies {
		tab := open(t, table.Config{Dir: k.dir})
		got := stateOf(tab)
		if !tab.Complete() {
			t.Errorf("killed at %q after %d: no link is served", k.step, k.acked)
		}
		want, known := c.states[got.Revision.Index]
		if !known || got.Revision.Index < k.acked || got.Links != len(want) || len(got.Entries) != len(want) {
			t.Errorf("killed at %q after %d: %+v\nwant %+v", k.step, k.acked, got, want)
		}
		for name, value := range got.Entries {
			if _, key, _ := strings.Cut(name, " "); want[key] != value {
				t.Errorf("killed at %q after %d: at %s %q is %q", k.step, k.acked, got.Revision, key, value)
			}
		}
		if got.Revision.Index > 0 {
			delta(t, tab, 9000, put(t, 9000, "more", "https://more.example/"))
			more := stateOf(tab)
			closeTable(t, tab)
			tab = open(t, table.Config{Dir: k.dir})
			if got := stateOf(tab); !reflect.DeepEqual(got, more) {
				t.Errorf("killed at %q, changed and reopened: %+v\nwant %+v", k.step, got, more)
			}
		}
		closeTable(t, tab)
		if k.step == "rename segment" {
			compactions++
		}
	}
	if compactions < 5 {
		t.Errorf("%d compactions; want at least 5", compactions)
	}
}

// A process that is killed in the middle of a write has lost nothing that it acknowledged, so it serves
// its links. A frame that only seems to be torn, because its length is damaged, is a loss.
func TestKilledWithinAWrite(t *testing.T) {
	t.Parallel()
	dir, log, _ := history(t)
	expect := func(what, dir string, complete bool) {
		t.Helper()
		tab := open(t, table.Config{Dir: dir})
		if _, found := tab.Lookup(key("a")); found != complete || tab.Complete() != complete {
			t.Errorf("%s: a link is found: %t; the table is complete: %t", what, found, tab.Complete())
		}
		closeTable(t, tab)
	}
	start := logHeader
	for _, end := range frames(log) {
		for _, cut := range []int{start + 3, start + 8, start + 20, start + 50, end - 1} {
			expect(fmt.Sprint("torn at ", cut), withLog(t, dir, log[:cut]), true)
		}
		damaged := bytes.Clone(log)
		damaged[start+2] ^= 1
		expect(fmt.Sprint("a longer frame at ", start), withLog(t, dir, damaged), false)
		start = end
	}
	begun := withLog(t, dir, log)
	check(t, os.WriteFile(filepath.Join(begun, "changes-0000000000000009.log"), nil, 0o600))
	expect("a new log without a header", begun, true)
}
