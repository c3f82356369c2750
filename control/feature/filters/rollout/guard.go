package rollout

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/link"
)

// Fleet is the fleet of edges that a Guard watches.
type Fleet interface {
	// Leads reports whether this node is the leader: only the leader judges canaries.
	Leads() bool
	// Canaries returns the running canaries.
	Canaries() ([]Canary, error)
	// Readings returns the report of every edge on a filter.
	Readings(filter string) []Reading
	// Halt takes a canary out of force, unless another one has replaced it.
	Halt(ctx context.Context, canary Canary, reason string) error
}

// GuardConfig configures a Guard; zero means the default.
type GuardConfig struct {
	Fleet    Fleet
	Interval time.Duration // between checks; default 2 s
	Logger   *slog.Logger  // nil discards
}

// Guard halts canaries that do harm.
type Guard struct {
	config  GuardConfig
	windows map[trial]*Window
}

// trial identifies one trial of one version.
type trial struct {
	filter  string
	started link.Revision
}

// NewGuard returns a guard for the configuration's fleet.
func NewGuard(config GuardConfig) *Guard {
	if config.Interval == 0 {
		config.Interval = 2 * time.Second
	}
	config.Logger = cmp.Or(config.Logger, slog.New(slog.DiscardHandler))
	return &Guard{config: config, windows: map[trial]*Window{}}
}

// Run checks the canaries until ctx ends.
func (g *Guard) Run(ctx context.Context) {
	repeat.NowAndEvery(ctx, g.config.Interval, func() {
		g.check(ctx)
	})
}

// check reads the reports on every canary and halts those that do harm. A node that is not the
// leader discards its readings, and starts over when it becomes the leader again.
func (g *Guard) check(ctx context.Context) {
	if !g.config.Fleet.Leads() {
		clear(g.windows)
		return
	}
	canaries, err := g.config.Fleet.Canaries()
	if err != nil {
		g.config.Logger.Error("cannot read canaries", "error", err)
		return
	}
	open := map[trial]*Window{}
	for _, c := range canaries {
		t := trial{c.Filter, c.Started}
		w, ok := g.windows[t]
		if !ok {
			w = NewWindow(c)
		}
		open[t] = w
		for _, r := range g.config.Fleet.Readings(c.Filter) {
			w.Read(r)
		}
		if reason := w.Judge(); reason != "" {
			g.halt(ctx, c, reason)
		}
	}
	g.windows = open
}

func (g *Guard) halt(ctx context.Context, c Canary, reason string) {
	logger := g.config.Logger.With("filter", c.Filter, "version", c.Version, "reason", reason)
	if err := g.config.Fleet.Halt(ctx, c, reason); err != nil {
		logger.Error("cannot halt canary, retrying", "error", err)
		return
	}
	logger.Warn("canary halted")
}
