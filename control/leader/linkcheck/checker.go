package linkcheck

import (
	"cmp"
	"context"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// Store holds the links.
type Store interface {
	// Links returns the links of some buckets that must be checked; none while this
	// node does not lead.
	Links(ctx context.Context, buckets []uint16) ([]state.Checked, error)
	// Visited returns the links with the most clicks today; none while this node does not lead.
	Visited(ctx context.Context) ([]state.Checked, error)
	// Corrected returns the dead links that were changed since they were found dead;
	// none while this node does not lead.
	Corrected(ctx context.Context) ([]state.Checked, error)
	// Note stores the results of checks.
	Note(ctx context.Context, checks []*statepb.Checkup) error
}

// Config configures a Checker; zero means the default.
type Config struct {
	Store     Store             // required
	Transport http.RoundTripper // required; must be safe for addresses that users enter
	Agent     string            // sent as User-Agent; default Suodi
	Every     time.Duration     // duration of a round, in which each link is checked once; default 8 h
	Pause     time.Duration     // between requests to a host; default 1 s
	Timeout   time.Duration     // of a request; default 10 s
	Logger    *slog.Logger      // nil discards

	// Registerer registers the metrics; nil: they are not exported.
	Registerer prometheus.Registerer
}

const (
	// maxConcurrentRequests is how many requests run at a time.
	maxConcurrentRequests = 64
	// flushInterval is how often collected results are stored in one command.
	flushInterval = time.Second
	// minCheckInterval is the shortest interval between checks for due buckets.
	minCheckInterval = 100 * time.Millisecond
	// maxBucketsPerRead limits how many due buckets are read at a time.
	maxBucketsPerRead = 16
	// correctedInterval is the longest interval between checks for dead links that
	// were changed.
	correctedInterval = 30 * time.Second
	// visitedRounds is how often links with many clicks are checked in a round.
	visitedRounds = 24
)

func (c Config) withDefaults() Config {
	for field, value := range map[*time.Duration]time.Duration{&c.Every: 8 * time.Hour, &c.Pause: time.Second, &c.Timeout: 10 * time.Second} {
		if *field == 0 {
			*field = value
		}
	}
	if c.Agent == "" {
		c.Agent = "Suodi"
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c
}

// Checker checks links' destinations.
type Checker struct {
	config       Config
	metrics      *metrics
	client       *http.Client
	requestSlots chan struct{}         // holds one item for each running request
	results      chan *statepb.Checkup // to be stored
	answered     atomic.Int64          // Unix nanoseconds of the last answer of any host
	working      sync.WaitGroup        // goroutines of hosts

	corrected map[string]link.Revision // dead links that were checked since they were changed, by key; used only by Run

	mu      sync.Mutex
	hosts   map[string]*host
	waiting int // targets queued for all hosts
}

// New returns a Checker; call Run to start it.
func New(config Config) *Checker {
	config = config.withDefaults()
	c := &Checker{
		config: config, metrics: newMetrics(), requestSlots: make(chan struct{}, maxConcurrentRequests), results: make(chan *statepb.Checkup, state.MaxLinkChecks), hosts: map[string]*host{},
		client: &http.Client{
			Transport: config.Transport, Timeout: config.Timeout,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
	if config.Registerer != nil {
		c.metrics.register(config.Registerer, c)
	}
	return c
}

// Run checks until ctx ends.
func (c *Checker) Run(ctx context.Context) {
	var noting sync.WaitGroup
	noting.Go(func() { c.saveResults(ctx) })
	defer noting.Wait()
	defer c.working.Wait()
	every := c.config.Every / link.Buckets
	ticker := time.NewTicker(max(every, minCheckInterval))
	defer ticker.Stop()
	slot := func() int64 { return time.Now().UnixNano() / int64(every) }
	looked := time.Now()
	visited := looked
	for done := slot() - 1; ; {
		now := slot()
		// After a clock change or a suspended machine, catch up on one round at
		// most.
		for done = min(max(done, now-link.Buckets), now); done < now && ctx.Err() == nil; {
			var due []uint16
			for ; done < now && len(due) < maxBucketsPerRead; done++ {
				due = append(due, uint16((done+1)%link.Buckets))
			}
			c.begin(ctx, func(ctx context.Context) ([]state.Checked, error) { return c.config.Store.Links(ctx, due) })
		}
		if time.Since(visited) >= c.config.Every/visitedRounds {
			visited = time.Now()
			c.begin(ctx, c.config.Store.Visited)
		}
		if time.Since(looked) >= min(correctedInterval, c.config.Every) {
			looked = time.Now()
			c.beginCorrected(ctx)
		}
		c.pruneHosts()
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// Look requests a destination once, following redirects, and returns why it is gone; "" if it exists,
// or if that is unknown. It needs no Run.
func (c *Checker) Look(ctx context.Context, url string) string {
	for t := (target{url: url}); ; t.hops++ {
		found := c.check(ctx, t)
		if found.moved == "" {
			return found.failure
		}
		t.url = found.moved
	}
}

// begin queues links in random order, so that when queues are full different links
// are skipped each time.
func (c *Checker) begin(ctx context.Context, read func(context.Context) ([]state.Checked, error)) {
	links, err := read(ctx)
	if err != nil && ctx.Err() == nil {
		c.config.Logger.Warn("cannot read links to check, retrying next round", "error", err)
	}
	rand.Shuffle(len(links), func(i, j int) { links[i], links[j] = links[j], links[i] })
	for _, l := range links {
		c.enqueueTarget(ctx, target{Checked: l, url: l.URLs[0]})
	}
}

// beginCorrected queues dead links that were changed, once per change, so that a
// corrected link is not shown as dead until the next round.
func (c *Checker) beginCorrected(ctx context.Context) {
	links, err := c.config.Store.Corrected(ctx)
	if err != nil {
		return // retried at the next check
	}
	before := c.corrected
	c.corrected = make(map[string]link.Revision, len(links))
	for _, l := range links {
		key := string(l.Key)
		if c.corrected[key] = l.Revision; before[key] != l.Revision {
			c.enqueueTarget(ctx, target{Checked: l, url: l.URLs[0]})
		}
	}
}

// handleResult processes the finding for one of a link's addresses. The link is dead if
// any address is gone, and alive if all exist.
func (c *Checker) handleResult(ctx context.Context, t target, found finding) {
	c.metrics.count(found)
	t.inconclusive = t.inconclusive || !found.conclusive
	switch {
	case found.failure != "":
		c.record(ctx, t, found.failure+t.place())
	case t.index+1 < len(t.URLs):
		t.index++
		c.enqueueTarget(ctx, target{Checked: t.Checked, index: t.index, inconclusive: t.inconclusive, url: t.URLs[t.index]})
	case !t.inconclusive:
		c.record(ctx, t, "")
	}
}

// place returns which address of the link is gone, for error messages; "" for
// the link's destination itself.
func (t target) place() string {
	switch {
	case t.index > 0 && t.hops > 0:
		return " (" + t.URLs[t.index] + ", which redirects to " + t.url + ")"
	case t.index > 0:
		return " (" + t.url + ")"
	case t.hops > 0:
		return " (it redirects to " + t.url + ")"
	}
	return ""
}

// record queues the result of a link's check, "" if all its addresses exist. Results
// that change nothing are dropped.
func (c *Checker) record(ctx context.Context, t target, failure string) {
	if failure == "" && t.Failures == 0 || failure != "" && t.Failures >= state.DeadAfter {
		return
	}
	select {
	case c.results <- &statepb.Checkup{Key: t.Key, Revision: feed.FromRevision(t.Revision), Failure: failure}:
	case <-ctx.Done():
	}
}

// saveResults stores results in batches.
func (c *Checker) saveResults(ctx context.Context) {
	ticker := time.NewTicker(flushInterval)
	defer ticker.Stop()
	var batch []*statepb.Checkup
	for {
		select {
		case one := <-c.results:
			if batch = append(batch, one); len(batch) < state.MaxLinkChecks {
				continue
			}
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		if len(batch) == 0 {
			continue
		}
		if err := c.config.Store.Note(ctx, batch); err != nil && ctx.Err() == nil {
			c.config.Logger.Warn("cannot save link checks, retrying next round", "links", len(batch), "error", err)
		}
		batch = nil
	}
}
