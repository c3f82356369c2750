// Package collect stores the clicks of edges in the replicated state. A Collector receives
// batches from a node's edges, combines their sums for the same links and days, and proposes
// small log entries. A Compactor, which runs on the leader, merges these sums into the records
// of days, and deletes old ones. It must know neither how edges store their clicks nor how
// commands are committed.
//
// The load on the cluster is limited by the number of sums that it writes per second: a
// Collector lengthens the windows of edges when there are too many sums, and shortens them
// when there are few.
package collect
