package move

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sitepath"
	"suodi/control/state"
	"suodi/raftstore"
)

// Missing is a path that the origin has answered with 404, and that no link answers.
type Missing struct {
	*feedpb.MissingPath
	Suggestion
}

// Survey is what is missing on a site.
type Survey struct {
	// Paths are some of the missing ones: first those that most people have asked for, and then most crawlers.
	Paths []Missing
	// More says that further ones follow.
	More bool
	// Sure is how many of all have a suggestion that is sure.
	Sure int
	// Pages is among how many pages suggestions were looked for.
	Pages int
}

// Query says which missing paths are wanted.
type Query struct {
	Domain        link.Domain
	OnlySure      bool
	Offset, Limit int
	Now           time.Time
}

// surveyor is the work on one query.
type surveyor struct {
	Query
	reader    raftstore.Reader
	index     *Index
	isMissing map[string]bool
	err       error // the first of looking up links
}

// Survey lists the missing paths of a site with their suggestions. The reader must see all links of the domain.
func (c *Indexes) Survey(ctx context.Context, r raftstore.Reader, q Query) (*Survey, error) {
	index, err := c.get(ctx, r, string(q.Domain), q.Now)
	if err != nil {
		return nil, err
	}
	s := &surveyor{Query: q, reader: r, index: index, isMissing: map[string]bool{}}
	var all []*feedpb.MissingPath
	err = state.EachMissingPath(r, string(q.Domain), q.Now, func(path *feedpb.MissingPath) error {
		all = append(all, path)
		s.isMissing[path.GetPath()] = true
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, byDemand)
	survey := &Survey{Pages: index.Len()}
	for i := 0; i < len(all) && ctx.Err() == nil; i++ {
		s.add(survey, all[i])
	}
	return survey, cmp.Or(s.err, ctx.Err())
}

func byDemand(a, b *feedpb.MissingPath) int {
	order := cmp.Or(cmp.Compare(b.GetPeople(), a.GetPeople()), cmp.Compare(sitepath.Weight(b), sitepath.Weight(a)))
	if order != 0 {
		return order
	}
	return strings.Compare(a.GetPath(), b.GetPath())
}

// add counts a path, and lists it if it is wanted. A scanner's paths that are not listed cost no look at the state.
func (s *surveyor) add(survey *Survey, path *feedpb.MissingPath) {
	match := s.index.Match(path.GetPath(), s.isPresent)
	mayBeSure := match.Reason.IsSure() && !path.GetQueried()
	if !mayBeSure && (s.OnlySure || survey.More) || s.hasLink(path.GetPath()) {
		return
	}
	isSure := mayBeSure && mayBeSlug(path.GetPath()) && !s.hasLink(match.Page)
	if isSure {
		survey.Sure++
	}
	switch {
	case s.OnlySure && !isSure:
	case s.Offset > 0:
		s.Offset--
	case len(survey.Paths) == s.Limit:
		survey.More = true
	case isSure:
		survey.Paths = append(survey.Paths, Missing{path, match})
	default:
		survey.Paths = append(survey.Paths, Missing{path, s.guess(path)})
	}
}

func mayBeSlug(path string) bool {
	_, err := SlugOf(path)
	return err == nil
}

// guess returns the suggestion for a path that has no sure one.
func (s *surveyor) guess(path *feedpb.MissingPath) Suggestion {
	if !mayBeSlug(path.GetPath()) {
		return Suggestion{}
	}
	// A page that a link answers would make a chain.
	found := s.index.Suggest(path.GetPath(), func(page string) bool { return s.isPresent(page) && !s.hasLink(page) })
	switch {
	case !found.Reason.IsSure():
	case path.GetQueried():
		found.Reason = Queried
	default: // It is the only one left because links answer its namesakes.
		found.Reason = Several
	}
	return found
}

// isPresent reports whether a page is not known to be missing, as one in a sitemap may be.
func (s *surveyor) isPresent(page string) bool { return !s.isMissing[page] }

func (s *surveyor) hasLink(path string) bool {
	found, err := state.GetLink(s.reader, link.Key{Domain: s.Domain, Slug: link.Slug(path[1:])})
	s.err = cmp.Or(s.err, err)
	return found != nil
}

// DropRedirected takes the paths off a survey that an edge redirects by now, although no link has them as its slug:
// rules do that, and links for all paths below theirs. Without an edge that answers, they stay. It returns those
// that it has taken off.
func (s *Survey) DropRedirected(ctx context.Context, edge Edge) (dropped []string) {
	targets := make([]string, len(s.Paths))
	for i, path := range s.Paths {
		targets[i] = sitepath.Escaped(path.GetPath())
	}
	answers, _ := edge.try(ctx, targets, false) // What was answered before an error is used.
	s.Paths = slices.DeleteFunc(s.Paths, func(path Missing) bool {
		if !isRedirect(answers[sitepath.Escaped(path.GetPath())]) {
			return false
		}
		if path.Reason.IsSure() {
			s.Sure--
		}
		dropped = append(dropped, path.GetPath())
		return true
	})
	return dropped
}
