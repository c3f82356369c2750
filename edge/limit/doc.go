// Package limit keeps single addresses and floods from occupying an edge: it limits open connections. Package rate
// limits requests. It must know nothing of HTTP or links: it only allows or refuses.
//
// An IPv4 address counts individually, an IPv6 address by its first 64 bits, because whoever has one address of such
// a network has all of them.
package limit
