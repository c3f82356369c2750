package state

import (
	"slices"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// maxChain is through how many links one may lead, on all its ways together. It bounds the work of a write, and must
// be the same on all nodes.
const maxChain = 100

// way is the links that a visitor has passed, in order.
type way []match

// isRepeatedBy reports whether a step shows that a way never ends: it has been at its address, or its link makes the
// address longer each time. The second meeting with a link proves nothing yet, because the path may be another.
func (w way) isRepeatedBy(step match) bool {
	shorter := 0
	for _, earlier := range w {
		if earlier.address == step.address {
			return true
		}
		if earlier.link.GetId() == step.link.GetId() && len(earlier.target) < len(step.target) {
			shorter++
		}
	}
	return shorter > 1
}

// String returns the addresses with arrows between them.
func (w way) String() string {
	shown := make([]string, len(w))
	for i, step := range w {
		shown[i] = step.shownOn(w[0].domain)
	}
	return strings.Join(shown, " → ")
}

// seenWithin returns a way up to the first link after its own that is not in a reach.
func (w way) seenWithin(see *auth.Reach) way {
	for i := 1; i < len(w); i++ {
		if w[i].link.GetId() != w[0].link.GetId() && !isIn(see, w[i].link) {
			return w[:i+1]
		}
	}
	return w
}

// loopSearch follows all ways from a link.
type loopSearch struct {
	*chainFinder
	way    way
	passed int              // links so far
	ended  map[address]bool // from which all ways end
}

// refuseLoops refuses a link from which a way never ends; a nil outcome is no refusal.
func (f *chainFinder) refuseLoops(stored *statepb.Link) (*statepb.Outcome, error) {
	for _, slug := range slugsOf(stored) {
		starts := []match{ownMatch(stored, slug)}
		if stored.GetForwardPath() {
			starts = append(starts, ownMatch(stored, slug+"/*"))
		}
		for _, start := range starts {
			search := loopSearch{chainFinder: f, ended: map[address]bool{}}
			if out, err := search.from(start); out != nil || err != nil {
				return out, err
			}
		}
	}
	return nil, nil
}

func (s *loopSearch) from(step match) (*statepb.Outcome, error) {
	isLoop := s.way.isRepeatedBy(step)
	s.way = append(s.way, step)
	s.passed++
	switch {
	case isLoop:
		return refuse(statepb.Refusal_REFUSAL_LOOP, s.shownLoop()), nil
	case s.passed > 1+maxChain:
		const shown = 5
		beginning := s.way[:min(len(s.way), shown)].seenWithin(s.nameable)
		return refuse(statepb.Refusal_REFUSAL_LONG_CHAIN, beginning.String()), nil
	}
	l := ToLink(step.link, link.Revision{})
	targets := l.Targets()
	for _, url := range l.Redirects() {
		if slices.Contains(targets, url) {
			url = step.forward(l, url)
		}
		if out, err := s.to(step.domain, url); out != nil || err != nil {
			return out, err
		}
	}
	s.way = s.way[:len(s.way)-1]
	s.ended[step.address] = true
	return nil, nil
}

// shownLoop returns the way that has turned out to be a loop, as far as it may be shown.
func (s *loopSearch) shownLoop() string {
	seen := s.way.seenWithin(s.nameable)
	if len(seen) < len(s.way) {
		return seen.String() + " → …"
	}
	return seen.String()
}

// to goes on to a URL of a domain's link.
func (s *loopSearch) to(domain, url string) (*statepb.Outcome, error) {
	at, isOurs, err := s.addressOf(domain, url)
	if err != nil || !isOurs || s.ended[at] {
		return nil, err
	}
	next, err := s.find(at)
	if err != nil || !next.passes() {
		return nil, err
	}
	return s.from(next)
}

// leadsInside reports whether any address that a link redirects to is one of the cluster's.
func (f *chainFinder) leadsInside(stored *statepb.Link) (is bool, err error) {
	hasRedirect(stored, func(url string) bool {
		_, is, err = f.addressOf(stored.GetDomain(), url)
		return is || err != nil
	})
	return is, err
}

// refuseWritten refuses a link that would lead into a loop once it is stored; a nil outcome is no refusal.
func (f *chainFinder) refuseWritten(stored, old *statepb.Link) (*statepb.Outcome, error) {
	inside, err := f.leadsInside(stored)
	if err != nil || !inside || old != nil && leadAlike(stored, old) {
		return nil, err
	}
	f.written = stored
	defer func() { f.written = nil }()
	return f.refuseLoops(stored)
}

// leadAlike reports whether two versions of a link lead from the same addresses to the same ones. Deleting a link may
// leave others in a loop, whose other fields can still be changed.
func leadAlike(stored, old *statepb.Link) bool {
	is, was := ToLink(stored, link.Revision{}), ToLink(old, link.Revision{})
	return slices.Equal(slugsOf(stored), slugsOf(old)) && slices.Equal(is.Redirects(), was.Redirects()) &&
		is.Forward == was.Forward && is.IfMissing == was.IfMissing
}

// checkLoops refuses a link that would lead visitors in a circle; a nil outcome is no refusal.
func (a *applier) checkLoops(stored, old *statepb.Link) (_ *statepb.Outcome, err error) {
	a.chains.reader = a.batch
	a.chains.nameable, err = a.nameable()
	if err != nil {
		return nil, err
	}
	return a.chains.refuseWritten(stored, old)
}

// checkFoldedLoops refuses to let a domain fold case if its links would then form a loop; a nil outcome is no refusal.
// spelled has the slugs that would be renamed, by their folded form.
func (a *applier) checkFoldedLoops(domain string, spelled map[string][]string) (out *statepb.Outcome, err error) {
	version, err := ClusterVersion(a.batch)
	if err != nil || version < PathsVersion {
		return nil, err
	}
	nameable, err := a.nameable()
	if err != nil {
		return nil, err
	}
	finder := chainFinder{reader: a.batch, nameable: nameable, spelled: spelled}
	d, err := finder.domain(domain)
	if err != nil {
		return nil, err
	}
	d.foldsCase = true
	hasCapitals := func(text string) bool { return string(link.Slug(text).Fold()) != text }
	mayChange := func(url string) bool { return hasCapitals(url) || strings.Contains(url, "%") }
	walkErr := EachLink(a.batch, LinkQuery{Domain: link.Domain(domain)}, link.Key{}, func(l *link.Link) bool {
		stored := FromLink(l)
		if slices.ContainsFunc(slugsOf(stored), hasCapitals) || hasRedirect(stored, mayChange) {
			stored.Id, _ = ParseID(l.ID) // It was just formatted.
			out, err = finder.refuseLoops(stored)
		}
		return out == nil && err == nil
	})
	if walkErr != nil {
		return nil, walkErr
	}
	return out, err
}

// AddressProblem puts a refusal of where a link is or leads into words; they are empty for other refusals. Imports
// store them: changing them breaks compatibility.
func AddressProblem(why statepb.Refusal, detail string) (field, text string) {
	switch why {
	case statepb.Refusal_REFUSAL_LOOP:
		return "url", "would send visitors in a circle: " + detail + "; change or delete one of these links"
	case statepb.Refusal_REFUSAL_LONG_CHAIN:
		return "url", "would lead through more than 100 other links: " + detail + " …; specify the final address"
	case statepb.Refusal_REFUSAL_FORMS_FULL:
		return "slug", "would give " + detail + " more than 1,000 combinations of parameter names; " +
			"leave out the parameters that do not decide where it leads"
	case statepb.Refusal_REFUSAL_OVERRIDE:
		return "slug", "would take the visitors of /" + detail + " from a link that you cannot change; " +
			"choose another, or ask somebody who can"
	case statepb.Refusal_REFUSAL_TWIN:
		return "slug", "looks the same as the link " + detail + ", from which it differs only in the invisible U+FE0F; " +
			"choose another, or change that link"
	}
	return "", ""
}
