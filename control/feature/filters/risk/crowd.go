package risk

import (
	"hash/fnv"
	"net/netip"
	"slices"
	"time"

	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
	"suodi/wasm/visit/samples"
)

// crowd is the visits by people that a change is judged by.
type crowd struct {
	visits []rollout.Sample
	// isMadeUp says that there were too few recent ones, so that these stand in for them.
	isMadeUp bool
	// isFew says that they are too few for a fifth of them to mean much.
	isFew bool
}

// origin is where a stand-in comes from.
type origin struct{ country, language string }

var origins = []origin{
	{"CN", "zh-CN"}, {"US", "en-US"}, {"DE", "de-DE"}, {"JP", "ja"}, {"BR", "pt-BR"}, {"IN", "en-IN"}, {"FR", "fr-FR"},
}

// firstExampleASN begins the numbers of networks that are reserved for examples.
const firstExampleASN = 64496

// standIns returns a visit of each known browser and app to a link, from various countries and addresses.
func standIns(platforms *visit.Catalog, to link.Key) (all []rollout.Sample) {
	for i, agent := range samples.All() {
		from := origins[i%len(origins)]
		scatter := fnv.New64a()
		_, _ = scatter.Write([]byte(agent.UserAgent)) // It never fails.
		hash := scatter.Sum64()
		v := abi.Visit{
			Facts:     abi.AllFacts&^visit.Derived | abi.FactVisitor | abi.FactASN | abi.FactLabels,
			UserAgent: []byte(agent.UserAgent),
			Country:   [2]byte([]byte(from.country)),
			Language:  []byte(from.language),
			IP:        netip.AddrFrom4([4]byte{byte(11 + i%200), byte(hash >> 8), byte(hash >> 16), 1}).As16(),
			Host:      []byte(to.Domain),
			Slug:      []byte(to.Slug),
			Path:      []byte("/" + to.Slug),
			Hash:      hash,
			Visitor:   hash,
			ASN:       uint32(firstExampleASN + i%len(origins)),
		}
		label(platforms, &v)
		if !v.Bot {
			all = append(all, rollout.Sample{Visit: v, Link: to})
		}
	}
	return all
}

// label gives a visit the platforms that a catalog finds in its user agent and package.
func label(platforms *visit.Catalog, v *abi.Visit) {
	found := platforms.Weigh(&visit.Evidence{UserAgent: v.UserAgent, RequestedWith: v.RequestedWith})
	v.Platforms, v.Platform, v.App = found.Set, found.Platform, found.App
	v.OS, v.Device, v.Bot = found.OS, found.Device, found.Bot
	v.Facts |= abi.FactPlatforms
}

// relabel returns the visits as they are recognised after a change of platforms, and how many lose one by it. Those
// for which the catalogs agree keep what the edge found, which has seen all headers.
func (c crowd) relabel(before, after *setup) (crowd, *toll) {
	changed := crowd{visits: slices.Clone(c.visits), isMadeUp: c.isMadeUp, isFew: c.isFew}
	lost := newToll(c)
	if c.isMadeUp { // Most of the known agents are apps, but most people are in browsers.
		lost.visits = 0
	}
	for i := range changed.visits {
		was, is := c.visits[i].Visit, c.visits[i].Visit
		label(before.platforms, &was)
		label(after.platforms, &is)
		if was.Platforms != is.Platforms {
			changed.visits[i].Visit = is
		}
		if c.isMadeUp && !before.isInBrowser(&was) {
			continue
		}
		if c.isMadeUp {
			lost.visits++
		}
		if was.Platform != is.Platform || was.OS != is.OS || was.Device != is.Device {
			lost.add(relabelled, cause{})
		}
	}
	return changed, lost
}

// clone returns the same visits, which can then be given other times.
func (c crowd) clone() crowd {
	c.visits = slices.Clone(c.visits)
	return c
}

// some returns at most a number of the visits, evenly chosen.
func (c crowd) some(most int) crowd {
	if len(c.visits) <= most {
		return c
	}
	fewer := crowd{isMadeUp: c.isMadeUp}
	for i := range most {
		fewer.visits = append(fewer.visits, c.visits[i*len(c.visits)/most])
	}
	return fewer
}

// links returns the keys of the visited links, each once.
func (c crowd) links() (keys []link.Key) {
	seen := map[link.Key]bool{}
	for i := range c.visits {
		if key := c.visits[i].Link; !seen[key] {
			seen[key] = true
			keys = append(keys, key)
		}
	}
	return keys
}

// byAddress returns how many of the visits each recorded address has.
func (c crowd) byAddress() map[address]int {
	visits := map[address]int{}
	for i := range c.visits {
		visits[c.visits[i].Visit.IP]++
	}
	return visits
}

// forget takes from stand-ins the facts that no edge would know of them.
func (c crowd) forget(unknown abi.Facts) {
	if !c.isMadeUp {
		return
	}
	for i := range c.visits {
		if unknown&abi.FactCountry != 0 {
			c.visits[i].Visit.Country = [2]byte{'Z', 'Z'}
		}
		if unknown&abi.FactASN != 0 {
			c.visits[i].Visit.ASN = 0
		}
	}
}

// moveTo makes the visits happen at another time.
func (c crowd) moveTo(moment time.Time, zones zoneOf) {
	clocks := map[link.Domain]*visit.Clock{}
	for i := range c.visits {
		sample := &c.visits[i]
		clock := clocks[sample.Link.Domain]
		if clock == nil {
			clock = visit.NewClock(zones(sample.Link.Domain))
			clocks[sample.Link.Domain] = clock
		}
		clock.Fill(&sample.Visit, moment.Unix())
		clock.FillMinute(&sample.Visit, moment.Unix())
	}
}
