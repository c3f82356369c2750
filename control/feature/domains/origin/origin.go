// Package origin checks what makes a domain a site: the servers behind it, and the headers that its answers get. It
// must know nothing of the API. Whether an origin's address may be reached is not decided here: each edge does that
// when it connects, by its operator's settings.
package origin

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

const (
	// maxSeconds is the longest that an origin may be silent, or a connection to it idle.
	maxSeconds = 3600
	// maxErrorPage is in bytes. Every edge holds the page, and gets it again with each change of the domain.
	maxErrorPage = 64 << 10
)

// Settings are an origin's settings as an admin gave them.
type Settings struct {
	Pool                   // of the whole site; without servers there is no origin
	Paths           []Pool // that have servers of their own
	Name            string // that the certificates of the site's pool must have
	CA              string // certificates in PEM
	TimeoutSeconds  int
	IdleSeconds     int
	ShortLinkHabits bool
	DroppedHeaders  []string
	ErrorPage       string
}

// Check returns the origin of a domain with a base URL, or nil if the settings name none. The error is a
// *link.FieldError.
func (s Settings) Check(baseURL string) (*feedpb.Origin, error) {
	if len(s.URLs) == 0 {
		return nil, s.checkUnused()
	}
	pools, err := s.checkPools(baseURL)
	if err != nil {
		return nil, err
	}
	if err := s.checkBounds(); err != nil {
		return nil, err
	}
	checked := &feedpb.Origin{
		Url: pools[0].GetUrls()[0], Ca: s.CA, TimeoutSeconds: uint32(s.TimeoutSeconds),
		IdleSeconds: uint32(s.IdleSeconds), ShortLinkHabits: s.ShortLinkHabits, ErrorPage: s.ErrorPage,
	}
	// One plain server is stored as older edges and workers know it.
	if !proto.Equal(pools[0], feed.PoolsOf(checked)[0]) || len(pools) > 1 {
		checked.Pools = pools
	}
	if checked.DroppedHeaders, err = checkDropped(s.DroppedHeaders); err != nil {
		return nil, err
	}
	checked.TlsName, err = s.checkTLS(pools)
	return checked, err
}

func (s Settings) checkBounds() error {
	switch {
	case s.TimeoutSeconds < 0 || s.TimeoutSeconds > maxSeconds:
		return link.Refuse("origin_timeout_seconds", strconv.Itoa(s.TimeoutSeconds), "is out of range",
			"use 1 to 3600 seconds, or leave it out to use 60")
	case s.IdleSeconds < 0 || s.IdleSeconds > maxSeconds:
		return link.Refuse("origin_idle_seconds", strconv.Itoa(s.IdleSeconds), "is out of range",
			"use 1 to 3600 seconds, or leave it out to use 30")
	case len(s.ErrorPage) > maxErrorPage:
		return link.Refuse("error_page", "", "has more than 64 KiB", "load its pictures from another host")
	case strings.ContainsAny(s.ErrorPage, "\x00\uFFFD"): // JSON has the second for bytes that are not UTF-8.
		return link.Refuse("error_page", "", "is not a text in UTF-8", "save it as HTML in that encoding")
	}
	return nil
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
	case len(s.Paths) > 0:
		field = "origin_paths"
	case s.Host != "":
		field = "origin_host"
	case s.Health != "":
		field = "origin_health"
	case s.IdleSeconds != 0:
		field = "origin_idle_seconds"
	case len(s.DroppedHeaders) > 0:
		field = "drop_headers"
	case s.ErrorPage != "":
		field = "error_page"
	default:
		return nil
	}
	return link.Refuse(field, "", "needs an origin", "specify origin too, or leave it out")
}

// checkTLS checks name and CA, and returns the name in canonical form.
func (s Settings) checkTLS(pools []*feedpb.Pool) (name string, err error) {
	const (
		reason = "is only used with an origin that begins with https://"
		hint   = "change the origin, or remove this setting"
	)
	switch {
	case !hasSecureServer(pools[0]) && s.Name != "":
		return "", link.Refuse("origin_name", s.Name, reason, hint)
	case !slices.ContainsFunc(pools, hasSecureServer) && s.CA != "":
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
