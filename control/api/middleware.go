package api

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/netip"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/chinese"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people"
	"suodi/control/lib/repeat"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type serviceKey struct{}

// serviceOf returns the service that received an authenticated request.
func serviceOf(ctx context.Context) *service { return ctx.Value(serviceKey{}).(*service) }

// isOpen reports whether a path is served without a token: health checks and documentation.
func isOpen(path string) bool {
	switch path {
	case "/", "/healthz", "/readyz", "/docs", "/openapi.json", "/openapi.yaml", "/openapi-3.0.json", "/openapi-3.0.yaml":
		return true
	}
	return false
}

// authenticate passes on requests with a valid token, within the token's rate limit.
//
// Requests for which open returns true need none.
func (s *service) authenticate(next http.Handler, open func(*http.Request) bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		peer := peerOf(r)
		c := endpoint.NewCaller(r, peer, s.clientOf(r, peer))
		w.Header().Set("X-Request-Id", c.RequestID())
		if isOpen(r.URL.Path) {
			next.ServeHTTP(w, r)
			return
		}
		refused := s.identify(r, &c)
		if refused != nil && refused.status == http.StatusUnauthorized && r.Header.Get("Authorization") == "" && open(r) {
			refused = nil
			if http.NewCrossOriginProtection().Check(r) != nil {
				refused = fromAnotherSite
			}
		}
		b, isBounded := w.(*boundedWriter)
		if isBounded {
			b.request = "authenticate" // until it is known what the request is for
		}
		if refused != nil {
			s.Refused.Note(c, refused.why)
			refused.answer(w, r)
			return
		}
		if !s.allow(w, r, c) {
			return
		}
		ctx := context.WithValue(r.Context(), serviceKey{}, s)
		ctx = endpoint.WithOperations(ctx, s.operations)
		ctx, done := s.uses.begin(endpoint.WithCaller(ctx, c), c.TokenHash(), time.Now())
		if by := c.Session().GetSession().GetToken(); by != nil {
			s.uses.note(by, time.Now())
		}
		defer done()
		if isBounded {
			b.endWith(ctx)
		}
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}

// clientOf returns the address of a client behind trusted proxies. The nearest proxy wrote the end of
// X-Forwarded-For; what precedes the first address that is not a proxy's may be forged.
func (s *service) clientOf(r *http.Request, nearest netip.Addr) netip.Addr {
	entries := strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")
	for i := len(entries) - 1; i >= 0 && slices.ContainsFunc(s.proxies, func(n netip.Prefix) bool { return n.Contains(nearest) }); i-- {
		entry := strings.TrimSpace(entries[i])
		address, err := netip.ParseAddr(entry)
		if withPort, other := netip.ParseAddrPort(entry); other == nil {
			address, err = withPort.Addr(), nil
		}
		if err != nil {
			break
		}
		nearest = address.Unmap().WithZone("")
	}
	return nearest
}

// peerOf returns the address that connected.
func peerOf(r *http.Request) netip.Addr {
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return netip.Addr{} // a listener of another kind
	}
	return from.Addr().Unmap().WithZone("")
}

// refusal is the response to a request that is not authenticated.
type refusal struct {
	status int
	detail string
	why    string        // for the audit log
	wait   time.Duration // before another try; 0: none
}

func (f *refusal) answer(w http.ResponseWriter, r *http.Request) {
	if f.status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", `Bearer realm="suodi"`)
	}
	if f.wait > 0 {
		w.Header().Set("Retry-After", endpoint.Seconds(f.wait))
	}
	writeProblem(w, r, f.status, f.detail)
}

var fromAnotherSite = &refusal{status: http.StatusForbidden, why: "from another site", detail: "a page on another site sent this request; only the console's own pages may act for the signed-in user"}

func unauthorized(why, detail string) *refusal {
	return &refusal{status: http.StatusUnauthorized, why: why, detail: detail}
}

// identify sets the caller of a request from its token, session or slot pass.
func (s *service) identify(r *http.Request, c *endpoint.Caller) *refusal {
	header := r.Header.Get("Authorization")
	scheme, token, _ := strings.Cut(header, " ")
	token = strings.TrimSpace(token)
	signedIn, err := r.Cookie(c.Cookie().Name)
	switch {
	case header == "" && err == nil:
		if http.NewCrossOriginProtection().Check(r) != nil {
			return fromAnotherSite
		}
		if token = signedIn.Value; !auth.IsGenerated(token) {
			return unauthorized("malformed cookie", "the session cookie is invalid; sign in again")
		}
	case header == "":
		return unauthorized("no token", "the request has no token; send it as \"Authorization: Bearer TOKEN\"")
	case len(r.Header.Values("Authorization")) > 1:
		return unauthorized("malformed header", "the request has several Authorization headers; send one that reads \"Bearer TOKEN\"")
	case !strings.EqualFold(scheme, "Bearer") || token == "":
		return unauthorized("malformed header", "the Authorization header must read \"Bearer TOKEN\"")
	}
	if auth.IsSlotPass(token) {
		return s.identifySlot(r.Context(), token, c)
	}
	hash := auth.Hash(token)
	if !auth.IsGenerated(token) {
		if wait, ok := s.Throttle.Turn(c.Address(), hash, time.Now()); !ok || !repeat.Sleep(r.Context(), wait) {
			return throttled(wait) // its address has failed logins
		}
	}
	now := time.Now()
	wait := s.Throttle.Wait(c.Address(), hash, now)
	failed := auth.Check(token)
	var found *statepb.Token
	var by *state.Holder
	if failed == nil {
		var err error
		if found, by, err = s.lookUpToken(r.Context(), hash, now); err != nil {
			model := endpoint.FromError(err)
			return &refusal{status: model.GetStatus(), detail: model.Error(), why: "state not readable"}
		}
	}
	why, detail := "", ""
	switch {
	case failed != nil:
		why, detail = "mistyped token", failed.Error()
	case found == nil:
		why, detail = "unknown token", "the token is unknown or revoked"
	case state.Expired(found, now.UnixNano()):
		*c = c.Named(found.GetId()) // for the log
		if s := found.GetSession(); s != nil && !s.GetCode() {
			return unauthorized("ended session", "the session has ended; sign in again")
		}
		return unauthorized("expired token", "the token expired at "+endpoint.OptionalTime(found.GetExpiresAt()).Format(time.RFC3339)+"; ask for a new one")
	}
	if why != "" && header == "" {
		// A browser whose session has ended keeps sending requests for a while. That is no
		// guessing, and must not keep its address from signing in again.
		return unauthorized("ended session", "the session has ended; sign in again")
	}
	if why != "" {
		s.Throttle.Fail(c.Address(), hash, now)
		if wait > 0 {
			return throttled(wait)
		}
		return unauthorized(why, detail)
	}
	if !auth.IsGenerated(token) {
		s.Throttle.Pass(c.Address(), hash, now)
	}
	if by == nil {
		return unauthorized("ended session", "the session has ended because its token or user is no longer valid; sign in again")
	}
	if s := found.GetSession(); s.GetWaits() && !s.GetCode() && r.URL.Path != "/v1/sessions/"+people.Current {
		return unauthorized("waiting session", "you are not signed in yet; confirm the sign-in where you created the code")
	}
	*c = c.WithToken(found, by)
	return nil
}

func throttled(wait time.Duration) *refusal {
	return &refusal{
		status: http.StatusTooManyRequests, wait: wait, why: "throttled",
		detail: "too many failed authentication attempts from this address; wait " + endpoint.Seconds(wait) + " s and check the token",
	}
}

// lookUpToken returns the token with a hash, nil for none, and its holder. It reads this node's own
// state first, and a linearizable one only when that lacks the token, which may be new.
func (s *service) lookUpToken(ctx context.Context, hash []byte, now time.Time) (found *statepb.Token, by *state.Holder, err error) {
	for _, read := range s.LocalThenLatest() {
		err = read(ctx, func(reader raftstore.Reader) (err error) {
			if found, err = state.GetToken(reader, hash); err == nil && found != nil {
				by, err = state.HolderOf(reader, found, now.UnixNano())
			}
			return err
		})
		if err != nil || by != nil {
			break
		}
	}
	return found, by, err
}

// allow counts a request against its token's rate limit, and answers 429 when that is exceeded.
// The headers are those of draft-ietf-httpapi-ratelimit-headers-10.
func (s *service) allow(w http.ResponseWriter, r *http.Request, c endpoint.Caller) bool {
	if c.Holder() == nil || c.Holder().Token.GetRate() <= 0 {
		return true
	}
	rate := auth.Rate{PerSecond: c.Holder().Token.GetRate(), Burst: int(c.Holder().Token.GetBurst())}
	a := s.limiter.Take(c.Holder().Token.GetId(), rate, time.Now())
	window := math.Ceil(float64(rate.Burst) / rate.PerSecond)
	w.Header().Set("RateLimit-Policy", fmt.Sprintf(`"token";q=%d;w=%.0f`, rate.Burst, window))
	w.Header().Set("RateLimit", fmt.Sprintf(`"token";r=%d;t=%s`, a.Left, endpoint.Seconds(a.Full)))
	if a.OK {
		return true
	}
	w.Header().Set("Retry-After", endpoint.Seconds(a.Retry))
	writeProblem(w, r, http.StatusTooManyRequests, fmt.Sprintf("the token is limited to %g requests per second and %d at once; wait %s s", rate.PerSecond, rate.Burst, endpoint.Seconds(a.Retry)))
	return false
}

// recover answers 500 when a request's handler panics.
func (s *service) recover(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			reason := recover()
			if reason == http.ErrAbortHandler { //nolint:errorlint // panics carry the value itself
				panic(reason)
			}
			if reason != nil {
				s.Logger.Error("request handler panicked", "request", w.Header().Get("X-Request-Id"), "path", r.URL.Path, "reason", reason, "stack", string(debug.Stack()))
				writeProblem(w, r, http.StatusInternalServerError, "the request failed because of an internal error; see the server's log for the reason")
			}
		}()
		next.ServeHTTP(w, r)
	})
}

// methods answers wrong methods with a problem instead of the mux's plain text.
func methods(mux *http.ServeMux) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, pattern := mux.Handler(r); pattern != "/" && pattern != "" {
			mux.ServeHTTP(w, r)
			return
		}
		var allowed []string
		for _, method := range []string{"GET", "POST", "PUT", "PATCH", "DELETE"} {
			other := r.Clone(r.Context())
			other.Method = method
			if _, pattern := mux.Handler(other); pattern != "/" && pattern != "" {
				allowed = append(allowed, method)
			}
		}
		if len(allowed) == 0 {
			mux.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Allow", strings.Join(allowed, ", "))
		writeProblem(w, r, http.StatusMethodNotAllowed, r.Method+" is not allowed here; allowed: "+strings.Join(allowed, ", "))
	})
}

// writeProblem writes a problem without the API framework, in the client's language.
func writeProblem(w http.ResponseWriter, r *http.Request, status int, detail string) {
	if endpoint.ReadsChinese(r.Header.Get("Accept-Language")) {
		detail, _ = chinese.Translate(detail)
	}
	w.Header().Set("Content-Type", "application/problem+json")
	if status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", endpoint.RetryAfter)
	}
	w.WriteHeader(status)
	// An error means that the client has disconnected.
	_ = json.NewEncoder(w).Encode(endpoint.Problem(status, detail))
}

// identifySlot sets the caller of a request with a signed link.
func (s *service) identifySlot(ctx context.Context, text string, c *endpoint.Caller) *refusal {
	var secret []byte
	for _, read := range s.LocalThenLatest() {
		if err := read(ctx, func(r raftstore.Reader) (err error) {
			secret, err = state.LiveSecret(r)
			return err
		}); err != nil {
			model := endpoint.FromError(err)
			return &refusal{status: model.GetStatus(), detail: model.Error(), why: "state not readable"}
		}
		if secret != nil {
			break
		}
	}
	pass, err := auth.ParseSlotPass(secret, text, time.Now())
	if err != nil {
		return unauthorized("ended link", err.Error())
	}
	holds, err := s.groups.StaffMandateHolds(ctx, pass)
	if err != nil {
		model := endpoint.FromError(err)
		return &refusal{status: model.GetStatus(), detail: model.Error(), why: "state not readable"}
	}
	if !holds {
		return unauthorized("ended link", auth.ErrSlotPass.Error())
	}
	*c = c.WithStaffLink(pass)
	return nil
}
