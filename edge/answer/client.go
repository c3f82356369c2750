package answer

import (
	"bytes"
	"net/netip"
	"slices"
	"strings"
	"time"

	"suodi/edge/rate"
)

// client returns the visitor's address: the peer's or, if that is a trusted proxy, the one that it reports.
func (v *visit) client() netip.Addr {
	if v.trace != nil && v.trace.address.IsValid() {
		return v.trace.address
	}
	if !v.address.IsValid() {
		v.address = v.request.Peer
		if v.isFromProxy() {
			v.address = v.forwardedClient()
		}
	}
	return v.address
}

// isFromProxy reports whether the connection comes from a trusted proxy.
func (v *visit) isFromProxy() bool { return v.config.trusts(v.request.Peer) }

func (c *Config) trusts(address netip.Addr) bool {
	for _, network := range c.Proxies {
		if network.Contains(address) {
			return true
		}
	}
	return false
}

// forwardedClient reads X-Forwarded-For from its end, where the nearest proxy wrote. The first address that is not a
// trusted proxy's is the visitor's; anything before it may be forged.
func (v *visit) forwardedClient() netip.Addr {
	nearest := v.request.Peer
	for _, header := range slices.Backward(v.request.Headers) {
		if string(header.Name) != headerForwardedFor {
			continue
		}
		for line := header.Value; len(line) > 0; {
			comma := bytes.LastIndexByte(line, ',')
			entry := bytes.TrimSpace(line[comma+1:])
			line = line[:max(comma, 0)]
			if len(entry) == 0 { // a list may have empty elements (RFC 9110, 5.6.1)
				continue
			}
			address, valid := parseForwarded(borrowString(entry))
			if !valid {
				return nearest
			}
			if !v.config.trusts(address) {
				return address
			}
			nearest = address
		}
	}
	return nearest
}

// parseForwarded parses an address, which some proxies write with a port or in brackets.
func parseForwarded(entry string) (address netip.Addr, valid bool) {
	if strings.HasPrefix(entry, "[") && strings.HasSuffix(entry, "]") {
		entry = entry[1 : len(entry)-1]
	}
	address, err := netip.ParseAddr(entry)
	if err != nil {
		var withPort netip.AddrPort
		withPort, err = netip.ParseAddrPort(entry)
		address = withPort.Addr()
	}
	return address.Unmap().WithZone(""), err == nil
}

// loadBalancers are addresses that providers use inside their networks, beside the private ones.
var loadBalancers = netip.MustParsePrefix("100.64.0.0/10")

// isHiddenByProxy reports whether a proxy that is not trusted hides the visitor, so that many people look like one.
// Only a proxy in the edge's own network counts: from outside, anybody could pretend to be one.
func (v *visit) isHiddenByProxy() bool {
	if len(v.headers.forwardedFor) == 0 {
		return false
	}
	peer := v.request.Peer
	isNear := peer.IsPrivate() || peer.IsLoopback() || loadBalancers.Contains(peer)
	return isNear && !v.isFromProxy()
}

// noteHidingProxy remembers the proxy that hides the visitor, if there is one.
func (v *visit) noteHidingProxy() {
	if v.isHiddenByProxy() {
		proxy := v.request.Peer
		v.answerer.hidingProxy.Store(&proxy)
	}
}

// HidingProxy returns a proxy that is missing in Config.Proxies and so hides visitors' addresses, if one was seen.
func (a *Answerer) HidingProxy() (proxy netip.Addr, seen bool) {
	last := a.hidingProxy.Load()
	if last == nil {
		return netip.Addr{}, false
	}
	return *last, true
}

// rateLimits are the limits on visits per second; nil is no limit.
type rateLimits struct{ total, perAddress *rate.Limiter }

func newRateLimits(config Config) (limits rateLimits) {
	const addresses = 1 << 16
	if config.Rate > 0 {
		limits.total = rate.NewLimiter(config.Rate, int(2*config.Rate), 1)
	}
	if config.RatePerAddress > 0 {
		limits.perAddress = rate.NewLimiter(config.RatePerAddress, int(2*config.RatePerAddress), addresses)
	}
	return limits
}

func (l rateLimits) any() bool { return l.total != nil || l.perAddress != nil }

// checkRate answers visits that are over a rate limit.
func (v *visit) checkRate() flow {
	if v.trace != nil && v.trace.refused {
		return v.showUnavailable(outcomeLimited)
	}
	limits := v.answerer.rates
	if !limits.any() {
		return proceed
	}
	countedBefore := v.checkedPassword != nil || v.waits.times > 0 || v.request.isRepeated
	if countedBefore || v.assumed() != nil { // the control plane's questions are not visits
		return proceed
	}
	now := time.Now()
	if limits.perAddress != nil {
		if wait, allowed := limits.perAddress.Allow(v.client(), now); !allowed {
			return v.showTooMany(wait)
		}
	}
	if limits.total != nil {
		if wait, allowed := limits.total.Allow(netip.Addr{}, now); !allowed {
			return v.showTooMany(wait)
		}
	}
	return proceed
}
