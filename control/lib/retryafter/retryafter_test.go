package retryafter_test

import (
	"testing"
	"time"

	"suodi/control/lib/retryafter"
)

func TestParse(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	for header, want := range map[string]time.Duration{
		"0": 0, "120": 2 * time.Minute, " 7 ": 7 * time.Second,
		"Tue, 01 Dec 2026 03:00:00 GMT": 3 * time.Hour, "Mon, 30 Nov 2026 03:00:00 GMT": 0,
		"1796083230": 30 * time.Second, "1796083230500": 30500 * time.Millisecond,
		"": -1, "soon": -1, "-5": -1, "99999999999999999999": -1,
	} {
		wait, ok := retryafter.Parse(header, now)
		if ok != (want >= 0) || wait != max(0, want) {
			t.Errorf("%q asks for %s, %t; want %s", header, wait, ok, want)
		}
	}
}
