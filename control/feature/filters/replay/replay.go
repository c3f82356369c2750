// Package replay runs an access log through two versions of a filter, with the host and the classifier that edges
// have and at each line's own time, and reports which answers change. It needs the same memory for a log of any
// length. It must know nothing of HTTP or of where the versions come from.
package replay

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"suodi/control/feature/filters/rollout"
	"suodi/control/lib/accesslog"
	"suodi/control/lib/country"
	"suodi/control/protocol/list"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
	"suodi/wasm/visit"
)

// Version is a version of a filter as it runs.
type Version struct {
	Module, Params []byte
	// Rules is nil unless it is a rule set whose source is known.
	Rules *rollout.RuleSet
}

// Config is what a log is run through.
type Config struct {
	InForce, New Version
	Platforms    *visit.Catalog
	Lists        list.Sets
	Countries    *country.Database
	// Host stands for the domain in lines that name none.
	Host string
	// Zone returns the time zone of a domain.
	Zone func(host string) *time.Location
}

// The places of the two versions in the host's chain.
const (
	inForce = iota
	candidate
)

// ErrNoRequests says that a log has no line in a known format.
var ErrNoRequests = errors.New("no line of the log is a request; it must be an edge's access log, or one of nginx or Apache in the combined format")

// Run returns the report on a log.
func Run(ctx context.Context, config Config, log io.Reader) (_ *Report, err error) {
	lines, err := accesslog.NewReader(ctx, log)
	if err != nil {
		return nil, err
	}
	r := &run{Config: config}
	if err := r.start(ctx); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.host.Close()) }()
	if err := r.readAll(ctx, lines); err != nil {
		return nil, err
	}
	if r.tally.Lines == 0 {
		return nil, ErrNoRequests
	}
	report := r.tally.report(r.Platforms)
	report.Skipped, report.FirstSkipped = lines.Skipped, lines.FirstSkipped
	report.Lacking = r.visits.lacking(r.manifests())
	return report, r.addCosts(ctx, report)
}

// run is the replay of one log.
type run struct {
	Config
	host   *wasm.Host
	visits *visitMaker
	tally  *tally
	kept   reservoir
	// now is the time of the line at hand, by which limits count.
	now time.Time
}

func (r *run) start(ctx context.Context) (err error) {
	r.host, err = newHost(wasm.Config{Now: func() time.Time { return r.now }})
	if err != nil {
		return err
	}
	plan := wasm.Plan{Chain: []wasm.Binding{
		inForce:   {Name: "in-force", Module: r.InForce.Module, Params: r.InForce.Params},
		candidate: {Name: "new", Module: distinct(r.New.Module), Params: r.New.Params},
	}}
	if err = r.host.Install(ctx, plan); err == nil {
		r.visits, err = newVisitMaker(&r.Config, r.host.Chain().Needs())
	}
	if err != nil {
		return errors.Join(err, r.host.Close())
	}
	r.tally = newTally(r.manifests()[candidate].Rules)
	return nil
}

// newHost returns a host whose filters never trip: that would hide on which lines they fail.
func newHost(config wasm.Config) (*wasm.Host, error) {
	config.Slots = 1
	config.Go = true
	config.Meter = meter.Options{Compiled: true}
	config.Trip = wasm.NeverTrip
	return wasm.NewHost(config)
}

// distinct adds an empty custom section to a module. Equal modules would be loaded once, and share their limits.
func distinct(module []byte) []byte { return append(bytes.Clone(module), 0, 1, 0) }

func (r *run) manifests() (both [2]abi.Manifest) {
	for place := range both {
		_, filter := r.host.Chain().At(place)
		both[place] = filter.Manifest()
	}
	return both
}

// checkEvery is after how many lines it is checked whether to stop. The reader checks too, but slow filters take
// long for what it has read.
const checkEvery = 256

func (r *run) readAll(ctx context.Context, lines *accesslog.Reader) error {
	for {
		line, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("the log cannot be read after %d requests: %w", r.tally.Lines, err)
		}
		if r.tally.Lines%checkEvery == 0 && ctx.Err() != nil {
			return ctx.Err()
		}
		r.replay(line)
	}
}

func (r *run) replay(line *accesslog.Line) {
	r.now = line.Time
	r.tally.noteLine(line)
	slot := r.host.Acquire(0)
	defer slot.Release()
	r.visits.fill(&slot.Visit, line)
	hasLink := hasLink(line)
	slot.Visit.NoLink = !hasLink
	before := r.tally.before.of(slot, inForce, hasLink)
	after := r.tally.after.of(slot, candidate, hasLink)
	r.tally.add(line, &slot.Visit, before, after)
	if r.New.Rules != nil && after.isSeen {
		r.kept.offer(&slot.Visit, after.rule)
	}
}

// hasLink reports whether a request would reach every filter. Other servers' logs do not say.
func hasLink(line *accesslog.Line) bool {
	switch string(line.Answer) {
	case "not_found", "root", "reserved", "bad_request":
		return false
	}
	return true
}
