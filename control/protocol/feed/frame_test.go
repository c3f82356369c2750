package feed_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// sealedHello returns the hello of an edge that supports frames.
func sealedHello(id, cluster string, revision link.Revision) *feedpb.Hello {
	h := hello(id, cluster, revision)
	h.Frames, h.Buckets = true, feed.Buckets
	return h
}

func openSealed[M any, P interface {
	*M
	proto.Message
}](t testing.TB, sealed *feedpb.Sealed,
) P {
	t.Helper()
	m := P(new(M))
	check(t, proto.Unmarshal(sealed.GetPayload(), m))
	return m
}

// awaitFrames receives frames until one ends at a revision, acknowledging each,
// and returns the deltas' revisions.
func awaitFrames(e *edge, last uint64) (indexes []uint64) {
	e.t.Helper()
	for {
		f := openSealed[feedpb.Frame](e.t, until(e, (*feedpb.ControlMessage).GetFrame))
		for _, d := range f.GetDeltas() {
			indexes = append(indexes, d.GetRevision().GetIndex())
		}
		e.ack(feed.ToRevision(f.GetRevision()))
		if f.GetRevision().GetIndex() >= last {
			return indexes
		}
	}
}

func TestFramesAreOrderedAndWhole(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		s.change(1, "k", "v")
		address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: s, Heartbeat: 10 * time.Millisecond, BatchSize: 7, KeepBytes: 4 << 10}))
		live, late := dial(t, address), dial(t, address)
		live.hello(sealedHello("live", "cluster-1", at(1)))
		until(live, (*feedpb.ControlMessage).GetBeat)
		for i := range 500 { // more than the ring keeps
			s.change(uint16(i), "k", strings.Repeat("v", 20))
		}
		late.hello(sealedHello("late", "cluster-1", at(3)))
		for name, e := range map[string]*edge{"live": live, "late": late} {
			want := uint64(2)
			if name == "late" {
				want = 4
			}
			for _, got := range awaitFrames(e, 501) {
				if got < want { // the frame begins with deltas that the edge has
					continue
				}
				if got != want {
					t.Fatalf("%s: received delta %d; want %d", name, got, want)
				}
				want++
			}
			if want != 502 {
				t.Errorf("%s: the last was %d", name, want-1)
			}
		}
	})
}

// Of a frame that the edge has in part, only the rest is applied; a repeated
// frame changes nothing.
func TestFollowSkipsKnownDeltas(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		frame := &feedpb.Frame{Previous: feed.FromRevision(at(3)), Revision: feed.FromRevision(at(7))}
		for i := uint64(4); i <= 7; i++ {
			frame.Deltas = append(frame.Deltas, delta(i-1, i).GetDelta())
		}
		payload, err := proto.Marshal(frame)
		check(t, err)
		sealed := &feedpb.ControlMessage{Message: &feedpb.ControlMessage_Frame{Frame: &feedpb.Sealed{Payload: payload}}}
		f := &scripted{say: []*feedpb.ControlMessage{welcome(false), sealed, sealed}, heard: make(chan *feedpb.EdgeMessage, 4)}
		address, _ := serve(t, "", f)
		r := newReplica()
		r.cluster, r.revision = "cluster-1", at(5)
		follow(t, r, "e", address)
		<-f.heard
		for _, want := range []uint64{5, 7, 7} {
			if ack := (<-f.heard).GetAck(); ack.GetRevision().GetIndex() != want {
				t.Errorf("acknowledged %v; want %d", ack, want)
			}
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.deltas != 2 {
			t.Errorf("took %d deltas; want 2", r.deltas)
		}
	})
}

// Invalid messages end the edge's stream and do not harm the server.
func TestServerRefusesHostileEdges(t *testing.T) {
	t.Parallel()
	fetch := func(buckets ...uint32) *feedpb.EdgeMessage {
		return &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Fetch{Fetch: &feedpb.Fetch{Buckets: buckets}}}
	}
	for _, test := range []struct {
		name string
		say  *feedpb.EdgeMessage
		code codes.Code
		want string
	}{
		{"an acknowledgement of the future", &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Ack{
			Ack: &feedpb.Ack{Revision: feed.FromRevision(at(99))},
		}}, codes.InvalidArgument, "1.99"},
		{"an acknowledgement of the past", &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Ack{Ack: &feedpb.Ack{}}}, codes.InvalidArgument, "after 1.1"},
		{"a report too large", &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Report{
			Report: &feedpb.Report{LastError: strings.Repeat("x", 1<<20)},
		}}, codes.ResourceExhausted, "report"},
		{"filters without end", &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Ack{
			Ack: &feedpb.Ack{Revision: feed.FromRevision(at(1)), Filters: []*feedpb.FilterStatus{{Error: strings.Repeat("x", 1<<20)}}},
		}}, codes.ResourceExhausted, "ack"},
		{"edges behind one that is not a relay", &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Downstream{
			Downstream: &feedpb.Downstream{},
		}}, codes.InvalidArgument, "relay"},
		{"a bucket that there is not", fetch(feed.Buckets), codes.InvalidArgument, "4101"},
		{"all buckets over and over", fetch(make([]uint32, 3*feed.Buckets)...), codes.ResourceExhausted, "fetch"},
		{"a message too large", &feedpb.EdgeMessage{Message: &feedpb.EdgeMessage_Nack{
			Nack: &feedpb.Nack{Error: strings.Repeat("x", 5<<20)},
		}}, codes.ResourceExhausted, "larger than max"},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSource()
				s.change(1, "k", "v")
				server := newServer(s)
				address, _ := serve(t, "", server)
				e := dial(t, address)
				e.hello(sealedHello("e", "cluster-1", at(1)))
				until(e, (*feedpb.ControlMessage).GetBeat)
				check(t, e.Send(test.say))
				if err := drain(e); status.Code(err) != test.code || !strings.Contains(err.Error(), test.want) {
					t.Errorf("error %v", err)
				}
			})
		})
	}
}

// An edge that does not read is disconnected, whatever it is sent.
func TestServerDisconnectsEdgeThatDoesNotRead(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name string
		held link.Revision
	}{
		{"deltas", at(1)},
		{"a snapshot", link.Revision{}},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSource()
				s.change(1, "k", "v")
				for i := range 40 {
					s.change(uint16(i), "k", strings.Repeat("v", 100<<10))
				}
				server := feed.NewServer(feed.ServerConfig{Source: s, Heartbeat: 10 * time.Millisecond, Stall: 100 * time.Millisecond})
				address, _ := serve(t, "", server)
				e := dial(t, address)
				cluster := ""
				if !test.held.IsZero() {
					cluster = "cluster-1"
				}
				e.hello(sealedHello("deaf", cluster, test.held))
				deadline, tick := time.After(testTimeout), time.NewTicker(time.Millisecond)
				defer tick.Stop()
				for seen := false; !seen || len(server.Edges()) > 0; seen = seen || len(server.Edges()) > 0 {
					select {
					case <-tick.C:
					case <-deadline:
						t.Fatalf("still connected: %+v", server.Edges())
					}
				}
				if err := drain(e); status.Code(err) != codes.DeadlineExceeded {
					t.Errorf("error %v", err)
				}
			})
		})
	}
}

// When too many edges need a snapshot at once, some are told to retry.
func TestSnapshotsAtATime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		for i := range 40 {
			s.change(uint16(i), "k", strings.Repeat("v", 100<<10))
		}
		address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: s, Snapshots: 1}))
		first := dial(t, address)
		first.hello(sealedHello("first", "", link.Revision{}))
		until(first, (*feedpb.ControlMessage).GetWelcome) // then read no more
		last := time.Duration(0)
		for i := range 3 { // each is told to retry later than the previous one
			other := dial(t, address)
			other.hello(sealedHello(fmt.Sprint("other-", i), "", link.Revision{}))
			goodbye := until(other, (*feedpb.ControlMessage).GetGoodbye)
			after := time.Duration(goodbye.GetRetryAfter())
			if goodbye.GetReason() != feedpb.Goodbye_REASON_BUSY || after <= last || after > time.Minute {
				t.Errorf("after %s goodbye %v", last, goodbye)
			}
			if err := drain(other); status.Code(err) != codes.Unavailable {
				t.Errorf("error %v", err)
			}
			last = after
		}
		until(first, (*feedpb.ControlMessage).GetSnapshotEnd)
		first.ack(s.head)
		r := newReplica() // now a slot is free
		follow(t, r, "third", address)
		r.awaitRevision(t, s, s.head)
	})
}

// An interrupted snapshot resumes at the next bucket, on another server, and
// includes later changes.
func TestSnapshotResumes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		for i := range 40 {
			s.change(uint16(100*i), "k", "v")
		}
		a, _ := serve(t, "", newServer(s))
		e := dial(t, a)
		e.hello(sealedHello("e", "", link.Revision{}))
		for {
			b := openSealed[feedpb.Bucket](t, until(e, (*feedpb.ControlMessage).GetChunk))
			if b.GetNumber()+b.GetEmptyAfter() == 1999 {
				break
			}
		}
		s.change(100, "k", "changed, after")
		s.change(3900, "k", "changed, before")
		b, _ := serve(t, "", newServer(s))
		again := dial(t, b)
		h := sealedHello("e", "", link.Revision{})
		h.Resume = &feedpb.Resume{ClusterId: "cluster-1", Next: 2000, Oldest: feed.FromRevision(at(40))}
		again.hello(h)
		if w := until(again, (*feedpb.ControlMessage).GetWelcome); !w.GetSnapshot() || w.GetFirst() != 2000 {
			t.Fatalf("welcome %v", w)
		}
		for want := uint32(2000); want < feed.Buckets; want++ {
			chunk := openSealed[feedpb.Bucket](t, until(again, (*feedpb.ControlMessage).GetChunk))
			if chunk.GetNumber() != want || chunk.GetRevision().GetIndex() != 42 {
				t.Fatalf("bucket %d at %v; want %d", chunk.GetNumber(), chunk.GetRevision(), want)
			}
			want += chunk.GetEmptyAfter()
		}
		if end := until(again, (*feedpb.ControlMessage).GetSnapshotEnd); end.GetRevision().GetIndex() != 40 {
			t.Errorf("ends at %v; want the oldest of the buckets, 40", end)
		}
		again.ack(at(40))
		if got := awaitFrames(again, 42); len(got) != 2 || got[0] != 41 {
			t.Errorf("deltas %v", got)
		}

		// All buckets arrived, but not the end.
		h.Resume = &feedpb.Resume{ClusterId: "cluster-1", Next: feed.Buckets, Oldest: feed.FromRevision(at(41))}
		last := dial(t, b)
		last.hello(h)
		if w := until(last, (*feedpb.ControlMessage).GetWelcome); w.GetFirst() != feed.Buckets {
			t.Errorf("welcome %v", w)
		}
		if end := until(last, (*feedpb.ControlMessage).GetSnapshotEnd); end.GetRevision().GetIndex() != 41 {
			t.Errorf("ends at %v", end)
		}

		// The received buckets are from another cluster, or too old: the
		// snapshot starts over.
		s.compact(1)
		for name, resume := range map[string]*feedpb.Resume{
			"another cluster": {ClusterId: "cluster-9", Next: 2000, Oldest: feed.FromRevision(at(42))},
			"too old":         {ClusterId: "cluster-1", Next: 2000, Oldest: feed.FromRevision(at(40))},
			"the future":      {ClusterId: "cluster-1", Next: 2000, Oldest: feed.FromRevision(at(99))},
			"no bucket":       {ClusterId: "cluster-1", Next: feed.Buckets + 5, Oldest: feed.FromRevision(at(42))},
		} {
			c, stop := serve(t, "", newServer(s))
			e := dial(t, c)
			h.Resume = resume
			e.hello(h)
			if w := until(e, (*feedpb.ControlMessage).GetWelcome); !w.GetSnapshot() || w.GetFirst() != 0 {
				t.Errorf("%s: welcome %v", name, w)
			}
			stop()
		}
	})
}

// An edge that reconnects with the same boot ID replaces its previous
// connection; another edge with the same ID is listed as well.
func TestTwoOfOneName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		s.change(1, "k", "v")
		server := newServer(s)
		address, _ := serve(t, "", server)
		connect := func(boot uint64) *edge {
			e := dial(t, address)
			h := sealedHello("e", "cluster-1", at(1))
			h.Boot = boot
			e.hello(h)
			until(e, (*feedpb.ControlMessage).GetBeat)
			return e
		}
		first := connect(7)
		connect(7)
		if err := drain(first); status.Code(err) != codes.Aborted || !strings.Contains(err.Error(), "reconnected") {
			t.Errorf("the first one's stream ends with %v", err)
		}
		connect(8)
		if edges := server.Edges(); len(edges) != 2 {
			t.Errorf("edges %+v", edges)
		}
	})
}

// Clones of a running edge do not replace each other constantly: both stay
// connected and listed. Too many edges with one ID are refused.
func TestManyOfOneName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		s.change(1, "k", "v")
		server := newServer(s)
		address, _ := serve(t, "", server)
		connect := func(boot uint64) *edge {
			e := dial(t, address)
			h := sealedHello("e", "cluster-1", at(1))
			h.Boot = boot
			e.hello(h)
			return e
		}
		first := connect(7)
		until(first, (*feedpb.ControlMessage).GetBeat)
		until(connect(7), (*feedpb.ControlMessage).GetBeat)
		if err := drain(first); status.Code(err) != codes.Aborted {
			t.Errorf("the first one's stream ends with %v", err)
		}
		until(connect(7), (*feedpb.ControlMessage).GetBeat) // the first one again
		if edges := server.Edges(); len(edges) != 2 {
			t.Errorf("%d edges; want both", len(edges))
		}
		for boot := range uint64(14) {
			until(connect(100+boot), (*feedpb.ControlMessage).GetBeat)
		}
		if err := drain(connect(200)); status.Code(err) != codes.ResourceExhausted || !strings.Contains(err.Error(), "its own ID") {
			t.Errorf("the seventeenth's stream ends with %v", err)
		}
	})
}

// key is a signer whose certificate is its public key, and a verifier that
// trusts only that.
type key struct{ private ed25519.PrivateKey }

func newKey(seed byte) key {
	return key{ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))}
}

func (k key) Sign(message []byte) []byte { return ed25519.Sign(k.private, message) }
func (k key) Certificate() []byte        { return k.private.Public().(ed25519.PublicKey) }

func (k key) Verify(certificate, message, signature []byte) error {
	if !bytes.Equal(certificate, k.Certificate()) {
		return errors.New("a stranger's certificate")
	}
	if !ed25519.Verify(certificate, message, signature) {
		return errors.New("a wrong signature")
	}
	return nil
}

func followVerified(t testing.TB, r *replica, verifier feed.Verifier, upstream string) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() {
		done <- feed.Follow(ctx, feed.FollowConfig{
			Dial: connect, Upstreams: []string{upstream}, EdgeID: "e", Credentials: loopback(), Verifier: verifier, MaxBackoff: 20 * time.Millisecond,
		}, r)
	}()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

func TestSignedFeed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSource()
		for i := range 20 {
			s.change(uint16(i), "k", "v")
		}
		address, _ := serve(t, "", feed.NewServer(feed.ServerConfig{Source: s, Signer: newKey(1), Heartbeat: 10 * time.Millisecond}))
		r := newReplica()
		followVerified(t, r, newKey(1), address)
		r.awaitRevision(t, s, at(20))
		r.awaitRevision(t, s, s.change(1, "k", "w"))
		r.await(t, "a heartbeat", func() bool { return len(r.heartbeats) > 1 })

		stranger := newReplica()
		followVerified(t, stranger, newKey(2), address)
		if err := stranger.lastDown(t); !strings.Contains(err.Error(), "stranger") {
			t.Errorf("down because %v", err)
		}
		unsigned, _ := serve(t, "", newServer(s))
		strict := newReplica()
		followVerified(t, strict, newKey(1), unsigned)
		if err := strict.lastDown(t); status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), "signed") {
			t.Errorf("down because %v", err)
		}
		for _, r := range []*replica{stranger, strict} {
			r.mu.Lock()
			if len(r.entries) > 0 || len(r.heartbeats) > 0 {
				t.Errorf("accepted entries of %d buckets, %d heartbeats", len(r.entries), len(r.heartbeats))
			}
			r.mu.Unlock()
		}
	})
}

// Messages that are modified on the way, unsigned or signed for another purpose
// are refused.
func TestFollowRefusesForgeries(t *testing.T) {
	t.Parallel()
	k := newKey(1)
	seal := func(purpose string, m proto.Message) *feedpb.Sealed {
		payload, err := proto.Marshal(m)
		check(t, err)
		signer := sha(k.Certificate())
		return &feedpb.Sealed{Payload: payload, Signer: signer[:8], Signature: k.Sign(append([]byte(purpose+"\x00"), payload...))}
	}
	certificate := &feedpb.ControlMessage{Message: &feedpb.ControlMessage_Certificate{Certificate: &feedpb.Certificate{Certificate: k.Certificate()}}}
	frame := &feedpb.Frame{Previous: feed.FromRevision(at(5)), Revision: feed.FromRevision(at(6)), Deltas: []*feedpb.Delta{delta(5, 6).GetDelta()}}
	say := func(s *feedpb.Sealed) *feedpb.ControlMessage {
		return &feedpb.ControlMessage{Message: &feedpb.ControlMessage_Frame{Frame: s}}
	}
	flipped := seal("suodi feed v1 frame", frame)
	flipped.Payload[len(flipped.Payload)/2] ^= 1
	bare := seal("suodi feed v1 frame", frame)
	bare.Signature = nil
	chunk := seal("suodi feed v1 bucket", &feedpb.Bucket{Number: 0, Last: true})
	chunk.Payload = append(chunk.Payload, 0)
	for _, test := range []struct {
		name string
		say  []*feedpb.ControlMessage
		want string
	}{
		{"a bit flipped", []*feedpb.ControlMessage{certificate, say(flipped)}, "wrong signature"},
		{"no signature", []*feedpb.ControlMessage{certificate, say(bare)}, "not signed"},
		{"no certificate", []*feedpb.ControlMessage{say(seal("suodi feed v1 frame", frame))}, "was not received"},
		{"another purpose", []*feedpb.ControlMessage{certificate, say(seal("suodi feed v1 heartbeat", frame))}, "wrong signature"},
		{"a bare delta", []*feedpb.ControlMessage{delta(5, 6)}, "not signed"},
		{"a bucket changed", []*feedpb.ControlMessage{certificate, {Message: &feedpb.ControlMessage_Chunk{Chunk: chunk}}}, "wrong signature"},
		{"an empty certificate", []*feedpb.ControlMessage{{Message: &feedpb.ControlMessage_Certificate{Certificate: &feedpb.Certificate{}}}}, "the certificate is 0 bytes long"},
		{"a bare heartbeat", []*feedpb.ControlMessage{{Message: &feedpb.ControlMessage_Heartbeat{Heartbeat: &feedpb.Heartbeat{}}}}, "not signed"},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := &scripted{say: append([]*feedpb.ControlMessage{welcome(false)}, test.say...), heard: make(chan *feedpb.EdgeMessage, 4)}
				address, _ := serve(t, "", f)
				r := newReplica()
				r.cluster, r.revision = "cluster-1", at(5)
				followVerified(t, r, k, address)
				if err := r.lastDown(t); !strings.Contains(err.Error(), test.want) {
					t.Errorf("down because %v; want %q", err, test.want)
				}
				r.mu.Lock()
				defer r.mu.Unlock()
				if r.deltas+r.buckets+len(r.heartbeats) > 0 {
					t.Error("it was accepted")
				}
			})
		})
	}
}

// A snapshot with missing buckets is refused.
func TestFollowRefusesSnapshotsWithGaps(t *testing.T) {
	t.Parallel()
	empty := func(number uint32, revision uint64) *feedpb.ControlMessage {
		return bucket(&feedpb.Bucket{Number: number, Revision: feed.FromRevision(at(revision)), Last: true})
	}
	end := func(revision uint64) *feedpb.ControlMessage {
		return &feedpb.ControlMessage{Message: &feedpb.ControlMessage_SnapshotEnd{SnapshotEnd: &feedpb.SnapshotEnd{Revision: feed.FromRevision(at(revision))}}}
	}
	all := []*feedpb.ControlMessage{welcome(true)}
	for n := range uint32(feed.Buckets) {
		all = append(all, empty(n, uint64(9+n%2)))
	}
	resumed := welcome(true)
	resumed.GetWelcome().First = 7
	for _, test := range []struct {
		name string
		say  []*feedpb.ControlMessage
		want string
	}{
		{"a bucket is left out", []*feedpb.ControlMessage{welcome(true), empty(0, 9), empty(2, 9)}, "received bucket 2 of the snapshot, expected 1"},
		{"a repeated bucket", []*feedpb.ControlMessage{welcome(true), empty(0, 9), empty(0, 9)}, "received bucket 0 of the snapshot, expected 1"},
		{"the bucket after a run is missing", []*feedpb.ControlMessage{welcome(true), bucket(&feedpb.Bucket{EmptyAfter: 3, Last: true}), empty(5, 9)}, "received bucket 5 of the snapshot, expected 4"},
		{"it ends early", []*feedpb.ControlMessage{welcome(true), empty(0, 9), end(9)}, "ends before bucket 1"},
		{"it ends too late", append(all[:len(all):len(all)], end(10)), "changes between them are missing"},
		{"it resumes without a request", []*feedpb.ControlMessage{resumed}, "bucket 7"},
		{"a delta in between", []*feedpb.ControlMessage{welcome(true), empty(0, 9), delta(5, 6)}, "during a snapshot"},
		{"an end without a beginning", []*feedpb.ControlMessage{welcome(false), end(9)}, "never began"},
		{"two welcomes", []*feedpb.ControlMessage{welcome(true), welcome(true)}, "second welcome"},
		{"a delta that leads back", []*feedpb.ControlMessage{welcome(false), delta(5, 4)}, "back"},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := &scripted{say: test.say, heard: make(chan *feedpb.EdgeMessage, 4)}
				address, _ := serve(t, "", f)
				r := newReplica()
				r.cluster, r.revision = "cluster-1", at(5)
				follow(t, r, "e", address)
				if err := r.lastDown(t); !strings.Contains(err.Error(), test.want) {
					t.Errorf("down because %v; want %q", err, test.want)
				}
			})
		})
	}
}

func FuzzFrame(f *testing.F) {
	k := newKey(1)
	payload, _ := proto.Marshal(&feedpb.Frame{Deltas: []*feedpb.Delta{delta(5, 6).GetDelta()}})
	f.Add(payload, k.Sign(payload), []byte("signer00"))
	f.Fuzz(func(t *testing.T, payload, signature, signer []byte) {
		r := newReplica()
		r.cluster, r.revision = "cluster-1", at(5)
		for _, m := range []*feedpb.ControlMessage{
			{Message: &feedpb.ControlMessage_Frame{Frame: &feedpb.Sealed{Payload: payload, Signer: signer, Signature: signature}}},
			{Message: &feedpb.ControlMessage_Chunk{Chunk: &feedpb.Sealed{Payload: payload, Signer: signer, Signature: signature}}},
			{Message: &feedpb.ControlMessage_Beat{Beat: &feedpb.Sealed{Payload: payload, Signer: signer, Signature: signature}}},
		} {
			if err := feed.Take(r, k, m); err == nil {
				t.Fatalf("taken: %v", m)
			}
			// Without verification any frame is applied or refused, and the
			// revision never goes back.
			_ = feed.Take(r, nil, m)
			if _, held := r.Held(); held.Compare(at(5)) < 0 {
				t.Fatal(fmt.Sprint("went back to ", held))
			}
		}
	})
}
