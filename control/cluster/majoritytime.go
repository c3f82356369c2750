package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// maxSkew is how far a correct clock may be from the cluster's time.
const maxSkew = 3 * time.Second

// clockReading is what a clock showed at one moment. It runs on with this process's monotonic clock, which
// nobody sets.
type clockReading struct {
	shown time.Time
	taken time.Time // by time.Now
}

// newClockReading returns the reading of a clock that showed a time at some point of a request.
func newClockReading(shown, asked, answered time.Time) *clockReading {
	return &clockReading{shown: shown.Round(0), taken: asked.Add(answered.Sub(asked) / 2)}
}

// at returns what the clock shows at a moment returned by time.Now, unless it was set meanwhile.
func (r *clockReading) at(moment time.Time) time.Time { return r.shown.Add(moment.Sub(r.taken)) }

// aheadOf returns how far one clock is ahead of another.
func (r *clockReading) aheadOf(other *clockReading) time.Duration {
	return r.at(other.taken).Sub(other.shown)
}

func (r *clockReading) agreesWith(other *clockReading) bool { return r.aheadOf(other).Abs() <= maxSkew }

// chooseClock returns the clock that the cluster's time should follow, or nil if the time should run on as it is.
// clocks are those of the voters that answered, this node's first; current is the cluster's time, nil if it is not
// known yet.
func chooseClock(clocks []*clockReading, voters int, current *clockReading) *clockReading {
	for _, clock := range clocks {
		agree := 0
		for _, other := range clocks {
			if clock.agreesWith(other) {
				agree++
			}
		}
		if agree > voters/2 {
			return clock
		}
	}
	// Without a majority, as when one of three voters is down, the clock that has not jumped is right.
	if current != nil {
		if i := slices.IndexFunc(clocks, current.agreesWith); i >= 0 {
			return clocks[i]
		}
	}
	if len(clocks) > voters/2 {
		return earliest(clocks) // Nothing tells which is right, and this one opens no link early.
	}
	return nil
}

// earliest returns the clock that is furthest behind; nil if there is none.
func earliest(clocks []*clockReading) (first *clockReading) {
	for _, clock := range clocks {
		if first == nil || clock.aheadOf(first) < 0 {
			first = clock
		}
	}
	return first
}

// learnedTime returns the cluster's time as other members have it; nil if none does.
func learnedTime(members []MemberHealth) *clockReading {
	var times []*clockReading
	for _, h := range members {
		if h.learned != nil {
			times = append(times, h.learned)
		}
	}
	return earliest(times)
}

// voterClocks returns the clocks of the voters that answered, that of the node self first.
func voterClocks(members []MemberHealth, self string) (clocks []*clockReading) {
	for _, h := range members {
		switch {
		case !h.Voter || h.clock == nil:
		case h.ID == self:
			clocks = slices.Insert(clocks, 0, h.clock)
		default:
			clocks = append(clocks, h.clock)
		}
	}
	return clocks
}

// followVoters sets the cluster's time from the voters' clocks. A leader whose own clock is wrong then hands over.
func (c *clock) followVoters(ctx context.Context) {
	members := c.Health(ctx)
	current := c.current()
	if current == nil { // This node has just started, perhaps with a wrong clock.
		current = learnedTime(members)
	}
	chosen := chooseClock(voterClocks(members, c.id), countVoters(members).all, current)
	if chosen == nil {
		return
	}
	if own := c.ownClock(members); chosen == own {
		c.set(own, 0)
		return
	}
	c.follow(chosen)
	if c.Leads() && c.ownSkew().Abs() > maxSkew {
		c.handOverToRightClock(ctx, members)
	}
}

// ownClock returns the reading of this node's clock among those of the members; nil if it is not a member.
func (c *clock) ownClock(members []MemberHealth) *clockReading {
	for _, h := range members {
		if h.ID == c.id {
			return h.clock
		}
	}
	return nil
}

// handOverToRightClock transfers leadership to a healthy voter whose clock is right. If there is none, this node
// goes on leading by the others' time.
func (c *clock) handOverToRightClock(ctx context.Context, members []MemberHealth) {
	right := slices.DeleteFunc(slices.Clone(members), func(h MemberHealth) bool {
		return h.clock == nil || c.clockError(h) != nil
	})
	c.transferToFitVoter(ctx, right, "this node's clock is wrong")
}

// clockError says how far a member's clock is from the cluster's time; nil if it is right, or that is not known.
func (c *clock) clockError(h MemberHealth) error {
	current := c.current()
	if h.clock == nil || current == nil || h.clock.agreesWith(current) {
		return nil
	}
	ahead := h.clock.aheadOf(current).Round(time.Second)
	if ahead > 0 {
		return fmt.Errorf("the clock of node %s is %s ahead of the cluster's time: synchronize it (NTP)", h.ID, ahead)
	}
	return fmt.Errorf("the clock of node %s is %s behind the cluster's time: synchronize it (NTP)", h.ID, -ahead)
}
