package state

import (
	"bytes"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// blockNotes returns the key prefix of the notes on a list's entries.
func blockNotes(list string) []byte {
	return append(append([]byte{prefixBlocked, blockedNote}, list...), 0)
}

// notedKey is the key under which edges hold the reason of an entry.
func notedKey(list string, entry []byte) []byte {
	return append(append([]byte(list), 0, feed.BlockedReason), entry...)
}

// noteBlocked records why, when and by whom an entry was added. An existing note is kept if no
// reason is given.
func (a *applier) noteBlocked(list string, note *statepb.BlockNote) error {
	k, old := append(blockNotes(list), note.GetEntry()...), &statepb.BlockNote{}
	found, err := getPlain(a.batch, k, old)
	if err != nil || found && note.GetReason() == "" {
		return err
	}
	note.CreatedAt, note.CreatedBy = a.command.GetTime(), a.command.GetActor()
	if note.GetReason() != old.GetReason() {
		a.publishBlocked(notedKey(list, note.GetEntry()), []byte(note.GetReason()))
	}
	return a.setPlain(k, note)
}

// deleteNote removes the note on an entry.
func (a *applier) deleteNote(list string, entry []byte) error {
	note, err := BlockNoteOf(a.batch, list, entry)
	if err != nil || note == nil {
		return err
	}
	if note.GetReason() != "" {
		a.publishBlocked(notedKey(list, entry), nil)
	}
	a.batch.Delete(append(blockNotes(list), entry...))
	return nil
}

// deleteNotes removes the notes on a list's entries.
func (a *applier) deleteNotes(list string) error {
	err := BlockNotes(a.batch, list, nil, func(note *statepb.BlockNote) bool {
		if note.GetReason() != "" {
			a.publishBlocked(notedKey(list, note.GetEntry()), nil)
		}
		return true
	})
	a.batch.DeleteRange(blockNotes(list), end(blockNotes(list)))
	return err
}

// BlockNotes calls yield with the notes on those entries of a list that were added individually,
// beginning after the entry behind, until it returns false.
func BlockNotes(r raftstore.Reader, list string, behind []byte, yield func(*statepb.BlockNote) bool) error {
	prefix := blockNotes(list)
	from := prefix
	if len(behind) > 0 {
		from = append(append(bytes.Clone(prefix), behind...), 0)
	}
	for item, err := range r.Scan(from, end(prefix)) {
		if err != nil {
			return err
		}
		note := &statepb.BlockNote{}
		if err := proto.Unmarshal(item.Value, note); err != nil {
			return fmt.Errorf("state key %q: %w", item.Key, err)
		}
		if !yield(note) {
			return nil
		}
	}
	return nil
}

// BlockNoteOf returns the note on an entry, nil when it was not added individually.
func BlockNoteOf(r raftstore.Reader, list string, entry []byte) (*statepb.BlockNote, error) {
	note := &statepb.BlockNote{}
	found, err := getPlain(r, append(blockNotes(list), entry...), note)
	if err != nil || !found {
		return nil, err
	}
	return note, nil
}
