package catalog

import (
	"sync"

	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/raftstore"
)

// Cache keeps the newest View that was read: every request about links needs one, and it rarely
// changes. It is safe for concurrent use.
type Cache struct {
	blocked blockedCache
	hasher  *hasher

	mu   sync.Mutex
	view *View // nil: not read yet
	at   moment
	// people is when a space or a name last changed, in view.
	people link.Revision
}

// moment is after which entry of the log a state was read, so that it need not be compared again; zero: unknown.
type moment struct {
	epoch   uint32
	applied uint64
}

// of returns the view if it is that of a moment, else nil.
func (c *Cache) of(at moment) *View {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.at != at {
		return nil
	}
	return c.view
}

// NewCache returns an empty cache.
func NewCache() *Cache { return &Cache{hasher: newHasher()} }

// Last returns the view that was read last, nil if none was. Other nodes may have a newer one.
func (c *Cache) Last() *View {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.view
}

// Read returns the view of r, from the cache if nothing has changed.
func (c *Cache) Read(r raftstore.Reader) (*View, error) {
	at := moment{}
	if v, is := r.(*raftstore.View); is {
		at = moment{v.Epoch(), v.Applied()}
		if view := c.of(at); view != nil {
			return view, nil
		}
	}
	mark, err := state.CatalogDigest(r)
	if err != nil {
		return nil, err
	}
	version, err := state.ClusterVersion(r) // which the digest does not cover
	if err != nil {
		return nil, err
	}
	changed, err := state.PeopleRevision(r) // likewise
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.view != nil && c.view.Mark == mark && c.view.version == version && c.people == changed {
		c.at = at
		return c.view, nil
	}
	view, err := readView(r)
	if err != nil {
		return nil, err
	}
	if view.blocked, err = c.blocked.read(r); err != nil {
		return nil, err
	}
	view.Mark, view.version, view.hasher = mark, version, c.hasher
	c.view, c.people, c.at = view, changed, at
	return view, nil
}

// Blocked returns the entries of all block lists in r.
func (c *Cache) Blocked(r raftstore.Reader) (*safety.Set, error) { return c.blocked.read(r) }

// blockedCache caches the set of all block lists until one of them changes.
type blockedCache struct {
	mu       sync.Mutex
	known    bool          // set was read
	revision link.Revision // of the last change of a block list
	set      *safety.Set   // nil: the lists are empty
}

func (c *blockedCache) read(r raftstore.Reader) (*safety.Set, error) {
	revision, err := state.BlockedRevision(r)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.known && c.revision == revision {
		return c.set, nil
	}
	set, err := state.Blocked(r)
	if err != nil {
		return nil, err
	}
	c.known, c.revision, c.set = true, revision, set
	return set, nil
}
