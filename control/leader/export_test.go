package leader

import (
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/state/statepb"
)

// Fleet wraps a fleet.
type Fleet struct{ fleet }

// Compare returns what has changed since it was last recorded.
func (f *Fleet) Compare(known []*statepb.KnownEdge, connected []feed.Edge, left []string, now time.Time) *statepb.NoteEdges {
	return f.compare(known, connected, left, now)
}

// EachVisited calls yield with the links that are checked more often.
var EachVisited = eachVisited

// ListIsDue reports whether to fetch a list that was fetched at a time, and was then due again later.
func ListIsDue(l *statepb.Blocklist, at, next, now time.Time) bool {
	return listTry{at, next}.isDue(l, now)
}
