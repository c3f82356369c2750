package api

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"suodi/control/access/auth"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/feature/fleet"
	"suodi/control/feature/people"
	"suodi/control/lib/country"
	"suodi/control/lib/mail"
	"suodi/control/protocol/clicks"
	"suodi/control/state/catalog"
	"suodi/control/state/details"
	"suodi/control/state/search"
)

// Config configures the API; zero means the default.
type Config struct {
	Backend  endpoint.Backend
	Node     string // this node's id
	Version  string // of the program, for display
	Logger   *slog.Logger
	Gatherer prometheus.Gatherer // of /metrics; nil: that is not served
	// Registerer gets the API's own metrics; nil: there are none.
	Registerer prometheus.Registerer
	Cluster    fleet.Cluster // nil: its operations are not served
	// Now is the cluster's time, by which clicks are counted; default time.Now.
	Now func() time.Time
	// WaitingClicks returns the clicks on some subjects that edges have counted and not sent yet. Called
	// without subjects, it returns something if clicks have been waiting for about a second or longer.
	// Nil: clicks never wait.
	WaitingClicks func(ctx context.Context, subjects []clicks.Subject) []clicks.Waiting
	// Ready returns why the node cannot serve, or nil; for /readyz. Required.
	Ready func(ctx context.Context) error
	// Alive returns why the node itself is broken, or nil; for /healthz. It must not wait. Nil: it never is.
	Alive func() error
	// GoFilters admits filters of class go.
	GoFilters bool
	// ForecastPatience is the least time that each step of a forecast gets; 0: a few seconds.
	ForecastPatience time.Duration
	// WebhookAddresses allows webhooks at some addresses that are not public; nil: none.
	WebhookAddresses func(netip.AddrPort) bool
	// Details has the clicks one by one; default: a store that is only in memory.
	Details *details.Store
	// Search is the index of links, which the API builds; default: one that is only in memory.
	Search *search.Index
	// ServiceAddresses allows sign-in providers and mail servers at some addresses that are not public; nil:
	// none.
	ServiceAddresses func(netip.AddrPort) bool
	// ConsoleURL is where people open the console, for links in mail to those who are not signed in.
	ConsoleURL string
	// Origin is the scheme and host at which the operator says that people open the console, as browsers write them.
	// Empty: each request's own.
	Origin string
	// Proxies are networks of proxies whose X-Forwarded-For names the client; none: the one that connects counts.
	Proxies []netip.Prefix
	// Country knows where addresses are; nil: no address is known.
	Country *country.Database
	// Keys encrypt the secrets that are stored. Required.
	Keys people.SealingKeys
	// Named connects to the services that users name, to compare imported links with them; nil:
	// links cannot be compared.
	Named http.RoundTripper
	// Example is shown to people who have no links yet; nil: none is.
	Example Example
	// Debug serves /debug/, for requests with a token; nil: that is not served.
	Debug http.Handler
	// Console serves the pages of the web console; nil: there is none.
	Console Console
	// PasswordMemory is how many KiB the hash of a user's password takes; default signin.Memory.
	PasswordMemory uint32
	// NoteEvery is how often uses of tokens and refused requests are stored; default 1 min.
	NoteEvery time.Duration
}

// Console serves the pages of the web console.
type Console interface {
	http.Handler
	// Answers reports whether a request is for a page, provided that the API has no route for it.
	Answers(r *http.Request) bool
}

// service is the state of one API: what stands before every handler, and the features behind it.
type service struct {
	*endpoint.Core
	features

	operations *endpoint.Operations
	// needs has what operations require, by their pattern.
	needs map[string]need
	// limiter keeps tokens to their rates.
	limiter auth.Limiter
	uses    uses
	metrics *metrics
	// busy is the second in which it was last logged that the cluster cannot answer now.
	busy atomic.Int64

	proxies []netip.Prefix // Config.Proxies
	example Example        // Config.Example
	origin  string         // Config.Origin
}

// exactNames makes the API framework refuse fields whose names differ in case: encoding/json
// accepts {"URL":…} as url, so that two fields could set the same one. The framework has
// only this process-wide setting.
var exactNames = sync.OnceFunc(func() { huma.ValidateStrictCasing = true })

const (
	readyTimeout = 2 * time.Second
	noteEvery    = time.Minute
)

// API answers requests.
type API struct {
	service   *service
	handler   http.Handler
	noteEvery time.Duration
}

// ServeHTTP answers a request.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) { a.handler.ServeHTTP(w, r) }

// New returns the API. It serves at once; Run must be running as well.
func New(config Config) *API {
	exactNames()
	config = config.withDefaults()
	s := &service{
		Core:       newCore(config),
		operations: endpoint.NewOperations(nil),
		metrics:    newMetrics(config.Registerer),
		proxies:    config.Proxies,
		example:    config.Example,
		origin:     config.Origin,
	}
	s.features = newFeatures(s.Core, config, s.permitted)
	s.registerAll(s.operations)
	described := describe(variant{version: config.Version, cluster: config.Cluster != nil}, s.registerAll)
	s.needs = described.needs
	mux := s.newMux(config, described)
	return &API{service: s, handler: s.guard(mux, config), noteEvery: config.NoteEvery}
}

func (c Config) withDefaults() Config {
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	c.Details = cmp.Or(c.Details, &details.Store{})
	c.Search = cmp.Or(c.Search, &search.Index{})
	c.Country = cmp.Or(c.Country, &country.Database{})
	c.PasswordMemory = cmp.Or(c.PasswordMemory, signin.Memory)
	c.NoteEvery = cmp.Or(c.NoteEvery, noteEvery)
	if c.Now == nil {
		c.Now = time.Now
	}
	return c
}

func newCore(config Config) *endpoint.Core {
	return &endpoint.Core{
		Backend:    endpoint.Guard(config.Backend),
		Catalog:    catalog.NewCache(),
		Search:     config.Search,
		Waiting:    endpoint.WaitingClicks{Ask: config.WaitingClicks},
		Country:    config.Country,
		Now:        config.Now,
		Logger:     config.Logger,
		ConsoleURL: config.ConsoleURL,
		Passwords:  signin.NewPasswords(config.PasswordMemory),
		Throttle:   auth.NewThrottle(),
	}
}

// newMux returns all routes: the described operations, and those that are not JSON.
func (s *service) newMux(config Config, described *description) *http.ServeMux {
	mux := http.NewServeMux()
	for pattern, handle := range described.routes {
		mux.HandleFunc(pattern, handle)
	}
	mux.HandleFunc("GET /healthz", serveHealth(config.Alive))
	mux.HandleFunc("GET /readyz", serveReadiness(config.Ready))
	mux.HandleFunc("GET /signin/{provider}", s.people.SignOn)
	mux.HandleFunc("GET /signin/{provider}/callback", s.people.SignOn)
	if config.Gatherer != nil {
		mux.Handle("GET /metrics", promhttp.HandlerFor(config.Gatherer, promhttp.HandlerOpts{}))
	}
	if config.Debug != nil {
		mux.Handle("/debug/", config.Debug)
	}
	mux.HandleFunc("/", serveUnknown)
	return mux
}

// guard returns the routes behind everything that a request must pass, which is listed from the inside out.
func (s *service) guard(mux *http.ServeMux, config Config) http.Handler {
	needsNoToken := func(r *http.Request) bool {
		_, pattern := mux.Handler(r)
		return s.needs[pattern].open
	}
	handler := packed(methods(mux))
	handler = s.authorize(mux, s.needs, handler)
	handler = s.authenticate(handler, needsNoToken)
	handler = withConsole(config.Console, mux, handler)
	handler = withExample(config.Example, handler)
	handler = s.recover(handler)
	return s.bounded(handler)
}

func serveHealth(alive func() error) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if alive != nil {
			if err := alive(); err != nil {
				plain(w, http.StatusServiceUnavailable, err.Error()+"\n")
				return
			}
		}
		plain(w, http.StatusOK, "ok\n")
	}
}

func serveReadiness(ready func(context.Context) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), readyTimeout)
		defer cancel()
		if err := ready(ctx); err != nil {
			plain(w, http.StatusServiceUnavailable, err.Error()+"\n")
			return
		}
		plain(w, http.StatusOK, "ready\n")
	}
}

func serveUnknown(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/" {
		http.Redirect(w, r, "/docs", http.StatusFound)
		return
	}
	writeProblem(w, r, http.StatusNotFound, "there is nothing at "+r.URL.Path+"; /docs lists all operations")
}

// Mail sends a message through the operator's server. After mail.ErrUnconfirmed, it must not be sent again.
func (a *API) Mail(ctx context.Context, to, subject, text string) error {
	err := a.service.people.SendMail(ctx, mail.Message{To: to, Subject: subject, Text: text})
	if errors.Is(err, people.ErrMailUnconfirmed) {
		return mail.ErrUnconfirmed
	}
	return err
}

// withConsole serves the console's pages, which need no token.
func withConsole(console Console, mux *http.ServeMux, next http.Handler) http.Handler {
	if console == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/v1/") && console.Answers(r) {
			if _, pattern := mux.Handler(r); pattern == "/" {
				console.ServeHTTP(w, r)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

func plain(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, _ = w.Write([]byte(text)) // an error means that the client has disconnected
}
