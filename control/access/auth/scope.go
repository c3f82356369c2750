package auth

import "strings"

// Scope is a permission of a token.
type Scope string

// The scopes. Admin includes all others, and is required by the rest of the API.
const (
	LinksRead      Scope = "links:read"
	LinksWrite     Scope = "links:write"
	FiltersPush    Scope = "filters:push"
	PlatformsWrite Scope = "platforms:write"
	FleetRead      Scope = "fleet:read"
	ClicksRead     Scope = "clicks:read"
	SalesWrite     Scope = "sales:write"
	CustomersRead  Scope = "customers:read" // and partners
	CustomersWrite Scope = "customers:write"
	Backup         Scope = "backup"
	Admin          Scope = "admin"
)

// Scopes returns every scope, the widest last.
func Scopes() []Scope {
	return []Scope{LinksRead, LinksWrite, FiltersPush, PlatformsWrite, FleetRead, ClicksRead, SalesWrite, CustomersRead, CustomersWrite, Backup, Admin}
}

// limitable are the scopes of tokens that may be limited to domains: the others give access to
// things that all domains share.
var limitable = []Scope{LinksRead, LinksWrite, ClicksRead, SalesWrite, CustomersRead, CustomersWrite}

// spaceScopes are the scopes of tokens that may be limited to a space. Customers belong to a whole domain.
var spaceScopes = []Scope{LinksRead, LinksWrite, ClicksRead, SalesWrite}

func list(scopes []Scope) string {
	words := make([]string, len(scopes))
	for i, s := range scopes {
		words[i] = string(s)
	}
	return strings.Join(words, ", ")
}
