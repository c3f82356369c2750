package linkcheck

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"syscall"
	"time"

	"suodi/control/lib/dial"
	"suodi/control/lib/repeat"
	"suodi/control/lib/retryafter"
	"suodi/control/protocol/link"
)

const (
	// maxHops is how many redirects are followed; a destination with more counts
	// as unknown.
	maxHops = 5
	// maxBody is how much of a response body is read, in bytes.
	maxBody = 4 << 10
	// networkProofAge is how recent another host's response must be to prove that
	// our own network works.
	networkProofAge = 5 * time.Minute
)

// finding is the result of requesting a URL.
type finding struct {
	conclusive bool          // the result is conclusive
	failure    string        // why the destination is gone; "": it exists, or that is unknown
	moved      string        // where it redirects to; "": nowhere
	backOff    bool          // send the host no requests for a while
	wait       time.Duration // at least this long
}

// check requests a target: with HEAD, and with GET if HEAD is refused, as it often
// is.
func (c *Checker) check(ctx context.Context, t target) finding {
	found, again := c.request(ctx, http.MethodHead, t)
	if again && repeat.Sleep(ctx, c.config.Pause) {
		found, _ = c.request(ctx, http.MethodGet, t)
	}
	return found
}

// request sends one request; again reports whether another method may get a
// different response.
func (c *Checker) request(ctx context.Context, method string, t target) (found finding, again bool) {
	select {
	case c.requestSlots <- struct{}{}:
		defer func() { <-c.requestSlots }()
	case <-ctx.Done():
		return finding{}, false
	}
	r, err := http.NewRequestWithContext(ctx, method, t.url, http.NoBody)
	if err != nil {
		return finding{}, false
	}
	r.Header.Set("User-Agent", c.config.Agent+" (checks whether links still work)")
	response, err := c.client.Do(r)
	if err != nil {
		return c.failed(ctx, err)
	}
	_, _ = io.CopyN(io.Discard, response.Body, maxBody) // so that the connection can be reused
	_ = response.Body.Close()
	c.answered.Store(time.Now().UnixNano())
	return interpret(response, t.hops)
}

// interpret interprets a response.
func interpret(response *http.Response, hops int) (found finding, again bool) {
	switch status := response.StatusCode; {
	case status == http.StatusTooManyRequests, status >= 500:
		wait, _ := retryafter.Parse(response.Header.Get("Retry-After"), time.Now())
		return finding{backOff: true, wait: wait}, status != http.StatusTooManyRequests && status != http.StatusServiceUnavailable
	case status == http.StatusNotFound, status == http.StatusGone:
		return finding{conclusive: true, failure: fmt.Sprintf("it answers %d", status)}, true
	case status >= 400:
		return finding{conclusive: true}, true
	case status >= 300 && response.Header.Get("Location") != "":
		to, err := response.Location()
		if err != nil || hops == maxHops {
			return finding{}, false
		}
		next, err := link.ParseDestination(to.String(), link.DestinationPolicy{})
		return finding{moved: next.URL, conclusive: err != nil}, false // a redirect to an app: the destination exists
	}
	return finding{conclusive: true}, false
}

// failed interprets a request without a response.
func (c *Checker) failed(ctx context.Context, err error) (found finding, again bool) {
	var unknown *net.DNSError
	var timeout net.Error
	switch {
	case ctx.Err() != nil, errors.Is(err, dial.ErrForbidden):
		return finding{}, false
	case errors.As(err, &unknown) && unknown.IsNotFound:
		return finding{conclusive: true, failure: "its host has no address", backOff: true}, false
	case errors.Is(err, syscall.ECONNREFUSED):
		return finding{conclusive: true, failure: "its host refuses connections", backOff: true}, false
	case errors.As(err, &timeout) && timeout.Timeout(), errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		if time.Since(time.Unix(0, c.answered.Load())) > networkProofAge {
			return finding{backOff: true}, false
		}
		return finding{conclusive: true, failure: "its host does not respond", backOff: true}, false
	}
	return finding{}, true
}
