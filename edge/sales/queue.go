// Package sales keeps the sales that browsers and other services report to an edge until the control plane
// has them. A sale has an id by which it counts once, so it is sent again whenever that is in doubt. This
// package must not know what a sale contains.
//
// New sales are appended to one file, while another, an earlier such file, is sent. Orders that were sent are kept
// for two days, by the control plane's epoch and the day: one restored from a backup gets them again.
//
// Each file is a sequence of records: the length of the rest as a varint, the bytes fd ff ff ff 0f, the sale's CRC-32C
// (little-endian), and the sale in protobuf. Older records have only length and sale. Damaged ones are skipped.
package sales

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/stall"
)

const (
	// maxWaiting bounds the file of new sales in bytes, and maxSent what is sent at once: the control plane
	// stores it in one log entry.
	maxWaiting, maxSent = 64 << 20, 256 << 10
	sendEvery           = time.Second
	sentName            = "sent-%d-%d"
	keepDays            = 2
	// visitPatience is how long a sale waits for the disk, before it is kept in memory.
	visitPatience = 50 * time.Millisecond
	// stopPatience is how long stopping waits for the control plane, and then for the disk.
	stopPatience = 3 * time.Second
)

// ErrFull is returned while too many sales wait.
var ErrFull = errors.New("too many sales are waiting for the control plane")

// Upstream is the control plane, as package feed reaches it.
type Upstream interface {
	Collect(ctx context.Context, edge string, batch *clicks.Batch) (clicks.Receipt, error)
}

// Queue holds the sales that wait.
type Queue struct {
	fresh, leaving string // files
	upstream       Upstream
	epoch          func() uint32
	logger         *slog.Logger

	visitGuard, backlogGuard *stall.Guard
	backlog                  backlog

	mu   sync.Mutex
	file *os.File // nil: there is no new sale
	size int64
}

// Open returns the queue in a folder. epoch returns that of the control plane, which increases when it is restored; 0:
// unknown.
func Open(dir string, upstream Upstream, epoch func() uint32, logger *slog.Logger) (*Queue, error) {
	q := &Queue{fresh: filepath.Join(dir, "new"), leaving: filepath.Join(dir, "leaving"), upstream: upstream, epoch: epoch, logger: logger}
	q.visitGuard, q.backlogGuard = stall.NewGuard(visitPatience), stall.NewGuard(sendEvery)
	return q, os.MkdirAll(dir, 0o700)
}

// Add stores a sale, in memory if the disk hangs; it returns ErrFull if there is no room.
func (q *Queue) Add(sale *feedpb.Sale) error {
	encoded, err := proto.Marshal(sale)
	if err != nil {
		return err
	}
	err = q.visitGuard.Do(func() error { return q.write(encoded) })
	if errors.Is(err, stall.ErrStalled) {
		return q.backlog.add(encoded, q.logger)
	}
	return err
}

// write appends encoded sales to the file of new ones.
func (q *Queue) write(sales ...[]byte) (err error) {
	records := recordsOf(sales)
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.size > maxWaiting {
		return ErrFull
	}
	if q.file == nil {
		if q.file, err = os.OpenFile(q.fresh, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err != nil {
			return err
		}
		if q.size, err = q.file.Seek(0, io.SeekEnd); err != nil {
			return err
		}
	}
	n, err := q.file.Write(records)
	if err != nil { // a part of a sale, as on a full disk, would look like damage
		return errors.Join(err, q.file.Truncate(q.size))
	}
	q.size += int64(n)
	return nil
}

// Run sends sales until ctx ends. What hangs on the disk then is left to the end of the process.
func (q *Queue) Run(ctx context.Context) {
	var sending sync.WaitGroup
	sending.Go(func() { q.repeat(ctx, q.send) })
	q.repeat(ctx, q.clearBacklog)
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopPatience)
	defer cancel()
	if err := q.clearBacklog(last); err != nil {
		q.logger.Error("some sales are only in memory, and are lost unless that is shared", "error", err)
	}
	err := stall.NewGuard(stopPatience).Do(func() error {
		sending.Wait()
		q.rotate()
		return nil
	})
	if err != nil {
		q.logger.Warn("cannot sync sales to disk, a power failure would lose them", "error", err)
	}
}

// repeat sends every second until ctx ends, and logs the first of several failures.
func (q *Queue) repeat(ctx context.Context, send func(context.Context) error) {
	failed := false
	repeat.NowAndEvery(ctx, sendEvery, func() {
		err := send(ctx)
		if err != nil && !failed && ctx.Err() == nil {
			q.logger.Warn("cannot send sales, retrying", "error", err)
		}
		failed = err != nil
	})
}

// rotate closes the file of new sales, and makes it the one to be sent unless there still is one.
func (q *Queue) rotate() {
	q.mu.Lock()
	file := q.file
	q.file = nil
	if _, err := os.Stat(q.leaving); errors.Is(err, fs.ErrNotExist) && os.Rename(q.fresh, q.leaving) == nil {
		q.size = 0
	}
	q.mu.Unlock()
	if file != nil {
		_ = file.Sync() // what a power failure takes is lost, as with clicks
		_ = file.Close()
	}
}

func (q *Queue) send(ctx context.Context) error {
	q.rotate()
	file, err := os.ReadFile(q.leaving)
	if errors.Is(err, fs.ErrNotExist) {
		q.recall()
		return nil
	}
	if err != nil {
		return err
	}
	sales, damaged := readRecords(file)
	if err := q.sendAll(ctx, sales); err != nil {
		return err
	}
	if damaged > 0 {
		q.logger.Error("sales in a damaged part of a file are lost, the shop has to report them again",
			"file", q.leaving, "bytes", damaged)
	}
	if err := q.keep(sales); err != nil {
		q.logger.Warn("cannot save sales, a restored control plane will not get them", "error", err)
	}
	if err := os.Remove(q.leaving); err != nil {
		return err
	}
	q.recall() // before new orders, which may never pause
	return nil
}

// sendAll sends encoded sales in batches.
func (q *Queue) sendAll(ctx context.Context, sales [][]byte) error {
	for len(sales) > 0 {
		count := 0
		for size := 0; size < maxSent && count < len(sales); count++ {
			size += len(sales[count])
		}
		receipt, err := q.upstream.Collect(ctx, "", &clicks.Batch{Spool: clicks.NewSpool(), Sales: sales[:count]})
		if err != nil {
			return err
		}
		if receipt.Sales != count {
			return errors.New("the control plane does not support sales yet; edges keep them until it is upgraded")
		}
		sales = sales[count:]
	}
	return nil
}

func today() int64 { return time.Now().Unix() / (24 * 60 * 60) }

// keep adds the orders among sales that were sent to those of the day, but not what says who opened a link.
func (q *Queue) keep(sent [][]byte) error {
	name := filepath.Join(filepath.Dir(q.leaving), fmt.Sprintf(sentName, q.epoch(), today()))
	file, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil || size > maxWaiting {
		return err
	}
	var records []byte
	for _, encoded := range sent {
		sale := &feedpb.Sale{}
		if proto.Unmarshal(encoded, sale) == nil && sale.GetVisitor() == 0 {
			records = appendRecord(records, encoded)
		}
	}
	if _, err := file.Write(records); err != nil {
		return errors.Join(err, file.Truncate(size))
	}
	return nil
}

// recall makes orders that an earlier epoch of the control plane got the next to be sent, and removes old ones.
func (q *Queue) recall() {
	files, _ := filepath.Glob(filepath.Join(filepath.Dir(q.leaving), "sent-*")) // a valid pattern cannot fail
	for _, name := range files {
		var epoch uint32
		var day int64
		if _, err := fmt.Sscanf(filepath.Base(name), sentName, &epoch, &day); err != nil || day+keepDays < today() {
			_ = os.Remove(name)
		} else if epoch < q.epoch() {
			_ = os.Rename(name, q.leaving)
			return
		}
	}
}
