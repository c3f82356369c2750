package answer

import (
	"net/textproto"
	"slices"
	"strings"

	"suodi/control/protocol/feed/explain"
)

// trustedHeaders are those beside X-Forwarded-… that origins take for the word of their proxy: about the visitor's
// address and connection, about the path that was asked for, and about the proxy for their own requests.
var trustedHeaders = []string{
	"Forwarded", "Forwarded-For", "X-Forwarded", "X-Real-Ip", "X-Client-Ip", "Client-Ip", "True-Client-Ip",
	"X-Cluster-Client-Ip", "Cf-Connecting-Ip", "Fastly-Client-Ip", "Front-End-Https", "X-Url-Scheme",
	"X-Original-Url", "X-Rewrite-Url", "Proxy", explain.Header,
}

// IsProxyHeader reports whether only the edge may send an origin a header with a canonical name. To CGI and its heirs
// an underscore is the same as a hyphen.
func IsProxyHeader(name string) bool {
	if strings.Contains(name, "_") {
		name = textproto.CanonicalMIMEHeaderKey(strings.ReplaceAll(name, "_", "-"))
	}
	return strings.HasPrefix(name, "X-Forwarded-") || slices.Contains(trustedHeaders, name)
}

// identityHeaders are those among them in which a sign-in proxy says who the visitor is.
var identityHeaders = []string{
	"X-Forwarded-User", "X-Forwarded-Email", "X-Forwarded-Groups", "X-Forwarded-Preferred-Username",
	"X-Forwarded-Access-Token",
}

// Withholds reports whether the origin must not get a request's header with a canonical name.
func (p *Passage) Withholds(name string) bool {
	isVouchedFor := p.isFromProxy && slices.Contains(identityHeaders, name)
	return IsProxyHeader(name) && !isVouchedFor
}
