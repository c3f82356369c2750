package sales_test

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/sales"
)

// upstream is a control plane that fails at first, once after it has taken the sales.
type upstream struct {
	calls int
	epoch uint32
	got   map[string]int
}

func (u *upstream) Collect(_ context.Context, _ string, batch *clicks.Batch) (clicks.Receipt, error) {
	if u.calls++; batch.Size() > 1<<19 {
		return clicks.Receipt{}, errors.New("too large for a log entry")
	}
	if u.calls == 1 {
		return clicks.Receipt{}, nil // too old for sales
	}
	for _, encoded := range batch.Sales {
		sale := &feedpb.Sale{}
		if err := proto.Unmarshal(encoded, sale); err != nil {
			return clicks.Receipt{}, err
		}
		u.got[string(sale.GetId())]++
	}
	if u.calls == 2 {
		return clicks.Receipt{}, errors.New("the answer was lost")
	}
	return clicks.Receipt{Sales: len(batch.Sales)}, nil
}

// Sales wait until the control plane has them, also for the next process.
func TestQueue(t *testing.T) {
	t.Parallel()
	dir, up := t.TempDir(), &upstream{got: map[string]int{}}
	synctest.Test(t, func(t *testing.T) {
		run := func(ids ...string) {
			q, err := sales.Open(dir, up, func() uint32 { return up.epoch }, slog.New(slog.DiscardHandler))
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan struct{})
			for _, id := range ids {
				if err := q.Add(&feedpb.Sale{Id: []byte(id)}); err != nil {
					t.Fatal(err)
				}
			}
			go func() { defer close(done); q.Run(ctx) }()
			time.Sleep(1500 * time.Millisecond)
			cancel()
			<-done
		}
		run("a", "b")
		run("c")
		run()
	})
	if up.got["a"] == 0 || up.got["b"] == 0 || up.got["c"] == 0 {
		t.Errorf("the control plane got %v", up.got)
	}
	synctest.Test(t, func(t *testing.T) { // many large ones
		q, err := sales.Open(dir, up, func() uint32 { return up.epoch }, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		for i := range 200 {
			if err := q.Add(&feedpb.Sale{Id: []byte{byte(i)}, Click: make([]byte, 4000)}); err != nil {
				t.Fatal(err)
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		q.Run(ctx)
	})
	if len(up.got) != 200 { // a, b and c are among their ids
		t.Errorf("the control plane got %d sales", len(up.got))
	}
	calls := up.calls
	for range 2 { // the control plane is restored
		synctest.Test(t, func(t *testing.T) {
			q, err := sales.Open(dir, up, func() uint32 { return up.epoch }, slog.New(slog.DiscardHandler))
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			if up.epoch == 1 {
				var busy sync.WaitGroup
				defer busy.Wait()
				busy.Go(func() { // orders never pause
					for ; ctx.Err() == nil; time.Sleep(time.Second / 3) {
						if err := q.Add(&feedpb.Sale{Id: []byte("a")}); err != nil {
							t.Error(err)
						}
					}
				})
			}
			q.Run(ctx)
		})
		if up.epoch == 0 && up.calls != calls {
			t.Error("sales are sent again")
		}
		if up.epoch == 1 && len(up.got) != 200 {
			t.Errorf("a restored control plane got %d sales", len(up.got))
		}
		up.epoch, up.got = up.epoch+1, map[string]int{}
	}
}
