package answer

import (
	"bytes"
	"strings"
)

// isEncrypted reports whether the visitor's connection is encrypted, at least up to a trusted proxy.
func (v *visit) isEncrypted() bool { return v.request.TLS || v.isFromProxy() && v.proxySays("https") }

// seemsEncrypted is isEncrypted by the word of any proxy, trusted or not. That is good enough for decisions that only
// affect the visitor.
func (v *visit) seemsEncrypted() bool { return v.request.TLS || v.proxySays("https") }

// isUnencrypted reports whether the visitor's connection is known to be plain: a proxy says so, or the edge has another
// address for TLS. In front of an edge without one, a proxy that says nothing may or may not have decrypted it.
func (v *visit) isUnencrypted() bool {
	if v.request.TLS {
		return false
	}
	if len(v.headers.forwardedProto) == 0 {
		return v.config.TLSPort != nil
	}
	return v.proxySays("http")
}

// proxySays reports whether X-Forwarded-Proto names a scheme. Proxies in a row make a list of it, which begins with the
// visitor's.
func (v *visit) proxySays(scheme string) bool {
	list := strings.TrimLeft(borrowString(v.headers.forwardedProto), ", \t")
	first, _, _ := strings.Cut(list, ",")
	return strings.EqualFold(strings.TrimSpace(first), scheme)
}

// needsHTTPS reports whether a visit came over HTTP although the cluster manages a certificate for its host. Requests
// for ACME challenges must be answered over HTTP.
func (v *visit) needsHTTPS(host []byte) bool {
	switch {
	case v.seemsEncrypted(), v.domain.httpsUntil <= v.now().Unix(), !bytes.Equal(host, v.domain.name):
		return false
	case bytes.HasPrefix(v.request.Target, []byte(pathChallenge)):
		return false
	case v.assumed() != nil: // the control plane asks about the link, not about a connection
		return false
	}
	// The visitor may have reached such a proxy over HTTPS.
	isFromSilentProxy := v.isFromProxy() && !v.config.ProxyProtocol && len(v.headers.forwardedProto) == 0
	return !isFromSilentProxy
}

// httpsPort returns the port of the edge's HTTPS addresses with its colon, or "" for the standard one. Visitors on
// HTTP's standard port are sent to that of HTTPS, wherever the edge itself listens, because something in front may
// forward both. Visitors on another port are sent to the edge's own.
func (v *visit) httpsPort() string {
	if v.config.TLSPort == nil || !bytes.Contains(v.request.Host, []byte{':'}) {
		return ""
	}
	port := v.config.TLSPort()
	if port == "" || port == "443" {
		return ""
	}
	return ":" + port
}
