package clicks_test

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"suodi/edge/clicks"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sharedMemoryOf returns the folder that stands for the shared memory of the machine that has a temporary directory.
func sharedMemoryOf(t *testing.T, dir string) string {
	t.Helper()
	check(t, os.MkdirAll(dir+"-memory", 0o700))
	return dir + "-memory"
}

// cutPower ends a process together with its machine's memory.
func cutPower(t *testing.T, r *clicks.Recorder, dir string) {
	t.Helper()
	check(t, errors.Join(r.Abandon(), os.RemoveAll(sharedMemoryOf(t, dir))))
}

func namesIn(t *testing.T, path ...string) []string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(path...))
	check(t, err)
	return names
}

// hangingDisk has a Step that waits from freeze until thaw.
type hangingDisk struct {
	isFrozen atomic.Bool
	thawed   chan struct{}
}

func (d *hangingDisk) freeze() {
	d.thawed = make(chan struct{})
	d.isFrozen.Store(true)
}

func (d *hangingDisk) thaw() {
	d.isFrozen.Store(false)
	close(d.thawed)
}

func (d *hangingDisk) step(string) error {
	if d.isFrozen.Load() {
		<-d.thawed
	}
	return nil
}

// recordFor records 200 clicks a second, and returns their number.
func recordFor(r *clicks.Recorder, duration time.Duration) (recorded uint64) {
	for begin := time.Now(); time.Since(begin) < duration; time.Sleep(100 * time.Millisecond) {
		for range 20 {
			r.Record(person("a"))
			recorded++
		}
	}
	return recorded
}

// More clicks arrive than all segments hold, so they have to be sent while the disk hangs.
func TestHungDiskLosesNoClicks(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s, disk := newState(), &hangingDisk{}
		r, stop := open(t, clicks.Config{Dir: dir, Upstream: s, Step: disk.step})
		recorded := recordFor(r, 2500*time.Millisecond)
		disk.freeze()
		recorded += recordFor(r, 70*time.Second)
		if stats := r.Stats(); !stats.DiskHangs || stats.Sent < recorded/2 {
			t.Errorf("while the disk hangs: %+v, of %d clicks", stats, recorded)
		}
		disk.thaw()
		recorded += recordFor(r, 3*time.Second)
		stop()
		check(t, r.Close())
		stats := r.Stats()
		if got := s.total(ofDomain).People; got != recorded || stats.DiskHangs || stats.DiskFull {
			t.Errorf("%d of %d clicks are counted; %+v", got, recorded, stats)
		}
		left := append(namesIn(t, dir, "*", "*.clicks"), namesIn(t, sharedMemoryOf(t, dir), "*")...)
		if len(left) > 0 {
			t.Errorf("%q are left, with addresses", left)
		}
	})
}

func TestKilledWhileTheDiskHangs(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s, disk := newState(), &hangingDisk{}
		r, stop := open(t, clicks.Config{Dir: dir, Upstream: s, Step: disk.step, SegmentSize: 256 << 10})
		recorded := recordFor(r, 2500*time.Millisecond)
		disk.freeze()
		s.answer(func() (bool, bool) { return true, true })
		recorded += recordFor(r, 20*time.Second)
		stop()
		check(t, r.Abandon())
		disk.thaw()
		expectCountedByNext(t, dir, s, recorded)
	})
}

// The disk keeps the copy of a full segment whose clicks were sent from memory, and cannot remove it.
func TestClicksSentWhileTheDiskHangsCountOnceAfterAKill(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		const moreThanASegment = 600
		s, disk := newState(), &hangingDisk{}
		r := recorder(t, clicks.Config{Dir: dir, Upstream: s, Step: disk.step})
		r.Turn(t.Context())
		for range moreThanASegment {
			r.Record(person("a"))
		}
		r.Look()
		disk.freeze()
		r.EndWindow(t.Context())
		r.Record(person("a"))
		check(t, r.Abandon())

		r = recorder(t, clicks.Config{Dir: dir, Upstream: s})
		r.Turn(t.Context())
		check(t, r.Close())
		disk.thaw()
		if got := s.total(ofDomain).People; got != moreThanASegment+1 {
			t.Errorf("%d of %d clicks are counted", got, moreThanASegment+1)
		}
	})
}

func TestWithoutSharedMemoryAKillLosesOnlyTheNewestClicks(t *testing.T) {
	t.Parallel()
	s := newState()
	config := clicks.Config{Dir: t.TempDir(), SharedMemory: "/does/not/exist", Site: site{}, Upstream: s}
	r, err := clicks.Open(config)
	check(t, err)
	r.Record(person("copied"))
	r.Pause()
	r.Record(person("newest"))
	check(t, r.Abandon())
	r, err = clicks.Open(config)
	check(t, err)
	r.Turn(t.Context())
	check(t, r.Close())
	if got := s.clicks(t); len(got) != 1 || got["go.example\x00copied"] != 1 {
		t.Errorf("%v are counted, want the one that was copied", got)
	}
}

func TestOrphansLeaveSharedMemory(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		isRunning, hasSpool bool
		age                 time.Duration
		stays               bool
	}{
		"its process runs":        {isRunning: true, age: 2 * clicks.Keep, stays: true},
		"its edge may come back":  {hasSpool: true, age: time.Hour, stays: true},
		"its edge has not":        {hasSpool: true, age: 2 * clicks.Keep},
		"its spool may be hidden": {age: time.Minute, stays: true},
		"its spool is gone":       {age: time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			memory := sharedMemoryOf(t, dir)
			r := recorder(t, clicks.Config{Dir: dir, Upstream: newState()})
			if test.isRunning {
				defer func() { check(t, r.Abandon()) }()
			} else {
				check(t, r.Abandon())
			}
			if !test.hasSpool {
				check(t, os.RemoveAll(dir))
			}
			changed := time.Now().Add(-test.age)
			check(t, os.Chtimes(namesIn(t, memory, "*")[0], changed, changed))
			check(t, clicks.RemoveOrphans(memory))
			if left := namesIn(t, memory, "*"); (len(left) > 0) != test.stays {
				t.Errorf("%q are left", left)
			}
		})
	}
}

// A journal has no uncounted window while its first one is being written.
func TestJournalIsNotRemovedUnderItsWindow(t *testing.T) {
	t.Parallel()
	s := newState()
	s.answer(func() (bool, bool) { return true, true })
	var r *clicks.Recorder
	var removing sync.WaitGroup
	r = recorder(t, clicks.Config{Dir: t.TempDir(), Upstream: s, Step: func(step string) error {
		if step == "append window" {
			removing.Go(r.RemoveOld)
			time.Sleep(20 * time.Millisecond) // a slow disk
		}
		return nil
	}})
	r.Record(person("a"))
	r.EndWindow(t.Context())
	removing.Wait()
	if stats := r.Stats(); stats.Lost != 0 || stats.Unsent != 1 {
		t.Errorf("%+v, want one unsent click", stats)
	}
	check(t, r.Close())
}

// expectCountedByNext starts the next process with a working control plane.
func expectCountedByNext(t *testing.T, dir string, s *state, recorded uint64) {
	t.Helper()
	s.answer(func() (bool, bool) { return false, false })
	r := recorder(t, clicks.Config{Dir: dir, Upstream: s})
	r.Turn(t.Context())
	check(t, r.Close())
	if got := s.total(ofDomain).People; got != recorded {
		t.Errorf("%d of %d clicks are counted", got, recorded)
	}
	if left := namesIn(t, sharedMemoryOf(t, dir), "*"); len(left) > 0 {
		t.Errorf("%q are left in shared memory", left)
	}
}

func TestStoppedWhileTheDiskHangs(t *testing.T) {
	t.Parallel()
	for name, isDown := range map[string]bool{"with a control plane": false, "without one": true} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				s, disk := newState(), &hangingDisk{}
				r, stop := open(t, clicks.Config{Dir: dir, Upstream: s, Step: disk.step, SegmentSize: 256 << 10})
				recorded := recordFor(r, 2500*time.Millisecond)
				disk.freeze()
				s.answer(func() (bool, bool) { return isDown, isDown })
				recorded += recordFor(r, 5*time.Second)
				stop()
				check(t, r.Close())
				disk.thaw()
				if got := s.total(ofDomain).People; !isDown && got != recorded {
					t.Errorf("%d of %d clicks are sent at the end", got, recorded)
				}
				expectCountedByNext(t, dir, s, recorded)
			})
		})
	}
}

// Without a control plane windows last a minute, and the disk may begin to hang at the end of one.
func TestKilledAfterAShortHangInALongWindow(t *testing.T) {
	t.Parallel()
	for name, visited := range map[string]time.Duration{"with visits": 5 * time.Second, "without": 0} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				s, disk := newState(), &hangingDisk{}
				s.answer(func() (bool, bool) { return true, true })
				time.Sleep(30 * time.Second) // so that segments do not end together with windows
				r, stop := open(t, clicks.Config{Dir: dir, Upstream: s, Step: disk.step, SegmentSize: 256 << 10})
				recorded := recordFor(r, 5*time.Second)
				time.Sleep(70 * time.Second)
				recorded += recordFor(r, 2*time.Second)
				time.Sleep(3 * time.Second)
				disk.freeze()
				recorded += recordFor(r, visited)
				time.Sleep(30 * time.Second)
				stop()
				check(t, r.Abandon())
				disk.thaw()
				expectCountedByNext(t, dir, s, recorded)
			})
		})
	}
}
