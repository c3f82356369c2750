package daemon

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/lib/configfile"
)

// ConfigCommand returns the command config.
func ConfigCommand(c *command.Line) *cobra.Command {
	cmd := usage.Group("config", "Check the daemons' configuration files, or print examples",
		"Check the configuration files of this machine's daemons, or print examples with every key\nexplained. "+configfile.Rule)
	cmd.AddCommand(checkCommand(c), exampleCommand(c))
	return cmd
}

// checked is a file that was checked, as --json shows it.
type checked struct {
	File string `json:"file"`
	Of   string `json:"of"` // suodi or suodi-edge
}

func checkCommand(c *command.Line) *cobra.Command {
	var edgeFile string
	cmd := &cobra.Command{
		Use: "check [FILE]", Short: "Check configuration files for mistakes", Args: usage.ArgsAtMost("FILE"),
		Long: `Check the configuration files of a control node and an edge for mistakes, together with
the environment variables that override them. This includes variables in a file next to
them such as suodi.env, which only root can read. Each mistake is reported with its line.

Without FILE and --edge, the files of this machine's daemons are checked, if they exist:
` + configfile.Dir + `suodi.yaml and ` + configfile.Dir + `edge.yaml.`,
		Example: "  suodi config check\n  suodi config check ./suodi.yaml --edge ./edge.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			file := strings.Join(args, "") // one at most
			if file+edgeFile == "" {
				file, edgeFile = usualFiles()
			}
			found, err := checkFiles(cmd.Context(), c, file, edgeFile)
			if err != nil {
				return err
			}
			if len(found) == 0 {
				return fmt.Errorf("there is no configuration in %s; specify a file, or create one with `suodi config example`", configfile.Dir)
			}
			if c.JSON {
				return c.WriteJSON(map[string]any{"checked": found})
			}
			for _, f := range found {
				c.Say("%s is valid", f.File)
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&edgeFile, "edge", "", "configuration `file` of an edge")
	_ = cmd.MarkFlagFilename("edge", "yaml", "yml") // fails only for a flag that is not there
	return cmd
}

// present returns a path, or nothing when there is no such file.
func present(path string) string {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	return path
}

// usualFiles returns the configuration files of this machine's daemons; empty: there is none.
func usualFiles() (control, edge string) {
	return present(configfile.Dir + "suodi.yaml"), present(configfile.Dir + "edge.yaml")
}

// CheckUsual checks the configuration files of this machine's daemons, if there are any.
func CheckUsual(ctx context.Context, c *command.Line) error {
	control, edge := usualFiles()
	_, err := checkFiles(ctx, c, control, edge)
	return err
}

func checkFiles(ctx context.Context, c *command.Line, control, edge string) (found []checked, err error) {
	if control != "" {
		found, err = append(found, checked{control, "suodi"}), checkControl(c, control)
	}
	if edge != "" {
		found, err = append(found, checked{edge, "suodi-edge"}), errors.Join(err, checkEdge(ctx, edge))
	}
	return found, err
}

func checkControl(c *command.Line, file string) error {
	variables, unread := configfile.Environment(file)
	service := &command.Line{Printer: c.Printer}
	service.Getenv = func(key string) string {
		for _, variable := range slices.Backward(variables) {
			if value, found := strings.CutPrefix(variable, key+"="); found {
				return value
			}
		}
		return c.Getenv(key)
	}
	settings, err := fileSettings(service, file)
	if err != nil {
		return err
	}
	config, err := nodeConfig(service, settings)
	if err == nil {
		err = config.Check()
	}
	switch {
	case err != nil && unread != nil:
		return errUnread(file, unread)
	case err != nil:
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

// errUnread replaces mistakes that may be none: what is missing may be in a file that this user cannot read.
func errUnread(file string, err error) error {
	return fmt.Errorf("%s: run this as root, because only root can read all of the service's settings: %w", file, err)
}

// checkEdge runs the edge's program to check its file: only that knows its keys.
func checkEdge(ctx context.Context, file string) error {
	program, err := findEdge()
	if err != nil {
		return err
	}
	var said bytes.Buffer
	variables, unread := configfile.Environment(file)
	cmd := exec.CommandContext(ctx, program, "--check-config", "--config", file)
	cmd.Stderr, cmd.Env = &said, append(os.Environ(), variables...)
	if err := cmd.Run(); err != nil {
		if unread != nil {
			return errUnread(file, unread)
		}
		if text := strings.TrimSpace(strings.TrimPrefix(said.String(), "suodi-edge: ")); text != "" {
			return errors.New(text)
		}
		return fmt.Errorf("%s: %w", program, err)
	}
	return nil
}

func exampleCommand(c *command.Line) *cobra.Command {
	settings := serveSettings()
	cmd := &cobra.Command{
		Use: "example", Short: "Print a control node's configuration file with every key explained", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Print a control node's configuration file with every key explained. Settings given as flags
are set in it; the others are commented out. suodi-edge --example-config prints the file for
an edge.`,
		Example: "  suodi config example --data /var/lib/suodi --base-url https://go.example.com > suodi.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			var keys []configfile.Key
			for _, s := range settings {
				if err := s.wrong(); err != nil {
					return usage.New(err.Error())
				}
				keys = append(keys, configfile.Key{Name: s.key, Help: s.help, Value: s.value, Given: cmd.Flags().Changed(s.key)})
			}
			return configfile.WriteExample(c.Stdout, "Settings for Suodi's control node, suodi serve.", keys)
		},
	}
	register(cmd, settings)
	return cmd
}
