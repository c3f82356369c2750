package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
)

const (
	// DefaultCheckEvery is the default of Config.CheckEvery.
	DefaultCheckEvery = 2 * time.Second
	checkTimeout      = 5 * time.Second // unless the site's timeout is shorter
	// checkAgent tells an origin's operator who is asking.
	checkAgent = "Suodi health check"
	// maxReported is how many servers Servers returns.
	maxReported = 256
)

var errUnhealthy = errors.New("its health path answers with status")

// keepChecking checks the server until ctx ends. No visitor has to find out whether one that is left out works again.
func (s *server) keepChecking(ctx context.Context) {
	every := s.proxy.config.CheckEvery
	if s.outage.Load().isConfirmed() {
		repeat.Sleep(ctx, min(every, firstPause))
	}
	for ctx.Err() == nil {
		before := s.outage.Load()
		err := s.check(ctx)
		if ctx.Err() == nil {
			s.noteCheck(before, err)
		}
		repeat.Sleep(ctx, every)
	}
}

// noteCheck acts on the result of a check that began during an outage, or while there was none.
func (s *server) noteCheck(during *outage, err error) {
	switch {
	case err == nil:
		s.isKnown.Store(true)
		if during != nil && !time.Now().Before(during.until) {
			s.bringBack()
		}
	case isEdgesFault(err):
	case errors.Is(err, errUnhealthy):
		s.leaveOut(outageUnhealthy, err)
	case errors.Is(err, errUnreachable):
		s.leaveOut(outageUnreachable, err)
	default:
		s.leaveOut(outageUnanswered, err)
	}
}

// check asks for the health path over a connection of its own. Without one, any answer for the pool's path will do.
func (s *server) check(ctx context.Context) error {
	pool := s.pool.Load()
	timeout := min(checkTimeout, pool.origin.timeout)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	c, _, err := s.endpoint.connect(ctx, timeout)
	if err != nil {
		return err
	}
	x := &exchange{connection: c, turns: s.proxy.closing}
	response, err := x.begin(pool.checkRequest().WithContext(ctx))
	if err != nil && ctx.Err() != nil {
		return errOriginSilent
	}
	if err != nil {
		return err
	}
	discard(response)
	if pool.settings.GetHealthPath() != "" && response.StatusCode >= http.StatusBadRequest {
		return fmt.Errorf("%w %d", errUnhealthy, response.StatusCode)
	}
	return nil
}

func (p *pool) checkRequest() *http.Request {
	method, target := http.MethodGet, p.settings.GetHealthPath()
	if target == "" {
		top := url.URL{Path: p.settings.GetPath() + "/"}
		method, target = http.MethodHead, top.EscapedPath()
	}
	request := p.ownRequest(&answer.Passage{Host: p.origin.site.Domain, Encrypted: true}, method, target)
	request.Header.Set("User-Agent", checkAgent)
	request.Close = true
	return request
}

// Servers returns the state of the servers that have been asked or checked, failing ones first, and at most 256. It
// stays the same while no server fails or returns.
func (p *Proxy) Servers() []*feedpb.OriginServer {
	servers := p.knownServers()
	isWorking := func(s *feedpb.OriginServer) int64 { return 1 - min(s.GetFailingSince(), 1) }
	slices.SortFunc(servers, func(a, b *feedpb.OriginServer) int {
		return cmp.Or(cmp.Compare(isWorking(a), isWorking(b)), cmp.Compare(a.GetDomain(), b.GetDomain()),
			cmp.Compare(a.GetPath(), b.GetPath()), cmp.Compare(a.GetUrl(), b.GetUrl()))
	})
	return servers[:min(len(servers), maxReported)]
}

// knownServers returns the state of the servers that have answered or failed, in any order.
func (p *Proxy) knownServers() (servers []*feedpb.OriginServer) {
	for domain, o := range *p.origins.Load() {
		for s := range o.servers {
			state := &feedpb.OriginServer{Domain: domain, Path: s.path, Url: s.settings.url}
			out := s.outage.Load()
			if out.isConfirmed() {
				state.FailingSince, state.Failure = out.since.UnixNano(), out.reason
			}
			if out.isConfirmed() || s.isKnown.Load() {
				servers = append(servers, state)
			}
		}
	}
	return servers
}
