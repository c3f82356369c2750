package signin

import (
	"slices"
	"strings"
)

// Product is a provider's make. It only chooses the advice that people get, and never decides who is let in.
type Product int

// The products that have a switch which people need to know of.
const (
	OtherProduct Product = iota
	Authentik
	Entra
	Google
	Keycloak
	Okta
	Zitadel
)

// ProductOf guesses a provider's make from its issuer and the claim with its groups.
func ProductOf(issuer, groups string) Product {
	host, _ := splitIssuer(issuer)
	switch {
	case host == googleHost:
		return Google
	case slices.Contains(microsoftHosts, host):
		return Entra
	case strings.HasSuffix(host, ".okta.com"), strings.HasSuffix(host, ".oktapreview.com"):
		return Okta
	case strings.HasSuffix(host, ".zitadel.cloud"), strings.HasPrefix(groups, "urn:zitadel:"):
		return Zitadel
	case strings.Contains(issuer, "/realms/"):
		return Keycloak
	case strings.Contains(issuer, "/application/o/"):
		return Authentik
	}
	return OtherProduct
}
