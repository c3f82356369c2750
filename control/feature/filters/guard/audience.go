package guard

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

const (
	// leastFew is how many visits by people tell something if more than half of them are harmed.
	leastFew = 20
	// maxDomains is how many quiet domains a change is tried on, and how many sites.
	maxDomains = 20
)

// visitor is a request by a person.
type visitor struct {
	*model.Request
	// domain is the one under which its harm is also counted; empty: none.
	domain link.Domain
}

// audience is visitors whose harm is judged together.
type audience struct {
	visitors []visitor
	// isMadeUp says that there were too few recent ones, so that these stand in for them.
	isMadeUp bool
	// isFew says that they are too few for a fifth of them to mean much.
	isFew bool
	// about is the clause that names the domain to which all were sent. It is empty for the cluster's own visitors.
	about string
}

// ownAudiences returns the recent visitors that a change is about. If these are too few, stand-ins come first; the few
// still know what those cannot: where the visitors come from, and what they ask for.
func (c *comparison) ownAudiences(recent []forecast.Sample) (audiences []audience) {
	own := c.audienceOf(recent, c.change.Domain)
	if len(own.visitors) < forecast.LeastPeople && c.change.Make != nil {
		audiences = append(audiences, c.standIns(cmp.Or(c.change.Domain, c.view.Default)))
	}
	if len(own.visitors) >= leastFew {
		audiences = append(audiences, own)
	}
	return audiences
}

// audienceOf returns the recent visitors of a domain, or of all if it is empty.
func (c *comparison) audienceOf(recent []forecast.Sample, only link.Domain) (own audience) {
	for i := range recent {
		domain := cmp.Or(recent[i].Link.Domain, link.Domain(recent[i].Visit.Host))
		if only == "" || domain == only {
			own.visitors = append(own.visitors, visitor{recent[i].Request(c.now), domain})
		}
	}
	own.isFew = len(own.visitors) < forecast.LeastPeople
	return own
}

// homes are where stand-ins come from.
var homes = []struct{ country, language string }{
	{"CN", "zh-CN"}, {"US", "en-US"}, {"DE", "de-DE"}, {"JP", "ja"}, {"BR", "pt-BR"}, {"IN", "en-IN"}, {"FR", "fr-FR"},
}

// firstExampleASN begins the numbers of networks that are reserved for examples.
const firstExampleASN = 64496

// standIns returns a visit of each known browser and app to a plain link, from various countries and addresses. They
// lack the facts that no edge would know of them.
func (c *comparison) standIns(domain link.Domain) audience {
	unknown := c.unknownOf(c.after.filters.needs() & (abi.FactCountry | abi.FactASN))
	plain := model.PlainLink(link.StateActive)
	madeUp := audience{isMadeUp: true}
	for i, agent := range forecast.KnownPeople(c.before.setup.Platforms) {
		home := homes[i%len(homes)]
		geo := &model.Geo{Country: [2]byte([]byte(home.country)), ASN: uint32(firstExampleASN + i%len(homes))}
		if unknown&abi.FactCountry != 0 {
			geo.Country = [2]byte{'Z', 'Z'}
		}
		if unknown&abi.FactASN != 0 {
			geo.ASN = 0
		}
		scatter := fnv.New32a()
		_, _ = scatter.Write([]byte(agent.UserAgent)) // It never fails.
		hash := scatter.Sum32()
		request := &model.Request{
			Host: []byte(domain), Target: []byte("/example"), TLS: true, Link: plain, Time: c.now, OpenAt: c.now,
			Address: netip.AddrFrom4([4]byte{byte(11 + i%200), byte(hash >> 8), byte(hash >> 16), 1}), Geo: geo,
			IsMissing: true, HidesLinks: true,
		}
		request.SetHeader("User-Agent", agent.UserAgent)
		request.SetHeader("Accept-Language", home.language)
		forecast.AddUsualHeaders(request)
		madeUp.visitors = append(madeUp.visitors, visitor{Request: request})
	}
	return madeUp
}

// quietDomains returns an audience for each domain with too few visits of its own on which the change may do otherwise
// than elsewhere: it can lose all its visitors while they are far less than a fifth of everybody's. Those whose own
// filters the change concerns come first.
func (c *comparison) quietDomains(main audience) (audiences []audience) {
	if c.change.Domain != "" || c.change.Make == nil || len(c.view.Domains) < 2 {
		return nil
	}
	all := slices.Concat(c.before.filters, c.after.filters)
	concerned := all.concernedBy(c.change)
	isConcerned := func(bound *feedpb.FilterBinding) bool { return concerned.has(bound.GetName()) }
	visits := main.byDomain()
	var binding, others []link.Domain
	for _, name := range slices.Sorted(maps.Keys(c.view.Domains)) {
		switch {
		case len(visits[name]) >= forecast.LeastPeople:
		case slices.ContainsFunc(c.view.Domains[name].GetFilters(), isConcerned):
			binding = append(binding, name)
		case all.needs()&abi.FactHost != 0:
			others = append(others, name)
		}
	}
	quiet := slices.Concat(binding, others)
	for _, name := range quiet[:min(len(quiet), maxDomains)] {
		audiences = append(audiences, main.sentTo(name))
	}
	return audiences
}

// sentTo returns some of the visitors, as if they had asked another domain for plain links at the same paths.
func (a audience) sentTo(domain link.Domain) audience {
	plain := model.PlainLink(link.StateActive)
	about := fmt.Sprintf("this is about the domain %s, as if all visits went there", domain)
	sent := audience{isMadeUp: a.isMadeUp, about: about}
	for _, i := range spread(len(a.visitors), forecast.LeastPeople) {
		request := *a.visitors[i].Request
		request.Host, request.Link, request.HidesLinks = []byte(domain), plain, true
		sent.visitors = append(sent.visitors, visitor{Request: &request})
	}
	return sent
}

func aboutDomain(name link.Domain) string { return fmt.Sprintf("this is about the domain %s", name) }

// usualPaths are what people ask of many sites.
var usualPaths = []string{
	"/", "/about", "/cart", "/search", "/products/green-tea", "/news/2031/spring.html", "/account/orders/",
}

// sitePages returns an audience for each site that a change is about. Edges record only visits to links, but on a site
// most people ask for the origin's pages, which filters for all paths can take away from them.
func (c *comparison) sitePages() (audiences []audience) {
	if c.change.Make == nil || !c.after.filters.seeAllPaths() {
		return nil
	}
	var standIns audience
	for _, name := range slices.Sorted(maps.Keys(c.view.Domains)) {
		isChanged := c.change.Domain == "" || c.change.Domain == name
		if !isChanged || c.view.Domains[name].GetOrigin() == nil || len(audiences) == maxDomains {
			continue
		}
		if standIns.visitors == nil {
			standIns = c.standIns(name)
		}
		pages := standIns.sentTo(name)
		pages.about = "this is about the pages of the site " + string(name)
		for i, v := range pages.visitors {
			v.Target = []byte(usualPaths[i%len(usualPaths)])
			v.Link, v.HidesLinks, v.IsMissing = nil, false, false
		}
		audiences = append(audiences, pages)
	}
	return audiences
}

// byDomain returns the indexes of each domain's visitors.
func (a audience) byDomain() map[link.Domain][]int {
	indexes := map[link.Domain][]int{}
	for i, v := range a.visitors {
		if v.domain != "" {
			indexes[v.domain] = append(indexes[v.domain], i)
		}
	}
	return indexes
}

// busyDomains returns byDomain for the domains with enough visitors to be judged on their own, unless one has them all.
func (a audience) busyDomains() map[link.Domain][]int {
	busy := a.byDomain()
	maps.DeleteFunc(busy, func(_ link.Domain, own []int) bool {
		return len(own) < forecast.LeastPeople || len(own) == len(a.visitors)
	})
	return busy
}

// crowdedNetworks returns the recorded addresses that more than a fifth of the visitors have.
func (a audience) crowdedNetworks() map[netip.Addr]bool {
	visits, crowded := map[netip.Addr]int{}, map[netip.Addr]bool{}
	for _, v := range a.visitors {
		visits[v.Address]++
		if 5*visits[v.Address] > len(a.visitors) {
			crowded[v.Address] = true
		}
	}
	return crowded
}

// spread returns at most a number of indexes below a length, from all parts of it. They are not at equal distances,
// which could be those at which a visitor comes again.
func spread(length, most int) []int {
	random := rand.New(rand.NewPCG(1, 1))
	indexes := make([]int, min(length, most))
	for i := range indexes {
		first, next := i*length/len(indexes), (i+1)*length/len(indexes)
		indexes[i] = first + random.IntN(next-first)
	}
	return indexes
}
