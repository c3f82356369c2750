package canary

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/link"
)

// Fleet is the fleet of edges that a Supervisor watches.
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

// SupervisorConfig configures a Supervisor; zero means the default.
type SupervisorConfig struct {
	Fleet    Fleet
	Interval time.Duration // between checks; default 2 s
	Logger   *slog.Logger  // nil discards
}

// Supervisor halts canaries that do harm.
type Supervisor struct {
	config  SupervisorConfig
	windows map[trial]*Window
}

// trial identifies one trial of one version.
type trial struct {
	filter  string
	started link.Revision
}

// NewSupervisor returns a supervisor for the configuration's fleet.
func NewSupervisor(config SupervisorConfig) *Supervisor {
	if config.Interval == 0 {
		config.Interval = 2 * time.Second
	}
	config.Logger = cmp.Or(config.Logger, slog.New(slog.DiscardHandler))
	return &Supervisor{config: config, windows: map[trial]*Window{}}
}

// Run checks the canaries until ctx ends.
func (s *Supervisor) Run(ctx context.Context) {
	repeat.NowAndEvery(ctx, s.config.Interval, func() {
		s.check(ctx)
	})
}

// check reads the reports on every canary and halts those that do harm. A node that is not the
// leader discards its readings, and starts over when it becomes the leader again.
func (s *Supervisor) check(ctx context.Context) {
	if !s.config.Fleet.Leads() {
		clear(s.windows)
		return
	}
	canaries, err := s.config.Fleet.Canaries()
	if err != nil {
		s.config.Logger.Error("cannot read canaries", "error", err)
		return
	}
	open := map[trial]*Window{}
	for _, c := range canaries {
		t := trial{c.Filter, c.Started}
		w, ok := s.windows[t]
		if !ok {
			w = NewWindow(c)
		}
		open[t] = w
		for _, r := range s.config.Fleet.Readings(c.Filter) {
			w.Read(r)
		}
		if reason := w.Judge(); reason != "" {
			s.halt(ctx, c, reason)
		}
	}
	s.windows = open
}

func (s *Supervisor) halt(ctx context.Context, c Canary, reason string) {
	logger := s.config.Logger.With("filter", c.Filter, "version", c.Version, "reason", reason)
	if err := s.config.Fleet.Halt(ctx, c, reason); err != nil {
		logger.Error("cannot halt canary, retrying", "error", err)
		return
	}
	logger.Warn("canary halted")
}
