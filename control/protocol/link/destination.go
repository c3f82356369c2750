package link

import (
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// MaxURL is the length of the longest destination in bytes, in canonical form.
const MaxURL = 8192

// shorterURL is the hint for a longer one. The canonical form has a byte for each character.
const shorterURL = "use an address of at most 8192 characters"

// forbiddenSchemes run code in the page or browser that follows them, read local
// files, control the browser itself or start any app with any data; no
// administrator can enable them.
var forbiddenSchemes = []string{
	"about", "blob", "chrome", "chrome-extension", "chrome-untrusted", "content", "data", "devtools", "edge", "feed",
	"file", "filesystem", "hcp", "intent", "jar", "javascript", "livescript", "mhtml", "mk", "mocha", "moz-extension", "ms-its",
	"ms-msdt", "res", "resource", "safari-web-extension", "search-ms", "shell", "vbscript", "view-source", "wyciwyg",
}

// DestinationPolicy determines where a cluster's links may point to.
type DestinationPolicy struct {
	// Schemes are the app schemes that links may use besides http and https,
	// without colon; none by default. Those that run code are always refused.
	Schemes []string
	// OwnDomains reports whether a host and a port, "" for the scheme's own, are
	// served by this cluster, so that a link to them would lead back here. nil = none are.
	OwnDomains func(host Domain, port string) bool
	// FoldCase says that the link's domain ignores case in slugs.
	FoldCase bool

	placeholders bool // keep "%s": see Placeholder
	paths        bool // accept a path on the visited host
}

// allows reports whether a scheme is that of the web, or enabled.
func (p DestinationPolicy) allows(scheme string) bool {
	isIt := func(other string) bool { return strings.EqualFold(other, scheme) }
	return isIt("https") || isIt("http") || slices.ContainsFunc(p.Schemes, isIt)
}

// Destination is where a link leads.
type Destination struct {
	// URL is the canonical form: stored, and served as it is. It is ASCII and
	// passes SafeLocation.
	URL string
	// Host is the canonical host; "" for app schemes.
	Host Domain
	// HostUnicode is the host as people read it; "" for app schemes.
	HostUnicode string
	// MixedScript says that a label of the host mixes scripts that no language
	// mixes, as homographs do.
	MixedScript bool
}

// ParseDestination returns the canonical form of an absolute URL. The error is
// a *FieldError for the field "url".
//
// White space around it is removed. The scheme is lower-cased; of http and
// https URLs also the host, which becomes punycode and loses a trailing dot,
// while a default port is dropped and an empty path becomes "/". Non-ASCII
// characters, spaces and what browsers encode in each part are percent-encoded.
// Existing percent-encoding is kept exactly, and so are dot segments, the
// query's order and the fragment. A "%" that encodes nothing becomes "%25" in
// path and fragment, where it breaks parsers, and is kept in the query, where
// old servers give "%u4E2D" a meaning.
//
// %0D, %0A and %00 are kept after the host: they are three harmless ASCII
// characters each in a Location header, and only the destination decodes them.
// Hosts must not contain them.
//
// Apps compare hosts of their schemes literally, so these are kept unchanged.
func ParseDestination(raw string, policy DestinationPolicy) (Destination, error) {
	destination, err := parseDestination(raw, policy)
	if err != nil {
		return Destination{}, err
	}
	return destination, nil
}

func parseDestination(raw string, policy DestinationPolicy) (Destination, *FieldError) {
	s := strings.TrimSpace(raw)
	if policy.paths && IsPath(s) && !strings.HasPrefix(s, "//") {
		return parsePath(s, policy)
	}
	if !policy.allows(s[:schemeLen(s)]) {
		if err := refuseShareText(s); err != nil {
			return Destination{}, err
		}
	}
	if err := checkURLText(s); err != nil {
		return Destination{}, err
	}
	scheme, rest, err := cutScheme(s)
	if err != nil {
		return Destination{}, err
	}
	var d Destination
	switch {
	case scheme == "http" || scheme == "https":
		d, err = parseWeb(s, scheme, rest, policy)
	case slices.Contains(forbiddenSchemes, scheme):
		return Destination{}, refuseURL(s, fmt.Sprintf("has the scheme %s:, which links cannot use", scheme), "use https://")
	case policy.allows(scheme):
		d, err = parseApp(s, scheme, rest)
	default:
		return Destination{}, refuseScheme(s, scheme, rest)
	}
	if err == nil && len(d.URL) > MaxURL {
		err = refuseURL(s, "is too long once its special characters are encoded", shorterURL)
	}
	if err != nil {
		return Destination{}, err
	}
	return d, nil
}

// checkURLText refuses characters that are not allowed anywhere in a URL.
func checkURLText(s string) *FieldError {
	switch {
	case s == "":
		return refuseURL(s, "is missing", "specify an address that begins with https:// or http://")
	case len(s) > MaxURL:
		return refuseURL(s, "is too long", shorterURL)
	case !utf8.ValidString(s):
		return refuseURL(s, "is not valid UTF-8", "percent-encode bytes of other encodings, like %D6%D0")
	case strings.Contains(s, `\`):
		return refuseURL(s, "contains a backslash", "write / between parts of the address, or %5C inside one")
	}
	if reason := firstOf(s, unfit); reason != "" {
		return refuseURL(s, reason, "remove it, or percent-encode it if it belongs there")
	}
	return nil
}

// cutScheme splits s after its scheme, which it lower-cases.
func cutScheme(s string) (scheme, rest string, err *FieldError) {
	n := schemeLen(s)
	if n == 0 {
		hint := "begin it with https:// or http://"
		if strings.HasPrefix(s, "//") {
			hint = "write https:" + withoutUserinfo(s)
		} else if i := strings.IndexAny(s, "./"); i > 0 && s[i] == '.' {
			hint = "write https://" + withoutUserinfo(s)
		}
		return "", "", refuseURL(s, "has no scheme", shorten(hint))
	}
	return lowerASCII(s[:n]), s[n+1:], nil
}

// schemeLen returns the length of the scheme that s begins with, without the
// colon that must follow (RFC 3986, 3.1), 0 when there is none.
func schemeLen[T string | []byte](s T) int {
	for i := range len(s) {
		switch c := s[i]; {
		case c|0x20 >= 'a' && c|0x20 <= 'z':
		case i > 0 && (c >= '0' && c <= '9' || c == '+' || c == '-' || c == '.'):
		case c == ':':
			return i
		default:
			return 0
		}
	}
	return 0
}

func refuseScheme(s, scheme, rest string) *FieldError {
	if rest != "" && rest[0] >= '0' && rest[0] <= '9' && (scheme == "localhost" || strings.Contains(scheme, ".")) {
		return refuseURL(s, "has no scheme", shorten("write https://"+withoutUserinfo(s)))
	}
	return refuseURL(s, fmt.Sprintf("begins with %s:, not with https://", scheme),
		"correct it, or, if it opens an app, have an administrator add it to the domain's app_schemes")
}

// parseWeb parses what follows "http:" or "https:".
func parseWeb(s, scheme, rest string, policy DestinationPolicy) (Destination, *FieldError) {
	authority, tail, found := cutAuthority(rest)
	if !found || authority == "" {
		return Destination{}, refuseURL(s, "has no host", "write "+scheme+"://, the host and the path, with exactly two slashes")
	}
	if err := refuseUserinfo(s, authority); err != nil {
		return Destination{}, err
	}
	if policy.placeholders && strings.Contains(authority, Placeholder) {
		return Destination{}, refuseURL(s, "has "+Placeholder+" in its host, so visitors could choose where they are sent", "put it after the host")
	}
	host, port, err := splitHostPort(s, scheme, authority)
	if err != nil {
		return Destination{}, err
	}
	if policy.OwnDomains != nil && ownHost(host, port, policy.OwnDomains) {
		return Destination{}, refuseURL(s, "leads back to one of our own domains ("+string(host)+")",
			"specify the final address that visitors should reach")
	}
	b := make([]byte, 0, len(s)+8)
	b = append(b, scheme...)
	b = append(b, "://"...)
	b = append(b, host...)
	if port != "" {
		b = append(b, ':')
		b = append(b, port...)
	}
	if !strings.HasPrefix(tail, "/") {
		b = append(b, '/')
	}
	b = appendTail(b, tail, policy.placeholders)
	shown := host.Unicode()
	return Destination{URL: string(b), Host: host, HostUnicode: shown, MixedScript: mixesScripts(shown)}, nil
}

// parseApp parses what follows the scheme of an app.
func parseApp(s, scheme, rest string) (Destination, *FieldError) {
	if rest == "" {
		return Destination{}, refuseURL(s, "has nothing after its scheme", "add what it should open in the app")
	}
	authority, tail, found := cutAuthority(rest)
	if err := refuseUserinfo(s, authority); err != nil {
		return Destination{}, err
	}
	if i := strings.IndexAny(authority, " \"<>[]^`{|}"); i >= 0 {
		return Destination{}, refuseURL(s, fmt.Sprintf("has %q in its host", authority[i:i+1]), "check what follows ://")
	}
	b := make([]byte, 0, len(s)+8)
	b = append(b, scheme...)
	b = append(b, ':')
	if found {
		b = append(b, "//"...)
		b = appendEncoded(b, authority, "", encodePercent)
	}
	return Destination{URL: string(appendTail(b, tail, false))}, nil
}

// cutAuthority splits "//authority" from the path, query and fragment.
func cutAuthority(rest string) (authority, tail string, found bool) {
	rest, found = strings.CutPrefix(rest, "//")
	if !found {
		return "", rest, false
	}
	if i := strings.IndexAny(rest, "/?#"); i >= 0 {
		return rest[:i], rest[i:], true
	}
	return rest, "", true
}

// refuseUserinfo refuses a user name or password.
func refuseUserinfo(s, authority string) *FieldError {
	if !strings.Contains(authority, "@") {
		return nil
	}
	return refuseURL(s, "has a user name or password before its host", "remove everything after //, up to and including the last @")
}

// splitHostPort returns the canonical host, and the port unless it is the
// scheme's own.
func splitHostPort(s, scheme, authority string) (Domain, string, *FieldError) {
	var host Domain
	var err *FieldError
	after, bracketed := strings.CutPrefix(authority, "[")
	if bracketed {
		inner, port, closed := strings.Cut(after, "]")
		if !closed || strings.ContainsAny(port, "[]") || port != "" && port[0] != ':' {
			return "", "", refuseURL(s, "has brackets without an IPv6 address between them", "write it like http://[2001:db8::1]:8080/")
		}
		host, err = parseIPv6("url", s, inner)
		after = port
	} else {
		name, _, _ := strings.Cut(authority, ":")
		after = authority[len(name):]
		if strings.ContainsAny(authority, "[]") || strings.Count(after, ":") > 1 {
			return "", "", refuseURL(s, "has a host with brackets or colons in it", "write IPv6 addresses in brackets, like http://[2001:db8::1]/")
		}
		if name == "" {
			return "", "", refuseURL(s, "has no host", "write the host after "+scheme+"://")
		}
		host, err = canonicalHost("url", name)
		host = Domain(strings.TrimSuffix(string(host), "."))
	}
	if err != nil {
		err.Value = refuseURL(s, "", "").Value // the whole URL is more helpful than the host alone
		return "", "", err
	}
	if after == "" {
		return host, "", nil
	}
	port, ok := canonicalPort(after[1:])
	if !ok {
		return "", "", refuseURL(s, "has an invalid port", "use a number from 1 to 65535, or leave out the colon")
	}
	if scheme == "http" && port == "80" || scheme == "https" && port == "443" {
		port = ""
	}
	return host, port, nil
}

func canonicalPort(s string) (string, bool) {
	if s == "" || len(s) > 5 || strings.Trim(s, "0123456789") != "" {
		return "", false
	}
	n, err := strconv.Atoi(s)
	return strconv.Itoa(n), err == nil && n >= 1 && n <= 65535
}

// ServesAt reports whether short links with a base URL may be served at a port, "" for the scheme's own: an edge may listen
// on several. A base URL with an IP address or localhost and a port leaves the host's others to other servers, as on a
// developer's machine.
func ServesAt(baseURL, port string) bool {
	base, err := url.Parse(baseURL)
	if port == "" || err != nil || base.Port() == "" || port == base.Port() {
		return true
	}
	_, err = netip.ParseAddr(base.Hostname())
	return err != nil && base.Hostname() != "localhost"
}

// ownHost calls own for host, and for the IPv4 address if host is an
// IPv4-mapped IPv6 address.
func ownHost(host Domain, port string, own func(Domain, string) bool) bool {
	if own(host, port) {
		return true
	}
	if !strings.HasPrefix(string(host), "[") {
		return false
	}
	addr, err := netip.ParseAddr(strings.Trim(string(host), "[]"))
	return err == nil && addr.Is4In6() && own(Domain(addr.Unmap().String()), port)
}

// refuseURL returns the FieldError for a URL, whose user name and password it
// does not repeat.
func refuseURL(s, reason, hint string) *FieldError {
	return Refuse("url", withoutUserinfo(s), reason, hint)
}

// withoutUserinfo masks everything at the place of a user name and password,
// even in malformed URLs.
func withoutUserinfo(s string) string {
	start := schemeLen(s)
	if start > 0 {
		start++ // the colon
	}
	rest := strings.TrimLeft(s[start:], `/\`)
	if len(rest) == len(s)-start {
		return s
	}
	end := strings.IndexAny(rest, `/\?#`)
	if end < 0 {
		end = len(rest)
	}
	at := strings.LastIndexByte(rest[:end], '@')
	if at < 0 {
		return s
	}
	return s[:len(s)-len(rest)] + "***" + rest[at:]
}

// shorten keeps a hint that repeats an address to a readable length.
func shorten(hint string) string { return Refuse("", hint, "", "").Value }

// ParsePath returns the canonical form of a destination on the visited host: a path, perhaps with a query and a
// fragment. The error is a *FieldError for the field "url".
func ParsePath(s string) (string, error) {
	if err := checkURLText(s); err != nil {
		return "", err
	}
	if !strings.HasPrefix(s, "/") || strings.HasPrefix(s, "//") {
		return "", refuseURL(s, "is not a path", onlyOneSlash)
	}
	return string(appendTail(nil, s, false)), nil
}
