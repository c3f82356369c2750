package datetime

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const day = 24 * time.Hour

// maxSpan is the longest span in days or weeks.
const maxSpan = 36525 * day

// units are the units that time.ParseDuration does not know.
var units = map[string]time.Duration{
	"d": day, "day": day, "days": day, "天": day, "w": 7 * day, "week": 7 * day, "weeks": 7 * day, "周": 7 * day,
	"hour": time.Hour, "hours": time.Hour, "小时": time.Hour, "min": time.Minute, "minute": time.Minute, "minutes": time.Minute, "分钟": time.Minute,
}

var spelled = regexp.MustCompile(`^(\d+) ?(\pL+)$`)

// ParseSpan parses a length of time in Go's syntax, or in days, weeks and other named
// units: 90m, 3d, 2w, 3 days.
func ParseSpan(text string) (time.Duration, error) {
	if parts := spelled.FindStringSubmatch(text); parts != nil && units[parts[2]] != 0 {
		n, err := strconv.ParseUint(parts[1], 10, 32)
		unit := units[parts[2]]
		if err == nil && n > uint64(maxSpan/unit) {
			err = fmt.Errorf("%q is longer than 100 years", text)
		}
		return time.Duration(n) * unit, err
	}
	d, err := time.ParseDuration(text)
	if err == nil && d < 0 {
		err = fmt.Errorf("%q is negative", text)
	}
	return d, err
}

// steps are the units to which relative times are rounded, the longest first.
var steps = []time.Duration{day, 6 * time.Hour, time.Hour, 15 * time.Minute, 5 * time.Minute, time.Minute, 15 * time.Second, 5 * time.Second, time.Second}

// Steady converts a relative time like +3d to a time that stays the same for a while: it is
// rounded up by at most a tenth of its length. Other texts are returned unchanged.
func Steady(text string, now time.Time) string {
	after, relative := strings.CutPrefix(strings.TrimSpace(text), "+")
	span, err := ParseSpan(after)
	if !relative || err != nil {
		return text
	}
	for _, step := range steps {
		if step <= span/10 {
			at := now.Add(span + step - time.Nanosecond).Truncate(step)
			return at.UTC().Format(time.RFC3339)
		}
	}
	return text
}
