package guard

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
)

// On other occasions than the present, a few visitors go ahead as scouts. Only if some of them are harmed do all others
// follow. There are some 800 later times, and a visit through twenty rule sets takes 20 µs.
const (
	// scouts is how many go for an audience. If a fifth of it is harmed, they miss that once in 35 times.
	scouts = 16
	// ownScouts is how many go for the cluster's own visitors on an occasion that is tried only once.
	ownScouts = forecast.LeastPeople
)

// onOtherOccasions returns the finding for the first occasion on which some audience is harmed.
func (c *comparison) onOtherOccasions(ctx context.Context, audiences []audience) (Finding, error) {
	for _, o := range c.occasions(audiences) {
		c.before.edge.AssumeTraffic(o.traffic, o.sharesAddress)
		c.after.edge.AssumeTraffic(o.traffic, o.sharesAddress)
		for _, a := range audiences {
			if found, err := c.try(ctx, a, &o); err != nil || found != "" {
				return found, err
			}
		}
	}
	return "", nil
}

func (c *comparison) try(ctx context.Context, a audience, o *occasion) (Finding, error) {
	if o.moments == nil {
		return c.tryNow(ctx, a, o)
	}
	// A later time, a second circumstance and a single domain would be three things at once.
	if isCombined := o.traffic > 0 || o.addresses != nil; isCombined && a.about != "" {
		return "", nil
	}
	return c.tryLater(ctx, a, o)
}

// tryNow returns the finding for an occasion that has no time of its own.
func (c *comparison) tryNow(ctx context.Context, a audience, o *occasion) (Finding, error) {
	party := spread(len(a.visitors), scouts)
	if a.about == "" {
		party = slices.Concat(spread(len(a.visitors), ownScouts), slices.Concat(a.scoutsOfDomains()...))
	}
	harmed, err := c.scout(ctx, a, party, o, c.now)
	if err != nil || len(harmed) == 0 {
		return "", err
	}
	return c.tryAll(ctx, a, o, c.now)
}

// tryLater returns the finding for the first of an occasion's moments at which many are harmed. The scouts of a domain
// take turns: what harms one domain at some times harms most of its visitors, or comes again.
func (c *comparison) tryLater(ctx context.Context, a audience, o *occasion) (Finding, error) {
	always, inTurns := spread(len(a.visitors), scouts), a.scoutsOfDomains()
	if a.about != "" {
		always, inTurns = nil, [][]int{always}
	}
	// Times at which the same scouts are harmed, such as every night, are taken to be alike.
	isJudged := map[string]bool{}
	for turn, moment := range o.moments {
		party := slices.Clone(always)
		for _, ofDomain := range inTurns {
			party = append(party, ofDomain[turn%len(ofDomain)])
		}
		harmed, err := c.scout(ctx, a, party, o, moment)
		if err != nil {
			return "", err
		}
		if len(harmed) == 0 || isJudged[fmt.Sprint(harmed)] {
			continue
		}
		isJudged[fmt.Sprint(harmed)] = true
		then := *o
		then.clauses = append([]string{at(moment)}, o.clauses...)
		if found, err := c.tryAll(ctx, a, &then, moment); err != nil || found != "" {
			return found, err
		}
	}
	return "", nil
}

// scoutsOfDomains returns the indexes of some visitors of each busy domain.
func (a audience) scoutsOfDomains() (parties [][]int) {
	busy := a.busyDomains()
	for _, domain := range slices.Sorted(maps.Keys(busy)) {
		var party []int
		for _, i := range spread(len(busy[domain]), scouts) {
			party = append(party, busy[domain][i])
		}
		parties = append(parties, party)
	}
	return parties
}

// scout returns those of some indexes whose visitors are harmed.
func (c *comparison) scout(
	ctx context.Context, a audience, party []int, o *occasion, moment time.Time,
) (harmed []int, err error) {
	addresses := maxAddresses
	if o.moments != nil {
		addresses = scoutedAddresses
	}
	for _, i := range party {
		e, err := c.worstFor(ctx, o.requestOf(a.visitors[i], moment), o.addressesOf(a.visitors[i], addresses))
		if err != nil {
			return nil, err
		}
		if e.harm != unharmed {
			harmed = append(harmed, i)
		}
	}
	return harmed, nil
}

// tryAll returns the finding for a whole audience on an occasion, at one time.
func (c *comparison) tryAll(ctx context.Context, a audience, o *occasion, moment time.Time) (_ Finding, err error) {
	var crowded map[netip.Addr]bool
	if o.sharesAddress {
		crowded = a.crowdedNetworks()
	}
	effects := make([]effect, len(a.visitors))
	for i, v := range a.visitors {
		if o.sharesAddress && !crowded[v.Address] {
			continue
		}
		if effects[i], err = c.worstFor(ctx, o.requestOf(v, moment), o.addressesOf(v, maxAddresses)); err != nil {
			return "", err
		}
	}
	return c.judge(a, effects, o), nil
}

// worstFor returns the harm to a request from the first of some addresses at which it meets any. It changes the
// request.
func (c *comparison) worstFor(ctx context.Context, request *model.Request, from []netip.Addr) (e effect, err error) {
	for _, address := range from {
		request.Address = address
		if e.after, err = c.after.fateOf(ctx, request); err != nil {
			return effect{}, err
		}
		if e.after.isOrdinary() { // Most are, and then it does not matter what they got before.
			continue
		}
		if e.before, err = c.before.fateOf(ctx, request); err != nil {
			return effect{}, err
		}
		e.harm, e.cause = c.harmOf(&e.before, &e.after)
		if e.harm != unharmed {
			return e, nil
		}
	}
	return effect{}, nil
}
