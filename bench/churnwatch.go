package bench

import (
	"bufio"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"suodi/bench/feedsim"
	"suodi/bench/load"
	"suodi/bench/peer"
	"suodi/bench/report"
	"suodi/control/protocol/link"
)

// feedLag is the edge's lag behind the feed.
type feedLag struct {
	mu     sync.Mutex
	lag    *report.Histogram // of each delta
	newest time.Duration
	gone   uint64 // how often the edge was disconnected
}

func (f *feedLag) last() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.newest
}

// acked returns the revision that the edge has acknowledged.
func (c *churning) acked() (acked link.Revision, connected bool) {
	edges := c.server.Edges()
	if len(edges) == 0 {
		return acked, false
	}
	return edges[0].Revision, true
}

// watchFeed records for each delta the time from when it was due until the edge
// acknowledged it.
func (c *churning) watchFeed(ctx context.Context) {
	f := &c.feed
	at, _ := c.acked()
	for ctx.Err() == nil {
		next := link.Revision{Epoch: at.Epoch, Index: at.Index + 1}
		if len(c.server.WaitEdges(ctx, next)) > 0 {
			return // ctx has ended
		}
		now := time.Now()
		acked, connected := c.acked()
		f.mu.Lock()
		if !connected || acked.Compare(next) < 0 {
			f.gone++
		}
		for ; at.Compare(acked) < 0; at.Index++ {
			f.newest = now.Sub(c.source.Due(link.Revision{Epoch: at.Epoch, Index: at.Index + 1}))
			f.lag.Record(int64(f.newest))
		}
		f.mu.Unlock()
		if !connected {
			select {
			case <-time.After(10 * time.Millisecond):
			case <-ctx.Done():
			}
		}
	}
}

// checks counts the visits whose answers were compared with the feed.
type checks struct {
	mu             sync.Mutex
	visits, failed uint64
	changed, wrong uint64
	example        string // the first wrong answer
	failure        error  // the first failed visit
}

func (c *checks) counts() (visits, wrong uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.visits, c.wrong + c.failed
}

// check visits links, mostly ones that are changing, and compares their destinations
// with the feed.
func (c *churning) check(ctx context.Context) {
	visitor, err := NewVisitor("http://"+c.edge.Setup.Plain, settle)
	if err != nil {
		c.checks.note(err)
		return
	}
	defer func() { _ = visitor.Close() }() // all answers were read
	random := rand.New(rand.NewPCG(3, 7))
	ticker := time.NewTicker(time.Duration(1e9 / c.config.Checks))
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		if err := c.checkOne(visitor, random); err != nil {
			c.checks.note(err)
		}
	}
}

func (c *checks) note(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failed++
	if c.failure == nil {
		c.failure = err
	}
}

// checkOne makes one visit and compares its answer.
func (c *churning) checkOne(visitor *Visitor, random *rand.Rand) error {
	from, connected := c.acked()
	if !connected {
		return nil // watchFeed notes it
	}
	number := random.Uint64N(c.source.Numbers())
	if random.IntN(4) > 0 { // a link that changed just before or is about to
		near := uint64(c.config.Changes / 4)
		changes := c.source.Changes(from)
		number = c.source.Link(changes - min(changes, near) + random.Uint64N(near+near/4+1))
	}
	answer, err := visitor.Visit(Visit{Host: peer.Host, Target: "/" + string(load.AppendSlug(nil, number)), UserAgent: "Mozilla/5.0"})
	if err != nil {
		return err
	}
	to, err := c.source.Head()
	if err != nil {
		return err
	}
	may := c.source.Answers(number, from, to)
	right := false
	for _, a := range may {
		right = right || a.There && answer.Status == http.StatusFound && answer.Location == a.Location ||
			!a.There && answer.Status == http.StatusNotFound
	}
	c.checks.mu.Lock()
	defer c.checks.mu.Unlock()
	c.checks.visits++
	if may[len(may)-1] != (feedsim.Answer{There: true, Location: peer.Location + string(load.AppendSlug(nil, number))}) {
		c.checks.changed++
	}
	if !right {
		c.checks.wrong++
		if c.checks.example == "" {
			c.checks.example = fmt.Sprintf("/%s returned %d with Location %q at a revision from %s to %s; expected one of %+v",
				load.AppendSlug(nil, number), answer.Status, answer.Location, from, to, may)
		}
	}
	return nil
}

// memory has samples of the edge's memory.
type memory struct {
	mu      sync.Mutex
	before  look
	looks   []report.Memory
	failure error
}

func (m *memory) last() (resident, folds uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.looks) == 0 {
		return 0, 0
	}
	last := m.looks[len(m.looks)-1]
	return last.Resident, last.Folds
}

// watchMemory samples the edge's memory until ctx ends.
func (c *churning) watchMemory(ctx context.Context, begun time.Time) {
	ticker := time.NewTicker(c.config.Sample)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		seen, err := c.look(ctx)
		if ctx.Err() != nil {
			return
		}
		c.memory.mu.Lock()
		if err != nil {
			c.memory.failure = err
		} else if at := time.Since(begun).Seconds(); at >= 0 {
			seen.At, seen.Folds = at, seen.Folds-c.memory.before.Folds
			c.memory.looks = append(c.memory.looks, seen.Memory)
		}
		c.memory.mu.Unlock()
	}
}

// look is a sample of the edge's memory and metrics.
type look struct {
	report.Memory
	foldsFailed, quarantines uint64
}

// look takes a sample from the system and the edge's metrics.
func (c *churning) look(ctx context.Context) (*look, error) {
	l := &look{}
	usage, err := c.edge.Usage()
	if err != nil {
		return nil, err
	}
	l.Resident = usage.Memory
	if l.Private, err = c.edge.Private(); err != nil {
		return nil, err
	}
	values, err := scrape(ctx, c.admin, map[string]*uint64{
		"go_memstats_heap_inuse_bytes":                  &l.Heap,
		`suodi_edge_table_bytes{part="base"}`:           &l.Base,
		`suodi_edge_table_bytes{part="changes"}`:        &l.Changes,
		`suodi_edge_table_folds_total{result="folded"}`: &l.Folds,
		`suodi_edge_table_folds_total{result="failed"}`: &l.foldsFailed,
		"suodi_edge_table_quarantines_total":            &l.quarantines,
	})
	if err == nil && values < 6 {
		err = fmt.Errorf("%s has only %d of the 6 metrics", c.admin, values)
	}
	return l, err
}

// scrape reads the wanted metrics of an edge and returns how many it found.
func scrape(ctx context.Context, admin string, wanted map[string]*uint64) (found int, err error) {
	ctx, cancel := context.WithTimeout(ctx, settle)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+admin+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, fmt.Errorf("metrics: %w", err)
	}
	defer func() { _ = response.Body.Close() }() // it was read to its end, or an error is returned
	lines := bufio.NewScanner(response.Body)
	for lines.Scan() {
		at := strings.LastIndexByte(lines.Text(), ' ')
		if at < 0 || wanted[lines.Text()[:at]] == nil {
			continue
		}
		value, err := strconv.ParseFloat(lines.Text()[at+1:], 64)
		if err != nil {
			return found, fmt.Errorf("metrics: %q: %w", lines.Text(), err)
		}
		*wanted[lines.Text()[:at]] = uint64(value)
		found++
	}
	return found, lines.Err()
}

// sumUp waits until the edge has every change and fills in the result.
func (c *churning) sumUp(ctx context.Context, out *report.Churn) error {
	head, err := c.source.Head()
	if err != nil {
		return err
	}
	waiting, cancel := context.WithTimeout(ctx, settle)
	defer cancel()
	behind := c.server.WaitEdges(waiting, head)
	acked, connected := c.acked()
	switch {
	case !connected:
		out.Fault("the edge lost its connection to the feed")
	case len(behind) > 0:
		out.Fault("the edge did not keep up: %v after the last change, it had received %d of %d changes", settle, c.source.Changes(acked), c.source.Changes(head))
	}
	seconds := c.source.Due(head).Sub(c.source.Due(link.Revision{Epoch: 1, Index: 1})).Seconds()
	out.Changes, out.Lag = c.source.Changes(acked), c.feed.lag.Latency()
	if seconds > 0 {
		out.Rate = float64(out.Changes) / seconds
	}
	switch lag := time.Duration(out.Lag.P99 * 1000); {
	case c.feed.lag.Count() == 0:
		out.Fault("nothing was measured: no change reached the edge")
	case lag > c.config.MaxLag:
		out.Fault("the edge did not keep up: p99 of the time until changes took effect was %v; the limit is %v", lag, c.config.MaxLag)
	}
	if c.feed.gone > 0 {
		out.Fault("the edge lost its connection to the feed %d times", c.feed.gone)
	}
	out.Checked, out.Changed, out.Wrong = c.checks.visits, c.checks.changed, c.checks.wrong
	switch {
	case c.checks.failed > 0:
		out.Fault("%d visits for comparison failed: %v", c.checks.failed, c.checks.failure)
	case c.checks.visits == 0:
		out.Fault("no responses were compared")
	}
	if c.checks.wrong > 0 {
		out.Fault("%d of %d responses were wrong: %s", c.checks.wrong, c.checks.visits, c.checks.example)
	}
	return c.sumUpMemory(ctx, out)
}

func (c *churning) sumUpMemory(ctx context.Context, out *report.Churn) error {
	after, err := c.look(ctx)
	if err != nil {
		return err
	}
	before := c.memory.before
	out.Memory = c.memory.looks
	out.Folds = after.Folds - before.Folds
	out.FoldsFailed, out.Quarantines = after.foldsFailed-before.foldsFailed, after.quarantines-before.quarantines
	if out.FoldsFailed+out.Quarantines > 0 {
		out.Fault("%d folds failed and %d table files were damaged", out.FoldsFailed, out.Quarantines)
	}
	if c.memory.failure != nil {
		out.Fault("the edge's memory could not be sampled: %v", c.memory.failure)
	}
	if c.config.JudgeMemory {
		out.JudgeMemory()
	}
	return nil
}
