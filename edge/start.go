package edge

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"path/filepath"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"suodi/control/lib/country"
	"suodi/edge/cert"
	"suodi/edge/lease"
	"suodi/edge/limit"
	"suodi/edge/missing"
	"suodi/edge/replica"
	"suodi/edge/table"
	"suodi/wasm"
	"suodi/wasm/meter"
	"suodi/wasm/visit"
)

// Open starts an edge. When it returns, the edge answers at its addresses, with the
// data that it has on disk.
func Open(config Config) (*Server, error) { return newServer(config).open() }

// newServer returns an edge of which nothing is open yet.
func newServer(config Config) *Server {
	s := &Server{
		config: config.withDefaults(),
		failed: make(chan error, 8),
		handed: make(chan struct{}),
		cancel: func() {},
	}
	s.lender = &s.feedLeases
	return s
}

// open starts the edge and returns it, or closes what it has opened.
func (s *Server) open() (server *Server, err error) {
	config := s.config
	if err := config.validate(); err != nil {
		return nil, err
	}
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
		s.listen, taken, err = takeOver(config.Dir)
		if errors.Is(err, ErrNotRunning) {
			config.Logger.Info("nothing to take over, starting normally", "reason", err)
		} else if err != nil {
			return nil, err
		}
	}
	if err := s.prepare(); err != nil {
		return nil, err
	}
	if s.identityErr != nil && taken != nil { // the running process still has its identity
		return nil, s.identityErr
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
func (s *Server) prepare() error {
	if err := s.openIdentity(); err != nil {
		return err
	}
	if err := s.openData(); err != nil {
		return err
	}
	if s.identityErr != nil && !s.table.Whole() {
		return s.identityErr
	}
	if err := s.openServices(); err != nil {
		return err
	}
	s.leases = lease.New(lease.Config{
		Dir:    s.config.Dir,
		Lender: s.lender,
		Clock:  &s.clock,
		Wait:   s.config.LeaseWait,
		Logger: s.loggerOf("leases"),
	})
	s.origins = s.newOrigins()
	s.supply = s.newSupply()
	if err := s.openReplica(); err != nil {
		return err
	}
	if err := s.openClicks(); err != nil {
		return err
	}
	s.answerer = s.newAnswerer()
	s.missing = missing.NewTally()
	s.sites = s.newSiteDoor()
	s.reporter = &reporter{Replica: s.replica, server: s, bootID: rand.Uint64()}
	s.relay = s.newRelay()

	s.metrics = newMetrics(s)
	s.registry = prometheus.NewRegistry()
	s.registry.MustRegister(s.metrics, s.origins, newDiskMetrics(s.config.Dir))
	s.registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return nil
}

func (s *Server) loggerOf(part string) *slog.Logger { return s.config.Logger.With("part", part) }

// openData opens what visits read.
func (s *Server) openData() (err error) {
	// The control plane admits claims of fuel only from its own compiler.
	s.host, err = wasm.NewHost(wasm.Config{Go: s.config.GoFilters, Meter: meter.Options{Compiled: true}})
	if err != nil {
		return err
	}
	s.table, err = table.Open(table.Config{
		Dir: filepath.Join(s.config.Dir, "table"), Logger: s.loggerOf("table"), Wait: s.host.Wait, Step: s.config.Step,
	})
	if err != nil {
		return err
	}
	s.classifier, err = visit.NewClassifier(visit.Config{})
	if err != nil {
		return err
	}
	s.country, err = country.Open(country.Config{Path: s.config.CountryDB, Logger: s.loggerOf("country")})
	return err
}

// openServices opens what connections need: their limits, the access log, certificates and the console's proxy.
func (s *Server) openServices() (err error) {
	s.connections = limit.NewConnections(s.config.Connections, s.config.ConnectionsPerAddress, s.isProxy)
	s.log, err = openAccessLog(s.config.AccessLog, s.config.AccessFormat)
	if err != nil {
		return err
	}
	if s.config.TLS != "" {
		s.certs, err = cert.Open(cert.Config{
			Pairs:       s.config.Certificates,
			Now:         s.clock.Now,
			OffersHTTP2: s.offersHTTP2,
			IsClassic:   s.config.PostQuantumOff,
			Logger:      s.loggerOf("cert"),
		})
		if err != nil {
			return err
		}
	}
	if s.config.Console != "" {
		s.console, err = newConsoleProxy(s.config.Console, s.config.IdleTimeout, s.loggerOf("console"))
	}
	return err
}

// openReplica puts the data on disk in force.
func (s *Server) openReplica() (err error) {
	s.replica, err = replica.Open(replica.Config{
		Dir:            s.config.Dir,
		EdgeID:         s.config.ID,
		Upstreams:      len(s.config.Upstream),
		Epoch:          s.lender.Epoch,
		Table:          s.table,
		Settings:       &s.settings,
		Filters:        s.host,
		Classifier:     s.classifier,
		Clock:          &s.clock,
		Leases:         s.leases,
		Certificates:   s.certs,
		Identity:       s.identity,
		Watcher:        s.supply,
		Step:           s.installStep,
		PrepareRouting: s.origins.Update,
		Logger:         s.loggerOf("replica"),
	})
	return err
}

// run starts the edge's goroutines. An edge that takes over first catches up with the
// previous process, which answers visits until then.
func (s *Server) run(takesOver bool) {
	ctx, cancel := context.WithCancel(context.Background())
	s.cancel = cancel
	if err := s.leases.LoadLedger(); err != nil {
		s.config.Logger.Warn("cannot read the ledger of served visits, a restored control plane will not get it", "error", err)
	}
	s.owned.Go(func() { s.leases.Run(ctx) })
	s.startFollowing()
	if takesOver {
		s.catchUp(ctx)
	}
	s.http = s.newHTTP()
	s.http.NextProto(cert.ProtocolChallenge, func(conn net.Conn) error { return conn.Close() }) // the handshake was the answer
	s.http.NextProto(cert.ProtocolHTTP2, func(conn net.Conn) error { return sorted(conn).handOverHTTP2() })
	s.sites.start()
	if s.console != nil {
		s.http.NextProto(protocolConsole, func(conn net.Conn) error { return s.console.pass(sorted(conn).Conn) })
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
			if err := s.http.Serve(sortingListener{l, s.sites}); err != nil && !s.draining.Load() {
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
	s.owned.Go(func() { s.missing.Run(ctx, &s.collector, s.loggerOf("missing")) })
	s.owned.Go(func() { s.answerer.Run(ctx) })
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
	s.owned.Go(func() { s.watchDisk(ctx) })
}

// watchStaleness logs when the edge falls behind, until it has handed over: it is not meant to follow the feed then.
func (s *Server) watchStaleness(ctx context.Context) {
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watching.Go(func() { s.replica.WatchStaleness(ctx) })
	select {
	case <-s.handed:
	case <-ctx.Done():
	}
}
