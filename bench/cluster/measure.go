package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"suodi/bench/report"
	"suodi/control/client"
	"suodi/control/lib/repeat"
	"suodi/control/protocol/link"
)

// Config configures a measurement. Zero means the default, and a negative value skips the
// step.
type Config struct {
	Program string        // path of suodi; "": beside this program or in PATH
	Dir     string        // for the nodes' files; required
	Creates time.Duration // duration of single creates, for each number of clients; default 10 s
	Clients []int         // numbers of clients that make links at once; default 1 and 64
	Kills   int           // how often the leader is killed; default 5
	Events  int           // that wait for a webhook; default 10,000
	Links   int           // number of imported links; default 100,000
	Gap     time.Duration // longest wait for a snapshot; default 90 s
	Etcd    bool          // import the same links into an etcd cluster of three nodes as well
	Alone   time.Duration // duration of visits to an edge without control nodes; default 10 s
	// TakeOvers is how often the edge is replaced by a new process while it is visited;
	// default 10. TakeOverRate is the number of visits a second meanwhile; default 1,000.
	TakeOvers    int
	TakeOverRate float64
	Nodes        int    // that Import starts; default 3. Run always starts three
	Profile      string // folder for processor profiles of the nodes while they import links or store orders; "": none
	OrderRate    int    // orders a second

	// Clicks is the number of clicks that are counted before statistics are requested, spread
	// over Days days up to today. ClickRate is the number of clicks a second while links are
	// made, which begin Settle earlier.
	Clicks, Days, ClickRate int
	Settle                  time.Duration
	Requests                int // of each page; default 100

	Begin func(what string) // called with a description of each step; nil: not called
}

func (c Config) withDefaults() Config {
	if c.Creates == 0 {
		c.Creates = 10 * time.Second
	}
	if c.Clients == nil {
		c.Clients = []int{1, 64}
	}
	if c.Kills == 0 {
		c.Kills = 5
	}
	if c.Events == 0 {
		c.Events = 10_000
	}
	if c.Requests == 0 {
		c.Requests = 100
	}
	if c.Links == 0 {
		c.Links = 100_000
	}
	if c.Gap == 0 {
		c.Gap = 90 * time.Second
	}
	if c.Alone == 0 {
		c.Alone = 10 * time.Second
	}
	if c.TakeOvers == 0 {
		c.TakeOvers = 10
	}
	if c.TakeOverRate == 0 {
		c.TakeOverRate = 1000
	}
	if c.Nodes == 0 {
		c.Nodes = voters
	}
	if c.Begin == nil {
		c.Begin = func(string) {}
	}
	return c
}

func (c Config) validate() error {
	if c.Dir == "" {
		return errors.New("directory: not set")
	}
	if c.Nodes < 0 || c.Nodes > 9 {
		return fmt.Errorf("nodes: must be from 1 to 9, not %d", c.Nodes)
	}
	for _, n := range c.Clients {
		if n < 1 || n > maxClients {
			return fmt.Errorf("clients: must be from 1 to %d, not %d", maxClients, n)
		}
	}
	return nil
}

// measurement is the state of a measurement that its steps share.
type measurement struct {
	config   Config
	nodes    nodes
	client   *http.Client
	report   *report.Report
	result   *report.Cluster
	acked    []string // slugs of links whose creation was acknowledged
	edgeNode node     // the edge; zero until it is started
	flags    []string // of the edge

	described bool // imported links have titles and tags

	followers sync.WaitGroup // edges that only send clicks
}

// Run starts a cluster, measures it and adds the results to the report. It returns an error
// if the measurement failed; lost links are in the report, whose Err returns them.
func Run(ctx context.Context, config Config, out *report.Report) error {
	config.Nodes = voters
	return run(ctx, config, out, func(m *measurement) []step {
		return []step{m.creates, m.events, m.kills, m.importLinks, m.etcd, m.snapshot, m.restart, m.join, m.edge, m.takeOvers, m.backUp, m.verify, m.alone}
	})
}

// Import starts nodes, imports links into them, and adds to the report how much time and
// processor time that took.
func Import(ctx context.Context, config Config, out *report.Report) error {
	return run(ctx, config, out, func(m *measurement) []step { return []step{m.importLinks, m.etcd, m.verify} })
}

// step is one part of a measurement.
type step func(context.Context) error

func run(ctx context.Context, config Config, out *report.Report, steps func(*measurement) []step) (err error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return err
	}
	if config.Program == "" {
		if config.Program, err = find("suodi"); err != nil {
			return err
		}
	}
	plain := &http.Client{Timeout: callTimeout, Transport: &http.Transport{MaxIdleConnsPerHost: maxClients}}
	m := &measurement{config: config, client: plain, report: out, result: &report.Cluster{}}
	m.nodes = nodes{program: config.Program, dir: config.Dir, voters: config.Nodes}
	defer func() { err = errors.Join(err, m.nodes.close(), m.edgeNode.stop(os.Interrupt)) }()
	config.Begin(fmt.Sprintf("starting control nodes: %d", config.Nodes))
	if err := m.nodes.start(ctx); err != nil {
		return err
	}
	out.Cluster = m.result
	for _, step := range steps(m) {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// find returns the path of one of the project's programs.
func find(name string) (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	beside := filepath.Join(filepath.Dir(self), name)
	if _, err := os.Stat(beside); err == nil {
		return beside, nil
	}
	path, err := exec.LookPath(name)
	if err != nil {
		return "", fmt.Errorf("%s is neither next to this program nor in PATH; build it with `make build` or set --program", name)
	}
	return path, nil
}

// creates measures single creates: by one client through the leader and through a follower,
// by several clients through all nodes.
func (m *measurement) creates(ctx context.Context) error {
	if m.config.Creates < 0 {
		return nil
	}
	leader, follower, err := m.nodes.leader(ctx)
	if err != nil {
		return err
	}
	for _, clients := range m.config.Clients {
		ways := map[string][]*node{"any node": m.nodes.list}
		names := []string{"any node"}
		if clients == 1 {
			ways = map[string][]*node{"the leader": {leader}, "a follower": {follower}}
			names = []string{"the leader", "a follower"}
			if follower == nil {
				names = names[:1]
			}
		}
		for _, way := range names {
			m.config.Begin(fmt.Sprintf("%d clients create links through %s for %s", clients, way, m.config.Creates))
			if err := m.create(ctx, clients, way, ways[way]); err != nil {
				return err
			}
		}
	}
	return nil
}

func (m *measurement) create(ctx context.Context, clients int, way string, nodes []*node) error {
	prefix := fmt.Sprintf("c%d-%s", clients, strings.ReplaceAll(way, " ", "-"))
	before, _ := readOtherLoad()
	started := time.Now()
	w := startWriters(prefix, clients, nodes...)
	repeat.Sleep(ctx, m.config.Creates)
	before.warn(m.report, fmt.Sprintf("%d through %s", clients, way))
	m.acked = append(m.acked, w.finish()...)
	seconds := time.Since(started).Seconds()
	round := report.Round{
		Started: started.UTC(), Seconds: seconds, Visits: uint64(len(w.acked)), Rate: float64(len(w.acked)) / seconds, Latency: w.took.Latency(),
	}
	for what, n := range w.refused {
		round.Failed += n
		round.Errors = append(round.Errors, report.Error{Class: "attempts refused", Count: n, Example: what})
	}
	m.report.Subjects = append(m.report.Subjects, report.Subject{
		Name: fmt.Sprintf("%d through %s", clients, way), Scenario: "clients that each create one link after another, fsync on", Rounds: []report.Round{round},
	})
	return ctx.Err()
}

// kills kills the leader repeatedly while links are made.
func (m *measurement) kills(ctx context.Context) error {
	for i := range m.config.Kills {
		m.config.Begin(fmt.Sprintf("killing the leader, %d of %d", i+1, m.config.Kills))
		w := startWriters(fmt.Sprintf("k%d", i), 4, m.nodes.list...)
		err := m.kill(ctx, w)
		m.acked = append(m.acked, w.finish()...)
		if err != nil {
			return err
		}
	}
	return nil
}

// kill measures how long it takes after the leader's death until a link that was first sent
// afterwards is acknowledged.
func (m *measurement) kill(ctx context.Context, w *writers) error {
	begun := time.Now()
	if err := await(ctx, "links are created", func() bool { return w.acknowledgedSince(begun) }); err != nil {
		return err
	}
	leader, _, err := m.nodes.leader(ctx)
	if err != nil {
		return err
	}
	killed := time.Now()
	if err := leader.stop(os.Kill); err != nil {
		return err
	}
	if err := await(ctx, "links are created again", func() bool { return w.acknowledgedSince(killed) }); err != nil {
		return err
	}
	m.result.Kills = append(m.result.Kills, time.Since(killed).Seconds())
	if err := leader.start(m.config.Program); err != nil {
		return err
	}
	if err := leader.ready(ctx, m.client); err != nil {
		return err
	}
	return m.nodes.complete(ctx)
}

// verify reads every acknowledged link, through all nodes.
func (m *measurement) verify(ctx context.Context) error {
	m.config.Begin(fmt.Sprintf("reading %d acknowledged links", len(m.acked)))
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var lost atomic.Int64
	slugs := make(chan string)
	var wg sync.WaitGroup
	for i := range 16 {
		wg.Go(func() {
			n := m.nodes.list[i%len(m.nodes.list)]
			for slug := range slugs {
				var to string
				err := retry(ctx, "node "+n.id+" returns a link", func() error {
					l, _, err := n.control.GetLink(ctx, client.GetLinkRequest{Domain: domain, Slug: link.Slug(slug)})
					if err == nil {
						to = l.URL
					}
					return err
				})
				switch {
				case errors.Is(err, client.ErrNotFound), err == nil && to != target+slug:
					lost.Add(1)
				case err != nil:
					stop(err)
				}
			}
		})
	}
	for _, slug := range m.acked {
		slugs <- slug
	}
	close(slugs)
	wg.Wait()
	m.result.Acknowledged, m.result.Lost = len(m.acked), int(lost.Load())
	return context.Cause(ctx)
}

// restart shuts a node down gracefully and measures how long it takes to start.
func (m *measurement) restart(ctx context.Context) error {
	if m.config.Links < 1 {
		return nil
	}
	m.config.Begin("restarting a node")
	_, follower, err := m.nodes.leader(ctx)
	if err != nil {
		return err
	}
	m.result.Restart, err = m.restartNode(ctx, follower)
	return err
}

// restartNode shuts a node down, starts it with more flags, and returns how long that took.
func (m *measurement) restartNode(ctx context.Context, n *node, flags ...string) (seconds float64, err error) {
	if err := n.stop(syscall.SIGTERM); err != nil {
		return 0, err
	}
	started := time.Now()
	if err := n.start(m.config.Program, flags...); err != nil {
		return 0, err
	}
	if err := n.ready(ctx, m.client); err != nil {
		return 0, err
	}
	return time.Since(started).Seconds(), m.nodes.complete(ctx)
}
