package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"sync"
	"time"

	"suodi/bench/feedsim"
	"suodi/bench/load"
	"suodi/bench/peer"
	"suodi/bench/report"
	"suodi/control/protocol/feed"
)

// ChurnConfig configures Churn; zero means the default.
type ChurnConfig struct {
	Edge    peer.Server // required
	Program string      // of the edge; "": where Edge finds it
	Dir     string      // for the edge's files; required
	Cores   *[2]int     // the edge's, and that of generator and feed; nil: not pinned

	Links   uint64        // permanent links; a tenth as many more are created and deleted; default 1,000,000
	Changes float64       // changed links a second; default 10,000
	Every   time.Duration // between deltas; default 20 ms
	MaxLag  time.Duration // limit for p99 of the time until a delta is in force; default 1 s

	Rate        float64       // visits a second; 0: Share of the edge's maximum rate
	Share       float64       // 0 to 1; default 0.5
	Calibrate   time.Duration // duration of the closed loop that finds the maximum rate; default 5 s
	Fresh       bool          // a new connection per visit
	IsReal      bool          // a new TLS connection per visit, half of them resumed
	Connections int           // default 64
	Popularity  load.Popularity
	Warmup      time.Duration // with changes; default 2 s
	Duration    time.Duration // default 30 s
	Sample      time.Duration // between samples of the edge's memory; default a 360th of Duration, at least 1 s
	Checks      float64       // visits a second whose answers are compared with the feed; default 200
	JudgeMemory bool          // growing memory is a fault

	Progress func(ChurnProgress) // nil discards it
	Begin    func(what string)   // announces the next step; nil discards it
}

// ChurnProgress is the progress of a run.
type ChurnProgress struct {
	load.Progress
	Folds   uint64        // since the changes began
	Lag     time.Duration // of the last delta
	Memory  uint64        // resident bytes of the edge
	Checked uint64
	Wrong   uint64
}

func (c ChurnConfig) withDefaults() ChurnConfig {
	if c.Links == 0 {
		c.Links = 1_000_000
	}
	if c.Changes == 0 {
		c.Changes = 10_000
	}
	if c.MaxLag == 0 {
		c.MaxLag = time.Second
	}
	if c.Share == 0 {
		c.Share = .5
	}
	if c.Calibrate == 0 {
		c.Calibrate = 5 * time.Second
	}
	if c.Warmup == 0 {
		c.Warmup = 2 * time.Second
	}
	if c.Duration == 0 {
		c.Duration = 30 * time.Second
	}
	if c.Sample == 0 {
		c.Sample = max(c.Duration/360, time.Second)
	}
	if c.Checks == 0 {
		c.Checks = 200
	}
	if c.Progress == nil {
		c.Progress = func(ChurnProgress) {}
	}
	if c.Begin == nil {
		c.Begin = func(string) {}
	}
	return c
}

func (c ChurnConfig) validate() error {
	switch {
	case c.Dir == "":
		return errors.New("directory: not set")
	case c.Rate < 0:
		return fmt.Errorf("rate: must be more than 0 visits per second, not %v", c.Rate)
	case !(c.Share > 0 && c.Share <= 1):
		return fmt.Errorf("share: must be more than 0 and at most 1, not %v", c.Share)
	case c.MaxLag < 0 || c.Sample < 10*time.Millisecond || !(c.Checks > 0 && c.Checks <= 10_000):
		return fmt.Errorf("max-lag cannot be negative, sample must be at least 10ms, and checks must be more than 0 and at most 10,000, not %v, %v and %v", c.MaxLag, c.Sample, c.Checks)
	}
	return nil
}

// Churn starts an edge that gets its links from a simulated feed, puts an open loop of
// visits on it while links change, and adds the result to the report. An error says that
// the run could not be completed; whether the edge kept up is in the round's Err.
func Churn(ctx context.Context, config ChurnConfig, out *report.Report) (err error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return err
	}
	c := &churning{config: config, feed: feedLag{lag: report.NewHistogram()}}
	if c.source, err = feedsim.New(feedsim.Config{Links: config.Links, Rate: config.Changes, Every: config.Every}); err != nil {
		return err
	}
	simulated, err := startUpstream(c.source)
	if err != nil {
		return err
	}
	defer simulated.stop()
	c.server = simulated.Server
	if err := c.startEdge(ctx, simulated.address); err != nil {
		return err
	}
	defer c.edge.Close()
	if config.Cores != nil {
		if err := peer.PinSelf(config.Cores[1]); err != nil {
			return err
		}
	} else {
		out.Warn("edge and generator were not pinned to separate cores, so they compete for processor time")
	}
	if c.links, err = load.MadeLinks(config.Links, peer.Location, config.Popularity); err != nil {
		return err
	}
	if err := c.calibrate(ctx); err != nil {
		return err
	}
	c.config.Begin(fmt.Sprintf("%.0f visits and %.0f link changes per second for %v", c.config.Rate, config.Changes, config.Duration))
	round, err := c.measure(ctx)
	if err != nil {
		return err
	}
	for _, doubt := range load.Doubts(round) {
		out.Warn(doubt)
	}
	if round.Churn.Folds == 0 {
		out.Warn("the changes were never folded into a new base, the most expensive step: run longer (--duration) or with more changes")
	}
	out.Subjects = append(out.Subjects, report.Subject{
		Name: config.Edge.Name, Rounds: []report.Round{*round},
		Scenario: fmt.Sprintf("%s, of which %g change each second", c.load().Scenario(), config.Changes),
	})
	return nil
}

// churning is one measurement.
type churning struct {
	config ChurnConfig
	source *feedsim.Source
	server *feed.Server
	edge   *peer.Process
	admin  string
	links  *load.Links
	feed   feedLag
	checks checks
	memory memory
}

func (c *churning) startEdge(ctx context.Context, upstream string) (err error) {
	program := c.config.Program
	if program == "" {
		if program, err = c.config.Edge.Find(); err != nil {
			return fmt.Errorf("%s: %w; %s", c.config.Edge.Name, err, c.config.Edge.WayOut)
		}
	}
	c.config.Begin(fmt.Sprintf("starting %s with %d links from the feed", c.config.Edge.Name, c.config.Links))
	setup := peer.Setup{Dir: filepath.Join(c.config.Dir, c.config.Edge.Name), Links: c.config.Links, Program: program, Upstream: upstream}
	addresses := []*string{&setup.Plain, &setup.Admin}
	if c.config.IsReal {
		addresses = append(addresses, &setup.Secure)
	}
	if err := errors.Join(peer.FreeAddresses(addresses...), setup.MakeCertificate(c.config.Dir)); err != nil {
		return err
	}
	core := -1
	if c.config.Cores != nil {
		core = c.config.Cores[0]
	}
	c.admin = setup.Admin
	c.edge, err = peer.Start(ctx, c.config.Edge, setup, core)
	return err
}

func (c *churning) load() load.Config {
	config := load.Config{
		Address: c.edge.Setup.Plain, Host: peer.Host, Fresh: c.config.Fresh, Connections: c.config.Connections, Links: c.links,
		Rate: c.config.Rate, Statuses: []int{302},
	}
	if c.config.IsReal {
		config.Address, config.Fresh, config.TLS = c.edge.Setup.Secure, true, &load.TLS{Resume: .5}
	}
	return config
}

// calibrate sets the rate to a share of the edge's maximum, unless it is given.
func (c *churning) calibrate(ctx context.Context) error {
	if c.config.Rate > 0 {
		return nil
	}
	c.config.Begin("measuring the edge's maximum rate")
	config := c.load()
	config.Duration, config.Warmup = c.config.Calibrate, min(c.config.Calibrate/4, time.Second)
	config.Progress = func(p load.Progress) { c.config.Progress(ChurnProgress{Progress: p}) }
	round, err := load.Run(ctx, config)
	if err == nil {
		err = round.Err()
	}
	if err != nil {
		return fmt.Errorf("measure the maximum rate: %w", err)
	}
	c.config.Rate = math.Round(c.config.Share * round.Rate)
	return nil
}

// settle is how long the edge may take to answer, and to apply the last change.
const settle = time.Minute

// measure runs the load while links change.
func (c *churning) measure(ctx context.Context) (*report.Round, error) {
	c.source.Start()
	before, err := c.look(ctx)
	if err != nil {
		return nil, err
	}
	c.memory.before = *before
	beside, stop := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { c.watchFeed(beside) })
	watching.Go(func() { c.check(beside) })
	watching.Go(func() { c.watchMemory(beside, time.Now().Add(c.config.Warmup)) })
	config := c.load()
	config.Warmup, config.Duration = c.config.Warmup, c.config.Duration
	config.Progress = func(p load.Progress) {
		progress := ChurnProgress{Progress: p, Lag: c.feed.last()}
		progress.Checked, progress.Wrong = c.checks.counts()
		progress.Memory, progress.Folds = c.memory.last()
		c.config.Progress(progress)
	}
	used, err := c.edge.Usage()
	if err != nil {
		stop()
		watching.Wait()
		return nil, err
	}
	begun := time.Now()
	round, err := load.Run(ctx, config)
	elapsed := time.Since(begun)
	c.source.Stop()
	stop()
	watching.Wait()
	if err != nil {
		return nil, err
	}
	round.Churn = &report.Churn{Target: c.config.Changes}
	if err := c.sumUp(ctx, round.Churn); err != nil {
		return nil, err
	}
	if round.Failed > 0 {
		round.Churn.Fault("%d visits failed", round.Failed)
	}
	if round.Rate < .99*round.Target {
		round.Churn.Fault("only %.0f visits per second were served", round.Rate)
	}
	now, err := c.edge.Usage()
	if err != nil {
		return nil, err
	}
	cpu := (now.CPU - used.CPU).Seconds()
	round.Server = &report.Server{CPU: cpu / elapsed.Seconds(), Memory: now.Memory}
	return round, nil
}
