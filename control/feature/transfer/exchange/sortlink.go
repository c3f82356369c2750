package exchange

import (
	"errors"
	"fmt"
	"strings"

	"suodi/control/feature/transfer/patterns"
	"suodi/control/protocol/link"
)

// sortLink keeps a link what it is, unless it would take paths from a rule that came first, or has other paths than its
// redirect.
func (s *sorter) sortLink(c *candidate) {
	rule := &c.rules[0]
	if exact, isExact := rule.Exact(); isExact && !c.row.Link.Slug.IsPrefix() && !c.row.Link.Forward.Path {
		s.noteAddress(c, exact)
		if s.reader.isSite(c.domain) && (exact.AnySlash || strings.HasSuffix(exact.Path, "/")) {
			c.address = &exact
		}
		return
	}
	earlier := s.setOf(c.domain).Overlapping(rule)
	if earlier != 0 || !s.hasSamePaths(c) {
		s.preferRule(c, earlier)
		return
	}
	path := pathOf(&c.row.Link)
	if above := s.linkAbove(c.domain, path); above != 0 {
		c.err = patterns.HeldBackError{Row: above, IsCovered: true}
		return
	}
	isAbove := c.row.Link.Slug.IsPrefix() || c.row.Link.Forward.Path
	if isAbove && !c.ifMissing && s.reader.isSite(c.domain) {
		s.above[link.Key{Domain: c.domain, Slug: link.Slug(path)}] = c.row.Number
	}
	s.meetSparing(c, false)
	if c.row.Link.Slug == "*" { // Its rule gets what links never do: the bare domain, and paths that begin with a dot.
		s.addBesideLink(c)
	}
}

// hasSamePaths reports whether a link for the paths below one answers those that its redirect does. Without an origin
// no page can be lost, so it may answer more there, and a slash at the end makes no difference.
func (s *sorter) hasSamePaths(c *candidate) bool {
	l, rule := &c.row.Link, &c.rules[0]
	if l.Slug == "*" || !l.Slug.IsPrefix() && !l.Forward.Path {
		return true
	}
	path, matches := pathOf(l), rule.PathMatcher()
	if matches("/elsewhere" + path + "/") {
		return false
	}
	return !s.reader.isSite(c.domain) || matches(path) && matches(path+"/") && !matches(path+"x")
}

// preferRule makes a rule of what could be a link, if it can. earlier is the row of a rule that it may overlap, or 0.
func (s *sorter) preferRule(c *candidate, earlier uint64) {
	err := s.add(c, c.rules)
	switch {
	case err == nil:
		c.isRule = true
		return
	case errors.Is(err, patterns.ErrLoop):
		c.err = err
	case earlier != 0:
		c.lose(overtakes(earlier))
	case s.reader.options.Filters != nil:
		c.lose(isOnlyLink + err.Error())
	}
	s.found.hasPrefixOnSite = s.found.hasPrefixOnSite || c.row.Link.Slug.IsPrefix() && s.reader.isSite(c.domain)
}

// addBesideLink adds the rule of a link for all paths.
func (s *sorter) addBesideLink(c *candidate) {
	switch err := s.add(c, c.rules); {
	case err == nil:
		s.besideLinks[c.row.Number] = true
	case errors.Is(err, patterns.ErrLoop):
		c.err = err
	case c.rules[0].PathMatcher()("/"):
		c.lose(notForRoot)
	}
}

const (
	notForRoot = "also matches the bare domain, which cannot be a link; make it the domain's root URL"
	isOnlyLink = "is a link, which comes before all patterns, because it "
)

func overtakes(row uint64) string {
	return fmt.Sprintf("matches what row %d does, which the old server tried first; here links come before patterns, so delete this link if that row should apply", row)
}

// noteAddress notes how the link for one address differs from its redirect.
func (s *sorter) noteAddress(c *candidate, exact patterns.Exact) {
	if above := s.linkAbove(c.domain, exact.Path); above != 0 {
		c.err = patterns.HeldBackError{Row: above, IsCovered: true}
		return
	}
	if earlier := s.setOf(c.domain).Answering(exact); earlier != 0 {
		c.lose(overtakes(earlier))
	}
	if slashed := (patterns.Exact{Path: exact.Path + "/", Query: exact.Query}); exact.AnySlash {
		if earlier := s.setOf(c.domain).Answering(slashed); earlier != 0 {
			c.lose(overtakes(earlier))
		}
	}
	s.linked[link.Key{Domain: c.domain, Slug: link.Slug(exact.Path)}] = true
	s.found.hasBareDot = s.found.hasBareDot || exact.HasBareDot
	s.found.hasQueries = s.found.hasQueries || exact.Query != ""
	if strings.HasSuffix(exact.Path, "/") && !s.reader.isSite(c.domain) {
		s.found.hasSlashOutOfSite = true
	}
}

// linkAbove returns the row of an earlier link on a site that answers all paths below one, among them a decoded path;
// 0: none. Edges would prefer a longer link to it, which the old server did not.
func (s *sorter) linkAbove(domain link.Domain, path string) uint64 {
	for len(s.above) > 0 {
		if row := s.above[link.Key{Domain: domain, Slug: link.Slug(path)}]; row != 0 || path == "" {
			return row
		}
		path = path[:max(0, strings.LastIndexByte(path, '/'))]
	}
	return 0
}

// pathOf returns the path of a link, without what stands for the paths below it; "" for all of a domain.
func pathOf(l *link.Link) string {
	return strings.TrimSuffix("/"+string(l.Slug), "/*")
}
