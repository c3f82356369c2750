package edge

import (
	"bytes"
	"net/netip"
	"time"
	"unsafe"

	"suodi/edge/limit"
	"suodi/edge/page"
	"suodi/edge/rate"
)

// client returns the visitor's address: the peer's or, if that is a trusted
// proxy, the one it reports. It is determined once per visit.
func (v *visitState) client() netip.Addr {
	if v.trace != nil && v.trace.address.IsValid() {
		return v.trace.address
	}
	if !v.address.IsValid() {
		v.address = v.peer()
		if len(v.server.config.Proxies) > 0 && v.server.trusts(v.address) {
			v.address = v.forwarded(v.address)
		}
	}
	return v.address
}

// peer returns the address that the connection comes from.
func (v *visitState) peer() netip.Addr { return limit.AddressOf(v.ctx.RemoteAddr()) }

// trusts reports whether an address is a proxy's.
func (s *Server) trusts(address netip.Addr) bool { return contains(s.config.Proxies, address) }

// isHidden reports whether a proxy that is not in Config.Proxies hides the visitor, so that many people look like one. Only one
// in the edge's own network counts: from outside, anybody could pretend to be one.
func (v *visitState) isHidden() bool {
	if len(v.ctx.Request.Header.PeekBytes(headerForwardedFor)) == 0 {
		return false
	}
	peer := v.peer()
	return (peer.IsPrivate() || peer.IsLoopback() || loadBalancers.Contains(peer)) && !v.server.trusts(peer)
}

// loadBalancers are addresses that providers use inside their networks, beside the private ones.
var loadBalancers = netip.MustParsePrefix("100.64.0.0/10")

// noteProxy remembers a proxy that hides visitors.
func (v *visitState) noteProxy() {
	if v.isHidden() {
		proxy := v.peer()
		v.server.hiding.Store(&proxy)
	}
}

// contains reports whether one of the networks contains an address.
func contains(networks []netip.Prefix, address netip.Addr) bool {
	for _, network := range networks {
		if network.Contains(address) {
			return true
		}
	}
	return false
}

var headerForwardedFor = []byte("X-Forwarded-For")

// forwarded reads X-Forwarded-For from its end, where the nearest proxy wrote:
// the first address that is not a trusted proxy is the visitor's. Anything
// before it may be forged.
func (v *visitState) forwarded(nearest netip.Addr) netip.Addr {
	lines := v.ctx.Request.Header.PeekAll(string(headerForwardedFor))
	for i := len(lines) - 1; i >= 0; i-- {
		line := lines[i]
		for len(line) > 0 {
			at := bytes.LastIndexByte(line, ',')
			address, ok := parseForwarded(text(bytes.TrimSpace(line[at+1:])))
			if !ok {
				return nearest
			}
			if nearest = address; !v.server.trusts(nearest) {
				return nearest
			}
			line = line[:max(at, 0)]
		}
	}
	return nearest
}

// parseForwarded parses an address, which some proxies write with a port.
func parseForwarded(entry string) (address netip.Addr, ok bool) {
	address, err := netip.ParseAddr(entry)
	if err != nil {
		var withPort netip.AddrPort
		withPort, err = netip.ParseAddrPort(entry)
		address = withPort.Addr()
	}
	return address.Unmap().WithZone(""), err == nil
}

// text returns bytes as a string without copying, for calls that do not retain
// it.
func text(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// rates are the limits on visits per second; nil is none.
type rates struct {
	total, perAddress *rate.Limiter
}

func newRates(config Config) (r rates) {
	if config.Rate > 0 {
		r.total = rate.NewLimiter(config.Rate, int(2*config.Rate), 1)
	}
	if config.RatePerAddress > 0 {
		r.perAddress = rate.NewLimiter(config.RatePerAddress, int(2*config.RatePerAddress), 1<<16)
	}
	return r
}

// checkRate answers visits over the rate limits.
func (v *visitState) checkRate() bool {
	r := &v.server.rates
	if v.trace != nil && v.trace.busy {
		return v.showUnavailable(answerLimited)
	}
	if r.total == nil && r.perAddress == nil || v.given != nil || v.waits.times > 0 || v.trace != nil && v.trace.assumed != nil {
		return true
	}
	now := time.Now()
	if r.perAddress != nil {
		if wait, ok := r.perAddress.Allow(v.client(), now); !ok {
			return v.showTooMany(wait)
		}
	}
	if r.total != nil {
		if wait, ok := r.total.Allow(netip.Addr{}, now); !ok {
			return v.showTooMany(wait)
		}
	}
	return true
}

func (v *visitState) showTooMany(wait time.Duration) bool {
	v.setRetryAfter(wait)
	return v.showPage(page.TooMany, answerLimited)
}
