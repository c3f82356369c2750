package state

import (
	"cmp"
	"errors"
	"slices"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/raftstore"
)

// EachByClicks is EachLink ordered by how often people clicked the links between two days, most
// clicked first. The days must be among those of EachRecentClicks.
func EachByClicks(r raftstore.Reader, q LinkQuery, from, to clicks.Day, yield func(*link.Link) bool) error {
	type clicked struct{ id, people uint64 }
	var most []clicked
	err := EachRecentClicks(r, from, to, func(id uint64, count clicks.Count) error {
		if count.People > 0 {
			most = append(most, clicked{id, count.People})
		}
		return nil
	})
	if err != nil {
		return err
	}
	slices.SortFunc(most, func(a, b clicked) int { return cmp.Or(cmp.Compare(b.people, a.people), cmp.Compare(b.id, a.id)) })
	for _, one := range most {
		links, err := LinksByID(r, []uint64{one.id}, q)
		if err != nil {
			return err
		}
		for _, l := range links {
			if !yield(l) {
				return nil
			}
		}
	}
	most = nil // frees memory: the remaining links may be many
	listed := EachLink(r, q, link.Key{}, func(l *link.Link) bool {
		var id uint64
		var count clicks.Count
		if id, err = ParseID(l.ID); err == nil {
			count, err = RecentClicks(r, id, from, to)
		}
		return err == nil && (count.People > 0 || yield(l))
	})
	return errors.Join(err, listed)
}
