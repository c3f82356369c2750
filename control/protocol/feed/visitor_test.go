package feed_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
)

// A day keeps its key until it is over in all time zones, and offline edges derive the same
// keys.
func TestVisitorKeys(t *testing.T) {
	t.Parallel()
	noon := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	today, _ := clicks.DayOf(noon)
	first := feed.VisitorKeys(nil).Renew(noon, noon)
	if again := first.Renew(noon.Add(11*time.Hour), noon); !slices.Equal(first, again) {
		t.Errorf("keys change within a day: %v, then %v", first, again)
	}
	for _, wrong := range []time.Duration{48 * time.Hour, -72 * time.Hour, 400 * 24 * time.Hour} {
		if after := first.Renew(noon.Add(wrong), noon).Renew(noon, noon); !slices.Equal(first, after) {
			t.Errorf("after a clock was off by %s for a moment the keys are %v, before %v", wrong, after, first)
		}
	}
	tomorrow := noon.Add(24 * time.Hour)
	next := first.Renew(tomorrow, tomorrow)
	if !slices.Equal(next[:3], first[1:]) || next[0].Day != today || next[3].Key == next[2].Key {
		t.Errorf("a day later %v has become %v", first, next)
	}
	read, err := feed.ParseVisitorKeys(next.Bytes())
	if err != nil || !slices.Equal(read, next) {
		t.Errorf("read back: %v, %v", read, err)
	}
	if _, err := feed.ParseVisitorKeys(next.Bytes()[1:]); !errors.Is(err, feed.ErrVisitorKeys) {
		t.Errorf("cut short: %v", err)
	}
	late, found := next.For(today + 9)
	if other, _ := next[2:].For(today + 9); !found || late != other || late == next[3].Key {
		t.Errorf("long after the last one: %v and %v", late, other)
	}
	if _, found := next.For(today - 1); found {
		t.Error("a day that is over has a key")
	}
}
