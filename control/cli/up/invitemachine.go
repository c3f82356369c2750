package up

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/daemon"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/lib/configfile"
	"suodi/control/protocol/feed"
)

// machineInvitationLife is how long an invitation of a machine is valid, in
// seconds.
const machineInvitationLife = 60 * 60

// InviteCommand returns the command cluster invite.
func InviteCommand(c *command.Line) *cobra.Command {
	u := &up{Line: c, reach: newReach}
	address := ""
	cmd := &cobra.Command{
		Use: "invite", Short: "Print the command that adds another machine", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Print the command that adds another machine to this machine's cluster. Set up this machine with
suodi up first. The printed command works once and expires in an hour.

The first time, the control node restarts to listen on ports 7071 and 7072 for other
machines, without interrupting visitors. Connections to these ports require a
certificate from the cluster.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			u.given = cmd.Flags().Changed
			return u.inviteMachine(cmd.Context(), address)
		},
	}
	cmd.Flags().StringVar(&address, "address", "", "`address` at which the other machine can reach this one (default: this machine's only address)")
	u.addData(cmd)
	usage.Complete(cmd, "address", cobra.NoFileCompletions)
	return cmd
}

func (u *up) inviteMachine(ctx context.Context, address string) error {
	at, isService, err := u.findPlaces()
	if err != nil {
		return err
	}
	if u.machine == nil {
		u.machine = services{u.Line}
	}
	has, err := configfile.Values(at.controlFile)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(has["data"], "identity")); has["data"] == "" || err != nil {
		return fmt.Errorf("%s does not configure a control node that other machines can join: set up this machine with `suodi up` first", at.controlFile)
	}
	value, err := daemon.Settings(u.Line, at.controlFile)
	if err != nil {
		return err
	}
	if feed.CheckLoopback(value("feed")) == nil || feed.CheckLoopback(value("raft")) == nil || u.given("address") && !reachedAt(has, address) {
		if address, err = chooseAddress(address, ownAddresses()); err != nil {
			return err
		}
		if err := u.open(ctx, at, address, value("feed"), isService); err != nil {
			return err
		}
	}
	if err := u.connect(at); err != nil {
		return err
	}
	return u.printInvitation(ctx)
}

// open makes the control node listen for other machines.
func (u *up) open(ctx context.Context, at places, address, feedBefore string, isService bool) error {
	has, err := configfile.Values(at.controlFile)
	if err != nil {
		return err
	}
	keys := listenAt(address, has)
	if _, err := configfile.Edit(at.controlFile, keys); err != nil {
		return err
	}
	edge, err := configfile.Values(at.edgeFile)
	if err != nil {
		return err
	}
	follows := false
	if edge["upstream"] == localFeed(feedBefore) {
		if follows, err = configfile.Edit(at.edgeFile, []configfile.Key{{Name: "upstream", Value: localFeed(keys[0].Value)}}); err != nil {
			return err
		}
	}
	if !isService {
		return fmt.Errorf("%s now tells the control node to listen on %s for other machines: restart the node, then run this again", at.controlFile, address)
	}
	u.Say("restarting the control node to listen on %s for other machines", address)
	err = u.machine.startControl(ctx, true, "")
	if follows { // also after a failure: the edge needs the control node's new address
		err = errors.Join(err, u.machine.startEdge(ctx, true, ""))
	}
	return err
}

func (u *up) printInvitation(ctx context.Context) error {
	is, _, err := u.session.GetCluster(ctx)
	if err != nil {
		return u.session.Explain(err)
	}
	life := machineInvitationLife
	join, _, err := u.session.CreateJoinToken(ctx, client.CreateJoinTokenRequest{Body: client.CreateJoinTokenInput{Role: "voter", TTL: &life}})
	if err != nil {
		return u.session.Explain(err)
	}
	admin, _, err := u.session.CreateToken(ctx, client.CreateTokenRequest{Body: client.TokenFields{Name: "joining machine", Scopes: []string{"admin"}, ExpiresIn: &life}})
	if err != nil {
		return u.session.Explain(err)
	}
	// Variables, not arguments, which are visible in the list of processes.
	run := fmt.Sprintf("%s=%s@%s SUODI_TOKEN=%s suodi cluster join", configfile.JoinEnv, join.Token, strings.Join(feedsOf(is), ","), admin.Token)
	if u.JSON {
		return u.WriteJSON(map[string]any{"run": run, "expires_at": join.ExpiresAt})
	}
	_, err = fmt.Fprintf(u.Stdout, "Install Suodi on the other machine, then run this command there as root, before %s:\n\n  %s\n\nThe command gives that machine admin rights: keep it secret. TCP ports 7071 and 7072 must be open between the machines.\n",
		output.Time(join.ExpiresAt), u.Style(u.Stdout).Bold(run))
	return err
}

// feedsOf returns the feed addresses of a cluster's nodes, this one first.
func feedsOf(is *client.ClusterStatus) (feeds []string) {
	for _, n := range is.Nodes {
		switch {
		case n.Feed == "":
		case n.ID == is.Node:
			feeds = slices.Insert(feeds, 0, n.Feed)
		default:
			feeds = append(feeds, n.Feed)
		}
	}
	return feeds
}

// listenAt returns the settings of a control node that other machines reach at an address. If that is
// not this machine's own, as behind a router, the node listens on all interfaces. An old setting of
// advertise is removed.
func listenAt(address string, has map[string]string) []configfile.Key {
	keys := []configfile.Key{{Name: "feed", Value: net.JoinHostPort(address, "7071")}, {Name: "raft", Value: net.JoinHostPort(address, "7072")}}
	if !slices.Contains(ownAddresses(), address) {
		return []configfile.Key{{Name: "feed", Value: ":7071"}, {Name: "raft", Value: ":7072"}, {Name: "advertise", Value: keys[1].Value}}
	}
	if has["advertise"] != "" {
		keys = append(keys, configfile.Key{Name: "advertise"})
	}
	return keys
}

// reachedAt reports whether a control node with these settings is reachable at an address.
func reachedAt(has map[string]string, address string) bool {
	host, _, err := net.SplitHostPort(cmp.Or(has["advertise"], has["raft"]))
	return err == nil && host == strings.Trim(address, "[]")
}

// localFeed returns the address at which an edge on the same machine reaches a feed.
func localFeed(address string) string {
	host, port, err := net.SplitHostPort(address)
	if ip := net.ParseIP(host); err == nil && (host == "" || ip != nil && ip.IsUnspecified()) {
		return net.JoinHostPort("127.0.0.1", port)
	}
	return address
}

// chooseAddress returns the address at which other machines reach this one.
func chooseAddress(given string, own []string) (string, error) {
	switch {
	case given != "":
		if _, _, err := net.SplitHostPort(given); err == nil {
			return "", usage.New("--address: must be an IP address or a host name, without a port")
		}
		return strings.Trim(given, "[]"), nil
	case len(own) == 0:
		return "", errors.New("this machine has no address that other machines can reach; configure one, or set it with --address")
	case len(own) > 1:
		return "", usage.New(fmt.Sprintf("--address is missing: choose an address of this machine that the other machine can reach, preferably on a private network: %s", strings.Join(own, ", ")))
	}
	return own[0], nil
}

// ownAddresses returns this machine's addresses that others may reach: IPv4 if it has any, else
// IPv6.
func ownAddresses() []string {
	addresses, _ := net.InterfaceAddrs() // without any, --address is required
	var four, six []string
	for _, a := range addresses {
		network, ok := a.(*net.IPNet)
		if !ok || !network.IP.IsGlobalUnicast() {
			continue
		}
		if network.IP.To4() != nil {
			four = append(four, network.IP.String())
		} else {
			six = append(six, network.IP.String())
		}
	}
	if len(four) > 0 {
		return four
	}
	return six
}
