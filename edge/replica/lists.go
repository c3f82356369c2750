package replica

import (
	"maps"
	"strings"
	"unique"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
)

// blockLists stands for all lists of blocked destinations among the names of lists.
const blockLists = ""

// listOf returns the name of the list for rules that a key in feed.BucketBlocked belongs to, or else blockLists.
func listOf(key string) string {
	name, _, _ := strings.Cut(key, "\x00")
	name, isNamed := strings.CutPrefix(name, feed.NamedList)
	if !isNamed {
		return blockLists
	}
	return name
}

// longList is from how many bytes on lists are built while further changes are applied: a list arrives in parts, and
// building a long one for each would take minutes.
const longList = 1 << 20

// partSize is the length of a part's name in a key.
const partSize = len(safety.Part{})

// refreshAllLists builds all lists, and waits until they are in force.
func (r *Replica) refreshAllLists() {
	names := map[string]bool{blockLists: true}
	if active := r.config.Settings.Lists.Load(); active != nil {
		for name := range *active {
			names[name.Value()] = true
		}
	}
	r.table.Each(feed.BucketBlocked, func(key string, _ []byte) bool {
		names[listOf(key)] = true
		return true
	})
	<-r.submitLists(names)
}

// refreshLists builds some lists. It waits until they are in force, unless lists are long.
func (r *Replica) refreshLists(names map[string]bool) {
	inForce := r.submitLists(names)
	if !r.hasLongLists.Load() {
		<-inForce
	}
}

func (r *Replica) submitLists(names map[string]bool) (inForce <-chan struct{}) {
	r.mu.Lock()
	maps.Copy(r.staleLists, names)
	r.mu.Unlock()
	return r.listInstaller.submit(r.revision())
}

// buildLists builds the lists that have changed, and puts them in force.
func (r *Replica) buildLists() {
	r.step(StepLists)
	r.mu.Lock()
	changed := r.staleLists
	r.staleLists = map[string]bool{}
	r.mu.Unlock()
	if changed[blockLists] {
		r.refreshBlocked()
	}
	sets := list.Sets{}
	if active := r.config.Settings.Lists.Load(); active != nil {
		sets = maps.Clone(*active)
	}
	for name := range changed {
		delete(sets, unique.Make(name))
	}
	stored := r.readLists(changed)
	for name, kind := range stored.kinds {
		builder := list.NewBuilder(kind)
		for part, content := range stored.parts[name] {
			if err := builder.Add(part, content); err != nil {
				r.logger.Error("cannot apply part of list", "list", name, "error", err)
			}
		}
		sets[unique.Make(name)] = builder.Set()
	}
	r.config.Settings.Lists.Store(&sets)
	r.hasLongLists.Store(stored.bytes > longList)
}

// storedLists are lists for rules as the table has them, by name. A list exists if it has a kind.
type storedLists struct {
	kinds map[string]list.Kind
	parts map[string]map[safety.Part][]byte
	bytes int // this includes the block lists, if they were asked for
}

// readLists reads some lists from the table.
func (r *Replica) readLists(names map[string]bool) storedLists {
	stored := storedLists{kinds: map[string]list.Kind{}, parts: map[string]map[safety.Part][]byte{}}
	r.table.Each(feed.BucketBlocked, func(key string, value []byte) bool {
		name := listOf(key)
		if !names[name] {
			return true
		}
		stored.bytes += len(value)
		_, part, _ := strings.Cut(key, "\x00")
		switch {
		case name == blockLists: // refreshBlocked reads these
		case "\x00"+part == feed.ListKind:
			stored.kinds[name] = list.Kind(value)
		case len(part) == partSize:
			if stored.parts[name] == nil {
				stored.parts[name] = map[safety.Part][]byte{}
			}
			stored.parts[name][safety.Part([]byte(part))] = value
		}
		return true
	})
	return stored
}
