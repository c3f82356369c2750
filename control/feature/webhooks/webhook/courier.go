package webhook

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/state/statepb"
)

const (
	// mostAtOnce is how many requests a receiver gets at once. It begins with firstAtOnce; each
	// success adds one, each failure halves the number.
	mostAtOnce, firstAtOnce = 64, 8
	// readAtOnce is how many events are read at once, and maxRead how many are kept in memory.
	readAtOnce, maxRead = 256, 10_000
	// maxRequest is the size from which on no event is added to a request or a record, in bytes.
	maxRequest = 256 << 10
	// tolerated is how many events may fail at a time until the receiver is taken for the cause, and not
	// the events.
	tolerated = 2
)

// courier delivers the events of one webhook. All fields belong to run.
type courier struct {
	*Dispatcher
	outbox   Outbox
	stopped  chan struct{}
	stopOnce sync.Once
	ended    chan struct{} // closed when run has returned

	events   []*event // read and not delivered, in order
	read     uint64   // number of the last event that was read
	readNext time.Time
	filled   uint64 // number of the last event that was asked to be filled
	sending  uint64 // number of an event that another leader may be sending; 0: none

	flying, atOnce int // requests: in flight, and allowed
	results        chan result
	failures       int       // in a row, while more than tolerated events failed
	next           time.Time // no request before

	notes   Notes
	noted   chan error
	noting  bool
	idle    time.Time // since when there has been nothing to do
	pending Notes     // being recorded
}

// event is a waiting event.
type event struct {
	Waiting
	links    []string // those that it is about
	all      bool     // it may be about any link
	flying   bool
	failures int
	next     time.Time // no attempt before
	passed   bool      // later events do not wait for it
}

// result is what became of a request.
type result struct {
	events []*event
	status int
	took   time.Duration
	err    error
}

func newCourier(d *Dispatcher, o Outbox) *courier {
	c := &courier{
		Dispatcher: d,
		outbox:     o,
		stopped:    make(chan struct{}),
		ended:      make(chan struct{}),
		results:    make(chan result, mostAtOnce),
		noted:      make(chan error, 1),
		atOnce:     1,
	}
	if c.parallel() {
		c.atOnce = firstAtOnce
	}
	return c
}

// parallel reports whether events of different links may be delivered at once.
func (c *courier) parallel() bool {
	return c.outbox.Webhook.GetParallel() && c.outbox.Webhook.GetFormat() == Generic && !c.outbox.InOrder
}

// stop makes run return as soon as the requests in flight have ended and are recorded.
func (c *courier) stop() { c.stopOnce.Do(func() { close(c.stopped) }) }

// run delivers events until there are none.
func (c *courier) run(ctx context.Context) {
	defer close(c.ended)
	c.idle = c.config.Now()
	stopped := c.stopped
	for {
		wake := c.config.Now().Add(c.config.Every)
		if stopped != nil && ctx.Err() == nil {
			wake = c.send(ctx)
		}
		c.note(ctx)
		if c.flying == 0 && !c.noting && (stopped == nil || ctx.Err() != nil || len(c.events) == 0 && c.config.Now().Sub(c.idle) > 2*c.config.Every) {
			return
		}
		timer := time.NewTimer(max(0, wake.Sub(c.config.Now())))
		select {
		case r := <-c.results:
			c.take(ctx, r)
			for len(c.results) > 0 {
				c.take(ctx, <-c.results)
			}
		case err := <-c.noted:
			c.endNote(ctx, err, stopped == nil)
		case <-timer.C:
		case <-stopped:
			stopped = nil
		}
		timer.Stop()
	}
}

// send starts as many requests as possible, and returns when to try again.
func (c *courier) send(ctx context.Context) (wake time.Time) {
	now := c.config.Now()
	for c.flying < c.atOnce {
		if now.Before(c.next) {
			return c.next
		}
		events, due, blocked := c.pick(now)
		if len(events) == 0 {
			if blocked || len(c.events) >= maxRead { // further events would have to wait
				if due.IsZero() {
					due = now.Add(c.config.Every) // or until a request in flight ends
				}
				return due
			}
			if now.Before(c.readNext) {
				return earlier(due, c.readNext)
			}
			c.refill(ctx)
			continue
		}
		if c.dropWithdrawn(ctx, events) {
			continue
		}
		once := c.once(events[0].Event)
		if once && (c.noting || len(c.notes.Tries) > 0 || c.notes.Fill != 0) { // a later note would say that nothing is being sent
			return now.Add(c.config.Every)
		}
		if wait := c.claim(c.outbox.Webhook); wait > 0 {
			return now.Add(wait)
		}
		c.flying++
		c.idle = now
		for _, e := range events {
			e.flying = true
		}
		go func() {
			began, status, err := time.Now(), 0, error(nil)
			if once {
				err = c.config.Store.Note(ctx, c.outbox.Webhook, Notes{Sending: events[0].Number})
			}
			if err == nil {
				status, err = c.try(ctx, c.outbox.Webhook, events)
			}
			c.results <- result{events: events, status: status, took: time.Since(began), err: err}
		}()
	}
	return now.Add(c.config.Every)
}

// dropWithdrawn forgets those of the events that have left the outbox since they were read, and reports whether there
// were any. A campaign's report is withdrawn when its recipient is removed, and may have been retried for days by then.
func (c *courier) dropWithdrawn(ctx context.Context, events []*event) (dropped bool) {
	for _, e := range events {
		if e.Event.GetCampaign() == "" {
			continue
		}
		next, err := c.config.Store.Events(ctx, c.outbox.Webhook, e.Number-1, 1)
		if err == nil && (len(next) == 0 || next[0].Number != e.Number) {
			c.remove(e)
			dropped = true
		}
	}
	return dropped
}

// once reports whether an event must not arrive twice: chats and mailboxes show a campaign's report again, while others
// know its id.
func (c *courier) once(e *statepb.Event) bool {
	return e.GetType() == "campaign.report" && c.outbox.Webhook.GetFormat() != Generic
}

// errUnknown is why such an event is given up: it usually arrived, as recording that takes longer than sending it.
var errUnknown = errors.New("the control node stopped while sending this; it probably arrived, so it will not be sent again")

func earlier(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}
	return a
}

// refill reads further events.
func (c *courier) refill(ctx context.Context) {
	c.readNext = c.config.Now().Add(c.config.Every / 10)
	if c.notes.Fill != 0 || c.pending.Fill != 0 {
		return
	}
	more, err := c.config.Store.Events(ctx, c.outbox.Webhook, c.read, readAtOnce)
	if err != nil {
		c.config.Logger.Warn("cannot read a webhook's events, retrying", "webhook", c.outbox.Webhook.GetName(), "error", err)
		return
	}
	c.sending = 0
	for _, w := range more {
		if w.Event.GetType() == "clicks" && len(w.Event.GetLinks()) == 0 && w.Number != c.filled {
			if !c.outbox.InOrder { // else it is filled when it is the oldest
				c.notes.Fill, c.filled = w.Number, w.Number
			}
			return
		}
		if !w.Sending.IsZero() {
			if now := c.config.Now(); now.Sub(w.Sending) < 2*c.config.Timeout { // whoever sends it may still record the result
				c.sending, c.readNext = w.Number, now.Add(c.config.Every)
				return
			}
			c.read = w.Number
			c.notes.Tries = append(
				c.notes.Tries,
				Try{Number: w.Number, Done: true, Delivery: &statepb.Delivery{Event: w.Event, Error: errUnknown.Error(), GivenUp: true}},
			)
			continue
		}
		c.read = w.Number
		c.events = append(c.events, newEvent(w))
	}
	if len(more) == readAtOnce {
		c.readNext = time.Time{}
	}
}

func newEvent(w Waiting) *event {
	e := &event{Waiting: w, all: w.Event.GetCount() > uint64(len(w.Event.GetLinks()))}
	for _, l := range w.Event.GetLinks() {
		e.links = append(e.links, l.GetDomain()+"/"+l.GetSlug())
		if l.GetId() != 0 { // the same link under another slug
			e.links = append(e.links, strconv.FormatUint(l.GetId(), 36))
		}
	}
	return e
}

// pick returns the events of the next request: the oldest that need not wait for others. If there is
// none, due is when one of those that failed may be tried again, zero if it is unknown, and blocked says
// that all later events have to wait for one of them.
func (c *courier) pick(now time.Time) (picked []*event, due time.Time, blocked bool) {
	most, size, parallel := max(1, int(c.outbox.Webhook.GetBatch())), 0, c.parallel()
	busy := map[string]bool{}
	waits := func(e *event) bool {
		return e.all && len(busy) > 0 || slices.ContainsFunc(e.links, func(l string) bool { return busy[l] })
	}
	for _, e := range c.events {
		ready := !e.flying && !now.Before(e.next)
		if ready && !waits(e) && (len(picked) == 0 || e.failures == 0) {
			picked, size = append(picked, e), size+proto.Size(e.Event)
			if len(picked) == most || size > maxRequest || e.failures > 0 { // one that failed is tried alone: it may be why
				return picked, due, false
			}
			continue
		}
		if !e.flying && now.Before(e.next) {
			due = earlier(due, e.next)
		}
		if e.passed {
			continue
		}
		if !parallel || e.all {
			return picked, due, true
		}
		busy[""] = true // something is
		for _, l := range e.links {
			busy[l] = true
		}
	}
	return picked, due, false
}

// take records the result of a request.
func (c *courier) take(ctx context.Context, r result) {
	c.flying--
	c.pace(c.outbox.Webhook)
	for _, e := range r.events {
		e.flying = false
	}
	if ctx.Err() != nil && r.err != nil {
		return // the next leader retries
	}
	now := c.config.Now()
	refused := refusalOf(r.err)
	lost := false
	for _, e := range r.events {
		try := Try{Number: e.Number, Delivery: &statepb.Delivery{Event: e.Event, Status: uint32(r.status), Took: int64(r.took)}}
		switch {
		case r.err == nil:
			try.Done = true
		case refused == forGood && len(r.events) == 1, c.isTooOld(ctx, e.Event):
			try.Done, try.Delivery.GivenUp, lost = true, true, true
		}
		if r.err != nil {
			try.Delivery.Error = shorten(r.err.Error())
			e.failures++
			e.next = now.Add(c.pause(e.failures))
			e.passed = (refused == thisText || refused == thisAddress) && !c.outbox.InOrder
		}
		if try.Done {
			c.remove(e)
		}
		c.notes.Tries = append(c.notes.Tries, try)
	}
	if r.err == nil {
		c.failures = 0
		if c.parallel() {
			c.atOnce = min(mostAtOnce, c.atOnce+1)
		}
		return
	}
	c.reportFailure(c.outbox.Webhook.GetName(), r.err)
	if lost {
		return // the next event is tried at once
	}
	c.atOnce = max(1, c.atOnce/2)
	failing := 0
	for _, e := range c.events {
		failing += min(1, e.failures)
	}
	if failing > tolerated && (c.parallel() || refused == thisText) {
		c.failures++
		c.next = now.Add(c.pause(c.failures))
	}
}

func (c *courier) remove(e *event) {
	c.events = slices.DeleteFunc(c.events, func(other *event) bool { return other == e })
}

// pause returns how long to wait after a number of failures in a row.
func (c *courier) pause(failures int) time.Duration {
	pause := min(c.config.Longest, c.config.First<<min(failures-1, 20))
	return pause/2 + rand.N(pause/2+1)
}

// note records what has happened since the last time, as much as fits into an entry of the Raft log,
// while no other record is being written.
func (c *courier) note(ctx context.Context) {
	if c.noting || len(c.notes.Tries) == 0 && c.notes.Fill == 0 || ctx.Err() != nil {
		return
	}
	n := 0
	for size := 0; n < len(c.notes.Tries) && size < maxRequest; n++ {
		size += proto.Size(c.notes.Tries[n].Delivery)
	}
	notes := Notes{Tries: c.notes.Tries[:n:n], Fill: c.notes.Fill, Sending: c.sending}
	c.noting, c.pending, c.notes = true, notes, Notes{Tries: c.notes.Tries[n:]}
	go func() { c.noted <- c.config.Store.Note(ctx, c.outbox.Webhook, notes) }()
}

// endNote handles the end of a record. What could not be recorded is tried again, unless this node
// stopped leading: then the next leader repeats these events.
func (c *courier) endNote(ctx context.Context, err error, stopped bool) {
	c.noting = false
	notes := c.pending
	c.pending = Notes{}
	if err == nil {
		c.readNext = time.Time{}
		return
	}
	if ctx.Err() != nil || stopped {
		return
	}
	c.config.Logger.Warn("cannot record webhook deliveries, retrying", "webhook", c.outbox.Webhook.GetName(), "error", err)
	c.notes.Tries = append(notes.Tries, c.notes.Tries...)
	c.notes.Fill = max(notes.Fill, c.notes.Fill)
	c.next = c.config.Now().Add(c.config.Every)
}
