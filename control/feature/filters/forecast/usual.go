package forecast

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"suodi/control/feature/filters/model"
	"suodi/wasm/abi"
)

// AssumedHeaders is the clause for a result that rests on AddUsualHeaders.
const AssumedHeaders = "edges do not record headers and cookies, so visits were given those that browsers usually send"

const (
	hintOfSystem = "Sec-Ch-Ua-Platform"
	hintOfMobile = "Sec-Ch-Ua-Mobile"
)

// ReadsHeaders reports whether a filter asks for a header or a cookie.
func ReadsHeaders(asks []abi.Ask) bool { return slices.ContainsFunc(asks, isHeader) }

// isHeader reports whether an ask is about a header or a cookie.
func isHeader(ask abi.Ask) bool { return ask.From == "header" || ask.From == "cookie" }

// isUnusual reports whether an ask is about a cookie, or about a header that is neither recorded nor usual.
func isUnusual(ask abi.Ask) bool {
	known := []string{"Host", "User-Agent", "Referer", "Accept-Language", "X-Requested-With"}
	for _, header := range usualHeaders([]byte("Chrome/1"), false) {
		known = append(known, header.name)
	}
	isAsked := func(name string) bool { return strings.EqualFold(name, ask.Name) }
	return ask.From == "cookie" || ask.From == "header" && !slices.ContainsFunc(known, isAsked)
}

// AddUsualHeaders stands in for the headers of a person's visit, which edges do not record. It adds those that the
// request lacks and its kind of browser sends when it follows a link over HTTPS.
func AddUsualHeaders(request *model.Request) {
	for _, header := range usualHeaders(request.Header("User-Agent"), request.Header("Referer") != nil) {
		if header.value != "" && request.Header(header.name) == nil {
			added := model.Header{Name: []byte(header.name), Value: []byte(header.value)}
			request.Headers = append(request.Headers, added)
		}
	}
}

type header struct{ name, value string }

// usualHeaders returns a browser's headers. Of two with the same name, the first counts.
func usualHeaders(agent []byte, hasReferrer bool) (headers []header) {
	if isChromium(agent) {
		headers = headersOfChromium(agent)
	}
	if hasReferrer {
		headers = append(headers, header{"Sec-Fetch-Site", "cross-site"})
	}
	if !bytes.Contains(agent, []byte("AppleWebKit/605")) { // Safari leaves it out.
		headers = append(headers, header{"Sec-Fetch-User", "?1"})
	}
	return append(headers, ofAllBrowsers...)
}

// ofAllBrowsers are the headers in which today's browsers hardly differ.
var ofAllBrowsers = []header{
	{"Accept", "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"},
	{"Accept-Encoding", "gzip, deflate, br"},
	{"Upgrade-Insecure-Requests", "1"},
	{"Sec-Fetch-Dest", "document"},
	{"Sec-Fetch-Mode", "navigate"},
	{"Sec-Fetch-Site", "none"},
}

func isChromium(agent []byte) bool { return bytes.Contains(agent, []byte("Chrome/")) }

// headersOfChromium returns the headers in which browsers that are built on Chromium differ from others.
func headersOfChromium(agent []byte) []header {
	return []header{
		{"Accept", "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,image/apng,*/*;q=0.8," +
			"application/signed-exchange;v=b3;q=0.7"},
		{"Accept-Encoding", "gzip, deflate, br, zstd"},
		{"Sec-Ch-Ua", brandsOf(agent)},
		{hintOfMobile, asHint(bytes.Contains(agent, []byte("Mobile")))},
		{hintOfSystem, systemOf(agent)},
	}
}

func asHint(isSo bool) string {
	if isSo {
		return "?1"
	}
	return "?0"
}

var chromiumVersion = regexp.MustCompile(`Chrome/(\d+)`)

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
