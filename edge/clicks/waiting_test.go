package clicks_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	shared "suodi/control/protocol/clicks"
	"suodi/edge/click"
	"suodi/edge/clicks"
	"suodi/wasm/visit"
)

// TestWaiting checks that an edge can report unsent clicks at any time, with
// the same result as after sending them, both while the window is open and
// after it has ended.
func TestWaiting(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s, random := newState(), rand.New(rand.NewPCG(1, 2))
		s.window = shared.MaxWindow
		r, stop := open(t, clicks.Config{Dir: dir, Upstream: s, SegmentSize: 1 << 20})
		r.Record(person("first"))
		time.Sleep(2 * time.Second) // the length of windows is known now
		synctest.Wait()
		subjects := []shared.Subject{
			ofDomain,
			{Kind: shared.OfMissing, Domain: "go.example"},
			{Kind: shared.OfCampaign, Domain: "go.example", Name: "spring"},
			{Kind: shared.OfLink, Domain: "go.example", Name: "3"},
			{Kind: shared.OfLink, Domain: "go.example", Name: "nobody"},
			{Kind: shared.OfDomain, Domain: "other.example"},
		}
		// known returns the state's sums, merged with the waiting ones.
		known := func() (sums [][]byte) {
			waiting := r.Waiting(t.Context(), subjects)
			for _, subject := range subjects {
				sum := shared.Sum{Head: shared.Head{Subject: subject}}
				s.mu.Lock()
				if counted := s.sums[subject]; counted != nil {
					sum.Merge(counted)
				}
				for _, w := range waiting {
					for _, encoded := range w.Uncounted(s.positions[w.Spool]) {
						more, err := shared.Decode(encoded)
						if err != nil {
							t.Fatal(err)
						}
						if more.Subject == subject {
							sum.Merge(&more.Body)
						}
					}
				}
				s.mu.Unlock()
				sums = append(sums, sum.Append(nil))
			}
			return sums
		}
		for range 2000 {
			one := person(fmt.Sprint(random.IntN(300)))
			one.Address[13] = byte(random.IntN(50))
			switch random.IntN(6) {
			case 0:
				one.Outcome, one.Status = click.NotFound, 404
			case 1:
				one.Bot = visit.InCatalog
			case 2:
				one.Query = nil
			}
			r.Record(one)
		}
		time.Sleep(2 * time.Second)
		synctest.Wait()
		open := known()
		s.answer(func() (bool, bool) { return true, true })
		time.Sleep(shared.MaxWindow)
		synctest.Wait()
		over := known()
		s.answer(func() (bool, bool) { return false, false })
		time.Sleep(shared.MaxWindow)
		synctest.Wait()
		if left := r.Waiting(t.Context(), subjects); len(left) > 0 {
			t.Errorf("%d windows wait after everything is counted", len(left))
		}
		for i, want := range known() {
			if !bytes.Equal(open[i], want) {
				t.Errorf("%+v: reported while the window is open as\n%x, and sent as\n%x", subjects[i], open[i], want)
			}
			if !bytes.Equal(over[i], want) {
				t.Errorf("%+v: reported after the window as\n%x, and sent as\n%x", subjects[i], over[i], want)
			}
		}
		if total := s.total(ofDomain).All() + s.total(subjects[1]).All(); total != 2001 {
			t.Errorf("%d clicks are counted, want 2001", total)
		}
		stop()
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
}
