// Package sales keeps the sales that browsers and other services report to an edge until the control plane
// has them. A sale has an id by which it counts once, so it is sent again whenever that is in doubt. This
// package must not know what a sale contains.
//
// Each file is a sequence of sales, preceded by their lengths as varints: new sales are appended to one, while
// another, an earlier such file, is sent. A file ends where a sale is incomplete. Orders that were sent are kept
// for two days, by the control plane's epoch and the day: one restored from a backup gets them again.
package sales

import (
	"bufio"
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

	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/proto"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
)

const (
	// maxWaiting bounds the file of new sales in bytes, and maxSent what is sent at once: the control plane
	// stores it in one log entry.
	maxWaiting, maxSent = 64 << 20, 256 << 10
	sendEvery           = time.Second
	sentName            = "sent-%d-%d"
	keepDays            = 2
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

	mu   sync.Mutex
	file *os.File // nil: there is no new sale
	size int64
}

// Open returns the queue in a folder. epoch returns that of the control plane, which increases when it is restored; 0:
// unknown.
func Open(dir string, upstream Upstream, epoch func() uint32, logger *slog.Logger) (*Queue, error) {
	q := &Queue{fresh: filepath.Join(dir, "new"), leaving: filepath.Join(dir, "leaving"), upstream: upstream, epoch: epoch, logger: logger}
	return q, os.MkdirAll(dir, 0o700)
}

// Add stores a sale; it returns ErrFull if there is no room.
func (q *Queue) Add(sale *feedpb.Sale) (err error) {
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
	n, err := protodelim.MarshalTo(q.file, sale)
	if err != nil { // a part of a sale, as on a full disk, would hide those behind it
		return errors.Join(err, q.file.Truncate(q.size))
	}
	q.size += int64(n)
	return nil
}

// Run sends sales until ctx ends.
func (q *Queue) Run(ctx context.Context) {
	defer q.rotate()
	failed := false
	repeat.NowAndEvery(ctx, sendEvery, func() {
		err := q.send(ctx)
		if err != nil && !failed && ctx.Err() == nil {
			q.logger.Warn("cannot send sales, retrying", "error", err)
		}
		failed = err != nil
	})
}

// rotate closes the file of new sales, and makes it the one to be sent unless there still is one.
func (q *Queue) rotate() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.file != nil {
		_ = q.file.Sync() // what a power failure takes is lost, as with clicks
		_ = q.file.Close()
		q.file = nil
	}
	if _, err := os.Stat(q.leaving); errors.Is(err, fs.ErrNotExist) && os.Rename(q.fresh, q.leaving) == nil {
		q.size = 0
	}
}

func (q *Queue) send(ctx context.Context) error {
	q.rotate()
	file, err := os.Open(q.leaving)
	if errors.Is(err, fs.ErrNotExist) {
		q.recall()
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	reader := bufio.NewReader(file)
	for ended := false; !ended; {
		batch := &clicks.Batch{Spool: clicks.NewSpool()}
		for size := 0; size < maxSent; size += len(batch.Sales[len(batch.Sales)-1]) {
			sale := &feedpb.Sale{}
			if err := protodelim.UnmarshalFrom(reader, sale); err != nil {
				if ended = true; !errors.Is(err, io.EOF) {
					q.logger.Error("the last sales in a damaged file are lost", "error", err)
				}
				break
			}
			encoded, err := proto.Marshal(sale)
			if err != nil {
				return err
			}
			batch.Sales = append(batch.Sales, encoded)
		}
		if len(batch.Sales) == 0 {
			break
		}
		receipt, err := q.upstream.Collect(ctx, "", batch)
		if err == nil && receipt.Sales != len(batch.Sales) {
			err = errors.New("the control plane does not support sales yet; edges keep them until it is upgraded")
		}
		if err != nil {
			return err
		}
	}
	if err := q.keep(file); err != nil {
		q.logger.Warn("cannot save sales, a restored control plane will not get them", "error", err)
	}
	if err := os.Remove(q.leaving); err != nil {
		return err
	}
	q.recall() // before new orders, which may never pause
	return nil
}

func today() int64 { return time.Now().Unix() / (24 * 60 * 60) }

// keep adds the orders in a file that was sent to those of the day, but not what says who opened a link.
func (q *Queue) keep(sent *os.File) error {
	if _, err := sent.Seek(0, io.SeekStart); err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(filepath.Dir(q.leaving), fmt.Sprintf(sentName, q.epoch(), today())), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil || size > maxWaiting {
		return err
	}
	reader, writer, sale := bufio.NewReader(sent), bufio.NewWriter(file), &feedpb.Sale{}
	for err == nil && protodelim.UnmarshalFrom(reader, sale) == nil {
		if sale.GetVisitor() == 0 {
			_, err = protodelim.MarshalTo(writer, sale)
		}
	}
	if err = errors.Join(err, writer.Flush()); err != nil {
		err = errors.Join(err, file.Truncate(size))
	}
	return err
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
