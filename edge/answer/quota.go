package answer

import (
	"time"

	"suodi/control/protocol/link"
	"suodi/wasm"
)

// leaseWaits is how a visit has waited for leases.
type leaseWaits struct {
	times   int
	since   time.Time // the first time
	refused bool      // it may not wait again
}

// await waits in a queue, outside the slot.
func (w *leaseWaits) await(queue LeaseQueue) {
	if w.times == 0 {
		w.since = time.Now()
	}
	w.times++
	if admitted := queue.Wait(w.since); !admitted {
		w.refused = true
	}
}

// awaitLease makes the visit wait if its lease has been requested and it has waited less than longest in all. It
// reports whether the visit waits.
func (v *visit) awaitLease(grant Grant, longest time.Duration) bool {
	if grant.Result != LeasePending || v.waits.refused {
		return false
	}
	if v.waits.times > 0 && time.Since(v.waits.since) >= longest {
		return false
	}
	v.awaited.lease = grant.Queue
	return true
}

// takeLeased takes a numbered visit. Leases go by the cluster's time, whatever an explanation assumes.
func (v *visit) takeLeased(demand Demand) Grant {
	return v.config.Leases.Take(demand, v.answerer.now())
}

// linkDemand returns the demand for one of the link's own numbered visits.
func (v *visit) linkDemand() Demand {
	return Demand{Key: v.key, Total: v.record.Counted(), Created: v.record.Created()}
}

// countsForQuota reports whether the visit uses up a number. Previews, prefetches, HEAD requests and bots do not.
func (v *visit) countsForQuota() bool {
	return !v.preview && !v.headers.prefetch && !v.isHead() && !v.slot.Visit.Bot
}

// takeVisitNumber gives the visit its number if the link's routes need it, which also takes it from the quota. A
// visit that does not count is treated like the next one that does.
func (v *visit) takeVisitNumber() flow {
	if !v.routesByNumber() || v.showsLock() {
		return proceed
	}
	if v.trace != nil {
		v.explainNumber()
		return proceed
	}
	v.numbered = true
	return v.takeVisit()
}

// takeQuota takes the visit from the link's quota, or answers it if that is used up.
func (v *visit) takeQuota() flow {
	quota, _ := v.record.Quota()
	switch {
	case quota == 0 || v.numbered:
	case v.trace != nil:
		v.trace.Asks = append(v.trace.Asks, "quota")
	case v.showsLock():
	case v.preview || v.countsForQuota():
		return v.takeVisit()
	case v.config.Leases.UsedUp(v.linkDemand()):
		return v.answerEnded()
	}
	return proceed
}

// takeVisit takes one of the link's numbered visits. For a visit that does not count it only reads the next number.
func (v *visit) takeVisit() flow {
	demand := v.linkDemand()
	demand.Peek = !v.countsForQuota()
	grant := v.takeLeased(demand)
	if v.awaitLease(grant, v.config.LeaseWait) {
		return stop
	}
	if demand.Peek && v.waits.times > 0 && grant.Queue != nil {
		grant.Queue.Pass()
	}
	v.number = grant.Number

	quota, servesInDoubt := v.record.Quota()
	switch {
	case quota == 0, grant.Result == LeaseTaken:
		return proceed
	case grant.Result == LeaseExhausted:
		return v.answerEnded()
	case servesInDoubt, demand.Peek && !v.preview: // it is unknown whether visits are left
		return proceed
	}
	return v.answerEnded()
}

// Share implements wasm.Sharer: the visits that a filter's limit lets through are leased like those of a quota.
func (v *visit) Share(name []byte, limit uint32, period int64) wasm.Shared {
	key := append(v.buffers.limitKey[:0], name...)
	v.buffers.limitKey = link.AppendDaily(key, limit, uint32(period))
	demand := Demand{Key: v.buffers.limitKey, Total: uint64(limit)}
	if v.trace != nil {
		if v.config.Leases.Next(demand, v.answerer.now()) > demand.Total {
			return wasm.ShareOver
		}
		return wasm.ShareUnknown
	}
	grant := v.takeLeased(demand)
	if v.awaitLease(grant, v.config.LeaseWait) {
		return wasm.ShareWaits
	}
	switch grant.Result {
	case LeaseTaken:
		return wasm.ShareTaken
	case LeaseExhausted:
		return wasm.ShareOver
	}
	return wasm.ShareUnknown
}
