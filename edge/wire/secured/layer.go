package secured

import (
	"crypto/tls"
	"net"

	"suodi/edge/wire/ring"
)

// Config says how connections are secured.
type Config struct {
	TLS *tls.Config
	// IsForAnswerer reports whether the loop's Answerer understands a connection. Others get a goroutine after their
	// handshake, before anything is read from them.
	IsForAnswerer func(state tls.ConnectionState) bool
	// Failed is told why a handshake has failed, with a *net.OpError if it took too long. It must not wait.
	Failed func(err error)
}

// Layer is a ring.Service's.
func (c Config) Layer(answerer ring.Answerer) ring.Layer {
	return &layer{config: c, answerer: answerer}
}

// layer is TLS on one loop.
type layer struct {
	config   Config
	answerer ring.Answerer
	shakers  shakers
	// requests and responses hold the decrypted bytes of the connection that is being served.
	requests, responses []byte
}

// Open implements ring.Layer.
func (l *layer) Open(conn net.Conn) ring.Channel {
	c := &channel{layer: l, transport: transport{Conn: conn}}
	c.tls = tls.Server(&c.transport, l.config.TLS)
	return c
}

// End implements ring.Layer.
func (l *layer) End() { l.shakers.stop() }
