package state

import (
	"slices"
	"strings"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// A link answers more addresses than its slug: with a query, with a slash or punctuation after it, and perhaps all
// paths below it. A new link at one of these takes its visitors, so it needs the right to change that link.

// catchAll is the slug of the link that answers every address of a domain that no other link has.
const catchAll = "*"

// checkOverrides refuses a link that would take visitors from one that the command's user may not change; a nil outcome
// is no refusal.
func (a *applier) checkOverrides(stored, old *statepb.Link) (*statepb.Outcome, error) {
	if a.grant.Change.Has(stored.GetDomain(), "", "") { // as with nearly all imports
		return nil, nil
	}
	isChecked, err := hasVersion(a.batch, followedVersion)
	if err != nil || !isChecked {
		return nil, err
	}
	a.chains.reader = a.batch
	had := claimsOf(old)
	for _, slug := range claimsOf(stored) {
		if slices.Contains(had, slug) {
			continue
		}
		overrides, err := a.overridesOthers(stored, slug)
		if err != nil {
			return nil, err
		}
		if overrides {
			return refuse(statepb.Refusal_REFUSAL_OVERRIDE, slug), nil
		}
	}
	return nil, nil
}

// claimsOf returns a link's slugs, and those of the prefix links that it stands in for; l may be nil.
func claimsOf(l *statepb.Link) []string {
	claims := slugsOf(l)
	if !l.GetForwardPath() {
		return claims
	}
	for _, slug := range slugsOf(l) {
		claims = append(claims, slug+"/*")
	}
	return claims
}

// overridesOthers reports whether a link that the command's user may not change answers at a slug so far.
func (a *applier) overridesOthers(stored *statepb.Link, slug string) (bool, error) {
	answering, err := a.chains.answering(stored.GetDomain(), slug)
	switch {
	case err != nil || answering != nil && answering.GetId() == stored.GetId():
		return false, err
	case slug == catchAll: // Edges try it before they take punctuation off the slug of any other link.
		return true, nil
	case answering == nil || answering.GetSlug() == catchAll: // That is only for what is left over.
		return false, nil
	}
	return !isIn(a.grant.Change, answering), nil
}

// answering returns the link that a visit to a slug gets; nil if there is none.
func (f *chainFinder) answering(domain, slug string) (*statepb.Link, error) {
	found, err := f.find(address{domain, "/" + link.Slug(slug).Escaped()})
	if err != nil || found.link != nil || link.Slug(slug).IsPrefix() {
		return found.link, err
	}
	d, err := f.domain(domain)
	if err != nil || d.isLiteral {
		return nil, err
	}
	return f.linkAt(domain, withoutPunctuation(slug))
}

// withoutPunctuation returns a slug without its query, and without what edges take for the text around a link. It names
// the signs that are usual there, because Unicode's tables may differ between two versions of this program.
func withoutPunctuation(slug string) string {
	if end := strings.IndexAny(slug, "? 　，。、；：！？…（）【】「」《》“”‘’"); end >= 0 {
		slug = slug[:end]
	}
	return strings.TrimRight(slug, ".,;:!'\")]}>*_~|/")
}
