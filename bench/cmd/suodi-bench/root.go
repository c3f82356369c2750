package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Exit codes.
const (
	exitDone   = 0
	exitFailed = 1
	exitUsage  = 2
)

// invocation is one call of the program with its environment.
type invocation struct {
	args           []string // without the program's name
	stdout, stderr io.Writer
	getenv         func(string) string
}

// errUsage says that the command line is wrong.
var errUsage = errors.New("incorrect command line")

// run runs the command line and returns the exit code.
func run(ctx context.Context, in invocation) int {
	root := in.root()
	root.SetArgs(in.args)
	root.SetOut(in.stdout)
	root.SetErr(in.stderr)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return exitDone
	}
	_, _ = fmt.Fprintf(in.stderr, "suodi-bench: %v\n", err)
	if errors.Is(err, errUsage) {
		return exitUsage
	}
	return exitFailed
}

const rootExample = `  # While Suodi runs, create links and visit them. The exit status is 1 if the limit does not hold.
  export SUODI_ADDR=http://127.0.0.1:7070 SUODI_TOKEN=...    # not needed in the folder of suodi dev
  suodi-bench fill --links 10000
  suodi-bench run http://127.0.0.1:8080 --links 10000 --rate 2k --require 'p99<50ms'`

// rootHelp shows the example before the commands.
const rootHelp = `{{.Short}}.

{{.Example}}

Commands:{{range .Commands}}{{if .IsAvailableCommand}}
  {{rpad .Name 8}} {{.Short}}{{end}}{{end}}

"{{.CommandPath}} COMMAND --help" explains a command's flags.
`

func (in invocation) root() *cobra.Command {
	root := commandGroup("suodi-bench", "Load-test Suodi or another running server")
	root.Example = rootExample
	root.SilenceUsage, root.SilenceErrors = true, true
	root.CompletionOptions.HiddenDefaultCmd = true
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return fmt.Errorf("%w: %w; `%s --help` lists the flags", errUsage, err, cmd.CommandPath())
	})
	lab := commandGroup("lab", "Measurements for those who develop Suodi")
	lab.AddCommand(in.labCommands()...)
	shown := []*cobra.Command{
		in.fill(), in.run(), in.sweep(), in.replay(), in.compare(), in.merge(), in.smoke(), in.size(), in.peers(), lab,
	}
	for _, cmd := range shown {
		cmd.SetHelpTemplate(cmd.HelpTemplate()) // Otherwise it would inherit the root's.
	}
	root.AddCommand(shown...)
	for _, cmd := range append(in.labCommands(), in.bare()) { // Scripts call them without lab.
		cmd.Hidden = true
		cmd.SetHelpTemplate(cmd.HelpTemplate())
		root.AddCommand(cmd)
	}
	root.SetHelpTemplate(rootHelp)
	return root
}

func (in invocation) labCommands() []*cobra.Command {
	return []*cobra.Command{
		in.figures(), in.churn(), in.soak(), in.crowd(), in.cluster(), in.clicks(), in.orders(), in.imports(),
		in.lists(), in.chaos(), in.profile(), in.table(), in.classify(), in.filter(),
	}
}

// commandGroup returns a command that only has others.
func commandGroup(name, short string) *cobra.Command {
	return &cobra.Command{
		Use: name, Short: short,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				const wrong = "%w: %q is not a command; `%s --help` lists the commands"
				return fmt.Errorf(wrong, errUsage, args[0], cmd.CommandPath())
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
}

// arguments rejects a command line with too few or too many arguments.
func arguments(least, most int, required string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) < least || len(args) > most {
			return fmt.Errorf("%w: %s; see `%s --help`", errUsage, required, cmd.CommandPath())
		}
		return nil
	}
}

// apiFlag adds the flag for the control plane's address, which is also called as in suodi.
func (in invocation) apiFlag(flags *pflag.FlagSet, address *string) {
	known := cmp.Or(in.getenv("SUODI_ADDR"), "http://127.0.0.1:7070")
	if !strings.Contains(known, "://") {
		known = "http://" + known
	}
	flags.StringVar(address, "api", known, "`URL` of the control plane; SUODI_ADDR sets the default")
	flags.StringVar(address, "addr", known, "the same as --api")
}

// noArguments rejects a command line with arguments.
func noArguments(_ *cobra.Command, args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("%w: unexpected argument %q", errUsage, args[0])
	}
	return nil
}
