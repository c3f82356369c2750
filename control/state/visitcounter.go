package state

import (
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

func counterKey(flat []byte) []byte { return key(prefixCounter, flat) }

// counted returns how many visits of a link are numbered, like link.Record.Counted; 0: none.
func counted(stored *statepb.Link) (visits uint64) {
	if quota := stored.GetQuota().GetVisits(); quota != 0 {
		return quota
	}
	for _, route := range stored.GetRoutes() {
		visits = max(visits, link.CountedVisits(route.GetVisit()))
	}
	return visits
}

// readCounter returns the stored counter of a link, with its revision. Leases granted while the
// leader's clock was ahead expire no later than one that is granted now.
func (a *applier) readCounter(flat []byte) (counter *statepb.VisitCounter, revision link.Revision, found bool, err error) {
	counter = &statepb.VisitCounter{}
	if revision, found, err = get(a.batch, counterKey(flat), counter); err != nil || len(counter.GetLeases()) == 0 {
		return counter, revision, found, err
	}
	recalls, err := a.recallsLeases()
	if err != nil || !recalls {
		return counter, revision, found, err
	}
	latest, err := a.leaseEnd()
	for _, l := range counter.GetLeases() {
		l.ExpiresAt = min(l.GetExpiresAt(), latest)
	}
	return counter, revision, found, err
}

// counter returns the counter of a link, or a new one when there is none or it belongs to an
// earlier link with the same key. Lease ids begin after the link's id, so that leases of the
// earlier link cannot be mistaken for those of this one. At cluster version 1, where links cannot
// be deleted, they begin at 1.
func (a *applier) counter(flat []byte, id uint64) (*statepb.VisitCounter, error) {
	counter, revision, found, err := a.readCounter(flat)
	if err != nil {
		return nil, err
	}
	if !found || counter.GetLink() != id {
		counter = &statepb.VisitCounter{Link: id}
		version, err := ClusterVersion(a.batch)
		if version >= 2 {
			counter.LastLease = id
		}
		return counter, err
	}
	if revision.Epoch != a.revision.Epoch { // leases and returned visits of the earlier epoch count as spent
		counter.Leases, counter.Returned = nil, nil
	}
	return counter, nil
}

func (a *applier) setCounter(flat []byte, counter *statepb.VisitCounter) error {
	if err := a.noteQuota(flat, counter); err != nil {
		return err
	}
	return a.set(counterKey(flat), counter)
}

// updateCounter is setCounter for a counter that has rarely changed: it skips the write if the
// stored one is equal. Below ConfirmedTimeVersion it always writes.
func (a *applier) updateCounter(flat []byte, counter *statepb.VisitCounter) error {
	if recalls, err := a.recallsLeases(); err != nil {
		return err
	} else if !recalls {
		return a.setCounter(flat, counter)
	}
	if err := a.noteQuota(flat, counter); err != nil {
		return err
	}
	stored := &statepb.VisitCounter{}
	revision, found, err := get(a.batch, counterKey(flat), stored)
	if err != nil || found && revision.Epoch == a.revision.Epoch && proto.Equal(stored, counter) {
		return err
	}
	return a.set(counterKey(flat), counter)
}

// moveCounter moves the counter of a link to its new key. To edges, the new key is a link without
// leases: visits that they have leased count as spent.
func (a *applier) moveCounter(flat, target []byte) error {
	if err := a.moveSlotCounters(flat, target); err != nil {
		return err
	}
	value, found, err := a.batch.Get(counterKey(flat))
	if err != nil || !found {
		return err
	}
	a.batch.Delete(counterKey(flat))
	a.batch.Set(counterKey(target), value)
	return nil
}

// NextVisit returns the number of the next visit that will be leased to an edge, from 1; 0 for a
// link whose visits are not numbered. After the last numbered visit, all further ones have the same
// number.
func NextVisit(r raftstore.Reader, key link.Key) (uint64, error) {
	stored := &statepb.Link{}
	flat := key.Bytes()
	if _, _, err := get(r, linkKey(flat), stored); err != nil {
		return 0, err
	}
	total := counted(stored)
	if total == 0 {
		return 0, nil
	}
	counter := &statepb.VisitCounter{}
	if _, _, err := get(r, counterKey(flat), counter); err != nil {
		return 0, err
	}
	if counter.GetLink() != stored.GetId() {
		return 1, nil
	}
	for _, r := range counter.GetReturned() {
		if r.GetFrom() < total {
			return r.GetFrom() + 1, nil
		}
	}
	return min(counter.GetNext(), total) + 1, nil
}

// VisitsLeft returns how many visits of a link's quota have been neither leased to an edge nor
// served; ok is false for a link without a quota.
func VisitsLeft(r raftstore.Reader, l *link.Link) (n uint64, ok bool, err error) {
	if l.Quota == nil {
		return 0, false, nil
	}
	counter := &statepb.VisitCounter{}
	_, found, err := get(r, counterKey(l.Key().Bytes()), counter)
	if err != nil {
		return 0, false, err
	}
	if id, err := ParseID(l.ID); err != nil || !found || counter.GetLink() != id {
		return l.Quota.Visits, true, nil
	}
	return remaining(counter, l.Quota.Visits), true, nil
}
