package linkcheck

import (
	"context"
	"net/url"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/state"
)

const (
	// maxHosts limits the hosts in memory, maxWaiting the queued targets, and
	// maxQueue those of one host.
	maxHosts   = 50_000
	maxWaiting = 5_000
	maxQueue   = 500
	// A failing host gets no requests for minBackoff, which doubles up to
	// maxBackoff.
	minBackoff = time.Minute
	maxBackoff = time.Hour
	// maxRetryAfter bounds a host's Retry-After.
	maxRetryAfter = 24 * time.Hour
)

// target is a link being checked, one of its addresses after the other.
type target struct {
	state.Checked
	index        int    // index of the address that is being checked
	inconclusive bool   // an earlier address had an inconclusive result
	url          string // canonical: the address, or where it redirects to
	origin       string // scheme, host and port of url
	hops         int    // redirects so far
}

// host is a host with queued targets, or one that is backed off.
type host struct {
	queue []target
	busy  bool // a goroutine checks its targets

	until   time.Time     // end of the backoff
	backoff time.Duration // its minimum length; doubles with each failure
	origin  string        // unreachable during the backoff: all its targets are gone
	failure string        // why it is unreachable; "": it is not
}

// gone returns why a target is gone, if that is known without a request.
func (h *host) gone(t target) string {
	if t.origin != h.origin {
		return ""
	}
	return h.failure
}

// enqueueTarget queues a target, if there is room.
func (c *Checker) enqueueTarget(ctx context.Context, t target) {
	u, err := url.Parse(t.url)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" {
		c.handleResult(ctx, t, finding{conclusive: true}) // an app's URL: nothing to request
		return
	}
	t.origin = u.Scheme + "://" + u.Host
	if queued, failure := c.enqueue(ctx, u.Hostname(), t); !queued {
		c.handleResult(ctx, t, finding{conclusive: failure != "", failure: failure})
	}
}

// enqueue puts a target into its host's queue, if there is room and the host is not
// backed off. If the host was just found unreachable, it returns the failure
// instead.
func (c *Checker) enqueue(ctx context.Context, name string, t target) (queued bool, failure string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.hosts[name]
	switch {
	case h == nil && len(c.hosts) >= maxHosts:
		return false, ""
	case h == nil:
		h = &host{}
		c.hosts[name] = h
	case time.Now().Before(h.until):
		return false, h.gone(t)
	}
	if len(h.queue) >= maxQueue || c.waiting >= maxWaiting {
		return false, ""
	}
	h.queue = append(h.queue, t)
	c.waiting++
	if !h.busy {
		h.busy = true
		c.working.Go(func() { c.checkHost(ctx, h) })
	}
	return true, ""
}

// next removes the next target from a host's queue; if there is none, the host
// is no longer busy.
func (c *Checker) next(h *host) (t target, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(h.queue) == 0 {
		h.busy = false
		return t, false
	}
	t, h.queue = h.queue[0], h.queue[1:]
	c.waiting--
	return t, true
}

// checkHost checks a host's queued targets one after the other.
func (c *Checker) checkHost(ctx context.Context, h *host) {
	for {
		t, ok := c.next(h)
		if !ok {
			return
		}
		found := c.check(ctx, t)
		c.mu.Lock()
		waited := h.update(t, found)
		c.waiting -= len(waited)
		c.mu.Unlock()
		if found.moved != "" {
			next := t
			next.url, next.hops = found.moved, t.hops+1
			c.enqueueTarget(ctx, next)
		} else {
			c.handleResult(ctx, t, found)
		}
		for _, t := range waited {
			failure := h.gone(t)
			c.handleResult(ctx, t, finding{conclusive: failure != "", failure: failure})
		}
		if !repeat.Sleep(ctx, c.config.Pause) {
			return
		}
	}
}

// update updates the host's backoff from a finding. If the host is backed off, it
// returns the targets that were queued.
func (h *host) update(t target, found finding) (waited []target) {
	if !found.backOff {
		h.backoff, h.failure = 0, ""
		return nil
	}
	h.backoff = min(maxBackoff, max(minBackoff, 2*h.backoff))
	h.until = time.Now().Add(max(h.backoff, min(found.wait, maxRetryAfter)))
	h.origin, h.failure = t.origin, found.failure
	waited, h.queue = h.queue, nil
	return waited
}

// pruneHosts removes idle hosts; after a backoff it keeps them for a while, so that
// the next backoff is longer.
func (c *Checker) pruneHosts() {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	for name, h := range c.hosts {
		if !h.busy && now.After(h.until.Add(h.backoff)) {
			delete(c.hosts, name)
		}
	}
}
