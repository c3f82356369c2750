package edge

import (
	"bytes"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// takeNumber gives the visit its number if the link's routes need it; this also
// takes the visit from the quota. Uncounted visits are treated like the next
// counted one.
func (v *visitState) takeNumber() bool {
	if v.record.Routes().Needs()&link.NeedNumber == 0 || v.showsLock() {
		return true
	}
	if v.trace != nil {
		v.explainNumber()
		return true
	}
	v.numbered = true
	return v.takeVisit(v.preview || !v.isCounted())
}

// takeQuota takes the visit from the link's quota, or answers it when the quota is
// used up. Uncounted visits take nothing.
func (v *visitState) takeQuota() bool {
	quota, _ := v.record.Quota()
	switch {
	case quota == 0 || v.numbered:
		return true
	case v.trace != nil:
		v.trace.Asks = append(v.trace.Asks, "quota")
		return true
	case v.showsLock():
		return true
	case v.preview:
		return v.takeVisit(true)
	case v.isCounted():
		return v.takeVisit(false)
	case v.server.leases.usedUp(v.demand(true)):
		return v.showExpired()
	}
	return true
}

// takeVisit takes one of the link's numbered visits, or only reads the next number.
func (v *visitState) takeVisit(peek bool) bool {
	result, number, c := v.server.leases.take(v.demand(peek), v.server.now())
	if result == leasePending && v.waits.may(v.server.leases.wait) {
		v.awaitedLease = c
		return false
	}
	if peek && v.waits.times > 0 && c != nil {
		c.pass()
	}
	v.number = number
	quota, serve := v.record.Quota()
	if quota == 0 || result == leaseTaken || result != leaseExhausted && (serve || peek && !v.preview) {
		return true
	}
	return v.showExpired()
}

func (v *visitState) demand(peek bool) leaseDemand {
	return leaseDemand{key: v.key, total: v.record.Counted(), created: v.record.Created(), peek: peek}
}

// explainNumber determines the visit's number for routes, without taking it.
func (v *visitState) explainNumber() {
	assumed := v.trace.assumed
	e := &feed.ExplainedNumber{Number: assumed.GetVisit(), From: feed.NumberAssumed}
	if e.Number == 0 {
		e.Number, e.From = v.server.leases.next(v.demand(true), v.server.now()), feed.NumberNext
	}
	if e.Number == 0 {
		e.Number = assumed.GetNextVisit()
	}
	if e.Number == 0 {
		e.From = feed.NumberUnknown
	}
	v.number, v.trace.Number = e.Number, e
}

// isCounted reports whether the visit counts against quotas: prefetches, HEAD requests and bots do
// not.
func (v *visitState) isCounted() bool {
	header := &v.ctx.Request.Header
	if header.IsHead() || v.slot.Visit.Bot {
		return false
	}
	for name, value := range header.All() {
		switch string(name) {
		case "Sec-Purpose", "Purpose", "X-Purpose", "X-Moz":
			if bytes.HasPrefix(value, []byte("prefetch")) || bytes.HasPrefix(value, []byte("preview")) {
				return false
			}
		}
	}
	return true
}
