package sales_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/proto"

	"suodi/control/lib/damagetest"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/sales"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func order(n int) *feedpb.Sale {
	return &feedpb.Sale{Id: fmt.Appendf(nil, "order-%04d", n), Value: int64(n), Click: bytes.Repeat([]byte{'c'}, n)}
}

// book is a control plane that takes all sales, and fails the test for one that is not an order.
type book struct {
	t      *testing.T
	orders map[int64]bool
}

func (b *book) Collect(_ context.Context, _ string, batch *clicks.Batch) (clicks.Receipt, error) {
	for _, encoded := range batch.Sales {
		sale := &feedpb.Sale{}
		if proto.Unmarshal(encoded, sale) != nil || !proto.Equal(sale, order(int(sale.GetValue()%1000))) {
			b.t.Errorf("the control plane gets %v", sale)
		}
		b.orders[sale.GetValue()] = true
	}
	return clicks.Receipt{Sales: len(batch.Sales)}, nil
}

func openQueue(t *testing.T, dir string) (*sales.Queue, *book, *strings.Builder) {
	t.Helper()
	b, log := &book{t: t, orders: map[int64]bool{}}, &strings.Builder{}
	q, err := sales.Open(dir, b, func() uint32 { return 1 }, slog.New(slog.NewTextHandler(log, nil)))
	check(t, err)
	return q, b, log
}

func runFor(t *testing.T, q *sales.Queue, duration time.Duration) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), duration)
	defer cancel()
	q.Run(ctx)
}

func TestDamagedSalesAreNotSent(t *testing.T) {
	t.Parallel()
	const orders = 200
	for seed := range uint64(30) {
		kind, dir := damagetest.Kinds()[seed%3], t.TempDir()
		synctest.Test(t, func(t *testing.T) {
			q, b, log := openQueue(t, dir)
			for n := range orders {
				check(t, q.Add(order(n)))
			}
			damage, err := damagetest.Apply(filepath.Join(dir, "new"), kind, rand.New(rand.NewPCG(seed, 0)))
			check(t, err)
			runFor(t, q, time.Second/2)
			if !strings.Contains(log.String(), dir) {
				t.Errorf("%s: the log does not name the file: %s", damage, log)
			}
			if kind == damagetest.FlippedByte && len(b.orders) != orders-1 {
				t.Errorf("%s: %d of %d orders arrive", damage, len(b.orders), orders)
			}
		})
	}
}

// Programs without checksums read and write the same files, before an upgrade and after it is undone.
func TestFilesWithoutChecksums(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		q, b, _ := openQueue(t, dir)
		check(t, q.Add(order(1)))
		data, err := os.ReadFile(filepath.Join(dir, "new"))
		check(t, err)
		copied := &feedpb.Sale{}
		check(t, protodelim.UnmarshalFrom(bytes.NewReader(data), copied))
		var old bytes.Buffer
		for _, sale := range []*feedpb.Sale{order(2), copied} {
			_, err = protodelim.MarshalTo(&old, sale)
			check(t, err)
		}
		check(t, os.WriteFile(filepath.Join(dir, "new"), old.Bytes(), 0o600))
		runFor(t, q, time.Second/2)
		if len(b.orders) != 2 {
			t.Errorf("%v arrive, want 1 and 2", b.orders)
		}
	})
}

func FuzzRecords(f *testing.F) {
	f.Add(sales.AppendRecord(sales.AppendRecord(nil, []byte("\n\x01a")), []byte("\n\x01b")))
	f.Fuzz(func(t *testing.T, file []byte) {
		read, _ := sales.ReadRecords(file)
		var again []byte
		for _, sale := range read {
			again = sales.AppendRecord(again, sale)
		}
		if reread, damaged := sales.ReadRecords(again); damaged > 0 || fmt.Sprint(reread) != fmt.Sprint(read) {
			t.Errorf("%q is read again as %q, with %d damaged bytes", read, reread, damaged)
		}
	})
}
