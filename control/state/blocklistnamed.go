package state

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Named lists are stored and published like block lists, under names that begin with listMark. Edges that
// know only block lists skip them: the entry with a list's kind has a key that they ignore, and parts of a
// list without properties are not used. Changing these breaks compatibility.
const (
	listMark  = feed.NamedList
	maxListed = 4 * safety.MaxEntries // entries of all named lists

	// The last changes of a list are kept: this many, and this many bytes of entries.
	maxListChanges = 100
	maxListHistory = 64 << 20
)

// ListName returns the name under which a named list is stored.
func ListName(name string) string { return listMark + name }

// Follow lets parts of named lists be stored only while the list is at the revision of their own change.
func Follow(parts []*statepb.Operation, at link.Revision) {
	for _, op := range parts {
		if part := op.GetPutBlocklistPart(); isNamed(part.GetName()) {
			part.After = feed.FromRevision(at)
		}
	}
}

func isNamed(name string) bool { return strings.HasPrefix(name, listMark) }

// publishedKey is the key under which edges hold the properties of a list.
func publishedKey(name string) []byte {
	if isNamed(name) {
		return []byte(name + feed.ListKind)
	}
	return []byte(name)
}

// namedListVersion is the cluster version that an operation needs if it changes a named list, else 0.
func namedListVersion(op *statepb.Operation) uint32 {
	for _, l := range []*statepb.Blocklist{op.GetPutBlocklist().GetList(), op.GetEditBlocklist().GetList()} {
		if l.GetKind() == string(list.Parts) {
			return AnswersVersion
		}
		if isNamed(l.GetName()) || l.GetKind()+l.GetUrl()+l.GetProblem() != "" || l.GetMinutes() != 0 || l.GetChanges() != 0 {
			return listVersion
		}
	}
	if isNamed(op.GetPutBlocklistPart().GetName()+op.GetDeleteBlocklist().GetName()) || op.GetPutBlocklistPart().GetAfter() != nil {
		return listVersion
	}
	return 0
}

// Lists returns the named lists by name.
func Lists(r raftstore.Reader) ([]Blocklist, error) { return listsOf(r, true) }

// EachPart calls yield with the parts of a list.
func EachPart(r raftstore.Reader, name string, yield func(part safety.Part, content []byte) error) error {
	prefix := blocklistParts(name)
	return each(r, prefix, func(k, value []byte) error { return yield(safety.Part(k[len(prefix):]), value) })
}

func listChange(table byte, name string, number uint64) []byte {
	return binary.BigEndian.AppendUint64(append(append([]byte{prefixBlocked, table}, name...), 0), number)
}

// beginChange numbers a change of a named list, and forgets the oldest ones that are too many.
func (a *applier) beginChange(list, old *statepb.Blocklist) error {
	if a.command.GetActor() == "system" && list.GetProblem() != old.GetProblem() { // only that is noted
		list.Changes = old.GetChanges()
		return nil
	}
	list.Changes = old.GetChanges() + 1
	if old.GetName() == "" {
		old = nil
	}
	kept, size := 0, uint64(0)
	changes, err := ListChanges(a.batch, list.GetName())
	for _, c := range changes {
		kept, size = kept+1, size+c.GetBytes()
		if kept == maxListChanges || size > maxListHistory {
			for _, table := range []byte{listChanges, listParts} {
				a.batch.DeleteRange(listChange(table, list.GetName(), 0), listChange(table, list.GetName(), c.Number+1))
			}
			break
		}
	}
	if err != nil {
		return err
	}
	return a.setPlain(listChange(listChanges, list.GetName(), list.GetChanges()), &statepb.ListChange{At: a.command.GetTime(), By: a.command.GetActor(), Before: old})
}

// notePart records what the current change of a named list does to a part.
func (a *applier) notePart(name string, part safety.Part, stored, content []byte) error {
	list, change := &statepb.Blocklist{}, &statepb.ListChange{}
	if _, _, err := get(a.batch, blocklistKey(name), list); err != nil {
		return err
	}
	was, _, err := a.batch.Get(stored)
	if err != nil {
		return err
	}
	at := listChange(listChanges, name, list.GetChanges())
	if _, err := getPlain(a.batch, at, change); err != nil {
		return err
	}
	added, removed := safety.Diff(was, content)
	change.Added += uint64(bytes.Count(added, []byte{'\n'}))
	change.Removed += uint64(bytes.Count(removed, []byte{'\n'}))
	change.Bytes += uint64(len(added) + len(removed))
	if err := a.setPlain(at, change); err != nil {
		return err
	}
	return a.setPlain(append(listChange(listParts, name, list.GetChanges()), part[:]...), &statepb.PartEdit{Part: part[:], Add: added, Remove: removed})
}

// ListChange is a change of a named list.
type ListChange struct {
	*statepb.ListChange
	Number uint64
}

// ListChanges returns the changes of a named list that are kept, newest first.
func ListChanges(r raftstore.Reader, name string) (changes []ListChange, err error) {
	prefix := listChange(listChanges, name, 0)
	for item, err := range r.ScanReverse(prefix, end(prefix[:len(prefix)-8])) {
		if err != nil {
			return nil, err
		}
		c := ListChange{&statepb.ListChange{}, binary.BigEndian.Uint64(item.Key[len(item.Key)-8:])}
		if err := proto.Unmarshal(item.Value, c.ListChange); err != nil {
			return nil, fmt.Errorf("state key %q: %w", item.Key, err)
		}
		changes = append(changes, c)
	}
	return changes, nil
}

// UndoList returns the operations that take back the last changes of a named list, down to the given one:
// first the list, then its parts.
func UndoList(r raftstore.Reader, list *Blocklist, to ListChange) (operations []*statepb.Operation, err error) {
	name := list.GetName()
	parts, count := map[safety.Part][]byte{}, int64(list.GetHosts())
	from := listChange(listParts, name, to.Number)
	for item, err := range r.ScanReverse(from, end(from[:len(from)-8])) {
		if err != nil {
			return nil, err
		}
		edit := &statepb.PartEdit{}
		if err := proto.Unmarshal(item.Value, edit); err != nil {
			return nil, fmt.Errorf("state key %q: %w", item.Key, err)
		}
		part := safety.Part(edit.GetPart())
		was, found := parts[part]
		if !found {
			if was, _, err = r.Get(append(blocklistParts(name), part[:]...)); err != nil {
				return nil, err
			}
		}
		content, more, err := safety.Merge(part, was, edit.GetRemove(), edit.GetAdd())
		if err != nil {
			return nil, err
		}
		parts[part], count = content, count+int64(more)
	}
	before := proto.CloneOf(to.GetBefore())
	before.Hosts = uint64(count)
	put := &statepb.PutBlocklist{List: before, Expected: feed.FromRevision(list.Revision)}
	return append([]*statepb.Operation{{Operation: &statepb.Operation_PutBlocklist{PutBlocklist: put}}}, putParts(name, parts)...), nil
}
