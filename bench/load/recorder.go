package load

import (
	"slices"

	"suodi/bench/report"
)

// Classes of failed visits.
const (
	failConnect  = "could not connect"
	failClosed   = "closed without a response"
	failTimeout  = "timed out"
	failNotBegun = "could not be started" // no connection was free in time
	failBroken   = "malformed answer"
	failStatus   = "unexpected status"
	failLocation = "unexpected Location"
)

// piece has one worker's figures of one interval.
type piece struct {
	index          int // negative in the warm-up
	visits, failed uint64
	latency        *report.Histogram
}

// recorder records one worker's visits. Times are nanoseconds of the run's clock.
type recorder struct {
	begin, end int64 // visits that should begin from begin until before end count
	interval   int64
	turn       int64 // when the current piece ends

	current *piece
	out     chan<- *piece
	free    <-chan *piece

	failures   []report.Error // by class, few
	lag        *report.Histogram
	clean      *report.Histogram // latencies of visits during which the generator was not interrupted
	last       int64             // when the last visit that counts ended
	since      int64             // when the first visit after the last answer began; 0: none
	busy       int64             // ns of processor time
	handshakes uint64
	resumed    uint64
	reconnects uint64

	keyExchange string // of the last handshake
}

func newRecorder(begin, end, interval int64, out chan<- *piece, free <-chan *piece) *recorder {
	r := &recorder{begin: begin, end: end, interval: interval, out: out, free: free, lag: report.NewHistogram(), clean: report.NewHistogram()}
	r.turn = begin % interval
	if r.turn == 0 {
		r.turn = interval
	}
	r.current = &piece{index: int((r.turn-begin)/interval) - 1, latency: report.NewHistogram()}
	return r
}

// belongs reports whether a visit that ends now counts in the current piece. One that
// began in the warm-up and ends after it counts in none.
func (r *recorder) belongs(intended int64) bool {
	return r.current.index < 0 || intended >= r.begin && intended < r.end
}

// visit records a visit with the right answer.
func (r *recorder) visit(intended, now int64) {
	r.since = 0
	if !r.belongs(intended) {
		return
	}
	r.current.visits++
	r.current.latency.Record(now - intended)
	r.last = now
}

// undisturbed records that the generator was not interrupted during a visit, which visit
// has recorded already.
func (r *recorder) undisturbed(intended, now int64) {
	if r.current.index >= 0 && r.belongs(intended) {
		r.clean.Record(now - intended)
	}
}

// fail records a failed visit; example is called only for the first of its class.
func (r *recorder) fail(intended, now int64, class string, example func() string) {
	if !r.belongs(intended) {
		return
	}
	if class == failTimeout || class == failNotBegun {
		r.current.latency.Record(now - intended)
	}
	r.current.failed++
	at := slices.IndexFunc(r.failures, func(e report.Error) bool { return e.Class == class })
	if at < 0 {
		at = len(r.failures)
		r.failures = append(r.failures, report.Error{Class: class, Example: example()})
	}
	if r.current.index >= 0 {
		r.failures[at].Count++
		r.last = now
	}
}

// notBegun records a visit that was due, but had no connection before the run ended.
func (r *recorder) notBegun(intended, now int64) {
	r.fail(intended, now, failNotBegun, func() string { return "all connections were waiting for responses" })
}

// tick sends the pieces of past intervals to the collector.
func (r *recorder) tick(now int64) {
	for now >= r.turn {
		r.flush()
		r.turn += r.interval
	}
}

// flush sends the current piece to the collector, complete or not.
func (r *recorder) flush() {
	index := r.current.index
	r.out <- r.current
	select {
	case r.current = <-r.free:
		r.current.visits, r.current.failed = 0, 0
		r.current.latency.Reset()
	default:
		r.current = &piece{latency: report.NewHistogram()}
	}
	r.current.index = index + 1
}
