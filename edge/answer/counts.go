package answer

import (
	"sync/atomic"
	"time"

	"suodi/wasm/abi"
)

// counters are the counts of one slot. Only the visit in the slot adds to them, so that visits on different processors
// do not contend.
type counters struct {
	outcomes  [outcomeCount]atomic.Uint64
	platforms [platformCount]atomic.Uint64
	redirects durations
	others    durations
	visits    uint64   // for choosing those that are timed or logged
	_         [64]byte // keeps the next slot out of this cache line
}

// count counts the visit. One that was answered before its platform was needed is classified first, so that visits to
// missing or paused links are counted by platform, too.
func (v *visit) count() {
	counters := &v.counters
	counters.outcomes[v.outcome].Add(1)
	counters.visits++
	if counters.visits%timedEvery == 0 {
		histogram := &counters.others
		if v.outcome == outcomeRedirected {
			histogram = &counters.redirects
		}
		histogram.add(time.Since(v.request.Received))
		v.noteHidingProxy()
	}
	facts := &v.slot.Visit
	if facts.Facts&abi.FactPlatforms == 0 {
		v.config.Classifier.Classify(&v.headers.evidence, abi.FactPlatforms, facts)
	}
	counters.platforms[facts.Platform].Add(1)
}

// Counts is what metrics say about the visits since the Answerer was made.
type Counts struct {
	Visits     uint64
	Failures   uint64            // visits that were not served because of the edge, or of an origin
	ByOutcome  map[string]uint64 // has every outcome, such as redirected or not_found
	ByPlatform map[string]uint64 // by the id of the most specific platform; has only those that were seen
	Redirects  Histogram
	Others     Histogram
}

// Counts adds up the counts of all slots.
func (a *Answerer) Counts() Counts {
	counts := Counts{ByOutcome: map[string]uint64{}, ByPlatform: map[string]uint64{}}
	var outcomes [outcomeCount]uint64
	var platforms [platformCount]uint64
	var redirects, others []*durations
	for i := range a.visits {
		counters := &a.visits[i].counters
		addUp(outcomes[:], counters.outcomes[:])
		addUp(platforms[:], counters.platforms[:])
		redirects = append(redirects, &counters.redirects)
		others = append(others, &counters.others)
	}
	counts.Failures = a.failedPassages.Load()
	counts.Redirects = histogramOf(redirects)
	counts.Others = histogramOf(others)
	for result := outcomeRedirected; result < outcomeCount; result++ {
		counts.ByOutcome[result.String()] = outcomes[result]
		counts.Visits += outcomes[result]
		if result.isFailure() {
			counts.Failures += outcomes[result]
		}
	}
	routing := a.config.Settings.Routing.Load()
	for number, visits := range platforms {
		if id := routing.PlatformID(uint8(number)); id != "" && visits > 0 {
			counts.ByPlatform[id] += visits
		}
	}
	return counts
}

// addUp adds each counter to the sum with its index.
func addUp(sums []uint64, counters []atomic.Uint64) {
	for i := range counters {
		sums[i] += counters[i].Load()
	}
}
