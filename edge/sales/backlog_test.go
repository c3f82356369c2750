package sales_test

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"suodi/control/protocol/clicks"
	"suodi/edge/sales"
)

// arrivals is a control plane that passes on how many sales it gets.
type arrivals chan int

func (a arrivals) Collect(_ context.Context, _ string, batch *clicks.Batch) (clicks.Receipt, error) {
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

	pipe, err := os.Open(filepath.Join(dir, "new"))
	check(t, err)
	defer func() { check(t, pipe.Close()) }()
	_, err = io.ReadFull(pipe, make([]byte, 1))
	check(t, err)
}
