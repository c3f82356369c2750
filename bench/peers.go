package bench

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"suodi/bench/load"
	"suodi/bench/peer"
	"suodi/bench/report"
)

// PeersConfig configures Peers; zero means the default.
type PeersConfig struct {
	IsClassic bool // TLS visits offer X25519 alone, and not the key shares of a browser

	Servers   []peer.Server     // ours first: ratios are relative to it; required
	Programs  map[string]string // paths of programs by server name; others are searched for
	Scenarios []Scenario        // default all
	Links     uint64            // default 1,000,000
	Rounds    int               // of each server and scenario; default 5
	Warmup    time.Duration     // of each round; default 1 s
	Duration  time.Duration     // of a round; default 5 s
	Rate      float64           // visits a second of an open loop; 0: closed loops
	Dir       string            // for the servers' files; required
	// Cores are the server's and the generator's; nil: not pinned.
	Cores      *[2]int
	Popularity load.Popularity

	Progress func(load.Progress) // nil discards it
	Begin    func(what string)   // announces the next step; nil discards it
}

// Scenario is a way in which visitors connect.
type Scenario struct {
	ID     string
	Name   string
	TLS    bool
	Fresh  bool
	Resume float64
	// Connections at most at a time; default 64.
	Connections int
	// Page is the size in bytes of an origin's page that is asked for in place of links; 0: none. Only servers that
	// pass requests take part.
	Page int
}

// Scenarios returns all scenarios, the most important first: visitors open a short link
// once, over TLS, and half of them have visited the domain before.
func Scenarios() []Scenario {
	return []Scenario{
		{ID: "tls-half", Name: "a new TLS 1.3 connection per visit, half of them resumed", TLS: true, Fresh: true, Resume: .5},
		{ID: "tls-full", Name: "a new TLS 1.3 connection per visit, none resumed", TLS: true, Fresh: true},
		{ID: "fresh", Name: "a new plain connection per visit", Fresh: true},
		{ID: "kept", Name: "64 kept plain connections"},
		{ID: "kept-512", Name: "512 kept plain connections", Connections: 512},
		{ID: "pass-2k", Name: "a page of 2 KB from an origin, on 64 kept plain connections", Page: 2 << 10},
		{ID: "pass-5m", Name: "a file of 5 MB from an origin, on 8 kept plain connections", Page: 5 << 20, Connections: 8},
	}
}

func (c PeersConfig) withDefaults() PeersConfig {
	if c.Scenarios == nil {
		c.Scenarios = Scenarios()
	}
	if c.Links == 0 {
		c.Links = 1_000_000
	}
	if c.Rounds == 0 {
		c.Rounds = 5
	}
	if c.Warmup == 0 {
		c.Warmup = time.Second
	}
	if c.Duration == 0 {
		c.Duration = 5 * time.Second
	}
	if c.Progress == nil {
		c.Progress = func(load.Progress) {}
	}
	if c.Begin == nil {
		c.Begin = func(string) {}
	}
	return c
}

// Peers puts the same load on several servers, in turns, and fills the report, which also
// names servers that are not installed or do not start. An error says that nothing could
// be compared.
func Peers(ctx context.Context, config PeersConfig, out *report.Report) error {
	config = config.withDefaults()
	if config.Dir == "" {
		return errors.New("directory: not set")
	}
	if config.Cores == nil {
		out.Warn("servers and generator were not pinned to separate cores, so they compete for processor time")
	}
	// Redirects are measured on a domain without an origin, so the two kinds of scenarios have their own processes.
	redirects, passes := config, config
	redirects.Scenarios = slices.DeleteFunc(slices.Clone(config.Scenarios), func(s Scenario) bool { return s.Page > 0 })
	passes.Scenarios = slices.DeleteFunc(slices.Clone(config.Scenarios), func(s Scenario) bool { return s.Page == 0 })
	if len(redirects.Scenarios) > 0 {
		if err := (&peers{config: redirects, report: out}).compare(ctx); err != nil {
			return err
		}
	}
	if len(passes.Scenarios) == 0 {
		return nil
	}
	return comparePassing(ctx, passes, out)
}

// comparePassing compares the servers that pass requests, in front of one origin.
func comparePassing(ctx context.Context, config PeersConfig, out *report.Report) (err error) {
	origin, err := peer.StartOrigin(pageSizes(config.Scenarios)...)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, origin.Close()) }()
	config.Servers = slices.DeleteFunc(slices.Clone(config.Servers), func(s peer.Server) bool { return !s.Passes })
	config.Dir = filepath.Join(config.Dir, "passing")
	if err := os.MkdirAll(config.Dir, 0o700); err != nil {
		return err
	}
	return (&peers{config: config, report: out, origin: origin.Address()}).compare(ctx)
}

// pageSizes returns the sizes of the pages that scenarios need from an origin.
func pageSizes(scenarios []Scenario) (sizes []int) {
	for _, scenario := range scenarios {
		if scenario.Page > 0 {
			sizes = append(sizes, scenario.Page)
		}
	}
	return sizes
}

// compare starts the servers, measures all scenarios and stops them.
func (p *peers) compare(ctx context.Context) error {
	defer p.close()
	if err := p.start(ctx); err != nil {
		return err
	}
	if p.config.Cores != nil {
		if err := peer.PinSelf(p.config.Cores[1]); err != nil {
			return err
		}
	}
	for _, scenario := range p.config.Scenarios {
		if err := p.measure(ctx, scenario); err != nil {
			return err
		}
	}
	return nil
}

// peers is one comparison.
type peers struct {
	config   PeersConfig
	report   *report.Report
	admin    string // an edge's admin address, for profiles; "": the edge chooses
	origin   string // address of the servers' origin; "": they have none
	upstream string // address of the feed of an edge; "": its table is filled
	running  []*peer.Process
}

// start starts every installed server.
func (p *peers) start(ctx context.Context) error {
	setup := peer.Setup{Links: p.config.Links, Admin: p.admin, Origin: p.origin, Upstream: p.upstream}
	if err := setup.MakeCertificate(p.config.Dir); err != nil {
		return err
	}
	secure := slices.ContainsFunc(p.config.Scenarios, func(s Scenario) bool { return s.TLS })
	for _, server := range p.config.Servers {
		program, err := p.config.Programs[server.Name], error(nil)
		if program == "" {
			if program, err = server.Find(); err != nil {
				p.missing(server.Name, err.Error(), server.WayOut)
				continue
			}
		}
		p.config.Begin(fmt.Sprintf("starting %s with %d links", server.Name, server.Given(p.config.Links)))
		own := setup
		own.Program, own.Dir = program, filepath.Join(p.config.Dir, server.Name)
		addresses := []*string{&own.Plain}
		if secure {
			addresses = append(addresses, &own.Secure)
		}
		if err := peer.FreeAddresses(addresses...); err != nil {
			return err
		}
		core := -1
		if p.config.Cores != nil {
			core = p.config.Cores[0]
		}
		process, err := peer.Start(ctx, server, own, core)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			p.missing(server.Name, err.Error(), "")
			continue
		}
		p.running = append(p.running, process)
	}
	if len(p.running) == 0 {
		return errors.New("none of the servers could be started")
	}
	return nil
}

func (p *peers) missing(name, reason, wayOut string) {
	missing := report.Missing{Name: name, Reason: reason, WayOut: wayOut}
	if !slices.Contains(p.report.Missing, missing) {
		p.report.Missing = append(p.report.Missing, missing)
	}
}

// nameOf describes the load of a scenario.
func (c PeersConfig) nameOf(scenario Scenario) string {
	if c.IsClassic && scenario.TLS {
		scenario.Name += ", X25519 alone"
	}
	if c.Rate > 0 {
		return fmt.Sprintf("%s, open loop at %.0f per second", scenario.Name, c.Rate)
	}
	return scenario.Name
}

// measure puts the load of a scenario on every server, in turns. Each round has another
// order, so that changes of the machine over time affect all servers.
func (p *peers) measure(ctx context.Context, scenario Scenario) error {
	var subjects []report.Subject
	name := p.config.nameOf(scenario)
	for _, process := range p.running {
		subjects = append(subjects, report.Subject{Name: process.Server.Name, Scenario: name, Note: process.Note(ctx)})
	}
	takes, broken := p.running, make([]bool, len(p.running))
	random := rand.New(rand.NewPCG(1, 1))
	for n := range p.config.Rounds {
		for _, i := range random.Perm(len(takes)) {
			if broken[i] {
				continue
			}
			p.config.Begin(fmt.Sprintf("%s: round %d of %d, %s", scenario.ID, n+1, p.config.Rounds, takes[i].Server.Name))
			round, err := p.round(ctx, scenario, takes[i], uint64(n+1))
			if err != nil && (i == 0 || ctx.Err() != nil) { // the others are compared with the first
				return fmt.Errorf("%s, %s: %w", takes[i].Server.Name, scenario.ID, err)
			}
			if err != nil {
				broken[i] = true
				p.missing(takes[i].Server.Name+", "+scenario.ID, err.Error(), "")
				continue
			}
			subjects[i].Rounds = append(subjects[i].Rounds, *round)
			for _, doubt := range load.Doubts(round) {
				p.report.Warn(scenario.ID + ": " + doubt)
			}
			if o := round.Others; o != nil && o.Programs+o.Stolen > .1 {
				p.report.Warn("other programs, or the machine's host, used more than a tenth of the two cores during some rounds: " +
					"compare only the ratios between servers")
			}
			if p.config.Rate == 0 && round.Generator.Busy < .85 && round.Server.CPU < .85 {
				p.report.Warn("other programs ran on the server's and the generator's cores: compare visits per CPU second")
			}
		}
	}
	for i, subject := range subjects {
		if !broken[i] {
			p.report.Subjects = append(p.report.Subjects, subject)
		}
	}
	for _, row := range p.report.Rows() {
		if row.Scenario == name && row.Disagree() {
			p.report.Warn(fmt.Sprintf("%s: the rounds marked with ! differ by more than 10%%: conditions on the machine changed during the measurement", scenario.ID))
		}
	}
	return nil
}

// round puts the load of a scenario on one server.
func (p *peers) round(ctx context.Context, scenario Scenario, process *peer.Process, seed uint64) (*report.Round, error) {
	location := peer.Location
	if process.Server.Constant {
		location = ""
	}
	links, err := load.MadeLinks(process.Setup.Links, location, p.config.Popularity)
	status := http.StatusFound
	if scenario.Page > 0 {
		links, err = load.OneLink(peer.PagePath(scenario.Page), "")
		status = http.StatusOK
	}
	if err != nil {
		return nil, err
	}
	config := load.Config{
		Address: process.Setup.Plain, Host: peer.Host, Fresh: scenario.Fresh, Connections: scenario.Connections, Links: links, Seed: seed,
		Duration: p.config.Duration, Rate: p.config.Rate, Statuses: []int{status}, Progress: p.config.Progress,
	}
	if scenario.TLS {
		config.Address, config.TLS = process.Setup.Secure, &load.TLS{
			Resume:    scenario.Resume,
			IsClassic: p.config.IsClassic,
			Sessions:  tls.NewLRUClientSessionCache(1), // The warm-up gets the first ticket.
		}
	}
	warm := config
	warm.Duration = p.config.Warmup
	if _, err := load.Run(ctx, warm); err != nil {
		return nil, err
	}
	around := p.watchCores()
	before, err := process.Usage()
	if err != nil {
		return nil, err
	}
	begun := time.Now()
	round, err := load.Run(ctx, config)
	if err != nil {
		return nil, err
	}
	elapsed := time.Since(begun)
	after, err := process.Usage()
	if err = errors.Join(err, round.Err()); err != nil {
		return nil, err
	}
	round.Others = around()
	used := (after.CPU - before.CPU).Seconds()
	round.Server = &report.Server{CPU: used / elapsed.Seconds(), Memory: after.Memory}
	if used > 0 {
		round.Server.Capacity = float64(round.Visits) / used
	}
	round.Series = nil // too short to be of interest
	return round, nil
}

// watchCores starts to measure the use of the server's and the generator's cores. The
// returned function returns the share that others used since; nil if that is unknown.
func (p *peers) watchCores() func() *report.Others {
	if p.config.Cores == nil {
		return func() *report.Others { return nil }
	}
	look := func() (others, stolen time.Duration, err error) {
		worked, stolen, err := peer.TimeOf(p.config.Cores[:])
		ours, usageErr := peer.UsageOf(os.Getpid()) // with the servers, which are its children
		return worked - ours.CPU, stolen, errors.Join(err, usageErr)
	}
	begun := time.Now()
	othersBefore, stolenBefore, beforeErr := look()
	return func() *report.Others {
		others, stolen, err := look()
		if errors.Join(beforeErr, err) != nil {
			return nil
		}
		all := float64(len(p.config.Cores)) * float64(time.Since(begun))
		return &report.Others{
			Programs: max(0, float64(others-othersBefore)/all), Stolen: float64(stolen-stolenBefore) / all,
		}
	}
}

func (p *peers) close() {
	for _, process := range p.running {
		process.Close()
	}
}

// PickScenarios returns the scenarios with the given ids.
func PickScenarios(ids []string) (picked []Scenario, err error) {
	var known []string
	for _, s := range Scenarios() {
		known = append(known, s.ID)
	}
	for _, id := range ids {
		at := slices.Index(known, id)
		if at < 0 {
			return nil, fmt.Errorf("unknown scenario %q; choose from %s", id, strings.Join(known, ", "))
		}
		picked = append(picked, Scenarios()[at])
	}
	return picked, nil
}
