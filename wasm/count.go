package wasm

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"
	"sync"
	"time"

	"suodi/wasm/abi"
)

// counting is a count of a filter on this host.
type counting struct {
	abi.Counted
	name   []byte // for a Sharer
	mu     sync.Mutex
	period int64               // number of the current one
	seen   map[[16]byte]uint32 // visits in it, by address, network or together
}

// countName returns the name of a filter's count for a Sharer: by its rule's title, as a rule that is inserted
// above must not take over what another has counted.
func countName(m *abi.Manifest, i int) []byte {
	titleOf := func(c abi.Counted) string {
		if c.Rule < 1 || c.Rule > len(m.Rules) {
			return ""
		}
		return m.Rules[c.Rule-1]
	}
	title, same, sum := titleOf(m.Counts[i]), 0, fnv.New32a()
	for _, c := range m.Counts[:i] {
		if titleOf(c) == title {
			same++
		}
	}
	_, _ = sum.Write([]byte(title)) // never fails
	return fmt.Appendf(nil, "\x00%s.%x.%d.%d", m.Name, sum.Sum32(), same, m.Counts[i].Seconds)
}

// maxSeen bounds the addresses that are told apart in a period: more are not limited.
const maxSeen = 1 << 18

// Sharer counts visits for limits that several hosts share. The abi.More of a visit may be one.
type Sharer interface {
	// Share takes one of the visits that a limit lets through in a period.
	Share(name []byte, limit uint32, period int64) Shared
}

// Shared is what a Sharer says of a visit.
type Shared uint8

// What it may say.
const (
	ShareUnknown Shared = iota // nobody can say: this host counts alone
	ShareTaken
	ShareOver  // none are left
	ShareWaits // it will be known soon: the visit is to be served again then, with Slot.Counted
)

// ErrWaits says that a visit waits for a limit that hosts share: see ShareWaits.
var ErrWaits = errors.New("the visit is waiting for a limit")

// Counted is what a limit has answered about a visit.
type Counted struct {
	by    *counting
	over  bool
	waits bool // for other hosts: over is what this one says
}

// isOver has a limit count the visit, once, and reports whether the visit is over it. If it only peeks, the visit is
// not counted.
func (s *Slot) isOver(c *counting, peek bool) (over bool, err error) {
	if c.Limit > 0 && (c.By == "" || s.host.config.FromOneAddress) && c.Rate() <= s.host.config.Traffic {
		return true, nil
	}
	if s.host.now == nil || c.Limit == 0 {
		return false, nil
	}
	now := s.host.now()
	at := slices.IndexFunc(s.Counted, func(done Counted) bool { return done.by == c })
	if at < 0 {
		at, s.Counted = len(s.Counted), append(s.Counted, Counted{c, c.over(&s.Visit, now, peek), c.Exact})
	}
	done := &s.Counted[at]
	if sharer, ok := s.Visit.More.(Sharer); ok && done.waits {
		switch sharer.Share(c.name, c.Limit, now.Unix()/int64(c.Seconds)) {
		case ShareWaits:
			return false, ErrWaits
		case ShareTaken:
			done.over = false
		case ShareOver:
			done.over = true
		case ShareUnknown:
		}
	}
	done.waits = false
	return done.over, nil
}

// Retry returns how long the limit that refused the visit goes on doing so; 0: none did.
func (s *Slot) Retry() time.Duration {
	for _, done := range slices.Backward(s.Counted) {
		if period := int64(done.by.Seconds); done.over {
			return time.Duration(period-s.host.now().Unix()%period) * time.Second
		}
	}
	return 0
}

// over counts a visit on this host, unless it only peeks, and reports whether it is over the limit.
func (c *counting) over(v *abi.Visit, now time.Time, peek bool) bool {
	var who [16]byte
	if c.By != "" {
		keep, four := 8, [12]byte(v.IP[:12]) == [12]byte{10: 0xff, 11: 0xff}
		switch {
		case four && c.By == "network":
			keep = 15
		case four:
			keep = 16
		case c.By == "network":
			keep = 6
		}
		copy(who[:keep], v.IP[:])
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if period := now.Unix() / int64(c.Seconds); c.seen == nil || period != c.period {
		c.period, c.seen = period, map[[16]byte]uint32{}
	}
	n, known := c.seen[who]
	if !peek && n < c.Limit && (known || len(c.seen) < maxSeen) {
		c.seen[who] = n + 1
	}
	return n >= c.Limit
}

// decide calls the guest until it has decided: it may have visits counted first, by the slot's limits. The answers
// stay in the visit.
func (in *instance) decide(ctx context.Context, v *abi.Visit, params []byte, slot *Slot) (abi.Verdict, error) {
	v.Counts, in.before = 0, 0
	for {
		verdict, err := in.call(ctx, v, params)
		if err != nil || verdict.Action() != abi.Count {
			return verdict, err
		}
		if in.fuel != nil {
			if in.before = in.spent(); in.before > in.owner.module.Fuel {
				return 0, fmt.Errorf("%w: out of fuel after several counts", errTrap)
			}
		}
		n := int(verdict.Code())
		if n >= len(in.owner.counts) || v.Counts>>(2*n)&3 != 0 {
			return 0, errVerdict
		}
		answer := uint64(1)
		if over, err := slot.isOver(&in.owner.counts[n], in.peeks); err != nil {
			return 0, err
		} else if over {
			answer = 2
		}
		v.Counts |= answer << (2 * n)
	}
}
