package worker

import (
	"errors"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
	"suodi/edge/click"
)

// fleet stands for what only native edges have: leases, the queue of sales, and the places of addresses. It notes that
// a visit has asked for one of them. That visit is handed on, so what it is told here has no effect.
type fleet struct {
	knowsPlaces bool
	isNeeded    bool
}

// Take implements answer.Leases.
func (f *fleet) Take(answer.Demand, time.Time) answer.Grant {
	f.isNeeded = true
	return answer.Grant{Result: answer.LeaseUnknown}
}

// Next implements answer.Leases.
func (f *fleet) Next(answer.Demand, time.Time) uint64 {
	f.isNeeded = true
	return 0
}

// UsedUp implements answer.Leases.
func (f *fleet) UsedUp(answer.Demand) bool {
	f.isNeeded = true
	return false
}

// Recheck implements answer.Leases.
func (f *fleet) Recheck(answer.Demand, time.Time) { f.isNeeded = true }

// Origin implements answer.Sales.
func (f *fleet) Origin(*click.Click) *clicks.Origin {
	f.isNeeded = true
	return &clicks.Origin{}
}

// Add implements answer.Sales.
func (f *fleet) Add(*feedpb.Sale) error {
	f.isNeeded = true
	return errors.ErrUnsupported
}

// Place implements answer.Countries. It is asked only if the runtime has not said where the visitor is.
func (f *fleet) Place([16]byte) answer.Place {
	f.isNeeded = f.isNeeded || f.knowsPlaces
	return answer.Place{Country: [2]byte{'Z', 'Z'}}
}

// Unknown implements answer.Countries. Only explanations ask for it, which are handed on.
func (*fleet) Unknown() []string { return nil }
