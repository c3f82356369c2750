package collect

import (
	"sync"
	"time"

	"suodi/control/protocol/clicks"
)

// windows are the possible window lengths. Each divides a minute, so that windows of
// different lengths end together.
var windows = []time.Duration{
	clicks.MinWindow, 2 * time.Second, 5 * time.Second, 10 * time.Second, 15 * time.Second, 30 * time.Second, clicks.MaxWindow,
}

const (
	// measureInterval is how often the rate is measured, but at most once per
	// window.
	measureInterval = 10 * time.Second
	// shortenBelow is the fraction of the limit that the estimated rate with a shorter window
	// must not exceed: halving the window at most doubles the number of sums.
	shortenBelow = 0.7
	// measurementMaxAge is the age after which a measurement is outdated.
	measurementMaxAge = 5 * time.Minute
)

// pace chooses the window length.
type pace struct {
	limit float64 // sums per second

	mu     sync.Mutex
	choice int       // index in windows
	last   time.Time // last measurement; zero: never
	added  uint64    // number of sums at the last measurement
}

func newPace(limit float64) pace { return pace{limit: limit} }

func (p *pace) window() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return windows[p.choice]
}

// announced returns the window length for edges; 0 if the last measurement is outdated, as on a new leader.
func (p *pace) announced(now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now.Sub(p.last).Abs() > measurementMaxAge {
		return 0
	}
	return windows[p.choice]
}

// due reports whether it is time to measure.
func (p *pace) due(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return now.Sub(p.last).Abs() >= max(measureInterval, windows[p.choice])
}

// measure updates the window length. added is the total number of sums ever added, told
// the window that edges were given last.
func (p *pace) measure(now time.Time, added uint64, announced time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	since, before := now.Sub(p.last), p.added
	p.last, p.added = now, added
	if since.Abs() > measurementMaxAge || added < before { // another node was the leader, or the cluster was restored
		for p.choice = 0; p.choice < len(windows)-1 && windows[p.choice] < announced; {
			p.choice++
		}
		return
	}
	switch rate := float64(added-before) / since.Seconds(); {
	case rate > p.limit:
		wanted := time.Duration(rate / p.limit * float64(windows[p.choice]))
		for p.choice < len(windows)-1 && windows[p.choice] < wanted {
			p.choice++
		}
	default:
		least := rate / (shortenBelow * p.limit) * float64(windows[p.choice])
		for p.choice > 0 && float64(windows[p.choice-1]) >= least {
			p.choice--
		}
	}
}
