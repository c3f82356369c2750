package visit

import (
	"bytes"
	"strings"
)

// maxVersion is the longest version that filters get, in bytes.
const maxVersion = 32

// versionMarks precede the version of the app, whichever that is. They count before the app's own tokens, after which
// these apps send the number of a build, or nothing.
var versionMarks = [][]byte{[]byte("app_version/"), []byte("FBAV/")}

// appVersion returns the version that a user agent gives for an app of the catalog: the numbers after one of the tokens
// by which the app is recognised. It is part of the user agent, and nil if there is none.
func (c *Catalog) appVersion(app uint8, userAgent []byte) []byte {
	at := c.byNumber[app]
	if at < 0 || c.entries[at].Kind != App {
		return nil
	}
	userAgent = userAgent[:min(len(userAgent), MaxScan)]
	for _, mark := range versionMarks {
		if version := versionAfter(userAgent, mark); version != nil {
			return version
		}
	}
	for _, token := range c.tokensOf[app] {
		if version := versionAfter(userAgent, token); version != nil {
			return version
		}
	}
	return nil
}

// requiredTokens returns the tokens that one of an entry's alternatives requires.
func requiredTokens(e *Entry) (all [][]byte) {
	for _, alternative := range e.Match {
		if alternative.Prefix != "" {
			all = append(all, []byte(alternative.Prefix))
		}
		for _, token := range alternative.All {
			all = append(all, []byte(token))
		}
	}
	return all
}

// versionAfter returns the version that follows a token, or the rest of the word that the token begins, as in
// "baiduboxapp/13.40". A version has a dot, which tells it from the number of a build.
func versionAfter(userAgent, token []byte) []byte {
	_, rest, found := bytes.Cut(userAgent, token)
	if !found {
		return nil
	}
	for len(rest) > 0 && isLetter(rest[0]) {
		rest = rest[1:]
	}
	if len(rest) > 0 && strings.IndexByte("/ _]", rest[0]) >= 0 {
		rest = bytes.TrimPrefix(rest[1:], []byte{'/'})
	}
	end := 0
	for end < min(len(rest), maxVersion) && (isDigit(rest[end]) || rest[end] == '.' && end > 0) {
		end++
	}
	version := bytes.TrimRight(rest[:end], ".")
	if bytes.IndexByte(version, '.') < 0 {
		return nil
	}
	return version
}

// joinVersion returns the parts of a version with dots between them, as far as they are numbers.
func joinVersion(parts ...string) (version []byte) {
	for _, part := range parts {
		if part == "" || strings.Trim(part, "0123456789") != "" || len(version)+len(part) >= maxVersion {
			break
		}
		if len(version) > 0 {
			version = append(version, '.')
		}
		version = append(version, part...)
	}
	return version
}

// families are the browsers that uap-core names differently on phones than at a desk. Web views are not the browsers
// that they are made of: people neither choose nor update them as such.
var families = map[string]string{
	"Chrome Mobile":              "Chrome",
	"Chrome Mobile iOS":          "Chrome",
	"Mobile Safari":              "Safari",
	"Firefox Mobile":             "Firefox",
	"Firefox iOS":                "Firefox",
	"Edge Mobile":                "Edge",
	"Opera Mobile":               "Opera",
	"Opera Mini":                 "Opera",
	"Opera Touch":                "Opera",
	"IE Mobile":                  "IE",
	"DuckDuckGo Mobile":          "DuckDuckGo",
	"Ecosia Android":             "Ecosia",
	"Ecosia iOS":                 "Ecosia",
	"QQ Browser Mobile":          "QQ Browser",
	"QQ Browser Mini":            "QQ Browser",
	"Chrome Mobile WebView":      "WebView",
	"Mobile Safari UI/WKWebView": "WebView",
}

// Family returns the name that a browser has on every kind of device.
func Family(browser string) string {
	if family, differs := families[browser]; differs {
		return family
	}
	return browser
}

// HasOtherNames reports whether a family's browsers have other names than it on some devices.
func HasOtherNames(family string) bool {
	for _, known := range families {
		if known == family {
			return true
		}
	}
	return false
}
