package state

import (
	"errors"

	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// BlocklistChange is a block list as it will be after a change.
type BlocklistChange struct {
	List  *statepb.Blocklist
	Parts map[safety.Part][]byte // empty: the part is removed
	Whole bool                   // the list has no other parts; if false, those stay as they are
}

// EditedBlocklist returns a list as it would be with some of its entries changed, and its
// current revision.
func EditedBlocklist(r raftstore.Reader, op *statepb.EditBlocklist) (change *BlocklistChange, at link.Revision, err error) {
	name, old := op.GetList().GetName(), &statepb.Blocklist{}
	if at, _, err = get(r, blocklistKey(name), old); err != nil {
		return nil, at, err
	}
	list := op.GetList()
	list.Hosts, list.Urls = old.GetHosts(), old.GetUrls()
	change = &BlocklistChange{List: list, Parts: map[safety.Part][]byte{}}
	for _, edit := range op.GetParts() {
		if len(edit.GetPart()) != len(safety.Part{}) {
			return nil, at, safety.ErrMalformedPart
		}
		part := safety.Part(edit.GetPart())
		was, given := change.Parts[part]
		if !given {
			if was, _, err = r.Get(append(blocklistParts(name), part[:]...)); err != nil {
				return nil, at, err
			}
		}
		content, more, err := safety.Merge(part, was, edit.GetAdd(), edit.GetRemove())
		if err != nil {
			return nil, at, err
		}
		if change.Parts[part] = content; part.OfHosts() {
			list.Hosts += uint64(more) // which may be negative: unsigned addition wraps around to the right value
		} else {
			list.Urls += uint64(more)
		}
	}
	return change, at, nil
}

// editBlocklist changes some entries of a list.
func (a *applier) editBlocklist(op *statepb.EditBlocklist) (*statepb.Outcome, error) {
	old := &statepb.Blocklist{}
	_, found, err := get(a.batch, blocklistKey(op.GetList().GetName()), old)
	if err != nil {
		return nil, err
	}
	change, at, err := EditedBlocklist(a.batch, op)
	if errors.Is(err, safety.ErrMalformedPart) {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, err.Error()), nil
	}
	if err != nil {
		return nil, err
	}
	if out := checkExpected(op.GetExpected(), found, at); out != nil {
		return out, nil
	}
	for _, content := range change.Parts {
		if len(content) > maxPart {
			return refuse(statepb.Refusal_REFUSAL_BLOCKLIST_FULL, "entries of block lists"), nil
		}
	}
	out, err := a.writeBlocklist(change.List, old)
	if err != nil || out.GetRefusal() != statepb.Refusal_REFUSAL_UNSPECIFIED {
		return out, err
	}
	list := change.List.GetName()
	for _, note := range op.GetNotes() {
		note.Reason = op.GetReason()
		if err := a.noteBlocked(list, note); err != nil {
			return nil, err
		}
	}
	for _, edit := range op.GetParts() {
		part := safety.Part(edit.GetPart())
		if err := a.writeBlocked(list, part, change.Parts[part]); err != nil {
			return nil, err
		}
		var gone [][]byte
		if err := safety.EachEntry(part, edit.GetRemove(), func(entry []byte) { gone = append(gone, entry) }); err != nil {
			return nil, err
		}
		for _, entry := range gone {
			if err := a.deleteNote(list, entry); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}
