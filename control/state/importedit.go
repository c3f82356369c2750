package state

import (
	"bytes"
	"errors"
	"fmt"
	"math"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// editedPrefix returns the key prefix of the links that an edit changed.
func editedPrefix(id string) []byte {
	return append(append([]byte{prefixImport, importEdit}, id...), 0)
}

// edit applies a row to its link, and records that, so that the edit can be undone. A link that was
// changed since the row was made, or no longer exists (old is nil), is skipped.
func (m *importer) edit(row *linkRow, old *statepb.Link, revision link.Revision) error {
	if old == nil || feed.ToRevision(row.GetExpected()) != revision {
		m.job.Skipped++
		m.notes = append(m.notes, &statepb.RowNote{
			Row: row.GetRow(), Slug: row.name(), Text: storedChanged,
		})
		return nil
	}
	stored, flat := row.GetLink(), row.flat()
	var out *statepb.Outcome
	var err error
	how := EditChanged
	switch {
	case stored.GetDeletedAt() != 0:
		how = EditDeleted
		if err = m.withdraw(flat, old); err == nil {
			err = m.discard(flat, old)
		}
		m.batch.Delete(ownerKey(linkName(old.GetDomain(), old.GetSlug()))) // as recordOwner does
	case old.GetDeletedAt() != 0:
		how = EditRestored
		out, err = m.restore(flat, old, &m.records)
	default:
		if fillFrom(stored, old); proto.Equal(stored, old) {
			m.job.Unchanged++
			return nil
		}
		stored.UpdatedAt = m.command.GetTime()
		if out, err = m.writeLink(row.key, flat, stored, old, &m.records); out == nil && err == nil {
			m.noteChange(old, stored)
			err = m.saveVersion(flat, old, revision, stored)
		}
	}
	if out != nil || err != nil {
		return m.failed(row, out, err)
	}
	m.job.Updated++
	m.batch.Set(append(editedPrefix(m.job.GetId()), flat...), append(appendRevision(nil, m.revision), byte(how)))
	return nil
}

// EditKind is what an edit did to a link. Changing the numbers breaks compatibility.
type EditKind byte

// What edits do.
const (
	EditChanged EditKind = iota
	EditDeleted
	EditRestored
)

// Edited is a link that an edit changed.
type Edited struct {
	Key      link.Key
	Kind     EditKind
	Revision link.Revision // after the edit
	Link     *link.Link    // its current version, also in the trash; nil: it no longer exists
	InTrash  bool          // it is there now
}

// EachEdited calls yield with the links that an edit changed, ordered by key, beginning after
// behind, until it returns false.
func EachEdited(r raftstore.Reader, id string, behind link.Key, yield func(*Edited) bool) error {
	prefix := editedPrefix(id)
	from := prefix
	if behind != (link.Key{}) {
		from = append(append(bytes.Clone(prefix), behind.Bytes()...), 0)
	}
	for item, err := range r.Scan(from, end(prefix)) {
		if err != nil {
			return err
		}
		key, err := link.ParseKey(item.Key[len(prefix):])
		if err != nil || len(item.Value) != revisionSize+1 {
			return fmt.Errorf("edited link %q: %w", item.Key, errors.Join(err, errMalformed))
		}
		one, stored := Edited{Key: key, Revision: readRevision(item.Value), Kind: EditKind(item.Value[revisionSize])}, &statepb.Link{}
		revision, found, err := get(r, linkKey(key.Bytes()), stored)
		if err != nil {
			return err
		}
		if found && !isPurged(stored) {
			one.Link, one.InTrash = ToLink(stored, revision), stored.GetDeletedAt() != 0
		}
		if !yield(&one) {
			return nil
		}
	}
	return nil
}

// VersionsAround returns a link as an edit left it, and as it was before; nil: that is no longer known.
func VersionsAround(r raftstore.Reader, one *Edited) (after, before *link.Link, err error) {
	after = one.Link
	versions, err := LinkVersions(r, one.Key, math.MaxInt)
	for _, version := range versions {
		if version.Link.Revision.Compare(one.Revision) < 0 { // a change of nothing has a revision, but makes no version
			return after, version.Link, err
		}
		after = version.Link
	}
	return nil, nil, err
}

// Revert returns a link without the changes from one version to another. It returns nil if their fields were changed
// again since.
func Revert(now, after, before *link.Link) *link.Link {
	is, changed, was := FromLink(now).ProtoReflect(), FromLink(after).ProtoReflect(), FromLink(before).ProtoReflect()
	fields := is.Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		if f.Name() == "updated_at" || changed.Get(f).Equal(was.Get(f)) {
			continue
		}
		switch value := is.Get(f); {
		case value.Equal(was.Get(f)):
		case !value.Equal(changed.Get(f)):
			return nil
		case was.Has(f):
			is.Set(f, was.Get(f))
		default:
			is.Clear(f)
		}
	}
	return ToLink(is.Interface().(*statepb.Link), now.Revision)
}

var errMalformed = errors.New("malformed value")
