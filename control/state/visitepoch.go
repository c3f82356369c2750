package state

import (
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
)

// A cluster that is restored from a backup, or recovered from a minority, begins a new epoch with
// old counters: visits leased since then are missing in them. Edges remember the highest visit
// leased of each link, as far as they know, and report it when the epoch changes. So that no visit
// is served twice, no visits of older links are leased until edges have had time to report; visits
// leased or returned in an earlier epoch count as spent.

// ReportTime is how long edges have to report, from the first request or report in an epoch on.
// After that, even edges that are cut off have no valid leases of the previous epoch left. It must
// be the same on all nodes.
const ReportTime = LeaseTime

// usageIsKnown reports whether edges have had the time to report the visits of a link that were
// leased in earlier epochs.
func (a *applier) usageIsKnown(id uint64) (bool, error) {
	if a.createdInEpoch(id) {
		return true, nil
	}
	epoch := &statepb.VisitEpoch{}
	if _, _, err := get(a.batch, counterKey(nil), epoch); err != nil {
		return false, err
	}
	now := a.command.GetTime()
	recalls, err := a.recallsLeases()
	if err != nil {
		return false, err
	}
	if epoch.GetEpoch() != a.revision.Epoch || recalls && epoch.GetBeganAt() > now { // or it began by a clock that was ahead
		epoch.Epoch, epoch.BeganAt = a.revision.Epoch, now
		if err := a.set(counterKey(nil), epoch); err != nil {
			return false, err
		}
	}
	return time.Duration(now-epoch.GetBeganAt()) >= ReportTime, nil
}

// createdInEpoch reports whether the link with an id was created in the current epoch.
func (a *applier) createdInEpoch(id uint64) bool {
	const epochAt = idIndexBits + idSequenceBits
	return id>>epochAt == uint64(a.revision.Epoch)<<epochAt>>epochAt
}

// learnUsage applies an edge's report about an earlier epoch.
func (a *applier) learnUsage(rest *feedpb.LeaseRest) error {
	flat, stored, total, err := countedOf(a.batch, rest.GetKey())
	if err != nil || stored == nil || a.createdInEpoch(stored.GetId()) || createdAt(stored) != rest.GetCreatedAt() {
		return err
	}
	if _, err := a.usageIsKnown(stored.GetId()); err != nil { // starts ReportTime
		return err
	}
	counter, err := a.counter(flat, stored.GetId())
	if err != nil {
		return err
	}
	next := min(rest.GetNext(), total)
	if next <= counter.GetNext() {
		return nil
	}
	counter.Next = next
	return a.setCounter(flat, counter)
}
