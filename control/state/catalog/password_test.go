package catalog_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/access/auth"
	"suodi/control/state/catalog"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// newCache returns the view of a new cluster, whose password hashes call derive instead of doing
// real work.
func newCache(t *testing.T, derive func()) *catalog.View {
	t.Helper()
	cache := catalog.NewCache()
	cache.SetDerive(func(string, []byte) []byte {
		derive()
		return make([]byte, 32)
	})
	var view *catalog.View
	err := statetest.New(t).ReadLatest(t.Context(), func(r raftstore.Reader) (err error) {
		view, err = cache.Read(r)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return view
}

func setPassword(ctx context.Context, c *catalog.Checker, n int) error {
	_, err := c.NewLink(ctx, &catalog.LinkFields{URL: "https://example.org/", Password: fmt.Sprint("password ", n)})
	return err
}

// However many passwords are set at once, half of the cores stay free, and requests that would wait
// for long are refused.
func TestPasswordsAreHashedAFewAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var running, most, busy atomic.Int64
		view := newCache(t, func() {
			if now := running.Add(1); now > most.Load() {
				most.Store(now)
			}
			time.Sleep(30 * time.Millisecond)
			running.Add(-1)
		})
		var requests sync.WaitGroup
		for i := range 1000 {
			requests.Go(func() {
				err := setPassword(t.Context(), view.NewChecker(auth.Grant{}), i)
				if errors.Is(err, catalog.ErrBusy) {
					busy.Add(1)
				} else if err != nil {
					t.Error(err)
				}
			})
		}
		requests.Wait()
		if limit := int64(max(1, runtime.GOMAXPROCS(0)/2)); most.Load() > limit {
			t.Errorf("%d hashes at once; want at most %d", most.Load(), limit)
		}
		if busy.Load() == 0 || busy.Load() == 1000 {
			t.Errorf("%d of 1000 requests were refused as busy", busy.Load())
		}
	})
}

// A batch with too many passwords is refused.
func TestPasswordsOfOneRequestAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hashes := 0
		view := newCache(t, func() { hashes++ })
		batch := view.NewChecker(auth.Grant{})
		var err error
		for i := 0; i < 10_000 && err == nil; i++ {
			err = setPassword(t.Context(), batch, i)
		}
		if !errors.Is(err, catalog.ErrManyPasswords) || hashes > 1000 {
			t.Errorf("%d hashes, then %v", hashes, err)
		}
		if err := setPassword(t.Context(), batch, 0); err != nil {
			t.Errorf("a password that the batch had already: %v", err)
		}
	})
}
