package lease_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/lease"
	"suodi/edge/lease/leasetest"
)

// patience is how long visits wait where no test depends on it.
const patience = 2 * time.Minute

// goneLender is a control plane that is not connected.
type goneLender struct{ leasetest.Lender }

func (*goneLender) Available() bool { return false }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Concurrent visits take each number of a lease once, none after the lease, and none of the
// lease of a recreated link or of a returned one.
func TestLeaseIsNeverExceeded(t *testing.T) {
	t.Parallel()
	leases := lease.NewProbe(t.TempDir(), &goneLender{})
	key, expires := []byte("go.example\x00a"), time.Now().Add(time.Hour).UnixNano()
	give := func(id, from, to uint64, expires int64) {
		leases.GiveLease(key, &feedpb.Lease{Id: id, From: from, To: to, CreatedAt: 7, ExpiresAt: expires})
	}
	take := func(times int, quota uint64, created int64) int64 {
		var taken atomic.Int64
		var visiting sync.WaitGroup
		for range 8 {
			visiting.Go(func() {
				for range times {
					if leases.TakeVisit(key, quota, created) {
						taken.Add(1)
					}
				}
			})
		}
		visiting.Wait()
		return taken.Load()
	}
	if n := take(10, 1000, 7); n != 0 {
		t.Errorf("without a lease %d visits are served", n)
	}
	give(1, 0, 100, expires)
	give(2, 100, 150, expires) // ahead
	if n := take(100, 1000, 7); n != 150 {
		t.Errorf("of two leases of 150 visits %d are served", n)
	}
	give(3, 150, 250, expires)
	if n := take(100, 200, 7); n != 50 {
		t.Errorf("of a quota that became 200 at visit 150, %d more are served", n)
	}
	give(4, 250, 300, expires)
	if n := take(10, 1000, 8); n != 0 {
		t.Errorf("of another link's lease %d visits are served", n)
	}
	give(5, 300, 400, time.Now().Add(time.Second).UnixNano()) // within the margin
	if n := take(10, 1000, 7); n != 0 {
		t.Errorf("of a lease that ends %d visits are served", n)
	}
	give(6, 400, 500, expires)
	_ = leases.Pause() // there is no control plane to return them to
	if n := take(10, 1000, 7); n != 0 {
		t.Errorf("of returned leases %d visits are served", n)
	}
}

// While a quota is lower than before, visits are refused, and use up none of what is left when it
// is raised again.
func TestLoweredQuota(t *testing.T) {
	t.Parallel()
	leases := lease.NewProbe(t.TempDir(), &goneLender{})
	key := []byte("go.example\x00a")
	leases.GiveLease(key, &feedpb.Lease{Id: 1, To: 1000, CreatedAt: 7, ExpiresAt: time.Now().Add(time.Hour).UnixNano()})
	for _, step := range []struct {
		quota uint64
		want  int64
	}{{300, 300}, {200, 0}, {1000, 700}} {
		var taken atomic.Int64
		var visiting sync.WaitGroup
		for range 8 {
			visiting.Go(func() {
				for range 200 {
					if leases.TakeVisit(key, step.quota, 7) {
						taken.Add(1)
					}
				}
			})
		}
		visiting.Wait()
		if n := taken.Load(); n != step.want {
			t.Errorf("with a quota of %d, %d visits are served, want %d", step.quota, n, step.want)
		}
	}
}

func TestBudgetLeaseAllocs(t *testing.T) {
	leases := lease.NewProbe(t.TempDir(), &goneLender{})
	key := []byte("go.example\x00a")
	leases.GiveLease(
		key,
		&feedpb.Lease{Id: 1, To: 1 << 40, CreatedAt: 7, ExpiresAt: time.Now().Add(time.Hour).UnixNano()},
	)
	if n := testing.AllocsPerRun(100, func() {
		if !leases.TakeVisit(key, 1<<41, 7) {
			t.Error("no visit is left")
		}
	}); n != 0 {
		t.Errorf("%v allocations per visit; want none", n)
	}
}
