package wasm

import "suodi/wasm/abi"

// Chain is an active plan. Its places are numbered: first those of the chain, in order,
// then the named filters. It is immutable.
type Chain struct {
	places []place
	length int            // places of the chain itself
	named  map[string]int // places after them
	needs  abi.Facts
	// seeingAll has the places of the chain itself of which a version sees all paths.
	seeingAll []int
}

// place is a filter with its active versions.
type place struct {
	name    string
	params  []byte
	current version
	canary  version // its filter is nil without one
	share   uint32
}

// version is one of a filter's modules.
type version struct {
	number   uint32
	canary   bool
	filter   *Filter
	counters counters // its verdicts under this name
}

// choose returns the version that a visit gets.
func (p *place) choose(v *abi.Visit) *version {
	if p.share > 0 && (p.share == MaxShare || v.Facts&abi.FactHash != 0 && uint32(v.Hash>>32)%MaxShare < p.share) {
		return &p.canary
	}
	return &p.current
}

// Needs returns the facts that the chain reads, without the named filters. It includes
// the visit hash when there is a canary, which is chosen by it.
func (c *Chain) Needs() abi.Facts { return c.needs }

// NeedsAt returns the facts that the filter at a place reads.
func (c *Chain) NeedsAt(place int) abi.Facts {
	p := &c.places[place]
	needs := p.current.filter.facts
	if p.share > 0 {
		needs |= p.canary.filter.facts | abi.FactHash
	}
	return needs
}

// SeeingAllPaths returns the places of the chain, without the named filters, for which SeesAllPathsAt is true. The
// result must not be changed.
func (c *Chain) SeeingAllPaths() []int { return c.seeingAll }

// SeesAllPathsAt reports whether a version at a place is also to see the visits that find no link.
func (c *Chain) SeesAllPathsAt(place int) bool {
	p := &c.places[place]
	return p.current.filter.seesAllPaths() || p.share > 0 && p.canary.filter.seesAllPaths()
}

// SeesAllPaths is Chain.SeesAllPathsAt for the version that s.Visit gets.
func (s *Slot) SeesAllPaths(chain *Chain, place int) bool {
	return chain.places[place].choose(&s.Visit).filter.seesAllPaths()
}

func (f *Filter) seesAllPaths() bool { return f.module.Manifest.Paths == abi.AllPaths }

// ParamsAt returns the params of a place of the chain itself.
func (c *Chain) ParamsAt(place int) []byte { return c.places[place].params }

// Len returns the number of filters that every visit passes.
func (c *Chain) Len() int { return c.length }

// Named returns the place of a named filter; ok is false when there is none.
func (c *Chain) Named(name []byte) (place int, ok bool) {
	place, ok = c.named[string(name)]
	return place, ok
}

// briefFuel is the fuel of a brief call, some ten microseconds.
const briefFuel = 10_000

// IsBrief reports whether no filter of the chain, without the named ones, shares a limit with other hosts, or has
// ever taken longer than some ten microseconds. A call that is the first to do so is bounded by its fuel.
func (c *Chain) IsBrief() bool {
	for i := range c.places[:c.length] {
		p := &c.places[i]
		if !p.current.filter.isBrief() || p.share > 0 && !p.canary.filter.isBrief() {
			return false
		}
	}
	return true
}

func (f *Filter) isBrief() bool {
	return f.engine != engineGo && !f.shares && f.mostSpent.Load() <= briefFuel
}

// noteSpent records the fuel that a call has used. Of calls that end at the same time, the longest counts.
func (f *Filter) noteSpent(fuel int64) {
	for most := f.mostSpent.Load(); fuel > most; most = f.mostSpent.Load() {
		if f.mostSpent.CompareAndSwap(most, fuel) {
			return
		}
	}
}

// At returns the name and the current version, not the canary, at a place.
func (c *Chain) At(place int) (name string, filter *Filter) {
	p := &c.places[place]
	return p.name, p.current.filter
}

// Use is one active version of a filter.
type Use struct {
	Name     string
	Version  uint32
	Canary   bool
	Filter   *Filter
	counters counters
}

// Tally returns the counts of the version's verdicts so far, wherever it runs.
func (u Use) Tally() Tally { return u.counters.tally() }

// Uses lists all active versions by place, a canary after the version it may replace. A
// version that runs in several places is listed with the first.
func (c *Chain) Uses() []Use {
	var uses []Use
	seen := map[edition]bool{}
	add := func(name string, v *version) {
		if e := (edition{name, v.number}); !seen[e] {
			seen[e] = true
			uses = append(uses, Use{name, v.number, v.canary, v.filter, v.counters})
		}
	}
	for i := range c.places {
		p := &c.places[i]
		add(p.name, &p.current)
		if p.share > 0 {
			add(p.name, &p.canary)
		}
	}
	return uses
}

// version returns the version that made an outcome.
func (c *Chain) version(o *Outcome) *version {
	p := &c.places[o.At]
	if o.Canary {
		return &p.canary
	}
	return &p.current
}
