package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"suodi/control"
	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/lib/logging"
	"suodi/control/protocol/link"
)

const (
	// readyTimeout is how long the edge may take to become ready. It is long for the sake
	// of busy machines; an edge that exits earlier ends the wait.
	readyTimeout = 2 * time.Minute
	// readyPause is the pause between readiness checks.
	readyPause = 50 * time.Millisecond
)

// dev runs a control plane in this process and an edge as a child process.
type dev struct {
	*command.Line
	data     string
	logLevel string
	token    string // the admin token; empty: the node generates it
	ports    devPorts
	example  bool   // the browser that signs in sees the example
	edgePath string // of the edge's program

	node   *control.Server
	edge   *edge
	logger *slog.Logger // the control plane's
	hangup <-chan os.Signal
}

// devPorts are all addresses to listen on, in the order in which they are
// checked.
type devPorts struct{ api, edge, feed, raft, admin *port }

func (p devPorts) all() []*port { return []*port{p.api, p.edge, p.feed, p.raft, p.admin} }

// DevCommand returns the command dev.
func DevCommand(c *command.Line) *cobra.Command {
	var data, api, edge, level string
	var example bool
	cmd := &cobra.Command{
		Use: "dev", Short: "Run everything on this machine: a control plane and an edge", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Run a control plane and an edge on this machine, for trying things out and for
development. Ctrl-C shuts both down gracefully, a second Ctrl-C immediately.
SIGHUP makes both reload their files.

The feed uses port 7071, Raft 7072 and the edge's admin address 8081; if
--api or --edge is given, they use free ports. Webhooks can be sent to this
machine, for example to http://127.0.0.1:3000/hook. SUODI_TOKEN sets the admin
token; without it, one is generated at the first start and stored in the data
folder.`,
		Example: "  suodi dev\n  suodi dev --data /tmp/try --api 127.0.0.1:0 --edge 127.0.0.1:0",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("data") {
				data = c.DataFolder()
			}
			d := &dev{Line: c, data: data, logLevel: level, example: example}
			free := cmd.Flags().Changed("api") || cmd.Flags().Changed("edge")
			d.ports = choosePorts(api, edge, free)
			return d.run(cmd.Context())
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&data, "data", command.DefaultData, "`folder` for all data; if it cannot be created, ~/.local/share/suodi is used")
	flags.StringVar(&api, "api", "127.0.0.1:7070", "`address` of the admin API")
	flags.StringVar(&edge, "edge", "127.0.0.1:8080", "`address` that serves short links")
	flags.BoolVar(&example, "example", false, "start with example data: a tea shop with links, groups, customers and visits; a button in the console removes it")
	flags.StringVar(&level, "log-level", "warn", "lowest `level` that is logged: debug, info, warn or error")
	usage.Complete(cmd, "log-level", cobra.FixedCompletions(logging.Levels, cobra.ShellCompDirectiveNoFileComp))
	for _, name := range []string{"api", "edge"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	_ = cmd.MarkFlagDirname("data") // fails only for a flag that is not there
	return cmd
}

// choosePorts returns the addresses to listen on. Those that nobody chose are on the API's loopback
// host: a program that has one to itself shares no ports with others.
func choosePorts(api, edge string, free bool) devPorts {
	host := "127.0.0.1"
	if chosen, err := netip.ParseAddrPort(api); err == nil && chosen.Addr().IsLoopback() {
		host = chosen.Addr().String()
	}
	other := func(name, number string) *port {
		if free {
			number = "0"
		}
		return &port{flag: "--api or --edge (the others then use free ports)", name: name, address: net.JoinHostPort(host, number)}
	}
	return devPorts{
		api:  &port{flag: "--api", name: "the API", address: api},
		edge: &port{flag: "--edge", name: "the edge", address: edge},
		feed: other("the feed", "7071"), raft: other("Raft", "7072"), admin: other("the edge's admin server", "8081"),
	}
}

// run starts both, waits until they are ready, prints how to use them and keeps
// them running until ctx ends.
func (d *dev) run(ctx context.Context) (err error) {
	if d.token, err = adminToken(d.Line); err != nil {
		return err
	}
	if d.edgePath, err = findEdge(); err != nil {
		return err
	}
	if err := reserve(d.ports.all()); err != nil {
		return err
	}
	hangup, ignore := onHangup()
	defer ignore()
	d.hangup = hangup
	defer keepHeap(d.Line)()
	defer func() {
		err = cmp.Or(err, d.stop())
		if ctx.Err() != nil && errors.Is(err, context.Canceled) {
			err = nil // stopped while starting
		}
	}()
	if err := d.start(ctx); err != nil {
		return err
	}
	if err := d.greet(ctx); err != nil {
		return err
	}
	if err := d.supervise(ctx); err != nil {
		return err
	}
	d.Say("stopping")
	return nil
}

// findEdge returns the path of the edge's program, which is in the same folder
// as this one.
func findEdge() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("cannot find suodi-edge, because the path of this program is unknown: %w", err)
	}
	path := filepath.Join(filepath.Dir(self), "suodi-edge")
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", fmt.Errorf("suodi-edge must be in the same folder as suodi, but %s does not exist; `make build` builds both into bin", path)
	case err != nil:
		return "", fmt.Errorf("cannot read suodi-edge: %w", err)
	case !info.Mode().IsRegular() || info.Mode().Perm()&0o111 == 0:
		return "", fmt.Errorf("%s is not executable; build it again with `make build`", path)
	}
	return path, nil
}

// baseURL returns the URL that short links begin with.
func (d *dev) baseURL() string { return "http://" + reachable(d.ports.edge.address) }

func (d *dev) start(ctx context.Context) error {
	out := &lines{out: d.Stderr, style: d.Style(d.Stderr)}
	logger, err := logging.New(out.named("control"), d.logLevel, "text")
	if err != nil {
		return err
	}
	d.logger = logger
	d.node, err = control.Open(ctx, control.Config{
		Dir: d.data, API: d.ports.api.address, Feed: d.ports.feed.address, Raft: d.ports.raft.address,
		BaseURL: d.baseURL(), Token: d.token, GoFilters: true, FinalizeAtStart: true, LocalWebhooks: true, Version: command.Version(), Logger: logger,
	})
	if err != nil {
		return explainOpen(err, d.data, d.ports.all())
	}
	if err := d.followEdge(ctx); err != nil {
		return err
	}
	d.edge = &edge{
		path: d.edgePath, say: d.Say, output: out.named("edge"), hangup: make(chan struct{}, 1),
		args: []string{
			"--config", "", // not the settings of this machine's own edge
			"--listen", d.ports.edge.address, "--admin", d.ports.admin.address, "--data", filepath.Join(d.data, "edge"),
			"--upstream", d.node.FeedAddress(), "--id", "edge-1", "--log-level", d.logLevel, "--go-filters",
			"--private-origins", "127.0.0.0/8,::1",
		},
	}
	if err := d.edge.start(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, readyTimeout, fmt.Errorf("timed out after %s", readyTimeout))
	defer cancel()
	if err := d.edge.waitReady(ctx); err != nil {
		return err
	}
	if err := awaitReady(ctx, d.node.APIURL()+"/readyz", nil); err != nil {
		return fmt.Errorf("the control plane did not become ready: %w", err)
	}
	return nil
}

// followEdge updates the default domain's base URL if the edge listens on
// another port than last time.
func (d *dev) followEdge(ctx context.Context) error {
	api, err := client.New(client.Config{URL: d.node.APIURL(), Token: d.node.Token()})
	if err != nil {
		return err
	}
	s := &command.Session{Client: api, Describe: d.Describe, Again: func() string { return "run suodi dev again" }}
	list, _, err := s.ListDomains(ctx)
	if err != nil {
		return s.Explain(err)
	}
	base, err := url.Parse(d.baseURL())
	if err != nil {
		return err
	}
	host, err := link.ParseDomain(base.Hostname())
	if err != nil {
		return err
	}
	for _, domain := range list.Domains {
		if !domain.Default || domain.Name != string(host) || domain.BaseURL == d.baseURL() {
			continue
		}
		if _, _, err := s.ChangeDomain(ctx, domain.Name, map[string]any{"base_url": d.baseURL()}, client.Change{}); err != nil {
			return err
		}
		d.Say("short links on %s now begin with %s instead of %s", domain.Name, d.baseURL(), domain.BaseURL)
	}
	return nil
}

// awaitReady polls a daemon until it answers 200, ctx ends or gone is closed.
func awaitReady(ctx context.Context, address string, gone <-chan struct{}) error {
	said := "no answer"
	for {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
		if err != nil {
			return err
		}
		if response, err := http.DefaultClient.Do(request); err == nil {
			text, _ := io.ReadAll(io.LimitReader(response.Body, 500)) // for people
			_ = response.Body.Close()
			if response.StatusCode == http.StatusOK {
				return nil
			}
			said = fmt.Sprintf("%d %s", response.StatusCode, output.Printable(string(text)))
		}
		select {
		case <-time.After(readyPause):
		case <-gone:
			return errGone
		case <-ctx.Done():
			return fmt.Errorf("%s: %s (%w)", address, said, context.Cause(ctx))
		}
	}
}

// supervise keeps the edge running until ctx ends or the control plane fails. On SIGHUP
// both reload their files.
func (d *dev) supervise(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	supervised := make(chan struct{})
	go func() {
		defer close(supervised)
		d.edge.keep(ctx)
	}()
	err := watch(ctx, d.node, d.hangup, d.logger, func() error {
		d.edge.reload()
		return d.node.Reload()
	})
	cancel()
	<-supervised
	return err
}

// stop stops the edge, then the control plane.
func (d *dev) stop() error {
	if d.edge != nil {
		if err := d.edge.stop(d.Abort); err != nil {
			return err
		}
	}
	if d.node == nil {
		return nil
	}
	return closeNode(d.Line, d.node)
}
