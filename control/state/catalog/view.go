package catalog

import (
	"crypto/sha256"
	"sync"
	"time"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/raftstore"
	"suodi/wasm/visit"
)

// View is the catalog at one revision of the state. It is immutable, so that requests can share it.
type View struct {
	Domains map[link.Domain]state.Domain
	Default link.Domain // for links without a domain
	// Mark is equal on all nodes that have the same view.
	Mark [sha256.Size]byte

	// Actors has the names of users and tokens by id, also of those that are gone.
	Actors map[string]string
	// spaces are the names of the spaces.
	spaces map[string]bool
	// ownedDomains are those that have an owner of their own, and partners has the places of partners by their tags.
	ownedDomains map[string]bool
	partners     map[string]auth.Place

	version     uint32                // of the cluster
	platforms   map[string]visit.Kind // including retired ones
	offered     map[string]bool       // ids of platforms that are not retired
	platformIDs []string              // of offered, in the state's order
	deviceForms []string              // ids of offered platforms that are forms of devices

	filters map[string]Filter
	blocked *safety.Set
	names   func() safety.Names // of our domains; built on first use
	hasher  *hasher
	zones   sync.Map // time zones by name: loading one reads a file
}

// TimeZones returns a function that returns the time zone of a domain, UTC by default. The function
// is safe for concurrent use.
func (v *View) TimeZones() func(link.Domain) *time.Location {
	return func(domain link.Domain) *time.Location {
		if domain == "" {
			domain = v.Default
		}
		name := v.Domains[domain].GetTimeZone()
		if name == "" {
			return time.UTC
		}
		if zone, ok := v.zones.Load(name); ok {
			return zone.(*time.Location)
		}
		zone, err := time.LoadLocation(name)
		if err != nil { // the node that checked it may have another time zone database
			zone = time.UTC
		}
		v.zones.Store(name, zone)
		return zone
	}
}

// ReadTimeZones is View.TimeZones for a state that must not be cached, such as a draft.
func ReadTimeZones(r raftstore.Reader) (func(link.Domain) *time.Location, error) {
	view, err := readView(r)
	if err != nil {
		return nil, err
	}
	return view.TimeZones(), nil
}

func readView(r raftstore.Reader) (*View, error) {
	domains, err := state.Domains(r)
	if err != nil {
		return nil, err
	}
	platforms, err := state.Platforms(r)
	if err != nil {
		return nil, err
	}
	v := &View{Domains: map[link.Domain]state.Domain{}, platforms: map[string]visit.Kind{}, offered: map[string]bool{}}
	if v.filters, err = ReadFilters(r); err != nil {
		return nil, err
	}
	for _, domain := range domains {
		name := link.Domain(domain.GetName())
		v.Domains[name] = domain
		if domain.GetDefault() {
			v.Default = name
		}
	}
	for _, p := range platforms {
		v.addPlatform(p)
	}
	if v.Actors, err = state.Actors(r); err != nil {
		return nil, err
	}
	spaces, err := state.SpacesFrom(r, "", 0, func(string) bool { return true })
	if err != nil {
		return nil, err
	}
	v.spaces = map[string]bool{}
	for _, space := range spaces {
		v.spaces[space.GetName()] = true
	}
	if err := v.readPlaces(r); err != nil {
		return nil, err
	}
	v.names = sync.OnceValue(func() safety.Names {
		own := make([]string, 0, len(v.Domains))
		for name := range v.Domains {
			own = append(own, name.Unicode())
		}
		return safety.NewNames(own...)
	})
	return v, nil
}

func (v *View) addPlatform(p state.Platform) {
	id, kind := p.GetId(), visit.Kind(p.GetKind())
	v.platforms[id] = kind
	if p.GetRetired() {
		return
	}
	v.offered[id] = true
	v.platformIDs = append(v.platformIDs, id)
	if kind == visit.Form {
		v.deviceForms = append(v.deviceForms, id)
	}
}

// ShowSpace returns the space of a link: none if it was deleted.
func (v *View) ShowSpace(name string) string {
	if !v.spaces[name] {
		return ""
	}
	return name
}

// BaseURL returns the prefix of a domain's short links, without a slash at the end.
func (v *View) BaseURL(name link.Domain) string {
	if domain, ok := v.Domains[name]; ok && domain.GetBaseUrl() != "" {
		return domain.GetBaseUrl()
	}
	return "https://" + string(name)
}

// DestinationPolicy refuses destinations on our own domains, which could be loops.
func (v *View) DestinationPolicy() link.DestinationPolicy {
	return link.DestinationPolicy{OwnDomains: v.Serves}
}

// Serves reports whether a host and a port, "" for the scheme's own, are those of short links. Sites have
// pages of their own to lead to; the state refuses loops through them.
func (v *View) Serves(host link.Domain, port string) bool {
	domain, own := v.Domains[host]
	return own && domain.GetOrigin() == nil && link.ServesAt(v.BaseURL(host), port)
}

// policyOf is DestinationPolicy for the links of a domain, which also allows the app schemes that
// the domain enables.
func (v *View) policyOf(domain link.Domain) link.DestinationPolicy {
	policy := v.DestinationPolicy()
	settings := v.Domains[v.canonical(domain)]
	policy.Schemes, policy.FoldCase = settings.GetAppSchemes(), settings.GetFoldCase()
	return policy
}

// canonical returns the canonical form of a domain, "" if it is invalid.
func (v *View) canonical(domain link.Domain) link.Domain {
	if _, registered := v.Domains[domain]; !registered { // most are
		domain, _ = link.ParseDomain(string(domain))
	}
	return domain
}
