package api

import (
	"cmp"
	"context"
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
	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/leader/linkcheck"
	"suodi/control/lib/country"
	"suodi/control/lib/dial"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/control/state/details"
	"suodi/control/state/search"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Backend is the control plane as the API uses it.
type Backend interface {
	// Propose stamps a command with the time, replicates it and returns the result of applying it.
	Propose(ctx context.Context, command *statepb.Command) (*statepb.Result, error)
	// ProposeOn is Propose for a command that was checked against the view of the
	// catalog with this mark; nil: against none. When the catalog has changed since, it
	// fails with peer.ErrStaleCatalog and proposes nothing.
	ProposeOn(ctx context.Context, catalog []byte, command *statepb.Command) (*statepb.Result, error)
	// ReadLatest calls read with a view of the state that has everything acknowledged before the call.
	ReadLatest(ctx context.Context, read func(raftstore.Reader) error) error
	// ReadLocal calls read with this node's own view of the state, which may lag behind.
	ReadLocal(ctx context.Context, read func(raftstore.Reader) error) error
	// Edges lists the connected edges.
	Edges() []feed.Edge
	// Fleet returns the revision of the last change that is sent to edges, and a channel
	// that is closed when the result of Edges has changed.
	Fleet() (head link.Revision, changed <-chan struct{}, err error)
	// Closing is closed when long-running responses must end.
	Closing() <-chan struct{}
	// WaitEdges waits until every connected edge has a revision, and returns
	// the ids of those that have not when ctx ends.
	WaitEdges(ctx context.Context, revision link.Revision) (behind []string)
	// Ask sends a question to one connected edge, any when edge is empty, as feed.Server does.
	Ask(ctx context.Context, edge string, ask *feedpb.Ask) (*feedpb.Answer, error)
}

// Config configures the API; zero means the default.
type Config struct {
	Backend  Backend
	Node     string // this node's id
	Version  string // of the program, for display
	Logger   *slog.Logger
	Gatherer prometheus.Gatherer // of /metrics; nil: that is not served
	// Registerer gets the API's own metrics; nil: there are none.
	Registerer prometheus.Registerer
	Cluster    Cluster // nil: its operations are not served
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
	// Runner runs filters for forecasts; nil: on a host of this process.
	Runner rollout.Runner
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
	// Proxies are networks of proxies whose X-Forwarded-For names the client; none: the one that connects counts.
	Proxies []netip.Prefix
	// Country knows where addresses are; nil: no address is known.
	Country *country.Database
	// Keys encrypt the secrets that are stored. Required.
	Keys SealingKeys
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

// service is the state that handlers share.
type service struct {
	backend  Backend
	runner   rollout.Runner
	logger   *slog.Logger
	pictures chan struct{} // semaphore for uploaded pictures that are being processed
	bulk     *bulk.Jobs
	node     string // this node's id
	throttle *auth.Throttle
	limiter  auth.Limiter
	// guestLimits limits what people do who have not signed in, by operation and address.
	guestLimits auth.Limiter
	accounts    auth.Accounts
	pageLocks   pageLocks
	// passwords checks those of users.
	passwords *signin.Passwords
	needs     map[string]need // what operations require, by pattern
	uses      uses
	refused   refusedRequests
	metrics   *metrics
	catalog   *catalog.Cache
	search    *search.Index
	details   *details.Store
	now       func() time.Time // the cluster's
	waiting   waitingClicks
	reporting atomic.Int64 // requests with an order
	busy      atomic.Int64 // the second in which it was last logged that the cluster cannot answer now
	shared    sharedPages
	sold      soldDays
	audiences audiences
	owed      sync.Map         // *partnerOwed by the partner's name
	said      map[string]int64 // days on which this node looked at announcements; only announceUntil uses it
	visits    visitWatch
	// builtLists is what listsOf keeps: a map[string]builtList.
	builtLists atomic.Value
	handlers   map[string]any // of operations, by id: see register

	webhookAddresses func(netip.AddrPort) bool // Config.WebhookAddresses
	serviceAddresses func(netip.AddrPort) bool // Config.ServiceAddresses
	proxies          []netip.Prefix            // Config.Proxies
	country          *country.Database         // Config.Country
	keys             SealingKeys
	services         *dial.Dialer // for providers and mail servers
	providers        *signin.Providers
	letters          chan func(context.Context) error // that strangers have asked for: see sendLetters
	consoleURL       string                           // Config.ConsoleURL
	named            http.RoundTripper                // Config.Named
	example          Example                          // Config.Example
	lookUp           *linkcheck.Checker               // requests destinations of new links; nil without named
	agent            string                           // User-Agent of our requests to them
}

// exactNames makes the API framework refuse fields whose names differ in case: encoding/json
// accepts {"URL":…} as url, so that two fields could set the same one. The framework has
// only this process-wide setting.
var exactNames = sync.OnceFunc(func() { huma.ValidateStrictCasing = true })

const (
	maxBody      = 1 << 20 // bytes, for operations that set no other limit
	bodyTimeout  = 30 * time.Second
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
	logger := cmp.Or(config.Logger, slog.New(slog.DiscardHandler))
	s := &service{
		backend: guarded{config.Backend}, runner: config.Runner, logger: logger, pictures: make(chan struct{}, picturesAtOnce),
		throttle: auth.NewThrottle(), passwords: signin.NewPasswords(cmp.Or(config.PasswordMemory, signin.Memory)), webhookAddresses: config.WebhookAddresses, node: config.Node, catalog: catalog.NewCache(), search: cmp.Or(config.Search, &search.Index{}), details: cmp.Or(config.Details, &details.Store{}), handlers: map[string]any{}, said: map[string]int64{},
		waiting: waitingClicks{ask: config.WaitingClicks}, named: config.Named, agent: "Suodi/" + config.Version, now: config.Now,
	}
	s.example, s.audiences.wanted = config.Example, make(chan struct{}, 1)
	s.lookUp = newLookUp(s.named, s.agent)
	if s.now == nil {
		s.now = time.Now
	}
	s.metrics = newMetrics(config.Registerer)
	s.keys, s.serviceAddresses, s.services = config.Keys, config.ServiceAddresses, dial.New(dial.Config{Allow: config.ServiceAddresses})
	s.providers = signin.NewProviders(s.services.Transport())
	s.letters, s.consoleURL = make(chan func(context.Context) error, maxLetters), config.ConsoleURL
	s.proxies, s.country = config.Proxies, cmp.Or(config.Country, &country.Database{})
	s.bulk = bulk.New(s.backend, s.catalog, config.Node)
	if s.runner == nil {
		s.runner = rollout.HostRunner{}
	}
	mux := http.NewServeMux()

	s.registerAll(&operations{handlers: s.handlers}, config.Cluster)
	described := describe(variant{config.Version, config.Cluster != nil}, func(all *operations) { s.registerAll(all, config.Cluster) })
	s.needs = described.needs
	for pattern, handle := range described.routes {
		mux.HandleFunc(pattern, handle)
	}
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		if config.Alive != nil {
			if err := config.Alive(); err != nil {
				plain(w, http.StatusServiceUnavailable, err.Error()+"\n")
				return
			}
		}
		plain(w, http.StatusOK, "ok\n")
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), readyTimeout)
		defer cancel()
		if err := config.Ready(ctx); err != nil {
			plain(w, http.StatusServiceUnavailable, err.Error()+"\n")
			return
		}
		plain(w, http.StatusOK, "ready\n")
	})
	mux.HandleFunc("GET /signin/{provider}", s.signOn)
	mux.HandleFunc("GET /signin/{provider}/callback", s.signOn)
	if config.Gatherer != nil {
		mux.Handle("GET /metrics", promhttp.HandlerFor(config.Gatherer, promhttp.HandlerOpts{}))
	}
	if config.Debug != nil {
		mux.Handle("/debug/", config.Debug)
	}
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/" {
			http.Redirect(w, r, "/docs", http.StatusFound)
			return
		}
		writeProblem(w, r, http.StatusNotFound, "there is nothing at "+r.URL.Path+"; /docs lists all operations")
	})
	return &API{
		service: s, noteEvery: cmp.Or(config.NoteEvery, noteEvery),
		handler: s.bounded(s.recover(withExample(config.Example, withConsole(config.Console, mux, s.authenticate(s.authorize(mux, described.needs, packed(methods(mux))), func(r *http.Request) bool {
			_, pattern := mux.Handler(r)
			return described.needs[pattern].open
		}))))),
	}
}

// registerAll registers all operations of the service.
func (s *service) registerAll(to *operations, nodes Cluster) {
	s.links(to)
	s.linkValues(to)
	s.linkHistory(to)
	s.trash(to)
	s.qrCodes(to)
	s.liveCodes(to)
	s.liveSlots(to)
	s.passes(to)
	s.ladders(to)
	s.care(to)
	s.weeks(to)
	s.weekPictures(to)
	s.groupMembers(to)
	s.explanations(to)
	s.destinations(to)
	s.stats(to)
	s.recentVisits(to)
	s.clickExports(to)
	s.batches(to)
	s.importRoutes(to)
	s.edits(to)
	s.exports(to)
	s.ownerships(to)
	s.domains(to)
	s.domainFiles(to)
	s.domainChecks(to)
	s.acme(to)
	s.certificates(to)
	s.templates(to)
	s.campaigns(to)
	s.kits(to)
	s.results(to)
	s.shares(to)
	s.conversions(to)
	s.customers(to)
	s.partners(to)
	s.blocklists(to)
	s.lists(to)
	s.webhooks(to)
	s.events(to)
	s.platforms(to)
	s.filters(to)
	s.chain(to)
	s.tokens(to)
	s.sessions(to)
	s.examples(to)
	s.passkeys(to)
	s.providerSettings(to)
	s.mail(to)
	s.me(to)
	s.users(to)
	s.invitations(to)
	s.spaces(to)
	s.joinTokens(to)
	s.guests(to)
	s.identities(to)
	s.auditLog(to)
	s.fleet(to)
	s.cluster(to, nodes)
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

// operation returns an operation of the API with its defaults.
func operation(id, method, path, summary, tag string) huma.Operation {
	return huma.Operation{
		OperationID: id, Method: method, Path: path, Summary: summary, Tags: []string{tag},
		MaxBodyBytes: maxBody, BodyReadTimeout: bodyTimeout,
		RejectUnknownQueryParameters: true,
	}
}
