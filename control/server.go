package control

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"google.golang.org/grpc"

	"suodi/control/api"
	"suodi/control/api/chinese"
	"suodi/control/api/consolecert"
	"suodi/control/cluster"
	"suodi/control/cluster/admission"
	"suodi/control/cluster/backup"
	"suodi/control/cluster/source"
	"suodi/control/console"
	"suodi/control/feature/filters/blocklist"
	"suodi/control/feature/stats/clickhouse"
	"suodi/control/feature/stats/collect"
	"suodi/control/leader"
	"suodi/control/lib/certfile"
	"suodi/control/lib/country"
	"suodi/control/lib/dial"
	"suodi/control/lib/probe"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/identity/rpc"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/control/state/details"
	"suodi/control/state/search"
	"suodi/raftstore"
)

// Server is one control node.
type Server struct {
	config      Config
	node        *cluster.Node
	leader      *leader.Leader
	leases      *source.LeaseGranter
	clicks      *collect.Collector
	details     *details.Store
	country     *country.Database
	feed        *grpc.Server
	admin       *api.API
	http        *http.Server
	registry    *prometheus.Registry
	certificate *certfile.File // the operator's, for the API; nil: none is configured
	probe       *probe.Server
	console     *consolecert.Certificates
	blocklists  chan struct{} // triggers a reload of their files; nil: none are configured
	listen      struct{ api, feed, raft net.Listener }
	cancel      context.CancelFunc // ends background tasks, and requests that wait for changes
	stopNotes   context.CancelFunc // makes the API write its last audit notes and stop
	serving     sync.WaitGroup
	examples    examples
	running     bool // serve was called
	failed      chan error
	close       sync.Once
	closeErr    error
}

// Open starts a node. When it returns, the node answers on its addresses. If it is its
// cluster's only voter, it leads and holds the initial data of a new cluster; if it joins a
// cluster, it is a member. Otherwise it may still be looking for a leader: see /readyz.
func Open(ctx context.Context, config Config) (server *Server, err error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	s := &Server{config: config, registry: prometheus.NewRegistry(), failed: make(chan error, 8)}
	s.registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	closing, cancel := context.WithCancel(context.Background())
	s.cancel = cancel
	defer func() {
		if server == nil {
			err = errors.Join(err, s.Close())
		}
	}()
	if err := config.checkMounted(); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(config.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("data directory: %w", err)
	}
	s.details = &details.Store{
		Dir: filepath.Join(config.Dir, "details"), Days: max(config.DetailDays, 0), Bytes: config.DetailBytes, Logger: config.Logger.With("part", "clicks"),
		Epoch: func() uint32 { return s.node.Epoch() },
		Now:   func() time.Time { return s.node.Now() },
	}
	if s.node, err = cluster.Load(ctx, s.clusterConfig(closing)); err != nil {
		return nil, err
	}
	if s.node.Keys() == nil {
		if err := config.checkPlain(); err != nil {
			return nil, err
		}
	}
	s.console = consolecert.New(s.node, config.Logger.With("part", "api"))
	if err := s.openCertificate(closing); err != nil {
		return nil, err
	}
	if err := s.bind(); err != nil {
		return nil, err
	}
	if err := s.node.Open(ctx, s.listen.raft, s.listen.feed); err != nil {
		return nil, err
	}
	s.compose()
	if err := s.leader.Start(ctx); err != nil {
		return nil, fmt.Errorf("prepare cluster: %w", s.node.WithWayOut(err))
	}
	if err := s.openProbe(ctx); err != nil {
		return nil, err
	}
	s.serve(closing)
	return s, nil
}

func (s *Server) clusterConfig(closing context.Context) cluster.Config {
	c := s.config
	return cluster.Config{
		Dir: c.Dir, NodeID: c.NodeID, Advertise: c.Advertise, Listen: []string{c.API, c.Feed, c.Raft}, Join: c.Join, JoinToken: c.JoinToken, Secrets: c.Secrets,
		Version: c.Version, LatestVersion: c.LatestVersion, Now: c.Now, DiskSpace: c.DiskSpace, Heartbeat: c.Heartbeat,
		BacksUp: c.Backup.Store != nil, Closing: closing, Failed: s.fail, Logger: c.Logger, Registry: s.registry, Step: c.Step, Details: s.details,
	}
}

// bind opens the listeners.
func (s *Server) bind() (err error) {
	for _, l := range []struct {
		name, address string
		to            *net.Listener
		percent       int
	}{
		{"api", s.config.API, &s.listen.api, apiPercent},
		{"feed", s.config.Feed, &s.listen.feed, nodePercent},
		{"raft", s.config.Raft, &s.listen.raft, nodePercent},
	} {
		if *l.to, err = net.Listen("tcp", l.address); err != nil {
			return fmt.Errorf("%s address: %w", l.name, err)
		}
		*l.to = sparingListener{*l.to, l.percent, s.config.Logger.With("part", l.name)}
	}
	s.listen.api = api.Passthrough(s.listen.api)
	if secure := s.apiTLS(); secure != nil {
		s.listen.api = tls.NewListener(s.listen.api, secure)
	}
	return nil
}

// compose creates the servers and the leader's tasks; serve starts them.
func (s *Server) compose() {
	c := s.config
	s.leases = source.NewLeaseGranter(s.node)
	s.clicks = collect.New(collect.Config{Rows: c.DetailDays > 0, Store: s.node, Now: s.node.Now, Forward: s.node.ForwardClicks, Logger: c.Logger.With("part", "clicks"), Registerer: s.registry})
	feeding := feed.ServerConfig{
		Epoch: s.node.Epoch, Source: source.Source{Node: s.node}, Logger: c.Logger.With("part", "feed"),
		Leaser: s.leases, Clicks: s.clicks, Confirm: s.node.ReadIndex, Standing: s.node.Standing, Note: source.Source{Node: s.node}.Note,
		SealingKey: func() []byte {
			if key := s.node.SealingKey(); key != nil {
				return key.Bytes()
			}
			return nil
		},
	}
	options := feed.ServerOptions()
	if s.node.Keys() != nil {
		options = append(options, grpc.Creds(rpc.Server()))
		feeding.Named = rpc.Edge
		feeding.Signer = &admission.Signing{Backend: s.node, Logger: c.Logger.With("part", "identity")}
	}
	edges := feed.NewServer(feeding)
	s.feed = grpc.NewServer(options...)
	edges.Register(s.feed)
	s.node.Attach(edges, s.clicks, s.APIURL())
	s.leader = leader.New(leader.Config{
		Node:             s.node,
		Dir:              c.Dir,
		BaseURL:          c.BaseURL,
		ConsoleURL:       strings.TrimRight(cmp.Or(c.ConsoleURL, s.APIURL()), "/"),
		Token:            c.Token,
		FinalizeAtStart:  c.FinalizeAtStart,
		TrashEvery:       c.TrashEvery,
		CheckEvery:       c.CheckEvery,
		CheckPause:       c.CheckPause,
		OutgoingTimeout:  c.OutgoingTimeout,
		JudgeEvery:       c.JudgeEvery,
		ForecastPatience: c.ForecastPatience,
		WebhookAddresses: c.addresses(
			c.PrivateWebhooks,
		),
		PrivateDestinations: c.PrivateDestinations,
		DNSProgram:          c.DNSProgram,
		Version:             c.Version,
		Logger:              c.Logger,
		Registerer:          s.registry,
		KeepRows:            s.detailsKeeper().Keep,
		ToChinese:           chinese.Translate,
		Mail: func(ctx context.Context, to, subject, text string) error {
			return s.admin.Mail(ctx, to, subject, text)
		},
	})
	s.examples.version = c.Version
	s.country, _ = country.Open(country.Config{Path: c.CountryDB, Logger: c.Logger.With("part", "country")}) // fails only for a negative interval
	s.admin = api.New(api.Config{
		Backend: s.node, Cluster: s.node, Now: s.node.Now, WaitingClicks: s.node.WaitingClicks, Node: s.node.ID(), Version: c.Version,
		GoFilters: c.GoFilters, ForecastPatience: c.ForecastPatience,
		Logger: c.Logger.With("part", "api"), Gatherer: s.registry, Registerer: s.registry,
		Alive: s.node.Alive, Origin: c.consoleOrigin(),
		Ready: s.node.ReadIndex, Debug: debugHandler(), NoteEvery: c.NoteEvery, Search: s.searchIndex(), Details: s.details,
		WebhookAddresses: c.addresses(c.PrivateWebhooks), ServiceAddresses: c.addresses(c.PrivateServices), Proxies: c.Proxies, Country: s.country, Keys: s.node, ConsoleURL: strings.TrimRight(cmp.Or(c.ConsoleURL, s.APIURL()), "/"), Named: dial.ForUsers(c.PrivateDestinations).Transport(), Console: console.New(), Example: &s.examples,
	})
	s.http = &http.Server{
		Handler:           api.SetForwardedProto(s.admin),
		ConnContext:       api.MarkPassthrough,
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       cmp.Or(c.IdleTimeout, defaultIdleTimeout),
		MaxHeaderBytes:    64 << 10,
		ErrorLog:          slog.NewLogLogger(c.Logger.Handler(), slog.LevelWarn),
	}
}

// searchIndex returns the index of links, which is kept in the data directory.
func (s *Server) searchIndex() *search.Index {
	state := cmp.Or(string(s.node.Self().GetIncarnation()), s.node.ClusterID())
	return &search.Index{File: filepath.Join(s.config.Dir, "search", "index"), State: state, Space: s.config.DiskSpace}
}

// serve starts the servers and the background tasks.
func (s *Server) serve(closing context.Context) {
	s.running = true
	s.node.Serve()
	s.serving.Go(func() {
		if err := s.http.Serve(s.listen.api); !errors.Is(err, http.ErrServerClosed) {
			s.fail(fmt.Errorf("api: %w", err))
		}
	})
	s.serving.Go(func() {
		if err := s.feed.Serve(s.node.FeedListener(s.listen.feed)); err != nil {
			s.fail(fmt.Errorf("feed: %w", err))
		}
	})
	notes, cancel := context.WithCancel(context.Background())
	s.stopNotes = cancel
	s.serving.Go(func() { s.admin.Run(notes) })
	s.serving.Go(func() { _ = s.country.Run(closing) }) // always nil
	for _, run := range []func(context.Context){s.leader.Run, s.leases.Run, s.clicks.Run, s.console.Run, s.detailsKeeper().Run} {
		s.serving.Go(func() { run(closing) })
	}
	if s.config.ClickHouse != "" {
		domains := &catalog.Cache{}
		copier := &clickhouse.Copier{
			URL: s.config.ClickHouse, Client: &http.Client{Timeout: time.Minute}, Leads: s.node.Leads, ReadLocal: s.node.ReadLocal, Logger: s.config.Logger.With("part", "clicks"),
			Zones: func(r raftstore.Reader) (func(link.Domain) *time.Location, error) {
				view, err := domains.Read(r)
				if err != nil {
					return nil, err
				}
				return view.TimeZones(), nil
			},
		}
		s.serving.Go(func() { copier.Run(closing) })
	}
	if keep := s.config.Backup; keep.Store != nil {
		keep.Node, keep.Dir, keep.Logger, keep.Registerer = s.node, s.config.Dir, s.config.Logger.With("part", "backup"), s.registry
		keeper := backup.New(keep)
		s.node.ReportBackupProblems(keeper.Problems)
		s.node.KeepLogFor(keeper.Needs)
		s.serving.Go(func() { keeper.Run(closing) })
	}
	if s.config.Blocklists != "" {
		s.blocklists = make(chan struct{}, 1)
		files := &blocklist.Files{
			Dir: s.config.Blocklists, Every: s.config.BlocklistsEvery, Reload: s.blocklists, Store: s.node,
			Logger: s.config.Logger.With("part", "blocklists"),
		}
		s.serving.Go(func() { files.Run(closing) })
	}
}

func debugHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	return mux
}

func (s *Server) fail(err error) {
	select {
	case s.failed <- err:
	default: // the first failures are enough
	}
}

// Reload reloads the API's certificate and the block lists from disk at once.
func (s *Server) Reload() error {
	select {
	case s.blocklists <- struct{}{}:
	default: // none are configured, or a reload is pending
	}
	if s.certificate == nil {
		return nil
	}
	if err := s.certificate.Reload(); err != nil {
		return fmt.Errorf("API certificate: %w", err)
	}
	return nil
}

// Failed receives errors that keep the node from serving; the node should then be closed.
func (s *Server) Failed() <-chan error { return s.failed }

// Alive returns an error while the node's disk hangs. Close does not return meanwhile.
func (s *Server) Alive() error { return s.node.Alive() }

// FeedAddress returns the address that the feed listens on.
func (s *Server) FeedAddress() string { return s.listen.feed.Addr().String() }

// Token returns the text of the admin token.
func (s *Server) Token() string { return s.leader.Token() }

// Close lets requests in flight finish, disconnects the edges and makes the state
// durable. It is idempotent.
func (s *Server) Close() error {
	s.close.Do(func() {
		var errs []error
		errs = append(errs, s.probe.Close(), s.examples.End())
		s.cancel() // requests that wait for edges or changes are answered now
		if s.running {
			s.node.HandOver()
			ctx, cancel := context.WithTimeout(context.Background(), s.config.DrainTimeout)
			if err := s.http.Shutdown(ctx); err != nil {
				errs = append(errs, fmt.Errorf("requests that took longer than %s, such as imports, were ended: %w", s.config.DrainTimeout, err), s.http.Close())
			}
			cancel()
			s.feed.Stop()
			s.stopNotes() // after the last request, so that the audit log has it
		} else {
			for _, l := range []net.Listener{s.listen.api, s.listen.feed} {
				if l == nil {
					continue
				}
				if err := l.Close(); !errors.Is(err, net.ErrClosed) { // the node may have closed its own
					errs = append(errs, err)
				}
			}
		}
		s.serving.Wait() // before the state is closed: the API still writes its last notes
		if s.node != nil {
			errs = append(errs, s.node.Close())
		}
		s.closeErr = errors.Join(errs...)
	})
	return s.closeErr
}
