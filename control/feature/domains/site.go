package domains

import (
	"encoding/json"
	"strings"

	"suodi/control/feature/domains/origin"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// SiteFields are the fields that put a domain in front of a site.
type SiteFields struct {
	Origin          string `json:"origin,omitempty" maxLength:"300" doc:"The site's own server, such as http://10.0.0.5:8080, or the first of origins. It gets every request that no link or rule answers. Edges reach private addresses only in the networks of their setting private-origins. Removing it also removes the settings that need it."`
	OriginName      string `json:"origin_name,omitempty" doc:"Name that the origin's certificate must have, and that edges ask it for; default: the host of origin."`
	OriginCA        string `json:"origin_ca,omitempty" maxLength:"32768" doc:"Certificates in PEM, one of which must have signed the origin's; default: the authorities that the edge's system trusts."`
	OriginTimeout   int    `json:"origin_timeout_seconds,omitempty" doc:"How long the origin may be silent before visitors get a 504, from 1 to 3600; default: 60."`
	ShortLinkHabits bool   `json:"short_link_habits,omitempty" doc:"Whether links on a domain with an origin are also found with a slash or stray characters after them, and previewed with +, as on other domains. By default such paths go to the origin."`

	Headers map[string]string `json:"headers,omitempty" doc:"Headers for all answers of the domain, by name, such as Strict-Transport-Security. Those that frame a message, such as Content-Length, are rejected."`

	PoolFields
}

// PoolFields are those that clients for one origin do not know. A request that does not name one keeps it.
type PoolFields struct {
	Origins      []string     `json:"origins,omitempty" maxItems:"64" doc:"All servers of the site. A request goes to the working one with the fewest open. Changing only origin replaces the first of them. A PUT that leaves this field out keeps it; so it does with origin_paths, origin_host, origin_health, origin_idle_seconds, drop_headers, error_page, https_only and redirect_to."`
	OriginPaths  []OriginPath `json:"origin_paths,omitempty" doc:"Paths with servers of their own, 31 at most. The longest that matches whole segments of a request's path gets it."`
	OriginHost   string       `json:"origin_host,omitempty" maxLength:"300" doc:"Host header for the servers in origins; default: the visitor's."`
	OriginHealth string       `json:"origin_health,omitempty" doc:"Path at which edges ask the servers in origins whether they work, such as /healthz; default: only visitors' requests tell."`
	OriginIdle   int          `json:"origin_idle_seconds,omitempty" doc:"How long a connection to a server is kept for the next request at most, from 1 to 3600; default: 30, or less if the server says so."`
	DropHeaders  []string     `json:"drop_headers,omitempty" doc:"Headers of the origin's answers that visitors do not get, such as X-Powered-By."`
	ErrorPage    string       `json:"error_page,omitempty" doc:"HTML of at most 64 KiB that visitors get when no server answers (502 to 504), and during maintenance; default: the edge's own page."`
	HTTPSOnly    bool         `json:"https_only,omitempty" doc:"Whether visits over HTTP are redirected to HTTPS, whoever made the certificate."`
	RedirectTo   string       `json:"redirect_to,omitempty" maxLength:"300" doc:"A scheme and a host, such as https://example.com, to which every path of this domain is redirected for good, with its query. The domain's own links and rules are then not used."`
}

// OriginPath is a path of a site with servers of its own.
type OriginPath struct {
	Path    string   `json:"path" doc:"Such as /blog, which includes everything below it. The servers get the whole path."`
	Origins []string `json:"origins" maxItems:"64" doc:"Its servers."`
	Host    string   `json:"host,omitempty" maxLength:"300" doc:"Host header for them; default: the visitor's."`
	Health  string   `json:"health,omitempty" doc:"Path at which edges ask them whether they work."`
}

// namedFields returns the names of the fields in a request's body, which has been read once already.
func namedFields(body []byte) (map[string]bool, error) {
	var fields map[string]json.RawMessage
	err := json.Unmarshal(body, &fields)
	named := map[string]bool{}
	for name := range fields {
		named[strings.ToLower(name)] = true // Names are read in any case.
	}
	return named, err
}

func keepUnless[T any](isNamed bool, field *T, had T) {
	if !isNamed {
		*field = had
	}
}

// keepUnnamed gives those fields that a request does not name the values that they had.
func (f *PoolFields) keepUnnamed(named map[string]bool, had *PoolFields) {
	keepUnless(named["origin_paths"], &f.OriginPaths, had.OriginPaths)
	keepUnless(named["origin_host"], &f.OriginHost, had.OriginHost)
	keepUnless(named["origin_health"], &f.OriginHealth, had.OriginHealth)
	keepUnless(named["origin_idle_seconds"], &f.OriginIdle, had.OriginIdle)
	keepUnless(named["drop_headers"], &f.DropHeaders, had.DropHeaders)
	keepUnless(named["error_page"], &f.ErrorPage, had.ErrorPage)
	keepUnless(named["https_only"], &f.HTTPSOnly, had.HTTPSOnly)
	keepUnless(named["redirect_to"], &f.RedirectTo, had.RedirectTo)
}

// checkSite checks these fields of a request's body, and stores them in a domain that is about to be put into a view.
func (f *SiteFields) checkSite(body []byte, view *catalog.View, domain *statepb.Domain) error {
	named, err := namedFields(body)
	if err != nil {
		return err
	}
	name := link.Domain(domain.GetName())
	had := siteFieldsOf(view.Domains[name].Domain)
	f.keepUnnamed(named, &had.PoolFields)
	servers := origin.Servers{First: f.Origin, All: f.Origins, NamesFirst: named["origin"], NamesAll: named["origins"]}
	if f.Origins, err = servers.Replacing(had.Origins); err != nil {
		return err
	}
	if isRemoved := len(f.Origins) == 0 && had.Origin != ""; !isRemoved {
		if domain.Origin, err = f.originSettings().Check(domain.GetBaseUrl()); err != nil {
			return err
		}
	}
	redirectOf := func(other link.Domain) string { return view.Domains[other].GetRedirectTo() }
	if domain.RedirectTo, err = origin.CheckRedirect(f.RedirectTo, name, redirectOf); err != nil {
		return err
	}
	domain.HttpsOnly = f.HTTPSOnly
	domain.Headers, err = origin.CheckHeaders(f.Headers)
	return err
}

func (f *SiteFields) originSettings() origin.Settings {
	settings := origin.Settings{
		Pool:            origin.Pool{URLs: f.Origins, Host: f.OriginHost, Health: f.OriginHealth},
		Name:            f.OriginName,
		CA:              f.OriginCA,
		TimeoutSeconds:  f.OriginTimeout,
		IdleSeconds:     f.OriginIdle,
		ShortLinkHabits: f.ShortLinkHabits,
		DroppedHeaders:  f.DropHeaders,
		ErrorPage:       f.ErrorPage,
	}
	for _, p := range f.OriginPaths {
		pool := origin.Pool{Path: p.Path, URLs: p.Origins, Host: p.Host, Health: p.Health}
		settings.Paths = append(settings.Paths, pool)
	}
	return settings
}

// siteFieldsOf is the reverse of checkSite. The domain may be nil.
func siteFieldsOf(domain *statepb.Domain) SiteFields {
	stored := domain.GetOrigin()
	fields := SiteFields{
		Origin:          stored.GetUrl(),
		OriginName:      stored.GetTlsName(),
		OriginCA:        stored.GetCa(),
		OriginTimeout:   int(stored.GetTimeoutSeconds()),
		ShortLinkHabits: stored.GetShortLinkHabits(),
		Headers:         map[string]string{},
		PoolFields: PoolFields{
			OriginIdle:  int(stored.GetIdleSeconds()),
			DropHeaders: stored.GetDroppedHeaders(),
			ErrorPage:   stored.GetErrorPage(),
			HTTPSOnly:   domain.GetHttpsOnly(),
			RedirectTo:  domain.GetRedirectTo(),
		},
	}
	for _, header := range domain.GetHeaders() {
		fields.Headers[header.GetName()] = header.GetValue()
	}
	for _, pool := range feed.PoolsOf(stored) {
		shown := OriginPath{
			Path: pool.GetPath(), Origins: pool.GetUrls(), Host: pool.GetHost(), Health: pool.GetHealthPath(),
		}
		if shown.Path == "" {
			fields.Origins, fields.OriginHost, fields.OriginHealth = shown.Origins, shown.Host, shown.Health
		} else {
			fields.OriginPaths = append(fields.OriginPaths, shown)
		}
	}
	return fields
}
