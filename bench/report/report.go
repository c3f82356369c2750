package report

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"
)

// Schema is the version of the JSON schema. Changing it breaks readers of reports.
const Schema = "suodi-bench/1"

// Report is one measurement.
type Report struct {
	Schema   string    `json:"schema"`
	Kind     string    `json:"kind"` // the command, such as run, sweep or peers
	Started  time.Time `json:"started"`
	Command  []string  `json:"command"` // the arguments of suodi-bench
	Version  string    `json:"version"` // of suodi-bench
	Machine  Machine   `json:"machine"` // that generated the load
	Subjects []Subject `json:"subjects"`
	Sweep    *Sweep    `json:"sweep,omitempty"`
	Cluster  *Cluster  `json:"cluster,omitempty"`
	Missing  []Missing `json:"missing,omitempty"`
	Checks   []Check   `json:"checks,omitempty"` // of what was required
	// Warnings are reasons why the figures may be unreliable.
	Warnings []string `json:"warnings,omitempty"`
}

// Subject is a measured server or operation.
type Subject struct {
	Name     string  `json:"name"`
	Scenario string  `json:"scenario"` // how it was measured
	Note     string  `json:"note,omitempty"`
	Rounds   []Round `json:"rounds"`
}

// Round is one measurement of a subject.
type Round struct {
	Started time.Time `json:"started"` // after the warm-up
	Seconds float64   `json:"seconds"` // until the last answer, at least the duration of the load
	Target  float64   `json:"target_rate,omitempty"`
	Visits  uint64    `json:"visits"` // with the right answer
	Failed  uint64    `json:"failed"`
	Rate    float64   `json:"rate"` // of Visits
	Errors  []Error   `json:"errors,omitempty"`
	// Stopped is why the round ended early.
	Stopped string `json:"stopped,omitempty"`
	// Resumed is the share of TLS handshakes that resumed a session, ToResume the
	// requested share.
	Resumed  *float64 `json:"resumed,omitempty"`
	ToResume float64  `json:"target_resumed,omitempty"`
	// KeyExchange is the group that the server chose in TLS handshakes.
	KeyExchange string `json:"key_exchange,omitempty"`
	// Latency includes visits that timed out or could not be started, with the time until
	// they failed.
	Latency   Latency    `json:"latency"`
	Series    []Interval `json:"series,omitempty"`
	Generator *Generator `json:"generator,omitempty"`
	Server    *Server    `json:"server,omitempty"`
	Others    *Others    `json:"others,omitempty"`
	Churn     *Churn     `json:"churn,omitempty"`
}

// Error is one way in which visits failed.
type Error struct {
	Class   string `json:"class"`
	Count   uint64 `json:"count"`
	Example string `json:"example"` // the first one
}

// Interval has the figures of a part of a round.
type Interval struct {
	At      float64 `json:"at"` // its beginning, from the beginning of the round
	Seconds float64 `json:"seconds"`
	Visits  uint64  `json:"visits"`
	Failed  uint64  `json:"failed"`
	P50     float64 `json:"p50"`
	P99     float64 `json:"p99"`
	Max     float64 `json:"max"`
}

// Generator has figures of the load generator itself.
type Generator struct {
	// Busy is the share of time that it was not waiting: near 1 it is the bottleneck,
	// not the server.
	Busy float64 `json:"busy"`
	// Lag is the 99th percentile of the delay with which the generator began visits; with
	// TLS, only of visits for which a connection was waiting.
	Lag float64 `json:"lag_p99,omitempty"`
	// Disturbed is the share of an open loop's visits during which the generator's thread
	// was kept off its core; Undisturbed has the latencies of the others. Absent if unknown.
	Disturbed   float64  `json:"disturbed,omitempty"`
	Undisturbed *Latency `json:"undisturbed,omitempty"`
	Reconnects  uint64   `json:"reconnects,omitempty"` // kept connections that the server had closed
}

// Server is the server's use of resources, if known.
type Server struct {
	CPU float64 `json:"cpu"` // seconds of processor time a second
	// Capacity is visits per second of processor time: what one core could answer, even
	// if the generator was the bottleneck.
	Capacity float64 `json:"capacity"`
	Memory   uint64  `json:"memory,omitempty"` // resident bytes at the end
}

// Others is the use of the server's and the generator's core by others, as shares of the
// cores' time.
type Others struct {
	Programs float64 `json:"programs"` // other programs on the machine
	Stolen   float64 `json:"stolen"`   // the host ran something else
}

// Sweep is the search for the highest rate.
type Sweep struct {
	Limit float64 `json:"limit"` // for p99, in microseconds
	Rate  float64 `json:"rate"`  // the highest confirmed rate; 0: none
	Steps []Step  `json:"steps"`
}

// Step is one rate that was tried.
type Step struct {
	Rate     float64 `json:"rate"`
	Achieved float64 `json:"achieved"`
	P99      float64 `json:"p99"`
	OK       bool    `json:"ok"`
	Confirms bool    `json:"confirms,omitempty"` // repeats a rate that was OK before
	Reason   string  `json:"reason,omitempty"`   // why it was not OK
}

// Missing is a subject that could not be measured.
type Missing struct {
	Name   string `json:"name"`
	Reason string `json:"reason"`
	WayOut string `json:"way_out,omitempty"`
}

// New returns a report without subjects.
func New(kind string, command []string, version string) *Report {
	return &Report{
		Schema: Schema, Kind: kind, Started: time.Now().UTC().Truncate(time.Second), Command: command, Version: version,
		Machine: ThisMachine(), Subjects: []Subject{},
	}
}

// Warn adds a warning, once.
func (r *Report) Warn(warning string) {
	if !slices.Contains(r.Warnings, warning) {
		r.Warnings = append(r.Warnings, warning)
	}
}

// WriteJSON writes the report as JSON.
func (r *Report) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(r)
}

// Read reads a report that WriteJSON wrote.
func Read(from io.Reader) (*Report, error) {
	r := &Report{}
	if err := json.NewDecoder(from).Decode(r); err != nil {
		return nil, fmt.Errorf("not a report: %w", err)
	}
	if r.Schema != Schema {
		return nil, fmt.Errorf("schema %q, but this program reads %q", r.Schema, Schema)
	}
	return r, nil
}

// maxFailed is the share of failed visits above which a measurement is invalid.
const maxFailed = 0.01

// Err returns an error when the report is invalid: a subject was not measured, a sweep
// found no rate, or more than one visit in a hundred failed.
func (r *Report) Err() error {
	var errs []error
	switch {
	case r.Cluster != nil:
		errs = append(errs, r.Cluster.err())
	case len(r.Subjects) == 0:
		return errors.New("nothing was measured")
	}
	for _, s := range r.Subjects {
		errs = append(errs, s.err())
	}
	if r.Sweep != nil && r.Sweep.Rate == 0 {
		errs = append(errs, fmt.Errorf("no rate was found at which p99 stays under %s µs", number(r.Sweep.Limit)))
	}
	return errors.Join(errs...)
}

func (s Subject) err() error {
	if len(s.Rounds) == 0 {
		return fmt.Errorf("%s: nothing was measured", s.Name)
	}
	for i, round := range s.Rounds {
		if err := round.Err(); err != nil {
			return fmt.Errorf("%s, round %d: %w", s.Name, i+1, err)
		}
	}
	return nil
}

// Err returns an error when the round is invalid.
func (r Round) Err() error {
	said := ""
	for _, e := range r.Errors {
		said += fmt.Sprintf("; %d %s (%s)", e.Count, e.Class, e.Example)
	}
	switch total := r.Visits + r.Failed; {
	case r.Visits == 0 && r.Stopped != "":
		return fmt.Errorf("nothing was measured: stopped after %.1f s: %s%s", r.Seconds, r.Stopped, said)
	case r.Visits == 0:
		return fmt.Errorf("nothing was measured: none of %d visits got the right response%s", total, said)
	case r.Stopped != "":
		return fmt.Errorf("stopped after %.1f s: %s%s", r.Seconds, r.Stopped, said)
	case float64(r.Failed) > maxFailed*float64(total):
		return fmt.Errorf("%d of %d visits failed, so the figures are invalid%s", r.Failed, total, said)
	case r.Churn != nil:
		return r.Churn.err()
	}
	return nil
}
