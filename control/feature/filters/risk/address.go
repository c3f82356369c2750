package risk

import (
	"context"
	"net/netip"
	"regexp"
	"slices"
	"unique"

	"suodi/wasm/abi"
)

// Edges record only the network of an address. Behind a load balancer or in an office, all visitors of a network have
// the same address, so a rule about that one address, or a limit for each, hits them all.

// address is as visits have it, IPv4 as ::ffff:a.b.c.d.
type address = [16]byte

const (
	// maxPlaces is how many addresses of a network its visits are tried from.
	maxPlaces = 64
	// scoutedPlaces is how many of these are tried at each later time.
	scoutedPlaces = 4
)

// networkOf returns what edges record of an address.
func networkOf(exact netip.Addr) netip.Prefix {
	if exact = exact.Unmap(); exact.Is4() {
		return netip.PrefixFrom(exact, 24).Masked()
	}
	return netip.PrefixFrom(exact, 48).Masked()
}

// atExactAddresses returns the findings if each visit came from that address of its network which the change harms.
func (c *comparison) atExactAddresses(ctx context.Context) ([]Finding, error) {
	if (c.before.needs|c.after.needs)&abi.FactIP == 0 {
		return nil, nil
	}
	before, after := namedIn(c.before.texts), namedIn(c.after.texts)
	moved := *c
	moved.places = map[address][]address{}
	for recorded := range c.earlier.byAddress() {
		network := networkOf(netip.AddrFrom16(recorded))
		if places := c.placesIn(network, before[network], after[network]); len(places) > 0 {
			moved.places[recorded] = places
		}
	}
	if len(moved.places) == 0 {
		return nil, nil
	}
	return moved.findings(ctx)
}

// placesIn returns addresses of a network that filters may tell from the others, first those that the change is
// about. Before and after are those that rules and parameters name.
func (c *comparison) placesIn(network netip.Prefix, before, after []netip.Addr) (places []address) {
	isTaken := map[netip.Addr]bool{}
	for _, place := range slices.Concat(without(after, before), without(before, after), c.listedIn(network), after) {
		if !isTaken[place] && len(places) < maxPlaces {
			isTaken[place] = true
			places = append(places, place.As16())
		}
	}
	return places
}

func without(all, unwanted []netip.Addr) []netip.Addr {
	isUnwanted := map[netip.Addr]bool{}
	for _, one := range unwanted {
		isUnwanted[one] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(one netip.Addr) bool { return isUnwanted[one] })
}

// listedIn returns, for each list, an address of a network that joins it, one that leaves it, one that stays on it and
// one that stays off it, as far as there are such.
func (c *comparison) listedIn(network netip.Prefix) []netip.Addr {
	type standing struct {
		list    string
		was, is bool
	}
	var changed, unchanged []netip.Addr
	isFound := map[standing]bool{}
	for _, ask := range slices.Concat(c.after.asks, c.before.asks) {
		if ask.From != "ip" {
			continue
		}
		name := unique.Make(ask.List)
		before, after := c.before.lists[name], c.after.lists[name]
		for _, place := range slices.Concat(after.LimitsIn(network), before.LimitsIn(network)) {
			exact := place.As16()
			found := standing{ask.List, before.HasAddress(&exact), after.HasAddress(&exact)}
			switch {
			case isFound[found]:
			case found.was != found.is:
				changed = append(changed, place)
			default:
				unchanged = append(unchanged, place)
			}
			isFound[found] = true
		}
	}
	return append(changed, unchanged...)
}

// writtenNetwork matches what may be an address or a network.
var writtenNetwork = regexp.MustCompile(`[0-9A-Fa-f:]*[:.][0-9A-Fa-f:.]+(?:/\d+)?`)

// namedIn returns, by recorded network, where the smaller networks and the addresses in some texts begin and end.
func namedIn(texts [][]byte) map[netip.Prefix][]netip.Addr {
	named := map[netip.Prefix][]netip.Addr{}
	for _, text := range texts {
		for _, written := range writtenNetwork.FindAll(text, -1) {
			part, isValid := parseNetwork(string(written))
			network := networkOf(part.Addr())
			if !isValid || part.Bits() <= network.Bits() {
				continue
			}
			named[network] = append(named[network], part.Addr())
			if next := lastOf(part).Next(); network.Contains(next) {
				named[network] = append(named[network], next)
			}
		}
	}
	return named
}

// parseNetwork reads a network, or an address as the network of that address alone.
func parseNetwork(written string) (netip.Prefix, bool) {
	network, err := netip.ParsePrefix(written)
	if err != nil {
		single, err := netip.ParseAddr(written)
		if err != nil {
			return netip.Prefix{}, false
		}
		network = netip.PrefixFrom(single, single.BitLen())
	}
	if first := network.Addr(); first.Is4In6() {
		network = netip.PrefixFrom(first.Unmap(), network.Bits()-96)
	}
	return network.Masked(), network.IsValid()
}

func lastOf(network netip.Prefix) netip.Addr {
	octets := network.Addr().AsSlice()
	for bit := network.Bits(); bit < 8*len(octets); bit++ {
		octets[bit/8] |= 0x80 >> (bit % 8)
	}
	last, _ := netip.AddrFromSlice(octets) // It has the length of an address.
	return last
}

// fromOneAddress returns the findings if each network with more than a fifth of the visits is a single address, which
// reaches its limits.
func (c *comparison) fromOneAddress(ctx context.Context) ([]Finding, error) {
	shared := *c
	shared.crowded = map[address]bool{}
	for recorded, visits := range c.earlier.byAddress() {
		if 5*visits > len(c.earlier.visits) {
			shared.crowded[recorded] = true
		}
	}
	if len(shared.crowded) == 0 {
		return nil, nil
	}
	return shared.withLimitsReached(ctx, c.after.addressRates, onceAddressLimited)
}
