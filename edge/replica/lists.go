package replica

import (
	"maps"

	"suodi/control/protocol/feed"
	"suodi/edge/listbucket"
)

// longList is from how many bytes on lists are built while further changes are applied: a list arrives in parts, and
// building a long one for each would take minutes.
const longList = 1 << 20

// refreshAllLists builds all lists, and waits until they are in force.
func (r *Replica) refreshAllLists() {
	names := map[string]bool{listbucket.BlockLists: true}
	if active := r.config.Settings.Lists.Load(); active != nil {
		for name := range *active {
			names[name.Value()] = true
		}
	}
	r.table.Each(feed.BucketBlocked, func(key string, _ []byte) bool {
		names[listbucket.ListOf(key)] = true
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
	size := 0
	entries := func(yield func(string, []byte) bool) {
		size = 0
		r.table.Each(feed.BucketBlocked, func(key string, value []byte) bool {
			if !changed[listbucket.ListOf(key)] {
				return true
			}
			size += len(value)
			return yield(key, value)
		})
	}
	if changed[listbucket.BlockLists] {
		blocked, err := listbucket.Blocked(entries)
		if err != nil {
			r.logger.Error("cannot apply block list", "error", err)
		}
		r.config.Settings.Blocked.Store(blocked)
	}
	sets, err := listbucket.Named(entries)
	if err != nil {
		r.logger.Error("cannot apply part of list", "error", err)
	}
	if active := r.config.Settings.Lists.Load(); active != nil {
		for name, set := range *active {
			if !changed[name.Value()] {
				sets[name] = set
			}
		}
	}
	r.config.Settings.Lists.Store(&sets)
	r.hasLongLists.Store(size > longList)
}
