package bulk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/feature/transfer/exchange/compare"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

const (
	// comparedAtOnce is how many links are requested concurrently, and comparePause the time
	// between two requests to the old service.
	comparedAtOnce = 8
	comparePause   = time.Second / 10
	// Until the old service has proved that it has the links, it gets one request per proofPause,
	// and no more than maxProof in total.
	proofPause = time.Second
	maxProof   = 10
	// busyTries is how often a link is requested while the old service is busy.
	busyTries = 3
)

// Comparison requests links from two services to compare where they lead.
type Comparison struct {
	Name string // of the old service, for messages
	Old  func(context.Context, link.Slug) compare.Answer
	Here func(context.Context, link.Key) compare.Answer
}

// comparing is a running comparison.
type comparing struct {
	*importRun
	*Comparison
	pace pace

	proved       bool // the old service has the links; set before concurrent requests begin
	asked, right int  // links requested for the proof, and those that lead where the file says
	requests     int  // made for the proof
	wrong        string
}

// compareRows compares the links of the file's rows instead of importing them.
func (m *importRun) compareRows(ctx context.Context, c *Comparison) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	defer context.AfterFunc(ctx, m.file.Stop)()
	run := &comparing{importRun: m, Comparison: c, pace: pace{pause: proofPause}}
	var asking sync.WaitGroup
	err := run.each(ctx, &asking)
	if err != nil {
		fail(err) // cancels the others
	}
	asking.Wait()
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return err
}

// each reads the file and compares its links: sequentially until the old service is proved to have
// them, then concurrently.
func (c *comparing) each(ctx context.Context, asking *sync.WaitGroup) error {
	places := make(chan struct{}, comparedAtOnce)
	last := uint64(0)
	for ctx.Err() == nil {
		row, err := c.reader.Read()
		if errors.Is(err, io.EOF) {
			return c.judge()
		}
		if err != nil {
			return &fileError{row: last, err: err}
		}
		last = row.Number
		if row.Link.Domain == "" {
			row.Link.Domain = c.links.Default
		}
		key, err := keyOf(&row.Link)
		if _, ours := c.links.Domains[key.Domain]; row.Err != nil || err != nil || !ours || row.Link.URL == "" || key.Slug.IsPrefix() {
			c.note(&row, func(job *statepb.Import) { job.Skipped++ })
			continue
		}
		if !c.proved {
			if err := c.prove(ctx, &row, key); err != nil {
				return err
			}
			continue
		}
		select {
		case places <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
		asking.Go(func() {
			defer func() { <-places }()
			if old, err := c.askOld(ctx, row.Link.Slug); err == nil {
				c.hold(&row, old, c.Here(ctx, key))
			}
		})
	}
	return ctx.Err()
}

// prove compares one of the first links.
func (c *comparing) prove(ctx context.Context, row *exchange.Row, key link.Key) error {
	here := c.Here(ctx, key)
	if here.Err != nil {
		return here.Err // nothing can be compared
	}
	old, err := c.askOld(ctx, row.Link.Slug)
	if err != nil {
		return err
	}
	c.asked++
	c.requests += old.Requests
	if old.LeadsTo(row.Link.URL) {
		c.right++
	} else if c.wrong == "" {
		c.wrong = fmt.Sprintf("it responds to %q with %s", shortened(string(row.Link.Slug)), said(old))
	}
	c.hold(row, old, here)
	if c.requests+2 > maxProof { // a link may take two
		return c.judge()
	}
	return nil
}

// judge fails if less than half of the first links lead where the file says: then the address is
// not that of the old service, and must not get more requests.
func (c *comparing) judge() error {
	if c.proved {
		return nil
	}
	if 2*c.right < c.asked {
		return &Error{Invalid, "these links are not at " + c.Name + "; " + c.wrong}
	}
	c.proved, c.pace.pause = true, comparePause
	return nil
}

// askOld requests a link from the old service at the permitted pace, and retries later if the
// service is busy.
func (c *comparing) askOld(ctx context.Context, slug link.Slug) (answer compare.Answer, err error) {
	for range busyTries {
		if err := c.pace.wait(ctx); err != nil {
			return answer, err
		}
		answer = c.Old(ctx, slug)
		if answer.Requests > 1 {
			_ = c.pace.wait(ctx) // for the second request; the caller sees that ctx ended
		}
		if answer.Later == 0 || !c.proved {
			break
		}
		c.pace.rest(answer.Later)
	}
	return answer, ctx.Err()
}

// hold records the comparison of both answers for a link.
func (c *comparing) hold(row *exchange.Row, old, here compare.Answer) {
	c.note(row, func(job *statepb.Import) {
		if compare.Alike(old, here) {
			job.Unchanged++
			return
		}
		job.Failed++
		if job.Notes++; len(c.notes) < state.MaxNotes {
			c.notes = append(c.notes, &statepb.RowNote{
				Row: row.Number, Failed: true, Slug: shortened(string(row.Link.Slug)), Field: "url", Text: "there: " + said(old) + "; here: " + said(here),
			})
		}
	})
}

// note counts a row.
func (c *comparing) note(row *exchange.Row, count func(*statepb.Import)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	count(c.job)
	c.job.Rows = max(c.job.Rows, row.Number)
}

// said returns the beginning of an answer, for messages.
func said(answer compare.Answer) string {
	if answer.Err != nil {
		return "no answer"
	}
	text := answer.String()
	if len(text) > 200 {
		text = text[:200] + "…"
	}
	return strings.ToValidUTF8(text, "")
}

// pace spaces out requests.
type pace struct {
	pause time.Duration // between two requests; only changed while none waits

	mu   sync.Mutex
	next time.Time
}

// wait blocks until the next request may be sent.
func (p *pace) wait(ctx context.Context) error {
	p.mu.Lock()
	turn := time.Now()
	if p.next.After(turn) {
		turn = p.next
	}
	p.next = turn.Add(p.pause)
	p.mu.Unlock()
	select {
	case <-time.After(time.Until(turn)):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// rest delays all further requests for a while.
func (p *pace) rest(while time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if until := time.Now().Add(while); until.After(p.next) {
		p.next = until
	}
}
