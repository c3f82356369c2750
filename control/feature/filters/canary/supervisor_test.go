package canary_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/feature/filters/canary"
	"suodi/control/protocol/link"
)

// fleet is an in-memory canary.Fleet.
type fleet struct {
	mu       sync.Mutex
	leads    bool
	canaries []canary.Canary
	tallies  map[string]canary.Reading
	halted   []string // reasons
	halting  error
}

func (f *fleet) Leads() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.leads
}

func (f *fleet) Canaries() ([]canary.Canary, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.canaries), nil
}

func (f *fleet) Readings(string) []canary.Reading {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Collect(maps.Values(f.tallies))
}

func (f *fleet) Halt(_ context.Context, c canary.Canary, reason string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.halting != nil {
		return f.halting
	}
	f.halted = append(f.halted, reason)
	f.canaries = slices.DeleteFunc(f.canaries, func(other canary.Canary) bool { return other.Started == c.Started })
	return nil
}

func (f *fleet) set(how func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	how()
}

// guarded runs a test with a supervisor for a fleet; tick triggers one more check.
func guarded(t *testing.T, f *fleet, test func(tick func())) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() {
			defer close(done)
			canary.NewSupervisor(canary.SupervisorConfig{Fleet: f, Interval: time.Second}).Run(ctx)
		}()
		synctest.Wait()
		test(func() {
			time.Sleep(time.Second) // of the test's own clock
			synctest.Wait()
		})
		cancel()
		<-done
	})
}

func trialOf(started uint64) canary.Canary {
	return canary.Canary{
		Filter: "x", Started: link.Revision{Epoch: 1, Index: started}, InForce: 1, Version: 2, Thresholds: standard,
	}
}

func TestSupervisorHalts(t *testing.T) {
	f := &fleet{
		leads: true, canaries: []canary.Canary{trialOf(1)},
		tallies: map[string]canary.Reading{"a": reading("a", 1, passed(0), denied(0))},
	}
	guarded(t, f, func(tick func()) {
		tick()
		f.set(func() {
			f.tallies["a"] = reading("a", 1, passed(2000), denied(150))
			f.halting = errors.New("no quorum")
		})
		tick()
		if len(f.halted) != 0 {
			t.Fatalf("halted %q", f.halted)
		}
		f.set(func() { f.halting = nil }) // it is tried again
		tick()
		tick()
		if len(f.halted) != 1 {
			t.Errorf("halted %q", f.halted)
		}
	})
}

// Another trial of the same version is judged by its own visits alone.
func TestSupervisorStartsOver(t *testing.T) {
	bad := map[string]canary.Reading{"a": reading("a", 1, passed(2000), denied(150))}
	f := &fleet{
		leads: true, canaries: []canary.Canary{trialOf(1)},
		tallies: map[string]canary.Reading{"a": reading("a", 1, passed(0), denied(0))},
	}
	guarded(t, f, func(tick func()) {
		tick()
		f.set(func() { f.tallies, f.canaries = bad, []canary.Canary{trialOf(2)} })
		tick()
		tick()
		if len(f.halted) != 0 {
			t.Errorf("halted for visits before the trial: %q", f.halted)
		}
	})
}

// Only the leader judges, and only by visits since it became the leader.
func TestSupervisorJudgesOnlyAsLeader(t *testing.T) {
	f := &fleet{
		canaries: []canary.Canary{trialOf(1)},
		tallies:  map[string]canary.Reading{"a": reading("a", 1, passed(0), denied(0))},
	}
	guarded(t, f, func(tick func()) {
		f.set(func() { f.tallies["a"] = reading("a", 1, passed(2000), denied(150)) })
		tick()
		f.set(func() { f.leads = true })
		tick()
		if len(f.halted) != 0 {
			t.Errorf("halted for visits before it became the leader: %q", f.halted)
		}
		f.set(func() { f.leads = false })
		tick()
		f.set(func() {
			f.leads = true
			f.tallies["a"] = reading("a", 1, passed(4000), denied(300))
		})
		tick()
		if len(f.halted) != 0 {
			t.Errorf("halted for visits while another node was the leader: %q", f.halted)
		}
		f.set(func() { f.tallies["a"] = reading("a", 1, passed(6000), denied(450)) })
		tick()
		if len(f.halted) != 1 {
			t.Errorf("halted %q", f.halted)
		}
	})
}
