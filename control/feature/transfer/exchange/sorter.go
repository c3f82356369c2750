package exchange

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"suodi/control/feature/transfer/patterns"
	"suodi/control/protocol/link"
)

// sorter is a source of a server's redirects that has sorted them into links and rules. Edges try links first, so it
// has to know which redirects the old server tried before which: it reads ahead, and decides in that order.
type sorter struct {
	source
	reader *Reader
	ahead  []read
	looked bool

	sets     map[link.Domain]*patterns.Set
	budget   patterns.Budget
	admitted []RuleSet
	byRow    map[uint64]*sorting // of the rows that have rules in a set
	found    findings
}

// findings are what the reader of a file should be told once.
type findings struct {
	patterns          int // rows that would be rules, if the importer could push them
	hasBareDot        bool
	hasQueries        bool
	hasSlashOutOfSite bool // a slash at the end of a path may matter, on a domain without an origin
	hasPrefixOnSite   bool
}

// sorting says what a record is besides, or instead of, the link that its line alone makes.
type sorting struct {
	isLink bool // its line alone makes a link
	// isRule says that it makes no link: it is in a rule set, or needs nothing.
	isRule bool
	// err replaces why it is not a link.
	err error
	// address replaces the link's slug, and redirect all else.
	address  *patterns.Exact
	redirect *patterns.Rule
	lost     []Loss
}

func (s *sorting) lose(text string) { s.lost = append(s.lost, Loss{"pattern", text}) }

// How many redirects are read ahead, and how many bytes. Later ones can only be links.
const (
	maxSorted      = 1 << 18
	maxSortedBytes = 32 << 20
)

func (s *sorter) next() (Record, error) {
	if !s.looked {
		s.lookAhead()
	}
	if len(s.ahead) == 0 {
		return s.source.next()
	}
	first := s.ahead[0]
	s.ahead[0] = read{}
	s.ahead = s.ahead[1:]
	return first.record, first.end
}

// lookAhead reads the file and sorts its redirects.
func (s *sorter) lookAhead() {
	s.looked = true
	type placed struct {
		at   int
		rank patterns.Rank
	}
	var order []placed
	hosts := map[link.Domain]bool{}
	for size, end := 0, error(nil); end == nil && len(s.ahead) < maxSorted && size < maxSortedBytes; {
		var record Record
		record, end = s.source.next()
		size += record.Size()
		s.ahead = append(s.ahead, read{record, end})
		rules, err := s.reader.translate(record)
		switch {
		case err == nil:
			order = append(order, placed{len(s.ahead) - 1, rules[0].Rank})
			hosts[canonical(hostOf(&rules[0]))] = true
		case !errors.Is(err, patterns.ErrNotRedirect): // Sorting it finds the error again.
			order = append(order, placed{at: len(s.ahead) - 1})
		}
	}
	// A file that is for several hosts does not move to one domain as a whole, if it has rules for that one.
	s.reader.keepsHosts = len(hosts) > 1 && (hosts[""] || hosts[s.reader.options.Domain])
	slices.SortStableFunc(order, func(a, b placed) int { return a.rank.Compare(b.rank) })
	for _, next := range order {
		s.sort(&s.ahead[next.at].record)
	}
	s.admitAll()
	s.sets, s.byRow = nil, nil
}

func hostOf(rule *patterns.Rule) link.Domain {
	if len(rule.Hosts) == 0 {
		return ""
	}
	return link.Domain(rule.Hosts[0])
}

// candidate is a record while it is sorted.
type candidate struct {
	*sorting
	row    Row // as its line alone makes it
	domain link.Domain
	rules  []patterns.Rule
}

// sort decides what a record is.
func (s *sorter) sort(record *Record) {
	c := candidate{sorting: &sorting{}, row: Row{Number: record.Number}}
	_, err := s.reader.parse(&c.row, *record)
	c.isLink = err == nil
	err = s.place(&c, *record)
	hasFilters := s.reader.options.Filters != nil
	switch {
	case errors.Is(err, patterns.ErrOnlyHTTP) && hasFilters:
		c.isRule = true
		c.lose(err.Error())
	case errors.As(err, new(otherHostError)):
		c.err = err
	case c.isLink && err == nil:
		s.sortLink(&c)
	case err == nil:
		s.sortPattern(&c)
	case !c.isLink && hasFilters && !errors.Is(err, patterns.ErrNotRedirect):
		c.err = err
	}
	if c.isRule || c.err != nil || c.address != nil || c.lost != nil || s.byRow[record.Number] != nil {
		record.sorted = c.sorting
	}
}

// place gives a candidate its domain, and its rules as they would run there.
func (s *sorter) place(c *candidate, record Record) error {
	rules, err := s.reader.translate(record)
	if err != nil {
		return err
	}
	c.domain = s.reader.domainOf(hostOf(&rules[0]))
	place := patterns.Place{Domain: string(c.domain), Site: s.reader.siteFor(c.domain)}
	for _, rule := range rules {
		placed, wrong := rule.On(place)
		if wrong == nil {
			c.rules = append(c.rules, placed)
		}
		err = cmp.Or(err, wrong)
	}
	if len(c.rules) > 0 { // Of alternatives, some may be for other hosts.
		return s.reader.checkHost(hostOf(&rules[0]))
	}
	return err
}

// sortLink keeps a link what it is, unless it would take paths from a rule that came first.
func (s *sorter) sortLink(c *candidate) {
	rule := &c.rules[0]
	if exact, isExact := rule.Exact(); isExact && !c.row.Link.Slug.IsPrefix() && !c.row.Link.Forward.Path {
		s.noteAddress(c, exact)
		if s.reader.isSite(c.domain) && (exact.AnySlash || strings.HasSuffix(exact.Path, "/")) {
			c.address = &exact
		}
		return
	}
	if earlier := s.setOf(c.domain).Overlapping(rule); earlier != 0 {
		c.isRule = s.add(c, c.rules) == nil
		if !c.isRule {
			c.lose(overtakes(earlier))
		}
		return
	}
	s.found.hasPrefixOnSite = s.found.hasPrefixOnSite || c.row.Link.Slug.IsPrefix() && s.reader.isSite(c.domain)
	root, isForRoot := rule.OnlyRoot()
	if isForRoot && s.add(c, []patterns.Rule{root}) != nil {
		c.lose(notForRoot)
	}
}

const notForRoot = "also matches the bare domain, which cannot be a link; make it the domain's root URL"

func overtakes(row uint64) string {
	return fmt.Sprintf("matches what row %d does, which the old server tried first; here links come before patterns, so delete this link if that row should apply", row)
}

// noteAddress notes how the link for one address differs from its redirect.
func (s *sorter) noteAddress(c *candidate, exact patterns.Exact) {
	if earlier := s.setOf(c.domain).Answering(exact); earlier != 0 {
		c.lose(overtakes(earlier))
	}
	s.found.hasBareDot = s.found.hasBareDot || exact.HasBareDot
	s.found.hasQueries = s.found.hasQueries || exact.Query != ""
	if strings.HasSuffix(exact.Path, "/") && !s.reader.isSite(c.domain) {
		s.found.hasSlashOutOfSite = true
	}
}

// sortPattern makes a link of what is for one address, however it is written, and else a rule.
func (s *sorter) sortPattern(c *candidate) {
	exact, isExact := c.rules[0].Exact()
	isRoot := exact.Path == "/" && exact.Query == ""
	passesOwnQuery := exact.Query != "" && exact.KeepsQuery // A link leaves out the parameters that it is found by.
	if isExact && len(c.rules) == 1 && !isRoot && !passesOwnQuery {
		c.address, c.redirect = &exact, &c.rules[0]
		s.noteAddress(c, exact)
		if exact.IgnoresCase {
			c.lose(ignoresCase)
		}
		return
	}
	if s.reader.options.Filters == nil {
		s.found.patterns++
		return
	}
	c.err = s.add(c, c.rules)
	c.isRule = c.err == nil
	s.found.hasSlashOutOfSite = s.found.hasSlashOutOfSite || c.isRule && !s.reader.isSite(c.domain)
}

// add adds rules to the set of a candidate's domain.
func (s *sorter) add(c *candidate, rules []patterns.Rule) error {
	filters := s.reader.options.Filters
	if filters == nil {
		return errPattern
	}
	for _, rule := range rules {
		if rule.LeadsToPath() && !s.reader.takesPaths(c.domain) {
			return refuseRelative("url", "")
		}
		if site := rule.Site(); site != "" {
			if err := filters.CheckSite(site); err != nil {
				return err
			}
		}
	}
	if err := s.setOf(c.domain).Add(c.row.Number, rules, &s.budget); err != nil {
		return err
	}
	s.byRow[c.row.Number] = c.sorting
	for _, remark := range rules[0].Remarks {
		c.lose(remark)
	}
	return nil
}

func (s *sorter) setOf(domain link.Domain) *patterns.Set {
	if s.sets[domain] == nil {
		s.sets[domain] = &patterns.Set{}
	}
	return s.sets[domain]
}

// refuse notes that the rules of a row have been taken out of their set. What can be a link is one then.
func (s *sorter) refuse(row uint64, reason error) {
	sorted := s.byRow[row]
	switch {
	case !sorted.isLink:
		sorted.err, sorted.lost = reason, nil
	case sorted.isRule:
		sorted.lost = []Loss{{"pattern", "is a link, which comes before all patterns, because it " + reason.Error()}}
	default:
		sorted.lost = []Loss{{"pattern", notForRoot}}
	}
	sorted.isRule = false
}

// applySorting changes a row, which its line alone has made with some error, to what it has been sorted as.
func (r *Reader) applySorting(row *Row, sorted *sorting, err error) error {
	switch {
	case sorted.isRule:
		*row, err = Row{Number: row.Number, IsRule: true}, nil
	case sorted.err != nil:
		return sorted.err
	case sorted.redirect != nil:
		*row, err = Row{Number: row.Number}, nil
		row.Link.Domain, row.Link.URL = hostOf(sorted.redirect), sorted.address.To
		setRedirectStatus(row, sorted.redirect.Status)
		if sorted.address.KeepsQuery {
			row.Link.Forward.Query = "append"
		}
		for _, remark := range sorted.redirect.Remarks {
			row.lose("url", remark)
		}
	}
	if sorted.address != nil {
		setExactSlug(&row.Link, sorted.address, r.isSite(r.domainOf(row.Link.Domain)))
	}
	row.Lost = append(row.Lost, sorted.lost...)
	return err
}

// setExactSlug sets the slug of a link. Only on a site does a slash at its end make a difference.
func setExactSlug(l *link.Link, address *patterns.Exact, isSite bool) {
	path, query := strings.TrimPrefix(address.Path, "/"), ""
	if !isSite && address.Query == "" {
		path = strings.TrimSuffix(path, "/")
	}
	if address.Query != "" {
		query = "?" + address.Query
	}
	if query != "" || strings.ContainsAny(path, `%?#\`) {
		path = (&url.URL{Path: path}).EscapedPath()
	}
	l.Slug = link.Slug(path + query)
	if address.AnySlash && (isSite || query != "") {
		l.Aliases = []string{path + "/" + query}
	}
}

// notes returns what holds for many rows.
func (f findings) notes() (notes []string) {
	if f.patterns > 0 {
		notes = append(notes, fmt.Sprintf("patterns that a token which may push filters would import as a rule set: %d", f.patterns))
	}
	if f.hasBareDot {
		notes = append(notes, "a dot without a backslash before the extension of a file is taken for a dot, not for any character")
	}
	if f.hasQueries {
		notes = append(notes, "links with a query also match with more parameters, and in any order")
	}
	if f.hasPrefixOnSite {
		notes = append(notes, "a link for all paths below one, such as /blog/*, also answers that path itself")
	}
	if f.hasSlashOutOfSite {
		notes = append(notes, "on a domain without an origin, links ignore a slash at the end of a path; if the domain is to get an origin, set that first")
	}
	return notes
}
