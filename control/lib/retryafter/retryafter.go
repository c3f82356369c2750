// Package retryafter parses Retry-After headers. It must know nothing of the requests, nor of
// their deadlines.
package retryafter

import (
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Parse returns how long from now a Retry-After header asks to wait, and whether it is valid: a
// number of seconds or an HTTP date. Some services, such as Dub, send the time in seconds or
// milliseconds since 1970.
func Parse(header string, now time.Time) (wait time.Duration, ok bool) {
	text := strings.TrimSpace(header)
	at, err := http.ParseTime(text)
	if n, numberErr := strconv.ParseInt(text, 10, 64); numberErr == nil && n >= 0 {
		switch {
		case n > 1e11:
			at, err = time.UnixMilli(n), nil
		case n > 1e8:
			at, err = time.Unix(n, 0), nil
		default:
			return time.Duration(n) * time.Second, true
		}
	}
	if err != nil {
		return 0, false
	}
	return max(0, at.Sub(now)), true
}
