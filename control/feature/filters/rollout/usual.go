package rollout

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"suodi/wasm/abi"
)

// UsualRequest stands in for the headers of a visit, which edges do not record. It has those that the visitor's kind
// of browser sends when it follows a link over HTTPS, and those that are given.
type UsualRequest struct {
	abi.Given
	Visit *abi.Visit
}

// AssumedHeaders is the clause for a result that rests on a UsualRequest.
const AssumedHeaders = "edges do not record headers and cookies, so visits were given those that browsers usually send"

// ReadsHeaders reports whether a filter asks for a header or a cookie.
func ReadsHeaders(asks []abi.Ask) bool { return slices.ContainsFunc(asks, IsHeader) }

// IsHeader reports whether an ask is about a header or a cookie.
func IsHeader(ask abi.Ask) bool { return ask.From == "header" || ask.From == "cookie" }

// IsUnusual reports whether an ask is about a cookie, or about a header that no UsualRequest has.
func IsUnusual(ask abi.Ask) bool {
	text := []byte("Chrome/1")
	usual := UsualRequest{Visit: &abi.Visit{
		UserAgent: text, Host: text, Referrer: text, Language: text, RequestedWith: text,
	}}
	return ask.From == "cookie" || ask.From == "header" && len(usual.Header(ask.Name)) == 0
}

// ofAllBrowsers are the headers in which today's browsers hardly differ.
var ofAllBrowsers = map[string]string{
	"accept":                    "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8",
	"accept-encoding":           "gzip, deflate, br",
	"upgrade-insecure-requests": "1",
	"sec-fetch-dest":            "document",
	"sec-fetch-mode":            "navigate",
}

// Header implements abi.More.
func (r *UsualRequest) Header(name string) []byte {
	if given := r.Given.Header(name); given != nil {
		return given
	}
	name = strings.ToLower(name)
	switch name {
	case "host":
		return r.Visit.Host
	case "user-agent":
		return r.Visit.UserAgent
	case "referer":
		return r.Visit.Referrer
	case "accept-language":
		return r.Visit.Language
	case "x-requested-with":
		return r.Visit.RequestedWith
	}
	if !r.Visit.Bot {
		return []byte(headerOfBrowser(r.Visit, name))
	}
	if name == "accept" {
		return []byte("*/*")
	}
	return nil
}

var chromiumVersion = regexp.MustCompile(`Chrome/(\d+)`)

func headerOfBrowser(v *abi.Visit, name string) string {
	if name == "sec-fetch-site" {
		if len(v.Referrer) == 0 {
			return "none"
		}
		return "cross-site"
	}
	if bytes.Contains(v.UserAgent, []byte("Chrome/")) {
		if value := headerOfChromium(v, name); value != "" {
			return value
		}
	}
	if name == "sec-fetch-user" && !bytes.Contains(v.UserAgent, []byte("AppleWebKit/605")) { // Safari leaves it out.
		return "?1"
	}
	return ofAllBrowsers[name]
}

// headerOfChromium returns a header in which browsers that are built on Chromium differ from others.
func headerOfChromium(v *abi.Visit, name string) string {
	switch name {
	case "accept":
		return "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,image/apng,*/*;q=0.8," +
			"application/signed-exchange;v=b3;q=0.7"
	case "accept-encoding":
		return "gzip, deflate, br, zstd"
	case "sec-ch-ua":
		return brandsOf(v.UserAgent)
	case "sec-ch-ua-mobile":
		if v.Device == abi.DeviceMobile {
			return "?1"
		}
		return "?0"
	case "sec-ch-ua-platform":
		return systemOf(v.UserAgent)
	}
	return ""
}

func brandsOf(agent []byte) string {
	version := chromiumVersion.FindSubmatch(agent)
	if version == nil {
		return ""
	}
	brand := "Google Chrome"
	switch {
	case bytes.Contains(agent, []byte("; wv)")):
		brand = "Android WebView"
	case bytes.Contains(agent, []byte(" Edg")):
		brand = "Microsoft Edge"
	}
	return fmt.Sprintf(`%q;v=%q, "Not?A_Brand";v="8", "Chromium";v=%[2]q`, brand, version[1])
}

// systems are in the order in which they are looked for: Android also says Linux.
var systems = []struct{ inAgent, hint string }{
	{"Android", `"Android"`},
	{"Windows", `"Windows"`},
	{"Macintosh", `"macOS"`},
	{"CrOS", `"Chrome OS"`},
	{"Linux", `"Linux"`},
}

func systemOf(agent []byte) string {
	for _, system := range systems {
		if bytes.Contains(agent, []byte(system.inAgent)) {
			return system.hint
		}
	}
	return `"Unknown"`
}
