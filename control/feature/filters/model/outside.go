package model

import (
	"errors"
	"sync/atomic"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
	"suodi/edge/click"
)

// These stand for what a real edge reaches outside its table.

// clock tells the time of the request at hand. The filter host may read it from another goroutine.
type clock struct{ micros atomic.Int64 }

func (c *clock) set(now time.Time) { c.micros.Store(now.UnixMicro()) }

func (c *clock) now() time.Time { return time.UnixMicro(c.micros.Load()) }

// At implements answer.Clock.
func (c *clock) At(time.Time) time.Time { return c.now() }

// firstVisits are leases by which every visit to a link is its first.
type firstVisits struct{}

// Take leaves the limits that edges share to the filter host, which then counts alone.
func (firstVisits) Take(demand answer.Demand, _ time.Time) answer.Grant {
	if isOfFilter := demand.Key[0] == 0; isOfFilter { // The key of a link begins with its domain.
		return answer.Grant{Result: answer.LeaseUnknown}
	}
	return answer.Grant{Result: answer.LeaseTaken, Number: 1}
}

func (firstVisits) Next(answer.Demand, time.Time) uint64 { return 1 }
func (firstVisits) UsedUp(answer.Demand) bool            { return false }
func (firstVisits) Recheck(answer.Demand, time.Time)     {}

type noSales struct{}

func (noSales) Origin(*click.Click) *clicks.Origin { return &clicks.Origin{} }
func (noSales) Add(*feedpb.Sale) error             { return errors.ErrUnsupported }

type noCountries struct{}

func (noCountries) Place([16]byte) Geo { return Geo{Country: [2]byte{'Z', 'Z'}} }
func (noCountries) Unknown() []string  { return nil }
