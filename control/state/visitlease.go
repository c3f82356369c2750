package state

import (
	"slices"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
)

// Limits on leases. They must be the same on all nodes.
const (
	// LeaseTime is how long an edge may serve the visits of a lease unless it renews it.
	LeaseTime = time.Minute
	// MaxLeases is how many leases of one link there may be at a time.
	MaxLeases = 1024
	// MaxClaims is how many claims, or returned leases, one operation has at most.
	MaxClaims = 256
	// maxReturned is how many returned ranges wait to be handed out again; further ones
	// count as spent.
	maxReturned = 1024
	// keepLeases is how long an expired lease is kept, by the confirmed time, so that its edge can
	// still renew it or return unspent visits: the clock may have jumped, or the connection to the
	// edge was interrupted. maxExpiredLeases is how many expired leases of a link are kept.
	keepLeases       = 10 * time.Minute
	maxExpiredLeases = 64
	// leaseParts is how many blocks an edge's equal share of the remaining visits is divided into.
	leaseParts = 4
)

// createdAt returns when a link was created, in Unix seconds as in its record for edges.
func createdAt(stored *statepb.Link) int64 { return time.Unix(0, stored.GetCreatedAt()).Unix() }

// leaseVisits grants or renews leases. A claim that is not granted has an empty lease in the
// outcome.
func (a *applier) leaseVisits(op *statepb.LeaseVisits) (*statepb.Outcome, error) {
	if len(op.GetClaims()) > MaxClaims {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "too many claims"), nil
	}
	out := a.done()
	for _, claim := range op.GetClaims() {
		lease, err := a.claim(op, claim)
		if err != nil {
			return nil, err
		}
		out.Leases = append(out.Leases, lease)
	}
	return out, nil
}

// claim grants or renews a lease of one link.
func (a *applier) claim(op *statepb.LeaseVisits, claim *feedpb.LeaseClaim) (*feedpb.Lease, error) {
	flat, stored, total, err := countedOf(a.batch, claim.GetKey())
	if err != nil {
		return nil, err
	}
	if stored == nil || stored.GetDeletedAt() != 0 || total == 0 {
		return &feedpb.Lease{}, nil
	}
	answer := &feedpb.Lease{CreatedAt: createdAt(stored)}
	if stored.GetId() != 0 { // a filter's limit begins anew after a restore
		if known, err := a.usageIsKnown(stored.GetId()); err != nil || !known {
			return answer, err
		}
	}
	counter, err := a.counter(flat, stored.GetId())
	if err != nil {
		return nil, err
	}
	recalls, err := a.recallsLeases()
	if err != nil {
		return nil, err
	}
	lease, err := a.leaseOf(counter, op.GetEdge(), claim)
	if err != nil {
		return nil, err
	}
	switch {
	case lease != nil:
		version, err := ClusterVersion(a.batch)
		if err != nil {
			return nil, err
		}
		if version >= spentVersion {
			lease.Next = max(lease.GetNext(), min(claim.GetNext(), lease.GetTo()))
		}
	case claim.GetLease() != 0: // too late: it has expired
		return answer, nil
	case len(counter.GetLeases()) >= MaxLeases:
		return answer, nil
	default:
		from, to := allocate(counter, total, uint64(op.GetEdges()))
		if answer.UsedUp = from == to; answer.GetUsedUp() {
			answer.Ended = len(counter.GetLeases()) == 0
			answer.Resting = recalls && !answer.GetEnded() && lastExpiry(counter) <= a.command.GetTime()
			return answer, a.updateCounter(flat, counter)
		}
		if from == 0 {
			a.deletePastDays(flat)
		}
		counter.LastLease++
		lease = &statepb.VisitLease{Id: counter.GetLastLease(), Edge: op.GetEdge(), From: from, To: to}
		if recalls {
			lease.Nonce = claim.GetNonce()
		}
		counter.Leases = append(counter.Leases, lease)
		a.noteReports(claim.GetKey(), stored, to)
		if err := a.noteFull(flat, stored, counter, total); err != nil {
			return nil, err
		}
	}
	if lease.ExpiresAt, err = a.leaseEnd(); err != nil {
		return nil, err
	}
	answer.Id, answer.From, answer.To, answer.Recalls = lease.GetId(), lease.GetFrom(), lease.GetTo(), recalls
	answer.ExpiresAt = a.command.GetTime() + int64(LeaseTime) // by the clock that edges use
	return answer, a.setCounter(flat, counter)
}

// leaseEnd returns when a lease expires that is granted or renewed now. It allows for a leader's
// clock that is behind, so that the lease does not expire as soon as the clock is corrected.
func (a *applier) leaseEnd() (int64, error) {
	now, err := a.notBefore()
	return now + int64(LeaseTime), err
}

// recallsLeases reports whether expired leases are kept for a while, and leases that did not reach
// their edge are granted again.
func (a *applier) recallsLeases() (bool, error) {
	version, err := ClusterVersion(a.batch)
	return version >= ConfirmedTimeVersion, err
}

// leaseOf returns the lease that a claim refers to, nil when there is none or it has been deleted,
// and deletes expired ones.
func (a *applier) leaseOf(counter *statepb.VisitCounter, edge string, claim *feedpb.LeaseClaim) (lease *statepb.VisitLease, err error) {
	now := a.command.GetTime()
	isOver := func(l *statepb.VisitLease) bool { return l.GetExpiresAt() <= now }
	recalls, err := a.recallsLeases()
	if err != nil {
		return nil, err
	}
	if !recalls {
		counter.Leases = slices.DeleteFunc(counter.GetLeases(), isOver)
		return findLease(counter, edge, claim.GetLease()), nil
	}
	known, err := a.retention()
	if err != nil {
		return nil, err
	}
	if lease = findLease(counter, edge, claim.GetLease()); lease == nil && claim.GetNonce() != 0 {
		if i := slices.IndexFunc(counter.GetLeases(), func(l *statepb.VisitLease) bool { return l.GetEdge() == edge && l.GetNonce() == claim.GetNonce() }); i >= 0 {
			lease = counter.GetLeases()[i]
		}
	}
	many := -maxExpiredLeases
	for _, l := range counter.GetLeases() {
		if l != lease && isOver(l) {
			many++
		}
	}
	counter.Leases = slices.DeleteFunc(counter.GetLeases(), func(l *statepb.VisitLease) bool { // the oldest first
		if l == lease || !isOver(l) || many <= 0 && l.GetExpiresAt()+int64(keepLeases) >= known.time {
			return false
		}
		many--
		return true
	})
	return lease, nil
}

// findLease returns an edge's lease, nil when it has none of that id.
func findLease(counter *statepb.VisitCounter, edge string, id uint64) *statepb.VisitLease {
	for _, l := range counter.GetLeases() {
		if l.GetId() == id && l.GetEdge() == edge {
			return l
		}
	}
	return nil
}

// allocate takes a block of the remaining visits of a total.
func allocate(counter *statepb.VisitCounter, total, edges uint64) (from, to uint64) {
	return take(counter, total, max(1, remaining(counter, total)/(leaseParts*max(1, edges))))
}

// take takes up to block of the remaining visits of a total, returned ones first.
func take(counter *statepb.VisitCounter, total, block uint64) (from, to uint64) {
	for len(counter.GetReturned()) > 0 {
		r := counter.Returned[0]
		r.To = min(r.GetTo(), total) // the total may have been lowered
		if r.GetFrom() >= r.GetTo() {
			counter.Returned = counter.Returned[1:]
			continue
		}
		from = r.GetFrom()
		r.From = min(r.GetTo(), from+block)
		if to = r.GetFrom(); to == r.GetTo() {
			counter.Returned = counter.Returned[1:]
		}
		return from, to
	}
	if counter.GetNext() >= total {
		return 0, 0
	}
	from = counter.GetNext()
	counter.Next = min(total, from+block)
	return from, counter.GetNext()
}

// remaining returns how many visits of a total have not been leased.
func remaining(counter *statepb.VisitCounter, total uint64) uint64 {
	n := total - min(total, counter.GetNext())
	for _, r := range counter.GetReturned() {
		n += min(r.GetTo(), total) - min(r.GetFrom(), total)
	}
	return n
}

// returnVisits takes back visits that an edge has not spent. Those of a lease that it no longer
// holds count as spent.
func (a *applier) returnVisits(op *statepb.ReturnVisits) (*statepb.Outcome, error) {
	if len(op.GetRests()) > MaxClaims {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "too many rests"), nil
	}
	late := ""
	for _, rest := range op.GetRests() {
		if rest.GetLease() == 0 {
			if err := a.learnUsage(rest); err != nil {
				return nil, err
			}
			continue
		}
		taken, err := a.releaseLease(op.GetEdge(), rest)
		if err != nil {
			return nil, err
		}
		if !taken {
			late = string(rest.GetKey())
		}
	}
	if late != "" && len(op.GetRests()) == 1 {
		return refuse(statepb.Refusal_REFUSAL_NO_LEASE, clip(late)), nil
	}
	return a.done(), nil
}

func (a *applier) releaseLease(edge string, rest *feedpb.LeaseRest) (bool, error) {
	flat, _, _, err := countedOf(a.batch, rest.GetKey())
	if err != nil {
		return false, err
	}
	counter, revision, found, err := a.readCounter(flat)
	if err != nil || !found || revision.Epoch != a.revision.Epoch {
		return false, err
	}
	lease := findLease(counter, edge, rest.GetLease())
	recalls, err := a.recallsLeases()
	if err != nil {
		return false, err
	}
	if lease == nil || !recalls && lease.GetExpiresAt() <= a.command.GetTime() || rest.GetNext() < lease.GetFrom() {
		return false, nil
	}
	counter.Leases = slices.DeleteFunc(counter.GetLeases(), func(l *statepb.VisitLease) bool {
		// Edges begin a lease when the previous ones are spent.
		return l == lease || l.GetEdge() == edge && l.GetId() < lease.GetId() && rest.GetNext() > lease.GetFrom()
	})
	if rest.GetNext() < lease.GetTo() && len(counter.GetReturned()) < maxReturned {
		counter.Returned = append(counter.Returned, &statepb.VisitRange{From: rest.GetNext(), To: lease.GetTo()})
	}
	return true, a.setCounter(flat, counter)
}
