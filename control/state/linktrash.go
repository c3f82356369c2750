package state

import (
	"errors"
	"math"
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxPurge is how many links in the trash one command examines. It must be the same on all nodes.
const maxPurge = 500

var keepTrashKey = key(prefixCluster, []byte{'r'})

// Trashed is a link in the trash.
type Trashed struct {
	*link.Link
	DeletedAt time.Time
	DeletedBy string // id of the token
	Purged    bool   // only its slug is left, which stays taken
}

func toTrashed(stored *statepb.Link, revision link.Revision) Trashed {
	return Trashed{
		Link: ToLink(stored, revision), DeletedAt: toTime(stored.GetDeletedAt()), DeletedBy: stored.GetDeletedBy(), Purged: isPurged(stored),
	}
}

// isPurged reports whether only the slug of a link is left.
func isPurged(l *statepb.Link) bool { return l.GetDeletedAt() != 0 && l.GetUrl() == "" }

// findLink returns the flat key of a link, with the slug folded if its domain folds case, and the
// link, in the trash or not, nil when there is none. Aliases are not resolved.
func (a *applier) findLink(domain, slug string) (flat []byte, stored *statepb.Link, revision link.Revision, err error) {
	does, err := a.folds(domain)
	if err != nil {
		return nil, nil, revision, err
	}
	if does {
		slug = string(link.Slug(slug).Fold())
	}
	flat, stored = flatKey(domain, slug), &statepb.Link{}
	revision, found, err := get(a.batch, linkKey(flat), stored)
	if !found || stored.GetAliasOf() != "" {
		stored = nil
	}
	return flat, stored, revision, err
}

// deleteLink moves a link to the trash, or purges it.
func (a *applier) deleteLink(op *statepb.DeleteLink) (*statepb.Outcome, error) {
	flat, old, revision, err := a.findLink(op.GetDomain(), op.GetSlug())
	if err != nil {
		return nil, err
	}
	inTrash := old.GetDeletedAt() != 0
	if old == nil || inTrash && !op.GetRelease() && (!op.GetPurge() || isPurged(old)) {
		return a.linkNotFound(flat, linkName(op.GetDomain(), op.GetSlug()))
	}
	if out := checkExpected(op.GetExpected(), true, revision); out != nil {
		return out, nil
	}
	if !inTrash {
		if err := a.withdraw(flat, old); err != nil {
			return nil, err
		}
	}
	if op.GetRelease() || op.GetPurge() {
		return a.done(), a.purge(flat, old, op.GetRelease())
	}
	return a.done(), a.discard(flat, old)
}

// withdraw removes a link from edges and lists; the caller stores it.
func (a *applier) withdraw(flat []byte, old *statepb.Link) error {
	a.unindex(a.fingerprintKey(old, flat))
	a.unindex(newestKey(old.GetId()))
	a.indexBindings(flat, old, nil)
	a.indexExpiry(flat, old, nil)
	a.indexMaintainedLinks(flat, old, nil)
	a.indexExternalID(flat, old, nil)
	if err := errors.Join(a.updateLookups(old.GetDomain(), old, nil), a.deleteHealth(old.GetId())); err != nil {
		return err
	}
	a.publish(link.Bucket(flat), flat, nil)
	a.withdrawAliases(old)
	a.events = append(a.events, event{kind: EventDeleted, link: old})
	var err error
	old.DeletedAt, err = a.notBefore()
	old.DeletedBy = a.command.GetActor()
	return err
}

// discard puts a withdrawn link into the trash.
func (a *applier) discard(flat []byte, old *statepb.Link) error {
	old.Deletion = a.newID()
	a.index(trashKey(old.GetDeletion()), flat)
	return a.set(linkKey(flat), old)
}

// purge deletes the data of a deleted link; with release, it also frees its slug.
func (a *applier) purge(flat []byte, old *statepb.Link, release bool) error {
	if old.GetDeletion() != 0 {
		a.unindex(trashKey(old.GetDeletion()))
	}
	if _, found, err := a.batch.Get(versionsPrefix(flat)); err != nil {
		return err
	} else if found {
		a.deleteVersions(flat)
	}
	a.batch.Delete(counterKey(flat))
	a.batch.Delete(recentKey(old.GetId()))
	if err := a.deleteBeside(old.GetId()); err != nil {
		return err
	}
	for _, slug := range append([]string{old.GetSlug()}, old.GetAliases()...) { // one that was renamed, say
		if _, err := reports.remove(a, old.GetDomain()+"/"+slug, nil); err != nil {
			return err
		}
	}
	if old.GetLastSlot() != 0 { // it is or was a live code
		a.deleteSlotCounters(flat)
	}
	if release {
		for _, alias := range old.GetAliases() {
			a.batch.Delete(linkKeyOf(old.GetDomain(), alias))
		}
		a.batch.Delete(linkKey(flat))
		return nil
	}
	return a.set(linkKey(flat), &statepb.Link{
		Id: old.GetId(), Domain: old.GetDomain(), Slug: old.GetSlug(), DeletedAt: old.GetDeletedAt(), DeletedBy: old.GetDeletedBy(),
		Aliases: old.GetAliases(),
	})
}

// restoreLink restores a link from the trash.
func (a *applier) restoreLink(op *statepb.RestoreLink) (*statepb.Outcome, error) {
	flat, stored, revision, err := a.findLink(op.GetDomain(), op.GetSlug())
	if err != nil {
		return nil, err
	}
	if stored.GetDeletedAt() == 0 || isPurged(stored) {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, linkName(op.GetDomain(), op.GetSlug())+" in the trash"), nil
	}
	if out := checkExpected(op.GetExpected(), true, revision); out != nil {
		return out, nil
	}
	if out, err := a.restore(flat, stored, &recorder{reader: a.batch}); out != nil || err != nil {
		return out, err
	}
	out := a.done()
	out.Link = stored
	return out, nil
}

// restore restores a link from the trash; a non-nil outcome refuses it.
func (a *applier) restore(flat []byte, stored *statepb.Link, records *recorder) (*statepb.Outcome, error) {
	deletion := stored.GetDeletion()
	stored.DeletedAt, stored.DeletedBy, stored.Deletion = 0, "", 0
	if out, err := a.writeLink(linkKey(flat), flat, stored, nil, records); out != nil || err != nil {
		return out, err
	}
	a.index(newestKey(stored.GetId()), flat)
	a.unindex(trashKey(deletion))
	a.events = append(a.events, event{kind: EventRestored, link: stored})
	return nil, nil // restored
}

// purgeTrash purges links that were deleted before a time, a limited number at a time.
func (a *applier) purgeTrash(op *statepb.PurgeTrash) (*statepb.Outcome, error) {
	before := op.GetBefore()
	if before == 0 {
		days, err := TrashKept(a.batch)
		if err != nil {
			return nil, err
		}
		if days == 0 {
			return a.done(), nil
		}
		now, err := a.notBeyond()
		if err != nil || now == math.MinInt64 {
			return a.done(), err
		}
		before = now - int64(days)*int64(24*time.Hour)
	}
	found, next, err := oldTrash(a.batch, before, op.GetAfter(), maxPurge)
	if err != nil {
		return nil, err
	}
	out := a.done()
	out.Next = next
	for _, old := range found {
		if len(op.GetDomains()) > 0 && !slices.Contains(op.GetDomains(), old.GetDomain()) {
			continue
		}
		if err := a.purge(flatKey(old.GetDomain(), old.GetSlug()), old, op.GetRelease()); err != nil {
			return nil, err
		}
		out.Purged++
	}
	return out, nil
}

// oldTrash returns links that were deleted before a time, oldest first, and the number of the
// deletion to go on after; 0 when there are no more.
func oldTrash(r raftstore.Reader, before int64, after uint64, limit int) (found []*statepb.Link, next uint64, err error) {
	deletedAt, err := deletionTimes(r)
	if err != nil {
		return nil, 0, err
	}
	first := []byte{prefixTrash}
	to := end(first)
	if after != 0 {
		to = trashKey(after)
	}
	for item, err := range r.ScanReverse(first, to) {
		if err != nil {
			return nil, 0, err
		}
		if len(found) == limit {
			return found, found[limit-1].GetDeletion(), nil
		}
		old := &statepb.Link{}
		if _, _, err := get(r, linkKey(item.Value), old); err != nil {
			return nil, 0, err
		}
		if deletedAt(old) >= before {
			break
		}
		found = append(found, old)
	}
	return found, 0, nil
}

// CountTrash counts the links that were deleted before a time, limited to these domains if any are
// given.
func CountTrash(r raftstore.Reader, before time.Time, domains []string) (count int, err error) {
	for after := uint64(0); ; {
		found, next, err := oldTrash(r, before.UnixNano(), after, maxPurge)
		for _, old := range found {
			if len(domains) == 0 || slices.Contains(domains, old.GetDomain()) {
				count++
			}
		}
		if after = next; err != nil || next == 0 {
			return count, err
		}
	}
}

// keepTrash sets how long links stay in the trash.
func (a *applier) keepTrash(op *statepb.KeepTrash) (*statepb.Outcome, error) {
	return a.done(), a.set(keepTrashKey, op)
}

// TrashKept returns for how many days links stay in the trash; 0: until they are purged by hand.
func TrashKept(r raftstore.Reader) (days uint32, err error) {
	keep := &statepb.KeepTrash{}
	_, _, err = get(r, keepTrashKey, keep)
	return keep.GetDays(), err
}

// TrashDue reports whether there are links for PurgeTrash: those that have been in the trash for
// the full time.
func TrashDue(r raftstore.Reader, now time.Time) (bool, error) {
	days, err := TrashKept(r)
	if err != nil || days == 0 {
		return false, err
	}
	found, _, err := oldTrash(r, now.Add(-time.Duration(days)*24*time.Hour).UnixNano(), 0, 1)
	return len(found) > 0, err
}

// ListTrash returns links in the trash that match a query, last deleted first, and the number to go
// on after; 0 when there are no more.
func ListTrash(r raftstore.Reader, q LinkQuery) (links []Trashed, next uint64, err error) {
	next, err = scanLinks(r, prefixTrash, q, func(stored *statepb.Link, revision link.Revision) {
		links = append(links, toTrashed(stored, revision))
	})
	return links, next, err
}

// GetTrashed returns a link in the trash, or what is left of one that was purged;
// nil when there is none.
func GetTrashed(r raftstore.Reader, k link.Key) (*Trashed, error) {
	if does, err := folds(r, string(k.Domain)); err != nil {
		return nil, err
	} else if does {
		k.Slug = k.Slug.Fold()
	}
	_, stored, revision, err := linkOf(r, k.Bytes())
	if err != nil || stored.GetDeletedAt() == 0 {
		return nil, err
	}
	trashed := toTrashed(stored, revision)
	return &trashed, nil
}
