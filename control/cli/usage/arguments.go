package usage

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"suodi/control/protocol/link"
)

// Error reports a wrong command line.
type Error struct{ text string }

func (e *Error) Error() string { return e.text }

// New returns a usage error.
func New(text string) error { return &Error{text} }

// Wrong returns a usage error that points to the command's help.
func Wrong(cmd *cobra.Command, format string, args ...any) error {
	return New(fmt.Sprintf(format, args...) + "; see `" + cmd.CommandPath() + " --help`")
}

// Group returns a command that only holds others.
func Group(use, short, long string) *cobra.Command {
	group := &cobra.Command{
		Use: use, Short: short, Long: long,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			var names []string
			for _, sub := range cmd.Commands() {
				names = append(names, sub.Name())
			}
			hint := ""
			if near := link.Nearest(args[0], names); near != "" {
				hint = fmt.Sprintf(" (did you mean %s?)", near)
			}
			return Wrong(cmd, "%q is not a %s command%s", args[0], cmd.CommandPath(), hint)
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	// What follows an unknown command is not read, or its flags would be blamed instead.
	group.Flags().SetInterspersed(false)
	return group
}

// AddSection adds commands under a heading of their own in a group's help.
func AddSection(group *cobra.Command, title string, commands ...*cobra.Command) {
	group.AddGroup(&cobra.Group{ID: title, Title: title + " Commands:"})
	for _, cmd := range commands {
		cmd.GroupID = title
		group.AddCommand(cmd)
	}
}

// Args requires exactly the named arguments.
func Args(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) < len(names):
			return Wrong(cmd, "specify %s", names[len(args)])
		case len(args) > len(names):
			return Wrong(cmd, "%q is an unexpected argument", args[len(names)])
		}
		if empty := slices.Index(args, ""); empty >= 0 {
			return Wrong(cmd, "%s is empty", names[empty])
		}
		return nil
	}
}

// OnlyWith returns an error if a flag other than names is given. what names the
// option that the flag has no effect with.
func OnlyWith(cmd *cobra.Command, what string, names ...string) (err error) {
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if err == nil && f.Changed && !slices.Contains(names, f.Name) {
			err = Wrong(cmd, "--%s has no effect %s", f.Name, what)
		}
	})
	return err
}

// FlagError explains an error of parsing flags.
func FlagError(cmd *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	if errors.As(err, &unknown) {
		var names []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
		if near := link.Nearest(unknown.GetSpecifiedName(), names); near != "" {
			return Wrong(cmd, "there is no flag --%s (did you mean --%s?)", unknown.GetSpecifiedName(), near)
		}
	}
	var invalid *pflag.InvalidValueError
	if errors.As(err, &invalid) {
		flag := invalid.GetFlag()
		if wanted := valueNames[flag.Value.Type()]; wanted != "" {
			return Wrong(cmd, "--%s %q is not a %s", flag.Name, invalid.GetValue(), wanted)
		}
	}
	return Wrong(cmd, "%s", err)
}

// valueNames names the values of flags that are not texts, by pflag's types.
var valueNames = map[string]string{
	"int": "whole number", "uint64": "valid number; use 0 or a positive whole number", "float64": "number",
	"bool": "boolean; use true or false", "duration": "duration; use one like 30s or 5m",
}

// ArgsAtMost allows the named arguments, all optional.
func ArgsAtMost(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > len(names) {
			return Wrong(cmd, "%q is an unexpected argument", args[len(names)])
		}
		return nil
	}
}

// ArgsFrom requires the first argument and allows the others.
func ArgsFrom(first string, others ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return Args(first)(cmd, args)
		}
		return ArgsAtMost(append([]string{first}, others...)...)(cmd, args)
	}
}

// Words trims words and drops empty ones, so that an empty flag means none.
func Words(words []string) []string {
	kept := []string{}
	for _, w := range words {
		if w = strings.TrimSpace(w); w != "" {
			kept = append(kept, w)
		}
	}
	return kept
}

// Complete sets the shell completion of a flag's value.
func Complete(cmd *cobra.Command, flag string, how cobra.CompletionFunc) {
	if err := cmd.RegisterFlagCompletionFunc(flag, how); err != nil {
		panic(err) // the flag does not exist: a bug
	}
}
