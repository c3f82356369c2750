package endpoint

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"net/netip"
	"regexp"
	"sync/atomic"

	"suodi/control/access/auth"
	"suodi/control/access/signin"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// GuestID is the id in records of those who made a link, or reported one, without signing in.
const GuestID = "guest"

// Caller is the client that sent a request.
type Caller struct {
	principal
	address   netip.Addr
	peer      netip.Addr
	request   string
	operation string
	agent     string
	cookie    Cookie
	origin    string
	page      string // origin of the page that sent the request, if it is not origin
	chinese   bool
	browser   bool
	dryRun    bool
	// All copies of a request's caller share these. They are nil in work that no request has asked for.
	changed  *atomic.Bool
	secret   *atomic.Bool
	recorded *atomic.Bool
	same     *atomic.Bool
}

type callerKey struct{}

// CallerOf returns the caller of a request. Without a token it is the zero caller, which may
// do nothing.
func CallerOf(ctx context.Context) Caller {
	if c, ok := ctx.Value(callerKey{}).(*Caller); ok {
		return *c
	}
	return Caller{}
}

// NewCaller returns the sender of a request, who has no rights until a principal is found for them.
func NewCaller(r *http.Request, peer, address netip.Addr) Caller {
	c := Caller{
		address: address,
		peer:    peer,
		request: r.Header.Get("X-Request-Id"),
		agent:   r.UserAgent(),
		cookie:  cookieOf(r),
		chinese: ReadsChinese(r.Header.Get("Accept-Language")),
		origin:  originOf(r),
		browser: r.Header.Get("Sec-Fetch-Site") != "",
		dryRun:  r.Header.Get(dryRunHeader) == "true",
		changed: &atomic.Bool{},
		secret:  &atomic.Bool{},
	}
	c.recorded, c.same = &atomic.Bool{}, &atomic.Bool{}
	if !requestID.MatchString(c.request) {
		c.request = rand.Text()
	}
	return c
}

// AtOrigin returns the sender of a request to a console whose origin the operator has set; empty: they have not.
// The request's own host does not count then, since a proxy may have changed it.
func (c Caller) AtOrigin(origin string, r *http.Request) Caller {
	if origin == "" {
		return c
	}
	if r.Header.Get("Origin") == c.origin {
		c.page = c.origin
	}
	c.origin = origin
	return c
}

// WithCaller returns a context for work on behalf of a caller.
func WithCaller(ctx context.Context, c Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, &c)
}

// WithoutCaller returns a context for what the control plane does with its own rights.
func WithoutCaller(ctx context.Context) context.Context { return WithCaller(ctx, Caller{}) }

// AsDryRun returns a context in which commands are only tried.
func AsDryRun(ctx context.Context) context.Context {
	c := CallerOf(ctx)
	c.dryRun = true
	return WithCaller(ctx, c)
}

// Doing returns the caller of a request that has been routed to an operation.
func (c Caller) Doing(operation string) Caller {
	c.operation = operation
	return c
}

// MarkSecret notes that the response has a secret beside texts that visitors choose, so that its length must not
// depend on them.
func (c Caller) MarkSecret() {
	if c.secret != nil {
		c.secret.Store(true)
	}
}

// GetsSecret reports whether MarkSecret was called for the request.
func (c Caller) GetsSecret() bool { return c.secret != nil && c.secret.Load() }

// noteChange records that the request has changed something, or may have.
func (c Caller) noteChange() {
	if c.changed != nil {
		c.changed.Store(true)
	}
}

func (c Caller) mayHaveChanged() bool { return c.changed != nil && c.changed.Load() }

// noteRecorded records whether the state has a result for the request's latest command under its idempotency key.
func (c Caller) noteRecorded(is bool) {
	if c.recorded != nil {
		c.recorded.Store(is)
	}
}

// noteSameParams records whether a dry run would leave the parameters of filters as they are.
func (c Caller) noteSameParams(are bool) {
	if c.same != nil {
		c.same.Store(are)
	}
}

// Actor returns the id of the user, or of the service's token, that sent a request.
func Actor(ctx context.Context) string { return CallerOf(ctx).id }

// SeesClicks reports whether the caller is shown figures beside links. Tokens need no scope for that.
func (c Caller) SeesClicks() bool {
	return c.user == nil || state.GrantOfUser(c.user).Has(auth.ClicksRead)
}

// ErrNoClicks refuses an order by which somebody would learn figures that they may not see.
var ErrNoClicks = Problem(http.StatusForbidden,
	"your role does not let you see clicks, so you cannot sort links by them; leave out the sort parameter")

// requestID is what clients may send as X-Request-Id.
var requestID = regexp.MustCompile(`^[0-9A-Za-z._-]{1,64}$`)

// originOf returns the scheme and host that a client uses for this server.
func originOf(r *http.Request) string {
	if cookieOf(r).secure {
		return "https://" + r.Host
	}
	return "http://" + r.Host
}

// Stranger is the caller as somebody of whom only the address is known.
func (c Caller) Stranger() signin.Asker { return signin.Asker{ID: auth.Network(c.address).String()} }

// SessionOwner returns the id that the caller's sessions belong to: that of the user who has signed in, or of
// the API token, even if that is a user's: it has fewer rights.
func (c Caller) SessionOwner() string {
	if c.user != nil && c.holder.Token == nil {
		return c.user.GetId()
	}
	return auth.ID(c.openedWith())
}

// openedWith returns the hash of the API token whose rights the caller has; nil: a user signed in.
func (c Caller) openedWith() []byte {
	if c.session != nil {
		return c.session.GetSession().GetToken()
	}
	return c.hash
}

// AuditOrigin returns what the audit log records of the request.
func (c Caller) AuditOrigin() *statepb.Origin {
	return &statepb.Origin{Token: c.name, Address: c.address.String(), Request: c.request, Operation: c.operation}
}

// Address returns the client's address, as trusted proxies name it.
func (c Caller) Address() netip.Addr { return c.address }

// Peer returns the address that connected: that of the client, or of a proxy.
func (c Caller) Peer() netip.Addr { return c.peer }

// RequestID returns the id by which the request is found in logs and in the audit log.
func (c Caller) RequestID() string { return c.request }

// Operation returns the id of the operation that the request was routed to.
func (c Caller) Operation() string { return c.operation }

// Agent returns the request's User-Agent.
func (c Caller) Agent() string { return c.agent }

// Cookie returns the cookie that holds a session with this server.
func (c Caller) Cookie() Cookie { return c.cookie }

// ReadsChinese reports whether the client prefers Chinese to English.
func (c Caller) ReadsChinese() bool { return c.chinese }

// Origin returns the console's scheme and host: those that the operator has set, or else those that the client uses.
func (c Caller) Origin() string { return c.origin }

// PageOrigin is Origin, unless a browser shows that it has opened the console under another name. Passkeys belong to
// the name in the address bar.
func (c Caller) PageOrigin() string { return cmp.Or(c.page, c.origin) }

// InBrowser reports whether a page in a browser sent the request.
func (c Caller) InBrowser() bool { return c.browser }

// IsDryRun reports whether the request must change nothing: see WriteInput.
func (c Caller) IsDryRun() bool { return c.dryRun }
