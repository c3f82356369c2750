package backup

import (
	"fmt"
	"testing"
	"time"
)

// day returns noon of a day; 0 is the newest.
func day(ago int) time.Time {
	return time.Date(2026, 12, 24, 12, 0, 0, 0, time.UTC).AddDate(0, 0, -ago)
}

func file(kind string, at time.Time, epoch uint32, from, to uint64) File {
	return File{Cluster: "c1", At: at, Epoch: epoch, From: from, To: to, Checked: kind == full, Compared: kind == full, kind: kind}
}

func TestNames(t *testing.T) {
	t.Parallel()
	for _, f := range []File{file(full, day(0), 3, 0, 12), file(changes, day(1), 1, 13, 20), file(key, day(2), 2, 0, 5)} {
		got, ok := parse(f.name())
		if f.Checked, f.Compared = false, false; !ok || got != f {
			t.Errorf("%s is read as %+v, %t; want %+v", f.name(), got, ok, f)
		}
	}
	for _, name := range []string{"", "x", "c1/x.full", "c1/20261224T093000Z-3.full", "c1/20261224T093000Z-3-x.full", "c1/20261224T093000Z-3-1-2-3.changes", "notes.txt", "c1/20261224T093000Z-03-1.full"} {
		if f, ok := parse(name); ok {
			t.Errorf("%q is read as %+v", name, f)
		}
	}
}

// A chain ends at a gap, and has only changes of its own epoch.
func TestChains(t *testing.T) {
	t.Parallel()
	minute := func(n int) time.Time { return day(0).Add(time.Duration(n) * time.Minute) }
	files := []File{
		file(changes, minute(3), 1, 21, 30), file(full, minute(0), 1, 0, 10), file(changes, minute(1), 1, 8, 15), file(changes, minute(2), 1, 16, 20),
		file(changes, minute(9), 1, 32, 40), file(changes, minute(4), 2, 31, 35), file(full, minute(5), 2, 0, 34), file(changes, minute(6), 2, 35, 36),
		file(full, minute(3), 1, 0, 25),
	}
	files[6].Checked, files[8].Checked = false, false
	for _, test := range []struct {
		at          time.Time
		from        uint64
		whole, late int // files of changes
		last        int
	}{
		{time.Time{}, 34, 2, 0, 6}, {minute(7), 34, 2, 0, 6}, {minute(4), 10, 3, 0, 3}, {minute(1), 10, 1, 2, 1}, {minute(2), 10, 2, 1, 2}, {minute(0), 10, 0, 3, 0},
	} {
		c, ok := ChainAt(files, test.at)
		if !ok || c.Full.To != test.from || len(c.Changes) != test.whole+test.late || c.late != test.late || !c.Until().Equal(minute(test.last)) {
			t.Errorf("at %v: %t, %+v", test.at, ok, c)
		}
	}
	if _, ok := ChainAt(files, minute(-1)); ok {
		t.Error("a moment before the first backup can be restored")
	}
	if c, _ := ChainAt(files[6:8], time.Time{}); c.Full.To != 34 || len(c.Changes) != 1 {
		t.Errorf("without a checked backup: %+v", c)
	}
}

// A clock that was wrong for a while neither hides newer backups nor moves a moment.
func TestWrongClock(t *testing.T) {
	t.Parallel()
	minute := func(n int) time.Time { return day(0).Add(time.Duration(n) * time.Minute) }
	for _, off := range []time.Duration{60 * 24 * time.Hour, 9 * time.Hour, -9 * time.Hour, -60 * 24 * time.Hour} {
		files := []File{file(full, minute(0), 1, 0, 10)}
		for i := 1; i < 60; i++ {
			at := minute(i)
			if i >= 20 && i < 25 {
				at = at.Add(off)
			}
			files = append(files, file(changes, at, 1, uint64(10+i), uint64(10+i)))
			if i == 22 || i == 40 {
				files = append(files, file(full, at, 1, 0, uint64(10+i)))
			}
		}
		if c, _ := ChainAt(files, time.Time{}); c.Full.To != 50 || c.Until() != minute(59) {
			t.Errorf("%v off: the newest is %+v, until %v", off, c.Full, c.Until())
		}
		for _, at := range []int{10, 30, 50} {
			c, ok := ChainAt(files, minute(at))
			if whole := c.Changes[:len(c.Changes)-c.late]; !ok || c.Full.To > uint64(10+at) || whole[len(whole)-1].To != uint64(10+at) {
				t.Errorf("%v off: at minute %d, %+v is restored with %d files of changes", off, at, c.Full, len(whole))
			}
		}
		for _, gone := range DefaultKeep.expired(files, minute(60)) {
			if gone.kind == changes {
				t.Errorf("%v off: %s is deleted", off, gone.name())
			}
		}
	}
}

func TestKeep(t *testing.T) {
	t.Parallel()
	var files []File
	for ago := range 800 {
		files = append(files, file(full, day(ago), 1, 0, uint64(1000-ago)), file(changes, day(ago), 1, uint64(1001-ago), uint64(1001-ago)))
	}
	gone := map[string]bool{}
	for _, f := range DefaultKeep.expired(files, day(0)) {
		gone[f.name()] = true
	}
	kept, keptChanges := "", 0
	for _, f := range files {
		switch {
		case gone[f.name()]:
		case f.kind == full:
			kept += fmt.Sprint(int(day(0).Sub(f.At).Hours()/24), " ")
		default:
			keptChanges++
		}
	}
	// Thursday: the last days, the Sundays before them, and the last days of months.
	if want := "0 1 2 3 4 5 6 7 11 18 24 54 85 115 146 177 207 238 268 299 327 "; kept != want || keptChanges != 8 {
		t.Errorf("kept are those of %sdays ago and %d files of changes; want %s", kept, keptChanges, want)
	}
	old := []File{file(full, day(40), 1, 0, 5), file(changes, day(39), 1, 6, 7)}
	if gone := DefaultKeep.expired(old, day(0)); len(gone) > 0 {
		t.Errorf("the only backup is deleted: %v", gone)
	}
	// With one day, yesterday's backup is kept until that day is over, and one that follows on a gap.
	files = []File{
		file(full, day(2), 1, 0, 5), file(changes, day(2).Add(time.Second), 1, 5, 9), file(full, day(1), 1, 0, 10), file(changes, day(1), 1, 10, 20),
		file(full, day(0).Add(-3*time.Hour), 1, 0, 30), file(changes, day(0).Add(-2*time.Hour), 1, 31, 40), file(full, day(0), 1, 0, 40),
	}
	if gone := (Keep{Days: 1}).expired(files, day(0)); len(gone) != 2 || gone[0] != files[0] || gone[1] != files[1] {
		t.Errorf("with one day, these are deleted: %+v", gone)
	}
	// The first backup of a restored cluster leaves that of the same day, from which another moment may be restored.
	files = []File{file(full, day(0).Add(-2*time.Hour), 1, 0, 5), file(full, day(0).Add(-time.Hour), 1, 0, 5), file(full, day(0), 2, 0, 6)}
	if gone := DefaultKeep.expired(files, day(0)); len(gone) != 1 || gone[0] != files[1] {
		t.Errorf("after a restore, these are deleted: %+v", gone)
	}
	for _, text := range []string{"", "7", "7d,", "0d", "7d,4x", "-1d", "7d4w"} {
		if k, err := ParseKeep(text); err == nil {
			t.Errorf("%q is read as %+v", text, k)
		}
	}
	if k, err := ParseKeep("7d, 4w,12m"); err != nil || k != DefaultKeep {
		t.Errorf("%+v, %v", k, err)
	}
}
