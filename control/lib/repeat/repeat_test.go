package repeat_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/lib/repeat"
)

func TestSleep(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
		defer cancel()
		began := time.Now()
		if !repeat.Sleep(ctx, time.Minute) || time.Since(began) != time.Minute {
			t.Errorf("a whole pause ended after %v", time.Since(began))
		}
		if repeat.Sleep(ctx, time.Minute) || time.Since(began) != 90*time.Second {
			t.Errorf("a pause that outlasts its context ended after %v", time.Since(began))
		}
		if repeat.Sleep(ctx, 0) {
			t.Error("work goes on after its context has ended")
		}
	})
}

func TestLoops(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		loop    func(context.Context, time.Duration, func())
		seconds []float64
	}{
		{"Every", repeat.Every, []float64{10, 20, 30}},
		{"NowAndEvery", repeat.NowAndEvery, []float64{0, 10, 20, 30}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 35*time.Second)
			defer cancel()
			began := time.Now()
			var seconds []float64
			c.loop(ctx, 10*time.Second, func() {
				seconds = append(seconds, time.Since(began).Seconds())
				time.Sleep(time.Second) // The time that work takes does not shift later calls.
			})
			if !slices.Equal(seconds, c.seconds) {
				t.Errorf("%s calls at %v s, want %v", c.name, seconds, c.seconds)
			}
		})
	}
}
