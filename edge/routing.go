package edge

import (
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/page"
	"suodi/edge/table"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// routingSnapshot is the immutable routing state that visits read beside the link table: the
// domains and the names of platforms.
type routingSnapshot struct {
	domains  map[string]*domain
	standard *domain // the default, also for unknown hosts
	apps     abi.Set // the platforms that pages can name: apps, and generic entries for unknown ones
	inApp    abi.Set // apps with an embedded browser
	names    [256]platformName
}

// domain is the settings of a short domain that visits need.
type domain struct {
	name     []byte
	brand    *page.Brand
	baseURL  string
	guestURL string // address of the console where visitors report links; empty: they cannot
	root     []byte // where visits without a slug go; empty: a page
	notFound []byte // where visits with an unknown slug go; empty: a page
	fold     bool   // its slugs are case-insensitive
	prefixes bool   // some of its links answer paths below their slugs
	files    fileSet
	location *time.Location
	zone     []byte // its name
	clock    *visit.Clock
	// httpsUntil is until when HTTP visits are redirected to HTTPS, in Unix seconds; 0: they
	// are not.
	httpsUntil int64
	filters    []domainFilter // run behind the chain, in order
}

// domainFilter is a filter that a domain binds.
type domainFilter struct{ name, params []byte }

// platformName is what a platform is called on pages and in metrics.
type platformName struct{ id, zh, en string }

func (n *platformName) in(lang page.Lang) string {
	if lang == page.Chinese {
		return n.zh
	}
	return n.en
}

// domainOf returns the domain of a host in lower case without port.
func (w *routingSnapshot) domainOf(host []byte) *domain {
	if d, ok := w.domains[string(host)]; ok {
		return d
	}
	return w.standard
}

// owns reports whether a host and a port, "" for the scheme's own, are those of our short links.
func (w *routingSnapshot) owns(host link.Domain, port string) bool {
	d, own := w.domains[string(host)]
	return own && link.ServesAt(d.baseURL, port)
}

// newRoutingSnapshot builds the snapshot from the domains in the table and the catalog. It returns
// nil when there is no default domain: the edge cannot serve anything yet.
func newRoutingSnapshot(t *table.Table, catalog *visit.Catalog, httpsUntil func(domain string) int64) (*routingSnapshot, error) {
	w := &routingSnapshot{domains: map[string]*domain{}}
	var wrong error
	t.Each(feed.BucketDomains, func(key string, value []byte) bool {
		pb := &feedpb.Domain{}
		if err := proto.Unmarshal(value, pb); err != nil {
			wrong = fmt.Errorf("domain %q: %w", key, err)
			return true
		}
		for name, url := range map[string]*string{"not-found": &pb.NotFoundUrl, "root": &pb.RootUrl} {
			if *url != "" && !link.SafeLocation([]byte(*url)) {
				wrong = fmt.Errorf("domain %q: its %s URL is unsafe", key, name)
				*url = ""
			}
		}
		zone, err := time.LoadLocation(pb.GetTimeZone())
		if err != nil {
			wrong = fmt.Errorf("domain %q: time zone: %w", key, err)
			zone = time.UTC
		}
		d := &domain{
			httpsUntil: httpsUntil(key),
			name:       []byte(key), brand: brandOf(pb), baseURL: pb.GetBaseUrl(), guestURL: pb.GetGuestUrl(), notFound: []byte(pb.GetNotFoundUrl()), root: []byte(pb.GetRootUrl()),
			clock: visit.NewClock(zone), location: zone, zone: []byte(zone.String()), fold: pb.GetFoldCase(), prefixes: pb.GetPrefixes(), files: filesOf(pb),
		}
		for _, b := range pb.GetFilters() {
			d.filters = append(d.filters, domainFilter{[]byte(b.GetName()), b.GetParams()})
		}
		d.filters = d.filters[:min(len(d.filters), link.MaxFilters)]
		w.domains[key] = d
		if pb.GetDefault() {
			w.standard = d
		}
		return true
	})
	for _, e := range catalog.Entries() {
		w.names[e.Number] = platformName{id: e.ID, zh: e.Zh, en: e.En}
		if e.Kind == visit.App || e.ID == visit.WebView || e.ID == visit.Browser {
			w.apps.Add(e.Number)
			if e.ID != visit.Browser {
				w.inApp.Add(e.Number)
			}
		}
	}
	if w.standard == nil {
		return nil, wrong
	}
	return w, wrong
}

// defaultColour is the colour of the logo on the pages of a domain with a name but no colour.
const defaultColour = "#0b6b56"

// brandOf returns the branding of a domain's pages.
func brandOf(pb *feedpb.Domain) *page.Brand {
	c := page.BrandConfig{Name: pb.GetPageName(), Colour: pb.GetLogoColor(), Footer: pb.GetFooterText(), FooterURL: pb.GetFooterUrl()}
	if c.Name != "" && c.Colour == "" {
		c.Colour = defaultColour
	}
	if c.Name == "" {
		c.Name = link.Domain(pb.GetName()).Unicode()
	}
	return page.NewBrand(c)
}

// readCatalog returns the platform catalog in the table, or the shipped one when the table has
// none.
func readCatalog(t *table.Table) (*visit.Catalog, error) {
	var entries []visit.Entry
	var wrong error
	t.Each(feed.BucketPlatforms, func(key string, value []byte) bool {
		pb := &feedpb.Platform{}
		if err := proto.Unmarshal(value, pb); err != nil {
			wrong = fmt.Errorf("platform %q: %w", key, err)
			return false
		}
		entries = append(entries, feed.ToEntry(pb))
		return true
	})
	if wrong != nil {
		return nil, wrong
	}
	if len(entries) == 0 {
		return visit.Shipped(), nil
	}
	return visit.NewCatalog(entries)
}
