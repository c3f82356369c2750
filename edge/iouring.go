package edge

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"

	"github.com/valyala/fasthttp"

	"suodi/edge/cert"
	"suodi/edge/limit"
	"suodi/edge/wire"
	"suodi/edge/wire/ring"
	"suodi/edge/wire/secured"
)

// The values of Config.IOUring.
const (
	IOUringAuto = "auto"
	IOUringOn   = "on"
	IOUringOff  = "off"
)

// ringServing is the state of serving connections over io_uring.
type ringServing struct {
	loops     *ring.Loops // nil: io_uring is not used
	listeners []*ring.Listener
}

// openRing starts io_uring if the configuration and the kernel allow it, and
// logs the outcome.
func (s *Server) openRing() error {
	if s.config.IOUring == IOUringOff {
		return nil
	}
	loops, err := ring.Open(0)
	switch {
	case err == nil:
		s.ring.loops = loops
		s.config.Logger.Info("serving connections over io_uring", "loops", loops.Count())
	case s.config.IOUring == IOUringOn:
		return fmt.Errorf("serving connections over io_uring: %w", err)
	default:
		s.config.Logger.Info("serving connections without io_uring, which this system does not support", "reason", err)
	}
	return nil
}

// accepting wraps a socket so that its connections are served over io_uring, if
// possible, and replaces it. service may be nil, else the connections are within the limits, and served
// is true if the loops use it.
func (s *Server) accepting(raw *net.Listener, service *ring.Service) (l net.Listener, served bool) {
	if tcp, ok := (*raw).(*net.TCPListener); ok && s.ring.loops != nil {
		l, err := s.ring.loops.Listen(tcp, service)
		if err == nil {
			s.ring.listeners = append(s.ring.listeners, l)
			*raw = l
			retrying := newRetryListener(l, s.config.Logger)
			retrying.paced = true
			return retrying, service != nil
		}
		s.config.Logger.Warn("serving one address without io_uring", "address", tcp.Addr().String(), "error", err)
	}
	return wire.Conns(newRetryListener(*raw, s.config.Logger)), false
}

// plainService makes the loops answer visits on plain connections.
func (s *Server) plainService() *ring.Service {
	service := s.service()
	service.Answerer = func(loop int) ring.Answerer { return s.newOnLoop(loop) }
	service.Admit = func(peer net.Addr) (refusal []byte, admitted bool) {
		switch admitted, overAddress := s.connections.Admit(limit.AddressOf(peer)); {
		case admitted:
			return nil, true
		case overAddress:
			return addressRefusal, false
		}
		return totalRefusal, false
	}
	return service
}

// tlsService makes the loops do handshakes, and answer visits on TLS connections.
func (s *Server) tlsService() *ring.Service {
	service := s.service()
	service.Answerer = func(loop int) ring.Answerer {
		answerer := s.newOnLoop(loop)
		answerer.request.TLS = true
		return answerer
	}
	config := secured.Config{
		TLS: s.certs.TLS(), IsForAnswerer: s.isForVisits, Failed: func(err error) { s.countUnreadable(err) },
	}
	service.Layer = config.Layer
	service.Admit = func(peer net.Addr) (refusal []byte, admitted bool) {
		admitted, _ = s.connections.Admit(limit.AddressOf(peer))
		return nil, admitted // a response would need a handshake first
	}
	return service
}

// isForVisits reports whether a connection carries visits in HTTP/1.1. The HTTP server passes the others on.
func (s *Server) isForVisits(state tls.ConnectionState) bool {
	if s.config.Console != "" && isForConsole(state, s.replica.ConsoleNames()) {
		return false
	}
	return state.NegotiatedProtocol != cert.ProtocolHTTP2 && state.NegotiatedProtocol != cert.ProtocolChallenge
}

func (s *Server) service() *ring.Service {
	return &ring.Service{
		Leave:        func(peer net.Addr) { s.connections.Leave(limit.AddressOf(peer)) },
		FirstTimeout: s.config.ReadTimeout, IdleTimeout: s.config.IdleTimeout, WriteTimeout: s.config.WriteTimeout,
	}
}

// noteIdle tells connections when they are between requests: they return to their loops then, or are sorted.
func noteIdle(conn net.Conn, state fasthttp.ConnState) {
	if handed, ok := conn.(interface{ SetIdle(idle bool) }); ok && state != fasthttp.StateNew {
		handed.SetIdle(state == fasthttp.StateIdle)
	}
}

// stop leaves new connections to another process and returns when the accepted
// ones are counted, or ctx ends.
func (r *ringServing) stop(ctx context.Context) {
	for _, l := range r.listeners {
		_ = l.Stop(ctx) // connections not counted by then are closed with the others
	}
}

// close closes the remaining connections.
func (r *ringServing) close() error {
	if r.loops == nil {
		return nil
	}
	return r.loops.Close()
}
