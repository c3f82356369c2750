package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"suodi/control"
	"suodi/control/access/auth"
	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/cluster"
	"suodi/control/cluster/backup"
	"suodi/control/lib/configfile"
	"suodi/control/lib/logging"
	"suodi/control/lib/supervisor"
	"suodi/control/protocol/identity"
	"suodi/control/protocol/identity/enroll"
)

// ServeCommand returns the command serve.
func ServeCommand(c *command.Line) *cobra.Command {
	settings, file := serveSettings(), ""
	cmd := &cobra.Command{
		Use: "serve", Short: "Run a control node", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Run a control node. SIGTERM or SIGINT stops it after requests in flight have finished; a
second signal stops it immediately. SIGHUP reloads certificates and block lists.

Every flag except --config is also a key in the configuration file, a YAML file
with lines like "api: 127.0.0.1:7070", and an environment variable such as
SUODI_API. ` + configfile.Rule + `
suodi config example prints a file with every key explained; suodi config check
checks a file for mistakes.

SUODI_TOKEN sets the admin token; without it, one is generated at the first
start and stored in the data folder, in ` + command.TokenFile + ` (mode 0600).

When the node is ready, it prints one line: suodi: listening api=ADDRESS feed=ADDRESS

A node that has been removed from its cluster exits with code 3, even if it is
started again.`,
		Example: "  suodi serve --config suodi.yaml\n  suodi serve --data /var/lib/suodi --base-url https://go.example.com",
		RunE: func(cmd *cobra.Command, _ []string) error {
			from := configfile.Settings{Path: file, Named: cmd.Flags().Changed("config"), Getenv: c.Getenv, Given: cmd.Flags().Changed}
			if err := readSettings(from, settings); err != nil {
				return err
			}
			return serve(cmd.Context(), c, settings)
		},
	}
	cmd.Flags().StringVar(&file, "config", "", "YAML `file` with the settings below (default: "+configfile.Dir+"suodi.yaml, if it exists)")
	_ = cmd.MarkFlagFilename("config", "yaml", "yml") // fails only for a flag that is not there
	register(cmd, settings)
	return cmd
}

// nodeConfig returns the node's configuration from the settings.
func nodeConfig(c *command.Line, settings []*setting) (config control.Config, err error) {
	for _, s := range settings {
		if err := s.wrong(); err != nil {
			return config, usage.New(err.Error())
		}
	}
	value := values(settings)
	if config.Logger, err = logging.New(c.Stderr, value("log-level"), value("log-format")); err != nil {
		return config, usage.New(err.Error())
	}
	if config.Token, err = adminToken(c); err != nil {
		return config, err
	}
	config.Heartbeat, _ = time.ParseDuration(value("heartbeat")) // checked above
	config.IdleTimeout, _ = time.ParseDuration(value("idle-timeout"))
	join, err := configfile.Join{Flag: value("join"), File: value("join-file"), Env: c.Getenv(configfile.JoinEnv), Data: value("data")}.Read()
	if err != nil {
		return config, err
	}
	joinToken, addresses, hasToken := strings.Cut(join, "@")
	if !hasToken {
		joinToken, addresses = "", join
	}
	config.JoinToken, config.Join = joinToken, splitList(addresses)
	config.Secrets = identity.Secrets{Nodes: value("cluster-secret"), Edges: value("edge-cluster-secret")}
	config.Dir, config.NodeID, config.Advertise = value("data"), value("node-id"), value("advertise")
	config.API, config.APICertificate, config.APIKey = value("api"), value("api-cert"), value("api-key")
	config.Proxies, _ = parseNetworks(value("proxies")) // checked above
	config.CountryDB, config.Probe, config.ProbeToken = value("country-db"), value("probe"), value("probe-token")
	config.Feed, config.Raft, config.BaseURL, config.ConsoleURL = value("feed"), value("raft"), value("base-url"), value("console-url")
	config.GoFilters, config.Blocklists, config.DNSProgram = yesNo[value("go-filters")], value("blocklists"), value("dns-program")
	config.PrivateWebhooks, config.PrivateServices, config.PrivateDestinations = yesNo[value("private-webhooks")], yesNo[value("private-services")], yesNo[value("private-destinations")]
	if config.Backup, err = backupConfig(c, value); err != nil {
		return config, err
	}
	config.DetailDays, _ = strconv.Atoi(value("detail-days")) // checked above
	if config.DetailDays <= 0 {
		config.DetailDays = -1
	}
	config.ClickHouse = value("clickhouse")
	size, _ := strconv.Atoi(value("detail-size"))
	config.DetailBytes = int64(max(size, 1)) * 1e9
	config.Version = command.Version()
	config.Step, config.Now, err = c.Failpoints()
	return config, err
}

// backupConfig returns where and how the node makes backups.
func backupConfig(c *command.Line, value func(key string) string) (config backup.Config, err error) {
	if value("backup") == "" {
		return config, nil
	}
	if config.Key, err = backup.ParseKey(value("backup-key")); err != nil {
		return config, usage.New("backup-key " + err.Error())
	}
	config.Every, _ = time.ParseDuration(value("backup-every")) // checked before
	config.Keep, _ = backup.ParseKeep(value("backup-keep"))
	config.WithKey = yesNo[value("backup-secrets")]
	if config.Store, err = backup.OpenStore(value("backup"), c.Getenv); err != nil {
		return config, usage.New("backup: " + err.Error())
	}
	return config, nil
}

func serve(ctx context.Context, c *command.Line, settings []*setting) error {
	config, err := nodeConfig(c, settings)
	if err != nil {
		return err
	}
	logger := config.Logger
	tokenPath := filepath.Join(config.Dir, command.TokenFile)
	_, err = os.Stat(tokenPath)
	first := errors.Is(err, os.ErrNotExist)
	if err := createCluster(ctx, config, values(settings)); err != nil {
		if ctx.Err() != nil {
			return nil // stopped while waiting for other nodes
		}
		return err
	}
	hangup, ignore := onHangup()
	defer ignore()
	defer keepHeap(c)()
	node, err := control.Open(ctx, config)
	if err != nil {
		if ctx.Err() != nil {
			return nil // stopped while starting
		}
		return explainOpen(err, config.Dir, portsOf(config))
	}
	if first && node.Token() != "" {
		c.Say("suodi: the admin token is in %s", tokenPath)
	}
	_, _ = fmt.Fprintf(c.Stdout, "suodi: listening api=%s feed=%s\n", node.APIURL(), node.FeedAddress()) // the log has it too
	supervisor.Ready(logger)
	logger.Info("serving", "api", node.APIURL(), "feed", node.FeedAddress(), "data", config.Dir)
	// What goes wrong while a failed node ends follows from its failure.
	return cmp.Or(watch(ctx, node, hangup, logger, node.Reload), closeNode(c, node))
}

// portsOf returns the addresses that a node listens on.
func portsOf(config control.Config) []*port {
	return []*port{
		{flag: "--api", name: "the API", address: config.API},
		{flag: "--feed", name: "the feed", address: config.Feed},
		{flag: "--raft", name: "Raft", address: config.Raft},
	}
}

// onHangup returns a channel that receives SIGHUP, which otherwise ends the
// program.
func onHangup() (hangup chan os.Signal, stop func()) {
	hangup = make(chan os.Signal, 1)
	signal.Notify(hangup, syscall.SIGHUP)
	return hangup, func() { signal.Stop(hangup) }
}

// watch reloads files on SIGHUP, until ctx ends or the node fails.
func watch(ctx context.Context, node *control.Server, hangup <-chan os.Signal, logger *slog.Logger, reload func() error) error {
	for {
		select {
		case <-hangup:
			supervisor.Reloading(logger)
			if err := reload(); err != nil {
				logger.Error("cannot reload everything", "error", err)
			} else {
				logger.Info("reloaded")
			}
			supervisor.Ready(logger)
		case <-ctx.Done():
			supervisor.Stopping(logger)
			logger.Info("stopping; a second signal ends the program immediately")
			return nil
		case err := <-node.Failed():
			return fmt.Errorf("the node failed: %w", err)
		}
	}
}

// createCluster creates the data folder of a new cluster's first node, if voters is set
// and no data folder exists. With the cluster's secret all nodes have these settings, and one of them does.
func createCluster(ctx context.Context, config control.Config, value func(string) string) error {
	voters, _ := strconv.Atoi(value("voters")) // checked before
	switch joins := len(config.Join) > 0 || config.JoinToken != ""; {
	case voters == 0:
		return nil
	case joins && (config.Secrets.Nodes == "" || config.JoinToken != ""):
		return usage.New("--voters creates a cluster and --join joins one; use one of them, or both with --cluster-secret")
	case joins && yesNo[value("plain")]:
		return usage.New("--cluster-secret needs certificates, which --plain disables; use only one of them")
	case joins:
		if err := config.Check(); err != nil {
			return err
		}
		if empty, err := cluster.IsEmpty(config.Dir); err != nil || !empty {
			return err
		}
		host, _, err := net.SplitHostPort(cmp.Or(config.Advertise, config.Raft))
		_, port, wrong := net.SplitHostPort(config.Feed)
		if err = errors.Join(err, wrong); err != nil {
			return err
		}
		create, err := enroll.Gather(ctx, enroll.GatherConfig{
			Secrets: config.Secrets, Addresses: config.Join, Self: net.JoinHostPort(host, port), Listen: config.Feed, Logger: config.Logger,
		})
		if err != nil || !create {
			return err
		}
	}
	_, err := cluster.Init(cluster.InitConfig{
		Dir: value("data"), NodeID: value("node-id"), Voters: voters, Advertise: value("advertise"), Plain: yesNo[value("plain")],
	})
	if !errors.Is(err, cluster.ErrOccupied) {
		return err
	}
	if _, holds, err := cluster.BelongsTo(value("data")); err != nil || holds {
		return err // it was created earlier
	}
	return fmt.Errorf("%s belongs to a node that has not joined its cluster yet; remove the folder to create a new cluster", value("data"))
}

// splitList splits a comma-separated value.
func splitList(value string) (values []string) {
	for _, v := range strings.Split(value, ",") {
		if v = strings.TrimSpace(v); v != "" {
			values = append(values, v)
		}
	}
	return values
}

// adminToken returns the admin token of the environment; "" if it has none.
func adminToken(c *command.Line) (string, error) {
	token := c.Getenv("SUODI_TOKEN")
	if token == "" {
		return "", nil
	}
	if err := auth.CheckChosen(token); err != nil {
		return "", usage.New(fmt.Sprintf("SUODI_TOKEN cannot be used as the admin token: %s; choose a different one or unset it", err))
	}
	return token, nil
}

// errAborted reports that a second signal ended the program at once.
var errAborted = errors.New("stopped immediately by a second signal: requests in flight were cut off")

// aliveEvery is how often a node that is closing is asked whether its disk hangs.
const aliveEvery = 250 * time.Millisecond

// closeNode closes a node, but does not wait for it after a second signal, or for a disk that hangs.
func closeNode(c *command.Line, node *control.Server) error {
	closed := make(chan error, 1)
	go func() { closed <- node.Close() }()
	ticker := time.NewTicker(aliveEvery)
	defer ticker.Stop()
	for {
		select {
		case err := <-closed:
			return err
		case <-c.Abort:
			return errAborted
		case <-ticker.C:
		}
		if err := node.Alive(); err != nil {
			return fmt.Errorf("stopped without waiting for the disk; no acknowledged change is lost: %w", err)
		}
	}
}
