package control_test

import (
	"bytes"
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/lib/repeat"
)

// A node whose leader answers slowly has all changes nevertheless. Operators wait for "healthy" before they restart
// the next node, and the leader waits for it before it gives a vote. The node also keeps the cluster's time.
func TestClusterDistantNode(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	c := newCluster(t, 1, false)
	c.stop(0)
	c.configs[0].Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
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

	ahead.Store(int64(time.Hour))
	messages := c.follow(1, "edge")
	await.Until(t, "the distant node gives edges the time that the leader's clock was set to", func() bool {
		select {
		case m := <-messages:
			return time.Until(time.Unix(0, m.GetHeartbeat().GetClusterTime())) > 30*time.Minute
		default:
			return false
		}
	})
}

// distantAddress returns an address that leads to a server, whose answers arrive after a delay.
func distantAddress(t *testing.T, server string, delay time.Duration) string {
	t.Helper()
	at, _ := forwardedAddress(t, server, delay)
	return at
}

// forwardedAddress is distantAddress with a function that ends all connections to the address, and refuses new ones.
func forwardedAddress(t *testing.T, server string, delay time.Duration) (at string, shut func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address())
	if err != nil {
		t.Fatal(err)
	}
	var forwarding sync.WaitGroup
	shut = func() {
		cancel()
		_ = listener.Close()
		forwarding.Wait()
	}
	t.Cleanup(shut)
	forwarding.Go(func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			forwarding.Go(func() { forwardLate(ctx, near, server, delay) })
		}
	})
	return listener.Addr().String(), shut
}

// forwardLate connects a client to a server until one of them or ctx ends, and delays what the server sends.
func forwardLate(ctx context.Context, client net.Conn, address string, delay time.Duration) {
	defer func() { _ = client.Close() }()
	server, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return
	}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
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
		repeat.Sleep(ctx, time.Until(piece.due))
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
