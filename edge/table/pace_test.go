package table_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/table"
)

// A snapshot that mostly waits for the feed does not pause for visits in addition.
func TestWaitingIsNotPaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tab := open(t, table.Config{Dir: t.TempDir()})
		check(t, tab.Begin("c"))
		tab.PauseByRuntime()
		buckets := map[uint32][]*feedpb.Entry{}
		for i := range 3000 {
			e := put(t, 1, fmt.Sprint("s", i), "https://example.org/")
			buckets[e.GetBucket()] = append(buckets[e.GetBucket()], e)
		}
		began := time.Now()
		for n, entries := range buckets {
			time.Sleep(time.Millisecond)
			check(t, tab.Bucket(uint16(n), at(1), entries))
		}
		if took := time.Since(began); took != time.Duration(len(buckets))*time.Millisecond {
			t.Errorf("%d buckets received a millisecond apart took %s", len(buckets), took)
		}
	})
}
