package risk

import (
	"context"
	"errors"
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

// scouts is how many visits are tried at each later time. Only where some of them are harmed are all others.
const scouts = 16

// comparison is a change with the visits that it is judged by.
type comparison struct {
	before, after *setup
	// earlier and later are the same visits, as they are recognised before and after.
	earlier, later crowd
	sites          []link.Key // their home pages
	zone           zoneOf
	now            time.Time
}

// pair is edges before and after a change.
type pair struct{ before, after *edge }

// findings returns how the change would harm many people, now or else on other occasions.
func (c *comparison) findings(ctx context.Context) (found []Finding, err error) {
	edges, err := c.start(ctx, 0)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, edges.close()) }()
	present, err := c.tollAt(ctx, edges, c.now)
	if err != nil {
		return nil, err
	}
	if present.isHeavy() {
		return []Finding{present.finding("")}, nil
	}
	if present.tipsBalance() {
		return []Finding{present.finding(present.inAll())}, nil
	}
	if found, err = c.withLimitsReached(ctx); err != nil {
		return nil, err
	}
	later, err := c.atLaterTimes(ctx, edges)
	return append(found, later...), err
}

// withLimitsReached compares both setups under the traffic that reaches each limit, so that a change is not blamed for
// a limit which was there before it.
func (c *comparison) withLimitsReached(ctx context.Context) ([]Finding, error) {
	for _, traffic := range slices.Compact(slices.Sorted(slices.Values(c.after.rates))) {
		edges, err := c.start(ctx, traffic)
		if err != nil {
			return nil, err
		}
		limited, err := c.tollAt(ctx, edges, c.now)
		if err = errors.Join(err, edges.close()); err != nil {
			return nil, err
		}
		if limited.isHeavy() {
			return []Finding{limited.finding(onceLimited)}, nil
		}
	}
	return nil, nil
}

// atLaterTimes returns the finding for the first time at which many are harmed.
func (c *comparison) atLaterTimes(ctx context.Context, edges pair) ([]Finding, error) {
	if c.after.needs&(abi.FactClock|abi.FactMinute) == 0 {
		return nil, nil
	}
	party := &comparison{before: c.before, earlier: c.earlier.some(scouts), later: c.later.some(scouts), zone: c.zone}
	// Times at which the same scouts are harmed, such as every night, are taken to be alike.
	isJudged := map[[scouts]bool]bool{{}: true}
	for _, moment := range moments(c.now, c.after.texts) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		harmed := party.scout(edges, moment)
		if isJudged[harmed] {
			continue
		}
		isJudged[harmed] = true
		all, err := c.tollAt(ctx, edges, moment)
		if err != nil {
			return nil, err
		}
		if all.isHeavy() {
			return []Finding{all.finding(at(moment))}, nil
		}
	}
	return nil, nil
}

// scout returns which of a comparison's few visits would be harmed at some time.
func (c *comparison) scout(edges pair, moment time.Time) (harmed [scouts]bool) {
	c.earlier.moveTo(moment, c.zone)
	c.later.moveTo(moment, c.zone)
	for i := range c.later.visits {
		after := edges.after.decide(&c.later.visits[i])
		if after == (fate{}) { // It passes, so what it did before does not matter.
			continue
		}
		was := &c.earlier.visits[i]
		what, _ := harmOf(edges.before.decide(was), after, c.before.isInBrowser(&was.Visit))
		harmed[i] = what != unharmed
	}
	return harmed
}

// tollAt returns the harm to the visits, if they came at some time.
func (c *comparison) tollAt(ctx context.Context, edges pair, moment time.Time) (*toll, error) {
	earlier, later := c.earlier, c.later
	earlier.moveTo(moment, c.zone)
	later.moveTo(moment, c.zone)
	total := newToll(earlier)
	for i := range earlier.visits {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		before, after := edges.before.decide(&earlier.visits[i]), edges.after.decide(&later.visits[i])
		total.add(harmOf(before, after, c.before.isInBrowser(&earlier.visits[i].Visit)))
		if before.action == abi.Deny {
			total.refusedBefore++
		}
		if after.action == abi.Deny {
			total.refusedAfter++
		}
	}
	return total, nil
}

// start returns edges, to be closed, with the limits reached that let no more than some traffic through.
func (c *comparison) start(ctx context.Context, traffic float64) (pair, error) {
	before, err := c.before.start(ctx, traffic)
	if err != nil {
		return pair{}, err
	}
	after, err := c.after.start(ctx, traffic)
	if err != nil {
		return pair{}, errors.Join(err, before.host.Close())
	}
	return pair{before, after}, nil
}

func (p pair) close() error { return errors.Join(p.before.host.Close(), p.after.host.Close()) }
