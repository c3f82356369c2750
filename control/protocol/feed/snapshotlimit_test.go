package feed_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// An edge that receives its snapshot so slowly that it would take hours, but does
// not stall, loses its slot to a waiting edge, and resumes later.
func TestSlowSnapshotLosesSlot(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		for i := range 1200 {
			s.change(uint16(i), "k", strings.Repeat("v", 4<<10))
		}
		address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: s, Snapshots: 1, Stall: time.Second}))
		slow := dial(t, address)
		slow.hello(sealedHello("slow", "", link.Revision{}))
		until(slow, (*feedpb.ControlMessage).GetWelcome)
		resume, ended := &feedpb.Resume{ClusterId: "cluster-1"}, make(chan struct{})
		go func() {
			defer close(ended)
			for pace := time.NewTicker(30 * time.Millisecond); ; <-pace.C {
				message, err := slow.Recv()
				if err != nil {
					pace.Stop()
					return
				}
				if message.GetChunk() != nil {
					b := openSealed[feedpb.Bucket](t, message.GetChunk())
					resume.Next, resume.Oldest = b.GetNumber()+1, b.GetRevision()
				}
			}
		}()
		r := newReplica()
		follow(t, r, "other", address)
		r.awaitRevision(t, s, s.head)
		<-ended
		again := dial(t, address)
		h := sealedHello("slow", "", link.Revision{})
		h.Resume = resume
		again.hello(h)
		if w := until(again, (*feedpb.ControlMessage).GetWelcome); resume.GetNext() == 0 || w.GetFirst() != resume.GetNext() {
			t.Errorf("it resumes at bucket %d; want %d", w.GetFirst(), resume.GetNext())
		}
	})
}

// A slow edge keeps its slot until it has a whole bucket: otherwise two edges that
// alternate would never receive a large one.
func TestSlotIsKeptForABucket(t *testing.T) {
	t.Parallel()
	limiter, now, hungUp := feed.NewSnapshotLimiter(1, time.Minute), time.Now(), 0
	hangUp := func(error) { hungUp++ }
	slow, _ := limiter.Begin(now, hangUp)
	now = now.Add(8 * time.Minute)
	if _, ok := limiter.Begin(now, hangUp); ok || hungUp > 0 {
		t.Fatal("it lost its slot before it had a bucket")
	}
	slow.MarkResumable()
	if _, ok := limiter.Begin(now, hangUp); !ok || hungUp != 1 {
		t.Fatalf("it kept its slot, or %d edges were disconnected", hungUp)
	}
	if _, ok := limiter.Begin(now.Add(12*time.Minute), hangUp); !ok || hungUp != 2 {
		t.Error("an edge that reads nothing keeps its slot")
	}
}
