package e2e_test

import (
	"os/exec"
	"runtime"
	"testing"
	"time"

	"suodi/bench/report"
	"suodi/control/lib/await"
)

// TestClusterMeasured measures a cluster as suodi-bench cluster does, briefly.
func TestClusterMeasured(t *testing.T) {
	t.Parallel()
	measure := func(creates time.Duration) *report.Report {
		return measured(t, "cluster", "--creates", creates.String(), "--clients", "1,8", "--kills", "1", "--events", "200", "--links", "2000", "--gap", "-1s", "--take-overs", "1", "--visits", "100", "--alone", "500ms")
	}
	creates := 500 * time.Millisecond
	r := measure(creates)
	for r.Cluster != nil && r.Cluster.Acknowledged < 10 && creates < time.Minute { // a busy machine makes few
		creates *= 4
		r = measure(creates)
	}
	c := r.Cluster
	if c == nil || len(r.Subjects) != 8 || len(c.BackupGaps) != 3 || len(c.TakeOvers) != 1 || c.TakeOverVisits == 0 || c.TakeOverFailed > 0 || c.NotReady > 0 || len(c.Kills) != 1 || c.Events != 200 || c.Disorder > 0 || c.Links != 2000 || c.Restart == 0 || c.Join == 0 || c.EdgeStart == 0 || c.Alone == 0 || c.AloneFailed > 0 || c.Acknowledged < 10 || c.Lost > 0 {
		t.Errorf("report %+v of %d subjects", c, len(r.Subjects))
	}
}

// TestClusterImportMeasured measures an import as suodi-bench import does, briefly.
func TestClusterImportMeasured(t *testing.T) {
	t.Parallel()
	c := measured(t, "import", "--nodes", "1", "--links", "5000").Cluster
	if c == nil || c.Links != 5000 || c.Import == 0 || runtime.GOOS == "linux" && c.Spent["leader"] == 0 || c.Acknowledged != 3 || c.Lost > 0 {
		t.Errorf("report %+v", c)
	}
}

// TestClusterListsMeasured measures lists as suodi-bench lists does, briefly.
func TestClusterListsMeasured(t *testing.T) {
	t.Parallel()
	r := measured(t, "lists", "--links", "5000", "--settle", "0s", "--requests", "5")
	if c := r.Cluster; c == nil || len(r.Subjects) != 19 || c.Indexed == 0 || c.IndexedAgain == 0 || c.Memory == 0 {
		t.Errorf("report %+v of %d subjects", c, len(r.Subjects))
	}
}

// TestClusterOrdersMeasured measures orders as suodi-bench orders does, briefly. It fails if an order does not count once.
func TestClusterOrdersMeasured(t *testing.T) {
	t.Parallel()
	if c := measured(t, "orders", "--rate", "200", "--duration", "2s").Cluster; c == nil || c.Orders == 0 || c.Orders > 400 || c.OrderFile == 0 {
		t.Errorf("report %+v", c)
	}
}

// TestClusterClicksMeasured measures clicks as suodi-bench clicks does, briefly.
func TestClusterClicksMeasured(t *testing.T) {
	t.Parallel()
	measure := func(settle time.Duration) *report.Report {
		return measured(t, "clicks", "--nodes", "1", "--links", "200", "--past", "5k", "--days", "2", "--rate", "2k", "--settle", settle.String(), "--creates", "500ms", "--requests", "5")
	}
	settle := 2 * time.Second
	r := measure(settle)
	for r.Cluster != nil && r.Cluster.ClickRate == 0 && settle < time.Minute { // a busy machine may not have sent any
		settle *= 4
		r = measure(settle)
	}
	c := r.Cluster
	if c == nil || len(r.Subjects) < 10 || c.Clicks < 4000 || c.Clicks > 6000 || c.ClickBytes <= 0 || c.ClickRate < 500 {
		t.Errorf("report %+v of %d subjects", c, len(r.Subjects))
	}
}

// measured runs suodi-bench and returns its report.
func measured(t *testing.T, args ...string) *report.Report {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), measuringProgram(t), append(args, "--json", "--dir", t.TempDir())...)
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	said := &await.Output{}
	cmd.Stderr = said
	must(t, cmd.Start())
	r, err := report.Read(stdout)
	if failed := cmd.Wait(); failed != nil {
		t.Fatalf("suodi-bench %s: %v\n%s", args[0], failed, said)
	}
	must(t, err)
	return r
}
