package visit

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"suodi/wasm/abi"
)

// Bounds on the cost of a user agent. Longer ones are not cached, and beyond the second
// bound not parsed. Real ones stay within the first, nearly all within half of it; one
// designed to be slow takes some 0.1 ms at the second.
const (
	MaxCached = 512  // bytes
	MaxParsed = 1024 // bytes
)

// Derived are the facts that follow from evidence.
const Derived = abi.FactPlatforms | abi.FactVersions | abi.FactFullVersions

// Config configures a Classifier.
type Config struct {
	// Catalog is the first catalog; nil means Shipped().
	Catalog *Catalog
	// CacheEntries is how many user agents are cached, rounded up to eight times a power
	// of two; 0 means 16,384, at most 1,048,576. Each takes about 300 bytes and the user
	// agent's length, so at most 850.
	CacheEntries int
	// Queue is how many user agents may wait to be parsed; 0 means 1,024, at
	// most 65,536. New ones take at most half of it, to leave room for those seen again.
	Queue int
}

func (c Config) withDefaults() Config {
	if c.Catalog == nil {
		c.Catalog = Shipped()
	}
	if c.CacheEntries == 0 {
		c.CacheEntries = 16 << 10
	}
	if c.Queue == 0 {
		c.Queue = 1 << 10
	}
	return c
}

func (c Config) validate() error {
	if c.CacheEntries < 1 || c.CacheEntries > 1<<20 {
		return fmt.Errorf("classifier: cache entries %d: must be from 1 to %d", c.CacheEntries, 1<<20)
	}
	if c.Queue < 1 || c.Queue > 1<<16 {
		return fmt.Errorf("classifier: queue %d: must be from 1 to %d", c.Queue, 1<<16)
	}
	return nil
}

// Classifier fills in the facts that follow from evidence. Its methods may
// be called concurrently.
type Classifier struct {
	current atomic.Pointer[generation]
	swaps   atomic.Uint64
	cache   *cache
	queue   chan *record

	running atomic.Bool
	closing chan struct{}
	close   sync.Once
	stopped chan struct{} // closed when Run has returned

	misses, parsed, atOnce, dropped, tooLong atomic.Uint64
}

// generation is a catalog with a unique number, which marks results of older catalogs as
// stale.
type generation struct {
	number  uint64
	catalog *Catalog
}

// NewClassifier returns a classifier that is ready for use. Run does the background work.
func NewClassifier(config Config) (*Classifier, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, err
	}
	c := &Classifier{
		cache:   newCache(config.CacheEntries),
		queue:   make(chan *record, config.Queue),
		closing: make(chan struct{}),
		stopped: make(chan struct{}),
	}
	c.Swap(config.Catalog)
	return c, nil
}

// Swap replaces the catalog: a Classify that begins after Swap has returned uses the new
// one, also for cached user agents.
func (c *Classifier) Swap(catalog *Catalog) {
	c.current.Store(&generation{number: c.swaps.Add(1), catalog: catalog})
}

// Catalog returns the current catalog.
func (c *Classifier) Catalog() *Catalog { return c.current.Load().catalog }

// Classify fills in the facts of v that are in need and follow from the evidence,
// those of Derived, and adds them to v.Facts; abi.FactFullVersions brings the other two along. Other facts are not
// changed. The texts then belong to the classifier or to the evidence, and must not be written to; Classify
// keeps no reference to e.
//
// For a cached user agent it neither allocates nor waits, whatever the other evidence is.
// Otherwise platforms take about a microsecond; versions take a few more if they are in
// need, and are left to the worker if not.
func (c *Classifier) Classify(e *Evidence, need abi.Facts, v *abi.Visit) {
	need &= Derived
	if need == 0 {
		return
	}
	now := c.current.Load()
	if need&abi.FactFullVersions != 0 {
		need = Derived
	}
	if len(e.UserAgent) > MaxCached {
		c.classifyLong(now, e, need, v)
		return
	}
	hash := c.cache.hash(e.UserAgent)
	r, again, kept := c.cache.get(hash, e.UserAgent), true, true
	if r == nil {
		c.misses.Add(1)
		r, again = &record{agent: string(e.UserAgent)}, false
		kept = c.cache.put(hash, r)
	}
	if need&abi.FactPlatforms != 0 {
		r.classify(now, e, v)
	}
	p := r.parsed.Load()
	if need&abi.FactVersions != 0 {
		if p == nil {
			c.atOnce.Add(1)
			p = parse(r.agent)
			r.parsed.Store(p)
		}
		setVersions(v, p)
	} else if p == nil && kept {
		c.enqueue(r, again)
	}
	if need&abi.FactFullVersions != 0 {
		setFullVersions(v, p, now.catalog.appVersion(v.App, e.UserAgent))
	}
}

// classifyLong is Classify for a user agent that is too long to be cached.
func (c *Classifier) classifyLong(now *generation, e *Evidence, need abi.Facts, v *abi.Visit) {
	c.tooLong.Add(1)
	if need&abi.FactPlatforms != 0 {
		p := now.catalog.Weigh(e)
		setPlatforms(v, &p)
	}
	if need&abi.FactVersions != 0 {
		p := &parsed{}
		if len(e.UserAgent) <= MaxParsed {
			c.atOnce.Add(1)
			p = parse(string(e.UserAgent))
		}
		setVersions(v, p)
		if need&abi.FactFullVersions != 0 {
			setFullVersions(v, p, now.catalog.appVersion(v.App, e.UserAgent))
		}
	}
}

// Versions returns the versions of a user agent if they are already known; it never
// parses. It is for recording visits after the response; Versions.Known tells the
// collector what is left to parse.
func (c *Classifier) Versions(userAgent []byte) Versions {
	if len(userAgent) > MaxCached {
		return Versions{}
	}
	r := c.cache.get(c.cache.hash(userAgent), userAgent)
	if r == nil {
		return Versions{}
	}
	p := r.parsed.Load()
	if p == nil {
		return Versions{}
	}
	return p.Versions
}

// classify fills in the platforms that the current catalog derives from the record's
// agent and the other evidence.
func (r *record) classify(now *generation, e *Evidence, v *abi.Visit) {
	matcher := now.catalog.matcher
	m := r.matched.Load()
	if m == nil || m.generation != now.number {
		m = &matched{generation: now.number, seen: matcher.see(e.UserAgent)}
		m.platforms = matcher.platforms(&m.seen)
		r.matched.Store(m)
	}
	if len(e.RequestedWith) == 0 && !matcher.open(&m.seen) { // nearly always
		setPlatforms(v, &m.platforms)
		return
	}
	p := matcher.weigh(m.seen, matcher.read(e))
	setPlatforms(v, &p)
}

func setPlatforms(v *abi.Visit, p *Platforms) {
	v.Platforms, v.Platform, v.App, v.OS, v.Device = p.Set, p.Platform, p.App, p.OS, p.Device
	v.Bot, v.BotReason = p.Bot, uint8(p.Reason)
	v.Facts |= abi.FactPlatforms
}

func setVersions(v *abi.Visit, p *parsed) {
	v.Browser, v.BrowserMajor, v.OSMajor = p.browser, p.browserMajor, p.osMajor
	v.Facts |= abi.FactVersions
}

func setFullVersions(v *abi.Visit, p *parsed, app []byte) {
	v.AppVersion, v.OSVersion, v.BrowserVersion, v.BrowserFamily = app, p.osVersion, p.browserVersion, p.family
	v.Facts |= abi.FactFullVersions
}

// enqueue queues a record for the worker unless it is queued already. A user agent seen
// again may use the whole queue, a new one only its first half. If there is no room, a
// later visit tries again.
func (c *Classifier) enqueue(r *record, again bool) {
	if r.queued.Load() || !r.queued.CompareAndSwap(false, true) {
		return
	}
	if again || len(c.queue) <= cap(c.queue)/2 {
		select {
		case c.queue <- r:
			return
		default:
		}
	}
	r.queued.Store(false)
	c.dropped.Add(1)
}

// Run parses in the background until ctx is done or Close is called, then returns nil. It
// loads the rules first, so that start-up does not wait for them. A second call is an
// error.
func (c *Classifier) Run(ctx context.Context) error {
	if !c.running.CompareAndSwap(false, true) {
		return errors.New("classifier: Run called twice")
	}
	defer close(c.stopped)
	if c.done(ctx) {
		return nil
	}
	rules()
	for !c.done(ctx) {
		select {
		case <-ctx.Done():
		case <-c.closing:
		case r := <-c.queue:
			if r.parsed.Load() == nil {
				r.parsed.Store(parse(r.agent))
				c.parsed.Add(1)
			}
		}
	}
	return nil
}

func (c *Classifier) done(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return true
	case <-c.closing:
		return true
	default:
		return false
	}
}

// Close stops Run and waits until it has returned. Classify keeps working. Close is
// idempotent.
func (c *Classifier) Close() error {
	c.close.Do(func() { close(c.closing) })
	if c.running.Load() {
		<-c.stopped
	}
	return nil
}

// Stats are counts since the classifier was made.
type Stats struct {
	Misses  uint64 // user agents that were not cached
	Parsed  uint64 // parsed by the worker
	AtOnce  uint64 // parsed while a visit waited
	Dropped uint64 // not queued because the worker was behind; left to a later visit or the collector
	TooLong uint64 // over MaxCached bytes
	Waiting int    // in the worker's queue now
}

// Stats returns the counts.
func (c *Classifier) Stats() Stats {
	return Stats{
		Misses:  c.misses.Load(),
		Parsed:  c.parsed.Load(),
		AtOnce:  c.atOnce.Load(),
		Dropped: c.dropped.Load(),
		TooLong: c.tooLong.Load(),
		Waiting: len(c.queue),
	}
}
