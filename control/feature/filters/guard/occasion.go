package guard

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"suodi/control/feature/filters/model"
	"suodi/wasm/abi"
)

// occasion is a circumstance under which visitors may come, other than the present one.
type occasion struct {
	// clauses say in a finding what was assumed.
	clauses []string

	// traffic, in visits a second, reaches the limits that let no more through, before the change as well as after it.
	// So a change is not blamed for a limit that was there before it.
	traffic float64
	// sharesAddress takes each crowded network for one address, which reaches its limits. Only its visitors count then.
	sharesAddress bool
	// addresses has, for a recorded address, the others that its visits may have come from.
	addresses map[netip.Addr][]netip.Addr
	// rewrite changes a copy of each request; nil: it is sent as it is.
	rewrite func(*model.Request)
	// setsScheme says that rewrite does, so that the usual one is not assumed.
	setsScheme bool
	// moments are the later times at which it is tried; nil: now.
	moments []time.Time
}

// mayBeNow reports whether the occasion only fills in what edges do not record, and so may be the present.
func (o *occasion) mayBeNow() bool { return o.moments == nil && o.traffic == 0 && !o.sharesAddress }

const (
	onceLimited        = "that happens once a limit for all visitors together is reached"
	onceAddressLimited = "that happens if they share an address, as behind a proxy, and its limit is reached"
	behindProxy        = "that happens if a proxy in front of the edges adds its usual headers"
	overHTTP           = "that happens if they come over HTTP, where browsers send no Sec- headers"
)

const clockFacts = abi.FactClock | abi.FactMinute

// occasions returns those on which the filters may decide otherwise than at present, each once. Their number must not
// grow with the product of what filters read, so two are combined only if one filter that the change concerns reads
// both.
func (c *comparison) occasions(audiences []audience) (all []occasion) {
	running := c.after.filters
	concerned := running.concernedBy(c.change)
	rates, addressRates := running.rates()
	for _, rate := range rates {
		all = append(all, occasion{traffic: rate, clauses: []string{onceLimited}})
	}
	var moments []time.Time
	if running.needs()&clockFacts != 0 {
		moments = laterTimes(c.now, c.after.texts(concerned), concerned.needs()&abi.FactMinute != 0)
		all = append(all, occasion{moments: moments}.andLimitedBy(concerned.reading(clockFacts))...)
	}
	if addresses := c.exactAddresses(audiences); len(addresses) > 0 {
		readers := concerned.reading(abi.FactIP)
		all = append(all, occasion{addresses: addresses}.andLimitedBy(readers)...)
		if readers.needs()&clockFacts != 0 {
			all = append(all, occasion{addresses: addresses, moments: moments})
		}
	}
	for _, rate := range addressRates {
		all = append(all, occasion{traffic: rate, sharesAddress: true, clauses: []string{onceAddressLimited}})
	}
	if len(running.where(noticesProxy)) > 0 {
		proxied := occasion{rewrite: addProxyHeaders, clauses: []string{behindProxy}}
		all = append(all, proxied.andLimitedBy(concerned.where(noticesProxy))...)
	}
	if len(running.where(noticesHTTP)) > 0 {
		plain := occasion{rewrite: dropTLS, setsScheme: true, clauses: []string{overHTTP}}
		all = append(all, plain.andLimitedBy(concerned.where(noticesHTTP))...)
	}
	return all
}

// andLimitedBy returns the occasion and, if some filters have limits for all visitors, the same with these reached.
func (o occasion) andLimitedBy(some filters) []occasion {
	rates, _ := some.rates()
	if len(rates) == 0 {
		return []occasion{o}
	}
	limited := o
	limited.traffic = slices.Max(rates)
	limited.clauses = append([]string{onceLimited}, o.clauses...)
	return []occasion{o, limited}
}

// requestOf returns a copy of a visitor's request, as it is sent on the occasion at some time.
func (o *occasion) requestOf(v visitor, moment time.Time) *model.Request {
	request := *v.Request
	request.Time = moment
	if o.rewrite != nil {
		o.rewrite(&request)
	}
	return &request
}

// addressesOf returns a visitor's recorded address, and at most a number of others that they may have.
func (o *occasion) addressesOf(v visitor, most int) []netip.Addr {
	others := o.addresses[v.Address]
	return append([]netip.Addr{v.Address}, others[:min(len(others), most)]...)
}

// ofProxies are headers that load balancers and CDNs add to every request.
var ofProxies = map[string]string{
	"Connection":        "keep-alive",
	"Via":               "1.1 proxy",
	"Forwarded":         "for=192.0.2.1;proto=https",
	"X-Forwarded-For":   "192.0.2.1",
	"X-Forwarded-Host":  "example.com",
	"X-Forwarded-Port":  "443",
	"X-Forwarded-Proto": "https",
	"X-Real-Ip":         "192.0.2.1",
	"X-Request-Id":      "1",
	"X-Amzn-Trace-Id":   "Root=1",
	"Cdn-Loop":          "cdn",
	"Cf-Connecting-Ip":  "192.0.2.1",
	"Cf-Ray":            "1",
	"True-Client-Ip":    "192.0.2.1",
}

func addProxyHeaders(request *model.Request) {
	request.Headers = slices.Clip(request.Headers)
	for name, value := range ofProxies {
		request.Headers = append(request.Headers, model.Header{Name: []byte(name), Value: []byte(value)})
	}
}

func noticesProxy(f *filter) bool {
	given := abi.Given{Headers: ofProxies}
	return slices.ContainsFunc(f.Asked(), func(ask abi.Ask) bool {
		return ask.From == "header" && given.Header(ask.Name) != nil
	})
}

// needsTLS reports whether browsers send a header only over HTTPS.
func needsTLS(header string) bool { return strings.HasPrefix(strings.ToLower(header), "sec-") }

func dropTLS(request *model.Request) {
	request.TLS = false
	request.Headers = slices.DeleteFunc(slices.Clone(request.Headers), func(header model.Header) bool {
		return needsTLS(string(header.Name))
	})
}

func noticesHTTP(f *filter) bool {
	isSecureHeader := func(ask abi.Ask) bool { return ask.From == "header" && needsTLS(ask.Name) }
	return slices.ContainsFunc(f.Asked(), isSecureHeader) || slices.ContainsFunc(f.AskedFacts(), isScheme)
}

func isScheme(fact *abi.AskedFact) bool { return fact.Name == abi.AskScheme }
