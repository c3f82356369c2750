package origin

import (
	"errors"
	"net/url"
	"strconv"
	"strings"

	"suodi/control/protocol/link"
)

// parseURL returns the URL of a server in canonical form.
func parseURL(field, text string) (*url.URL, error) {
	const hint = "write it like http://10.0.0.5:8080 or https://origin.example.com"
	address, err := url.Parse(strings.TrimSpace(text))
	switch {
	case err != nil || address.Scheme != "http" && address.Scheme != "https" || address.Hostname() == "":
		return nil, link.Refuse(field, text, "must be http:// or https:// and a host", hint)
	case address.User != nil:
		return nil, link.Refuse(field, address.Redacted(), "has a user name or a password", hint)
	case strings.Trim(address.Path, "/") != "" || address.RawQuery != "" || address.Fragment != "":
		return nil, link.Refuse(field, text, "has more than a host and a port, but requests keep their paths", hint)
	}
	host, err := link.ParseDomain(address.Hostname())
	if fieldErr, ok := errors.AsType[*link.FieldError](err); ok {
		fieldErr.Field = field
		return nil, fieldErr
	}
	canonical := &url.URL{Scheme: address.Scheme, Host: string(host)}
	if address.Port() == "" {
		return canonical, nil
	}
	port, err := strconv.ParseUint(address.Port(), 10, 16)
	if err != nil || port == 0 {
		return nil, link.Refuse(field, text, "has a port that is not from 1 to 65535", hint)
	}
	canonical.Host += ":" + strconv.FormatUint(port, 10)
	return canonical, nil
}

// leadsTo reports whether an origin is where the domain's visitors go. Another port of the same host may be another
// server. Edges notice the loops that a URL does not show.
func leadsTo(origin *url.URL, baseURL string) bool {
	base, err := url.Parse(baseURL)
	if err != nil {
		return false
	}
	host, err := link.ParseDomain(base.Hostname())
	if err != nil || strings.Trim(string(host), "[]") != origin.Hostname() {
		return false
	}
	return portOf(origin) == portOf(base)
}

// portOf returns a URL's port; both standard ones are "", since edges listen at both.
func portOf(address *url.URL) string {
	if port := address.Port(); port != "80" && port != "443" {
		return port
	}
	return ""
}

// CheckRedirect returns where all paths of a domain are to lead, in canonical form. redirectOf returns the same of
// another domain, or "". The error is a *link.FieldError.
func CheckRedirect(text string, domain link.Domain, redirectOf func(link.Domain) string) (string, error) {
	const field = "redirect_to"
	if text == "" {
		return "", nil
	}
	to, err := parseURL(field, text)
	if fieldErr, ok := errors.AsType[*link.FieldError](err); ok {
		fieldErr.Hint = "write it like https://example.com"
		return "", fieldErr
	}
	if hostOf(to) == domain {
		return "", link.Refuse(field, text, "is the domain itself", "to send visitors to HTTPS, use https_only")
	}
	seen := map[link.Domain]bool{}
	for next := hostOf(to); !seen[next]; {
		if next == domain {
			return "", link.Refuse(field, text, "leads back to this domain", "remove the other domain's redirect first")
		}
		seen[next] = true
		if further, err := url.Parse(redirectOf(next)); err == nil {
			next = hostOf(further)
		}
	}
	return to.String(), nil
}

// hostOf returns the host of a URL in canonical form.
func hostOf(address *url.URL) link.Domain {
	return link.Domain(strings.TrimSuffix(address.Host, ":"+address.Port()))
}
