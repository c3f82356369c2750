package up

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"suodi/control/cli/command"
	"suodi/control/cli/daemon"
	"suodi/control/lib/configfile"
	"suodi/control/lib/durable"
	"suodi/control/protocol/identity"
)

// machine runs both daemons.
type machine interface {
	// places returns the paths of configuration files and data.
	places() places
	// startControl starts the control node, or restarts it if its settings changed, and returns
	// when it is ready. It joins a cluster with TOKEN@ADDRESS, unless join is empty.
	startControl(ctx context.Context, changed bool, join string) error
	// startEdge does the same for the edge. It joins the cluster with a token, unless join
	// is empty.
	startEdge(ctx context.Context, changed bool, join string) error
	// serve returns when the daemons do not need this process any more.
	serve(ctx context.Context) error
	// own gives a file in the control node's data folder to the user that it
	// runs as.
	own(ctx context.Context, file string) error
	stop() error
}

type places struct{ controlFile, edgeFile, controlData, edgeData string }

// hasServices reports whether systemd runs this machine and has Suodi's units.
func hasServices() bool {
	_, running := os.Stat("/run/systemd/system")
	return running == nil && exec.Command("systemctl", "cat", "suodi.service", "suodi-edge.service").Run() == nil
}

// services runs the daemons as systemd services.
type services struct{ c *command.Line }

func (services) places() places {
	return places{configfile.Dir + "suodi.yaml", configfile.Dir + "edge.yaml", command.ServiceData, command.ServiceData + "-edge"}
}

func (s services) startControl(ctx context.Context, changed bool, join string) error {
	verb := "start"
	if changed || join != "" {
		verb = "restart" // edges keep serving meanwhile
	}
	if join != "" {
		if err := setVariable(configfile.Dir+"suodi.env", configfile.JoinEnv+"=", join); err != nil {
			return err
		}
	}
	err := s.systemctl(ctx, []string{"enable", "suodi"}, []string{verb, "suodi"})
	if join != "" { // it works once: a service that has not joined by now must not retry for ever
		err = errors.Join(err, setVariable(configfile.Dir+"suodi.env", configfile.JoinEnv+"=", ""))
	}
	return err
}

// joinVariable passes the edge's join token to its unit, in a file that only root may read.
const joinVariable = "SUODI_EDGE_JOIN="

func (services) own(ctx context.Context, file string) error {
	if out, err := exec.CommandContext(ctx, "chown", "--reference", filepath.Dir(file), file).CombinedOutput(); err != nil {
		return fmt.Errorf("chown %s: %w: %s", file, err, strings.TrimSpace(string(out)))
	}
	return nil
}

func (s services) startEdge(ctx context.Context, changed bool, join string) error {
	if join != "" {
		if err := setVariable(configfile.Dir+"edge.env", joinVariable, join); err != nil {
			return err
		}
	}
	verb := "start"
	if join != "" { // it may be running without having joined, and reads the token when it starts
		verb = "restart"
	} else if changed && exec.CommandContext(ctx, "systemctl", "is-active", "--quiet", "suodi-edge").Run() == nil {
		verb = "reload" // without dropping a visit
	}
	return s.systemctl(ctx, []string{"enable", "suodi-edge"}, []string{verb, "suodi-edge"})
}

// setVariable sets a variable in an environment file that only root may read. An empty value
// removes it.
func setVariable(path, variable, value string) error {
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var kept strings.Builder
	for line := range strings.Lines(string(text)) {
		if !strings.HasPrefix(strings.TrimSpace(line), variable) {
			kept.WriteString(strings.TrimSuffix(line, "\n") + "\n")
		}
	}
	if value != "" {
		kept.WriteString(variable + value + "\n")
	}
	return durable.WriteFile(path, []byte(kept.String()), 0o600)
}

func (services) systemctl(ctx context.Context, calls ...[]string) error {
	for _, args := range calls {
		if out, err := exec.CommandContext(ctx, "systemctl", args...).CombinedOutput(); err != nil {
			unit := args[len(args)-1]
			if said := lastWords(ctx, unit); said != "" {
				return fmt.Errorf("%s did not start: %s", unit, said)
			}
			return fmt.Errorf("systemctl %s: %w: %s; see `journalctl -u %s`", strings.Join(args, " "), err, strings.TrimSpace(string(out)), unit)
		}
	}
	return nil
}

// lastWords returns a daemon's last error message from the journal, if any.
func lastWords(ctx context.Context, unit string) (said string) {
	out, _ := exec.CommandContext(ctx, "journalctl", "--unit="+unit, "--lines=20", "--output=cat", "--no-pager").Output() // may stay empty
	for line := range strings.Lines(string(out)) {
		if after, ours := strings.CutPrefix(line, unit+": "); ours && !strings.HasPrefix(after, "listening ") {
			said = strings.TrimSpace(after)
		}
	}
	return said
}

func (services) serve(context.Context) error { return nil }
func (services) stop() error                 { return nil }

// foreground runs both daemons as part of this process.
type foreground struct {
	folder string
	*daemon.Pair
}

func (f foreground) places() places {
	return places{
		filepath.Join(f.folder, "suodi.yaml"), filepath.Join(f.folder, "edge.yaml"),
		filepath.Join(f.folder, "control"), filepath.Join(f.folder, "edge"),
	}
}

func (f foreground) startControl(ctx context.Context, _ bool, join string) error {
	return f.OpenControl(ctx, f.places().controlFile, join)
}

func (foreground) own(context.Context, string) error { return nil }

func (f foreground) startEdge(ctx context.Context, _ bool, join string) error {
	return f.StartEdge(ctx, f.places().edgeFile, join)
}

func (f foreground) serve(ctx context.Context) error { return f.Supervise(ctx) }
func (f foreground) stop() error                     { return f.Stop() }

// joined reports whether an edge has joined a cluster. One that was interrupted while it joined has
// a folder for its identity, but none in it.
func joined(data string) bool {
	_, err := identity.Open(filepath.Join(data, "identity"), nil)
	return !errors.Is(err, identity.ErrNone)
}
