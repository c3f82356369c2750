package state

import (
	"time"

	"suodi/control/state/statepb"
)

// checkQuotaEvery is how often a used-up quota is checked for expired leases that may still be
// returned.
const checkQuotaEvery = 5 * time.Minute

// noteQuota adds an event, once, when all visits of a quota have been made. While edges still hold
// visits or may return some, it schedules another check for when the last lease is over.
func (a *applier) noteQuota(flat []byte, counter *statepb.VisitCounter) error {
	stored := &statepb.Link{}
	if _, _, err := get(a.batch, linkKey(flat), stored); err != nil {
		return err
	}
	quota := stored.GetQuota().GetVisits()
	if stored.GetId() != counter.GetLink() || stored.GetDeletedAt() != 0 || quota <= counter.GetTold() || remaining(counter, quota) > 0 {
		return nil
	}
	at, err := a.nextQuotaCheck(counter)
	if err != nil {
		return err
	}
	if at != 0 {
		k := expiryKey(at, append([]byte{0}, flat...))
		_, known, err := a.batch.Get(k)
		if err == nil && !known {
			a.batch.Set(k, nil)
		}
		return err
	}
	counter.Told = quota
	a.events = append(a.events, event{kind: EventQuota, link: stored})
	return nil
}

// nextQuotaCheck returns when to check again whether the leases of a link are over, in Unix
// seconds; 0 if they are, and none is kept.
func (a *applier) nextQuotaCheck(counter *statepb.VisitCounter) (int64, error) {
	last, now := lastExpiry(counter), a.command.GetTime()
	recalls, err := a.recallsLeases()
	if err != nil {
		return 0, err
	}
	if !recalls {
		if last > now {
			return last/1e9 + 1, nil
		}
		return 0, nil
	}
	known, err := a.retention()
	if err != nil || len(counter.GetLeases()) == 0 {
		return 0, err
	}
	if last <= now && last+int64(keepLeases) < known.time {
		counter.Leases = nil // visits returned after this would be used up without an event
		return 0, nil
	}
	const every = int64(checkQuotaEvery / time.Second) // at the same time for all links, so that one command checks them all
	return (max(last+int64(keepLeases), now)/1e9/every + 1) * every, nil
}

// lastExpiry returns when the last lease of a link expires, in Unix nanoseconds; 0: it has none.
func lastExpiry(counter *statepb.VisitCounter) (last int64) {
	for _, l := range counter.GetLeases() {
		last = max(last, l.GetExpiresAt())
	}
	return last
}

// checkQuota checks whether the quota of a link is used up after leases may have expired. A counter
// of an earlier epoch is skipped: it may not include all visits.
func (a *applier) checkQuota(flat []byte) error {
	flat, _, _, err := linkOf(a.batch, flat) // it may have been renamed
	if err != nil {
		return err
	}
	counter, revision, found, err := a.readCounter(flat)
	if err != nil || !found || revision.Epoch != a.revision.Epoch {
		return err
	}
	return a.updateCounter(flat, counter)
}
