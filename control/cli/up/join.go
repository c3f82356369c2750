package up

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/daemon"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/cluster"
	"suodi/control/lib/configfile"
	"suodi/control/lib/durable"
	"suodi/control/protocol/identity"
)

// memberWait is how long a new node may take to catch up and hear from the leader.
const memberWait = 2 * time.Minute

// votersOfSeveral is the number of voters from three machines on, so that any one can fail.
const votersOfSeveral = 3

// JoinCommand returns the command cluster join.
func JoinCommand(c *command.Line) *cobra.Command {
	u := &up{Line: c, reach: newReach}
	address := ""
	cmd := &cobra.Command{
		Use: "join [TOKEN@ADDRESS]", Short: "Add this machine to a cluster",
		Args: usage.ArgsAtMost("TOKEN@ADDRESS"), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Add this machine to a cluster. It will run a control node, which has a copy of everything, and an edge that
serves visitors like the others. To get the whole command, run suodi cluster invite on a machine in
the cluster.

Both run as services, configured by ` + configfile.Dir + `suodi.yaml and edge.yaml, as with suodi up. With three or more machines, the cluster
accepts changes even while one of them is down. The machines must be able to reach each other on ports
7071 and 7072.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			u.given = cmd.Flags().Changed
			return u.withMachine(cmd.Context(), func(ctx context.Context) error {
				return u.join(ctx, strings.Join(append(args, u.Getenv(configfile.JoinEnv))[:1], ""), cmd.Flag("token").Value.String(), address)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&address, "address", "", "`address` at which the other machines can reach this one (default: detected from its connection to them)")
	u.addServing(cmd)
	usage.Complete(cmd, "address", cobra.NoFileCompletions)
	return cmd
}

// join adds this machine to a cluster.
func (u *up) join(ctx context.Context, invitation, token, address string) error {
	at := u.machine.places()
	has, err := configfile.Values(at.controlFile)
	if err != nil {
		return err
	}
	data := cmp.Or(has["data"], at.controlData)
	isMember, others, err := checkInvitation(invitation, data, at)
	if err != nil {
		return err
	}
	u.feeds = others
	if err := u.adoptServing(at); err != nil {
		return err
	}
	text, _ := os.ReadFile(filepath.Join(data, command.TokenFile)) // missing before it has joined
	own := strings.TrimSpace(string(text))
	if token = cmp.Or(own, token, u.Getenv("SUODI_TOKEN")); token == "" {
		return usage.New("SUODI_TOKEN is missing: copy the whole command that `suodi cluster invite` prints")
	}
	join := ""
	if !isMember || u.given("address") && !reachedAt(has, address) {
		if address == "" {
			if address, err = u.reachCluster(ctx, others); err != nil {
				return err
			}
		}
		keys := append(listenAt(address, has), configfile.Key{Name: "data", Value: data})
		if u.controlFresh, err = configfile.Edit(at.controlFile, keys); err != nil {
			return err
		}
	}
	if !isMember {
		join = invitation
	}
	u.Say("starting the control node")
	if err := u.machine.startControl(ctx, u.controlFresh, join); err != nil {
		if join != "" {
			err = fmt.Errorf("%w; the command that `suodi cluster invite` prints works only once, and expires in an hour: get a new one", err)
		}
		return err
	}
	if err := u.connectAs(at, token); err != nil {
		return err
	}
	if err := u.awaitMember(ctx); err != nil {
		return err
	}
	if own == "" {
		if err := u.becomeAdmin(ctx, data); err != nil {
			return err
		}
	}
	if err := u.learn(ctx, at); err != nil {
		return err
	}
	if err := u.configureEdge(at); err != nil {
		return err
	}
	if join, err = u.joinToken(ctx, at); err != nil {
		return err
	}
	u.Say("starting the edge")
	if err := u.machine.startEdge(ctx, u.edgeFresh, join); err != nil {
		return err
	}
	u.acme.wait = shortWait
	if _, err := u.order(ctx, true); err != nil { // they exist, unless other machines use certificate files
		return err
	}
	return u.reportMember(ctx)
}

// checkInvitation reports whether a data folder belongs to a member of the cluster that the
// invitation is for, and returns the cluster's addresses. It returns an error if the folder belongs
// to another cluster.
func checkInvitation(invitation, data string, at places) (isMember bool, others []string, err error) {
	text, addresses, _ := strings.Cut(invitation, "@")
	token, err := identity.ParseToken(text)
	if err != nil || addresses == "" {
		return false, nil, usage.New("the invitation is incomplete or mistyped; copy the whole command that `suodi cluster invite` prints on a machine in the cluster")
	}
	is, holds, err := cluster.BelongsTo(data)
	switch {
	case err != nil:
		return false, nil, fmt.Errorf("data folder: %w", err)
	case holds && is != token.Cluster:
		if resolved, err := filepath.EvalSymlinks(data); err == nil {
			data = resolved // systemd may store it elsewhere
		}
		return false, nil, fmt.Errorf("this machine already has its own cluster, whose links would be lost: export what you need (`suodi export`), stop suodi and suodi-edge, move %s, %s and their settings elsewhere, and run this again",
			data, at.edgeData)
	}
	return holds, strings.Split(addresses, ","), nil
}

// reachCluster returns this machine's address on a connection to the cluster.
func (u *up) reachCluster(ctx context.Context, addresses []string) (from string, err error) {
	for _, address := range addresses {
		try, cancel := context.WithTimeout(ctx, reachTimeout)
		conn, failed := (&net.Dialer{}).DialContext(try, "tcp", address)
		cancel()
		if failed != nil {
			err = errors.Join(err, failed)
			continue
		}
		from, _, err = net.SplitHostPort(conn.LocalAddr().String())
		return from, errors.Join(err, conn.Close())
	}
	return "", fmt.Errorf("the cluster does not respond: %w; open TCP ports 7071 and 7072 between the machines, and check that suodi is running on the others", err)
}

// becomeAdmin replaces the invitation's admin token by one for this machine.
func (u *up) becomeAdmin(ctx context.Context, data string) error {
	file := filepath.Join(data, command.TokenFile)
	host, _ := os.Hostname() // may stay empty
	made, _, err := u.session.CreateToken(ctx, client.CreateTokenRequest{Body: client.TokenFields{Name: strings.TrimSpace("admin on " + host), Scopes: []string{"admin"}}})
	if err != nil {
		return u.session.Explain(err)
	}
	if err := durable.WriteFile(file, []byte(made.Token+"\n"), 0o600); err != nil {
		return fmt.Errorf("admin token: %w", err)
	}
	if err := u.machine.own(ctx, file); err != nil {
		return err
	}
	invited, _, err := u.session.GetSession(ctx)
	if err == nil {
		_, err = u.session.RevokeToken(ctx, client.RevokeTokenRequest{ID: invited.Token})
	}
	if err != nil {
		u.Say("cannot revoke the invitation's token, which expires within an hour: %s", err)
	}
	return u.connectWith(made.Token)
}

// awaitMember waits until the node follows the leader.
func (u *up) awaitMember(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, memberWait)
	defer cancel()
	for {
		is, _, err := u.session.GetCluster(ctx)
		if err == nil {
			for _, n := range is.Nodes {
				if n.ID == is.Node && n.Healthy {
					return nil
				}
			}
			err = errors.New("it has not heard from the leader")
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return fmt.Errorf("the control node is not a healthy member of the cluster yet: %w; open TCP ports 7071 and 7072 on every machine, including this one, and run this again", u.session.Explain(err))
		}
	}
}

// learn reads from the cluster what suodi up gets as flags: the domain, the console's name and
// whether there are certificates.
func (u *up) learn(ctx context.Context, at places) error {
	list, _, err := u.session.ListDomains(ctx)
	if err != nil {
		return u.session.Explain(err)
	}
	for _, d := range list.Domains {
		if d.Default {
			u.domain, u.links = d.Name, d.BaseURL
		}
	}
	u.secure = u.certificates != ""
	if err := u.setUp(ctx); err != nil {
		return err
	}
	keys := []configfile.Key{{Name: "base-url", Value: u.links}} // suodi up finds the domain there
	if u.console != "" {
		keys = append(keys, configfile.Key{Name: "console-url", Value: u.consoleURL()})
	}
	changed, err := configfile.Edit(at.controlFile, keys)
	if err != nil || !changed {
		return err
	}
	return u.machine.startControl(ctx, true, "")
}

// reportMember prints the state of the cluster. From three machines on it sets the
// number of voters to three.
func (u *up) reportMember(ctx context.Context) error {
	if err := u.awaitMember(ctx); err != nil { // it may have been restarted
		return err
	}
	is, got, err := u.session.GetCluster(ctx)
	if err == nil && is.Voters < votersOfSeveral && len(is.Nodes) >= votersOfSeveral {
		is, got, err = u.session.SetVoters(ctx, client.SetVotersRequest{Body: client.VotersInput{Voters: votersOfSeveral}})
	}
	if err != nil || u.JSON {
		return u.WriteUnless(u.session.Explain(err), got)
	}
	may := "If one machine is down, links still work. Until a third machine joins, changes are only possible while the first one is up."
	if is.Voters >= votersOfSeveral {
		may = "If one machine is down, links still work and changes are still possible."
	}
	if strings.HasPrefix(u.links, "https:") && !u.secure {
		u.Say("to do: short links begin with https, but this machine has no certificate for %s: run suodi up --certificates CERTIFICATE:KEY", u.domain)
	}
	_, err = fmt.Fprintf(u.Stdout, "%s\n\n%s\nTo send visitors to this machine as well, add %s to DNS, and keep the existing records.\n",
		u.Style(u.Stdout).Bold(fmt.Sprintf("The cluster now has %d machines.", len(is.Nodes))), may, u.reach().record(u.domain))
	return err
}

// connectAs connects to the control node with a token.
func (u *up) connectAs(at places, token string) error {
	value, err := daemon.Settings(u.Line, at.controlFile)
	if err != nil {
		return err
	}
	u.api = value("api")
	return u.connectWith(token)
}
