package load

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"slices"
	"time"

	"suodi/control/lib/accesslog"
)

// MaxReplayed is how many requests of a log are read.
const MaxReplayed = 5_000_000

// Replay has the requests of an access log, in the order of their times.
type Replay struct {
	// Skipped is how many lines are not replayed, since they are no GET requests or cannot be read.
	Skipped int
	// IsCut says that the log has more than MaxReplayed requests, and IsSampled that its lines stand for several each.
	IsCut, IsSampled bool

	visits []logged
}

// logged is one request of a log.
type logged struct {
	at                                time.Duration // after the first
	status                            int
	host, target, userAgent, referrer string
}

// ReadReplay reads a log that is to be replayed some times as fast as it was written.
func ReadReplay(ctx context.Context, log io.Reader, speed float64) (*Replay, error) {
	reader, err := accesslog.NewReader(ctx, log)
	if err != nil {
		return nil, err
	}
	replay := &Replay{}
	if err := replay.read(reader); err != nil {
		return nil, err
	}
	if len(replay.visits) == 0 {
		return nil, errors.New("it has no GET request in an edge's format or in the combined one of nginx and Apache")
	}
	replay.Skipped += reader.Skipped
	replay.pace(speed)
	return replay, nil
}

func (r *Replay) read(reader *accesslog.Reader) error {
	kept := map[string]string{} // Few hosts and agents come again and again.
	share := func(text []byte) string {
		if _, isKept := kept[string(text)]; !isKept {
			kept[string(text)] = string(text)
		}
		return kept[string(text)]
	}
	for !r.IsCut {
		line, err := reader.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case string(line.Method) != http.MethodGet || !canBeSent(line):
			r.Skipped++
		case len(r.visits) == MaxReplayed:
			r.IsCut = true
		default:
			r.IsSampled = r.IsSampled || line.Stands > 1
			r.visits = append(r.visits, logged{
				at: time.Duration(line.Time.UnixNano()), status: line.Status, target: string(line.Target),
				host: share(line.Host), userAgent: share(line.UserAgent), referrer: share(line.Referrer),
			})
		}
	}
	return nil
}

// canBeSent reports whether a line's texts stay on their lines in a request.
func canBeSent(line *accesslog.Line) bool {
	breaks := func(text []byte) bool { return bytes.ContainsAny(text, "\r\n\x00") }
	return !slices.ContainsFunc([][]byte{line.Host, line.Target, line.UserAgent, line.Referrer}, breaks) &&
		!bytes.Contains(line.Target, []byte{' '})
}

// pace sorts the requests and sets when each is due. Those of a log that has only whole seconds are spread over them.
func (r *Replay) pace(speed float64) {
	slices.SortStableFunc(r.visits, func(a, b logged) int { return cmp.Compare(a.at, b.at) })
	first := r.visits[0].at
	for rest := r.visits; len(rest) > 0; {
		at, same := rest[0].at, 1
		for at%time.Second == 0 && same < len(rest) && rest[same].at == at {
			same++
		}
		room := time.Second
		if same < len(rest) {
			room = min(room, rest[same].at-at)
		}
		for i := range same {
			spread := room * time.Duration(i) / time.Duration(same)
			rest[i].at = time.Duration(float64(at-first+spread) / speed)
		}
		rest = rest[same:]
	}
}

// Len returns the number of its requests.
func (r *Replay) Len() int { return len(r.visits) }

// Duration returns how long it takes.
func (r *Replay) Duration() time.Duration {
	return max(r.visits[len(r.visits)-1].at+time.Millisecond, minDuration)
}

// timeOf returns after how many nanoseconds the nth request is due; +Inf: there is none.
func (r *Replay) timeOf(n uint64) float64 {
	if n >= uint64(len(r.visits)) {
		return math.Inf(1)
	}
	return float64(r.visits[n].at)
}

// appendLogged appends the nth request of a replay.
func (r *requests) appendLogged(dst []byte, n uint64) []byte {
	visit := &r.config.Replay.visits[n]
	host := r.config.Host
	if r.config.KeepsHosts {
		host = cmp.Or(visit.host, host)
	}
	var own []string
	if visit.userAgent != "" {
		own = append(own, "User-Agent: "+visit.userAgent)
	}
	if visit.referrer != "" {
		own = append(own, "Referer: "+visit.referrer)
	}
	return r.appendTail(append(append(dst, "GET "...), visit.target...), host, own...)
}

// failDiffers begins the classes of answers that differ from a log's.
const failDiffers = "answered"

// judgeLogged is judge for a replay. No cache is replayed, so what was not modified is now sent.
func (r *requests) judgeLogged(a *answer, n uint64) (class string) {
	want := r.config.Replay.visits[n].status
	const clientLeft = 499 // nginx logs this where it has not answered.
	wasCached := a.status == http.StatusOK && (want == http.StatusNotModified || want == http.StatusPartialContent)
	if a.status == want || wasCached || want == clientLeft {
		return ""
	}
	return fmt.Sprintf("%s %d where the log has %d", failDiffers, a.status, want)
}
