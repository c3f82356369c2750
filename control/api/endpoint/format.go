package endpoint

import (
	"math"
	"strconv"
	"time"
)

// Time converts Unix nanoseconds to a time as the API shows it.
func Time(nanoseconds int64) time.Time { return time.Unix(0, nanoseconds).UTC() }

// Seconds returns a duration in seconds, rounded up.
func Seconds(d time.Duration) string { return strconv.Itoa(int(math.Ceil(d.Seconds()))) }

// Strings converts values of a string type, such as scopes, to plain strings.
func Strings[S ~string](all []S) (s []string) {
	for _, one := range all {
		s = append(s, string(one))
	}
	return s
}

// OptionalTime converts Unix nanoseconds to a time; nil for 0.
func OptionalTime(nanoseconds int64) *time.Time {
	if nanoseconds == 0 {
		return nil
	}
	t := time.Unix(0, nanoseconds).UTC()
	return &t
}
