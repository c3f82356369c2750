package feed_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/feed/feedrpc"
)

// begin returns the bytes with which a client opens a stream, whose first message
// has size as its declared length.
func begin(t testing.TB, message []byte, size uint32) []byte {
	t.Helper()
	var head, said bytes.Buffer
	encoder := hpack.NewEncoder(&head)
	for _, f := range [][2]string{
		{":method", "POST"},
		{":scheme", "http"},
		{":authority", "suodi"},
		{":path", feedrpc.Feed_Follow_FullMethodName},
		{"content-type", "application/grpc"},
		{"te", "trailers"},
	} {
		check(t, encoder.WriteField(hpack.HeaderField{Name: f[0], Value: f[1]}))
	}
	said.WriteString(http2.ClientPreface)
	framer := http2.NewFramer(&said, nil)
	check(t, framer.WriteSettings())
	check(t, framer.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: head.Bytes(), EndHeaders: true}))
	check(t, framer.WriteData(1, false, append(binary.BigEndian.AppendUint32([]byte{0}, size), message...)))
	return said.Bytes()
}

// sendRaw connects and sends bytes.
func sendRaw(t testing.TB, address string, said []byte) net.Conn {
	t.Helper()
	conn, err := connect(t.Context(), address)
	check(t, err)
	t.Cleanup(func() { _ = conn.Close() })  // the server may have
	go func() { _, _ = conn.Write(said) }() // the server may read only after the client has read its settings, or never
	return conn
}

// deafen connects an edge that sends a hello and never reads again, not even
// into its own buffers.
func deafen(t testing.TB, address string, h *feedpb.Hello) {
	t.Helper()
	message, err := proto.Marshal(say(h))
	check(t, err)
	conn := sendRaw(t, address, begin(t, message, uint32(len(message))))
	_, err = conn.Read(make([]byte, 4<<10)) // the server's settings; it ignores messages before them
	check(t, err)
}

// Garbage ends the sender's stream and affects no other edge.
func TestServerRefusesGarbage(t *testing.T) {
	t.Parallel()
	noise := bytes.Repeat([]byte{0xff, 7}, 500)
	for _, test := range []struct {
		name string
		said []byte
		want codes.Code // OK: the connection is closed
	}{
		{"no HTTP/2", noise, codes.OK},
		{"HTTP/1.1", []byte("GET / HTTP/1.1\r\nHost: x\r\n\r\n"), codes.OK},
		{"no protobuf", begin(t, noise, uint32(len(noise))), codes.Internal},
		{"a message of 4 GiB", begin(t, noise, 1<<32-1), codes.ResourceExhausted},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSource()
				s.change(1, "k", "v")
				address, _ := serve(t, "", newServer(s))
				r := newReplica()
				follow(t, r, "good", address)
				conn := sendRaw(t, address, test.said)
				check(t, conn.SetReadDeadline(time.Now().Add(testTimeout)))
				if got := statusOf(conn); got != test.want {
					t.Errorf("ends with %s; want %s", got, test.want)
				}
				r.awaitRevision(t, s, s.change(1, "k", "w"))
				r.mu.Lock()
				defer r.mu.Unlock()
				if len(r.downs) > 0 {
					t.Errorf("the other edge was disconnected: %v", r.downs)
				}
			})
		})
	}
}

// statusOf reads until the stream ends and returns its status; OK if the
// connection is closed.
func statusOf(conn io.Reader) codes.Code {
	framer := http2.NewFramer(nil, conn)
	framer.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	for {
		f, err := framer.ReadFrame()
		if err != nil {
			return codes.OK
		}
		head, ok := f.(*http2.MetaHeadersFrame)
		if !ok {
			continue
		}
		for _, field := range head.Fields {
			var code codes.Code
			if field.Name == "grpc-status" && code.UnmarshalJSON([]byte(field.Value)) == nil {
				return code
			}
		}
	}
}

// An upstream cannot make an edge buffer a message of unlimited size.
func TestFollowRefusesTooLargeAMessage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		large := delta(5, 6)
		large.GetDelta().Entries = []*feedpb.Entry{{Bucket: 1, Key: []byte("k"), Value: []byte(strings.Repeat("v", 9<<20))}}
		f := &scripted{say: []*feedpb.ControlMessage{welcome(false), large}, heard: make(chan *feedpb.EdgeMessage, 4)}
		address, _ := serve(t, "", f, grpc.MaxSendMsgSize(64<<20))
		r := newReplica()
		r.cluster, r.revision = "cluster-1", at(5)
		follow(t, r, "e", address)
		if err := r.lastDown(t); status.Code(err) != codes.ResourceExhausted {
			t.Errorf("down because %v", err)
		}
		if _, held := r.Held(); held != at(5) {
			t.Errorf("holds %s", held)
		}
	})
}
