// Package linkhistory has the rules for the versions of a link: what undoing and renaming make of it, how a version
// is stored, and who made each one. It knows no HTTP.
package linkhistory

import (
	"cmp"
	"errors"
	"slices"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// ErrNothingToUndo means that no earlier version differs from the current one.
var ErrNothingToUndo = errors.New("the link has not changed since it was created: there is nothing to undo")

// SameSlugError refuses to rename a link to the slug that it has, however that was spelled.
type SameSlugError struct{ Slug string }

func (e *SameSlugError) Error() string { return "the link already has the slug " + e.Slug }

// Versions are those of a link that are kept, the current one first.
type Versions []state.LinkVersion

// Read returns the versions of a link; none: there is no such link.
func Read(r raftstore.Reader, key link.Key) (Versions, error) {
	current, err := state.GetLink(r, key)
	if err != nil || current == nil {
		return nil, err
	}
	earlier, err := state.LinkVersions(r, current.Key(), state.MaxVersions)
	if err != nil {
		return nil, err
	}
	return append(Versions{{Link: current}}, earlier...), nil
}

// Index returns the position of the version with a revision, or -1.
func (v Versions) Index(revision link.Revision) int {
	return slices.IndexFunc(v, func(version state.LinkVersion) bool { return version.Link.Revision == revision })
}

// Author returns the id of who made a version; empty: that was recorded with a version that is not kept any more.
func (v Versions) Author(i int) string {
	if i+1 < len(v) {
		return v[i+1].ReplacedBy
	}
	if oldest := v[i].Link; oldest.UpdatedAt.Equal(oldest.CreatedAt) {
		return oldest.CreatedBy
	}
	return ""
}

// Undo returns the link as it was before its last change. It skips changes that only concerned the case of slugs, if
// the domain has come to ignore that: undoing one would change nothing.
func (v Versions) Undo(checker *catalog.Checker) (*link.Link, error) {
	for _, version := range v[1:] {
		l := version.Link
		spelling := slugsOf(l)
		if err := normalize(checker, l); err != nil {
			return nil, err
		}
		if slices.Equal(spelling, slugsOf(l)) {
			return v.succeed(checker, l)
		}
		changes, err := checker.Diff(l, v[0].Link)
		if err != nil {
			return nil, err
		}
		if len(changes) > 0 {
			return v.succeed(checker, l)
		}
	}
	return nil, ErrNothingToUndo
}

// Restore returns the link as it was in one of its versions.
func (v Versions) Restore(checker *catalog.Checker, i int) (*link.Link, error) {
	if err := normalize(checker, v[i].Link); err != nil {
		return nil, err
	}
	return v.succeed(checker, v[i].Link)
}

// normalize checks an old version against itself, so that values that were valid then are accepted even if a platform
// was retired, or a domain added, since.
func normalize(checker *catalog.Checker, l *link.Link) error { return checker.Normalize(l, new(*l)) }

// succeed prepares an old version to follow the current one.
func (v Versions) succeed(checker *catalog.Checker, l *link.Link) (*link.Link, error) {
	current := v[0].Link
	if err := checker.CheckPlace(l, current); err != nil {
		return nil, err
	}
	l.PassKey = cmp.Or(current.PassKey, l.PassKey) // Valid passes stay valid, and revoked ones revoked.
	return l, nil
}

func slugsOf(l *link.Link) []string { return append([]string{string(l.Slug)}, l.Aliases...) }

// Rename gives a link another slug. With keepOld, the old one becomes an alias.
func Rename(checker *catalog.Checker, l *link.Link, slug string, keepOld bool) error {
	old := *l
	l.Slug = link.Slug(slug)
	l.Aliases = slices.Clone(l.Aliases)
	if keepOld {
		l.Aliases = append(l.Aliases, string(old.Slug))
	}
	if err := checker.Normalize(l, &old); err != nil {
		return err
	}
	if l.Slug == old.Slug {
		return &SameSlugError{Slug: slug}
	}
	return nil
}

// NewVersion returns the operation that replaces old by l, which may have another slug. The link must have the
// revision want, or if this is nil, that of old.
func NewVersion(l, old *link.Link, want *feedpb.Revision) *statepb.Operation {
	expected := cmp.Or(want, feed.FromRevision(old.Revision))
	l.LastSlot = max(l.LastSlot, old.LastSlot) // The ids of groups are not reused, even after an undo.
	if l.Slug == old.Slug {
		update := &statepb.UpdateLink{Link: state.FromLink(l), Expected: expected}
		return &statepb.Operation{Operation: &statepb.Operation_UpdateLink{UpdateLink: update}}
	}
	rename := &statepb.RenameLink{
		Domain: string(old.Domain), Slug: string(old.Slug), Link: state.FromLink(l), Expected: expected,
	}
	return &statepb.Operation{Operation: &statepb.Operation_RenameLink{RenameLink: rename}}
}
