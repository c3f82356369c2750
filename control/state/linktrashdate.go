package state

import (
	"cmp"
	"slices"
	"time"

	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// A link that was deleted while the leader's clock was ahead has a deletion date in the future,
// which would delay all later ones, as the trash is emptied in the order of deletions. So the state
// records, once a day and with the confirmed time, which deletions had happened by then.

const (
	noteDeletionsEvery = 24 * time.Hour
	// maxDeletionNotes limits the notes of a trash that is never emptied: when there are more,
	// every second one is removed, and links deleted between two notes get the date of the later
	// one.
	maxDeletionNotes = 1000
)

var deletionNotesKey = key(prefixCluster, []byte{'R'})

// noteDeletions records that all links in the trash were deleted by a confirmed time.
func (a *applier) noteDeletions(now int64) error {
	kept := &statepb.DeletionNotes{}
	known, err := getPlain(a.batch, deletionNotesKey, kept)
	if err != nil {
		return err
	}
	notes := kept.GetNotes()
	if n := len(notes); n > 0 && now >= notes[n-1].GetTime() && now-notes[n-1].GetTime() < int64(noteDeletionsEvery) {
		return nil
	}
	oldest, err := oldestDeletion(a.batch)
	if err != nil {
		return err
	}
	if oldest == 0 {
		if known {
			a.batch.Delete(deletionNotesKey)
		}
		return nil
	}
	notes = append(notes[noteOf(notes, oldest):], &statepb.DeletionNote{Deletion: a.newID(), Time: now})
	for _, note := range notes {
		note.Time = min(note.GetTime(), now) // an earlier confirmed time may have been ahead as well
	}
	if len(notes) > maxDeletionNotes {
		n := 0
		notes = slices.DeleteFunc(notes, func(*statepb.DeletionNote) bool { n++; return n%2 == 0 })
	}
	return a.setPlain(deletionNotesKey, &statepb.DeletionNotes{Notes: notes})
}

// oldestDeletion returns the number of the first deletion in the trash; 0: it is empty.
func oldestDeletion(r raftstore.Reader) (uint64, error) {
	for item, err := range r.ScanReverse([]byte{prefixTrash}, end([]byte{prefixTrash})) {
		if err != nil {
			return 0, err
		}
		return readLastFirst(item.Key), nil
	}
	return 0, nil
}

// noteOf returns the index of the first note made after a deletion.
func noteOf(notes []*statepb.DeletionNote, deletion uint64) int {
	at, _ := slices.BinarySearchFunc(notes, deletion, func(note *statepb.DeletionNote, number uint64) int {
		return cmp.Compare(note.GetDeletion(), number)
	})
	return at
}

// deletionTimes returns a function that gives the latest time at which a link in the trash can have
// been deleted.
func deletionTimes(r raftstore.Reader) (func(*statepb.Link) int64, error) {
	kept := &statepb.DeletionNotes{}
	if _, err := getPlain(r, deletionNotesKey, kept); err != nil {
		return nil, err
	}
	notes := kept.GetNotes()
	return func(l *statepb.Link) int64 {
		at := noteOf(notes, l.GetDeletion())
		if at == len(notes) {
			return l.GetDeletedAt()
		}
		return min(l.GetDeletedAt(), notes[at].GetTime())
	}, nil
}
