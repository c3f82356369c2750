package stall_test

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"suodi/edge/stall"
)

func TestOnlyOneCallerWaitsForADiskThatHangs(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		guard, thaw := stall.NewGuard(time.Second), make(chan struct{})
		var discarded string
		begin := time.Now()
		_, err := stall.Get(guard, func() (string, error) {
			<-thaw
			return "late", nil
		}, func(result string) { discarded = result })
		if !errors.Is(err, stall.ErrStalled) || !guard.IsStalled() {
			t.Fatalf("an operation that hangs returns %v", err)
		}
		err = guard.Do(func() error { return io.EOF })
		if !errors.Is(err, stall.ErrStalled) || time.Since(begin) != time.Second {
			t.Errorf("the next operation returns %v after %s", err, time.Since(begin))
		}

		close(thaw)
		synctest.Wait()
		if discarded != "late" {
			t.Errorf("%q is discarded, want the late result", discarded)
		}
		if err := guard.Do(func() error { return io.EOF }); !errors.Is(err, io.EOF) {
			t.Errorf("afterwards an operation returns %v, want its own error", err)
		}
	})
}
