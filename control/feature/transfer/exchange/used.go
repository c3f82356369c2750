package exchange

import (
	"fmt"

	"suodi/control/protocol/link"
)

// spendClicks subtracts the clicks counted by another service from the link's limit, so
// that a used-up link does not work again.
func (r *Row) spendClicks() {
	if r.limitsClicks && r.Link.Quota != nil && r.Link.ImportedClicks > 0 {
		visits := r.Link.Quota.Visits
		r.leave(visits - min(visits, r.Link.ImportedClicks))
	}
}

// TellsVisitsLeft reports whether the row has the visits left of the quota in the
// exporting cluster. Then SpendQuota must be called with the existing link.
func (r *Row) TellsVisitsLeft() bool { return r.left != nil }

// SpendQuota subtracts the visits used in the exporting cluster from the link's quota,
// unless the existing link is the same one, whose visits are counted already.
func (r *Row) SpendQuota(old *link.Link) {
	if r.left == nil || r.Link.Quota == nil || old != nil && old.ID != "" && old.ID == r.Link.ID {
		return
	}
	r.leave(min(*r.left, r.Link.Quota.Visits))
}

// leave reduces the quota to the visits left. A link with none left is archived, which
// shows visitors the same page as a used-up quota.
func (r *Row) leave(left uint64) {
	quota := *r.Link.Quota
	switch {
	case left == quota.Visits:
	case left > 0:
		r.lose("quota", fmt.Sprintf("was %d visits, of which %d have been used; the link keeps the remaining %d", quota.Visits, quota.Visits-left, left))
		quota.Visits = left
		r.Link.Quota = &quota
	default:
		r.lose("quota", fmt.Sprintf("of %d visits has been used up; the link is archived", quota.Visits))
		if r.password != "" { // setting a password must not reopen it
			r.Link.State = link.StateActive
		}
		r.close(link.StateArchived)
	}
}
