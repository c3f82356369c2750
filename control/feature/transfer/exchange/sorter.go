package exchange

import (
	"cmp"
	"errors"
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
	byRow    map[uint64][]*sorting // of what has rules in a set; a line may have several directives
	found    findings

	exceptions  map[scope][]*patterns.Exception // of the rows so far
	sparing     map[link.Domain][]*sparingRow
	besideLinks map[uint64]bool     // the rows that have rules and a link
	linked      map[link.Key]bool   // the paths that links are for alone
	above       map[link.Key]uint64 // the rows of a site's links for all paths below one, by that path
}

func newSorter(from source, reader *Reader) *sorter {
	return &sorter{
		source: from, reader: reader,
		sets: map[link.Domain]*patterns.Set{}, byRow: map[uint64][]*sorting{}, linked: map[link.Key]bool{},
		exceptions: map[scope][]*patterns.Exception{}, sparing: map[link.Domain][]*sparingRow{},
		besideLinks: map[uint64]bool{}, above: map[link.Key]uint64{},
	}
}

// sorting says what a record is besides, or instead of, the link that its line alone makes.
type sorting struct {
	isLink bool // its line alone makes a link
	// isRule says that it makes no link: it is in a rule set, or needs nothing.
	isRule bool
	// ifMissing says that its link applies only where the origin has no page.
	ifMissing bool
	// err replaces why it is not a link.
	err error
	// address replaces the link's slug, and redirect all else.
	address  *patterns.Exact
	redirect *patterns.Rule
	lost     []Loss
}

func (s *sorting) lose(text string) {
	if loss := (Loss{"pattern", text}); !slices.Contains(s.lost, loss) {
		s.lost = append(s.lost, loss)
	}
}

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
		return s.nextUnsorted()
	}
	first := s.ahead[0]
	s.ahead[0] = read{}
	s.ahead = s.ahead[1:]
	return first.record, first.end
}

var errUnsorted = errors.New("comes after more redirects than can be compared with the file's exceptions; " +
	"import it in a file of its own, with these")

// nextUnsorted returns a record after those that were read ahead.
func (s *sorter) nextUnsorted() (Record, error) {
	record, end := s.source.next()
	if _, isRule := textOf(record); isRule && len(s.exceptions) > 0 {
		record.err = errUnsorted
	}
	return record, end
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
	}
	for at := range s.ahead { // Only now are all locations known.
		record := s.ahead[at].record
		rules, err := s.reader.translate(record)
		exceptions := s.reader.exceptionsOf(record)
		switch {
		case len(exceptions) > 0:
			order = append(order, placed{at, exceptions[0].Rank})
		case err == nil:
			order = append(order, placed{at, rules[0].Rank})
			hosts[canonical(hostOf(&rules[0]))] = true
		case !errors.Is(err, patterns.ErrNotRedirect): // Sorting it finds the error again.
			order = append(order, placed{at: at})
		}
	}
	// A file that is for several hosts does not move to one domain as a whole, if it has rules for that one.
	s.reader.keepsHosts = len(hosts) > 1 && (hosts[""] || hosts[s.reader.options.Domain])
	slices.SortStableFunc(order, func(a, b placed) int { return a.rank.Compare(b.rank) })
	for _, next := range order {
		s.sort(&s.ahead[next.at].record)
	}
	s.admitAll()
	s.byRow, s.sparing, s.linked, s.above = nil, nil, nil, nil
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
	// isNarrowed says that exceptions have changed its rules, so that its line alone would take too much.
	isNarrowed bool
}

// sort decides what a record is.
func (s *sorter) sort(record *Record) {
	c := candidate{sorting: &sorting{}, row: Row{Number: record.Number}}
	_, err := s.reader.parse(&c.row, *record)
	c.isLink = err == nil && !c.row.IsRule
	if exceptions := s.reader.exceptionsOf(*record); len(exceptions) > 0 {
		s.sortExceptions(&c, record.location, exceptions)
	} else {
		s.sortRedirect(&c, *record)
	}
	isChanged := c.isRule || c.ifMissing || c.err != nil || c.address != nil || c.lost != nil
	if isChanged || s.byRow[record.Number] != nil {
		record.sorted = c.sorting
	}
}

func (s *sorter) sortRedirect(c *candidate, record Record) {
	err := s.place(c, record)
	hasFilters := s.reader.options.Filters != nil
	switch {
	case errors.Is(err, patterns.ErrOnlyHTTP) && hasFilters:
		c.isRule = true
		c.lose(err.Error())
	case errors.As(err, new(otherHostError)), errors.Is(err, errOtherServer):
		c.err = err
	case errors.Is(err, patterns.ErrOnlyHTTP) && len(c.rules) > 0: // Its line alone may make a link.
		c.err = err
	case err == nil:
		s.sortPlaced(c, record)
	case !c.isLink && hasFilters && !errors.Is(err, patterns.ErrNotRedirect):
		c.err = err
	}
}

// sortPlaced decides about a candidate whose rules are known.
func (s *sorter) sortPlaced(c *candidate, record Record) {
	if c.err = s.applyExceptions(c, record); c.err != nil {
		return
	}
	isSite := s.reader.isSite(c.domain)
	if isSite && record.entryOf.mayBeForSomePaths() {
		c.lose(mapIsForAllPaths)
	}
	s.found.mergesSlashes = s.found.mergesSlashes || isSite && s.reader.format.mergesSlashes()
	if !isSite {
		for i := range c.rules {
			c.rules[i].IgnoreFiles()
		}
	}
	c.ifMissing = c.rules[0].IfMissing()
	switch {
	case c.isLink && c.isNarrowed:
		c.isLink, c.err = false, errExcepted
		s.sortPattern(c)
	case c.isLink && isNeverLink(string(c.row.Link.Slug)) && s.reader.options.Filters != nil:
		c.isLink = false
		s.sortPattern(c)
	case c.isLink:
		s.sortLink(c)
	default:
		s.sortPattern(c)
	}
	if c.err == nil {
		s.noteSparing(c)
	}
}

// place gives a candidate its domain, and its rules as they would run there.
func (s *sorter) place(c *candidate, record Record) error {
	rules, err := s.reader.translate(record)
	if err != nil {
		return err
	}
	c.domain = s.reader.domainOf(hostOf(&rules[0]))
	for _, rule := range rules {
		placed, wrong := rule.On(s.placeOf(c.domain))
		if wrong == nil {
			c.rules = append(c.rules, placed)
		}
		err = cmp.Or(err, wrong)
	}
	if len(c.rules) > 0 { // Of alternatives, some may be for other hosts.
		host := hostOf(&rules[0])
		return cmp.Or(s.reader.checkHost(host), s.reader.checkServer(record, host, c.domain))
	}
	return err
}

func (s *sorter) placeOf(domain link.Domain) patterns.Place {
	return patterns.Place{Domain: string(domain), Site: s.reader.siteFor(domain)}
}

// isNeverLink reports whether edges look for no link at a path, given without its first slash.
func isNeverLink(path string) bool {
	return strings.HasPrefix(path, ".") || path == "favicon.ico" || path == "robots.txt"
}

// sortPattern makes a link of what is for one address, however it is written, and else a rule.
func (s *sorter) sortPattern(c *candidate) {
	exact, isExact := c.rules[0].Exact()
	isRoot := exact.Path == "/" && exact.Query == ""
	passesOwnQuery := exact.Query != "" && exact.KeepsQuery // A link leaves out the parameters that it is found by.
	if isExact && len(c.rules) == 1 && !isRoot && !passesOwnQuery && !isNeverLink(exact.Path[1:]) {
		c.address, c.redirect, c.err = &exact, &c.rules[0], nil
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
		if s.loops(c.domain, &rule) {
			return patterns.ErrLoop
		}
		if site := rule.Site(); site != "" {
			if err := filters.CheckSite(site); err != nil {
				return err
			}
		}
	}
	s.meetSparing(c, true)
	if err := s.setOf(c.domain).Add(c.row.Number, rules, &s.budget); err != nil {
		return err
	}
	s.byRow[c.row.Number] = append(s.byRow[c.row.Number], c.sorting)
	for _, remark := range rules[0].Remarks {
		c.lose(remark)
	}
	return nil
}

// loops reports whether a rule would answer its own destination.
func (s *sorter) loops(domain link.Domain, rule *patterns.Rule) bool {
	to, does := rule.LeadsToItself()
	return does && !s.linked[link.Key{Domain: domain, Slug: link.Slug(to.Path)}] && s.setOf(domain).Answering(to) == 0
}

func (s *sorter) setOf(domain link.Domain) *patterns.Set {
	if s.sets[domain] == nil {
		s.sets[domain] = &patterns.Set{MergesSlashes: s.reader.format.mergesSlashes() && s.reader.isSite(domain)}
	}
	return s.sets[domain]
}

// refuse notes that the rules of a row have been taken out of their set. What can be a link is one then.
func (s *sorter) refuse(row uint64, reason error) {
	for _, sorted := range s.byRow[row] {
		sorted.refuse(reason)
	}
}

func (s *sorting) refuse(reason error) {
	switch {
	case !s.isLink:
		s.err, s.lost = reason, nil
	case s.isRule:
		s.lost = []Loss{{"pattern", isOnlyLink + reason.Error()}}
	default:
		s.lost = []Loss{{"pattern", notForRoot}}
	}
	s.isRule = false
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
	row.Link.IfMissing = sorted.ifMissing && !sorted.isRule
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
