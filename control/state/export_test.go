package state

import (
	"slices"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// OperationNames returns the names of all rows, sorted. An operation that is in two tables is there twice.
func OperationNames() (names []string) {
	for _, table := range operationTables {
		for name := range table {
			names = append(names, string(name))
		}
	}
	slices.Sort(names)
	return names
}

// Fingerprint returns the fingerprint that equal links share.
func Fingerprint(stored *statepb.Link) string { return string((&applier{}).fingerprint(stored)) }

// DelayClass returns the class of a delay in minutes.
func DelayClass(minutes uint) int { return delayClass(minutes) }

// NextEvent returns the oldest event in a webhook's outbox, nil for none.
func NextEvent(r raftstore.Reader, w *Webhook) (number uint64, e *statepb.Event, err error) {
	waiting, err := WaitingEvents(r, w, 0, 1)
	if err != nil || len(waiting) == 0 {
		return 0, nil, err
	}
	return waiting[0].Number, waiting[0].Event, nil
}

// EachSale is EachPlainSale with the clicks that the sales came from; the origin of a sale without one has only a domain.
func EachSale(r raftstore.Reader, from, to time.Time, yield func(*feedpb.Sale, *clicks.Origin) error) error {
	return EachPlainSale(r, from, to, func(sale *feedpb.Sale) error { return yield(sale, originOf(sale)) })
}
