package clicks_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	shared "suodi/control/protocol/clicks"
	"suodi/edge/clicks"
)

// recorder returns a recorder without background work.
func recorder(t *testing.T, config clicks.Config) *clicks.Recorder {
	t.Helper()
	config.Site, config.SharedMemory = site{}, sharedMemoryOf(t, config.Dir)
	if config.SegmentSize == 0 {
		config.SegmentSize = 64 << 10
	}
	r, err := clicks.Open(config)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// TestFullDisk checks that a full disk loses no clicks while the control plane accepts them, and
// that those that do not fit memory are counted as dropped.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	s, full := newState(), true
	r := recorder(t, clicks.Config{Dir: t.TempDir(), Upstream: s, Step: func(string) error {
		if full {
			return syscall.ENOSPC
		}
		return nil
	}})
	record := func(n int) {
		for range n {
			r.Record(person("a"))
		}
		r.Turn(t.Context())
	}
	for range 20 {
		record(100)
	}
	if stats := r.Stats(); !stats.DiskFull || stats.Dropped > 0 || s.total(ofDomain).People != 2000 {
		t.Errorf("with a full disk: %+v, %+v of 2000 are counted", stats, s.total(ofDomain))
	}
	record(10_000) // at once: more than two segments
	dropped := r.Stats().Dropped
	if got := s.total(ofDomain).People; dropped == 0 || got+dropped != 12_000 {
		t.Errorf("%d are counted and %d dropped, want 12000 in total", got, dropped)
	}
	full = false
	if r.ReturnToDisk(); r.Stats().DiskFull {
		t.Error("the disk that has space again is not used at once")
	}
	for range 20 {
		record(100)
	}
	if stats := r.Stats(); stats.DiskFull || s.total(ofDomain).People+dropped != 14_000 {
		t.Errorf("with space again: %+v, %+v are counted", stats, s.total(ofDomain))
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// TestKept checks that sums are kept for two days after they were counted, data that identifies
// visitors until the end of the window, and uncounted sums as long as there is space.
func TestKept(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	names := func(pattern string) []string {
		names, err := filepath.Glob(filepath.Join(dir, "*", pattern))
		if err != nil {
			t.Fatal(err)
		}
		return names
	}
	files := func(pattern string) int { return len(names(pattern)) }
	synctest.Test(t, func(t *testing.T) {
		s := newState()
		r := recorder(t, clicks.Config{Dir: dir, Upstream: s})
		r.Record(person("a"))
		r.Turn(t.Context())
		for _, name := range names("*") {
			if data, err := os.ReadFile(name); err != nil || bytes.Contains(data, []byte("iPhone")) {
				t.Errorf("%s still contains a user agent: %v", name, err)
			}
		}
		time.Sleep(clicks.Keep - time.Minute)
		r.Turn(t.Context())
		if files("*.sums") != 1 {
			t.Errorf("%d journals before two days have passed, want 1", files("*.sums"))
		}
		time.Sleep(2 * time.Minute)
		s.fail = func() (bool, bool) { return true, true }
		r.Record(person("a"))
		r.Turn(t.Context())
		time.Sleep(10 * clicks.Keep)
		r.Turn(t.Context())
		if files("*.sums") != 2 || r.Stats().Unsent != 1 {
			t.Errorf("%d journals, %+v: uncounted ones must be kept", files("*.sums"), r.Stats())
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
		if files("*.clicks") != 0 {
			t.Errorf("%d segments are left, with addresses", files("*.clicks"))
		}
	})
}

// TestOldSums checks that old sums are removed while others are written continuously.
func TestOldSums(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		r := recorder(t, clicks.Config{Dir: dir, Upstream: newState()})
		begin := time.Now()
		for time.Since(begin) < clicks.Keep+2*time.Hour {
			r.Record(person("a"))
			r.Turn(t.Context())
			time.Sleep(20 * time.Minute)
		}
		names, err := filepath.Glob(filepath.Join(dir, "*", "*.sums"))
		if err != nil || len(names) == 0 {
			t.Fatal(names, err)
		}
		if filepath.Base(names[0]) == "00000000000000000000.sums" {
			t.Errorf("the first of %d journals still exists after %v", len(names), time.Since(begin))
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
}

// TestFullDiskAddresses checks that addresses are removed from a full disk.
func TestFullDiskAddresses(t *testing.T) {
	t.Parallel()
	dir, full, s := t.TempDir(), false, newState()
	r := recorder(t, clicks.Config{Dir: dir, Upstream: s, Step: func(string) error {
		if full {
			return syscall.ENOSPC
		}
		return nil
	}})
	r.Record(person("a"))
	full = true
	r.Turn(t.Context())
	names, err := filepath.Glob(filepath.Join(dir, "*", "*.clicks"))
	if err != nil || len(names) > 0 {
		t.Errorf("%q are left: %v", names, err)
	}
	if got := s.total(ofDomain).People; got != 1 {
		t.Errorf("%d clicks are counted, want 1", got)
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// TestDamage checks that only the damaged part of a journal is lost.
func TestDamage(t *testing.T) {
	t.Parallel()
	dir, away := t.TempDir(), newState()
	away.fail = func() (bool, bool) { return true, true }
	r := recorder(t, clicks.Config{Dir: dir, Upstream: away})
	for range 3 {
		r.Record(person("a"))
		r.Turn(t.Context())
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	names, err := filepath.Glob(filepath.Join(dir, "*", "*.sums"))
	if err != nil || len(names) != 1 {
		t.Fatal(names, err)
	}
	data, err := os.ReadFile(names[0])
	if err != nil {
		t.Fatal(err)
	}
	data[len(data)-1] ^= 1
	if err := os.WriteFile(names[0], data, 0o600); err != nil {
		t.Fatal(err)
	}
	s := newState()
	r = recorder(t, clicks.Config{Dir: dir, Upstream: s})
	r.Turn(t.Context())
	if got := s.total(ofDomain).People; got != 2 {
		t.Errorf("%d clicks are counted, want 2", got)
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// TestConcurrentVisits records clicks concurrently while segments are replaced.
func TestConcurrentVisits(t *testing.T) {
	t.Parallel()
	const visitors, each = 8, 3000
	s := newState()
	r, stop := open(t, clicks.Config{Dir: t.TempDir(), Upstream: s, SegmentSize: 1 << 20})
	var visits sync.WaitGroup
	for i := range visitors {
		visits.Go(func() {
			click := person(fmt.Sprint(i))
			for range each {
				r.Record(click)
			}
		})
	}
	visits.Wait()
	stop()
	r.Turn(t.Context()) // Close has only a short time for sending
	if err := r.Close(); err != nil {
		t.Error(err)
	}
	if got, dropped := s.total(ofDomain).People, r.Stats().Dropped; got+dropped != visitors*each {
		t.Errorf("%d are counted and %d dropped, want %d in total", got, dropped, visitors*each)
	}
}

// TestPauses checks that the collector yields to visits while it aggregates many clicks and writes
// their sums: in a synctest bubble, time advances only while it sleeps.
func TestPauses(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		r := recorder(t, clicks.Config{Dir: dir, Upstream: newState(), SegmentSize: 1 << 20})
		for i := range 10 * clicks.SomeClicks {
			r.Record(person(fmt.Sprint(i)))
		}
		begin := time.Now()
		r.Turn(t.Context())
		if got, want := time.Since(begin), 14*50*time.Microsecond; got < want {
			t.Errorf("the collector slept for %v, want at least %v", got, want)
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
}

// TestInvented checks that visitors cannot make sums grow or break them with invented values: rare
// values are counted as other, and texts remain intact.
func TestInvented(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(3, 4))
	noise := func(most int) []byte {
		b := make([]byte, random.IntN(most))
		for i := range b {
			b[i] = byte(random.Uint32())
		}
		return b
	}
	a := clicks.NewAdder(site{})
	const n = 10_000
	now := person("a").Time // the same for all: each day has its own sums
	for i := range n {
		c := person("a")
		c.Time = now
		c.Referrer = fmt.Appendf(nil, "https://%d.example/", i)
		c.Query, c.Language, c.UserAgent = append([]byte("utm_campaign="), noise(100)...), noise(20), noise(50)
		if i%2 == 0 {
			c.Referrer, c.Key = append([]byte("x://"), noise(200)...), append([]byte("go.example\x00"), noise(100)...)
		}
		a.Add(c)
	}
	campaigns := 0
	for all := a.Encode(); len(all) > 0; {
		length, size := binary.Uvarint(all)
		sum, err := shared.Decode(all[size : size+int(length)])
		if err != nil {
			t.Fatal(err)
		}
		all = all[size+int(length):]
		if sum.Kind == shared.OfCampaign {
			campaigns++
		}
		if sum.Subject != ofDomain {
			continue
		}
		referrers := sum.List(shared.Referrer)
		total := referrers.Other
		for _, value := range referrers.Values {
			total.Add(value.Count)
		}
		if len(referrers.Values) > shared.MaxValues || sum.Total().People != n || total.People < n/2 || total.People > n {
			t.Errorf("%d referrers with %+v clicks of %+v", len(referrers.Values), total, sum.Total())
		}
	}
	if campaigns != 500 {
		t.Errorf("%d campaigns have their own sums, want 500", campaigns)
	}
}

// TestPowerFailure checks that pages which never reached the disk lose their clicks and no others.
func TestPowerFailure(t *testing.T) {
	t.Parallel()
	const n, page = 300, 4096
	dir := t.TempDir()
	r := recorder(t, clicks.Config{Dir: dir, Upstream: newState()})
	for range n {
		r.Record(person("a"))
	}
	r.Pause()
	cutPower(t, r, dir)
	names, err := filepath.Glob(filepath.Join(dir, "*", "*.clicks"))
	if err != nil || len(names) == 0 {
		t.Fatal(names, err)
	}
	data, err := os.ReadFile(names[0])
	if err != nil {
		t.Fatal(err)
	}
	clear(data[2*page : 3*page]) // never written
	data[5*page+100] ^= 4        // written with a wrong bit
	if err := os.WriteFile(names[0], data, 0o600); err != nil {
		t.Fatal(err)
	}
	s := newState()
	r = recorder(t, clicks.Config{Dir: dir, Upstream: s})
	r.Turn(t.Context())
	lost := n - int(s.total(ofDomain).People)
	if most := page/clicks.MinRecord + 3; lost < 2 || lost > most {
		t.Errorf("%d clicks of %d are lost, want 2 to %d", lost, n, most)
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// TestSyncedWhileBusy checks that a collector that is busy for long syncs the clicks that arrive in
// the meantime.
func TestSyncedWhileBusy(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		r := recorder(t, clicks.Config{Dir: dir, Upstream: newState()})
		r.Look()
		r.Record(person("a"))
		if r.Pause() == 0 {
			t.Error("every pause syncs")
		}
		time.Sleep(200 * time.Millisecond)
		if left := r.Pause(); left > 0 {
			t.Errorf("a power failure would lose %d bytes of clicks", left)
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
}

// TestHeadIsSyncedAgain checks that the number of a segment's first click, which is written when
// the segment is read, is synced even if later clicks already were: without it, they would seem to
// be counted after a power failure.
func TestHeadIsSyncedAgain(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		const size = 64 << 10
		r := recorder(t, clicks.Config{Dir: dir, Upstream: newState(), SegmentSize: size})
		r.Turn(t.Context())
		for r.Pause() < size+8<<10 { // more than a page of the next segment
			r.Record(person("a"))
		}
		r.Look()
		if r.Pause() == 0 {
			t.Error("the head is not synced")
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
}

// TestRestoredTooLate checks that a control plane restored after its clicks were removed continues
// with new ones.
func TestRestoredTooLate(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s := newState()
		r := recorder(t, clicks.Config{Dir: dir, Upstream: s})
		r.Record(person("a"))
		r.Turn(t.Context())
		time.Sleep(clicks.Keep + time.Minute)
		r.Turn(t.Context())
		s.restore(newState())
		for range 2 {
			r.Record(person("a"))
			r.Turn(t.Context())
		}
		if got := s.total(ofDomain).People; got != 2 || s.gaps != 1 {
			t.Errorf("%d clicks are counted after %d gaps, want 2 after 1", got, s.gaps)
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
}

// fullDisk returns a Step that fails while full is set.
func fullDisk(full *bool) func(string) error {
	return func(string) error {
		if *full {
			return syscall.ENOSPC
		}
		return nil
	}
}

// TestFullDiskUncounted checks that windows without counted clicks cause no trouble on a full disk,
// neither before the first journal nor after one.
func TestFullDiskUncounted(t *testing.T) {
	t.Parallel()
	for _, before := range []int{0, 1} {
		t.Run(fmt.Sprint("windows before: ", before), func(t *testing.T) {
			t.Parallel()
			s, full := newState(), false
			r := recorder(t, clicks.Config{Dir: t.TempDir(), Upstream: s, Step: fullDisk(&full)})
			for range before {
				r.Record(person("a"))
				r.Turn(t.Context())
			}
			full = true
			left := person("a")
			left.Address[15] = 99
			r.Record(left)
			r.Turn(t.Context())
			r.Record(person("a"))
			r.Turn(t.Context())
			if got, stats := s.total(ofDomain).People, r.Stats(); got != uint64(before+1) || stats.Unsent+stats.Lost > 0 {
				t.Errorf("%d clicks are counted, want %d; %+v, want none left or lost", got, before+1, stats)
			}
			if err := r.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestTruncatedJournal checks that truncating a journal of a running process loses only its
// contents.
func TestTruncatedJournal(t *testing.T) {
	t.Parallel()
	dir, s, away := t.TempDir(), newState(), true
	s.fail = func() (bool, bool) { return away, away }
	r := recorder(t, clicks.Config{Dir: dir, Upstream: s})
	for range 3 {
		r.Record(person("a"))
		r.Turn(t.Context())
	}
	names, err := filepath.Glob(filepath.Join(dir, "*", "*.sums"))
	if err != nil || len(names) != 1 {
		t.Fatal(names, err)
	}
	if err := os.Truncate(names[0], 40); err != nil {
		t.Fatal(err)
	}
	away = false
	r.Turn(t.Context())
	// The first window, which is being sent, and the last one are also in memory.
	if got, stats := s.total(ofDomain).People, r.Stats(); got != 2 || stats.Lost != 1 || stats.Unsent > 0 {
		t.Errorf("%d clicks are counted, want 2; %+v, want 1 lost and none left", got, stats)
	}
	if err := r.Close(); err != nil {
		t.Error(err)
	}
}

// TestKilledLater checks that a killed process's last clicks are counted after its earlier, counted
// ones were removed, and that a full disk keeps none of their addresses.
func TestKilledLater(t *testing.T) {
	t.Parallel()
	for name, full := range map[string]bool{"with space": false, "the disk is full": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				s := newState()
				r := recorder(t, clicks.Config{Dir: dir, Upstream: s})
				r.Record(person("a"))
				r.Turn(t.Context())
				time.Sleep(clicks.Keep + time.Minute)
				r.Turn(t.Context())
				r.Record(person("a"))
				if err := r.Abandon(); err != nil {
					t.Fatal(err)
				}
				r = recorder(t, clicks.Config{Dir: dir, Upstream: s, Step: fullDisk(&full)})
				r.Turn(t.Context())
				if got, stats := s.total(ofDomain).People, r.Stats(); got != 2 || stats.Unsent > 0 {
					t.Errorf("%d clicks are counted, want 2; %+v, want none left", got, stats)
				}
				names, err := filepath.Glob(filepath.Join(dir, "*", "*.clicks"))
				if err != nil || full && len(names) > 0 {
					t.Errorf("%q are left: %v", names, err)
				}
				if err := r.Close(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}
