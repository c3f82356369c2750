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

// withoutHTTPS empties the headers that browsers send only over HTTPS.
var withoutHTTPS = map[string]string{
	"Sec-Fetch-Dest": "", "Sec-Fetch-Mode": "", "Sec-Fetch-Site": "", "Sec-Fetch-User": "",
	"Sec-Ch-Ua": "", "Sec-Ch-Ua-Mobile": "", "Sec-Ch-Ua-Platform": "",
}

// behindProxy returns the findings if requests have the headers of proxies: nobody here knows whether they do.
func (c *comparison) behindProxy(ctx context.Context) ([]Finding, error) {
	found, err := c.withHeaders(ctx, ofProxies)
	return about(found, "that happens if a proxy in front of the edges adds its usual headers"), err
}

// overHTTP returns the findings if visitors come without TLS, which is not recorded either.
func (c *comparison) overHTTP(ctx context.Context) ([]Finding, error) {
	found, err := c.withHeaders(ctx, withoutHTTPS)
	return about(found, "that happens if they come over HTTP, where browsers send no Sec- headers"), err
}

// withHeaders returns the findings if some headers differ from the usual ones, and a filter reads one of them.
func (c *comparison) withHeaders(ctx context.Context, headers map[string]string) ([]Finding, error) {
	given := abi.Given{Headers: headers}
	isGiven := func(ask abi.Ask) bool { return ask.From == "header" && given.Header(ask.Name) != nil }
	if !slices.ContainsFunc(c.after.asks, isGiven) {
		return nil, nil
	}
	other := *c
	other.headers = headers
	return other.findings(ctx)
}
