package up

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/daemon"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/lib/configfile"
	"suodi/control/protocol/link"
)

// up is one run of the command.
type up struct {
	*command.Line
	domain       string
	console      string
	base         string // the wanted base URL of short links, from the flag
	links        string // their present base URL
	acme         acme
	listen, tls  string
	certificates string
	secure       bool // short links begin with https
	data         string
	given        func(flag string) bool
	machine      machine
	reach        func(ports ...string) *reach
	session      *command.Session
	api          string   // address of the API
	feeds        []string // feed addresses of other machines
	controlFresh bool     // the control node's settings have changed
	edgeFresh    bool
	followWait   time.Duration // see awaitEdge; 0: it is not called for
	behind       bool          // the edge does not follow the cluster
}

// Command returns the command up.
func Command(c *command.Line) *cobra.Command {
	cmd, _ := newCommand(c)
	return cmd
}

func newCommand(c *command.Line) (*cobra.Command, *up) {
	u := &up{Line: c, reach: newReach, followWait: followWait}
	again := false
	cmd := &cobra.Command{
		Use: "up", Short: "Set up a control node and an edge on this machine", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Set up this machine in one go, with a control node, an edge that serves short links,
certificates, and a URL that signs in the first admin, also as a QR code.

With systemd and the package installed, both run as services, configured by ` + configfile.Dir + `suodi.yaml and
edge.yaml. Otherwise, as in a container, they run as part of this command and store everything in --data.

The names must point to this machine, and its ports 80 and 443 must be open; the command
reports problems with DNS and the firewall. --email orders and renews certificates; by using it,
you agree to the terms of service of the ACME server, which is Let's Encrypt unless you name
another. To use your own certificates instead, give --certificates. If you run the command again, it changes
only what differs from the flags.

Behind a proxy, or a firewall that forwards another port, --base-url sets the URL that
short links begin with. It only applies the first time and when it changes, so that it
does not undo suodi domain set.`,
		Example: "  suodi up --domain s.example.com --console links.example.com --email you@example.com\n  suodi up --domain s.example.com --certificates /etc/suodi/s.crt:/etc/suodi/s.key",
		RunE: func(cmd *cobra.Command, _ []string) error {
			u.given = cmd.Flags().Changed
			if err := u.check(); err != nil {
				return err
			}
			if again {
				return u.inviteAgain(cmd.Context())
			}
			return u.withMachine(cmd.Context(), u.run)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&u.domain, "domain", "", "domain `name` for short links; required the first time")
	flags.StringVar(&u.console, "console", "", "domain `name` for the console, over HTTPS; without one, the console is only available on this machine")
	flags.StringVar(&u.base, "base-url", "", "`URL` that short links begin with, if visitors do not connect directly to this machine's ports")
	flags.StringVar(&u.acme.email, "email", "", "order certificates, with this e-mail `address` for messages from the ACME server")
	flags.StringVar(&u.acme.directory, "directory", "", "directory `URL` of another ACME server")
	flags.StringVar(&u.acme.roots, "directory-ca", "", "PEM `file` with the certificate authorities to trust for that server")
	flags.DurationVar(&u.acme.wait, "wait", 2*time.Minute, "`time` to wait for certificates; the order continues in the background after that")
	flags.BoolVar(&again, "invite", false, "only print a URL that signs in another admin; the machine must already be set up")
	u.addServing(cmd)
	for _, name := range []string{"domain", "console", "base-url", "email", "directory", "wait"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	return cmd, u
}

// addServing adds the flags for serving visitors, and for the data folder.
func (u *up) addServing(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&u.certificates, "certificates", "", "PEM `files` for HTTPS, separated by commas, each as CERTIFICATE:KEY; the edge must be able to read them")
	flags.StringVar(&u.listen, "listen", ":80", "`address` for visitors over HTTP")
	flags.StringVar(&u.tls, "tls", ":443", "`address` for visitors over HTTPS")
	for _, name := range []string{"listen", "tls"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	u.addData(cmd)
}

func (u *up) addData(cmd *cobra.Command) {
	cmd.Flags().StringVar(&u.data, "data", filepath.Clean(command.DefaultData), "run in the foreground, even with systemd, and store everything in this `folder`")
	_ = cmd.MarkFlagDirname("data") // fails only for a flag that is not there
}

// withMachine calls do with the machine set, and then runs as long as its daemons need this
// process.
func (u *up) withMachine(ctx context.Context, do func(context.Context) error) (err error) {
	if hasServices() && !u.given("data") {
		u.machine = services{u.Line}
	} else {
		pair, err := daemon.NewPair(u.Line)
		if err != nil {
			return err
		}
		folder, err := filepath.Abs(u.data) // configuration files need it absolute
		if err != nil {
			return err
		}
		u.machine = foreground{folder, pair}
	}
	defer func() {
		err = errors.Join(err, u.machine.stop())
		if ctx.Err() != nil && errors.Is(err, context.Canceled) {
			err = nil // stopped while starting
		}
	}()
	if err := do(ctx); err != nil {
		return err
	}
	return u.machine.serve(ctx)
}

// findPlaces returns the paths of a machine that is set up, and whether it uses services.
func (u *up) findPlaces() (at places, isService bool, err error) {
	if hasServices() && !u.given("data") {
		return services{}.places(), true, nil
	}
	folder, err := filepath.Abs(u.data)
	return foreground{folder: folder}.places(), false, err
}

// check validates the flags and converts names to their DNS form.
func (u *up) check() error {
	for flag, name := range map[string]*string{"domain": &u.domain, "console": &u.console} {
		if *name == "" {
			continue
		}
		domain, err := link.ParseDomain(*name)
		if err != nil {
			return usage.New(fmt.Sprintf("--%s: %s; use a name such as s.example.com", flag, err))
		}
		*name = string(domain)
	}
	if u.base != "" {
		base, err := url.Parse(u.base)
		if err != nil || base.Scheme != "http" && base.Scheme != "https" || base.Host == "" || strings.Trim(base.Path, "/") != "" || base.RawQuery != "" {
			return usage.New("--base-url: must be http:// or https:// followed by the name given with --domain, such as https://s.example.com")
		}
		u.base = base.Scheme + "://" + strings.ToLower(base.Host)
		if host := strings.ToLower(base.Hostname()); u.domain == "" {
			u.domain = host
		} else if u.domain != host {
			return usage.New("--base-url: links on " + u.domain + " begin with that name, not with " + host)
		}
	}
	return nil
}

func (u *up) run(ctx context.Context) error {
	at := u.machine.places()
	if err := u.adopt(at); err != nil {
		return err
	}
	if err := u.configureControl(at); err != nil {
		return err
	}
	u.Say("starting the control node")
	if err := u.machine.startControl(ctx, u.controlFresh, ""); err != nil {
		return err
	}
	if err := u.connect(at); err != nil {
		return err
	}
	if err := u.setUp(ctx); err != nil {
		return err
	}
	if err := u.configureEdge(at); err != nil {
		return err
	}
	if err := u.registerDomain(ctx, at); err != nil {
		return err
	}
	join, err := u.joinToken(ctx, at)
	if err != nil {
		return err
	}
	u.Say("starting the edge")
	if err := u.machine.startEdge(ctx, u.edgeFresh, join); err != nil {
		return err
	}
	if err := u.awaitEdge(ctx, at); err != nil {
		return err
	}
	reached := u.lookOutside(ctx)
	console, err := u.order(ctx, reached)
	if err != nil {
		return err
	}
	return u.report(ctx, console, join != "")
}

// connect connects to the control node as admin.
func (u *up) connect(at places) error {
	value, err := daemon.Settings(u.Line, at.controlFile)
	if err != nil {
		return err
	}
	u.api = value("api")
	token := u.Getenv("SUODI_TOKEN")
	if token == "" {
		text, err := os.ReadFile(filepath.Join(value("data"), command.TokenFile))
		if err != nil {
			return fmt.Errorf("admin token: %w; set SUODI_TOKEN to it", err)
		}
		token = strings.TrimSpace(string(text))
	}
	return u.connectWith(token)
}

func (u *up) connectWith(token string) error {
	api, err := client.New(client.Config{URL: "http://" + u.api, Token: token, UserAgent: "suodi/" + command.Version()})
	u.session = &command.Session{Client: api, Describe: u.Describe, Again: func() string { return "run the same command again" }}
	return err
}

// lookOutside prints problems with DNS and firewall, and reports whether there are
// none.
func (u *up) lookOutside(ctx context.Context) (reached bool) {
	addresses := []string{u.listen}
	if u.secure {
		addresses = append(addresses, u.tls)
	}
	var ports []string
	for _, address := range addresses {
		_, port, _ := net.SplitHostPort(address) // valid, as the edge listens there
		ports = append(ports, port)
	}
	r, reached := u.reach(ports...), true
	for _, name := range []string{u.domain, u.console} {
		if name == "" {
			continue
		}
		for _, problem := range r.missing(ctx, name) {
			u.Say("to do: %s", problem)
			reached = false
		}
	}
	return reached
}
