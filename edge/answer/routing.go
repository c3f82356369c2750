package answer

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/page"
	"suodi/wasm/abi"
	classify "suodi/wasm/visit"
)

// platformCount is how many numbers the catalog of platforms has.
const platformCount = 256

// Routing is the domains and the names of platforms. It is immutable.
type Routing struct {
	domains       map[string]*domain
	defaultDomain *domain // also answers unknown hosts
	hasSites      bool    // some domain has an origin

	platforms       [platformCount]platform // by number
	apps            abi.Set                 // that pages can name, with generic entries for unknown ones
	appsWithBrowser abi.Set                 // that open links in an embedded browser
}

// domain has the settings of a short domain that visits need.
type domain struct {
	name        []byte
	baseURL     string
	guestURL    string // of the console where visitors report links; empty: they cannot
	rootURL     []byte // where visits without a slug go; empty: to a page
	notFoundURL []byte // where visits with an unknown slug go; empty: to a page
	brand       *page.Brand
	files       fileSet
	filters     []domainFilter // run after the chain, in order
	foldsCase   bool           // its slugs are case-insensitive
	hasPrefixes bool           // some of its links answer paths below their slugs
	forms       *link.Forms    // of its old addresses; nil: it has none
	httpsUntil  int64          // as in Domain
	movedTo     *move          // nil: it answers its own paths
	site        *Site          // nil: it has no origin
	isLiteral   bool           // it is a site on which a path means what it says, without the habits of short links
	headers     []domainHeader // added to all answers

	location *time.Location
	zoneName []byte
	clock    *classify.Clock
}

// domainFilter is a filter that a domain binds.
type domainFilter struct{ name, params []byte }

// platform is what a platform is called in metrics and on pages.
type platform struct{ id, chinese, english string }

func (p *platform) nameIn(language page.Lang) string {
	if language == page.Chinese {
		return p.chinese
	}
	return p.english
}

// Domain is a short domain as an edge serves it.
type Domain struct {
	Name    string
	Message *feedpb.Domain
	// HTTPSUntil is until when visits over HTTP are redirected to HTTPS, in Unix seconds; 0: they are not.
	HTTPSUntil int64
}

// NewRouting returns the routing of some domains. It is nil if none is the default: nothing can be served then. A
// setting that cannot be used is left out, and the error names the last such one.
func NewRouting(domains []Domain, catalog *classify.Catalog) (routing *Routing, err error) {
	routing = &Routing{domains: map[string]*domain{}}
	for _, given := range domains {
		d, unusable := newDomain(given)
		if unusable != nil {
			err = fmt.Errorf("domain %q: %w", given.Name, unusable)
		}
		routing.domains[given.Name] = d
		routing.hasSites = routing.hasSites || d.site != nil
		if given.Message.GetDefault() {
			routing.defaultDomain = d
		}
	}
	if routing.defaultDomain == nil {
		return nil, err
	}
	for _, entry := range catalog.Entries() {
		routing.platforms[entry.Number] = platform{id: entry.ID, chinese: entry.Zh, english: entry.En}
		switch {
		case entry.ID == classify.Browser:
			routing.apps.Add(entry.Number)
		case entry.Kind == classify.App, entry.ID == classify.WebView:
			routing.apps.Add(entry.Number)
			routing.appsWithBrowser.Add(entry.Number)
		}
	}
	return routing, err
}

// newDomain returns a domain even with an error, which names a setting that is left out.
func newDomain(given Domain) (d *domain, err error) {
	message := given.Message
	safeURL := func(name, url string) []byte {
		if url != "" && !link.SafeLocation([]byte(url)) {
			err = fmt.Errorf("its %s URL is unsafe", name)
			return nil
		}
		return []byte(url)
	}
	d = &domain{
		name:        []byte(given.Name),
		baseURL:     message.GetBaseUrl(),
		guestURL:    message.GetGuestUrl(),
		rootURL:     safeURL("root", message.GetRootUrl()),
		notFoundURL: safeURL("not-found", message.GetNotFoundUrl()),
		brand:       brandOf(message),
		files:       filesOf(message),
		foldsCase:   message.GetFoldCase(),
		hasPrefixes: message.GetPrefixes(),
		forms:       link.NewForms(message.GetAddressForms()),
		httpsUntil:  given.HTTPSUntil,
	}
	if message.GetHttpsOnly() {
		d.httpsUntil = math.MaxInt64
	}
	d.movedTo = moveTo(safeURL("redirect", message.GetRedirectTo()))
	if origin := message.GetOrigin(); origin != nil {
		d.site = &Site{Domain: given.Name, Origin: origin}
		d.isLiteral = !origin.GetShortLinkHabits()
	}
	headers, headerErr := headersOf(message)
	d.headers = headers
	err = cmp.Or(headerErr, err)
	location, zoneErr := time.LoadLocation(message.GetTimeZone())
	if zoneErr != nil {
		err = fmt.Errorf("time zone: %w", zoneErr)
		location = time.UTC
	}
	d.location = location
	d.zoneName = []byte(location.String())
	d.clock = classify.NewClock(location)

	bindings := message.GetFilters()
	for _, binding := range bindings[:min(len(bindings), link.MaxFilters)] {
		d.filters = append(d.filters, domainFilter{name: []byte(binding.GetName()), params: binding.GetParams()})
	}
	return d, err
}

// defaultColour is the colour of the logo on the pages of a domain that has a name for them but no colour.
const defaultColour = "#0b6b56"

// brandOf returns the branding of a domain's pages.
func brandOf(message *feedpb.Domain) *page.Brand {
	brand := page.BrandConfig{
		Name:      message.GetPageName(),
		Colour:    message.GetLogoColor(),
		Footer:    message.GetFooterText(),
		FooterURL: message.GetFooterUrl(),
	}
	if brand.Name == "" {
		brand.Name = link.Domain(message.GetName()).Unicode()
	} else if brand.Colour == "" {
		brand.Colour = defaultColour
	}
	return page.NewBrand(brand)
}

// DefaultDomain returns the name of the domain that also answers unknown hosts.
func (r *Routing) DefaultDomain() string { return string(r.defaultDomain.name) }

// Location returns a domain's time zone, or UTC if the domain is unknown. The routing may be nil.
func (r *Routing) Location(name []byte) *time.Location {
	if r == nil || r.domains[string(name)] == nil {
		return time.UTC
	}
	return r.domains[string(name)].location
}

// PlatformID returns the id of a number in the catalog, or "" if it is unknown. The routing may be nil.
func (r *Routing) PlatformID(number uint8) string {
	if r == nil {
		return ""
	}
	return r.platforms[number].id
}

// domainOf returns the domain of a host in lower case without a port.
func (r *Routing) domainOf(host []byte) *domain {
	if d, known := r.domains[string(host)]; known {
		return d
	}
	return r.defaultDomain
}

// owns reports whether a host and a port, "" for the scheme's own, are those of our short links. Sites have
// pages of their own to lead to.
func (r *Routing) owns(host link.Domain, port string) bool {
	d, known := r.domains[string(host)]
	return known && d.site == nil && link.ServesAt(d.baseURL, port)
}
