package sales_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/edge/sales"
)

// arrivals is a control plane that passes on how many sales it gets.
type arrivals chan int

func (a arrivals) Collect(ctx context.Context, _ string, batch *clicks.Batch) (clicks.Receipt, error) {
	if err := ctx.Err(); err != nil {
		return clicks.Receipt{}, err
	}
	a <- len(batch.Sales)
	return clicks.Receipt{Sales: len(batch.Sales)}, nil
}

// Opening a pipe that nobody reads hangs like a disk.
func TestSalesAreSentWhileTheDiskHangs(t *testing.T) {
	t.Parallel()
	dir, arrived := t.TempDir(), make(arrivals, 1)
	check(t, syscall.Mkfifo(filepath.Join(dir, "new"), 0o600))
	q, err := sales.Open(dir, arrived, func() uint32 { return 1 }, slog.New(slog.DiscardHandler))
	check(t, err)
	for n := range 3 {
		check(t, q.Add(order(n)))
	}
	check(t, q.ClearBacklog(t.Context()))
	if got := <-arrived; got != 3 {
		t.Errorf("%d sales arrive, want 3", got)
	}
	thaw(t, dir)
}

func TestStopSendsSalesAndDoesNotWaitForTheDisk(t *testing.T) {
	t.Parallel()
	dir, arrived := t.TempDir(), make(arrivals, 1)
	check(t, syscall.Mkfifo(filepath.Join(dir, "leaving"), 0o600))
	check(t, syscall.Mkfifo(filepath.Join(dir, "new"), 0o600))
	q, err := sales.Open(dir, arrived, func() uint32 { return 1 }, slog.New(slog.DiscardHandler))
	check(t, err)
	check(t, q.Add(order(1)))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	stopped := make(chan struct{})
	go func() {
		q.Run(ctx)
		close(stopped)
	}()
	select {
	case <-stopped:
	case <-time.After(20 * time.Second):
		t.Error("stopping waits for the disk")
	}
	if len(arrived) != 1 {
		t.Error("the sale in memory is not sent")
	}
}

func TestSalesOutliveAKillWhileTheDiskHangs(t *testing.T) {
	t.Parallel()
	dir, memory := t.TempDir(), t.TempDir()
	check(t, syscall.Mkfifo(filepath.Join(dir, "new"), 0o600))
	start := func(dir, cluster string) (*sales.Queue, *book) {
		q, b, _ := openQueue(t, dir)
		check(t, q.UseSharedMemory(memory, func() string { return cluster }))
		return q, b
	}
	killed, _ := start(dir, "ours")
	for n := range 3 {
		check(t, killed.Add(order(n)))
	}
	check(t, killed.Abandon())
	thaw(t, dir)
	for _, next := range []struct {
		cluster string
		want    int
	}{{"theirs", 0}, {"ours", 3}, {"ours", 0}} {
		q, b := start(t.TempDir(), next.cluster)
		check(t, q.Send(t.Context()))
		if len(b.orders) != next.want {
			t.Errorf("the cluster %q gets %v, want %d orders", next.cluster, b.orders, next.want)
		}
	}
}

// With a slow disk, the next sale arrives before the backlog is written.
func TestSharedMemoryHoldsOnlyTheBacklog(t *testing.T) {
	t.Parallel()
	memory := t.TempDir()
	q, _, _ := openQueue(t, t.TempDir())
	check(t, q.UseSharedMemory(memory, func() string { return "ours" }))
	check(t, q.Postpone([]byte("written")))
	check(t, q.Postpone([]byte("waiting")))
	q.DropPostponed(1)
	files, err := filepath.Glob(filepath.Join(memory, "*"))
	if err != nil || len(files) != 1 {
		t.Fatalf("shared memory has %q: %v", files, err)
	}
	data, err := os.ReadFile(files[0])
	check(t, err)
	if held, _ := sales.ReadRecords(data); len(held) != 1 || string(held[0]) != "waiting" {
		t.Errorf("shared memory holds %q", held)
	}
}

// thaw lets the opening of a pipe end.
func thaw(t *testing.T, dir string) {
	t.Helper()
	pipe, err := os.Open(filepath.Join(dir, "new"))
	check(t, err)
	check(t, pipe.Close())
}
