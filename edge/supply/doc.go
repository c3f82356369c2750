// Package supply serves workers from a native edge's own table: their settings, shards of their links and which of
// these have changed. It counts their clicks, and answers the visits that they hand on. It must know nothing of HTTP
// servers; package edge/worker/message has the protocol.
//
// A worker runs in somebody else's runtime, so all that it may learn is chosen here: settings.go leaves out the filters
// that have secrets or are for other domains, and shard.go the links. Of the fleet's keys it gets only the one for
// splits.
package supply
