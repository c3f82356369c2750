package bench

import (
	"net"
	"sync"

	"google.golang.org/grpc"

	"suodi/control/protocol/feed"
)

// upstream serves a simulated feed on loopback.
type upstream struct {
	*feed.Server
	address string
	grpc    *grpc.Server
	serving sync.WaitGroup
}

func startUpstream(source feed.Source) (*upstream, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	u := &upstream{
		Server:  feed.NewServer(feed.ServerConfig{Source: source}),
		address: listener.Addr().String(),
		grpc:    grpc.NewServer(feed.ServerOptions()...),
	}
	u.Register(u.grpc)
	// Serve returns after Stop. If it fails earlier, the edge does not become ready.
	u.serving.Go(func() { _ = u.grpc.Serve(listener) })
	return u, nil
}

func (u *upstream) stop() {
	u.grpc.Stop()
	u.serving.Wait()
}
