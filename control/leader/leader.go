// Package leader runs the background tasks of the leading control node: it initializes a new cluster,
// promotes members to voters and finalizes upgrades (the autopilot), empties the trash, compacts clicks,
// orders certificates, checks the destinations of links, delivers events to webhooks and halts failing
// canaries. It must know nothing of requests, nor of how commands are committed.
package leader

import (
	"context"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"suodi/control/cluster"
	"suodi/control/feature/filters/canary"
	"suodi/control/feature/stats/collect"
	"suodi/control/leader/certificates"
	"suodi/control/protocol/clicks"
)

// Config configures a Leader; zero means the default.
type Config struct {
	Node *cluster.Node // required
	Dir  string        // the node's data directory, which holds the admin token
	// BaseURL is the base URL of short links in a new cluster's first domain.
	BaseURL string
	// ConsoleURL is where staff open the console, for links in messages.
	ConsoleURL string
	Token      string // the admin token; empty: the one in Dir, or a new one
	// FinalizeAtStart raises the cluster version to the newest when a single-node
	// cluster starts.
	FinalizeAtStart bool

	TrashEvery             time.Duration // default 1 min
	CheckEvery, CheckPause time.Duration // linkcheck.Config's
	OutgoingTimeout        time.Duration // of a request to a webhook or a checked destination; default 10 s
	ForecastPatience       time.Duration // vetting.Admitter's Patience, for the guard of fetched lists
	JudgeEvery             time.Duration // how often canaries are evaluated; default 2 s
	// WebhookAddresses allows webhooks at some addresses outside the public internet; nil: none.
	WebhookAddresses    func(netip.AddrPort) bool
	PrivateDestinations bool // the same for link checks
	// ToChinese translates the sentences of events, and reports whether some are left as they are.
	ToChinese func(string) (string, bool)
	// Mail sends the messages of webhooks that lead to an address.
	Mail       func(ctx context.Context, to, subject, text string) error
	DNSProgram string // answers dns-01; see certificates.Config

	KeepRows func(ctx context.Context, before clicks.Day) error // collect.Config's

	Version    string // of the program, for people
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Leader runs the leader's background tasks. Every node has one; it is idle while
// another node leads.
type Leader struct {
	config Config
	token  string
}

// New returns a Leader; call Start, then Run.
func New(config Config) *Leader { return &Leader{config: config} }

// Start initializes the cluster if this node is its only voter, and loads the admin
// token.
func (l *Leader) Start(ctx context.Context) (err error) {
	if l.config.Node.IsOnlyVoter() {
		if err := l.bootstrap(ctx); err != nil {
			return err
		}
		return l.ensure(ctx, l.ensureToken)
	}
	l.token, err = l.ownToken()
	return err
}

// Run runs the background tasks until ctx ends.
func (l *Leader) Run(ctx context.Context) {
	logger := l.config.Logger.With("part", "autopilot")
	pilot := &autopilot{node: l.config.Node, begin: l.bootstrap, logger: logger, finalizer: finalizer{node: l.config.Node, logger: logger}}
	trash := newTrashCollector(l.config)
	supervisor := canary.NewSupervisor(canary.SupervisorConfig{
		Fleet: canaries{l.config.Node}, Interval: l.config.JudgeEvery, Logger: l.config.Logger.With("part", "rollout"),
	})
	compactor := collect.NewCompactor(collect.Config{
		Store: l.config.Node, Now: l.config.Node.Now, ConfirmedTime: l.config.Node.ConfirmedTime, Logger: l.config.Logger.With("part", "clicks"),
		KeepRows: l.config.KeepRows,
	}, l.config.Node.Leads)
	ordered := certificates.New(certificates.Config{
		Store: l.config.Node, Fleet: l.config.Node, Keys: l.config.Node, Node: l.config.Node.ID(), DNSProgram: l.config.DNSProgram,
		Agent: "Suodi/" + l.config.Version, Logger: l.config.Logger.With("part", "certificates"),
	})
	keeper := &fleetKeeper{node: l.config.Node, logger: l.config.Logger.With("part", "fleet")}
	keeper.register(l.config.Registerer)
	var running sync.WaitGroup
	for _, run := range []func(context.Context){
		ordered.Run, pilot.run, trash.run, (&visitorKeys{node: l.config.Node, logger: l.config.Logger.With("part", "clicks")}).run,
		l.eachMinute("clock", "cannot confirm the time, so nothing expires; retrying", confirmTime), supervisor.Run, newLinkChecker(l.config).Run, newWebhookDispatcher(l.config).Run, compactor.Run,
		keeper.run, newListFetcher(l.config).run,
		l.eachMinute("live codes", "cannot send reminders about groups that need a new code, retrying", remind),
	} {
		running.Go(func() { run(ctx) })
	}
	if !l.config.Node.IsOnlyVoter() {
		running.Go(func() { l.claimToken(ctx) })
	}
	running.Wait()
}
