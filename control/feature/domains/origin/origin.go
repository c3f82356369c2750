// Package origin checks what makes a domain a site: the server behind it, and the headers that its answers get. It
// must know nothing of the API. Whether an origin's address may be reached is not decided here: each edge does that
// when it connects, by its operator's settings.
package origin

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// maxTimeout is the longest silence that an origin may be allowed, in seconds.
const maxTimeout = 3600

// Settings are an origin's settings as an admin gave them.
type Settings struct {
	URL             string // empty: there is no origin
	Name            string // that its certificate must have
	CA              string // certificates in PEM
	TimeoutSeconds  int
	ShortLinkHabits bool
}

// Check returns the origin of a domain with a base URL, or nil if the settings name none. The error is a
// *link.FieldError.
func (s Settings) Check(baseURL string) (*feedpb.Origin, error) {
	if s.URL == "" {
		return nil, s.checkUnused()
	}
	address, err := parseURL(s.URL)
	if err != nil {
		return nil, err
	}
	if leadsTo(address, baseURL) {
		return nil, link.Refuse("origin", s.URL, "is the domain itself, which leads to the edges",
			"specify the address of the site's own server")
	}
	if s.TimeoutSeconds < 0 || s.TimeoutSeconds > maxTimeout {
		return nil, link.Refuse("origin_timeout_seconds", strconv.Itoa(s.TimeoutSeconds), "is out of range",
			"use 1 to 3600 seconds, or leave it out to use 60")
	}
	checked := &feedpb.Origin{
		Url: address.String(), Ca: s.CA, TimeoutSeconds: uint32(s.TimeoutSeconds), ShortLinkHabits: s.ShortLinkHabits,
	}
	checked.TlsName, err = s.checkTLS(address.Scheme == "https")
	return checked, err
}

// checkUnused refuses settings that would have no effect without an origin.
func (s Settings) checkUnused() error {
	var field string
	switch {
	case s.Name != "":
		field = "origin_name"
	case s.CA != "":
		field = "origin_ca"
	case s.TimeoutSeconds != 0:
		field = "origin_timeout_seconds"
	case s.ShortLinkHabits:
		field = "short_link_habits"
	default:
		return nil
	}
	return link.Refuse(field, "", "needs an origin", "specify origin too, or leave it out")
}

// checkTLS checks name and CA, and returns the name in canonical form.
func (s Settings) checkTLS(isSecure bool) (name string, err error) {
	const (
		reason = "is only used with an origin that begins with https://"
		hint   = "change the origin, or remove this setting"
	)
	switch {
	case !isSecure && s.Name != "":
		return "", link.Refuse("origin_name", s.Name, reason, hint)
	case !isSecure && s.CA != "":
		return "", link.Refuse("origin_ca", "", reason, hint)
	case s.CA != "" && !hasOnlyCertificates(s.CA):
		return "", link.Refuse("origin_ca", "", "must be certificates in PEM, and nothing else",
			"use the file that begins with BEGIN CERTIFICATE, never one with a private key")
	case s.Name == "":
		return "", nil
	}
	host, err := link.ParseDomain(s.Name)
	if fieldErr, ok := errors.AsType[*link.FieldError](err); ok {
		fieldErr.Field = "origin_name"
	}
	return string(host), err
}

// hasOnlyCertificates reports whether a text has blocks of PEM, and each of them is a certificate. Everybody who may
// see a domain sees the text, so a key must not slip in, not even a damaged one.
func hasOnlyCertificates(text string) bool {
	count := 0
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if _, err := x509.ParseCertificate(block.Bytes); err != nil || block.Type != "CERTIFICATE" {
			return false
		}
		count++
	}
	return count > 0 && count == strings.Count(text, "-----BEGIN")
}

// parseURL returns an origin's URL in canonical form.
func parseURL(text string) (*url.URL, error) {
	const hint = "write it like http://10.0.0.5:8080 or https://origin.example.com"
	address, err := url.Parse(strings.TrimSpace(text))
	switch {
	case err != nil || address.Scheme != "http" && address.Scheme != "https" || address.Hostname() == "":
		return nil, link.Refuse("origin", text, "must be http:// or https:// and a host", hint)
	case address.User != nil:
		return nil, link.Refuse("origin", address.Redacted(), "has a user name or a password", hint)
	case strings.Trim(address.Path, "/") != "" || address.RawQuery != "" || address.Fragment != "":
		return nil, link.Refuse("origin", text, "has more than a host and a port, but requests keep their paths", hint)
	}
	host, err := link.ParseDomain(address.Hostname())
	if fieldErr, ok := errors.AsType[*link.FieldError](err); ok {
		fieldErr.Field = "origin"
		return nil, fieldErr
	}
	canonical := &url.URL{Scheme: address.Scheme, Host: string(host)}
	if address.Port() == "" {
		return canonical, nil
	}
	port, err := strconv.ParseUint(address.Port(), 10, 16)
	if err != nil || port == 0 {
		return nil, link.Refuse("origin", text, "has a port that is not from 1 to 65535", hint)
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

// CheckHeaders returns a domain's headers, sorted by name. The error is a *link.FieldError.
func CheckHeaders(given map[string]string) (headers []*feedpb.Header, err error) {
	if len(given) > link.MaxHeaders {
		return nil, link.Refuse("headers", "", "has more than 32 headers", "remove some")
	}
	byName := func(a, b string) int {
		return cmp.Or(strings.Compare(strings.ToLower(a), strings.ToLower(b)), strings.Compare(a, b))
	}
	previous, size := "", 0
	for _, name := range slices.SortedFunc(maps.Keys(given), byName) {
		value := strings.Trim(given[name], " ")
		if fieldErr := link.CheckHeader(name, value); fieldErr != nil {
			return nil, fieldErr
		}
		if strings.EqualFold(name, previous) {
			return nil, link.Refuse("headers", name, "is given twice", "write its values in one, separated by commas")
		}
		previous = name
		size += len(name) + len(value)
		headers = append(headers, &feedpb.Header{Name: name, Value: value})
	}
	if size > maxHeaderBytes {
		return nil, link.Refuse("headers", "", "has more than 8192 bytes in all", "remove some")
	}
	return headers, nil
}

// maxHeaderBytes bounds what a domain adds to each answer: proxies in front refuse large heads.
const maxHeaderBytes = 8 << 10
