package edge_test

import (
	"net"
	"sync"
	"testing"

	"google.golang.org/grpc"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
	"suodi/control/protocol/link"
	"suodi/edge"
)

// slowUpstream sends part of a snapshot on its first connection, nothing on the
// second and the rest on the third.
type slowUpstream struct {
	feedrpc.UnimplementedFeedServer
	hellos chan *feedpb.Hello
	acks   chan link.Revision

	mu    sync.Mutex
	calls int
}

const part = 100 // buckets

func (s *slowUpstream) Follow(stream grpc.BidiStreamingServer[feedpb.EdgeMessage, feedpb.ControlMessage]) error {
	message, err := stream.Recv()
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.calls++
	call := s.calls
	s.mu.Unlock()
	hello := message.GetHello()
	s.hellos <- hello
	if call == 2 {
		<-stream.Context().Done()
		return nil
	}
	next, revision := hello.GetResume().GetNext(), &feedpb.Revision{Epoch: 1, Index: 7}
	to := uint32(part)
	if call > 2 {
		to = feed.Buckets
	}
	messages := []*feedpb.ControlMessage{{Message: &feedpb.ControlMessage_Welcome{Welcome: &feedpb.Welcome{
		ClusterId: "cluster", RecordFormat: link.RecordFormat, Snapshot: true, First: next,
	}}}}
	for n := next; n < to; n++ {
		messages = append(messages, &feedpb.ControlMessage{Message: &feedpb.ControlMessage_Bucket{Bucket: &feedpb.Bucket{Number: n, Revision: revision, Last: true}}})
	}
	if call > 2 {
		messages = append(messages, &feedpb.ControlMessage{Message: &feedpb.ControlMessage_SnapshotEnd{SnapshotEnd: &feedpb.SnapshotEnd{Revision: revision}}})
	}
	for _, m := range messages {
		if err := stream.Send(m); err != nil {
			return err
		}
	}
	for call > 2 {
		message, err := stream.Recv()
		if err != nil {
			return err
		}
		if ack := message.GetAck(); ack != nil {
			s.acks <- feed.ToRevision(ack.GetRevision())
		}
	}
	return nil // disconnect
}

// A snapshot is resumed after the edge is restarted.
func TestClusterSnapshotResumesAfterRestart(t *testing.T) {
	upstream := &slowUpstream{hellos: make(chan *feedpb.Hello, 3), acks: make(chan link.Revision, 100)}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	server := grpc.NewServer()
	feedrpc.RegisterFeedServer(server, upstream)
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) }) // until it is stopped
	t.Cleanup(func() { server.Stop(); serving.Wait() })

	config := edge.Config{Dir: t.TempDir(), Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Upstream: []string{listener.Addr().String()}}
	first, err := edge.Open(config)
	check(t, err)
	for _, want := range []uint32{0, part} {
		if got := (<-upstream.hellos).GetResume().GetNext(); got != want {
			t.Errorf("the edge requests bucket %d, want %d", got, want)
		}
	}
	check(t, first.Close())
	second, err := edge.Open(config)
	check(t, err)
	defer func() { check(t, second.Close()) }()
	if got := (<-upstream.hellos).GetResume().GetNext(); got != part {
		t.Errorf("after a restart the edge requests bucket %d, want %d", got, part)
	}
	if got := <-upstream.acks; got.Index != 7 {
		t.Errorf("the edge has revision %s", got)
	}
}
