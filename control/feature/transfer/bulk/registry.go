package bulk

import (
	"fmt"
	"slices"
	"sync"
)

const (
	// maxRunning is how many imports a node runs at once, and separately how many edits, so that
	// edits need not wait for imports.
	maxRunning = 4
	// maxDryRuns is how many finished dry runs a node keeps.
	maxDryRuns = 20
)

// registry holds the jobs that this node runs, and its finished dry runs. The zero value is empty.
type registry struct {
	mu      sync.Mutex
	running map[string]*run
	dryRuns []*run // finished, oldest first
}

// add registers a job, unless one with the same id or too many of its kind are running.
func (r *registry) add(job *run) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	sameKind := 0
	for _, other := range r.running {
		if other.kind == job.kind && other.compares == job.compares {
			sameKind++
		}
	}
	switch {
	case r.running[job.id] != nil:
		return &Error{Conflict, job.kind + " " + job.id + " is running; GET /v1/" + job.kind + "s/" + job.id + " shows it"}
	case job.compares && sameKind > 0:
		return &Error{Busy, "this node is already reading links from another service; try again when that has finished, or cancel it: GET /v1/imports lists it"}
	case sameKind == maxRunning:
		return &Error{Busy, fmt.Sprintf("%d %ss are running on this node; try again when one has finished, or cancel one: GET /v1/%[2]ss lists them", maxRunning, job.kind)}
	case r.running == nil:
		r.running = map[string]*run{}
	}
	r.running[job.id] = job
	return nil
}

func (r *registry) remove(job *run) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.running, job.id)
	if job.dry {
		r.dryRuns = append(r.dryRuns, job)
		r.dryRuns = slices.Delete(r.dryRuns, 0, max(0, len(r.dryRuns)-maxDryRuns))
	}
}

// find returns a visible job that runs on this node, else the newest visible dry run, else nil.
func (r *registry) find(id string, visible func(*Job) bool) *Job {
	r.mu.Lock()
	defer r.mu.Unlock()
	if run := r.running[id]; run != nil {
		if job := run.current(); visible(job) {
			return job
		}
	}
	for _, run := range slices.Backward(r.dryRuns) {
		if run.id != id {
			continue
		}
		if job := run.current(); visible(job) {
			return job
		}
	}
	return nil
}

func (r *registry) runs(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.running[id] != nil
}

// cancel cancels a job if it runs on this node, and reports whether it does.
func (r *registry) cancel(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	run := r.running[id]
	if run != nil {
		run.cancel(errCancelled)
	}
	return run != nil
}

// all returns the jobs that run on this node, and the dry runs.
func (r *registry) all() []*run {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := slices.Clone(r.dryRuns)
	for _, job := range r.running {
		all = append(all, job)
	}
	return all
}
