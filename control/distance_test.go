package control_test

import (
	"bytes"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/lib/repeat"
)

// A node whose leader answers too slowly to set a clock by has all changes nevertheless. Operators wait for
// "healthy" before they restart the next node, and the leader waits for it before it gives a vote.
func TestClusterDistantNodeIsHealthy(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, false)
	c.stop(0)
	c.configs[0].Advertise = distantAddress(t, c.configs[0].Raft, 550*time.Millisecond)
	c.start(0)
	c.add()
	await.Until(t, "the distant node is healthy", func() bool {
		for _, node := range c.status(0).Nodes {
			if node.ID == "n2" {
				return node.Healthy
			}
		}
		return false
	})
}

// distantAddress returns an address that leads to a server, whose answers arrive after a delay.
func distantAddress(t *testing.T, server string, delay time.Duration) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", address())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			go forwardLate(t, near, server, delay)
		}
	}()
	return listener.Addr().String()
}

// forwardLate connects a client to a server until one of them closes, and delays what the server sends.
func forwardLate(t *testing.T, client net.Conn, address string, delay time.Duration) {
	t.Helper()
	defer func() { _ = client.Close() }()
	server, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
	if err != nil {
		return
	}
	var copying sync.WaitGroup
	defer copying.Wait()
	copying.Go(func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	})
	line := delayLine{delay: delay, pieces: make(chan delayedPiece, 1024)}
	copying.Go(func() {
		_, _ = io.Copy(line, server)
		close(line.pieces)
	})
	for piece := range line.pieces {
		repeat.Sleep(t.Context(), time.Until(piece.due))
		_, _ = client.Write(piece.data)
	}
	_ = client.Close()
}

// delayLine queues what is written to it. Pieces that follow each other are on their way together, as on a cable.
type delayLine struct {
	delay  time.Duration
	pieces chan delayedPiece
}

type delayedPiece struct {
	data []byte
	due  time.Time
}

func (l delayLine) Write(data []byte) (int, error) {
	l.pieces <- delayedPiece{data: bytes.Clone(data), due: time.Now().Add(l.delay)}
	return len(data), nil
}
