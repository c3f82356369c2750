package edge

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"net/http"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/valyala/fasthttp"

	"suodi/control/lib/country"
	"suodi/edge/cert"
	"suodi/edge/limit"
	"suodi/edge/page"
	"suodi/edge/table"
	"suodi/wasm"
	"suodi/wasm/filters"
	"suodi/wasm/visit"
)

// Open starts an edge. When it returns, the edge answers at its addresses, with the
// data that it has on disk.
func Open(config Config) (server *Server, err error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	s := &Server{config: config, failed: make(chan error, 8), handed: make(chan struct{}), cancel: func() {}}
	var taken *takeover
	defer func() {
		if server == nil {
			err = errors.Join(err, s.Close())
			if taken != nil { // the data directory is released
				err = errors.Join(err, taken.fail())
			}
		}
	}()
	if config.TakeOver {
		if s.listen, taken, err = takeOver(config.Dir); errors.Is(err, ErrNotRunning) {
			config.Logger.Info("nothing to take over, starting normally", "reason", err)
		} else if err != nil {
			return nil, err
		}
	}
	if err := s.prepare(); err != nil {
		return nil, err
	}
	if err := s.openRing(); err != nil {
		return nil, err
	}
	if err := s.listen.open(config); err != nil {
		return nil, err
	}
	if err := s.relay.start(); err != nil {
		return nil, err
	}
	if err := s.openProbe(); err != nil {
		return nil, err
	}
	// From here on Open cannot fail: the previous process would not get its addresses
	// back.
	if err := s.openHandover(); err != nil { // such as a path too long for a socket
		config.Logger.Warn("cannot listen for handovers, upgrades will drop visits", "error", err)
	}
	s.run(taken != nil)
	if taken != nil {
		if err := taken.ready(); err != nil {
			config.Logger.Warn("cannot tell the previous process that it has been replaced", "error", err)
		}
	}
	return s, nil
}

// prepare creates everything except the listeners.
func (s *Server) prepare() (err error) {
	logger := s.config.Logger
	s.traced = make(chan struct{}, maxTraced)
	if err := s.openIdentity(); err != nil {
		return err
	}
	if s.host, err = wasm.NewHost(wasm.Config{Go: s.config.GoFilters}); err != nil {
		return err
	}
	s.table, err = table.Open(table.Config{
		Dir: filepath.Join(s.config.Dir, "table"), Logger: logger.With("part", "table"), Wait: s.host.Wait, Step: s.config.Step,
	})
	if err != nil {
		return err
	}
	s.links = s.table
	if s.classifier, err = visit.NewClassifier(visit.Config{}); err != nil {
		return err
	}
	s.country, err = country.Open(country.Config{Path: s.config.CountryDB, Logger: logger.With("part", "country")})
	if err != nil {
		return err
	}
	s.pages = page.Shared()
	s.passwords, s.orders = newPasswords(), newOrderLimits()
	s.rates = newRates(s.config)
	s.connections = limit.NewConnections(s.config.Connections, s.config.ConnectionsPerAddress, s.trusts)
	if s.log, err = openAccessLog(s.config.AccessLog, s.config.AccessSample); err != nil {
		return err
	}
	if s.config.TLS != "" {
		s.certs, err = cert.Open(cert.Config{Pairs: s.config.Certificates, Now: s.now, Logger: logger.With("part", "cert")})
		if err != nil {
			return err
		}
	}
	if s.config.Console != "" {
		if s.console, err = newConsoleProxy(s.config.Console, logger.With("part", "console")); err != nil {
			return err
		}
	}
	s.visits = make([]visitState, s.host.Slots())
	s.registry = prometheus.NewRegistry()
	s.metrics = newMetrics(s)
	s.registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), s.metrics)
	s.registry.MustRegister(newDiskMetrics(s.config.Dir))
	// Links' allow and guard sets are enforced from the start, before any chain is
	// received.
	err = s.host.Install(context.Background(), wasm.Plan{Chain: []wasm.Binding{{Name: platformFilter, Module: filters.Platform, Own: true}}})
	if err != nil {
		return fmt.Errorf("embedded platform filter: %w", err)
	}
	if err := s.openClicks(); err != nil {
		return err
	}
	s.leases = newLeases(s.config.Dir, s.config.LeaseWait)
	s.leases.setBack = s.clock.setBack
	s.replica = newReplica(s)
	s.replica.refresh(everything)
	s.relay = s.newRelay()
	return nil
}

// run starts the edge's goroutines. An edge that takes over first catches up with the
// previous process, which answers visits until then.
func (s *Server) run(takesOver bool) {
	ctx, cancel := context.WithCancel(context.Background())
	s.closing, s.cancel = ctx, cancel
	if err := s.leases.ledger.load(); err != nil {
		s.config.Logger.Warn("cannot read the ledger of served visits, a restored control plane will not get it", "error", err)
	}
	s.owned.Go(func() { s.leases.run(ctx, s.now, s.config.Logger.With("part", "leases")) })
	s.startFollowing()
	if takesOver {
		s.catchUp(ctx)
	}
	s.http = s.newHTTP()
	s.http.NextProto(cert.ProtocolChallenge, func(conn net.Conn) error { return conn.Close() }) // the handshake was the answer
	if s.console != nil {
		s.http.NextProto(protocolConsole, s.console.pass)
		s.owned.Go(s.console.run)
	}
	s.admin = &http.Server{
		Handler: s.adminHandler(), ReadHeaderTimeout: s.config.ReadTimeout,
		ErrorLog: slog.NewLogLogger(s.config.Logger.Handler(), slog.LevelWarn),
		ConnState: func(_ net.Conn, state http.ConnState) {
			switch state {
			case http.StateNew:
				s.adminOpen.Add(1)
			case http.StateClosed:
				s.adminOpen.Add(-1)
			}
		},
	}
	for _, l := range s.visitListeners() {
		s.owned.Go(func() {
			if err := s.http.Serve(l); err != nil && !s.draining.Load() {
				s.failed <- fmt.Errorf("edge: %w", err)
			}
		})
	}
	if s.log != nil {
		s.owned.Go(func() { s.log.run(ctx) })
	}
	if s.certs != nil {
		s.owned.Go(func() { s.certs.Run(ctx) })
	}
	if s.clicks != nil {
		s.owned.Go(func() { s.clicks.Run(ctx) })
	}
	s.owned.Go(func() { s.sales.Run(ctx) })
	s.owned.Go(func() { s.samples.run(ctx) })
	s.owned.Go(func() {
		if err := s.country.Run(ctx); err != nil {
			s.failed <- err
		}
	})
	s.owned.Go(func() {
		if err := s.admin.Serve(newRetryListener(s.listen.admin, s.config.Logger)); !errors.Is(err, http.ErrServerClosed) {
			s.failed <- fmt.Errorf("admin: %w", err)
		}
	})
	s.owned.Go(func() {
		if err := s.classifier.Run(ctx); err != nil {
			s.failed <- err
		}
	})
	if s.handover != nil {
		s.owned.Go(func() { s.awaitHandover(ctx) })
	}
	s.owned.Go(func() { s.watchStaleness(ctx) })
}

// serverName is what responses say about the server.
const serverName = "suodi"

// newHTTP returns the HTTP server for visits, without a listener.
func (s *Server) newHTTP() *fasthttp.Server {
	return &fasthttp.Server{
		Handler:               s.serve,
		ErrorHandler:          s.refuseRequest,
		HeaderReceived:        headReceived,
		Name:                  serverName,
		NoDefaultContentType:  true,
		ReadBufferSize:        maxHead,
		MaxRequestBodySize:    maxBody,
		ReadTimeout:           s.config.ReadTimeout,
		WriteTimeout:          s.config.WriteTimeout,
		IdleTimeout:           s.config.IdleTimeout,
		ConnState:             noteIdle,
		Concurrency:           math.MaxInt32, // the listeners limit connections, see Config.Connections
		NoDefaultServerHeader: true,
		CloseOnShutdown:       true,
		Logger:                slog.NewLogLogger(s.config.Logger.Handler(), slog.LevelDebug),
	}
}
