package feed_test

import (
	"testing"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
)

func TestWorkerActivities(t *testing.T) {
	t.Parallel()
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	report := func(version string, visits uint64, asked int64) []*feedpb.WorkerReport {
		return []*feedpb.WorkerReport{
			{Name: "near", Version: version, Visits: visits, HandedOn: 1, AskedAt: at(asked).UnixNano()},
		}
	}
	got := feed.WorkerActivities([]feed.Edge{
		{ID: "moved"}, // It has not reported on its new connection yet.
		{ID: "moved", Workers: report("1", 10, 50)},
		{ID: "moved", Workers: report("1", 9, 49)},
		{ID: "stale", Workers: report("2", 5, 90), StaleSince: at(60)},
	})
	want := feed.WorkerActivity{Version: "2", Visits: 15, HandedOn: 2, AskedAt: at(90), DataFrom: at(60)}
	if len(got) != 1 || got["near"] != want {
		t.Errorf("got %+v; want %+v", got, want)
	}
}
