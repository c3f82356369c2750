package state

import (
	"bytes"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The second byte of block list keys. Changing it breaks compatibility.
const (
	blockedList = iota
	blockedPart
	blockedRevision
	blockedNote
	listChanges // of named lists
	listParts
)

// maxPart bounds a part of a list, in bytes: it must fit into a command.
const maxPart = 384 << 10

// Blocklist is a list of destinations that links must not lead to.
type Blocklist struct {
	*statepb.Blocklist
	Revision link.Revision
	Digest   string // safety.Digest of its entries, only from GetWholeBlocklist
}

func blocklistKey(name string) []byte { return append([]byte{prefixBlocked, blockedList}, name...) }

func blocklistParts(name string) []byte {
	return append(append([]byte{prefixBlocked, blockedPart}, name...), 0)
}

// putBlocklist stores the properties of a list. Its entries arrive separately, in parts.
func (a *applier) putBlocklist(op *statepb.PutBlocklist) (*statepb.Outcome, error) {
	old := &statepb.Blocklist{}
	revision, found, err := get(a.batch, blocklistKey(op.GetList().GetName()), old)
	if err != nil {
		return nil, err
	}
	if out := checkExpected(op.GetExpected(), found, revision); out != nil {
		return out, nil
	}
	if out, err := a.writeBlocklist(op.GetList(), old); err != nil || out.GetRefusal() != statepb.Refusal_REFUSAL_UNSPECIFIED {
		return out, err
	}
	return a.done(), a.deleteNotes(op.GetList().GetName())
}

// writeBlocklist replaces the properties of a list, old, unless there would be too many lists or
// entries.
func (a *applier) writeBlocklist(list, old *statepb.Blocklist) (*statepb.Outcome, error) {
	named := isNamed(list.GetName())
	all, err := listsOf(a.batch, named)
	if err != nil {
		return nil, err
	}
	most, entries, found := uint64(safety.MaxEntries), list.GetHosts()+list.GetUrls(), false
	if named {
		most = maxListed
	}
	for _, other := range all {
		if other.GetName() == list.GetName() {
			found = true
			continue
		}
		entries += other.GetHosts() + other.GetUrls()
	}
	switch {
	case !found && len(all) >= safety.MaxLists:
		return refuse(statepb.Refusal_REFUSAL_BLOCKLIST_FULL, "block lists"), nil
	case entries > most || list.GetHosts() > safety.MaxEntries:
		return refuse(statepb.Refusal_REFUSAL_BLOCKLIST_FULL, "entries of block lists"), nil
	}
	list.CreatedAt, list.UpdatedAt, list.UpdatedBy = old.GetCreatedAt(), a.command.GetTime(), a.command.GetActor()
	if !found {
		list.CreatedAt = a.command.GetTime()
	}
	published, err := feedBlocklist(list)
	if err == nil && named {
		err = a.beginChange(list, old)
	}
	if err != nil {
		return nil, err
	}
	a.publishBlocked(publishedKey(list.GetName()), published)
	return a.done(), a.set(blocklistKey(list.GetName()), list)
}

// putBlocklistPart replaces a part of a list's entries.
func (a *applier) putBlocklistPart(op *statepb.PutBlocklistPart) (*statepb.Outcome, error) {
	revision, found, err := get(a.batch, blocklistKey(op.GetName()), &statepb.Blocklist{})
	switch {
	case err != nil:
		return nil, err
	case !found:
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "block list "+op.GetName()), nil
	case op.GetAfter() != nil && feed.ToRevision(op.GetAfter()) != revision:
		return refuse(statepb.Refusal_REFUSAL_CHANGED, "list "+strings.TrimPrefix(op.GetName(), listMark)), nil
	case len(op.GetPart()) != len(safety.Part{}) || len(op.GetContent()) > maxPart:
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "part"), nil
	}
	if err := safety.CheckPart(safety.Part(op.GetPart()), op.GetContent()); err != nil {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, err.Error()), nil
	}
	return a.done(), a.writeBlocked(op.GetName(), safety.Part(op.GetPart()), op.GetContent())
}

// writeBlocked stores a part of a list.
func (a *applier) writeBlocked(name string, part safety.Part, content []byte) error {
	k := append(blocklistParts(name), part[:]...)
	if isNamed(name) {
		if err := a.notePart(name, part, k, content); err != nil {
			return err
		}
	}
	if len(content) == 0 {
		a.batch.Delete(k)
		a.publishBlocked(k[2:], nil)
		return nil
	}
	a.batch.Set(k, content)
	a.publishBlocked(k[2:], content)
	return nil
}

func (a *applier) deleteBlocklist(op *statepb.DeleteBlocklist) (*statepb.Outcome, error) {
	k := blocklistKey(op.GetName())
	revision, found, err := get(a.batch, k, &statepb.Blocklist{})
	if err != nil {
		return nil, err
	}
	if !found {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "block list "+op.GetName()), nil
	}
	if out := checkExpected(op.GetExpected(), found, revision); out != nil {
		return out, nil
	}
	a.publishBlocked(publishedKey(op.GetName()), nil)
	parts := blocklistParts(op.GetName())
	for item, err := range a.batch.Scan(parts, end(parts)) {
		if err != nil {
			return nil, err
		}
		a.publishBlocked(bytes.Clone(item.Key[2:]), nil)
	}
	a.batch.DeleteRange(parts, end(parts))
	a.batch.Delete(k)
	for _, table := range []byte{listChanges, listParts} {
		a.batch.DeleteRange(listChange(table, op.GetName(), 0), listChange(table, op.GetName(), math.MaxUint64))
	}
	return a.done(), a.deleteNotes(op.GetName())
}

// publishBlocked publishes an entry of the block lists to edges; older ones that do not know block
// lists skip it.
func (a *applier) publishBlocked(k, value []byte) {
	a.publish(feed.BucketBlocked, k, value)
	a.entries[len(a.entries)-1].Skippable = true
	if isNamed(string(k)) {
		return // links are not checked against it
	}
	a.batch.Set([]byte{prefixBlocked, blockedRevision}, appendRevision(nil, a.revision))
}

func feedBlocklist(list *statepb.Blocklist) ([]byte, error) {
	if isNamed(list.GetName()) {
		return []byte(list.GetKind()), nil
	}
	return proto.MarshalOptions{Deterministic: true}.Marshal(&feedpb.Blocklist{Name: list.GetName(), Ban: list.GetBan(), Reason: list.GetReason()})
}

// blockedBucket yields the block lists as edges hold them.
func blockedBucket(r raftstore.Reader, yield func(key, value []byte) bool) error {
	lists, err := Blocklists(r)
	if err != nil {
		return err
	}
	named, err := Lists(r)
	if err != nil {
		return err
	}
	for _, list := range append(lists, named...) {
		value, err := feedBlocklist(list.Blocklist)
		if err != nil {
			return err
		}
		if !yield(publishedKey(list.GetName()), value) {
			return nil
		}
	}
	err = each(r, []byte{prefixBlocked, blockedPart}, func(k, value []byte) error {
		if !yield(bytes.Clone(k[2:]), bytes.Clone(value)) {
			return errStop
		}
		return nil
	})
	if err == nil {
		err = each(r, []byte{prefixBlocked, blockedNote}, func(k, value []byte) error {
			list, entry, _ := bytes.Cut(k[2:], []byte{0})
			note := &statepb.BlockNote{}
			if err := proto.Unmarshal(value, note); err != nil || note.GetReason() == "" {
				return err
			}
			if !yield(notedKey(string(list), entry), []byte(note.GetReason())) {
				return errStop
			}
			return nil
		})
	}
	if errors.Is(err, errStop) {
		return nil
	}
	return err
}

// Blocklists returns the block lists by name.
func Blocklists(r raftstore.Reader) ([]Blocklist, error) { return listsOf(r, false) }

func listsOf(r raftstore.Reader, named bool) (lists []Blocklist, err error) {
	err = each(r, []byte{prefixBlocked, blockedList}, func(k, value []byte) error {
		if isNamed(string(k[2:])) != named {
			return nil
		}
		list := &statepb.Blocklist{}
		revision, err := decode(k, value, list)
		lists = append(lists, Blocklist{Blocklist: list, Revision: revision})
		return err
	})
	return lists, err
}

// GetBlocklist returns a block list, nil when there is none of the name.
func GetBlocklist(r raftstore.Reader, name string) (*Blocklist, error) {
	list := &statepb.Blocklist{}
	revision, found, err := get(r, blocklistKey(name), list)
	if err != nil || !found {
		return nil, err
	}
	return &Blocklist{Blocklist: list, Revision: revision}, nil
}

// GetWholeBlocklist is GetBlocklist with the digest of the entries, all of which it reads.
func GetWholeBlocklist(r raftstore.Reader, name string) (*Blocklist, error) {
	list, err := GetBlocklist(r, name)
	if err != nil || list == nil {
		return nil, err
	}
	prefix, parts := blocklistParts(name), safety.NewDigest()
	err = each(r, prefix, func(k, value []byte) error {
		parts.Add(safety.Part(k[len(prefix):]), value)
		return nil
	})
	list.Digest = parts.String()
	return list, err
}

// BlockedRevision returns the revision of the last change to any block list.
func BlockedRevision(r raftstore.Reader) (link.Revision, error) {
	value, found, err := r.Get([]byte{prefixBlocked, blockedRevision})
	if err != nil || !found || len(value) != revisionSize {
		return link.Revision{}, err
	}
	return readRevision(value), nil
}

// Blocked returns the entries of all block lists, nil if there are none.
func Blocked(r raftstore.Reader) (*safety.Set, error) { return BlockedWith(r, nil) }

// BlockedWith returns the entries that all block lists would have with one of them
// changed.
func BlockedWith(r raftstore.Reader, change *BlocklistChange) (*safety.Set, error) {
	lists, err := Blocklists(r)
	if err != nil {
		return nil, err
	}
	if change != nil {
		lists = slices.DeleteFunc(lists, func(l Blocklist) bool { return l.GetName() == change.List.GetName() })
		lists = append(lists, Blocklist{Blocklist: change.List})
		slices.SortFunc(lists, func(x, y Blocklist) int { return strings.Compare(x.GetName(), y.GetName()) })
	}
	b := safety.NewBuilder()
	for _, list := range lists {
		b.List(safety.Rule{List: list.GetName(), Ban: list.GetBan(), Reason: list.GetReason()})
		var given map[safety.Part][]byte
		whole := false
		if change != nil && list.Blocklist == change.List {
			given, whole = change.Parts, change.Whole
		}
		parts := blocklistParts(list.GetName())
		if err := each(r, parts, func(k, value []byte) error {
			part := safety.Part(k[len(parts):])
			if _, other := given[part]; other || whole {
				return nil
			}
			return b.Add(part, value)
		}); err != nil {
			return nil, err
		}
		for part, content := range given {
			if err := b.Add(part, content); err != nil {
				return nil, err
			}
		}
	}
	return b.Set(), nil
}

// ChangeBlocklist returns the operations that replace the entries of a list, in an order in which
// they may be spread over several commands: the list itself first. Parts that would not change are
// left out.
func ChangeBlocklist(r raftstore.Reader, put *statepb.PutBlocklist, parts map[safety.Part][]byte) ([]*statepb.Operation, error) {
	name, want := put.GetList().GetName(), maps.Clone(parts)
	put.List.Hosts, put.List.Urls = safety.CountParts(parts)
	operations := []*statepb.Operation{{Operation: &statepb.Operation_PutBlocklist{PutBlocklist: put}}}
	prefix := blocklistParts(name)
	err := each(r, prefix, func(k, value []byte) error {
		part := safety.Part(k[len(prefix):])
		content, ok := want[part]
		switch {
		case !ok:
			want[part] = nil
		case bytes.Equal(content, value):
			delete(want, part)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return append(operations, putParts(name, want)...), nil
}

// putParts returns the operations that replace parts of a list.
func putParts(name string, parts map[safety.Part][]byte) (operations []*statepb.Operation) {
	for _, part := range slices.SortedFunc(maps.Keys(parts), func(x, y safety.Part) int { return bytes.Compare(x[:], y[:]) }) {
		operations = append(operations, &statepb.Operation{Operation: &statepb.Operation_PutBlocklistPart{PutBlocklistPart: &statepb.PutBlocklistPart{
			Name: name, Part: part[:], Content: parts[part],
		}}})
	}
	return operations
}
