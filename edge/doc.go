// Package edge is the native redirect node: its listeners, its lifetime and its upgrades. It must not know how the
// control plane works nor how rules are compiled: everything it needs is received through the feed.
//
// How a visit is answered, and where its status is chosen, is in package answer. This package has three doors to it:
// fasthttp (door.go), the loops of io_uring (onloop.go, with package head), and net/http for domains with an origin
// (sitedoor.go), to which sorted.go moves their connections. Package site passes requests to origins, package replica
// has what the feed brings, package lease the visits that are leased for quotas, package clicks counts clicks, and
// package missing the 404s of origins. start.go puts them together, and handover.go is an upgrade without dropped
// visits.
package edge
