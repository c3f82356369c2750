// Package edge is the native redirect node: its listeners, its lifetime and its upgrades. It must not know how the
// control plane works nor how rules are compiled: everything it needs is received through the feed.
//
// How a visit is answered, and where its status is chosen, is in package answer. This package has two doors to it: the
// HTTP server (door.go) and the loops of io_uring (onloop.go). Package replica has what the feed brings, package lease
// the visits that are leased for quotas, and package clicks counts clicks. start.go puts them together, and handover.go
// is an upgrade without dropped visits.
package edge
