package state

import (
	"slices"
	"strings"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxLadder is how many steps of a ladder are returned.
const MaxLadder = 32

// checkCycle refuses a live code that the codes following it would lead back to; a nil outcome is no
// refusal.
func (a *applier) checkCycle(stored *statepb.Link) (*statepb.Outcome, error) {
	next := stored.GetLive().GetNext()
	if next == "" { // as with nearly all links
		return nil, nil
	}
	folds, err := a.folds(stored.GetDomain())
	if err != nil {
		return nil, err
	}
	nameable, err := a.nameable()
	if err != nil {
		return nil, err
	}
	way, isShown := []string{stored.GetSlug()}, true
	seen := map[uint64]bool{stored.GetId(): true} // the stored version of the link itself is being replaced
	for next != "" {
		if folds {
			next = string(link.Slug(next).Fold())
		}
		if next == stored.GetSlug() || slices.Contains(stored.GetAliases(), next) { // which may not be stored yet
			return refuse(statepb.Refusal_REFUSAL_CYCLE, strings.Join(append(way, stored.GetSlug()), " → ")), nil
		}
		_, step, _, err := linkOf(a.batch, flatKey(stored.GetDomain(), next))
		if err != nil || step == nil || step.GetDeletedAt() != 0 || seen[step.GetId()] {
			return nil, err // the next link is missing, or the cycle is another one
		}
		seen[step.GetId()] = true
		if isShown {
			way = append(way, step.GetSlug())
		}
		if isShown && !isIn(nameable, step) {
			way, isShown = append(way, "…"), false
		}
		next = step.GetLive().GetNext()
	}
	return nil, nil // no cycle
}

// checkFoldedCycles refuses to let a domain fold case if its live codes would then form a cycle; a nil
// outcome means that it is allowed.
func (a *applier) checkFoldedCycles(domain string) (*statepb.Outcome, error) {
	codes, err := LiveCodes(a.batch)
	if err != nil {
		return nil, err
	}
	codes = slices.DeleteFunc(codes, func(l *link.Link) bool { return string(l.Domain) != domain || l.Live.Next == "" })
	named := map[link.Slug]*link.Link{}
	for _, l := range codes {
		named[l.Slug.Fold()] = l
		for _, alias := range l.Aliases {
			named[link.Slug(alias).Fold()] = l
		}
	}
	for _, l := range codes {
		way := []string{string(l.Slug)}
		for step := named[l.Live.Next.Fold()]; step != nil && len(way) <= len(codes); step = named[step.Live.Next.Fold()] {
			if way = append(way, string(step.Slug)); step == l {
				return refuse(statepb.Refusal_REFUSAL_CYCLE, strings.Join(way, " → ")), nil
			}
		}
	}
	return nil, nil // no cycle
}

// Ladders returns the chains of live codes that follow one another, each from a code that follows
// no other. Codes without a successor or predecessor are left out.
func Ladders(r raftstore.Reader) (ladders [][]*link.Link, err error) {
	codes, err := LiveCodes(r)
	if err != nil {
		return nil, err
	}
	next := func(l *link.Link) (*link.Link, error) {
		if l.Live == nil || l.Live.Next == "" {
			return nil, nil // it is the last one
		}
		return GetLink(r, link.Key{Domain: l.Domain, Slug: l.Live.Next})
	}
	follow := map[string]bool{} // ids of those that others lead to
	for _, l := range codes {
		to, err := next(l)
		if err != nil {
			return nil, err
		}
		if to != nil {
			follow[to.ID] = true
		}
	}
	for _, l := range codes {
		if follow[l.ID] {
			continue
		}
		ladder := []*link.Link{}
		for step := l; step != nil && len(ladder) < MaxLadder; {
			ladder = append(ladder, step)
			if step, err = next(step); err != nil {
				return nil, err
			}
		}
		if len(ladder) > 1 {
			ladders = append(ladders, ladder)
		}
	}
	return ladders, nil
}
