package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"suodi/bench/feedsim"
	"suodi/bench/load"
	"suodi/bench/peer"
	"suodi/bench/report"
	"suodi/control/protocol/feed/feedpb"
)

// These name the two kinds of rounds of one edge that Pushes compares.
const (
	whilePushed = "suodi, rules pushed"
	withRules   = "suodi, rules at rest"
)

const pushEvery = time.Second

// Pushes compares rounds in which the first of the servers, an edge, gets a new version of a rule set every second with
// rounds in which it keeps one. It uses the first of the scenarios, and returns its name in the report. The control
// plane is simulated: a real one would have a machine of its own.
func Pushes(ctx context.Context, config PeersConfig, out *report.Report) (scenario string, err error) {
	config = config.withDefaults()
	config.Servers, config.Dir = config.Servers[:1], filepath.Join(config.Dir, "pushes")
	// A round has as many pushes as seconds.
	config.Duration = max(config.Duration.Round(pushEvery), pushEvery)
	if err := os.MkdirAll(config.Dir, 0o700); err != nil {
		return "", err
	}
	p := &pushing{mostInRound: int((config.Warmup+config.Duration)/pushEvery) + 2}
	if p.source, err = feedsim.NewPushes(config.Links, 1+config.Rounds*p.mostInRound); err != nil {
		return "", err
	}
	if p.upstream, err = startUpstream(p.source); err != nil {
		return "", err
	}
	defer p.upstream.stop()
	p.peers = &peers{config: config, report: out, upstream: p.upstream.address}
	defer p.peers.close()
	if err := p.peers.start(ctx); err != nil {
		return "", err
	}
	if config.Cores != nil {
		if err := peer.PinSelf(config.Cores[1]); err != nil {
			return "", err
		}
	}
	scenario = config.nameOf(config.Scenarios[0]) + ", with a rule set"
	return scenario, p.measure(ctx, scenario)
}

// pushing is one such comparison.
type pushing struct {
	source      *feedsim.Pushes
	upstream    *upstream
	peers       *peers
	mostInRound int // of pushes
}

func (p *pushing) measure(ctx context.Context, scenario string) error {
	if err := p.push(ctx); err != nil {
		return err
	}
	config := p.peers.config
	subjects := []report.Subject{{Name: whilePushed, Scenario: scenario}, {Name: withRules, Scenario: scenario}}
	for n := range config.Rounds {
		for turn := range subjects {
			subject := &subjects[(n+turn)%len(subjects)]
			config.Begin(fmt.Sprintf("pushes: round %d of %d, %s", n+1, config.Rounds, subject.Name))
			round, err := p.round(ctx, subject.Name == whilePushed, uint64(n+1))
			if err != nil {
				return fmt.Errorf("%s: %w", subject.Name, err)
			}
			subject.Rounds = append(subject.Rounds, *round)
			for _, doubt := range load.Doubts(round) {
				p.peers.report.Warn("pushes: " + doubt)
			}
		}
	}
	p.peers.report.Subjects = append(p.peers.report.Subjects, subjects...)
	return nil
}

func (p *pushing) round(ctx context.Context, hasPushes bool, seed uint64) (*report.Round, error) {
	isOver, pushed := make(chan struct{}), make(chan error, 1)
	if hasPushes {
		go func() { pushed <- p.pushUntil(ctx, isOver) }()
	} else {
		pushed <- nil
	}
	round, err := p.peers.round(ctx, p.peers.config.Scenarios[0], p.peers.running[0], seed)
	close(isOver)
	return round, errors.Join(err, <-pushed)
}

// pushUntil begins with the warm-up, so that the seconds which are measured have all effects of a push.
func (p *pushing) pushUntil(ctx context.Context, isOver <-chan struct{}) error {
	ticker := time.NewTicker(pushEvery)
	defer ticker.Stop()
	for range p.mostInRound {
		if err := p.push(ctx); err != nil {
			return err
		}
		select {
		case <-isOver:
			return nil
		case <-ticker.C:
		}
	}
	return nil
}

// push pushes a version, and fails unless the edge says that it is in force.
func (p *pushing) push(ctx context.Context) error {
	version, revision, err := p.source.Push()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, settle)
	defer cancel()
	behind := p.upstream.WaitEdges(ctx, revision)
	isInForce := func(filter *feedpb.FilterStatus) bool {
		return filter.GetName() == feedsim.PushedFilter && filter.GetVersion() == version && filter.GetError() == ""
	}
	edges := p.upstream.Edges()
	if len(behind) > 0 || len(edges) == 0 || !slices.ContainsFunc(edges[0].Filters, isInForce) {
		return errors.Join(fmt.Errorf("the edge has not put version %d of the rule set in force", version), ctx.Err())
	}
	return nil
}
