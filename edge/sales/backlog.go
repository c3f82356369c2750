package sales

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"

	"suodi/edge/stall"
)

// maxBacklog bounds the sales in memory, in bytes.
const maxBacklog = 16 << 20

// backlog holds sales in memory while the disk hangs. They are sent from there, and stay until the disk has them, so
// that a restored control plane gets them again.
type backlog struct {
	mu     sync.Mutex
	sales  [][]byte // encoded
	size   int      // of all
	sent   int      // how many of the first ones the control plane has
	mirror mirror
}

func (b *backlog) add(sale []byte, logger *slog.Logger) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.size+len(sale) > maxBacklog {
		return ErrFull
	}
	b.sales = append(b.sales, sale)
	b.size += len(sale)
	if err := b.mirror.add(sale); err != nil {
		logger.Warn("cannot keep a sale in shared memory, a kill would lose it", "error", err)
	}
	return nil
}

func (b *backlog) all() (sales [][]byte, sent int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.sales), b.sent
}

func (b *backlog) noteSent(count int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sent = count
}

// drop forgets the first sales.
func (b *backlog) drop(count int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, sale := range b.sales[:count] {
		b.size -= len(sale)
	}
	b.sales, b.sent = slices.Delete(b.sales, 0, count), max(b.sent-count, 0)
	b.mirror.replace(b.sales)
}

// clearBacklog writes the backlog to the disk or, if that fails, sends it. One goroutine calls it.
func (q *Queue) clearBacklog(ctx context.Context) error {
	sales, sent := q.backlog.all()
	if len(sales) == 0 {
		return nil
	}
	writeErr := q.backlogGuard.Do(func() error { return q.write(sales...) })
	if writeErr == nil {
		q.backlog.drop(len(sales))
		return nil
	}
	if err := q.sendAll(ctx, sales[sent:]); err != nil {
		return errors.Join(writeErr, err)
	}
	q.backlog.noteSent(len(sales))
	if !errors.Is(writeErr, stall.ErrStalled) { // the disk is back, but full
		q.backlog.drop(len(sales))
	}
	return nil
}
