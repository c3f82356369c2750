package edge_test

import (
	"bytes"
	"errors"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// An edge without heartbeats for 10 seconds logs that once, and again when they resume;
// it stays ready throughout.
func TestStaleAlarm(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		server, err := edge.Offline(edge.Config{Dir: t.TempDir(), ID: "edge-test", Logger: slog.New(slog.NewTextHandler(&log, nil))})
		check(t, err)
		feedSite(t, server)
		stop := server.WatchStaleness()
		heartbeat := func() { server.Replica().Heartbeat(link.Revision{Epoch: 1, Index: 1}, time.Now()) }
		says := func(alarms, ends int, ready string) {
			t.Helper()
			synctest.Wait()
			if got := strings.Count(log.String(), "stale: changes from the control plane may be missing"); got != alarms {
				t.Errorf("%d alarms; want %d", got, alarms)
			}
			if got := strings.Count(log.String(), "caught up with the control plane"); got != ends {
				t.Errorf("%d recoveries; want %d", got, ends)
			}
			answer := httptest.NewRecorder()
			server.Ready(answer, nil)
			if answer.Code != 200 || !strings.HasPrefix(answer.Body.String(), ready) {
				t.Errorf("readyz is %d %q; want %q", answer.Code, answer.Body, ready)
			}
		}
		heartbeat()
		time.Sleep(9500 * time.Millisecond)
		says(0, 0, "ready, with the last known data")
		time.Sleep(2 * time.Second)
		says(1, 0, "ready, but stale: no contact with the control plane for 1")
		time.Sleep(time.Minute)
		says(1, 0, "ready, but stale")
		heartbeat()
		time.Sleep(1500 * time.Millisecond)
		says(1, 1, "ready, with the last known data")
		stop()
		check(t, server.Close())
	})
}

// An edge that is connected but does not receive all changes is stale, too, however
// often it reconnects.
func TestStaleWhileConnected(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name       string
		head, held link.Revision // of the cluster, and of the edge at the end
		stale      bool
		chain      string // that it received, invalid
	}{
		{"is behind", link.Revision{Epoch: 1, Index: 9}, link.Revision{Epoch: 1, Index: 3}, true, ""},
		{"is behind and has a broken chain", link.Revision{Epoch: 1, Index: 9}, link.Revision{Epoch: 1, Index: 3}, true, "nonsense"},
		{"has caught up", link.Revision{Epoch: 1, Index: 9}, link.Revision{Epoch: 1, Index: 9}, false, ""},
		{"is ahead of a delayed heartbeat", link.Revision{Epoch: 1, Index: 2}, link.Revision{Epoch: 1, Index: 3}, false, ""},
		{"is of an earlier epoch", link.Revision{Epoch: 2, Index: 2}, link.Revision{Epoch: 1, Index: 3}, true, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := newSite(t)
				replica := server.Replica()
				for second := range 30 {
					replica.Connected(true, nil)
					replica.Heartbeat(test.head, time.Now())
					if _, held := replica.Held(); second > 5 && held.Compare(test.held) < 0 {
						delta := &feedpb.Delta{Previous: feed.FromRevision(held), Revision: feed.FromRevision(test.held)}
						if test.chain != "" {
							delta.Entries = []*feedpb.Entry{{Bucket: feed.BucketChain, Value: []byte(test.chain)}}
						}
						check(t, replica.Delta(delta))
					}
					time.Sleep(time.Second)
					replica.Connected(false, errors.New("refused"))
				}
				answer := httptest.NewRecorder()
				server.Ready(answer, nil)
				if got := strings.HasPrefix(answer.Body.String(), "ready, but stale: some changes from the control plane have been missing"); got != test.stale || answer.Code != 200 || (test.chain != "") != strings.Contains(answer.Body.String(), "; a filter has an error: ") {
					t.Errorf("readyz is %d %q; want stale %t", answer.Code, answer.Body, test.stale)
				}
			})
		})
	}
}

// A draining edge first reports that it is not ready, and continues to answer until load
// balancers have had time to notice.
func TestDrainDelay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		server := newSiteWith(t, func(c *edge.Config) { c.DrainDelay = 10 * time.Second })
		began := time.Now()
		drained := make(chan time.Duration)
		go func() { server.Drain(); drained <- time.Since(began) }()
		for range 9 {
			time.Sleep(time.Second)
			answer := httptest.NewRecorder()
			if server.Ready(answer, nil); answer.Code != 503 {
				t.Errorf("readyz is %d", answer.Code)
			}
			if got := answerTo(t, server, "/plain"); got.StatusCode != 302 || got.Close {
				t.Errorf("a visit gets %d, connection closed: %t", got.StatusCode, got.Close)
			}
		}
		if took := <-drained; took != 10*time.Second {
			t.Errorf("drained after %s", took)
		}
	})
}

// The cluster's time advances steadily when this machine's clock is changed: it contains
// no wall clock reading of this machine, and is computed from the monotonic one.
func TestTimeBetweenHeartbeats(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	sent := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	setTime(server, sent)
	if got := server.Now(); got.Before(sent) || got != got.Round(0) {
		t.Errorf("after %s it is %s", sent, got)
	}
	synctest.Test(t, func(t *testing.T) {
		server := newSite(t)
		setTime(server, sent)
		time.Sleep(time.Minute)
		if got := server.Now(); !got.Equal(sent.Add(time.Minute)) {
			t.Errorf("a minute after %s it is %s", sent, got)
		}
	})
}
