// Package model is an edge without a door: it answers requests with the code of edges, package edge/answer, by a view
// or a draft of the state, or by files on this machine. Whatever says in advance what a visit will get asks it, so that
// a visit has one meaning. It is the only package of the control plane that imports the edge, and it must know nothing
// of HTTP servers or of why it is asked.
//
// It differs from a real edge where that knows more than the state:
//
//   - Every visit is the first that its link has had, so no quota is used up. Filters' limits are reached as Config and
//     AssumeTraffic say.
//   - A request brings its country and network along.
//   - It has no certificates, so it sends nobody to HTTPS; no proxy is trusted, and no password is checked.
//   - It asks no origin, counts no click and gives no click an id.
//   - A canary on some edges gets their share of all visits.
//   - A filter that breaks is never tripped, and one that cannot be loaded is an error.
package model
