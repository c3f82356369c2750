package webhook

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/state/statepb"
)

// Config configures a Dispatcher; zero means the default.
type Config struct {
	Store     Store             // required
	Transport http.RoundTripper // required; must be safe for URLs that users enter
	Every     time.Duration     // how often outboxes are polled; default 500 ms
	First     time.Duration     // pause after the first failure, doubled after each further one; default 2 s
	Longest   time.Duration     // longest pause; default 1 h
	Timeout   time.Duration     // of an attempt; default 10 s
	GiveUp    time.Duration     // age at which an event is given up, three times as much for weekly reports; default 24 h
	Now       func() time.Time  // default time.Now
	// SlotLink returns the link with which staff replace the code of a group; nil: messages
	// contain none.
	SlotLink func(ctx context.Context, domain, slug string, slot uint32) string
	// Mail sends a message; nil: webhooks with the format Mail fail.
	Mail func(ctx context.Context, to, subject, text string) error
	// ConfirmedTime returns the time that decides when events are given up, or an error while
	// the clock may be wrong; nil: Now is always right.
	ConfirmedTime func(context.Context) (time.Time, error)
	Logger        *slog.Logger // nil discards
}

func (c Config) withDefaults() Config {
	for field, value := range map[*time.Duration]time.Duration{
		&c.Every: 500 * time.Millisecond, &c.First: 2 * time.Second, &c.Longest: time.Hour, &c.Timeout: 10 * time.Second, &c.GiveUp: 24 * time.Hour,
	} {
		if *field == 0 {
			*field = value
		}
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.ConfirmedTime == nil {
		c.ConfirmedTime = func(context.Context) (time.Time, error) { return c.Now(), nil }
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c
}

// Dispatcher delivers events. It has a courier for each webhook with waiting events, so that a slow one
// does not delay others.
type Dispatcher struct {
	config Config
	client *http.Client

	couriers map[string]*courier // by webhook; only Run uses them

	mu       sync.Mutex
	free     map[string]time.Time // by URL: when the service accepts the robot's next message
	outboxes []Outbox             // at the last poll
	reports  map[string]*report   // by webhook
}

// New returns a dispatcher; Run starts it.
func New(config Config) *Dispatcher {
	config = config.withDefaults()
	return &Dispatcher{config: config, couriers: map[string]*courier{}, free: map[string]time.Time{}, reports: map[string]*report{}, client: &http.Client{
		Transport: config.Transport, Timeout: config.Timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// Run delivers events until ctx ends.
func (d *Dispatcher) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	repeat.NowAndEvery(ctx, d.config.Every, func() {
		if err := d.config.Store.Expire(ctx); err != nil && ctx.Err() == nil {
			d.config.Logger.Warn("cannot create events for expired links, retrying", "error", err)
		}
		outboxes, err := d.config.Store.Outboxes(ctx)
		if err != nil {
			if ctx.Err() == nil {
				d.config.Logger.Warn("cannot read webhook outboxes, retrying", "error", err)
			}
		} else {
			d.report(outboxes)
			d.employ(ctx, outboxes, &running)
		}
	})
}

// employ starts couriers for webhooks with waiting events, and stops those whose webhook was changed,
// paused or deleted, or belongs to another leader now. A changed one gets a new courier when the requests
// of the old one have ended.
func (d *Dispatcher) employ(ctx context.Context, outboxes []Outbox, running *sync.WaitGroup) {
	wanted := map[string]Outbox{}
	for _, o := range outboxes {
		if !o.Webhook.GetPaused() && !o.Orphaned {
			wanted[o.Webhook.GetName()] = o
		}
	}
	for name, c := range d.couriers {
		if o, ok := wanted[name]; !ok || o.Revision != c.outbox.Revision || o.InOrder != c.outbox.InOrder {
			c.stop()
		}
		select {
		case <-c.ended:
			delete(d.couriers, name)
		default:
		}
	}
	for name, o := range wanted {
		if d.couriers[name] == nil && o.Waiting > 0 {
			c := newCourier(d, o)
			d.couriers[name] = c
			running.Go(func() { c.run(ctx) })
		}
	}
}

// claim returns how long a robot's service accepts no message yet. If it accepts one now, the next must
// wait: all webhooks with the same robot share its limit.
func (d *Dispatcher) claim(w *statepb.Webhook) time.Duration {
	interval := intervals[w.GetFormat()]
	if interval == 0 {
		return 0
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.config.Now()
	if wait := d.free[w.GetUrl()].Sub(now); wait > 0 {
		return wait
	}
	d.free[w.GetUrl()] = now.Add(interval)
	return 0
}

// pace makes a robot's next message wait from the end of the last one.
func (d *Dispatcher) pace(w *statepb.Webhook) {
	if interval := intervals[w.GetFormat()]; interval > 0 {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.free[w.GetUrl()] = d.config.Now().Add(interval)
	}
}

// isTooOld reports whether an event must be given up.
func (d *Dispatcher) isTooOld(ctx context.Context, event *statepb.Event) bool {
	most := d.config.GiveUp
	if event.GetType() == "campaign.report" { // a day later it still tells something new
		most *= 3
	}
	old := func(now time.Time) bool { return now.Sub(time.Unix(0, event.GetAt())) >= most }
	if !old(d.config.Now()) {
		return false
	}
	now, err := d.config.ConfirmedTime(ctx)
	return err == nil && old(now)
}
