package state

import (
	"cmp"
	"slices"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// A link that leads to an address of the cluster may lead to another link. This file follows a visitor from one to the
// next as edges would. It does not use package url: nodes of two versions must apply a command alike.

// address is what a visitor asks one of the cluster's domains for.
type address struct {
	domain string
	target string // a path and perhaps a query, percent-encoded
}

// shownOn returns the address as people read it, without its domain if that is the given one.
func (a address) shownOn(domain string) string {
	shown := a.target
	if slug, err := link.ParseSlug(a.target[1:]); err == nil {
		shown = "/" + string(slug)
	}
	if a.domain != domain {
		return a.domain + shown
	}
	return shown
}

// chainDomain is what decides how the links of a domain are found.
type chainDomain struct {
	baseURL     string
	isSite      bool
	isLiteral   bool // a slash at the end of a path is not ignored
	foldsCase   bool
	hasPrefixes bool
	formList    []string
	forms       *link.Forms
}

// chainFinder finds the links that answer addresses. The zero value needs a reader.
type chainFinder struct {
	reader    raftstore.Reader
	domains   map[string]*chainDomain // that were read
	addresses link.AddressFinder

	// written is taken for stored, in place of the link with its id; nil: none is.
	written *statepb.Link
	// nameable has the links whose destinations a refusal may show.
	nameable *auth.Reach
	// spelled has the stored slugs by their folded form, for a domain that is about to fold case.
	spelled map[string][]string
}

// domain returns a domain, which is empty if it is not registered.
func (f *chainFinder) domain(name string) (*chainDomain, error) {
	if d := f.domains[name]; d != nil {
		return d, nil
	}
	d, err := readChainDomain(f.reader, name)
	if err != nil {
		return nil, err
	}
	if f.domains == nil {
		f.domains = map[string]*chainDomain{}
	}
	f.domains[name] = d
	return d, nil
}

func readChainDomain(r raftstore.Reader, name string) (*chainDomain, error) {
	stored := &statepb.Domain{}
	_, found, err := get(r, key(prefixDomain, []byte(name)), stored)
	if err != nil || !found {
		return &chainDomain{}, err
	}
	prefixes, err := countSubpathLinks(r, name)
	if err != nil {
		return nil, err
	}
	forms, err := domainForms(r, name)
	return &chainDomain{
		baseURL:     stored.GetBaseUrl(),
		isSite:      stored.GetOrigin() != nil,
		isLiteral:   stored.GetOrigin() != nil && !stored.GetOrigin().GetShortLinkHabits(),
		foldsCase:   stored.GetFoldCase(),
		hasPrefixes: prefixes > 0,
		formList:    forms,
		forms:       link.NewForms(forms),
	}, err
}

// domainWithWritten returns a domain as it is with the written link.
func (f *chainFinder) domainWithWritten(name string) (chainDomain, error) {
	stored, err := f.domain(name)
	if err != nil {
		return chainDomain{}, err
	}
	d := *stored
	if f.written.GetDomain() != name {
		return d, nil
	}
	d.hasPrefixes = d.hasPrefixes || answersSubpaths(f.written)
	for _, form := range formsOf(f.written) {
		if !slices.Contains(d.formList, string(form)) {
			d.formList = append(slices.Clip(d.formList), string(form))
			d.forms = link.NewForms(d.formList)
		}
	}
	return d, nil
}

// addressOf returns the address that a URL of a domain's link stands for, if it is a path or on a site.
func (f *chainFinder) addressOf(domain, url string) (to address, isOurs bool, err error) {
	url, _, _ = strings.Cut(url, "#")
	if link.IsPath(url) {
		return address{domain, url}, true, nil
	}
	host := safety.Host(url)
	if host == "" {
		return to, false, nil
	}
	d, err := f.domain(host)
	if err != nil || !d.isSite {
		return to, false, err
	}
	_, target, _ := strings.Cut(url, "://"+host)
	if below, found := strings.CutPrefix(url, d.baseURL+"/"); found { // It may have a port.
		target = "/" + below
	}
	return address{host, target}, link.IsPath(target), nil
}

// linkAt returns the link that has a slug or alias; nil if none has, or it is in the trash.
func (f *chainFinder) linkAt(domain, slug string) (*statepb.Link, error) {
	if f.written.GetDomain() == domain && slices.Contains(slugsOf(f.written), slug) {
		return f.written, nil
	}
	if spellings := f.spelled[slug]; len(spellings) > 0 {
		slug = spellings[0]
	}
	_, stored, _, err := linkOf(f.reader, flatKey(domain, slug))
	if err != nil || stored.GetDeletedAt() != 0 || f.written != nil && stored.GetId() == f.written.GetId() {
		return nil, err
	}
	return stored, nil
}

// match is a link that answers an address.
type match struct {
	address
	link  *statepb.Link // nil: none does
	below bool          // it answers paths below its slug, and is found as such
	rest  string        // of the path
	// isForMissingPages says that it answers only if the origin has no page at the address.
	isForMissingPages bool
}

// find returns the link that answers an address.
func (f *chainFinder) find(at address) (found match, err error) {
	found.address = at
	d, err := f.domainWithWritten(at.domain)
	if err != nil {
		return found, err
	}
	exists := func(slug []byte) bool {
		found.link, err = f.linkAt(at.domain, string(slug))
		return found.link != nil || err != nil
	}
	if d.forms != nil && f.addresses.Find(d.forms, d.foldsCase, []byte(at.target), exists) != nil {
		return found, err
	}
	return f.findSlug(at, &d)
}

// findSlug is find for an address that is not an old one.
func (f *chainFinder) findSlug(at address, d *chainDomain) (match, error) {
	encoded, _, _ := strings.Cut(at.target, "?")
	path := f.addresses.Path([]byte(encoded))
	slug, ignoresSlash := link.Slug(path), !d.isLiteral && strings.HasSuffix(path, "/")
	if ignoresSlash {
		slug = slug[:len(slug)-1]
	}
	if d.foldsCase {
		slug = slug.Fold()
	}
	if slug == "" {
		return match{address: at}, nil
	}
	if !slug.IsPrefix() {
		stored, err := f.linkAt(at.domain, string(slug))
		destination, _, _ := strings.Cut(stored.GetUrl(), "?")
		addsSlash := ignoresSlash && destination == encoded // Edges do not ignore it for such a link.
		if err != nil || stored != nil && !addsSlash {
			return match{address: at, link: stored}, err
		}
	}
	if !d.hasPrefixes {
		return match{address: at}, nil
	}
	return f.findPrefix(at, d, slug, path)
}

// findPrefix returns the link that answers a path below its slug.
func (f *chainFinder) findPrefix(at address, d *chainDomain, slug link.Slug, path string) (match, error) {
	for below := link.LinksBelow(make([]byte, 0, link.MaxSlug), []byte(slug)); below.Next(); {
		stored, err := f.linkAt(at.domain, string(below.Slug))
		if err != nil {
			return match{}, err
		}
		if stored == nil || !below.Prefix && !stored.GetForwardPath() {
			continue
		}
		found := match{address: at, link: stored, below: true, isForMissingPages: d.isSite && stored.GetIfMissing()}
		if len(below.Rest) > 0 { // It is taken from the path, whose case is not folded.
			segments := strings.Count(string(slug[:len(slug)-len(below.Rest)]), "/")
			parts := strings.SplitN(path, "/", segments+1)
			found.rest = link.Slug(parts[len(parts)-1]).Escaped()
		}
		return found, nil
	}
	return match{address: at}, nil
}

// forward returns one of a link's targets with what it forwards of the matched address.
func (m match) forward(l *link.Link, target string) string {
	target, _, _ = strings.Cut(target, "#")
	if l.Placeholders && answersSubpaths(m.link) {
		target = strings.ReplaceAll(target, link.Placeholder, cmp.Or(m.rest, l.Forward.Default))
	}
	path, own, _ := strings.Cut(target, "?")
	if m.rest != "" && !l.Placeholders {
		path = strings.TrimSuffix(path, "/") + "/" + m.rest
	}
	_, visitors, _ := strings.Cut(m.target, "?")
	var parameters []string
	switch l.Forward.Query {
	case link.QueryOff.String():
		parameters = mergeQueries(own, "")
	case link.QueryVisitorWins.String():
		parameters = mergeQueries(visitors, own)
	case link.QueryLinkWins.String():
		parameters = mergeQueries(own, visitors)
	default:
		parameters = mergeQueries(own+"&"+visitors, "")
	}
	if len(parameters) == 0 {
		return path
	}
	return path + "?" + strings.Join(parameters, "&")
}

// mergeQueries returns the parameters of a query, each once, and those of another whose names it does not have.
func mergeQueries(winning, other string) (parameters []string) {
	seen, names := map[string]bool{"": true}, map[string]bool{}
	for pair := range strings.SplitSeq(winning, "&") {
		name, _, _ := strings.Cut(pair, "=")
		if !seen[pair] {
			parameters = append(parameters, pair)
		}
		seen[pair], names[name] = true, true
	}
	for pair := range strings.SplitSeq(other, "&") {
		if name, _, _ := strings.Cut(pair, "="); pair != "" && !names[name] {
			parameters = append(parameters, pair)
		}
	}
	return parameters
}

// ownMatch returns the visit to one of a link's slugs. That to a prefix link has a star for the rest of its path.
func ownMatch(stored *statepb.Link, slug string) match {
	own := match{address: address{stored.GetDomain(), "/" + link.Slug(slug).Escaped()}, link: stored}
	if link.Slug(slug).IsPrefix() {
		own.below, own.rest = true, "*"
	}
	return own
}

// LinkChain is the way from a link's destination through other links.
type LinkChain struct {
	// Addresses begin with the destination and end where visitors arrive, or where the way repeats itself.
	Addresses []string
	Loop      bool
}

// LinkChains follows the destinations of links. It is valid as long as its reader.
type LinkChains struct {
	finder chainFinder
	see    *auth.Reach
}

// NewLinkChains returns the chains of a view of the state. Each ends at the first link that is not among those to see.
func NewLinkChains(r raftstore.Reader, see *auth.Reach) *LinkChains {
	// Without the links that are hidden, others would seem to answer in their place.
	return &LinkChains{finder: chainFinder{reader: whole(r)}, see: see}
}

// Of returns the chain of a link; nil unless its destination is another link that redirects.
func (c *LinkChains) Of(l *link.Link) (*LinkChain, error) {
	stored := FromLink(l)
	stored.Id, _ = ParseID(l.ID) // A link that is not stored has none.
	return c.of(stored)
}

func (c *LinkChains) of(stored *statepb.Link) (*LinkChain, error) {
	_, isOurs, err := c.finder.addressOf(stored.GetDomain(), stored.GetUrl())
	if err != nil || !isOurs || stored.GetState() != uint32(link.StateActive) {
		return nil, err
	}
	return c.follow(ownMatch(stored, stored.GetSlug()))
}

func (c *LinkChains) follow(step match) (*LinkChain, error) {
	domain, chain := step.domain, &LinkChain{}
	var way way
	for len(way) == 0 || c.goesThrough(step) {
		if way.isRepeatedBy(step) || len(way) == maxChain {
			chain.Loop = len(way) < maxChain
			return chain, nil
		}
		way = append(way, step)
		url := step.forward(ToLink(step.link, link.Revision{}), step.link.GetUrl())
		next, isOurs, err := c.finder.addressOf(step.domain, url)
		if err != nil {
			return nil, err
		}
		if !isOurs {
			chain.Addresses = append(chain.Addresses, url)
			break
		}
		chain.Addresses = append(chain.Addresses, next.shownOn(domain))
		step, err = c.finder.find(next)
		if err != nil {
			return nil, err
		}
	}
	if len(way) == 1 {
		return nil, nil
	}
	return chain, nil
}

// goesThrough reports whether a chain is shown beyond a step.
func (c *LinkChains) goesThrough(step match) bool {
	return step.passes() && step.link.GetState() == uint32(link.StateActive) && isIn(c.see, step.link)
}

// passes reports whether a matched link is known to answer. One for all missing pages below its slug is not: it leads
// to a page that exists.
func (m match) passes() bool { return m.link != nil && !m.isForMissingPages }
