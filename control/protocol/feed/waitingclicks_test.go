package feed_test

import (
	"context"
	"reflect"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
)

// waiter is a replica with clicks that it does not send soon.
type waiter struct {
	*teller
	has   clicks.Waiting
	takes atomic.Int64 // time to answer, in nanoseconds
}

func (*waiter) ClicksWait() bool { return true }

func (w *waiter) WaitingClicks(_ context.Context, subjects []clicks.Subject) []clicks.Waiting {
	time.Sleep(time.Duration(w.takes.Load()))
	has := w.has
	has.Sums = nil
	for _, subject := range subjects {
		has.Sums = append(has.Sums, append([]byte(subject.Key()), w.has.Sums[0]...))
	}
	return []clicks.Waiting{has}
}

// All edges are asked for waiting clicks, including those behind a relay, but none while no clicks are
// waiting.
func TestWaitingClicks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		s.change(1, "k", "v")
		server := newServer(s)
		top, _ := serve(t, "", server)
		behind := feed.NewServer(feed.ServerConfig{Source: s, Relay: true})
		middle, _ := serve(t, "", behind)
		ask := func(subjects ...clicks.Subject) []clicks.Waiting {
			answer, err := server.Ask(t.Context(), "", feed.AskForClicks(subjects, time.Second))
			check(t, err)
			return feed.WaitingClicks(answer)
		}
		relay := &teller{replica: newReplica()}
		followWith(t, relay, feed.FollowConfig{EdgeID: "r", Upstreams: []string{top}, Relay: behind})
		relay.awaitRevision(t, s, at(1))
		if got := ask(); len(got) > 0 {
			t.Errorf("waiting clicks before there are any: %+v", got)
		}
		leaf := &waiter{teller: &teller{replica: newReplica()}, has: clicks.Waiting{Spool: clicks.NewSpool(), From: 3, To: 9, Sums: [][]byte{[]byte("sum")}}}
		followWith(t, leaf, feed.FollowConfig{EdgeID: "e", Upstreams: []string{middle}})
		leaf.awaitRevision(t, s, at(1))
		time.Sleep(time.Second)
		if got := ask(); len(got) != 1 {
			t.Errorf("no edge reports waiting clicks: %+v", got)
		}
		subject := clicks.Subject{Kind: clicks.OfLink, Domain: "go.example", Name: "a"}
		want := leaf.has
		want.Sums = [][]byte{[]byte(subject.Key() + "sum")}
		if got := ask(subject); !reflect.DeepEqual(got, []clicks.Waiting{want}) {
			t.Errorf("got %+v; want %+v", got, want)
		}

		// Callers with a short deadline skip an edge that is far away.
		short := func() (got []clicks.Waiting, took time.Duration) {
			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			defer cancel()
			began := time.Now()
			answer, err := server.Ask(ctx, "", feed.AskForClicks([]clicks.Subject{subject}, 50*time.Millisecond))
			check(t, err)
			return feed.WaitingClicks(answer), time.Since(began)
		}
		if got, took := short(); len(got) != 1 || took > 0 {
			t.Errorf("after %v: %+v", took, got)
		}
		leaf.takes.Store(int64(time.Second))
		for range 3 {
			if got, took := short(); len(got) != 0 || took == 0 || took >= 50*time.Millisecond {
				t.Errorf("waited %v for a slow edge: %+v", took, got)
			}
		}
		if _, took := short(); took > 0 {
			t.Errorf("it is asked again, for %v", took)
		}
	})
}
