package feedsim

import (
	"context"
	"fmt"
	"sync"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// Config configures a Source; zero means the default.
type Config struct {
	Links uint64        // permanent links; a tenth as many more are created and deleted; default 1,000,000
	Rate  float64       // changes a second; default 10,000
	Every time.Duration // between deltas; default 20 ms
}

func (c Config) withDefaults() Config {
	if c.Links == 0 {
		c.Links = 1_000_000
	}
	if c.Rate == 0 {
		c.Rate = 10_000
	}
	if c.Every == 0 {
		c.Every = 20 * time.Millisecond
	}
	return c
}

func (c Config) validate() error {
	switch {
	case !(c.Rate > 0 && c.Rate <= 1_000_000):
		return fmt.Errorf("changes: must be more than 0 and at most 1,000,000 per second, not %v", c.Rate)
	case c.Every < time.Millisecond || c.Every > time.Minute:
		return fmt.Errorf("deltas: must be sent every 1ms to 1m, not every %v", c.Every)
	}
	return nil
}

// Source is a feed.Source whose links change from Start to Stop.
type Source struct {
	links  links
	batch  uint64 // changes per delta
	every  time.Duration
	fixed  map[uint16][]*feedpb.Entry // entries other than links
	spread *spread
	mu     sync.Mutex
	begun  time.Time     // zero: not yet
	ended  time.Time     // zero: not yet
	turned chan struct{} // closed and replaced when Start or Stop is called
}

// New returns a source. Its links do not change before Start.
func New(config Config) (*Source, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	links, err := newLinks(config.Links)
	if err != nil {
		return nil, err
	}
	fixed, err := besideLinks()
	if err != nil {
		return nil, err
	}
	batch := max(uint64(config.Rate*config.Every.Seconds()+.5), 1)
	return &Source{
		links: links, batch: batch, every: time.Duration(float64(batch) / config.Rate * 1e9), fixed: fixed, spread: newSpread(links),
		turned: make(chan struct{}),
	}, nil
}

// Start starts the changes. It must be called only once.
func (s *Source) Start() { s.turn(&s.begun) }

// Stop ends the changes. It must be called only once, after Start.
func (s *Source) Stop() { s.turn(&s.ended) }

func (s *Source) turn(at *time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	*at = time.Now()
	close(s.turned)
	s.turned = make(chan struct{})
}

// revision returns the revision after a number of deltas. The first revision is the state before
// all changes.
func revision(deltas uint64) link.Revision { return link.Revision{Epoch: 1, Index: 1 + deltas} }

// deltas is the inverse of revision.
func deltas(r link.Revision) uint64 { return max(r.Index, 1) - 1 }

// Changes returns the number of changes up to a revision.
func (s *Source) Changes(r link.Revision) uint64 { return deltas(r) * s.batch }

// changedAt returns the revision in which a link got its version, which is in its record.
func (s *Source) changedAt(number, version uint64) link.Revision {
	return revision((s.links.changedBy(number, version) + s.batch - 1) / s.batch)
}

// Due returns the time of a revision; the zero time if it does not exist yet.
func (s *Source) Due(r link.Revision) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.begun.IsZero() || r.Compare(s.head()) > 0 {
		return time.Time{}
	}
	return s.due(deltas(r))
}

func (s *Source) due(deltas uint64) time.Time { return s.begun.Add(time.Duration(deltas) * s.every) }

// head is Head; the mutex is held.
func (s *Source) head() link.Revision {
	if s.begun.IsZero() {
		return revision(0)
	}
	now := s.ended
	if now.IsZero() {
		now = time.Now()
	}
	return revision(uint64(now.Sub(s.begun) / s.every))
}

// ClusterID returns the id of the simulated cluster.
func (s *Source) ClusterID() string { return "churn" }

// Now returns the time.
func (s *Source) Now() time.Time { return time.Now() }

// Head returns the revision of the last delta.
func (s *Source) Head() (link.Revision, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.head(), nil
}

// Wait waits until there is a delta after the revision.
func (s *Source) Wait(ctx context.Context, after link.Revision) error {
	for {
		s.mu.Lock()
		head, turned := s.head(), s.turned
		var next <-chan time.Time
		if !s.begun.IsZero() && s.ended.IsZero() {
			next = time.After(time.Until(s.due(deltas(head) + 1)))
		}
		s.mu.Unlock()
		if head.Compare(after) > 0 {
			return nil
		}
		select {
		case <-next:
		case <-turned:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Deltas generates the deltas after a revision.
func (s *Source) Deltas(after link.Revision, yield func(*feedpb.Delta) bool) error {
	if after.IsZero() {
		return feed.ErrCompacted
	}
	head, err := s.Head()
	if err != nil {
		return err
	}
	for n := deltas(after); n < deltas(head); n++ {
		delta, err := s.delta(n)
		if err != nil || !yield(delta) {
			return err
		}
	}
	return nil
}

// delta generates the n-th delta, from 0.
func (s *Source) delta(n uint64) (*feedpb.Delta, error) {
	to := revision(n + 1)
	delta := &feedpb.Delta{
		Previous: feed.FromRevision(revision(n)), Revision: feed.FromRevision(to), Entries: make([]*feedpb.Entry, 0, s.batch),
	}
	for c := n * s.batch; c < (n+1)*s.batch; c++ {
		number, version := s.links.changed(c)
		record, err := s.links.record(number, version, to)
		if err != nil {
			return nil, err
		}
		key := appendKey(nil, number)
		delta.Entries = append(delta.Entries, &feedpb.Entry{Bucket: uint32(link.Bucket(key)), Key: key, Value: record})
	}
	return delta, nil
}

// Answer is a possible answer to a visit.
type Answer struct {
	There    bool   // the link exists
	Location string // if it does
}

// Link returns the number of the link that the c-th change changes.
func (s *Source) Link(c uint64) uint64 {
	number, _ := s.links.changed(c)
	return number
}

// Numbers returns the number of links, including deleted ones.
func (s *Source) Numbers() uint64 { return s.links.all() }

// Answers returns the possible answers to a visit at an edge whose revision is between from and
// to.
func (s *Source) Answers(number uint64, from, to link.Revision) (answers []Answer) {
	last := s.links.version(number, s.Changes(to))
	for version := s.links.version(number, s.Changes(from)); version <= last; version++ {
		answer := Answer{There: s.links.exists(number, version)}
		if answer.There {
			answer.Location = string(appendLocation(nil, number, version))
		}
		answers = append(answers, answer)
	}
	return answers
}
