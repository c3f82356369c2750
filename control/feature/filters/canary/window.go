package canary

import (
	"fmt"
	"maps"
	"slices"

	"suodi/control/protocol/link"
)

// Canary is one version on trial.
type Canary struct {
	Filter     string
	Started    link.Revision // identifies the trial
	InForce    uint32        // number of the version in force; 0: none, every visit passes
	Version    uint32        // of the canary
	Edges      []string      // edges that run it on all visits; empty: all edges run it on a share
	Thresholds Thresholds
	// IsFirstRun says that the version has never run before, so that all its visits belong to this trial.
	IsFirstRun bool
}

// Reading is one edge's report on one filter at some time.
type Reading struct {
	Edge    string
	Boot    uint64            // changes when the edge's counters restart from 0
	Tallies map[uint32]Tally  // by version; nil: the edge has not reported yet
	Errors  map[uint32]string // why a version cannot run there
}

// Window collects the reports of edges during the trial of one canary. Visits before the window was
// opened do not count.
type Window struct {
	canary Canary
	edges  map[string]*watched
	failed string // why an edge cannot run the canary
}

// maxProcesses is how many processes of one edge are remembered: as many as the feed accepts with
// the same edge ID.
const maxProcesses = 16

// watched is one edge in the window.
type watched struct {
	processes []process        // the most recently read first
	sum       map[uint32]Tally // counted in the window
}

// process is one run of an edge's program. While an edge reloads, the old and the new one report.
type process struct {
	boot uint64
	last map[uint32]Tally // last reading of every version
}

// process returns the process of a reading, whose tallies are its baseline if it is new. A canary's first run has
// none: a burst of visits may come before the first reading.
func (w *watched) process(r Reading, canary *Canary) process {
	p := process{boot: r.Boot}
	if at := slices.IndexFunc(w.processes, func(p process) bool { return p.boot == r.Boot }); at >= 0 {
		p = w.processes[at]
		w.processes = slices.Delete(w.processes, at, at+1)
	} else {
		p.last = maps.Clone(r.Tallies)
		if canary.IsFirstRun {
			delete(p.last, canary.Version)
		}
	}
	w.processes = slices.Insert(w.processes, 0, p)
	w.processes = slices.Delete(w.processes, min(len(w.processes), maxProcesses), len(w.processes))
	return p
}

// NewWindow opens a window for a canary.
func NewWindow(canary Canary) *Window { return &Window{canary: canary, edges: map[string]*watched{}} }

// Read adds a reading of an edge. The first one of each process, which Boot identifies, is only the
// baseline for counting: the process may have run for weeks.
func (w *Window) Read(r Reading) {
	if why := r.Errors[w.canary.Version]; why != "" && w.failed == "" {
		w.failed = fmt.Sprintf("edge %s cannot run it: %s", r.Edge, why)
	}
	if r.Tallies == nil {
		return
	}
	edge := w.edges[r.Edge]
	if edge == nil {
		edge = &watched{sum: map[uint32]Tally{}}
		w.edges[r.Edge] = edge
	}
	last := edge.process(r, &w.canary).last
	for _, version := range []uint32{w.canary.InForce, w.canary.Version} {
		if now, ok := r.Tallies[version]; ok {
			edge.sum[version] = edge.sum[version].Add(now.since(last[version]))
		}
	}
	maps.Copy(last, r.Tallies) // versions missing in this reading keep their last one
}

// Counted returns the totals of both groups of visits.
func (w *Window) Counted() (inForce, canary Tally) {
	for id, edge := range w.edges {
		chosen := slices.Contains(w.canary.Edges, id)
		tried, runs := edge.sum[w.canary.Version]
		if len(w.canary.Edges) == 0 && runs || chosen {
			canary = canary.Add(tried)
		}
		if len(w.canary.Edges) == 0 && runs || len(w.canary.Edges) > 0 && !chosen {
			inForce = inForce.Add(edge.sum[w.canary.InForce])
		}
	}
	return inForce, canary
}

// Judge returns why the canary must be halted, "" if it need not be.
func (w *Window) Judge() string {
	if w.failed != "" {
		return w.failed
	}
	thresholds := w.canary.Thresholds
	inForce, canary := w.Counted()
	if reason := thresholds.Judge(inForce, canary); reason != "" || inForce.Visits() >= max(thresholds.MinVisits, 1) {
		return reason
	}
	return thresholds.JudgeAlone(w.everInForce(), canary)
}

// everInForce returns all decisions of the version in force that edges remember, also from before the window.
func (w *Window) everInForce() (ever Tally) {
	for _, edge := range w.edges {
		for _, process := range edge.processes {
			ever = ever.Add(process.last[w.canary.InForce])
		}
	}
	return ever
}
