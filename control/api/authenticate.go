package api

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
)

type serviceKey struct{}

// serviceOf returns the service that received an authenticated request.
func serviceOf(ctx context.Context) *service { return ctx.Value(serviceKey{}).(*service) }

// openPaths are served without a token: health checks and documentation.
var openPaths = []string{
	"/", "/healthz", "/readyz", "/docs", "/openapi.json", "/openapi.yaml", "/openapi-3.0.json", "/openapi-3.0.yaml",
}

func isOpen(path string) bool { return slices.Contains(openPaths, path) }

// authenticate passes on requests with a valid token, within the token's rate limit, and those that need no token.
func (s *service) authenticate(next http.Handler, needsNoToken func(*http.Request) bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		peer := peerOf(r)
		caller := endpoint.NewCaller(r, peer, s.clientOf(r, peer)).AtOrigin(s.origin, r)
		w.Header().Set("X-Request-Id", caller.RequestID())
		if isOpen(r.URL.Path) {
			next.ServeHTTP(w, r)
			return
		}
		caller, refused := s.identify(r, caller)
		lacksToken := refused != nil && refused.status == http.StatusUnauthorized && r.Header.Get("Authorization") == ""
		if lacksToken && needsNoToken(r) {
			refused = s.checkSameSite(r)
		}
		writer, isBounded := w.(*boundedWriter)
		if isBounded {
			writer.request = "authenticate" // until it is known what the request is for
		}
		if refused != nil {
			s.Refused.Note(caller, refused.why)
			refused.answer(w, r)
			return
		}
		if !s.allow(w, r, caller) {
			return
		}
		ctx, done := s.beginRequest(r.Context(), caller)
		defer done()
		if isBounded {
			writer.endWith(ctx)
		}
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}

// beginRequest returns the context in which a caller's request is answered, which ends if their token is revoked. Done
// must be called afterwards.
func (s *service) beginRequest(ctx context.Context, caller endpoint.Caller) (_ context.Context, done func()) {
	if opener := caller.Session().GetSession().GetToken(); opener != nil {
		s.uses.note(opener, time.Now())
	}
	ctx = context.WithValue(ctx, serviceKey{}, s)
	ctx = endpoint.WithOperations(ctx, s.operations)
	ctx = endpoint.WithCaller(ctx, caller)
	return s.uses.begin(ctx, caller.TokenHash(), time.Now())
}

// clientOf returns the address of a client behind trusted proxies. The nearest proxy wrote the end of
// X-Forwarded-For; what precedes the first address that is not a proxy's may be forged.
func (s *service) clientOf(r *http.Request, nearest netip.Addr) netip.Addr {
	entries := strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")
	for _, entry := range slices.Backward(entries) {
		if !s.isProxy(nearest) {
			break
		}
		address, err := parseForwarded(strings.TrimSpace(entry))
		if err != nil {
			break
		}
		nearest = address.Unmap().WithZone("")
	}
	return nearest
}

func (s *service) isProxy(address netip.Addr) bool {
	return slices.ContainsFunc(s.proxies, func(network netip.Prefix) bool { return network.Contains(address) })
}

// parseForwarded parses an entry of X-Forwarded-For, to which some proxies add the port.
func parseForwarded(entry string) (netip.Addr, error) {
	if withPort, err := netip.ParseAddrPort(entry); err == nil {
		return withPort.Addr(), nil
	}
	return netip.ParseAddr(entry)
}

// peerOf returns the address that connected.
func peerOf(r *http.Request) netip.Addr {
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return netip.Addr{} // a listener of another kind
	}
	return from.Addr().Unmap().WithZone("")
}

// allow counts a request against its token's rate limit, and answers 429 when that is exceeded.
// The headers are those of draft-ietf-httpapi-ratelimit-headers-10.
func (s *service) allow(w http.ResponseWriter, r *http.Request, caller endpoint.Caller) bool {
	if caller.Holder() == nil || caller.Holder().Token.GetRate() <= 0 {
		return true
	}
	token := caller.Holder().Token
	rate := auth.Rate{PerSecond: token.GetRate(), Burst: int(token.GetBurst())}
	allowance := s.limiter.Take(token.GetId(), rate, time.Now())
	window := math.Ceil(float64(rate.Burst) / rate.PerSecond)
	w.Header().Set("RateLimit-Policy", fmt.Sprintf(`"token";q=%d;w=%.0f`, rate.Burst, window))
	w.Header().Set("RateLimit", fmt.Sprintf(`"token";r=%d;t=%s`, allowance.Left, endpoint.Seconds(allowance.Full)))
	if allowance.OK {
		return true
	}
	wait := endpoint.Seconds(allowance.Retry)
	w.Header().Set("Retry-After", wait)
	writeProblem(w, r, http.StatusTooManyRequests, fmt.Sprintf(
		"the token is limited to %g requests per second and %d at once; wait %s s", rate.PerSecond, rate.Burst, wait))
	return false
}
