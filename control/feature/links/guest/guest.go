// Package guest has the rules for people who make links without signing in: on which domains they may, what they may
// link to, and for how long. It knows no HTTP.
package guest

import (
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"suodi/control/lib/dial"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state/catalog"
)

// Life is how long the links of guests work, as a value of not_after.
const Life = "+180d"

// Domains returns the domains that are open to guests, sorted by name.
func Domains(view *catalog.View) []link.Domain {
	isClosed := func(name link.Domain) bool { return view.Domains[name].GetGuestUrl() == "" }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(view.Domains)), isClosed)
}

// Domain returns the domain that a guest has named, or the first if the name is empty, and whether it is open to them.
func Domain(view *catalog.View, name string) (link.Domain, bool) {
	for _, domain := range Domains(view) {
		if name == "" || name == string(domain) {
			return domain, true
		}
	}
	return "", false
}

// IsPrivate reports whether the host of a destination cannot be on the public internet: it is a private address, or a
// name without a dot. What a name stands for is not looked up. A text without a host is left to the check of all
// destinations.
func IsPrivate(destination string) bool {
	parsed, err := url.Parse(strings.TrimSpace(destination))
	if err != nil || parsed.Host == "" {
		return false
	}
	if address, err := netip.ParseAddr(parsed.Hostname()); err == nil {
		return !dial.Public(address)
	}
	return !strings.Contains(parsed.Hostname(), ".")
}

// IsBlocked reports whether a destination is on a block list, whatever its scheme. It refuses one that is invalid.
func IsBlocked(blocked *safety.Set, destination string) (bool, error) {
	scheme, _, _ := strings.Cut(destination, ":")
	parsed, err := link.ParseDestination(destination, link.DestinationPolicy{Schemes: []string{scheme}})
	if err != nil {
		return false, err
	}
	rule, _, _ := blocked.Match([]byte(parsed.URL))
	return rule != nil, nil
}
