package chaos

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"suodi/control/client"
	"suodi/control/lib/repeat"
	"suodi/control/protocol/identity"
)

// Config says what a run does; zero means the default.
type Config struct {
	Network  string // that Supervise has made; required
	Dir      string // for everything that the run writes; required
	Suodi    string // path of the program; required
	Edge     string // path of suodi-edge; required
	Seed     uint64 // of the schedule
	Duration time.Duration
	// Least is the least number of faults, even if they take longer than Duration.
	Least int
	// Kills, when not 0, replaces the schedule of faults by killing the leader that
	// many times.
	Kills   int
	Clients int // default 6
	// Faults are parts of names: only faults that have one in theirs are injected;
	// none: all of them.
	Faults []string

	Say func(line string) // reports progress; nil discards it
}

func (c Config) withDefaults() Config {
	if c.Duration == 0 {
		c.Duration = time.Minute
	}
	if c.Clients == 0 {
		c.Clients = 6
	}
	if c.Say == nil {
		c.Say = func(string) {}
	}
	return c
}

const (
	domain = "go.example"
	token  = "chaos-kit-admin-token-0123456789abcdef"
	secret = "chaos-kit-cluster-secret-0123456789"

	apiPort  = ":7070"
	feedPort = ":7071"
	raftPort = ":7072"
	edgePort = ":8080"
)

// kit is one run.
type kit struct {
	config     Config
	network    network
	tls        *tls.Config // trusts the cluster's certificate authority
	clients    sync.Map    // of *client.Client, by node
	nodes      []*process
	edges      []*process
	slow       *slowLink
	starts     atomic.Int64
	goroutines sync.WaitGroup
	random     *rand.Rand // of the schedule
	rules      []alertRule

	changing  sync.RWMutex // write-locked while clients must not change links
	changes   outage
	history   *history
	followers []*follower
	ledger    *ledger
	visits    visits
	clicks    clicks
	orders    orders
	summary   *Summary
	diary     diary
}

// Run starts a cluster, injects faults and returns the summary, which also has the
// violated invariants. An error says that the run could not be completed.
func Run(ctx context.Context, config Config) (summary *Summary, err error) {
	config = config.withDefaults()
	k := &kit{
		config: config, network: network{config.Network}, ledger: newLedger(),
		random:  rand.New(rand.NewPCG(config.Seed, 0x5d0d1)),
		history: newHistory(), summary: newSummary(config.Seed), diary: diary{notes: map[string][]note{}},
	}
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		for _, p := range append(append([]*process{}, k.nodes...), k.edges...) {
			p.kill()
		}
		if k.slow != nil {
			k.slow.close()
		}
		k.goroutines.Wait()
		for _, host := range []string{fullHost, fullEdge} { // so that the folder can be removed
			_ = command(context.Background(), "umount", "-l", filepath.Join(config.Dir, host)) // fails when it was not mounted yet
		}
		if summary != nil && summary.Err() != nil {
			err = errors.Join(err, k.save())
		}
	}()
	begin := time.Now()
	if err := k.loadRules(ctx); err != nil {
		return nil, fmt.Errorf("read the alerting rules: %w", err)
	}
	if err := k.startNodes(ctx); err != nil {
		return nil, fmt.Errorf("start the cluster: %w", err)
	}
	if err := k.startEdges(ctx); err != nil {
		return nil, fmt.Errorf("start the edges: %w", err)
	}
	config.Say(fmt.Sprintf("three control nodes, three edges and %d followers are up after %.1f s", len(k.followers), time.Since(begin).Seconds()))
	work, stop := context.WithCancel(ctx)
	defer stop()
	k.goroutines.Go(func() { k.observe(ctx) })
	var working sync.WaitGroup
	k.work(work, &working)
	if config.Kills > 0 {
		err = k.killLeaders(ctx)
	} else {
		err = k.injectAll(ctx)
	}
	stop()
	working.Wait()
	if err == nil {
		err = k.judge(ctx)
	}
	if err != nil && ctx.Err() != nil {
		err = ctx.Err()
	}
	return k.summary, err
}

// startNodes starts three control nodes and waits until they form a cluster.
func (k *kit) startNodes(ctx context.Context) error {
	for i, host := range []string{"n1", "n2", "n3"} {
		p := &process{kit: k, host: host, id: host, program: k.config.Suodi, dir: filepath.Join(k.config.Dir, host)}
		if host == fullHost {
			if err := mount(ctx, p.dir); err != nil {
				return err
			}
		}
		if i == 0 {
			p.args, p.env = append(p.nodeArgs(), "--voters", "3"), []string{"SUODI_TOKEN=" + token}
		} else {
			k.admit(p)
		}
		k.nodes = append(k.nodes, p)
		if err := p.start(); err != nil {
			return err
		}
		if i == 0 {
			if err := k.trustCA(p.dir); err != nil {
				return err
			}
		}
	}
	return k.awaitVoters(ctx)
}

func (p *process) nodeArgs() []string {
	at := addressOf(p.host)
	return []string{
		"serve", "--data", p.dir, "--node-id", p.id, "--api", at + apiPort, "--feed", at + feedPort, "--raft", at + raftPort,
		"--base-url", "http://" + domain, "--log-level", "warn", "--cluster-secret", secret,
	}
}

// admit lets a control node with an empty folder join by the cluster's secret.
func (k *kit) admit(p *process) {
	var feeds []string
	for _, host := range k.others(p) {
		feeds = append(feeds, addressOf(host)+feedPort)
	}
	p.args, p.env = append(p.nodeArgs(), "--join", strings.Join(feeds, ",")), nil
}

// trustCA has clients trust the cluster's certificate authority.
func (k *kit) trustCA(dir string) error {
	authority, err := os.ReadFile(filepath.Join(dir, "identity", "ca.pem"))
	if err != nil {
		return err
	}
	k.tls, err = identity.TrustTLS(authority, identity.Voter)
	return errors.Join(err, os.WriteFile(filepath.Join(k.config.Dir, authorityFile), authority, 0o600))
}

// attemptTimeout is how long one node may take to answer one attempt.
const attemptTimeout = 2 * time.Second

// api returns the client of a node. It sends each request once: callers retry with the
// next node.
func (k *kit) api(host string) (*client.Client, error) {
	if c, found := k.clients.Load(host); found {
		return c.(*client.Client), nil
	}
	c, err := client.New(client.Config{
		URL: "https://" + addressOf(host) + apiPort, Token: token, TLS: k.tls, Timeout: attemptTimeout, Tries: 1, Connections: 32,
	})
	if err != nil {
		return nil, err
	}
	first, _ := k.clients.LoadOrStore(host, c)
	return first.(*client.Client), nil
}

// call sends a request to a node. An error status is returned as status, not as err.
func (k *kit) call(ctx context.Context, host, method, path, key string, body, result any) (status int, err error) {
	api, err := k.api(host)
	if err != nil {
		return 0, err
	}
	got, err := api.Do(ctx, client.Call{
		Method: method, Path: path, Body: body, Change: client.Change{IdempotencyKey: key}, Once: key == "",
	}, result)
	if got != nil {
		return got.Status, nil
	}
	return 0, err
}

func (k *kit) joinToken(ctx context.Context, role identity.Role, node string) (string, error) {
	var made struct{ Token string }
	var last error
	for try := range 50 { // there may be no leader yet
		status, err := k.call(ctx, k.nodes[try%len(k.nodes)].host, http.MethodPost, "/v1/join-tokens", "", map[string]string{"role": string(role), "node": node}, &made)
		if err == nil && status == http.StatusCreated {
			return made.Token, nil
		}
		last = fmt.Errorf("create a join token for %s: %w", node, failure(status, err))
		if !repeat.Sleep(ctx, 100*time.Millisecond) {
			break
		}
	}
	return "", last
}

// startEdges starts the edges and the followers.
func (k *kit) startEdges(ctx context.Context) error {
	all := []string{addressOf("n1") + feedPort, addressOf("n2") + feedPort, addressOf("n3") + feedPort}
	relay := addressOf("e2") + feedPort
	var err error
	if k.slow, err = newSlowLink(addressOf(kitHost)+":7081", relay); err != nil {
		return err
	}
	for _, e := range []struct {
		host      string
		role      identity.Role
		upstreams []string
	}{
		{"e1", identity.Edge, all},
		{"e2", identity.Relay, []string{all[1], all[2], all[0]}},
		// Follows the relay over a link that can be slowed; it joins through a control node.
		{"e3", identity.Edge, []string{k.slow.address, all[2]}},
	} {
		join, err := k.joinToken(ctx, e.role, e.host)
		if err != nil {
			return err
		}
		p := &process{kit: k, host: e.host, program: k.config.Edge, dir: filepath.Join(k.config.Dir, e.host)}
		p.args = []string{
			"--data", p.dir, "--listen", addressOf(e.host) + edgePort, "--upstream", strings.Join(e.upstreams, ","), "--join", join, "--id", e.host, "--log-level", "warn",
		}
		if e.role == identity.Relay {
			p.args = append(p.args, "--relay", relay)
		}
		if e.host == fullEdge {
			if err := mount(ctx, p.dir); err != nil {
				return err
			}
		}
		k.edges = append(k.edges, p)
		if err := p.start(); err != nil {
			return err
		}
	}
	for name, upstream := range map[string]string{"f1": all[0], "f2": all[1], "f3": all[2], "fr": relay} {
		f, err := k.follow(ctx, name, upstream, all)
		if err != nil {
			return err
		}
		k.followers = append(k.followers, f)
	}
	return k.makeStable(ctx)
}

// recovery is how long the cluster may take to recover after a fault. It is long because
// the machines that run this are busy; the summary has the longest time until a write was
// accepted.
const recovery = 2 * time.Minute

// awaitVoters waits until each node sees three healthy voters.
func (k *kit) awaitVoters(ctx context.Context) error {
	deadline := time.Now().Add(recovery)
	for {
		var why string
		for _, p := range k.nodes {
			if s, err := k.statusOf(ctx, p.host); err != nil {
				why = fmt.Sprintf("%s: %v", p.host, err)
			} else if n := healthyVoters(s); n != 3 || !s.Formed {
				why = fmt.Sprintf("%s sees %d healthy voters", p.host, n)
			}
		}
		switch {
		case why == "":
			return nil
		case time.Now().After(deadline):
			return fmt.Errorf("the cluster has not recovered after %s: %s", recovery, why)
		case !repeat.Sleep(ctx, 200*time.Millisecond):
			return ctx.Err()
		}
	}
}

func healthyVoters(s *client.ClusterStatus) (n int) {
	for _, node := range s.Nodes {
		if node.Voter && node.Healthy {
			n++
		}
	}
	return n
}

func (k *kit) statusOf(ctx context.Context, host string) (*client.ClusterStatus, error) {
	s := &client.ClusterStatus{}
	status, err := k.call(ctx, host, http.MethodGet, "/v1/cluster", "", nil, s)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("status %d", status)
	}
	return s, err
}

// leader returns the node that reports itself as leader; nil when none does.
func (k *kit) leader(ctx context.Context) *process {
	for range 200 {
		for _, p := range k.nodes {
			if s, err := k.statusOf(ctx, p.host); err == nil && s.Leader == p.id {
				return p
			}
		}
		if !repeat.Sleep(ctx, 20*time.Millisecond) {
			break
		}
	}
	return nil
}

// work starts clients and visitors, and watches for their outages.
func (k *kit) work(ctx context.Context, working *sync.WaitGroup) {
	for c := range k.config.Clients {
		working.Go(func() { k.change(ctx, c) })
	}
	for _, p := range k.edges {
		working.Go(func() { k.visit(ctx, p) })
		working.Go(func() { k.watchOutage(ctx, "visits to "+p.host, &p.visits, []*process{p}) })
	}
	working.Go(func() { k.watchOutage(ctx, "changes", &k.changes, k.nodes) })
	working.Go(func() { k.sell(ctx) })
}

// violated records the violation of a property, and for the first what each process did meanwhile.
func (k *kit) violated(property, format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	k.config.Say("VIOLATED: " + property + ": " + line)
	k.summary.violate(property, line, func() []string { return k.diary.since(time.Now().Add(-recovery - 30*time.Second)) })
}
