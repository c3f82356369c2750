package ring_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/edge/wire"
	"suodi/edge/wire/ring"
)

// repeater answers lines of requestSize bytes with the same line again and again. It leaves lines
// with an x to a goroutine.
type repeater struct{}

const (
	requestSize = 8
	repeated    = 90
)

func (repeater) Answer(_ net.Conn, received, out []byte) (response []byte, answered int, closing bool) {
	for len(received)-answered >= requestSize {
		line := received[answered:][:requestSize]
		if line[0] == 'x' {
			break
		}
		out = append(out, bytes.Repeat(line, repeated)...)
		answered += requestSize
	}
	return out, answered, false
}

func (repeater) Dismiss(_ net.Conn, out []byte) []byte { return out }

// request returns a request: each thousandth is left to a goroutine.
func request(i int) string {
	if i%1000 == 999 {
		return fmt.Sprintf("x%06d\n", i)
	}
	return fmt.Sprintf("%07d\n", i)
}

// serve answers what the repeater leaves, and returns the connection when there is no more.
func (repeater) serve(conn ring.Handed) error {
	var rest []byte
	for b := make([]byte, 100); ; {
		n, err := conn.Read(b)
		if err != nil {
			_ = conn.Close() // returns it to its loop
			return ignoreEnd(err)
		}
		for rest = append(rest, b[:n]...); len(rest) >= requestSize; rest = rest[requestSize:] {
			if _, err := conn.Write(bytes.Repeat(rest[:requestSize], repeated)); err != nil {
				return err
			}
		}
		conn.SetIdle(len(rest) == 0)
	}
}

// ignoreEnd returns nil for the errors that end reading on an idle or closed connection.
func ignoreEnd(err error) error {
	var idle net.Error
	if errors.As(err, &idle) && idle.Timeout() || errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// Nothing is lost or out of order when a connection leaves its loop while both sides are sending. It stays admitted
// until it is closed, also after the loops have ended.
func TestClusterDetach(t *testing.T) {
	const lines = 3000
	loops, err := ring.Open(1)
	check(t, err)
	tcp, err := wire.Listen(t.Context(), "127.0.0.1:0")
	check(t, err)
	var left atomic.Int64
	l, err := loops.Listen(tcp, &ring.Service{
		Admit:        func(net.Addr) ([]byte, bool) { return nil, true },
		Leave:        func(net.Addr) { left.Add(1) },
		Answerer:     func(int) ring.Answerer { return repeater{} },
		FirstTimeout: time.Hour, IdleTimeout: time.Hour, WriteTimeout: time.Hour,
	})
	check(t, err)
	client, err := net.Dial("tcp", l.Addr().String())
	check(t, err)
	defer func() { _ = client.Close() }()
	var sent, want bytes.Buffer
	for i := range lines {
		sent.WriteString(request(i))
		want.WriteString(strings.Repeat(request(i), repeated))
	}
	var got []byte
	var talking sync.WaitGroup
	talking.Go(func() {
		_, _ = client.Write(sent.Bytes()) // what is answered tells whether it has arrived
		_ = client.(*net.TCPConn).CloseWrite()
	})
	talking.Go(func() { got, _ = io.ReadAll(client) })

	conn, err := l.Accept()
	check(t, err)
	check(t, conn.(interface{ Detach() error }).Detach())
	check(t, loops.Close())
	if left.Load() != 0 {
		t.Error("the connection has left while it is open")
	}
	check(t, repeater{}.serve(conn.(ring.Handed)))
	talking.Wait()
	if !bytes.Equal(got, want.Bytes()) || left.Load() != 1 {
		t.Errorf("%d bytes of %d are answered, and it has left %d times", len(got), want.Len(), left.Load())
	}
}

// flooder leaves nothing to a goroutine.
type flooder struct{ repeater }

func (flooder) Answer(_ net.Conn, received, out []byte) (response []byte, answered int, closing bool) {
	return append(out, bytes.Repeat(received, repeated)...), len(received), false
}

// repeat starts a loop with a repeater.
func repeat(t *testing.T, change func(*ring.Service)) (*ring.Loops, *ring.Listener) {
	t.Helper()
	loops, err := ring.Open(1)
	check(t, err)
	tcp, err := wire.Listen(t.Context(), "127.0.0.1:0")
	check(t, err)
	service := &ring.Service{
		Admit: func(net.Addr) ([]byte, bool) { return nil, true }, Leave: func(net.Addr) {}, Answerer: func(int) ring.Answerer { return repeater{} },
		FirstTimeout: time.Hour, IdleTimeout: time.Hour, WriteTimeout: time.Hour,
	}
	change(service)
	l, err := loops.Listen(tcp, service)
	check(t, err)
	served := make(chan error, 1)
	go func() {
		for {
			conn, err := l.Accept()
			if errors.Is(err, net.ErrClosed) {
				served <- nil
				return
			}
			if err == nil {
				err = repeater{}.serve(conn.(ring.Handed))
			}
			if err != nil {
				served <- err
				return
			}
		}
	}()
	t.Cleanup(func() {
		check(t, loops.Close())
		check(t, <-served)
	})
	return loops, l
}

// sendWithoutReading sends more requests than anybody takes whose responses are not read.
func sendWithoutReading(t *testing.T, l *ring.Listener, most time.Duration) (client net.Conn, sent int, err error) {
	t.Helper()
	client, err = net.Dial("tcp", l.Addr().String())
	check(t, err)
	t.Cleanup(func() { _ = client.Close() })
	check(t, client.(*net.TCPConn).SetWriteBuffer(16<<10))
	var requests []byte
	for i := range 100_000 {
		requests = append(requests, request(i)...)
	}
	check(t, client.SetWriteDeadline(time.Now().Add(most)))
	sent, err = client.Write(requests)
	return client, sent, err
}

// A client that never reads is disconnected when the time for writing is over, though it might wait for longer between
// requests.
func TestClusterNeverReads(t *testing.T) {
	t.Parallel()
	left := make(chan struct{})
	_, l := repeat(t, func(s *ring.Service) {
		s.WriteTimeout, s.Answerer = 100*time.Millisecond, func(int) ring.Answerer { return flooder{} }
		s.Leave = func(net.Addr) { close(left) }
	})
	_, sent, err := sendWithoutReading(t, l, time.Second)
	select {
	case <-left:
	case <-time.After(patience):
		t.Errorf("still connected after %d bytes were sent, %v", sent, err)
	}
}

// However many connections arrive, expire or are closed at the same time, a loop serves others in between, and forgets
// none.
func TestClusterCrowd(t *testing.T) {
	t.Parallel()
	for _, ends := range []string{"by themselves", "with their listener"} {
		const clients = ring.MaxBatch + 44
		admitted, atOnce := 0, 0
		loops, l := repeat(t, func(s *ring.Service) {
			s.Admit = func(net.Addr) ([]byte, bool) { admitted++; return nil, true }
			if ends == "by themselves" {
				s.IdleTimeout = time.Second
			}
		})
		var all []net.Conn
		loops.Run(func() { // nothing is accepted in the meantime
			for range clients {
				client, err := net.Dial("tcp", l.Addr().String())
				if err != nil {
					t.Error(err)
					return
				}
				all = append(all, client)
			}
			loops.Call(func() { atOnce = admitted })
		})
		for _, client := range all {
			check(t, client.SetDeadline(time.Now().Add(patience)))
			_, err := io.WriteString(client, request(0))
			check(t, err)
		}
		for _, client := range all {
			_, err := io.ReadFull(client, make([]byte, requestSize*repeated))
			check(t, err)
		}
		loops.Run(func() {
			if admitted != clients || atOnce > clients/2 {
				t.Errorf("%d connections were accepted, %d of them at once", admitted, atOnce)
			}
		})
		if ends == "with their listener" {
			check(t, l.Close())
		}
		for i, client := range all {
			if n, err := client.Read(make([]byte, 1)); n != 0 || !errors.Is(err, io.EOF) {
				t.Fatalf("connection %d ends %s with %d bytes, %v", i, ends, n, err)
			}
			check(t, client.Close())
		}
	}
}

// A client that sends without reading is held back, and gets every response whole and in order once
// it reads, whoever writes them.
func TestClusterReadsLate(t *testing.T) {
	t.Parallel()
	_, l := repeat(t, func(*ring.Service) {})
	client, sent, err := sendWithoutReading(t, l, 500*time.Millisecond)
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("%d bytes were sent, %v", sent, err)
	}
	check(t, client.SetReadDeadline(time.Now().Add(patience)))
	b := make([]byte, requestSize*repeated)
	for i := range sent / requestSize {
		if _, err := io.ReadFull(client, b); err != nil {
			t.Fatalf("response %d: %v", i, err)
		}
		if string(b) != strings.Repeat(request(i), repeated) {
			t.Fatalf("response %d begins %q", i, b[:2*requestSize])
		}
	}
}
