package e2e_test

import (
	"errors"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"suodi/bench/chaos"
	"suodi/control/lib/unchecked"
)

// TestClusterChaos is a short run of the chaos kit with a few faults; make chaos draws from all. One of them
// restores the cluster from a backup that is older than the edges' links.
func TestClusterChaos(t *testing.T) {
	if runtime.GOOS != "linux" || os.Geteuid() != 0 {
		unchecked.Skip(t, "the chaos kit: its network namespaces need Linux and root")
	}
	if err := chaos.Check(); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program(t, "suodi-bench"), "chaos", "--duration", "16s", "--least", "4", "--seed", "442",
		"--faults", "restored from a backup,network of the leader,every node alone,clock step", "--clients", "3", "--dir", t.TempDir())
	var progress strings.Builder
	cmd.Stderr = &progress
	summary, err := cmd.Output()
	t.Logf("%s\n%s", progress.String(), summary)
	if err != nil {
		t.Error(err)
	}
	if restored := "cluster restored from a backup"; !strings.Contains(string(summary), restored) {
		t.Errorf("no %s", restored)
	}
}

// TestClusterChaosUnable checks the error of the kit on a machine without its tools.
func TestClusterChaosUnable(t *testing.T) {
	t.Parallel()
	cmd := exec.CommandContext(t.Context(), program(t, "suodi-bench"), "chaos", "--duration", "1s")
	cmd.Env = []string{"PATH=" + t.TempDir()} // no ip, no nft
	said, err := cmd.CombinedOutput()
	if _, ok := errors.AsType[*exec.ExitError](err); !ok || !strings.Contains(string(said), "cannot run here") {
		t.Errorf("without its tools: %v %s", err, said)
	}
}
