package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"suodi/control/cli/apply"
	"suodi/control/cli/audit"
	"suodi/control/cli/blocklists"
	"suodi/control/cli/campaigns"
	"suodi/control/cli/certificates"
	"suodi/control/cli/clusters"
	"suodi/control/cli/command"
	"suodi/control/cli/customers"
	"suodi/control/cli/daemon"
	"suodi/control/cli/domains"
	"suodi/control/cli/filters"
	"suodi/control/cli/fleet"
	"suodi/control/cli/links"
	"suodi/control/cli/lists"
	"suodi/control/cli/live"
	"suodi/control/cli/ops"
	"suodi/control/cli/orders"
	"suodi/control/cli/output"
	"suodi/control/cli/partners"
	"suodi/control/cli/people"
	"suodi/control/cli/platforms"
	"suodi/control/cli/sites"
	"suodi/control/cli/stats"
	"suodi/control/cli/tokens"
	"suodi/control/cli/transfer"
	"suodi/control/cli/up"
	"suodi/control/cli/usage"
	"suodi/control/cli/webhooks"
	"suodi/control/cli/weeks"
	"suodi/control/cli/workers"
	"suodi/control/cluster"
)

// Exit codes.
const (
	ExitDone   = 0
	ExitFailed = 1
	ExitUsage  = 2
	ExitDrift  = 2
	// ExitRemoved is the exit code of a control node that was removed from its cluster:
	// restarting it is useless.
	ExitRemoved = 3
)

// Invocation is one run of the program with all its inputs.
type Invocation struct {
	Args           []string // without the program's name
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Getenv         func(string) string
	Abort          <-chan struct{} // closed: stop at once; nil: never
}

// Run runs the command line and returns the exit code. When ctx ends it stops
// gracefully.
func Run(ctx context.Context, in Invocation) int {
	c := &command.Line{
		Printer: output.Printer{Stdin: in.Stdin, Stdout: in.Stdout, Stderr: in.Stderr, Getenv: in.Getenv}, Abort: in.Abort, Labels: map[string]string{},
	}
	root := root(c)
	root.SetArgs(in.Args)
	root.SetIn(in.Stdin)
	root.SetOut(in.Stdout)
	root.SetErr(in.Stderr)
	run, err := root.ExecuteContextC(ctx)
	if err == nil {
		return ExitDone
	}
	// A command line that could not be parsed may still ask for JSON.
	if c.JSON || slices.Contains(in.Args, "--json") {
		command.WriteProblem(in.Stderr, err)
	} else {
		c.Say("suodi: %s", err)
	}
	if errors.Is(err, apply.ErrDrift) {
		return ExitDrift
	}
	// Workflows take the 2 of apply for ExitDrift.
	if usage := (*usage.Error)(nil); errors.As(err, &usage) && run.Name() != "apply" {
		return ExitUsage
	}
	if errors.Is(err, cluster.ErrRemoved) {
		return ExitRemoved
	}
	return ExitFailed
}

func root(c *command.Line) *cobra.Command {
	root := usage.Group("suodi", "Suodi 缩地: short links that arrive",
		`Suodi 缩地 is a redirect platform: short links that arrive.

Try it:         suodi dev
Create a link:  suodi link create https://example.org/ --guard wechat

Exit codes: 0 success, 1 failure, 2 invalid command line.`)
	root.SilenceUsage, root.SilenceErrors = true, true
	root.PersistentFlags().BoolVar(&c.JSON, "json", false, "print JSON as the API returns it, and errors as problem documents")
	root.SetFlagErrorFunc(usage.FlagError)
	version, help := versionCommand(c), root.RunE
	asked := root.Flags().Bool("version", false, "print the program's version")
	root.RunE = func(cmd *cobra.Command, args []string) error {
		if *asked {
			return version.RunE(version, args)
		}
		return help(cmd, args)
	}
	addCommands(root, c)
	root.AddCommand(version)
	return root
}

// addCommands adds the commands, in sections by what people do with them.
func addCommands(root *cobra.Command, c *command.Line) {
	usage.AddSection(root, "Everyday",
		daemon.DevCommand(c), links.Command(c), stats.Command(c), domains.Command(c), transfer.ImportCommand(c),
	)
	usage.AddSection(root, "Link and Site",
		links.TemplateCommand(c), links.QRCommand(c), transfer.ExportCommand(c), apply.Command(c), sites.Command(c),
		certificates.Command(c),
	)
	usage.AddSection(root, "Campaign and Community",
		campaigns.Command(c), orders.Command(c), customers.Command(c), partners.Command(c), live.Command(c),
		weeks.Command(c),
	)
	usage.AddSection(root, "Rule and Safety",
		filters.Command(c, apply.ReadRules), lists.Command(c), platforms.Command(c), blocklists.Command(c),
		people.ReportCommand(c),
	)
	usage.AddSection(root, "People and Access",
		people.UserCommand(c), people.InvitationCommand(c), people.SessionCommand(c), people.SpaceCommand(c),
		people.ProviderCommand(c), tokens.Command(c), audit.Command(c),
	)
	usage.AddSection(root, "Integration",
		webhooks.Command(c), webhooks.EventsCommand(c), people.MailCommand(c),
	)
	usage.AddSection(root, "Server",
		up.Command(c), daemon.ServeCommand(c), daemon.ConfigCommand(c), fleet.Command(c), workers.Command(c),
		clusters.Command(c, up.InviteCommand(c), up.JoinCommand(c)), clusters.BackupsCommand(c), ops.Command(c),
		ops.DoctorCommand(c),
	)
}

func versionCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "version", Short: "Print the program's version", Args: usage.Args(),
		RunE: func(*cobra.Command, []string) error {
			info, _ := debug.ReadBuildInfo()
			if c.JSON {
				return c.WriteJSON(map[string]string{"version": command.Version(), "go": info.GoVersion})
			}
			_, err := fmt.Fprintf(c.Stdout, "suodi %s (%s)\n", command.Version(), info.GoVersion)
			return err
		},
	}
}
