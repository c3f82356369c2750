package feedsim

import (
	"fmt"
	"strconv"

	"suodi/bench/load"
	"suodi/bench/peer"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// Of every round of changes, the first updates change the destinations of permanent links; the
// others create or delete spare links.
const (
	round   = 10
	updates = 8
)

// links are all links and their changes. Numbers below stay.count are permanent links, the
// others spare ones; slugs are load.AppendSlug's.
type links struct {
	stay, spare cycle
	guard       link.Platforms
}

func newLinks(count uint64) (links, error) {
	spare := max(count/10, 2)
	if count == 0 || count+spare > min(load.MaxMade, 1<<32-1) {
		return links{}, fmt.Errorf("links: must be from 1 to %d, not %d", uint64(1<<32-1)/11*10, count)
	}
	entry, known := visit.Shipped().ByID(peer.Guard)
	if !known {
		return links{}, fmt.Errorf("unknown platform %s", peer.Guard)
	}
	var guard abi.Set
	guard.Add(entry.Number)
	return links{stay: newCycle(count), spare: newCycle(spare), guard: link.Platforms(guard)}, nil
}

// all returns the number of links, including deleted ones.
func (l links) all() uint64 { return l.stay.count + l.spare.count }

// changed returns the link that the c-th change (from 0) changes, and its version afterwards:
// the number of its changes.
func (l links) changed(c uint64) (number, version uint64) {
	at, of := c%round, c/round
	if at < updates {
		return l.stay.turn(of*updates + at)
	}
	number, version = l.spare.turn(of*(round-updates) + at - updates)
	return l.stay.count + number, version
}

// changedBy is the inverse of changed: it returns the total number of changes when a link got
// its version; 0 for version 0.
func (l links) changedBy(number, version uint64) uint64 {
	switch {
	case version == 0:
		return 0
	case number < l.stay.count:
		t := l.stay.turnOf(number, version)
		return t/updates*round + t%updates + 1
	}
	t := l.spare.turnOf(number-l.stay.count, version)
	return t/(round-updates)*round + t%(round-updates) + updates + 1
}

// version returns a link's version after a total number of changes.
func (l links) version(number, changes uint64) uint64 {
	of, at := changes/round, changes%round
	if number < l.stay.count {
		return l.stay.turns(number, of*updates+min(at, updates))
	}
	return l.spare.turns(number-l.stay.count, of*(round-updates)+max(at, updates)-updates)
}

// exists reports whether a link exists in a version. At first, every other spare link does.
func (l links) exists(number, version uint64) bool {
	return number < l.stay.count || (number-l.stay.count+version)%2 == 0
}

// appendLocation appends the destination of a link in a version.
func appendLocation(dst []byte, number, version uint64) []byte {
	dst = load.AppendSlug(append(dst, peer.Location...), number)
	if version == 0 {
		return dst
	}
	return strconv.AppendUint(append(dst, '.'), version, 36)
}

// record returns a link's record in a version; nil when it does not exist.
func (l links) record(number, version uint64, revision link.Revision) ([]byte, error) {
	if !l.exists(number, version) {
		return nil, nil
	}
	return link.EncodeRecord(link.RecordFields{
		Kind: link.KindRedirect, State: link.StateActive, Status: 302, Revision: revision,
		Destination: string(appendLocation(nil, number, version)), Guard: l.guard,
	})
}

// cycle repeats the numbers below count in a pseudo-random order: turn t has the number t·step
// modulo count.
type cycle struct {
	count, step uint64
	inverse     uint64 // of step, modulo count
}

func newCycle(count uint64) cycle {
	// With a step near the golden ratio, consecutive turns are far apart. Below 2^32 no
	// product overflows.
	for step := max(count*618/1000, 1); ; step++ {
		if inverse, ok := invert(step, count); ok {
			return cycle{count: count, step: step, inverse: inverse}
		}
	}
}

// turn returns the number of turn t, and how many turns the number has had including it.
func (c cycle) turn(t uint64) (number, turns uint64) {
	return t % c.count * c.step % c.count, t/c.count + 1
}

// first returns a number's first turn.
func (c cycle) first(number uint64) uint64 { return number * c.inverse % c.count }

// turnOf is the inverse of turn.
func (c cycle) turnOf(number, turns uint64) uint64 { return c.first(number) + (turns-1)*c.count }

// turns returns how many turns a number has had after a total of all turns.
func (c cycle) turns(number, all uint64) uint64 {
	first := c.first(number)
	if all <= first {
		return 0
	}
	return (all-first-1)/c.count + 1
}

// invert returns the inverse of a modulo m, if they are coprime (extended Euclid).
func invert(a, m uint64) (inverse uint64, ok bool) {
	if m == 1 {
		return 0, true
	}
	r0, r1 := int64(m), int64(a%m)
	t0, t1 := int64(0), int64(1)
	for r1 != 0 {
		q := r0 / r1
		r0, r1 = r1, r0-q*r1
		t0, t1 = t1, t0-q*t1
	}
	if t0 < 0 {
		t0 += int64(m)
	}
	return uint64(t0), r0 == 1
}
