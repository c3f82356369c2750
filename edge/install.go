package edge

import (
	"slices"
	"sync"
	"time"

	"suodi/control/protocol/link"
)

// quickInstall is how long a change of filters may hold up later changes. Modules of class go take 10 s
// and more to compile.
const quickInstall = 300 * time.Millisecond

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

// Preparing returns the revisions of filters and lists that are not in force yet, and a channel that is closed when
// that has changed.
func (r *replica) Preparing() ([]link.Revision, <-chan struct{}) {
	p := r.filterInstaller.progress
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Concat(r.filterInstaller.preparing, r.listInstaller.preparing), p.changed
}
