package edge

import (
	"maps"
	"strings"
	"unique"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
)

// listOf returns the name of the list that a key in BucketBlocked belongs to, "" for lists of blocked destinations.
func listOf(key string) string {
	name, _, _ := strings.Cut(key, "\x00")
	name, named := strings.CutPrefix(name, feed.NamedList)
	if !named {
		return ""
	}
	return name
}

// longList is from how many bytes on a list is built while further changes are applied: a list arrives in parts, and
// building a long one for each would take minutes.
const longList = 1 << 20

// refreshLists has lists built that have changed, by the names that listOf returns; nil: all of them.
func (r *replica) refreshLists(changed map[string]bool) {
	all := changed == nil
	if all {
		changed = map[string]bool{"": true}
		if old := r.server.lists.Load(); old != nil {
			for name := range *old {
				changed[name.Value()] = true
			}
		}
		r.server.table.Each(feed.BucketBlocked, func(key string, _ []byte) bool {
			changed[listOf(key)] = true
			return true
		})
	}
	r.mu.Lock()
	maps.Copy(r.staleLists, changed)
	r.mu.Unlock()
	_, held := r.server.table.Held()
	if inForce := r.listInstaller.submit(held); all || !r.longLists.Load() {
		<-inForce
	}
}

// buildLists builds the lists that have changed.
func (r *replica) buildLists() {
	r.mu.Lock()
	changed := r.staleLists
	r.staleLists = map[string]bool{}
	r.mu.Unlock()
	if changed[""] {
		r.refreshBlocked()
	}
	now, kinds, parts, size := list.Sets{}, map[string]list.Kind{}, map[string]map[safety.Part][]byte{}, 0
	if old := r.server.lists.Load(); old != nil {
		now = maps.Clone(*old)
	}
	r.server.table.Each(feed.BucketBlocked, func(key string, value []byte) bool {
		name := listOf(key)
		if !changed[name] {
			return true
		}
		size += len(value)
		switch _, part, _ := strings.Cut(key, "\x00"); {
		case name == "": // done above
		case "\x00"+part == feed.ListKind:
			kinds[name] = list.Kind(value)
		case len(part) == len(safety.Part{}):
			if parts[name] == nil {
				parts[name] = map[safety.Part][]byte{}
			}
			parts[name][safety.Part([]byte(part))] = value
		}
		return true
	})
	for name := range changed {
		delete(now, unique.Make(name))
	}
	for name, kind := range kinds {
		b := list.NewBuilder(kind)
		for part, content := range parts[name] {
			if err := b.Add(part, content); err != nil {
				r.logger.Error("cannot apply part of list", "list", name, "error", err)
			}
		}
		now[unique.Make(name)] = b.Set()
	}
	r.server.lists.Store(&now)
	r.longLists.Store(size > longList)
}

// Listed implements abi.More: it reports whether a text, or the visitor's address if address is not nil, is on a named list.
func (v *visitState) Listed(name unique.Handle[string], text []byte, address *[16]byte) bool {
	all := v.server.lists.Load()
	return all != nil && all.Listed(name, text, address)
}
