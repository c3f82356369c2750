package lease

import (
	"cmp"
	"slices"

	"suodi/control/protocol/feed/feedpb"
)

// unusedVisits are the unused visits of closed leases, until they are returned.
type unusedVisits struct {
	epoch uint32 // of the cluster that leased them
	rests []*feedpb.LeaseRest
}

// add adds visits of the cluster's epoch. If there are too many, the oldest are dropped
// and count as spent.
func (u *unusedVisits) add(epoch uint32, rests ...*feedpb.LeaseRest) {
	u.dropLost(epoch)
	u.rests = append(u.rests, rests...)
	u.rests = u.rests[max(0, len(u.rests)-maxLinks):]
}

// take removes and returns the visits that can be returned in an epoch. Earlier leases
// come first: the control plane counts earlier leases as spent once a later one is in use.
func (u *unusedVisits) take(epoch uint32) []*feedpb.LeaseRest {
	u.dropLost(epoch)
	rests := u.rests
	u.rests = nil
	slices.SortStableFunc(rests, func(a, b *feedpb.LeaseRest) int { return cmp.Compare(a.GetLease(), b.GetLease()) })
	return rests
}

// dropLost drops visits of an earlier epoch: a restored cluster reuses the numbers of its
// leases, and would hand out other visits twice.
func (u *unusedVisits) dropLost(epoch uint32) {
	if epoch != u.epoch {
		u.epoch = epoch
		u.rests = nil
	}
}
