package state

import (
	"suodi/control/protocol/link"
	"suodi/raftstore"
)

// nameActor stores what a user or token is called, for as long as the state exists; with an empty
// name, it forgets that.
func (a *applier) nameActor(id, name string) {
	k := peopleKey(tableActor, []byte(id))
	if name == "" {
		a.batch.Delete(k)
	} else {
		a.batch.Set(k, []byte(name))
	}
	a.notePeople()
}

// notePeople stores that spaces or names have changed.
func (a *applier) notePeople() { a.batch.Set(peopleKey(tableChange), appendRevision(nil, a.revision)) }

// PeopleRevision returns when a space or the name of a user or token last changed.
func PeopleRevision(r raftstore.Reader) (revision link.Revision, err error) {
	value, found, err := r.Get(peopleKey(tableChange))
	if found && len(value) == revisionSize {
		revision = readRevision(value)
	}
	return revision, err
}

// Actors returns the names of all users and tokens by id, also of those that are gone.
func Actors(r raftstore.Reader) (map[string]string, error) {
	names := map[string]string{}
	prefix := peopleKey(tableActor)
	return names, each(r, prefix, func(k, value []byte) error {
		names[string(k[len(prefix):])] = string(value)
		return nil
	})
}
