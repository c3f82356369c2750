package lease_test

import (
	"slices"
	"testing"

	"suodi/edge/lease"
)

// Visits leased before a cluster was restored are not returned to it: it reuses
// the numbers of their leases.
func TestUnusedVisitsOfLostEpoch(t *testing.T) {
	t.Parallel()
	var unused lease.UnusedVisits
	unused.Add(1, 7)
	unused.Add(1, 8)
	if got := unused.Take(1); !slices.Equal(got, []uint64{7, 8}) {
		t.Errorf("in the same epoch %d are returned", got)
	}
	unused.Add(1, 9)
	unused.Add(1, 8) // kept, as it could not be returned before
	if got := unused.Take(1); !slices.Equal(got, []uint64{8, 9}) {
		t.Errorf("they are returned in the order %d", got)
	}
	unused.Add(1, 9)
	if got := unused.Take(2); got != nil {
		t.Errorf("in the next epoch %d are returned", got)
	}
	unused.Add(1, 9)
	unused.Add(2, 3)
	if got := unused.Take(2); !slices.Equal(got, []uint64{3}) {
		t.Errorf("in the next epoch %d are returned", got)
	}
}
