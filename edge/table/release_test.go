package table_test

import (
	"errors"
	"fmt"
	"testing"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/table"
)

// TestRelease hands the directory to another table, which leaves it in every
// possible state.
func TestRelease(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name   string
		config table.Config // of the other
		use    func(t *testing.T, other *table.Table)
		want   uint64 // the revision in the end
	}{
		{"not used", table.Config{}, nil, 2},
		{"read", table.Config{}, func(*testing.T, *table.Table) {}, 2},
		{"changed", table.Config{}, func(t *testing.T, other *table.Table) {
			delta(t, other, 3, put(t, 3, "moved", "https://b.example/3"))
		}, 3},
		{"changed and compacted", table.Config{RewriteBytes: 1}, func(t *testing.T, other *table.Table) {
			for i := range 50 {
				delta(t, other, uint64(3+i), put(t, uint64(3+i), "moved", fmt.Sprintf("https://b.example/%d", 3+i)))
			}
			await.Until(t, "a compaction", func() bool { return other.Stats().Compactions > 0 })
		}, 52},
		{"replaced by a snapshot", table.Config{}, func(t *testing.T, other *table.Table) {
			snapshot(t, other, 9, put(t, 9, "moved", "https://b.example/9"), put(t, 9, "stays", "https://a.example/"))
		}, 9},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := t.TempDir()
			tab := open(t, table.Config{Dir: dir})
			snapshot(t, tab, 1, put(t, 1, "stays", "https://a.example/"), put(t, 1, "moved", "https://a.example/moved"))
			delta(t, tab, 2, put(t, 2, "new", "https://a.example/new"))
			check(t, tab.Release())
			check(t, tab.Release())
			if test.use != nil {
				test.config.Dir = dir
				other := open(t, test.config)
				test.use(t, other)
				if err := tab.Resume(); !errors.Is(err, table.ErrLocked) {
					t.Fatalf("resumed while another table uses the directory: %v", err)
				}
				if got := destination(tab, "moved"); got != "https://a.example/moved" {
					t.Errorf("released, it finds %q", got)
				}
				if err := tab.Delta(&feedpb.Delta{Previous: feed.FromRevision(at(2)), Revision: feed.FromRevision(at(3))}); err == nil {
					t.Error("released, it accepts a change")
				}
				closeTable(t, other)
			}
			check(t, tab.Resume())
			if _, held := tab.Held(); held != at(test.want) {
				t.Errorf("resumed at %s, want %d", held, test.want)
			}
			moved := "https://a.example/moved"
			if test.want > 2 {
				moved = fmt.Sprintf("https://b.example/%d", test.want)
			}
			for slug, want := range map[string]string{"stays": "https://a.example/", "moved": moved} {
				if got := destination(tab, slug); got != want {
					t.Errorf("%s leads to %q, want %q", slug, got, want)
				}
			}
			delta(t, tab, test.want+1, put(t, test.want+1, "after", "https://a.example/after"))
			closeTable(t, tab)
			if got := destination(open(t, table.Config{Dir: dir}), "after"); got != "https://a.example/after" {
				t.Errorf("a link added after Resume leads to %q on the next start", got)
			}
		})
	}
}

// TestCloseReleased closes a table whose directory another process has taken
// over.
func TestCloseReleased(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	tab := open(t, table.Config{Dir: dir})
	snapshot(t, tab, 1, put(t, 1, "stays", "https://a.example/"))
	check(t, tab.Release())
	other := open(t, table.Config{Dir: dir})
	closeTable(t, tab)
	if _, err := table.Open(table.Config{Dir: dir}); err == nil {
		t.Error("closing the released table unlocked the other's directory")
	}
	if got := destination(other, "stays"); got != "https://a.example/" {
		t.Errorf("the other finds %q", got)
	}
}
