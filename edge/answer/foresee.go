package answer

import (
	"time"

	"suodi/control/protocol/link"
	"suodi/wasm"
	"suodi/wasm/abi"
)

// The control plane's model edge foresees visits. They take the steps of any other, with the filter instances of any
// other, which is a thousand times as quick as explaining them.

// Premises are what a foreseen visit takes for granted beside its request. The zero value takes nothing.
type Premises struct {
	// Link stands for the link at a slug that has none; nil: nothing does.
	Link link.Record
	// IsMissing says that the origin has answered the request with 404, as in AnswerMissing.
	IsMissing bool
	// OpenAt is the time by which links open and expire; zero: that of the visit.
	OpenAt time.Time
	// Facts are gathered for filters even if none needs them.
	Facts abi.Facts
	// Amend replaces facts that the caller knows better, before the first filter gets them; nil: it knows none.
	Amend func(*abi.Visit)
	// Call runs each filter in place of Slot.Call; nil: that does.
	Call func(slot *wasm.Slot, position int, params []byte) wasm.Outcome
}

// Fate is how a foreseen visit has ended. What it refers to is valid until the Answerer's next visit.
type Fate struct {
	Outcome string // as metrics name it
	Link    []byte // the key of the link that it has found; nil: none
	// Facts has the visitor's platforms, and what filters have needed.
	Facts *abi.Visit
	// Rejected is what has replaced the last route to a URL that is not allowed. Its Err is nil if there was none.
	Rejected wasm.Outcome
}

// foresight is a visit that is being foreseen.
type foresight struct {
	*Premises
	fate      Fate
	isAmended bool
}

// Foresee answers a request as Answer does, and says how. It never waits for a lease or a password. Limits count the
// visit and filters may keep it in mind, so the Answerer must have a filter host of its own and serve no visitors.
func (a *Answerer) Foresee(request *Request, premises *Premises, response *Response) (fate Fate) {
	request.isMissing = premises.IsMissing
	slot := a.config.Filters.Acquire(request.Affinity)
	v := &a.visits[slot.Index]
	v.begin(slot, request, response)
	foreseen := &foresight{Premises: premises}
	defer func() { fate = foreseen.fate }()
	defer v.end()

	v.foresight = foreseen
	v.waits.refused = true
	v.takeSteps()
	return fate
}

// noteFate describes a foreseen visit that has been answered.
func (v *visit) noteFate() {
	fate := &v.foresight.fate
	fate.Outcome = v.outcome.String()
	fate.Facts = &v.slot.Visit
	if v.record != nil && v.vacancy == vacancyNone {
		fate.Link = v.key
	}
}

// assumeLink returns the link that a foreseen visit has where it finds none, if there is one.
func (v *visit) assumeLink() (record link.Record, found bool) {
	if v.foresight.Link == nil {
		return nil, false
	}
	v.key = v.appendKey(v.buffers.key[:0], v.slug)
	return v.foresight.Link, true
}

// openAt returns the time by which the visit's link opens and expires.
func (v *visit) openAt() time.Time {
	if v.foresight != nil && !v.foresight.OpenAt.IsZero() {
		return v.foresight.OpenAt
	}
	return v.now()
}

// foreseeChain is Slot.Run for a foreseen visit.
func (v *visit) foreseeChain(from int) wasm.Outcome {
	for position := from; position < v.chain.Len(); position++ {
		verdict := v.foreseeFilter(position, v.chain.ParamsAt(position))
		if verdict.Action != abi.Pass || verdict.Answer != nil {
			return verdict
		}
	}
	return wasm.Outcome{Action: abi.Pass, At: v.chain.Len()}
}

// foreseeFilter is Slot.Call for a foreseen visit.
func (v *visit) foreseeFilter(position int, params []byte) wasm.Outcome {
	foreseen := v.foresight
	if !foreseen.isAmended {
		v.amendFacts()
	}
	if foreseen.Call == nil {
		return v.slot.Call(v.chain, position, params)
	}
	return foreseen.Call(v.slot, position, params)
}

func (v *visit) amendFacts() {
	foreseen := v.foresight
	foreseen.isAmended = true
	if foreseen.Facts != 0 {
		v.gather(foreseen.Facts)
	}
	if foreseen.Amend != nil {
		foreseen.Amend(&v.slot.Visit)
	}
}
