// Package catalog checks links against the domains, platforms, filters and block lists, which it
// reads as one cached View of the state. It creates links from request fields, patches them, and
// reports what is wrong with a link before it is proposed.
//
// It must know nothing of HTTP, of Raft, or of the caller beyond the token's grant. Errors in a
// link are a link.FieldError or link.Problems; for a domain outside the token's grant the error is
// an auth.DomainError, and a place that belongs to others with an auth.PlaceError.
package catalog
