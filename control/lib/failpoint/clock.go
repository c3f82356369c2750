package failpoint

import (
	"fmt"
	"strings"
	"time"
)

// Clock returns a clock that is ahead by the duration in text, such as -90s, or that jumps
// by it after a delay, as in 24h@5s; nil if the text is empty.
func Clock(text string) (now func() time.Time, err error) {
	if text == "" {
		return nil, nil
	}
	ahead, pause, _ := strings.Cut(text, "@")
	by, err := time.ParseDuration(ahead)
	if err != nil {
		return nil, fmt.Errorf("clock %q: must be a duration such as -90s, optionally with a delay, such as 24h@5s", text)
	}
	after := time.Duration(0)
	if pause != "" {
		if after, err = time.ParseDuration(pause); err != nil {
			return nil, fmt.Errorf("clock %q: jump after %q: must be a duration such as 5s", text, pause)
		}
	}
	begin := time.Now()
	return func() time.Time {
		now := time.Now()
		if now.Sub(begin) < after {
			return now
		}
		return now.Add(by)
	}, nil
}
