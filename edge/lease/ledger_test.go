package lease_test

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/lib/damagetest"
	"suodi/edge/lease"
	"suodi/edge/lease/leasetest"
)

// Entries survive a restart, even if the edge was killed in the middle of a
// line, and the file does not grow without bound.
func TestLedger(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l, err := lease.OpenLedger(dir)
	check(t, err)
	check(t, l.Reported(1))
	for n := range uint64(5000) {
		check(t, l.Record(fmt.Sprint("link-", n%3), 7, n))
		check(t, l.Compact())
	}
	check(t, l.Record("link-0", 7, 1)) // known already
	check(t, l.Record("link-1", 8, 2)) // a recreated link
	want := map[string]uint64{"link-0": 4998, "link-1": 2, "link-2": 4997}
	name := filepath.Join(dir, "visits.jsonl")
	data, err := os.ReadFile(name)
	check(t, err)
	if len(data) > 100_000 {
		t.Errorf("the file has %d bytes for three links", len(data))
	}
	check(t, os.WriteFile(name, append(data, `{"key":"bGlu`...), 0o600))
	for range 2 {
		l, err = lease.OpenLedger(dir)
		check(t, err)
		if got := l.Unreported(2); !maps.Equal(got, want) || l.Unreported(1) != nil {
			t.Errorf("epoch 2 gets %v, want %v; epoch 1 gets %v", got, want, l.Unreported(1))
		}
	}
	check(t, l.Reported(2))
	if l.Unreported(2) != nil || len(l.Unreported(3)) != 3 {
		t.Errorf("afterwards epoch 2 gets %v, epoch 3 %v", l.Unreported(2), l.Unreported(3))
	}
}

// While the ledger is compacted, which may take long, leases are recorded and delivered.
func TestLeaseDoesNotWaitForLedger(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	leases := lease.NewProbeWithWait(dir, &leasetest.Lender{}, time.Hour)
	ledger := leases.Ledger()
	for n := range uint64(4500) {
		check(t, ledger.Record(fmt.Sprintf("a-link-with-a-long-slug-%04d", n%1500), 7, n))
	}
	begun, resume := ledger.SlowDisk()
	compacted := make(chan error)
	go func() { compacted <- ledger.Compact() }()
	<-begun
	check(t, leases.Request(t.Context(), "a"))
	if !leases.Visit("a", time.Now()) {
		t.Error("no visit is served")
	}
	recorded := func() {
		t.Helper()
		data, err := os.ReadFile(filepath.Join(dir, "visits.jsonl"))
		check(t, err)
		if !bytes.Contains(data, []byte(`{"key":"YQ==","next":10,`)) {
			t.Error("the served visits are not recorded")
		}
	}
	recorded()
	resume()
	check(t, <-compacted)
	recorded()
}

// Entries that are recorded while the ledger is compacted are kept.
func TestLedgerIsCompactedMeanwhile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l, err := lease.OpenLedger(dir)
	check(t, err)
	const links, visits = 1200, 10
	var recording sync.WaitGroup
	recording.Go(func() {
		for n := range uint64(links * visits) {
			if err := l.Record(fmt.Sprint("link-", n/visits), 7, n%visits+1); err != nil {
				t.Error(err)
			}
		}
	})
	recorded := make(chan struct{})
	go func() { recording.Wait(); close(recorded) }()
	for done := false; !done; {
		select {
		case <-recorded:
			done = true
		default:
		}
		check(t, l.Compact())
	}
	again, err := lease.OpenLedger(dir)
	check(t, err)
	for link, n := range again.Unreported(1) {
		if n != visits {
			t.Errorf("%s has %d visits after a restart, want %d", link, n, visits)
		}
	}
	if n := len(again.Unreported(1)); n != links {
		t.Errorf("%d links, want %d", n, links)
	}
}

// Writing to a pipe that nobody reads hangs like a disk.
func TestLeaseDoesNotWaitForAHungDisk(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	name := filepath.Join(dir, "visits.jsonl")
	check(t, syscall.Mkfifo(name, 0o600))
	leases := lease.NewProbeWithWait(dir, &leasetest.Lender{}, time.Millisecond)
	for _, key := range []string{"a", "b"} {
		check(t, leases.Request(t.Context(), key))
		if !leases.Visit(key, time.Now()) {
			t.Errorf("no visit of %s is served", key)
		}
	}
	if data, err := os.ReadFile(name); err != nil || !bytes.Contains(data, []byte(`"key":"YQ=="`)) {
		t.Errorf("the disk gets %q, %v", data, err)
	}
}

func TestDamagedLedgerReportsNothingWrong(t *testing.T) {
	t.Parallel()
	for seed := range uint64(60) {
		dir := t.TempDir()
		l, err := lease.OpenLedger(dir)
		check(t, err)
		for n := range uint64(5) {
			check(t, l.Record(fmt.Sprint(1_000_000+n), 7, 1_000_000+n))
		}
		random := rand.New(rand.NewPCG(seed, 0))
		damage, err := damagetest.Apply(filepath.Join(dir, "visits.jsonl"), damagetest.Kinds()[seed%3], random)
		check(t, err)
		l, err = lease.OpenLedger(dir)
		check(t, err)
		for key, next := range l.Unreported(1) {
			if key != fmt.Sprint(next) {
				t.Errorf("%s: %q has %d visits", damage, key, next)
			}
		}
	}
}

// restorable is a control plane whose epoch can change.
type restorable struct {
	leasetest.Lender
	epoch atomic.Uint32
}

func (r *restorable) Epoch() uint32 { return r.epoch.Load() }

func TestReportDoesNotWaitForCompaction(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		lender := &restorable{}
		leases := lease.NewProbe(dir, lender)
		for n := range uint64(1100) {
			check(t, leases.Ledger().Record("a", 7, n+1))
		}
		begun, resume := leases.Ledger().SlowDisk()
		stop := leases.Start()
		<-begun
		lender.epoch.Store(2)
		time.Sleep(20 * time.Second)
		if got := lender.Returned(); len(got) != 1 || got[0].GetNext() != 1100 {
			t.Errorf("the restored control plane gets %v, want 1100 visits of one link", got)
		}
		resume()
		stop()
	})
}
