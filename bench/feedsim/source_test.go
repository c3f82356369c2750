package feedsim_test

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"suodi/bench/feedsim"
	"suodi/bench/load"
	"suodi/bench/peer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newSource(t *testing.T, config feedsim.Config) *feedsim.Source {
	t.Helper()
	s, err := feedsim.New(config)
	must(t, err)
	return s
}

// held are the entries that an edge holds, by key.
type held map[string][]byte

func (h held) take(s *feedsim.Source) (link.Revision, error) {
	snapshot, err := s.Snapshot()
	if err != nil {
		return link.Revision{}, err
	}
	for number := range uint16(link.Buckets) {
		err = errors.Join(err, snapshot.Bucket(number, func(key, value []byte) bool {
			h[string(key)] = value
			return true
		}))
	}
	return snapshot.Revision(), errors.Join(err, snapshot.Close())
}

// location returns the expected answer to a visit.
func (h held) location(number uint64) (answer feedsim.Answer) {
	if value, there := h[string(peer.Key(nil, number))]; there {
		answer = feedsim.Answer{There: true, Location: string(link.Record(value).Destination())}
	}
	return answer
}

// TestSource follows a source until every link has changed several times, and compares the edge's
// entries with the source's answers and with a snapshot.
func TestSource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, count := range []uint64{1, 2, 7, 10, 100, 997} {
			s := newSource(t, feedsim.Config{Links: count, Rate: 1300, Every: 10 * time.Millisecond})
			edge := held{}
			at, err := edge.take(s)
			must(t, err)
			s.Start()
			created, deleted, updated := 0, 0, 0
			for range 200 {
				must(t, s.Wait(t.Context(), at))
				must(t, s.Deltas(at, func(delta *feedpb.Delta) bool {
					if feed.ToRevision(delta.GetPrevious()) != at || len(delta.GetEntries()) != 13 {
						t.Fatalf("delta from %s with %d entries, held is %s", feed.ToRevision(delta.GetPrevious()), len(delta.GetEntries()), at)
					}
					at = feed.ToRevision(delta.GetRevision())
					for _, e := range delta.GetEntries() {
						if e.GetBucket() != uint32(link.Bucket(e.GetKey())) {
							t.Fatalf("bucket %d", e.GetBucket())
						}
						_, was := edge[string(e.GetKey())]
						switch {
						case e.Value == nil && was:
							deleted++
							delete(edge, string(e.GetKey()))
						case e.Value == nil:
							t.Fatalf("%q is deleted but does not exist", e.GetKey())
						case was:
							updated++
							edge[string(e.GetKey())] = e.GetValue()
						default:
							created++
							edge[string(e.GetKey())] = e.GetValue()
						}
					}
					return true
				}))
				for number := range s.Numbers() {
					if want := s.Answers(number, at, at); len(want) != 1 || edge.location(number) != want[0] {
						t.Fatalf("%d links, revision %s, link %d: %+v, want %+v", count, at, number, edge.location(number), want)
					}
				}
			}
			if changes := s.Changes(at); changes != 200*13 || created+deleted+updated != 200*13 || created == 0 || deleted == 0 || updated < created+deleted {
				t.Errorf("%d changes; %d created, %d deleted, %d updated", changes, created, deleted, updated)
			}
			s.Stop()
			fresh := held{}
			if revision, err := fresh.take(s); err != nil || revision != at || len(fresh) != len(edge) {
				t.Errorf("snapshot at %s of %d links, %v; want %s, %d", revision, len(fresh), err, at, len(edge))
			}
			for key, value := range fresh {
				if !bytes.Equal(value, edge[key]) { // otherwise the edge would fetch the bucket again and again
					t.Errorf("%q is %x in a snapshot, %x by the deltas", key, value, edge[key])
				}
			}
		}
	})
}

// TestTime checks that changes occur when they are due and end with Stop.
func TestTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSource(t, feedsim.Config{Links: 10, Rate: 100, Every: 20 * time.Millisecond})
		first, err := s.Head()
		must(t, err)
		short := func(d time.Duration) error {
			ctx, cancel := context.WithTimeout(t.Context(), d)
			defer cancel()
			return s.Wait(ctx, first)
		}
		if err := short(time.Hour); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("changes before Start: %v", err)
		}
		begun := time.Now()
		s.Start()
		if err := short(19 * time.Millisecond); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a change before it is due: %v", err)
		}
		must(t, short(time.Hour))
		if took := time.Since(begun); took != 20*time.Millisecond {
			t.Errorf("the first delta came after %v", took)
		}
		time.Sleep(time.Second - 20*time.Millisecond)
		s.Stop()
		time.Sleep(time.Second)
		head, err := s.Head()
		must(t, err)
		if s.Changes(head) != 100 || s.Due(head) != begun.Add(time.Second) || !s.Due(link.Revision{Epoch: 1, Index: head.Index + 1}).IsZero() {
			t.Errorf("%d changes in a second, the last due at %v", s.Changes(head), s.Due(head).Sub(begun))
		}
		first = head
		if err := short(time.Hour); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("changes after Stop: %v", err)
		}
	})
}

// TestAnswers checks the possible answers while a link changes.
func TestAnswers(t *testing.T) {
	s := newSource(t, feedsim.Config{Links: 5, Rate: 1000, Every: 10 * time.Millisecond})
	number := s.Link(0)
	slug := string(load.AppendSlug(nil, number))
	answers := s.Answers(number, link.Revision{Epoch: 1, Index: 1}, link.Revision{Epoch: 1, Index: 2})
	if len(answers) < 2 || answers[0].Location != peer.Location+slug || answers[1].Location != peer.Location+slug+".1" {
		t.Errorf("%+v", answers)
	}
	for _, wrong := range []feedsim.Config{{Links: load.MaxMade}, {Rate: -1}, {Rate: 1e9}, {Every: time.Nanosecond}} {
		if _, err := feedsim.New(wrong); err == nil {
			t.Errorf("%+v is accepted", wrong)
		}
	}
}
