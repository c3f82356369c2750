package clusters

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/fleet"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/cluster"
)

// Command returns the command cluster. others are added below it.
func Command(c *command.Line, others ...*cobra.Command) *cobra.Command {
	cmd := c.Remote(usage.Group("cluster", "Create, manage and back up a cluster of control nodes",
		`Create, manage and back up a cluster of control nodes.

A cluster of three control nodes keeps working if one fails, a cluster of five
if two do. The first node creates the cluster and sets the number of voters; the
others join it, and can vote once that number is reached. Until then, the cluster
accepts no changes.

  suodi cluster init --data n1 --voters 3
  suodi serve --data n1
  suodi serve --data n2 --join $(suodi cluster token --role voter)@127.0.0.1:7071 \
    --api 127.0.0.1:7170 --feed 127.0.0.1:7171 --raft 127.0.0.1:7172
  suodi serve --data n3 --join $(suodi cluster token --role voter)@127.0.0.1:7071 \
    --api 127.0.0.1:7270 --feed 127.0.0.1:7271 --raft 127.0.0.1:7272
  suodi cluster status

Nodes authenticate with certificates, which are renewed automatically. Each
token from suodi cluster token lets one node join. The API is served over TLS,
except on loopback: pass its CA certificate, identity/ca.pem in a data folder,
as --ca or SUODI_CA.`))
	cmd.AddCommand(tokenCommand(c), identitiesCommand(c), revokeCommand(c), initCommand(c), statusCommand(c), removeCommand(c), transferCommand(c), votersCommand(c), finalizeCommand(c),
		backupCommand(c), restoreCommand(c), recoverCommand(c))
	cmd.AddCommand(others...)
	return cmd
}

func initCommand(c *command.Line) *cobra.Command {
	config := cluster.InitConfig{}
	cmd := &cobra.Command{
		Use: "init", Short: "Create a cluster and the data folder of its first node", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Create a cluster and the data folder of its first node; then run the node with suodi
serve. Nodes that join never create a cluster of their own, so that one cluster cannot
become two by mistake.`,
		RunE: func(*cobra.Command, []string) error {
			id, err := cluster.Init(config)
			if err != nil {
				return err
			}
			if c.JSON {
				return c.WriteJSON(map[string]any{"cluster": id, "data": config.Dir, "voters": config.Voters})
			}
			c.Say("created cluster %s in %s; it accepts changes once it has %d voters: run `suodi serve --data %s`, then let the other nodes join", id, config.Dir, config.Voters, output.ShellQuote(config.Dir))
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&config.Dir, "data", command.DefaultData, "data `folder` to create")
	flags.StringVar(&config.NodeID, "node-id", "", "`name` of the first node, which cannot be changed (default: a random one)")
	flags.IntVar(&config.Voters, "voters", 3, "`number` of control nodes that vote: 1, 3, 5 or 7")
	flags.StringVar(&config.Advertise, "advertise", "", "`address` at which other nodes reach the first one's Raft port (default: the one it listens on)")
	flags.BoolVar(&config.Plain, "plain", false, "create the cluster without certificates, for nodes that all run on this machine")
	_ = cmd.MarkFlagDirname("data") // fails only for a flag that is not there
	return cmd
}

func statusCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "status", Short: "Show the control nodes and any problems", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Show the control nodes, and everything that needs attention. The command fails if there is
no leader, or a control node is broken: it does not respond, its disk is full, slow or hangs,
its state differs from the others', or its clock is wrong. It also fails while an edge finds a
server of a site failing, or its last request to a site has got no answer. With --json, it
succeeds whenever it gets an answer.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			status, got, err := command.Get(cmd.Context(), c, (*client.Client).GetCluster)
			if err := printCluster(c)(status, got, err); err != nil || c.JSON {
				return err
			}
			edges := printEdgeProblems(cmd.Context(), c)
			return cmp.Or(checkNodes(status), checkOrigins(edges))
		},
	}
}

// fleetTimeout is how long the status waits for the list of edges, which a node without a leader may not have.
const fleetTimeout = 5 * time.Second

// printEdgeProblems prints what is wrong with the edges. The fleet that it returns is empty if it is unknown.
func printEdgeProblems(ctx context.Context, c *command.Line) *client.Fleet {
	ctx, cancel := context.WithTimeout(ctx, fleetTimeout)
	defer cancel()
	edges, _, err := command.Get(ctx, c, (*client.Client).ListFleet)
	switch {
	case err == nil:
		for _, f := range fleet.Problems(edges) {
			c.Say("attention: %s: %s; %s", f.Where, output.Printable(f.What), f.Mend)
		}
		return edges
	case !errors.Is(err, client.ErrForbidden): // a token for backups may not see them
		c.Say("attention: the edges were not checked: %s", output.Printable(err.Error()))
	}
	return &client.Fleet{}
}

// checkOrigins returns an error that names the sites with a server that is left out, or whose last request failed.
func checkOrigins(edges *client.Fleet) error {
	var sites []string
	for _, server := range fleet.OriginServers(edges) {
		if server.IsFailing() {
			sites = append(sites, server.Site)
		}
	}
	for i := range edges.Edges {
		if site := edges.Edges[i].FailingSite; site != "" {
			sites = append(sites, site)
		}
	}
	if len(sites) == 0 {
		return nil
	}
	slices.Sort(sites)
	return fmt.Errorf("origins of %s need attention", output.Printable(strings.Join(slices.Compact(sites), ", ")))
}

// checkNodes returns an error that names the broken nodes, or says that there is no leader.
func checkNodes(status *client.ClusterStatus) error {
	var broken []string
	for _, node := range status.Nodes {
		if node.Error != "" {
			broken = append(broken, node.ID)
		}
	}
	switch {
	case len(broken) == 1:
		return fmt.Errorf("node %s needs attention", broken[0])
	case len(broken) > 1:
		return fmt.Errorf("nodes %s need attention", strings.Join(broken, ", "))
	case status.Leader == "":
		return errors.New("there is no leader")
	}
	return nil
}

// printCluster returns a function that prints the answer of a request about the
// cluster.
func printCluster(c *command.Line) func(*client.ClusterStatus, *client.Response, error) error {
	return func(cluster *client.ClusterStatus, got *client.Response, err error) error {
		if err != nil || c.JSON {
			return c.WriteUnless(err, got)
		}
		var rows [][]string
		for _, n := range cluster.Nodes {
			role, health, contact := "standby", "healthy", ""
			if n.Voter {
				role = "voter"
			}
			if n.Leader {
				role = "leader"
			}
			if !n.Healthy {
				health = "not healthy"
			}
			if n.CatchingUp {
				health = "catching up"
			}
			if n.State == "Unreachable" {
				health = "unreachable"
			}
			if n.ContactMS >= 0 {
				contact = (time.Duration(n.ContactMS) * time.Millisecond).String()
			}
			rows = append(rows, []string{n.ID, role, health, strconv.Itoa(n.Behind), contact, strconv.Itoa(n.Edges), n.Address, n.API, n.Version})
		}
		if err := c.Table("NODE", "ROLE", "HEALTH", "BEHIND", "CONTACT", "EDGES", "RAFT", "API", "VERSION").Write(rows); err != nil {
			return err
		}
		if cluster.ClusterVersion > 0 { // older nodes send none
			c.Say("cluster version %d", cluster.ClusterVersion)
		}
		if !cluster.Formed {
			c.Say("the cluster is waiting for its voters and is not accepting changes yet")
		}
		for _, hint := range cluster.Hints {
			c.Say("attention: %s", hint)
		}
		return nil
	}
}

func removeCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "remove NODE", Short: "Remove a control node for good", Args: usage.Args("the node's id (see `suodi cluster status`)"), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Remove a control node for good, to replace it or to run fewer nodes. Its id cannot
be used again: a replacement joins with an empty data folder and a different id. The
command fails if the remaining nodes could not continue without it.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			return printCluster(c)(command.Ask(cmd.Context(), c, (*client.Client).RemoveNode, client.RemoveNodeRequest{ID: args[0]}))
		},
	}
}

func transferCommand(c *command.Line) *cobra.Command {
	to := ""
	cmd := &cobra.Command{
		Use: "transfer", Short: "Transfer leadership to another control node", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: "Transfer leadership to another control node. A node that is stopped with SIGTERM does this automatically.",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return printCluster(c)(command.Ask(cmd.Context(), c, (*client.Client).TransferLeadership, client.TransferLeadershipRequest{Body: client.LeadInput{Node: &to}}))
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "`node` to make the leader (default: any other voter)")
	return cmd
}

func votersCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "voters NUMBER", Short: "Set the number of control nodes that vote", Args: usage.Args("the number of voters: 1, 3, 5 or 7"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			n, err := strconv.Atoi(args[0])
			if err != nil {
				return usage.Wrong(cmd, "%q is not a number", args[0])
			}
			return printCluster(c)(command.Ask(cmd.Context(), c, (*client.Client).SetVoters, client.SetVotersRequest{Body: client.VotersInput{Voters: n}}))
		},
	}
}

func finalizeCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "finalize", Short: "Finalize an upgrade", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Finalize an upgrade once every control node runs the new version and you are sure
that you will not go back. This enables the new version's features; after that, the
old version can no longer run on the nodes' data. suodi cluster status shows whether
an upgrade is waiting to be finalized. If you do nothing, it is finalized automatically
24 hours after the last node was upgraded.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return printCluster(c)(command.Get(cmd.Context(), c, (*client.Client).FinalizeCluster))
		},
	}
}

func backupCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "backup FILE", Short: "Back up all of the cluster's data to a file", Args: usage.Args("the file to write, or - for standard output"),
		Long: `Take a consistent backup of all of the cluster's data, from any node, while the
cluster is running. The file has checksums. It contains secrets, so only its owner can
read it. If FILE is -, the backup is written to standard output. Use suodi cluster
restore to create a cluster from it.`,
		RunE: func(cmd *cobra.Command, args []string) error { return backUpTo(cmd.Context(), c, args[0]) },
	}
}

func restoreCommand(c *command.Line) *cobra.Command {
	config := cluster.RestoreConfig{}
	cmd := &cobra.Command{
		Use: "restore FILE", Short: "Create a data folder from a backup", Args: usage.Args("the backup"),
		Long: `Create the data folder of a cluster's first node from a backup; then run the node with
suodi serve. The cluster keeps its id, so edges reconnect to it. All its old nodes must
be gone for good; new ones join with empty data folders.

With --new-cluster, the backup becomes a separate cluster, which can run alongside the
one that was backed up.

If the cluster has been restored or recovered since the backup was made, pass its latest
epoch as --after-epoch: suodi cluster restore printed it, and suodi cluster status --json
shows it.`,
		RunE: func(_ *cobra.Command, args []string) error {
			f, err := os.Open(args[0])
			if err != nil {
				return fmt.Errorf("backup: %w", err)
			}
			defer func() { _ = f.Close() }() // it was only read
			config.From = f
			if config.Step, _, err = c.Failpoints(); err != nil {
				return err
			}
			got, err := cluster.Restore(config)
			if err != nil {
				return fmt.Errorf("%s cannot be restored: %w", args[0], err)
			}
			return printRestored(c, got, config.Dir, "restored")
		},
	}
	restoreFlags(cmd, &config)
	return cmd
}

// restoreFlags adds the flags that say what a restored cluster becomes.
func restoreFlags(cmd *cobra.Command, config *cluster.RestoreConfig) {
	flags := cmd.Flags()
	flags.StringVar(&config.Dir, "data", command.DefaultData, "data `folder` to create")
	flags.StringVar(&config.NodeID, "node-id", "", "`name` of the node, which cannot be changed (default: a random one)")
	flags.StringVar(&config.Raft, "raft", "127.0.0.1:7072", "`address` of the node's Raft port")
	flags.StringVar(&config.Advertise, "advertise", "", "`address` at which other nodes reach that port (default: the same)")
	flags.BoolVar(&config.NewCluster, "new-cluster", false, "create a separate cluster, whose edges start with empty data folders")
	flags.Uint32Var(&config.AfterEpoch, "after-epoch", 0, "`epoch` of the last restore, if the backup was made before it")
	_ = cmd.MarkFlagDirname("data") // fails only for a flag that is not there
}

func recoverCommand(c *command.Line) *cobra.Command {
	config := cluster.RecoverConfig{}
	cmd := &cobra.Command{
		Use: "recover", Short: "Recover a cluster from one node when most voters are lost for good", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Recover a cluster from the data folder of one node when most voters are lost for good.

 1. Stop every control node that is still running.
 2. Choose the most up-to-date node: run this command with --dry-run on the data
    folder of each node that is left. The highest term wins, then the highest entry.
 3. Run this command on that node's data folder, then suodi serve.
 4. Empty the data folders of all other nodes and let them join again: their old
    data must never be used again.

Changes that only the lost nodes had cannot be recovered.`,
		RunE: func(*cobra.Command, []string) error {
			got, err := cluster.Recover(config)
			if err != nil {
				return err
			}
			if config.DryRun && !c.JSON {
				c.Say("node %s in %s is complete up to term %d, entry %d; nothing was changed", got.NodeID, config.Dir, got.Term, got.Index)
				return nil
			}
			return printRestored(c, got, config.Dir, "recovered")
		},
	}
	cmd.Flags().StringVar(&config.Dir, "data", command.DefaultData, "data `folder` of the node")
	cmd.Flags().BoolVar(&config.DryRun, "dry-run", false, "show how up to date the node is, without changing anything")
	cmd.Flags().StringVar(&config.Advertise, "advertise", "", "`address` at which other nodes will reach its Raft port (default: as before)")
	_ = cmd.MarkFlagDirname("data") // fails only for a flag that is not there
	return cmd
}

func printRestored(c *command.Line, got cluster.Restored, data, how string) error {
	if c.JSON {
		return c.WriteJSON(map[string]any{"cluster": got.ClusterID, "epoch": got.Epoch, "index": got.Index, "term": got.Term, "node": got.NodeID, "data": data})
	}
	c.Say("%s cluster %s as node %s in %s, epoch %d; run `suodi serve --data %s`, then let other nodes join with empty data folders",
		how, got.ClusterID, got.NodeID, data, got.Epoch, output.ShellQuote(data))
	return nil
}

// errShort reports a backup that was cut off.
var errShort = errors.New("the backup was cut off; try again")
