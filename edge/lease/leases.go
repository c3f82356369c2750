package lease

import (
	"bytes"
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/protocol/feed"
	"suodi/edge/answer"
)

// maxLinks bounds the links with leases. Visits to further ones are treated as if the control plane were unavailable.
const maxLinks = 200_000

// Lender is the part of the control plane that grants leases.
type Lender interface {
	feed.Leaser
	// Available reports whether it is connected.
	Available() bool
	// Epoch returns the cluster's epoch; 0: unknown.
	Epoch() uint32
}

// Clock is the cluster's time, as far as the edge knows it.
type Clock interface {
	Now() time.Time
	// SetBack is called when leases show that the clock is ahead.
	SetBack()
}

// Config configures Leases. All but Logger is required.
type Config struct {
	Dir    string // holds the ledger
	Lender Lender
	Clock  Clock
	Wait   time.Duration // the longest that a visit waits for a lease
	Logger *slog.Logger  // nil discards
}

// Leases are the leases of an edge. They are safe for concurrent use.
type Leases struct {
	config Config
	ledger *ledger

	requests      chan *countedLink // links whose request has not been sent yet
	inFlight      chan struct{}     // holds one for each request that has been sent
	waiters       atomic.Int64      // visits in all queues
	lenderRecalls atomic.Bool       // a request that is repeated with the same nonce gets the same lease
	hasUnused     chan struct{}     // signals that unused is not empty

	renewing  sync.Mutex // is held while leases are renewed or closed
	returning sync.Mutex // is held while unused visits are sent

	mu     sync.RWMutex
	links  map[string]*countedLink // by key
	paused bool                    // leases that arrive are returned
	unused unusedVisits
}

// New returns an edge's leases, of which there are none until Run requests them.
func New(config Config) *Leases {
	config.Logger = cmp.Or(config.Logger, slog.New(slog.DiscardHandler))
	return &Leases{
		config:    config,
		ledger:    newLedger(config.Dir, config.Wait/4),
		requests:  make(chan *countedLink, 4*feed.MaxClaims),
		inFlight:  make(chan struct{}, maxInFlight),
		hasUnused: make(chan struct{}, 1),
		links:     map[string]*countedLink{},
	}
}

// find returns a link's leases; nil if it has none.
func (s *Leases) find(key []byte) *countedLink {
	s.mu.RLock()
	c := s.links[string(key)]
	s.mu.RUnlock()
	return c
}

// findOrAdd returns a link's leases; nil if too many other links have some.
func (s *Leases) findOrAdd(key []byte) *countedLink {
	if c := s.find(key); c != nil {
		return c
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.links[string(key)]
	if c == nil && len(s.links) < maxLinks {
		c = &countedLink{owner: s, key: bytes.Clone(key), settled: make(chan struct{})}
		s.links[string(key)] = c
	}
	return c
}

// all returns the links with leases.
func (s *Leases) all() []*countedLink {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Collect(maps.Values(s.links))
}

// Take implements answer.Leases.
func (s *Leases) Take(demand answer.Demand, now time.Time) answer.Grant {
	c := s.findOrAdd(demand.Key)
	if c == nil {
		return answer.Grant{Result: answer.LeaseUnknown}
	}
	if !demand.Peek && c.visitedAt.Load() != now.Unix() {
		c.visitedAt.Store(now.Unix())
	}
	result, number := s.take(c, &demand, now.UnixNano())
	if result == answer.LeaseExhausted {
		number = demand.Total + 1
	}
	return answer.Grant{Result: result, Number: number, Queue: c}
}

// take takes a number from the link's current lease, at a time in Unix nanoseconds.
func (s *Leases) take(c *countedLink, demand *answer.Demand, now int64) (result answer.LeaseResult, number uint64) {
	for {
		held := c.current.Load()
		switch {
		case held == nil:
			return s.withoutLease(c, demand, now), 0
		case held.created > demand.Created && time.Duration(now-held.received).Abs() < retryPause:
			return answer.LeaseUnknown, 0 // the link was recreated, and the table does not have the new one yet
		case !held.serves(demand, now):
			s.queueReturn(c.close(held)...)
			continue
		}
		next := held.next.Load()
		switch {
		case next >= held.to:
			c.drop(held)
			continue
		case next >= demand.Total: // the quota was lowered; the number is left in case it is raised again
			return answer.LeaseExhausted, 0
		case !demand.Peek && !held.next.CompareAndSwap(next, next+1):
			continue // another visit has taken it
		}
		halfSpent := next-held.from >= (held.to-held.from)/2
		if halfSpent && !demand.Single && c.ahead.Load() == nil {
			s.ask(c, demand, now)
		}
		return answer.LeaseTaken, next + 1
	}
}

// withoutLease requests a lease for a link that has none, and says what the visit may expect.
func (s *Leases) withoutLease(c *countedLink, demand *answer.Demand, now int64) answer.LeaseResult {
	pending := s.ask(c, demand, now)
	switch {
	case c.isExhausted(demand):
		return answer.LeaseExhausted
	case pending:
		return answer.LeasePending
	}
	return answer.LeaseUnknown
}

// Next implements answer.Leases.
func (s *Leases) Next(demand answer.Demand, now time.Time) uint64 {
	c := s.find(demand.Key)
	if c == nil {
		return 0
	}
	for _, held := range c.leases() {
		if held.serves(&demand, now.UnixNano()) && !held.isSpent() {
			return min(held.next.Load(), demand.Total) + 1
		}
	}
	if c.isExhausted(&demand) {
		return demand.Total + 1
	}
	return 0
}

// UsedUp implements answer.Leases.
func (s *Leases) UsedUp(demand answer.Demand) bool {
	c := s.find(demand.Key)
	return c != nil && c.current.Load() == nil && c.isExhausted(&demand)
}

// Recheck implements answer.Leases.
func (s *Leases) Recheck(demand answer.Demand, now time.Time) {
	if c := s.findOrAdd(demand.Key); c != nil {
		c.visitedAt.Store(now.Unix())
		s.ask(c, &demand, now.UnixNano())
	}
}

// Prefetch requests a lease before a visit needs it. The channel is closed when the request is answered; it is nil if
// none could be made. A lease that is not used is returned before it expires.
func (s *Leases) Prefetch(demand answer.Demand) (answered <-chan struct{}) {
	c := s.findOrAdd(demand.Key)
	if c == nil {
		return nil
	}
	c.mu.Lock()
	settled := c.settled
	c.mu.Unlock()
	if !s.ask(c, &demand, s.config.Clock.Now().UnixNano()) {
		return nil
	}
	return settled
}

// Changed must be called when a link has changed: its quota may have been raised.
func (s *Leases) Changed(key []byte) {
	if c := s.find(key); c != nil {
		c.allowRequests()
	}
}

// AllChanged must be called when any link may have changed.
func (s *Leases) AllChanged() {
	for _, c := range s.all() {
		c.allowRequests()
	}
}

// Deleted must be called when a link was deleted. Its leases end at once: they must not serve whoever reuses its slug.
func (s *Leases) Deleted(key []byte) {
	if c := s.find(key); c != nil {
		c.allowRequests()
		s.queueReturn(c.closeAll()...)
	}
}
