package forecast

import (
	"context"
	"errors"
	"fmt"
	"io"

	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/vetting"
	"suodi/control/lib/accesslog"
	"suodi/control/lib/country"
	"suodi/raftstore"
	"suodi/wasm"
	"suodi/wasm/abi"
)

// Replay is what the requests of an access log are run through, each at its own time, to see which answers change. That
// needs the same memory for a log of any length.
type Replay struct {
	// Setup has the domains, platforms and lists. Unless it has links, the log says which paths have one.
	Setup        *model.Setup
	InForce, New wasm.Binding
	// Rules is nil unless the new version is a rule set whose source is known.
	Rules     *vetting.RuleSet
	Countries *country.Database

	// Host stands for the domain in lines that name none.
	Host string
	// KeepsHosts gives filters the host of each line, since the setup does not know which domains there are.
	KeepsHosts bool
	// Sites has the hosts that are known to have an origin.
	Sites map[string]bool
}

// ErrNoRequests says that a log has no line in a known format.
var ErrNoRequests = errors.New("no line of the log is a request; it must be an edge's access log, or one of nginx or Apache in the combined format")

// Replay runs a log through the active version of a filter and a candidate, on the cluster's domains and links.
func (f *Forecaster) Replay(
	ctx context.Context, candidate *vetting.Candidate, countries *country.Database, log io.Reader,
) (report *Report, err error) {
	err = f.Admitter.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		versions, err := f.readVersions(r, candidate)
		if err != nil {
			return err
		}
		replay := &Replay{
			Setup: versions.setup, InForce: versions.active.Binding, New: versions.next, Rules: candidate.Rules,
			Countries: countries, Host: versions.setup.DefaultDomain(),
		}
		report, err = replay.Run(ctx, log)
		return err
	})
	return report, err
}

// Run returns the report on a log.
func (r *Replay) Run(ctx context.Context, log io.Reader) (_ *Report, err error) {
	lines, err := accesslog.NewReader(ctx, log)
	if err != nil {
		return nil, err
	}
	config := model.Config{CountsVisits: true, UserAgents: 1 << 16}
	before, err := model.Open(ctx, r.Setup.WithOnly(r.InForce), config)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, before.Close()) }()
	after, err := model.Open(ctx, r.Setup.WithOnly(r.New), config)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, after.Close()) }()

	manifests := []abi.Manifest{manifestOf(before), manifestOf(after)}
	run := &replayRun{
		Replay: r, before: before, after: after,
		requests: newLineRequests(r, manifests), tally: newTally(manifestOf(after).Rules),
	}
	if err := run.readAll(ctx, lines); err != nil {
		return nil, err
	}
	if run.tally.Lines == 0 {
		return nil, ErrNoRequests
	}
	report := run.tally.report(r.Setup.Platforms)
	report.Skipped, report.FirstSkipped = lines.Skipped, lines.FirstSkipped
	report.Lacking = run.requests.lacking(manifests)
	return report, run.addCosts(ctx, report)
}

// manifestOf returns that of an edge's only filter.
func manifestOf(edge *model.Edge) abi.Manifest { return edge.Running()[0].Filter.Manifest() }

// replayRun is the replay of one log.
type replayRun struct {
	*Replay
	before, after *model.Edge
	requests      *lineRequests
	tally         *tally
	kept          reservoir
}

func (r *replayRun) readAll(ctx context.Context, lines *accesslog.Reader) error {
	for {
		line, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("the log cannot be read after %d requests: %w", r.tally.Lines, err)
		}
		if err := r.replay(ctx, line); err != nil {
			return err
		}
	}
}

func (r *replayRun) replay(ctx context.Context, line *accesslog.Line) error {
	request := r.requests.of(line)
	before, err := r.before.Answer(ctx, request)
	if err != nil {
		return err
	}
	after, err := r.after.Answer(ctx, request)
	if err != nil {
		return err
	}
	r.tally.add(&replayed{
		Line: line, host: r.requests.host, platform: after.Facts.Platform,
		before: decisionOf(&before.Verdict), after: decisionOf(&after.Verdict),
	})
	if isSeen := after.Verdict.Filter != ""; isSeen && r.Rules != nil {
		r.kept.offer(line, int(after.Verdict.Rule))
	}
	return nil
}
