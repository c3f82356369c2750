package chaos

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"
)

// ErrViolated says that an invariant was violated.
var ErrViolated = errors.New("invariants were violated")

// properties are the invariants in the order of the summary.
var properties = []string{
	propLinear, propOrder, propSame, propTravel, propHashes, propEnd, propEdges, propVisits, propClicks, propOrders, propRecovers,
	propClock, propTold, propNoWait, propSlowLeader, propDamage,
}

// Summary is the result of a run.
type Summary struct {
	Seed       uint64                    `json:"seed"`
	Seconds    float64                   `json:"seconds"`
	Faults     map[string]int            `json:"faults"`     // by kind
	Operations map[string]map[string]int `json:"operations"` // by kind and outcome
	Retries    int                       `json:"retries"`    // of operations
	Links      int                       `json:"links"`      // whose histories were checked
	Changes    int                       `json:"changes"`    // of the feed
	Snapshots  uint64                    `json:"snapshots"`  // that followers received
	Breaks     uint64                    `json:"breaks"`     // interruptions of the followers' feed
	Answered   int                       `json:"visits_answered"`
	Unanswered int                       `json:"visits_unanswered"` // by edges with an active fault
	Clicks     uint64                    `json:"clicks"`            // redirected visits
	Counted    uint64                    `json:"clicks_counted"`    // of these, and of visits without an answer
	Outages    []time.Duration           `json:"outages,omitempty"` // from each kill of a leader to the next write
	Judged     int                       `json:"long_outages"`      // of changes or visits, for which the witnesses were asked
	Recovery   float64                   `json:"recovery"`          // seconds, the longest from the end of a fault to the next write
	Checked    bool                      `json:"checked"`           // whether the checks at the end were all made
	Open       []string                  `json:"open,omitempty"`    // links whose history took too long to check
	Violations map[string][]string       `json:"violations"`        // by property
	Meanwhile  map[string][]string       `json:"meanwhile"`         // what each process did before the first of them

	mu sync.Mutex
}

func newSummary(seed uint64) *Summary {
	return &Summary{Seed: seed, Faults: map[string]int{}, Operations: map[string]map[string]int{}, Violations: map[string][]string{}, Meanwhile: map[string][]string{}}
}

// had reports whether a fault of one of the kinds was injected.
func (s *Summary) had(kinds []string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(kinds, func(kind string) bool { return s.Faults[kind] > 0 })
}

func (s *Summary) violate(property, line string, meanwhile func() []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.Violations[property]) == 0 {
		s.Meanwhile[property] = meanwhile()
	}
	s.Violations[property] = append(s.Violations[property], line)
}

func (s *Summary) fault(kind string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Faults[kind]++
}

func (s *Summary) recovered(after time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Recovery = max(s.Recovery, after.Seconds())
}

func (s *Summary) outageJudged() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Judged++
}

func (s *Summary) outagesJudged() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.Judged
}

func (s *Summary) retried() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Retries++
}

func (s *Summary) operation(op operation) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.Operations[string(op.Kind)] == nil {
		s.Operations[string(op.Kind)] = map[string]int{}
	}
	s.Operations[string(op.Kind)][string(op.Outcome)]++
}

// Err returns ErrViolated when an invariant was violated.
func (s *Summary) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	count := 0
	for _, lines := range s.Violations {
		count += len(lines)
	}
	if count == 0 {
		return nil
	}
	return fmt.Errorf("%w: %d violations of %d properties", ErrViolated, count, len(s.Violations))
}

// Outage returns the median and the longest time without writes after the leader was
// killed.
func (s *Summary) Outage() (median, longest time.Duration) {
	if len(s.Outages) == 0 {
		return 0, 0
	}
	sorted := slices.Sorted(slices.Values(s.Outages))
	return sorted[len(sorted)/2], sorted[len(sorted)-1]
}

// WriteTable writes the summary as text.
func (s *Summary) WriteTable(to io.Writer) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := &lines{to: to}
	out.printf("seed %d, %.0f s", s.Seed, s.Seconds)
	out.printf("\nfaults")
	for _, kind := range slices.Sorted(maps.Keys(s.Faults)) {
		out.printf("  %-64s %6d", kind, s.Faults[kind])
	}
	out.printf("\noperations (%d retries)", s.Retries)
	for _, kind := range slices.Sorted(maps.Keys(s.Operations)) {
		line := ""
		for _, outcome := range slices.Sorted(maps.Keys(s.Operations[kind])) {
			line += fmt.Sprintf("  %s %d", outcome, s.Operations[kind][outcome])
		}
		out.printf("  %-10s%s", kind, line)
	}
	out.printf("\nfeed: %d changes, interrupted %d times, %d snapshots", s.Changes, s.Breaks, s.Snapshots)
	out.printf("visits: %d served; %d without a response, at edges with an active fault", s.Answered, s.Unanswered)
	out.printf("clicks: %d redirected, %d counted; some can be lost when an edge has damaged files or a full disk", s.Clicks, s.Counted)
	if s.Recovery > 0 {
		out.printf("longest time until writes were accepted again after a fault: %.1f s", s.Recovery)
	}
	if median, longest := s.Outage(); longest > 0 {
		out.printf("leader killed %d times: writes accepted again after %d ms (median), %d ms (longest)", len(s.Outages), median.Milliseconds(), longest.Milliseconds())
	}
	if s.Checked {
		out.printf("\nheld")
	} else {
		out.printf("\nnot checked to the end")
	}
	for _, p := range properties {
		if len(s.Violations[p]) == 0 {
			note := ""
			if p == propLinear {
				note = fmt.Sprintf(" (%d links", s.Links)
				if len(s.Open) > 0 {
					note += fmt.Sprintf(", %d of them not checked in time", len(s.Open))
				}
				note += ")"
			}
			if p == propTold {
				note = fmt.Sprintf(" (%d such outages)", s.Judged)
			}
			out.printf("  %s%s", p, note)
		}
	}
	if len(s.Violations) > 0 {
		out.printf("\nVIOLATED")
	}
	for _, p := range slices.Sorted(maps.Keys(s.Violations)) {
		out.printf("  %s: %d times", p, len(s.Violations[p]))
		for _, line := range s.Violations[p][:min(10, len(s.Violations[p]))] {
			out.printf("    %s", line)
		}
		out.printf("    events before the first violation (UTC):")
		for _, line := range s.Meanwhile[p] {
			out.printf("      %s", line)
		}
	}
	return out.err
}

// lines writes line by line and keeps the first error.
type lines struct {
	to  io.Writer
	err error
}

func (l *lines) printf(format string, args ...any) {
	if l.err == nil {
		_, l.err = fmt.Fprintf(l.to, format+"\n", args...)
	}
}
