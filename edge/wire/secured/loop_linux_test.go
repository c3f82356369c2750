package secured_test

import (
	"bufio"
	"crypto/tls"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	edgewire "suodi/edge/wire"
	"suodi/edge/wire/ring"
	"suodi/edge/wire/secured"
)

// patience is longer than anything takes, even on a busy machine.
const patience = time.Minute

// server is one loop with TLS. Its goroutines answer what the loop leaves, after a plus sign.
type server struct {
	address  string
	admitted chan struct{}
	handed   atomic.Int64
}

func serve(t *testing.T, config secured.Config, answerer shouter, firstTimeout time.Duration) *server {
	t.Helper()
	loops, err := ring.Open(1)
	check(t, err)
	tcp, err := edgewire.Listen(t.Context(), "127.0.0.1:0")
	check(t, err)
	s := &server{address: tcp.Addr().String(), admitted: make(chan struct{}, 1000)}
	listener, err := loops.Listen(tcp, &ring.Service{
		Admit: func(net.Addr) ([]byte, bool) {
			s.admitted <- struct{}{}
			return nil, true
		},
		Leave:        func(net.Addr) {},
		Answerer:     func(int) ring.Answerer { return answerer },
		Layer:        config.Layer,
		FirstTimeout: firstTimeout, IdleTimeout: time.Hour, WriteTimeout: time.Hour,
	})
	check(t, err)
	var serving sync.WaitGroup
	serving.Go(func() { s.answerLeft(secured.Listener{Listener: listener}) })
	t.Cleanup(func() {
		check(t, loops.Close())
		serving.Wait()
	})
	return s
}

func (s *server) answerLeft(listener net.Listener) {
	for {
		accepted, err := listener.Accept()
		if err != nil {
			return
		}
		s.handed.Add(1)
		conn := accepted.(*secured.Conn)
		lines := bufio.NewReader(conn)
		for line, err := lines.ReadString('\n'); err == nil; line, err = lines.ReadString('\n') {
			_, _ = io.WriteString(conn, "+"+strings.ToUpper(line)) // The client notices what is missing.
			conn.SetIdle(lines.Buffered() == 0)
		}
		_ = conn.Close()
	}
}

// dial returns a connection that the loop has accepted.
func (s *server) dial(t *testing.T) net.Conn {
	t.Helper()
	conn, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", s.address)
	check(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	check(t, conn.SetDeadline(time.Now().Add(patience)))
	<-s.admitted
	return conn
}

// A connection goes to a goroutine only for what the loop leaves, and returns with its keys.
func TestClusterThereAndBack(t *testing.T) {
	t.Parallel()
	s := serve(t, newConfig(t), shouter{}, time.Hour)
	conn := tls.Client(s.dial(t), trusting())
	long := strings.Repeat("a", 1000) + "\n"
	for range 20 {
		say(t, conn, long)
		expect(t, conn, strings.ToUpper(long))
	}
	if handed := s.handed.Load(); handed != 0 {
		t.Errorf("a goroutine has had the connection %d times", handed)
	}
	const times = 20
	for range times {
		say(t, conn, "xone\ntwo\n")
		expect(t, conn, "+XONE\n+TWO\n")
		// The goroutine may get the next line before it has returned the connection, but not all of them.
		for answer := "+"; answer[0] == '+'; {
			say(t, conn, "three\n")
			var err error
			answer, err = bufio.NewReader(conn).ReadString('\n')
			check(t, err)
		}
	}
	if handed := s.handed.Load(); handed != times {
		t.Errorf("a goroutine has had the connection %d times instead of %d", handed, times)
	}
}

// delayed keeps back what is written after the first message, as a slow network does.
type delayed struct {
	net.Conn
	hasSentHello bool
	kept         []byte
}

func (d *delayed) Write(p []byte) (int, error) {
	if !d.hasSentHello {
		d.hasSentHello = true
		return d.Conn.Write(p)
	}
	d.kept = append(d.kept, p...)
	return len(p), nil
}

// Visits on established connections, and those whose handshake has begun, overtake handshakes that came before them.
func TestClusterFlood(t *testing.T) {
	t.Parallel()
	const flood = 300
	var shaken atomic.Int64
	config := newConfig(t)
	config.TLS.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		shaken.Add(1)
		return nil, nil
	}
	isHeld, released := make(chan struct{}), make(chan struct{})
	shakenBefore := make(chan int64, 2)
	s := serve(t, config, shouter{heard: func(line string) {
		if line == "hold\n" {
			close(isHeld)
			<-released
			return
		}
		shakenBefore <- shaken.Load()
	}}, time.Hour)

	holder, established := tls.Client(s.dial(t), trusting()), tls.Client(s.dial(t), trusting())
	check(t, established.HandshakeContext(t.Context()))
	slow := &delayed{Conn: s.dial(t)}
	begun := tls.Client(slow, trusting())
	say(t, begun, "begun\n")
	var newcomers []net.Conn
	for range flood {
		newcomers = append(newcomers, s.dial(t))
	}
	hello := helloOf(t, &tls.Config{InsecureSkipVerify: true, CurvePreferences: []tls.CurveID{tls.X25519}})

	say(t, holder, "hold\n")
	<-isHeld
	shaken.Store(0)
	for _, conn := range newcomers {
		say(t, conn, string(hello))
	}
	say(t, established, "established\n")
	say(t, slow.Conn, string(slow.kept))
	check(t, slow.Conn.(*net.TCPConn).CloseWrite()) // It is answered although it ends while it waits in line.
	close(released)

	expect(t, established, "ESTABLISHED\n")
	expect(t, begun, "BEGUN\n")
	if overtaken := max(<-shakenBefore, <-shakenBefore); overtaken > flood/2 {
		t.Errorf("a visit has waited for %d of %d handshakes", overtaken, flood)
	}
	const handshakeRecord = "\x16"
	for _, conn := range newcomers {
		expect(t, conn, handshakeRecord)
	}
}

// Bytes that trickle in do not make the time for a handshake longer.
func TestClusterTrickle(t *testing.T) {
	t.Parallel()
	conn := serve(t, newConfig(t), shouter{}, 300*time.Millisecond).dial(t)
	endless := append([]byte("\x16\x03\x01\x40\x00"), make([]byte, 16<<10)...)
	drops := time.NewTicker(20 * time.Millisecond)
	defer drops.Stop()
	for i := range patience / 2 / (20 * time.Millisecond) {
		<-drops.C
		if _, err := conn.Write(endless[i : i+1]); err != nil {
			return
		}
	}
	t.Error("the connection stays open")
}
