package guard

import (
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"unique"

	"suodi/wasm/abi"
)

// Edges record only the network of an address. Behind a load balancer or in an office, all visitors of a network have
// the same address, so a rule about that one address, or a limit for each, hits them all.

const (
	// maxAddresses is how many addresses of a network its visits are tried from.
	maxAddresses = 64
	// scoutedAddresses is how many of these are tried at each later time.
	scoutedAddresses = 4
)

// networkOf returns what edges record of an address.
func networkOf(exact netip.Addr) netip.Prefix {
	if exact = exact.Unmap(); exact.Is4() {
		return netip.PrefixFrom(exact, 24).Masked()
	}
	return netip.PrefixFrom(exact, 48).Masked()
}

// exactAddresses returns, for each recorded address, those of its network that filters may tell from the others.
func (c *comparison) exactAddresses(audiences []audience) map[netip.Addr][]netip.Addr {
	if (c.before.filters.needs()|c.after.filters.needs())&abi.FactIP == 0 {
		return nil
	}
	before, after := namedIn(c.before.texts(c.before.filters)), namedIn(c.after.texts(c.after.filters))
	asks := slices.Concat(c.after.filters.asks(), c.before.filters.asks())
	exact := map[netip.Addr][]netip.Addr{}
	for _, a := range audiences {
		for _, v := range a.visitors {
			if _, isKnown := exact[v.Address]; !isKnown {
				network := networkOf(v.Address)
				exact[v.Address] = mostTelling(before[network], after[network], c.listedIn(network, asks))
			}
		}
	}
	maps.DeleteFunc(exact, func(_ netip.Addr, others []netip.Addr) bool { return len(others) == 0 })
	return exact
}

// mostTelling returns some addresses of a network, each once, first those that the change is about. Before and after
// are those that rules and parameters name.
func mostTelling(before, after, listed []netip.Addr) (addresses []netip.Addr) {
	for _, address := range slices.Concat(without(after, before), without(before, after), listed, after) {
		if len(addresses) < maxAddresses && !slices.Contains(addresses, address) {
			addresses = append(addresses, address)
		}
	}
	return addresses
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
func (c *comparison) listedIn(network netip.Prefix, asks []abi.Ask) []netip.Addr {
	type standing struct {
		list    string
		was, is bool
	}
	var changed, unchanged []netip.Addr
	isFound := map[standing]bool{}
	for _, ask := range asks {
		if ask.From != "ip" {
			continue
		}
		name := unique.Make(ask.List)
		before, after := c.before.edge.Lists()[name], c.after.edge.Lists()[name]
		for _, address := range slices.Concat(after.LimitsIn(network), before.LimitsIn(network)) {
			exact := address.As16()
			found := standing{ask.List, before.HasAddress(&exact), after.HasAddress(&exact)}
			switch {
			case isFound[found]:
			case found.was != found.is:
				changed = append(changed, address)
			default:
				unchanged = append(unchanged, address)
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
