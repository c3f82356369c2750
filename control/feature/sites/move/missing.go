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

const (
	// maxSearched is for how many paths a search by words is made only to count them. It costs a hundred times as much
	// as finding a namesake, and a scanner leaves any number of paths that have none.
	maxSearched = 10_000
	// trendPages is how many pages of the newest links show where a site's paths have been redirected to so far.
	trendPages, linksPerPage = 4, 5000
)

// Missing is an address that the origin has answered with 404, and that no link answers.
type Missing struct {
	*feedpb.MissingPath
	Suggestion
}

// Survey is what is missing on a site.
type Survey struct {
	// Paths are some of the missing ones: first those that most people have asked for, and then most crawlers.
	Paths []Missing
	// Left is how many of the wanted ones follow, at least.
	Left int
	// Totals says how many of all have each reason. Unless the query asks for them, only the sure reasons are complete.
	Totals map[Reason]int
	// Unsearched is how many paths are in no total, because no page was searched for them.
	Unsearched int
	// Pages is among how many pages suggestions were looked for.
	Pages int
}

// Sure returns how many of all paths have a suggestion that is sure.
func (s *Survey) Sure() (sure int) {
	for reason, total := range s.Totals {
		if reason.IsSure() {
			sure += total
		}
	}
	return sure
}

// Query says which missing paths are wanted.
type Query struct {
	Domain   link.Domain
	OnlySure bool
	// Reasons are those of the wanted paths; none: all.
	Reasons []Reason
	// Totals asks for the totals of all reasons.
	Totals        bool
	Offset, Limit int
	Now           time.Time
}

func (q *Query) wants(reason Reason) bool {
	return (reason.IsSure() || !q.OnlySure) && (len(q.Reasons) == 0 || slices.Contains(q.Reasons, reason))
}

// surveyor is the work on one query.
type surveyor struct {
	Query
	reader    raftstore.Reader
	index     *Index
	isMissing map[string]bool
	// wantsUnsure says that some of the wanted reasons are not sure.
	wantsUnsure bool
	searched    int   // paths that had no namesake
	err         error // the first of looking up links
}

// Survey lists the missing paths of a site with their suggestions. The reader must see all links of the domain.
func (c *Indexes) Survey(ctx context.Context, r raftstore.Reader, q Query) (*Survey, error) {
	index, err := c.get(ctx, r, string(q.Domain), q.Now)
	if err != nil {
		return nil, err
	}
	s := &surveyor{Query: q, reader: r, index: index, isMissing: map[string]bool{}}
	s.wantsUnsure = slices.ContainsFunc(Reasons(), func(r Reason) bool { return !r.IsSure() && q.wants(r) })
	var all []Missing
	err = state.EachMissingPath(r, string(q.Domain), q.Now, func(path *feedpb.MissingPath) error {
		all = append(all, Missing{MissingPath: path})
		s.isMissing[path.GetPath()] = true
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	markQueried(all)
	slices.SortFunc(all, byDemand)
	if err := s.match(ctx, all); err != nil {
		return nil, err
	}
	survey := &Survey{Pages: index.Len(), Totals: map[Reason]int{}}
	for i := 0; i < len(all) && ctx.Err() == nil; i++ {
		s.add(survey, all[i])
	}
	return survey, cmp.Or(s.err, ctx.Err())
}

// markQueried marks /index.php as requested with parameters if /index.php?id=5 is missing too.
func markQueried(all []Missing) {
	queried := map[string]bool{}
	for _, address := range all {
		noteQueried(queried, address.MissingPath)
	}
	for _, address := range all {
		address.Queried = address.GetQueried() || queried[address.GetPath()]
	}
}

func noteQueried(queried map[string]bool, address *feedpb.MissingPath) {
	if address.GetQueried() {
		path, _, _ := strings.Cut(address.GetPath(), "?")
		queried[path] = true
	}
}

// QueriedPaths returns the paths of a site that were missing when they were requested with parameters.
func QueriedPaths(r raftstore.Reader, domain link.Domain, now time.Time) (map[string]bool, error) {
	queried := map[string]bool{}
	err := state.EachMissingPath(r, string(domain), now, func(address *feedpb.MissingPath) error {
		noteQueried(queried, address)
		return nil
	})
	return queried, err
}

func byDemand(a, b Missing) int {
	weightOf := func(path Missing) uint64 { return sitepath.Weight(path.MissingPath) }
	order := cmp.Or(cmp.Compare(b.GetPeople(), a.GetPeople()), cmp.Compare(weightOf(b), weightOf(a)))
	if order != 0 {
		return order
	}
	return strings.Compare(a.GetPath(), b.GetPath())
}

// match gives the paths that have a namesake their suggestion, which may still be one that a link answers.
func (s *surveyor) match(ctx context.Context, all []Missing) error {
	trend := NewTrend()
	for i := 0; i < len(all) && ctx.Err() == nil; i++ {
		path := &all[i]
		if strings.Contains(path.GetPath(), "?") {
			continue
		}
		path.Suggestion = s.index.Match(path.GetPath(), s.isPresent)
		if path.Page != "" {
			trend.Add(path.GetPath(), path.Page)
		}
	}
	err := s.addLinks(trend)
	for i, path := range all {
		all[i].Suggestion = trend.Review(path.GetPath(), path.Suggestion)
	}
	return cmp.Or(err, ctx.Err(), s.matchLinks(all))
}

// matchLinks lets /tours lead to the link tours/, and the other way round: somebody has decided where that goes.
func (s *surveyor) matchLinks(all []Missing) error {
	keys := make([]link.Key, len(all))
	for i, path := range all {
		slug, hadSlash := strings.CutSuffix(path.GetPath()[1:], "/")
		if !hadSlash {
			slug += "/"
		}
		keys[i] = link.Key{Domain: s.Domain, Slug: link.Slug(slug)}
	}
	return state.GetLinks(s.reader, keys, func(i int, l *link.Link) {
		path, to := &all[i], sitepath.Of(l.URL)
		agrees := path.Reason.IsSure() && to == path.Page // Then the page itself is the shorter way.
		if l.State == link.StateActive && !keys[i].Slug.HasQuery() && to != path.GetPath() && !agrees {
			path.Suggestion = Suggestion{"/" + string(keys[i].Slug), SameLink}
		}
	})
}

// addLinks adds the redirects that exist. Without them, what is left after the sure ones would be a trend of its own.
func (s *surveyor) addLinks(trend *Trend) error {
	query := state.LinkQuery{Domain: s.Domain, Limit: linksPerPage}
	for range trendPages {
		links, next, err := state.ListLinks(s.reader, query)
		for _, l := range links {
			path := "/" + string(l.Slug)
			if to := sitepath.Of(l.URL); to != "" && !l.Slug.HasQuery() && !s.isMissing[path] {
				trend.Add(path, to)
			}
		}
		if err != nil || next == 0 {
			return err
		}
		query.After = next
	}
	return nil
}

// add counts a path, and lists it if it is wanted. A scanner's paths that are not listed cost no look at the state.
func (s *surveyor) add(survey *Survey, path Missing) {
	mayBeListed := survey.Left == 0 && s.mayWant(path.Reason)
	isCounted := s.Totals && (path.Page != "" || s.searched < maxSearched)
	if !path.Reason.IsSure() && !mayBeListed && !isCounted {
		survey.Unsearched++
		return
	}
	if s.isAnswered(path.GetPath()) {
		return
	}
	path.Suggestion = s.settle(path)
	survey.Totals[path.Reason]++
	switch {
	case !s.wants(path.Reason):
	case s.Offset > 0:
		s.Offset--
	case len(survey.Paths) == s.Limit:
		survey.Left++
	default:
		survey.Paths = append(survey.Paths, path)
	}
}

// mayWant reports whether a path may be wanted once its match, which is not sure, has been settled.
func (s *surveyor) mayWant(match Reason) bool {
	if match == Alike {
		return s.wants(Alike) || s.wants(None)
	}
	return s.wantsUnsure
}

// settle returns the suggestion for a path that no link answers.
func (s *surveyor) settle(path Missing) Suggestion {
	if _, err := SlugOf(path.GetPath()); err != nil {
		return Suggestion{Reason: None}
	}
	found := path.Suggestion
	if found.Page == "" || found.Reason != SameLink && s.linkAt(found.Page) != nil {
		found = s.search(path.GetPath())
	}
	switch {
	case found.Page == "":
		found.Reason = None
	case found.Reason.IsSure() && path.GetQueried():
		found.Reason = Queried
	}
	return found
}

// search returns the suggestion for an address that has no usable namesake. It is never sure.
func (s *surveyor) search(address string) Suggestion {
	s.searched++
	// A page that a link answers would make a chain.
	isUsable := func(page string) bool { return s.isPresent(page) && s.linkAt(page) == nil }
	if path, query, hasQuery := strings.Cut(address, "?"); hasQuery {
		found := s.index.SuggestForQuery(path, query, isUsable)
		if found.Reason.IsSure() {
			found.Reason = Queried
		}
		return found
	}
	found := s.index.Suggest(address, isUsable)
	if found.Reason.IsSure() { // It is the only one left because links answer its namesakes.
		found.Reason = Several
	}
	return found
}

// isPresent reports whether a page is not known to be missing, as one in a sitemap may be.
func (s *surveyor) isPresent(page string) bool { return !s.isMissing[page] }

// isAnswered reports whether an address has a link. That of its path answers it with any query.
func (s *surveyor) isAnswered(address string) bool {
	path, _, hasQuery := strings.Cut(address, "?")
	return s.linkAt(address) != nil || hasQuery && s.linkAt(path) != nil
}

func (s *surveyor) linkAt(address string) *link.Link {
	found, err := state.GetLink(s.reader, link.Key{Domain: s.Domain, Slug: link.Slug(address[1:])})
	s.err = cmp.Or(s.err, err)
	return found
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
		s.Totals[path.Reason]--
		dropped = append(dropped, path.GetPath())
		return true
	})
	return dropped
}
