// Package namedlist reads the named lists that rules look things up in: which filters use one, what is in it, and the
// sets that a filter is tried with. They are stored as block lists, which package blocklist changes. It must know
// nothing of HTTP.
package namedlist

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"sync/atomic"
	"unique"

	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// Get returns the list with a name, or nil.
func Get(r raftstore.Reader, name string) (*state.Blocklist, error) {
	return state.GetBlocklist(r, state.ListName(name))
}

// ManifestOf decodes a stored manifest. That of a module without one is empty.
func ManifestOf(stored []byte) abi.Manifest {
	var manifest abi.Manifest
	if json.Unmarshal(stored, &manifest) != nil {
		return abi.Manifest{}
	}
	return manifest
}

// Users returns, by the names of lists, the filters that ask them in a version that is active, staged or a canary.
func Users(r raftstore.Reader) (map[string][]string, error) {
	filters, err := state.Filters(r)
	if err != nil {
		return nil, err
	}
	users := map[string][]string{}
	for _, filter := range filters {
		names, err := askedBy(r, filter)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			users[name] = append(users[name], filter.GetName())
		}
	}
	return users, nil
}

// askedBy returns the names of the lists that a filter uses, each once.
func askedBy(r raftstore.Reader, filter state.Filter) ([]string, error) {
	var names []string
	for _, number := range []uint32{filter.GetCurrent(), filter.GetStaged(), filter.GetCanary().GetVersion()} {
		if number == 0 {
			continue
		}
		version, err := state.GetVersion(r, filter.GetName(), number)
		if err != nil {
			return nil, err
		}
		for _, ask := range ManifestOf(version.GetManifest()).Asked() {
			if ask.List != "" && !slices.Contains(names, ask.List) {
				names = append(names, ask.List)
			}
		}
	}
	return names, nil
}

// Search returns the entries of a list that contain a text, whatever their case, sorted.
func Search(r raftstore.Reader, stored *state.Blocklist, text string) ([]string, error) {
	wanted := []byte(strings.ToLower(strings.TrimSpace(text)))
	var found []string
	err := state.EachPart(r, stored.GetName(), func(part safety.Part, content []byte) error {
		return safety.EachEntry(part, content, func(entry []byte) {
			if bytes.Contains(bytes.ToLower(entry), wanted) {
				found = append(found, string(entry))
			}
		})
	})
	slices.Sort(found)
	return found, err
}

// Cache keeps the sets that were last asked for: an editor has its rules checked again and again. The zero value is
// empty, and it is safe for concurrent use.
type Cache struct {
	last atomic.Pointer[map[string]builtSet]
}

// Copy returns a cache that begins with the same sets. Drafts of the state use one: their revisions are not real.
func (c *Cache) Copy() *Cache {
	other := &Cache{}
	other.last.Store(c.last.Load())
	return other
}

// builtSet is a list as a set, with what tells whether the list has changed since.
type builtSet struct {
	set      *list.Set
	revision link.Revision
	// changed is the size of its changes so far, in bytes: the parts of one change arrive one by one.
	changed uint64
}

// Sets returns those of the lists that filters ask which exist.
func (c *Cache) Sets(r raftstore.Reader, asks []abi.Ask) (list.Sets, error) {
	var kept map[string]builtSet
	if last := c.last.Load(); last != nil {
		kept = *last
	}
	sets := list.Sets{}
	built := map[string]builtSet{}
	for _, ask := range asks {
		if ask.List == "" || built[ask.List].set != nil {
			continue
		}
		current, err := build(r, ask.List, kept[ask.List])
		if err != nil {
			return nil, err
		}
		if current.set != nil {
			built[ask.List] = current
			sets[unique.Make(ask.List)] = current.set
		}
	}
	if len(built) > 0 {
		c.last.Store(&built)
	}
	return sets, nil
}

// build returns the list with a name as a set, which is the kept one if nothing has changed, and nil without a list.
func build(r raftstore.Reader, name string, kept builtSet) (builtSet, error) {
	stored, err := Get(r, name)
	if err != nil || stored == nil {
		return builtSet{}, err
	}
	changes, err := state.ListChanges(r, stored.GetName())
	if err != nil {
		return builtSet{}, err
	}
	current := builtSet{revision: stored.Revision}
	for _, change := range changes {
		current.changed += change.GetBytes()
	}
	if current.revision == kept.revision && current.changed == kept.changed {
		return kept, nil
	}
	builder := list.NewBuilder(list.Kind(stored.GetKind()))
	if err := state.EachPart(r, stored.GetName(), builder.Add); err != nil {
		return builtSet{}, err
	}
	current.set = builder.Set()
	return current, nil
}
