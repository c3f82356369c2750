// Package replica is an edge's copy of the cluster's data. It applies the feed to the link table, and builds from that
// what visits read beside the links: answer.Settings, the filters, and the certificates that the cluster ordered. What
// cannot be built is logged, and its last good version stays active. It must know nothing of listeners or visits.
//
//   - replica.go receives the feed, and refresh.go says what is rebuilt after which change.
//   - routing.go, lists.go, secret.go and certificates.go build one part each.
//   - filters.go installs the filters by the plan in plan.go.
//   - clock.go has the cluster's time, and health.go and freshness.go say whether the copy is up to date.
package replica
