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
	change        Change
	before, after *setup
	// earlier and later are the same visits, as they are recognised before and after.
	earlier, later crowd
	// few are the recent visits, if there are some but stand-ins are judged first.
	few crowd
	// sites and domains are the keys of their home pages.
	sites, domains []link.Key
	now            time.Time
	// unknown are the facts that no edge knows of any visitor.
	unknown abi.Facts

	// What follows is assumed for one trial.

	// places has, for a recorded address, the others that its visits may have come from.
	places map[address][]address
	// crowded has the recorded addresses whose visitors are taken to share one. Only these can be harmed then.
	crowded map[address]bool
	// headers are added to those of browsers.
	headers map[string]string
}

// outcome is what a change does to one visit.
type outcome struct {
	before, after fate
	harm          harm
	cause         cause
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
	if found, err = c.withLimitsReached(ctx, c.after.rates, onceLimited); err != nil {
		return nil, err
	}
	later, err := c.atLaterTimes(ctx, edges)
	if err == nil && len(found)+len(later) == 0 && len(c.after.rates) > 0 {
		return c.withLimitsReachedLater(ctx)
	}
	return append(found, later...), err
}

// withLimitsReached compares both setups under the traffic that reaches each limit, so that a change is not blamed for
// a limit which was there before it.
func (c *comparison) withLimitsReached(ctx context.Context, rates []float64, occasion string) ([]Finding, error) {
	for _, traffic := range slices.Compact(slices.Sorted(slices.Values(rates))) {
		edges, err := c.start(ctx, traffic)
		if err != nil {
			return nil, err
		}
		limited, err := c.tollAt(ctx, edges, c.now)
		if err = errors.Join(err, edges.close()); err != nil {
			return nil, err
		}
		if limited.isHeavy() {
			return []Finding{limited.finding(occasion)}, nil
		}
	}
	return nil, nil
}

// withLimitsReachedLater returns the finding about a limit that holds only at some times.
func (c *comparison) withLimitsReachedLater(ctx context.Context) ([]Finding, error) {
	if !c.after.readsClock() {
		return nil, nil
	}
	edges, err := c.start(ctx, slices.Max(c.after.rates))
	if err != nil {
		return nil, err
	}
	found, err := c.atLaterTimes(ctx, edges)
	return about(found, onceLimited), errors.Join(err, edges.close())
}

func (s *setup) readsClock() bool { return s.needs&(abi.FactClock|abi.FactMinute) != 0 }

// atLaterTimes returns the finding for the first time at which many are harmed.
func (c *comparison) atLaterTimes(ctx context.Context, edges pair) ([]Finding, error) {
	if !c.after.readsClock() {
		return nil, nil
	}
	party := *c
	party.earlier, party.later = c.earlier.some(scouts), c.later.some(scouts)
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
	c.earlier.moveTo(moment, c.before.zones)
	c.later.moveTo(moment, c.after.zones)
	for i := range c.later.visits {
		harmed[i] = c.worstFor(edges, i, scoutedPlaces).harm != unharmed
	}
	return harmed
}

// worstFor returns what the change does to a visit at its recorded address, unless it is harmed at one of the first
// few other places.
func (c *comparison) worstFor(edges pair, visit, most int) outcome {
	recorded := c.earlier.visits[visit].Visit.IP
	usual := c.outcomeFor(edges, visit, recorded)
	if usual.harm != unharmed {
		return usual
	}
	places := c.places[recorded]
	for _, place := range places[:min(len(places), most)] {
		if moved := c.outcomeFor(edges, visit, place); moved.harm != unharmed {
			return moved
		}
	}
	return usual
}

func (c *comparison) outcomeFor(edges pair, visit int, from address) (result outcome) {
	was := &c.earlier.visits[visit]
	result.before = edges.before.decide(was, from)
	result.after = edges.after.decide(&c.later.visits[visit], from)
	if c.losesItsWay(was) {
		result.after = turnedAway(otherPath)
	}
	result.harm, result.cause = harmOf(result.before, result.after, c.before.isInBrowser(&was.Visit))
	return result
}

// tollAt returns the harm to the visits, if they came at some time.
func (c *comparison) tollAt(ctx context.Context, edges pair, moment time.Time) (*toll, error) {
	earlier, later := c.earlier, c.later
	earlier.moveTo(moment, c.before.zones)
	later.moveTo(moment, c.after.zones)
	total := newToll(earlier)
	for i := range earlier.visits {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if c.crowded == nil || c.crowded[earlier.visits[i].Visit.IP] {
			total.count(c.worstFor(edges, i, maxPlaces))
		}
	}
	total.isAtMost = c.places != nil || c.crowded != nil
	if total.harmed() > 0 {
		filter := total.mainCause().filter
		total.restsOnHeaders = c.before.readsHeaders[filter] || c.after.readsHeaders[filter]
	}
	return total, nil
}

// start returns edges, to be closed, with the limits reached that let no more than some traffic through.
func (c *comparison) start(ctx context.Context, traffic float64) (pair, error) {
	under := conditions{traffic: traffic, isFromOneAddress: c.crowded != nil, headers: c.headers, now: c.now}
	before, err := c.before.start(ctx, under)
	if err != nil {
		return pair{}, err
	}
	after, err := c.after.start(ctx, under)
	if err != nil {
		return pair{}, errors.Join(err, before.host.Close())
	}
	return pair{before, after}, nil
}

func (p pair) close() error { return errors.Join(p.before.host.Close(), p.after.host.Close()) }
