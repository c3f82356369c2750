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
