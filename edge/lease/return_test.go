package lease_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/lease"
	"suodi/edge/lease/leasetest"
)

// busyLender fails to take leases back for a while, as when its leader is slow.
type busyLender struct {
	leasetest.Lender
	failures int
	gone     bool // it disconnects at the first failure
}

func (l *busyLender) Available() bool { return !l.gone }

func (l *busyLender) Return(ctx context.Context, edge string, rests []*feedpb.LeaseRest) error {
	if l.failures--; l.failures >= 0 {
		l.gone = l.gone || l.failures > 1000
		return errors.New("context deadline exceeded")
	}
	return l.Lender.Return(ctx, edge, rests)
}

// The visits of an edge that closes do not count as spent because the control plane was slow at first.
func TestReturnIsRepeated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		leases := lease.NewProbe(t.TempDir(), &busyLender{failures: 3})
		check(t, leases.Request(t.Context(), "a"))
		check(t, leases.Pause())

		leases = lease.NewProbe(t.TempDir(), &busyLender{failures: 1 << 20})
		check(t, leases.Request(t.Context(), "a"))
		if err := leases.Pause(); err == nil {
			t.Error("visits that were not returned are not reported")
		}
	})
}
