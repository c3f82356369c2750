package collect

import (
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/state/statepb"
)

// Prepare builds the entries for batches like a Collector, and returns their number of sums.
func Prepare(batches []*clicks.Batch) (sums int, err error) {
	var deliveries []*delivery
	for _, batch := range batches {
		checked, err := batch.Check()
		if err != nil {
			return 0, err
		}
		deliveries = append(deliveries, newDelivery(batch, checked))
	}
	for {
		e := newEntry(deliveries, func(*clicks.Head, clicks.Count) bool { return true })
		if len(e.sums) == 0 {
			return sums, nil
		}
		if _, err := proto.Marshal(e.operation()); err != nil {
			return 0, err
		}
		sums += len(e.sums)
		if err := e.apply(&statepb.Outcome{}); err != nil {
			return 0, err
		}
	}
}
