package failpoint_test

import (
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/lib/failpoint"
)

func TestClock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		if now, err := failpoint.Clock(""); now != nil || err != nil {
			t.Errorf("empty text: a clock %t, %v", now != nil, err)
		}
		late, err := failpoint.Clock("-90s")
		if err != nil {
			t.Fatal(err)
		}
		jumping, err := failpoint.Clock("24h@5s")
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []time.Duration{0, 24 * time.Hour} {
			if by := time.Until(late()); by != -90*time.Second {
				t.Errorf("the late clock is ahead by %s", by)
			}
			if by := time.Until(jumping()); by != want {
				t.Errorf("the jumping clock is ahead by %s, want %s", by, want)
			}
			time.Sleep(5 * time.Second)
		}
		for _, text := range []string{"soon", "1h@soon", "@5s"} {
			if _, err := failpoint.Clock(text); err == nil {
				t.Errorf("%q is accepted", text)
			}
		}
	})
}
