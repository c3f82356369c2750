package secured_test

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"math/big"
	mathrand "math/rand/v2"
	"net"
	"runtime"
	"strings"
	"testing"
	"time"

	"suodi/edge/wire/ring"
	"suodi/edge/wire/secured"
)

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// shouter answers each line with the same in capitals. It leaves those that begin with an x, and "quit" is the last.
type shouter struct{ heard func(line string) }

func (s shouter) Answer(_ net.Conn, received, out []byte) (response []byte, answered int, closing bool) {
	for line := range bytes.Lines(received) {
		if line[0] == 'x' || !bytes.HasSuffix(line, []byte("\n")) || closing {
			break
		}
		if s.heard != nil {
			s.heard(string(line))
		}
		out = append(out, bytes.ToUpper(line)...)
		answered += len(line)
		closing = string(line) == "quit\n"
	}
	return out, answered, closing
}

func (shouter) Dismiss(_ net.Conn, out []byte) []byte { return append(out, "TOO LATE\n"...) }

// newConfig returns that of a server which leaves the protocol "other" to goroutines.
func newConfig(tb testing.TB) secured.Config {
	tb.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(tb, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	check(tb, err)
	return secured.Config{
		TLS: &tls.Config{
			Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}},
			NextProtos:   []string{"other"},
		},
		IsForAnswerer: func(state tls.ConnectionState) bool { return state.NegotiatedProtocol == "" },
		Failed:        func(error) {},
	}
}

// socket stands for one that a channel must not use while the loop has it.
type socket struct{ net.Conn }

// wire is a client's connection that gives its bytes to a channel as a loop does, in pieces.
type wire struct {
	net.Conn
	channel   ring.Channel
	pieceSize func() int
	sent      bytes.Buffer // by the server
	last      ring.Reply
	answers   int
}

func (w *wire) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0 && !w.last.Closes && !w.last.Leaves; {
		piece := bytes.Clone(rest[:min(len(rest), w.pieceSize())])
		rest = rest[len(piece):]
		w.last = w.channel.Receive(piece, nil)
		clear(piece) // The loop uses its buffer again.
		w.sent.Write(w.last.Out)
		if w.last.HasAnswered {
			w.answers++
		}
	}
	return len(p), nil
}

func (w *wire) Read(p []byte) (int, error)     { return w.sent.Read(p) }
func (*wire) SetWriteDeadline(time.Time) error { return nil }
func (*wire) RemoteAddr() net.Addr             { return &net.TCPAddr{} }

func connect(layer ring.Layer, config *tls.Config) (*tls.Conn, *wire) {
	w := &wire{channel: layer.Open(socket{}), pieceSize: func() int { return 2048 }}
	return tls.Client(w, config), w
}

func newLayer(t *testing.T, config secured.Config) ring.Layer {
	t.Helper()
	layer := config.Layer(shouter{})
	t.Cleanup(layer.End)
	return layer
}

func trusting() *tls.Config { return &tls.Config{InsecureSkipVerify: true} }

func say(t *testing.T, to io.Writer, text string) {
	t.Helper()
	_, err := io.WriteString(to, text)
	check(t, err)
}

func expect(t *testing.T, from io.Reader, want string) {
	t.Helper()
	got := make([]byte, len(want))
	if _, err := io.ReadFull(from, got); err != nil || string(got) != want {
		t.Fatalf("received %q instead of %q: %v", got, want, err)
	}
}

// Every kind of handshake works, however the network cuts its bytes.
func TestHandshakes(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(client, server *tls.Config){
		"post-quantum": func(_, _ *tls.Config) {},
		"TLS 1.2":      func(client, _ *tls.Config) { client.MaxVersion = tls.VersionTLS12 },
		"second hello": func(_, server *tls.Config) { server.CurvePreferences = []tls.CurveID{tls.CurveP256} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server, client := newConfig(t), trusting()
			client.ClientSessionCache = tls.NewLRUClientSessionCache(1)
			change(client, server.TLS)
			layer := newLayer(t, server)
			random := mathrand.New(mathrand.NewPCG(5, 4))
			for visit := range 12 {
				conn, w := connect(layer, client)
				w.pieceSize = func() int { return 1 + random.IntN(1<<visit) }
				say(t, conn, "one\ntwo\n")
				expect(t, conn, "ONE\nTWO\n")
				say(t, conn, "quit\nthree\n")
				rest, err := io.ReadAll(conn)
				if string(rest) != "QUIT\n" || err != nil || !w.last.Closes || w.answers != 2 {
					t.Fatalf("visit %d ends with %q, %v, after %d answers", visit, rest, err, w.answers)
				}
				if isResumed := conn.ConnectionState().DidResume; isResumed != (visit > 0) {
					t.Errorf("visit %d is resumed: %v", visit, isResumed)
				}
			}
		})
	}
}

func TestLeavesAndCloses(t *testing.T) {
	t.Parallel()
	layer := newLayer(t, newConfig(t))

	conn, w := connect(layer, trusting())
	say(t, conn, "one\nxtwo\n")
	expect(t, conn, "ONE\n")
	if !w.last.Leaves || w.last.Closes {
		t.Errorf("a request that is left: %+v", w.last)
	}

	conn, w = connect(layer, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"other"}})
	say(t, conn, "one\n")
	if !w.last.Leaves || w.answers > 0 {
		t.Errorf("another protocol: %+v", w.last)
	}

	conn, w = connect(layer, trusting())
	say(t, conn, "one\n")
	check(t, conn.CloseWrite())
	if !w.last.Closes {
		t.Errorf("after the client's alert: %+v", w.last)
	}

	conn, w = connect(layer, trusting())
	check(t, conn.HandshakeContext(t.Context()))
	w.sent.Write(w.channel.Dismiss(nil))
	expect(t, conn, "TOO LATE\n")

	if reply := layer.Open(socket{}).Receive([]byte("GET / HTTP/1.1\r\n\r\n"), nil); !reply.Closes {
		t.Errorf("what is not TLS: %+v", reply)
	}
}

// A client that does not read gets a goroutine, which waits for it, and no more answers from the loop.
func TestUnsentResponses(t *testing.T) {
	t.Parallel()
	conn, w := connect(newLayer(t, newConfig(t)), trusting())
	check(t, conn.HandshakeContext(t.Context()))
	reply := w.channel.Receive([]byte("anything"), make([]byte, 1<<20))
	if !reply.Leaves || reply.Taken != 0 {
		t.Errorf("%d bytes are taken; it leaves: %v", reply.Taken, reply.Leaves)
	}
}

// helloOf returns the first bytes that a client sends.
func helloOf(tb testing.TB, config *tls.Config) []byte {
	tb.Helper()
	var r recorder
	if err := tls.Client(&r, config).HandshakeContext(tb.Context()); !errors.Is(err, io.EOF) {
		tb.Fatal(err)
	}
	return r.written
}

type recorder struct {
	net.Conn
	written []byte
}

func (*recorder) Read([]byte) (int, error) { return 0, io.EOF }

func (r *recorder) Write(p []byte) (int, error) {
	r.written = append(r.written, p...)
	return len(p), nil
}

// countShakers counts those of the whole process, so a test that calls it must not be parallel.
func countShakers() int {
	stacks := make([]byte, 16<<20)
	return strings.Count(string(stacks[:runtime.Stack(stacks, true)]), "secured.(*shaker).run(")
}

func TestNoCoroutineIsLeft(t *testing.T) {
	layer := newConfig(t).Layer(shouter{})
	for range 3 {
		conn, _ := connect(layer, trusting())
		check(t, conn.HandshakeContext(t.Context()))
	}
	if kept := countShakers(); kept != 1 {
		t.Errorf("three handshakes in turn have %d coroutines", kept)
	}
	hello := helloOf(t, trusting())
	for sent, want := range map[int]ring.Stage{1: ring.New, len(hello): ring.Begun} {
		channel := layer.Open(socket{})
		channel.Receive(hello[:sent], nil)
		if channel.Stage() != want {
			t.Errorf("after %d bytes the stage is %d", sent, channel.Stage())
		}
		channel.Abandon()
	}
	layer.End()
	if left := countShakers(); left != 0 {
		t.Errorf("%d coroutines are left", left)
	}
}

// Without keys, nothing is answered, and no bytes make the loop wait.
func FuzzReceive(f *testing.F) {
	hello := helloOf(f, trusting())
	f.Add(hello[:100], hello[100:])
	f.Add(hello, hello)
	config := newConfig(f)
	f.Fuzz(func(t *testing.T, first, second []byte) {
		channel := newLayer(t, config).Open(socket{})
		defer channel.Abandon()
		for _, piece := range [][]byte{first, second} {
			reply := channel.Receive(piece, nil)
			if reply.Closes {
				return
			}
			if reply.HasAnswered || reply.Leaves || reply.Taken != len(piece) {
				t.Fatalf("%+v", reply)
			}
		}
	})
}
