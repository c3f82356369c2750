package edge_test

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge"
	"suodi/edge/lease/leasetest"
)

// isStale reports whether the edge says that it is stale.
func isStale(server *edge.Server) bool {
	answer := httptest.NewRecorder()
	server.Ready(answer, nil)
	return strings.HasPrefix(answer.Body.String(), "ready, but stale")
}

// A relay that withholds changes can repeat heartbeats. They neither hide that nor stop the
// clock.
func TestRepeatedHeartbeats(t *testing.T) {
	t.Parallel()
	for name, recorded := range map[string]int{"the last one": 1, "the last five": 5} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server, began := newSite(t), time.Now()
				for second := range 30 {
					repeated := second
					if second >= recorded {
						repeated = second % recorded
					}
					setTime(server, began.Add(time.Duration(repeated)*time.Second))
					if now := server.Now(); !now.Equal(time.Now()) {
						t.Fatalf("after %d s it is %s, want %s", second, now, time.Now())
					}
					time.Sleep(time.Second)
					if stale, want := isStale(server), second >= recorded+9; stale != want {
						t.Fatalf("after %d s the edge is stale %t, want %t", second+1, stale, want)
					}
				}
			})
		})
	}
}

// Heartbeats that arrive late do not set the clock back, unless all do.
func TestClockFollowsLateHeartbeats(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name     string
		late     func(second int) time.Duration
		snapshot bool // one is being received
		want     time.Duration
		stale    bool // at the end
	}{
		{"one in five in time", func(second int) time.Duration { return time.Duration(second%5) * 700 * time.Millisecond }, false, 0, false},
		{"the leader's clock is ahead", func(int) time.Duration { return -time.Hour }, false, -time.Hour, false},
		{"the leader's clock is a bit behind", func(int) time.Duration { return 3 * time.Second }, false, 3 * time.Second, false},
		{"the leader's clock is far behind", func(int) time.Duration { return time.Hour }, false, time.Hour, false},
		{"queued behind a snapshot", func(int) time.Duration { return 20 * time.Second }, true, 0, true},
		{"ever later", func(second int) time.Duration { return time.Duration(second) * 900 * time.Millisecond }, true, 0, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := newSite(t)
				setTime(server, time.Now())
				if test.snapshot {
					check(t, server.Replica().Begin("cluster", true))
				}
				for second := range 31 {
					time.Sleep(time.Second)
					setTime(server, time.Now().Add(-test.late(second)))
					behind := time.Since(server.Now())
					if behind != test.want && (second > 10 || behind != 0) {
						t.Errorf("after %d s the clock is behind by %s", second+1, behind)
					}
				}
				if stale := isStale(server); stale != test.stale {
					t.Errorf("stale %t, want %t", stale, test.stale)
				}
			})
		})
	}
}

// lateLender is a leader whose clock is behind.
type lateLender struct {
	leasetest.Lender
	behind time.Duration
}

func (l *lateLender) Lease(ctx context.Context, edge string, claims []*feedpb.LeaseClaim) ([]*feedpb.Lease, error) {
	leases, err := l.Lender.Lease(ctx, edge, claims)
	for _, one := range leases {
		one.ExpiresAt = time.Now().Add(time.Minute - l.behind).UnixNano()
	}
	return leases, err
}

// A lease that has expired on arrival shows that the edge's clock is ahead, before the heartbeats of
// the new leader do: else visits of links with a quota would be turned away.
func TestLeasesSetClockBack(t *testing.T) {
	t.Parallel()
	for name, snapshot := range map[string]bool{"following": false, "receiving a snapshot": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server, lender := newSite(t), &lateLender{behind: 2 * time.Minute}
				setTime(server, time.Now())
				if snapshot {
					check(t, server.Replica().Begin("cluster", true))
				}
				time.Sleep(time.Second)
				setTime(server, time.Now().Add(-lender.behind))
				if behind := time.Since(server.Now()); behind != 0 {
					t.Fatalf("one heartbeat sets the clock back by %s", behind)
				}
				server.RequestLease(lender, []byte("a"), 100)
				if behind := time.Since(server.Now()); behind != lender.behind {
					t.Errorf("the clock is behind by %s, want %s", behind, lender.behind)
				}
			})
		})
	}
}
