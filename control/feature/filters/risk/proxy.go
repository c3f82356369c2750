package risk

import (
	"context"
	"slices"

	"suodi/wasm/abi"
)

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

// behindProxy returns the findings if requests have the headers of proxies: nobody here knows whether they do.
func (c *comparison) behindProxy(ctx context.Context) ([]Finding, error) {
	added := abi.Given{Headers: ofProxies}
	isAdded := func(ask abi.Ask) bool { return ask.From == "header" && added.Header(ask.Name) != nil }
	if !slices.ContainsFunc(c.after.asks, isAdded) {
		return nil, nil
	}
	proxied := *c
	proxied.headers = ofProxies
	found, err := proxied.findings(ctx)
	return about(found, "that happens if a proxy in front of the edges adds its usual headers"), err
}
