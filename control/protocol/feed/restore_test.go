package feed_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed"
)

// lost returns a replica with changes that a restored cluster does not have.
func lost(s *source) *replica {
	r := newReplica()
	r.cluster, r.revision = s.cluster, at(14)
	r.entries.put(1, "made after the backup", []byte("lost"))
	return r
}

// A cluster that was restored from a backup at revision 1.7 continues at 2.8.
// Edges that were ahead of the backup end up with its data, whichever edges
// connected before them and whether or not anything has changed since.
func TestEdgeAheadOfABackup(t *testing.T) {
	t.Parallel()
	for _, changes := range []int{0, 1, 5} {
		t.Run(fmt.Sprint(changes, " changes since"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { testEdgeAheadOfABackup(t, changes) })
		})
	}
}

func testEdgeAheadOfABackup(t *testing.T, changes int) {
	s := newSource()
	for range 7 {
		s.change(1, "k", "v")
	}
	s.epoch = 2
	server := feed.NewServer(feed.ServerConfig{Source: s, Heartbeat: 10 * time.Millisecond, BatchSize: 4, Epoch: func() uint32 { return 2 }})
	address, _ := serve(t, "", server)
	first := newReplica()
	follow(t, first, "first", address)
	first.awaitRevision(t, s, at(7))
	head := at(7)
	for range changes {
		head = s.change(2, "k", "w")
	}
	first.awaitRevision(t, s, head)

	ahead := lost(s)
	follow(t, ahead, "ahead", address)
	ahead.awaitRevision(t, s, head)

	_, behind, relayFollows := newRelay(t, s)
	relayFollows(address)
	awaitEdges(t, server, 3)
	aheadOfRelay := lost(s)
	follow(t, aheadOfRelay, "behind the relay", behind)
	aheadOfRelay.awaitRevision(t, s, head)

	next := s.change(3, "k", "x")
	for _, r := range []*replica{first, ahead, aheadOfRelay} {
		r.awaitRevision(t, s, next)
	}
}

// Edges reconnect soon to a control plane that was offline for long, as during a
// restore, even if it has not elected a leader yet.
func TestEdgesReconnectSoon(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const edges = 6
		s := newSource()
		s.change(1, "k", "v")
		address, stop := serve(t, "", newServer(s))
		synctest.Wait() // until it serves
		stop()
		var replicas []*replica
		for i := range edges {
			r := lost(s)
			replicas = append(replicas, r)
			ctx, cancel := context.WithCancel(context.Background())
			var following sync.WaitGroup
			t.Cleanup(func() { cancel(); following.Wait() })
			following.Go(func() {
				err := feed.Follow(ctx, feed.FollowConfig{Dial: connect, Upstreams: []string{address}, EdgeID: fmt.Sprint(i), Credentials: loopback()}, r)
				if err != nil {
					t.Error(err)
				}
			})
		}
		time.Sleep(time.Minute)
		began := time.Now()
		serve(t, address, feed.NewServer(feed.ServerConfig{Source: s, Snapshots: edges, Confirm: func(context.Context) error {
			if time.Since(began) < 2*time.Second {
				return errors.New("no leader")
			}
			return nil
		}}))
		for _, r := range replicas {
			r.awaitRevision(t, s, at(1))
		}
		if took := time.Since(began); took > 4*time.Second {
			t.Errorf("it took them %s", took)
		}
	})
}
