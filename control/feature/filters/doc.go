// Package filters is the API of what decides visits: filters with their versions and their chain, platforms, lists and
// block lists. Its rules are in the packages below it, here in the order in which a version meets them:
//
//   - vetting: whether it may be stored, and where it runs;
//   - forecast: what it would decide about recent visits, a log or one visit;
//   - guard: whether it, or any other change, would harm many visitors;
//   - canary: whether it does harm once it runs on some visits.
//
// Package model is the edge that forecast and guard ask. Package namedlist reads lists, and blocklist changes them.
package filters
