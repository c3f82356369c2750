package clicks_test

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	shared "suodi/control/protocol/clicks"
	"suodi/edge/click"
	"suodi/edge/clicks"
)

// tally is a state that counts the sums it receives, without blocks of rows.
type tally struct {
	*state
	sums int
}

func (t *tally) Collect(ctx context.Context, edge string, batch *shared.Batch) (shared.Receipt, error) {
	receipt, err := t.state.Collect(ctx, edge, batch)
	if err == nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		for _, sum := range batch.Sums {
			if !shared.IsRows(sum) {
				t.sums++
			}
		}
	}
	return receipt, err
}

func (t *tally) sent() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.sums
}

// TestMergedWindows checks that windows that waited for long are merged before they are sent: the
// number of sums depends on the links, not on the windows. Every click counts once, even if batches
// and receipts are lost and other processes continue.
func TestMergedWindows(t *testing.T) {
	t.Parallel()
	const links, times = 4000, 5
	windows := []int{1, links, 7, links, links, 2, links, links} // each with clicks of the first n links
	for name, losing := range map[string]int{"nothing is lost": 0, "a third is lost": 3} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, s, luck := t.TempDir(), newState(), rand.New(rand.NewPCG(1, 2))
			to := &tally{state: s}
			leave(t, dir, windows...)
			s.fail = func() (bool, bool) {
				return losing > 0 && luck.IntN(losing) == 0, losing > 0 && luck.IntN(losing) == 0
			}
			for left := uint64(1); left > 0; {
				r := recorder(t, clicks.Config{Dir: dir, Upstream: to})
				r.Turn(t.Context())
				left = r.Stats().Unsent
				if err := r.Abandon(); err != nil {
					t.Fatal(err)
				}
			}
			if got := s.total(ofDomain).People; got != times*links+10 {
				t.Errorf("%d clicks are counted, want %d", got, times*links+10)
			}
			for i, want := range map[int]uint64{0: times + 3, 1: times + 2, 6: times + 1, 7: times, links - 1: times} {
				link := shared.Subject{Kind: shared.OfLink, Domain: "go.example", Name: fmt.Sprint(i)}
				if got := s.total(link).People; got != want {
					t.Errorf("link %d has %d clicks, want %d", i, got, want)
				}
			}
			if most := 2 * (links + 2); losing == 0 && to.sums > most { // twice as many if midnight passes
				t.Errorf("%d sums were sent, want at most %d", to.sums, most)
			}
		})
	}
}

// TestUnreadableWindow checks that a damaged window among merged ones is identified, and dropped
// alone.
func TestUnreadableWindow(t *testing.T) {
	t.Parallel()
	head := shared.Head{Day: 20000, Subject: shared.Subject{Kind: shared.OfLink, Domain: "go.example", Name: "a"}}
	whole := (&shared.Sum{Head: head}).Append(nil)
	damaged := append(head.Append(nil), 0xff)
	for want, windows := range [][][][]byte{
		{{damaged}, {whole}, {whole}},
		{{whole}, {damaged}, {whole}},
		{{whole}, {whole}, {damaged}},
	} {
		if got := clicks.Unreadable(windows...); got != want {
			t.Errorf("window %d cannot be read, want %d", got, want)
		}
	}
	if got := clicks.Unreadable([][]byte{whole}, [][]byte{whole}); got != -1 {
		t.Errorf("window %d cannot be read, want all readable", got)
	}
}

// TestPartsOfWindow checks that a window that does not fit memory or disk space is merged and sent
// when its time is over: each of its parts contains most of its links.
func TestPartsOfWindow(t *testing.T) {
	t.Parallel()
	const links, visits = 100, 20_000
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s := newState()
		s.window = shared.MaxWindow
		to := &tally{state: s}
		r, stop := open(t, clicks.Config{Dir: dir, Upstream: to, MaxBytes: 64 << 20, SegmentSize: 1 << 20})
		r.Record(person("0"))
		time.Sleep(2 * time.Second) // the length of windows is known now
		synctest.Wait()
		begun := to.sent()
		long := person("")
		long.Query = bytes.Repeat([]byte{'x'}, click.MaxQuery)
		for i := range visits {
			long.Key, long.UserAgent = fmt.Appendf(long.Key[:0], "go.example\x00%d", i%links), fmt.Appendf(long.UserAgent[:0], "%0500d", i)
			r.Record(long)
			if i%200 == 0 {
				time.Sleep(100 * time.Millisecond)
			}
		}
		if got := to.sent() - begun; got > 0 {
			t.Errorf("%d sums are sent within the window, want none", got)
		}
		time.Sleep(shared.MaxWindow)
		stop()
		if got := s.total(ofDomain).People; got != visits+1 {
			t.Errorf("%d clicks are counted, want %d", got, visits+1)
		}
		if got := to.sent() - begun; got > links+2 {
			t.Errorf("%d sums are sent, want at most %d", got, links+2)
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
}
