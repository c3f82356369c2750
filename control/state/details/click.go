package details

import (
	"context"
	"errors"
	"math/bits"
	"slices"
	"sync/atomic"

	"suodi/control/protocol/clicks"
)

// Click is one click.
type Click struct {
	clicks.Head // of its domain's day
	Minute      int
	Values      [clicks.Dimensions]string
}

// Each calls yield with the clicks that a question selects, the newest first, until it returns false.
func (s *Store) Each(ctx context.Context, q Question, yield func(*Click) bool) error {
	var stopped error
	in := &scan{Question: &q}
	first, last := q.days()
	err := s.eachDay(ctx, first, last, new(atomic.Int64), func(day clicks.Day, parts []*part) bool {
		var order []uint64 // minute, number of the part, of the click
		for n, p := range parts {
			in.choose(day, p)
			for _, of := range in.spans {
				for word, set := range in.words(of) {
					for ; set != 0; set &= set - 1 {
						i := word<<6 + bits.TrailingZeros64(set)
						order = append(order, uint64(p.clicks[i]&minuteMask)<<48|uint64(n)<<32|uint64(i))
					}
				}
			}
		}
		slices.Sort(order)
		for i, at := range slices.Backward(order) {
			c := &Click{Minute: int(at >> 48)}
			c.Day, c.Kind = day, clicks.OfDomain
			c.Domain, c.Values = parts[at>>32&0xffff].read(int(uint32(at)))
			if !yield(c) {
				return false
			}
			if i%1024 == 0 && ctx.Err() != nil {
				stopped = ctx.Err()
				return false
			}
		}
		return true
	})
	return errors.Join(err, stopped)
}
