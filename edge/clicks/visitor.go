package clicks

import (
	"encoding/binary"

	"suodi/wasm/visit"
)

// visitors derives visitors and their places from clicks.
type visitors struct {
	site   Site
	agents map[string]*agent
	// recent caches agents by their offset in segments, which is faster to compare than
	// their text. Each offset has one slot.
	recent [1024]struct {
		at uint64
		*agent
	}
	places map[[5]byte]place
}

// agent is the data derived from a user agent.
type agent struct {
	browser uint32 // number of its name
	hash    uint64 // the same on all edges
}

// place is a country and its region, as numbers of texts.
type place struct{ country, region uint32 }

const (
	// unknownBrowser is counted for user agents that were not parsed in time.
	unknownBrowser = "Other"
	// maxAgents bounds the cached user agents, which visitors can invent.
	maxAgents = 16 << 10
)

func newVisitors(site Site) visitors {
	return visitors{site: site, agents: map[string]*agent{}, places: map[[5]byte]place{}}
}

// agent returns the agent of a click.
func (v *visitors) agent(c *storedClick, from *segment, texts *texts) *agent {
	at := from.number<<32 | uint64(c.agentAt)
	recent := &v.recent[at/8%uint64(len(v.recent))]
	if recent.at == at && recent.agent != nil {
		return recent.agent
	}
	userAgent := from.agent(c)
	known := v.agents[string(userAgent)]
	if known == nil {
		name := v.site.Browser(userAgent)
		known = &agent{browser: texts.text(name), hash: visit.Hash([16]byte{}, nil, [16]byte{}, userAgent)}
		if name == "" { // it may be parsed by the next time
			known.browser = texts.text(unknownBrowser)
			return known
		}
		if len(v.agents) >= maxAgents {
			clear(v.agents)
		}
		v.agents[string(userAgent)] = known
	}
	recent.at, recent.agent = at, known
	return known
}

// place returns the place of a click.
func (v *visitors) place(c *Click, texts *texts) place {
	country, region := placeOf(c, v.site)
	if country == [2]byte{'Z', 'Z'} {
		return place{}
	}
	key := [5]byte{country[0], country[1]}
	copy(key[2:], region)
	known, found := v.places[key]
	if !found {
		known.country = texts.bytes(country[:])
		if len(region) > 0 {
			known.region = texts.text(string(country[:]) + "-" + string(region))
		}
		v.places[key] = known
	}
	return known
}

// visitorOf returns the hash by which visitors of a day are distinguished, the same on all
// edges. It covers the whole address, which is why it is passed in place of the link in a
// visit's hash.
func visitorOf(key, address [16]byte, agent *agent) uint32 {
	var who [24]byte
	copy(who[:], address[:])
	binary.LittleEndian.PutUint64(who[16:], agent.hash)
	return uint32(visit.Hash(key, who[:], [16]byte{}, nil) >> 32)
}
