package load

import (
	"fmt"
	"math"
	"time"
)

// schedule determines when a worker's visits begin. Times are nanoseconds of the run's
// clock, which starts with the warm-up.
type schedule struct {
	clock time.Time // when the run began; set when all is ready
	until int64     // no visit begins at or after this time
	// timeOf returns when the worker's nth visit of an open loop begins; nil: the loop is closed.
	timeOf func(n uint64) float64
	n      uint64 // visits begun
	seen   uint64 // visits that late has reported
	give   int64  // ns without an answer after which the run stops
}

func newSchedule(config *Config, worker, workers int) *schedule {
	s := &schedule{until: int64(config.Warmup + config.Duration), give: int64(config.Timeout)}
	among := func(n uint64) float64 { return float64(n)*float64(workers) + float64(worker) } // Workers take turns.
	switch rate := config.Rate; {
	case config.Replay != nil:
		s.timeOf = config.Replay.timeOf
	case len(config.Stages) > 0:
		stages := append(Stages{{config.Warmup, rate}}, config.Stages...)
		s.timeOf = func(n uint64) float64 { return 1e9 * stages.at(rate, among(n)) }
	case rate > 0:
		s.timeOf = func(n uint64) float64 { return 1e9 * among(n) / rate }
	}
	return s
}

func (s *schedule) now() int64 { return int64(time.Since(s.clock)) }

func (s *schedule) open() bool { return s.timeOf != nil }

// due returns when the next visit of an open loop should begin; math.MaxInt64 when there
// is none, and for a closed loop, whose visits begin as soon as they can.
func (s *schedule) due() int64 {
	if !s.open() {
		return math.MaxInt64
	}
	return s.at(s.n)
}

// at returns when the nth visit should begin; math.MaxInt64 when there is none.
func (s *schedule) at(n uint64) int64 {
	at := s.timeOf(n)
	if at >= float64(s.until) {
		return math.MaxInt64
	}
	return int64(at)
}

// late calls note with the delay of each visit that has become due since the last call.
func (s *schedule) late(now int64, note func(ns int64)) {
	for s.open() && s.at(s.seen) <= now {
		note(now - s.at(s.seen))
		s.seen++
	}
}

// take takes the next visit if it is due, and returns when it should have begun.
func (s *schedule) take(now int64) (intended int64, ok bool) {
	if !s.open() {
		return now, now < s.until
	}
	if intended = s.due(); intended > now {
		return 0, false
	}
	s.n++
	return intended, true
}

// finished reports whether all visits have begun.
func (s *schedule) finished(now int64) bool {
	if s.open() {
		return s.due() == math.MaxInt64
	}
	return now >= s.until
}

// interrupted is the reason of a round whose context ended.
const interrupted = "interrupted"

// silent returns a reason to stop when the server has not answered for the time-out, else
// "". Since is when the first visit after the last answer began; 0: there is none.
func (s *schedule) silent(now, since int64) string {
	if since > 0 && now-since >= s.give {
		return fmt.Sprintf("no response for %v", time.Duration(s.give))
	}
	return ""
}
