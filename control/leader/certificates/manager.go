package certificates

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sealing"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Store is the replicated state.
type Store interface {
	Leads() bool
	Now() time.Time
	// ReadLocal calls read with this node's own view of the state, which may lag behind.
	ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error
	Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error)
}

// Fleet is the edges that answer challenges.
type Fleet interface {
	Edges() []feed.Edge
	// WaitEdges waits until every connected edge has a revision, and returns the ids of those
	// that do not have it when ctx ends.
	WaitEdges(ctx context.Context, revision link.Revision) (behind []string)
}

// Keys provides the key that encrypts private keys in the replicated state. Its methods are
// cluster.Node's.
type Keys interface {
	MakeSealingKey(ctx context.Context) (*sealing.Key, error)
	FindSealingKey(ctx context.Context, id sealing.ID) (*sealing.Key, error)
}

// Config configures a Manager; zero means the default.
type Config struct {
	Store Store // required, as are Fleet and Keys
	Fleet Fleet
	Keys  Keys
	Node  string // ID of this control node
	// DNSProgram is the program for dns-01 challenges, see dnsProgram; empty:
	// dns-01 is not used.
	DNSProgram string
	Agent      string        // the User-Agent sent to ACME servers
	Every      time.Duration // interval between checks for due certificates; default 1 s
	// OrderTimeout is how long an attempt waits for the ACME server to process an order; default
	// 5 min.
	OrderTimeout time.Duration
	Logger       *slog.Logger // nil discards
}

// maxConcurrentOrders is how many orders run at a time.
const maxConcurrentOrders = 4

// Manager orders and renews certificates.
type Manager struct {
	config  Config
	slots   chan struct{} // holds one item for each running order
	running sync.WaitGroup
	connect chan struct{} // holds one item while the account is looked up or created

	mu               sync.Mutex
	orders           map[string]context.CancelFunc // running, by name
	nextRenewalCheck map[string]time.Time          // when the server is asked for renewal information again, by name
	unsaved          map[string]unsavedOrder       // by name
	backoff          serverBackoff
}

// New returns a Manager; call Run to start it.
func New(config Config) *Manager {
	if config.Every == 0 {
		config.Every = time.Second
	}
	if config.OrderTimeout == 0 {
		config.OrderTimeout = 5 * time.Minute
	}
	config.Logger = cmp.Or(config.Logger, slog.New(slog.DiscardHandler))
	return &Manager{
		config: config, slots: make(chan struct{}, maxConcurrentOrders), connect: make(chan struct{}, 1),
		orders: map[string]context.CancelFunc{}, nextRenewalCheck: map[string]time.Time{}, unsaved: map[string]unsavedOrder{},
	}
}

// Run orders and renews certificates until ctx ends.
func (m *Manager) Run(ctx context.Context) {
	defer m.running.Wait()
	repeat.NowAndEvery(ctx, m.config.Every, func() {
		if err := m.startDue(ctx); err != nil && ctx.Err() == nil {
			m.config.Logger.Warn("cannot renew certificates, retrying", "error", err)
		}
	})
}

// certificateState is what the replicated state holds about certificates.
type certificateState struct {
	settings     state.Acme
	account      *statepb.AcmeAccount // nil: there is none
	certificates []state.Certificate
	sealed       []byte // a secret that was encrypted with the key of all of them; nil: there is none
}

func (m *Manager) read(ctx context.Context) (all certificateState, err error) {
	err = m.config.Store.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		if all.sealed, err = state.Sealed(r); err != nil {
			return err
		}
		if all.settings, err = state.GetAcme(r); err != nil || all.settings.Revision.IsZero() {
			return err
		}
		if all.account, err = state.GetAcmeAccount(r); err != nil {
			return err
		}
		if all.account != nil {
			all.sealed = all.account.GetKey()
		}
		all.certificates, err = state.Certificates(r)
		return err
	})
	return all, err
}

// startDue starts the orders that are due. On a follower it only fetches the sealing
// key, so that the node could lead.
func (m *Manager) startDue(ctx context.Context) error {
	all, err := m.read(ctx)
	if err != nil {
		return err
	}
	key, err := m.currentKey(ctx, all.sealed)
	if err != nil {
		return err
	}
	if !m.config.Store.Leads() || !all.settings.GetTermsAgreed() {
		m.stop(func(string) bool { return true })
		return nil
	}
	names := map[string]bool{}
	for i := range all.certificates {
		c := &all.certificates[i]
		names[c.GetName()] = true
		order := m.orderOf(c)
		if isPaused(order, m.config.Store.Now()) {
			continue
		}
		if order.GetUrl() != "" || m.due(c) || hasOtherSealingKey(c, key) {
			m.begin(ctx, c.GetName())
		}
	}
	m.stop(func(name string) bool { return !names[name] })
	m.prune(names)
	return nil
}

// currentKey returns the key that a secret is encrypted with, nil when no node has it.
// Every node fetches it: its edges get it from the node, and the node may become the
// leader.
func (m *Manager) currentKey(ctx context.Context, sealed []byte) (*sealing.Key, error) {
	if len(sealed) == 0 {
		return nil, nil // nothing is encrypted yet
	}
	key, err := m.findKey(ctx, sealed)
	if errors.Is(err, errNoKey) {
		return nil, nil
	}
	return key, err
}

// hasOtherSealingKey reports whether a certificate's private key is encrypted with another key
// than the cluster's, as after a restore: an edge that starts cannot decrypt it.
func hasOtherSealingKey(c *state.Certificate, key *sealing.Key) bool {
	if len(c.GetKey()) == 0 {
		return false
	}
	id, err := sealing.KeyOf(c.GetKey())
	return err != nil || key == nil || id != key.ID()
}

// due reports whether it is time to order or renew a certificate, or to ask the server
// for its renewal time.
func (m *Manager) due(c *state.Certificate) bool {
	now := m.config.Store.Now()
	if len(c.GetChain()) == 0 || !now.Before(renewalOf(c, now)) {
		return true
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	// The server may want it renewed earlier. A check that is planned for later was planned while
	// the clock was ahead.
	next := m.nextRenewalCheck[c.GetName()]
	return now.After(next) || next.Sub(now) > 2*maxRenewalCheckInterval
}

// begin starts work on a name, unless it is running already or too many orders are.
func (m *Manager) begin(ctx context.Context, name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.orders[name] != nil {
		return
	}
	select {
	case m.slots <- struct{}{}:
	default:
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	m.orders[name] = cancel
	m.running.Go(func() {
		m.work(ctx, name)
		cancel()
		m.mu.Lock()
		delete(m.orders, name)
		m.mu.Unlock()
		<-m.slots
	})
}

// stop cancels the work on names that need no certificate, or that another
// leader handles.
func (m *Manager) stop(gone func(name string) bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for name, cancel := range m.orders {
		if gone(name) {
			cancel()
		}
	}
}

// propose commits an operation as the system and returns its revision.
func (m *Manager) propose(ctx context.Context, op *statepb.Operation) (link.Revision, error) {
	result, err := m.config.Store.Propose(ctx, &statepb.Command{Actor: "system", Operations: []*statepb.Operation{op}})
	if err != nil {
		return link.Revision{}, err
	}
	out := result.GetOutcomes()[0]
	return feed.ToRevision(out.GetRevision()), state.Refused(out)
}
