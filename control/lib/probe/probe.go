// Package probe serves health checks and, with a token, metrics to load balancers and
// monitoring, at a separate read-only address of control nodes and edges.
package probe

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/pires/go-proxyproto"
)

// Config configures a Server.
type Config struct {
	Address string // host:port; empty: no server
	// Token is required by /metrics as "Authorization: Bearer TOKEN"; empty: no metrics.
	Token string
	// Daemon handles /healthz and /readyz, Metrics /metrics.
	Daemon, Metrics http.Handler
	Logger          *slog.Logger
}

// minToken is the shortest token that is hard to guess, in bytes.
const minToken = 16

// readTimeout is for a request, and for the PROXY header before it.
const readTimeout = 5 * time.Second

// Check validates an address and a token.
func Check(address, token string) error {
	if address != "" {
		if _, _, err := net.SplitHostPort(address); err != nil {
			return fmt.Errorf("probe: %q: must be an address and a port, such as 10.0.0.1:9100", address)
		}
	}
	if token != "" && len(token) < minToken {
		return fmt.Errorf("probe-token: must have at least %d characters; `openssl rand -hex 20` creates one", minToken)
	}
	return nil
}

// Server serves probes until it is closed.
type Server struct {
	listener net.Listener
	http     *http.Server
	ended    chan struct{}
}

// Open starts a server. It returns nil if there is no address.
func Open(ctx context.Context, c Config) (*Server, error) {
	if c.Address == "" {
		return nil, nil
	}
	// During a takeover, an edge listens beside the process that it replaces.
	l, err := (&net.ListenConfig{Control: share}).Listen(ctx, "tcp", c.Address)
	if err != nil {
		return nil, fmt.Errorf("probe address: %w", err)
	}
	s := &Server{listener: withOptionalHeader(l), ended: make(chan struct{}), http: &http.Server{
		Handler: Handler(c), ReadTimeout: readTimeout, WriteTimeout: 30 * time.Second, IdleTimeout: 2 * time.Minute,
		MaxHeaderBytes: 16 << 10, ErrorLog: slog.NewLogLogger(c.Logger.Handler(), slog.LevelDebug),
	}}
	go func() {
		defer close(s.ended)
		if err := s.http.Serve(s.listener); !errors.Is(err, http.ErrServerClosed) {
			c.Logger.Error("cannot serve probes", "error", err)
		}
	}()
	return s, nil
}

// withOptionalHeader lets connections begin with a PROXY header. AWS's Network Load Balancer sends one with its health
// checks if it sends one with visits. Anybody may send it, since no answer here depends on the client's address.
func withOptionalHeader(l net.Listener) net.Listener {
	use := func(proxyproto.ConnPolicyOptions) (proxyproto.Policy, error) { return proxyproto.USE, nil }
	return &proxyproto.Listener{Listener: l, ConnPolicy: use, ReadHeaderTimeout: readTimeout}
}

// Close stops the server. It may be called on nil.
func (s *Server) Close() error {
	if s == nil {
		return nil
	}
	err := s.http.Close()
	<-s.ended
	return err
}

// Handler returns the handler of all probes.
func Handler(c Config) http.Handler {
	wanted := sha256.Sum256([]byte(c.Token))
	mux := http.NewServeMux()
	mux.Handle("GET /healthz", c.Daemon)
	mux.Handle("GET /readyz", c.Daemon)
	mux.HandleFunc("GET /metrics", func(w http.ResponseWriter, r *http.Request) {
		if c.Token == "" {
			http.Error(w, "metrics need a probe-token to be configured", http.StatusForbidden)
			return
		}
		token, bearer := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
		given := sha256.Sum256([]byte(token))
		if !bearer || subtle.ConstantTimeCompare(given[:], wanted[:]) != 1 {
			w.Header().Set("WWW-Authenticate", "Bearer")
			http.Error(w, "metrics need the probe-token: Authorization: Bearer TOKEN", http.StatusUnauthorized)
			return
		}
		c.Metrics.ServeHTTP(w, r)
	})
	return mux
}
