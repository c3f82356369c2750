package cert

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
)

// Config configures a Store; zero means the default.
type Config struct {
	Pairs     []Pair           // the operator's; the first is also used for unknown names
	PollEvery time.Duration    // how often the files are checked; default 10 s
	Now       func() time.Time // the fleet's time, which rotates ticket keys; default time.Now
	Logger    *slog.Logger     // nil discards

	// IsClassic leaves out the post-quantum key exchange, which is a quarter of what a new connection costs.
	IsClassic bool

	// OffersHTTP2 reports whether clients that ask for a name may choose HTTP/2; nil: none may.
	OffersHTTP2 func(name string) bool
}

func (c Config) withDefaults() Config {
	if c.PollEvery == 0 {
		c.PollEvery = 10 * time.Second
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c
}

func (c Config) validate() error {
	for _, p := range c.Pairs {
		if err := p.validate(); err != nil {
			return err
		}
	}
	return nil
}

// Status is the state of one pair of files.
type Status struct {
	Pair     Pair
	Names    []string
	NotAfter time.Time // of the active certificate
	Err      error     // why the current files are not active
}

// Store serves certificates. Its methods may be called from any goroutine.
type Store struct {
	config Config
	tls    *tls.Config
	index  atomic.Pointer[index]
	status atomic.Pointer[[]Status] // as of the last reload, which may be waiting for a disk

	mu         sync.Mutex
	loaded     []loaded
	managed    []*tls.Certificate          // the cluster's
	challenges map[string]*tls.Certificate // by name
	secret     []byte
	day        int64 // of the active ticket keys

	handshakes handshakes
}

// Open reads all pairs. It fails if one cannot be read, because otherwise the first to
// notice would be visitors.
func Open(config Config) (*Store, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	s := &Store{config: config, loaded: make([]loaded, len(config.Pairs)), secret: newSecret()}
	s.tls = &tls.Config{
		MinVersion: tls.VersionTLS12,
		NextProtos: []string{"http/1.1", ProtocolChallenge},
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			return s.index.Load().choose(hello)
		},
		VerifyConnection: s.handshakes.count,
	}
	if config.IsClassic {
		s.tls.CurvePreferences = classicGroups
	}
	if config.OffersHTTP2 != nil {
		s.offerHTTP2()
	}
	s.index.Store(newIndex(nil, nil, nil))
	for i, pair := range config.Pairs {
		s.loaded[i].pair = pair
	}
	if err := s.Reload(); err != nil {
		return nil, err
	}
	s.rotate(true)
	return s, nil
}

// ProtocolHTTP2 is the name of HTTP/2 in a handshake.
const ProtocolHTTP2 = "h2"

// offerHTTP2 adds HTTP/2 to the protocols of some names. It must be called before there are ticket keys: a
// configuration without its own uses the listener's, as they rotate.
func (s *Store) offerHTTP2() {
	withHTTP2 := s.tls.Clone()
	withHTTP2.NextProtos = append([]string{ProtocolHTTP2}, s.tls.NextProtos...)
	s.tls.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if s.config.OffersHTTP2(hello.ServerName) {
			return withHTTP2, nil
		}
		return nil, nil
	}
}

// TLS returns the configuration for a listener. It is always the same one, and must not be
// modified.
func (s *Store) TLS() *tls.Config { return s.tls }

// SetSecret sets the secret from which the fleet's ticket keys are derived. Until then a
// random one is used.
func (s *Store) SetSecret(secret []byte) {
	s.mu.Lock()
	s.secret = slices.Clone(secret)
	s.mu.Unlock()
	s.rotate(true)
}

// Run checks the files and rotates ticket keys until ctx is done.
func (s *Store) Run(ctx context.Context) {
	repeat.Every(ctx, s.config.PollEvery, func() {
		s.rotate(false)
		_ = s.Reload() // reported by Status and logged there
	})
}

// rotate activates the day's ticket keys.
func (s *Store) rotate(force bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.config.Now()
	day := now.Unix() / int64(ticketPeriod/time.Second)
	if day == s.day && !force {
		return
	}
	s.day = day
	s.tls.SetSessionTicketKeys(ticketKeys(s.secret, now))
}

// Reload reads the pairs whose files have changed and activates them. The error names those
// that cannot be read; their last good certificates stay active.
func (s *Store) Reload() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	changed := false
	var errs []error
	for i := range s.loaded {
		changed = s.loaded[i].refresh(s.config.Logger) || changed
		errs = append(errs, s.loaded[i].err)
	}
	if changed {
		s.reindex()
	}
	s.noteStatus()
	return errors.Join(errs...)
}

// reindex rebuilds the index. The mutex is held.
func (s *Store) reindex() {
	var files []*tls.Certificate
	for i := range s.loaded {
		if c := s.loaded[i].certificate; c != nil {
			files = append(files, c)
		}
	}
	s.index.Store(newIndex(files, s.managed, s.challenges))
}

// SetManaged replaces the certificates that the cluster ordered; their Leaf must be set.
// Without pairs, the first is also used for unknown names.
func (s *Store) SetManaged(certificates []*tls.Certificate) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.managed = certificates
	s.reindex()
}

// SetChallenges replaces the certificates that prove names to ACME servers.
func (s *Store) SetChallenges(byName map[string]*tls.Certificate) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.challenges = byName
	s.reindex()
}

// refresh reads the pair if its files have changed, and reports whether the active
// certificate changed.
func (l *loaded) refresh(logger *slog.Logger) bool {
	stamp, err := stampOf(l.pair)
	if err != nil {
		return l.fail(logger, fmt.Errorf("certificate: %w", err))
	}
	if stamp == l.stamp && l.certificate != nil && l.err == nil {
		return false
	}
	certificate, err := l.pair.read()
	if err != nil {
		// Only one of the files may have been replaced yet: retry at every check.
		return l.fail(logger, err)
	}
	if l.certificate != nil && endsEarly(l.pair.Certificate) { // only visitors would miss the rest of its chain
		return l.fail(logger, fmt.Errorf("certificate %s: the file is cut short", l.pair.Certificate))
	}
	if l.certificate != nil {
		logger.Info("certificate reloaded", "file", l.pair.Certificate, "names", namesOf(certificate), "not_after", certificate.Leaf.NotAfter)
	}
	l.stamp, l.certificate, l.err = stamp, certificate, nil
	return true
}

func (l *loaded) fail(logger *slog.Logger, err error) bool {
	if l.certificate != nil && l.err == nil { // once, not at every check
		logger.Error("cannot reload certificate, keeping the last good one", "error", err)
	}
	l.err = err
	return false
}

// Status returns the state of the pairs, in their order.
func (s *Store) Status() []Status { return slices.Clone(*s.status.Load()) }

// noteStatus updates what Status returns. The mutex is held.
func (s *Store) noteStatus() {
	var all []Status
	for _, l := range s.loaded {
		status := Status{Pair: l.pair, Err: l.err}
		if l.certificate != nil {
			status.Names, status.NotAfter = namesOf(l.certificate), l.certificate.Leaf.NotAfter
		}
		all = append(all, status)
	}
	s.status.Store(&all)
}
