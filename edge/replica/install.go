package replica

import (
	"slices"
	"sync"

	"suodi/control/protocol/link"
)

// installer puts changes in force in the background, all that have come meanwhile at once.
type installer struct {
	*progress
	install func() // puts what the table has in force
	running sync.WaitGroup

	// Guarded by progress.
	preparing []link.Revision // changes that are not in force yet, oldest first
	idle      chan struct{}   // closed when all are; nil: nothing is running
}

// progress is that of several installers.
type progress struct {
	mu      sync.Mutex
	changed chan struct{} // closed and replaced whenever a change is in force
}

// submit begins to put the change at a revision in force, and returns a channel that is closed when that
// and all others are.
func (i *installer) submit(at link.Revision) (idle <-chan struct{}) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.preparing = append(i.preparing, at)
	if i.idle == nil {
		i.idle = make(chan struct{})
		i.running.Go(i.run)
	}
	return i.idle
}

func (i *installer) run() {
	for {
		i.mu.Lock()
		covered := len(i.preparing)
		i.mu.Unlock()
		i.install()
		i.mu.Lock()
		i.preparing = slices.Clone(i.preparing[covered:])
		close(i.changed)
		i.changed = make(chan struct{})
		if len(i.preparing) == 0 {
			close(i.idle)
			i.idle = nil
			i.mu.Unlock()
			return
		}
		i.mu.Unlock()
	}
}

// wait returns when nothing is running. Nothing may be submitted meanwhile.
func (i *installer) wait() { i.running.Wait() }

// AwaitFilters returns when no filters are being installed, which writes to the directory. The feed must be held.
func (r *Replica) AwaitFilters() { r.filterInstaller.wait() }

// Preparing implements feed.Preparer, for filters and lists.
func (r *Replica) Preparing() ([]link.Revision, <-chan struct{}) {
	shared := r.filterInstaller.progress
	shared.mu.Lock()
	defer shared.mu.Unlock()
	return slices.Concat(r.filterInstaller.preparing, r.listInstaller.preparing), shared.changed
}
