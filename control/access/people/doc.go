// Package people decides who may do what: it turns the roles that somebody has, everywhere, for a
// domain or in a space, into an auth.Grant, which the API and the state ask. It also says which names
// and addresses people may have, and how long an invitation is valid.
//
// It must know nothing of HTTP, of how one signs in, or of where people are stored.
package people
