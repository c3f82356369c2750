package state

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// MaxGroupMembers is how many members of a group can be stored: they must fit into a
	// command.
	MaxGroupMembers = 30_000
	memberSize      = 8
)

// GroupMember identifies a member by the first bytes of a keyed hash of the operator's id for them.
type GroupMember [memberSize]byte

// HashMembers returns the members with these ids, sorted and without duplicates. The ids themselves
// are never stored.
func HashMembers(secret []byte, ids []string) []GroupMember {
	members := make([]GroupMember, 0, len(ids))
	for _, id := range ids {
		h := hmac.New(sha256.New, secret)
		h.Write([]byte("member\x00" + id))
		members = append(members, GroupMember(h.Sum(nil)))
	}
	slices.SortFunc(members, func(x, y GroupMember) int { return bytes.Compare(x[:], y[:]) })
	return slices.Compact(members)
}

func membersKey(id uint64, slot uint32) []byte {
	return binary.BigEndian.AppendUint32(besideKey(id, partMembers), slot)
}

// putGroupMembers replaces the members of a group. An app sends them whenever somebody joins, so it
// does not change the link itself, and the count of places continues.
func (a *applier) putGroupMembers(op *statepb.PutGroupMembers) (*statepb.Outcome, error) {
	flat, stored, revision, err := a.findLink(op.GetDomain(), op.GetSlug())
	if err != nil {
		return nil, err
	}
	slot := findSlot(stored, op.GetSlot())
	if slot == nil || stored.GetDeletedAt() != 0 {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, linkName(op.GetDomain(), op.GetSlug())), nil
	}
	if out := checkExpected(op.GetExpected(), true, revision); out != nil {
		return out, nil
	}
	if n := len(op.GetMembers()); n%memberSize != 0 || n > MaxGroupMembers*memberSize {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "the members"), nil
	}
	k := membersKey(stored.GetId(), op.GetSlot())
	before, _, err := a.batch.Get(k)
	if err != nil {
		return nil, err
	}
	if len(op.GetMembers()) == 0 {
		a.batch.Delete(k)
		return a.done(), nil
	}
	a.batch.Set(besideKey(stored.GetId()), nil)
	a.batch.Set(k, op.GetMembers())
	shown, err := a.fillPlaces(flat, stored, slot, uint64(len(op.GetMembers())/memberSize))
	return a.done(), errors.Join(err, a.noteJoined(stored.GetId(), before, op.GetMembers(), shown))
}

// noteJoined counts the members who were not in a group's last report. At the first one, others may have been there
// before: no more joined than were shown the code.
func (a *applier) noteJoined(id uint64, before, now []byte, shown uint64) error {
	version, err := ClusterVersion(a.batch)
	if err != nil || version < joinedVersion {
		return err
	}
	joined, first := uint64(0), len(before) == 0
	for one := range slices.Chunk(now, memberSize) {
		for len(before) > 0 && bytes.Compare(before[:memberSize], one) < 0 {
			before = before[memberSize:]
		}
		if !bytes.HasPrefix(before, one) {
			joined++
		}
	}
	if first {
		joined = min(joined, shown)
	}
	if joined == 0 {
		return nil
	}
	k := binary.BigEndian.AppendUint32(besideKey(id, partJoined), uint32(a.command.GetTime()/int64(time.Hour)))
	earlier, _, err := a.batch.Get(k)
	n, _ := binary.Uvarint(earlier)
	a.batch.Set(k, binary.AppendUvarint(nil, n+joined))
	return err
}

// EachJoined calls yield with how many people joined a live code's groups in each hour, whether it still has these
// groups or not.
func EachJoined(r raftstore.Reader, l *link.Link, yield func(hour time.Time, members uint64)) error {
	id, err := ParseID(l.ID)
	if err != nil {
		return err
	}
	return each(r, besideKey(id, partJoined), func(k, value []byte) error {
		n, _ := binary.Uvarint(value)
		yield(time.Unix(3600*int64(binary.BigEndian.Uint32(k[len(k)-4:])), 0), n)
		return nil
	})
}

// findSlot returns a group of a link, nil when it has none of that id.
func findSlot(stored *statepb.Link, id uint32) *statepb.Slot {
	for _, s := range stored.GetLive().GetSlots() {
		if s.GetId() == id {
			return s
		}
	}
	return nil
}

// deleteMembers deletes the members of groups that a link no longer has or that have been replaced.
func (a *applier) deleteMembers(old, stored *statepb.Link) {
	for _, was := range old.GetLive().GetSlots() {
		if is := findSlot(stored, was.GetId()); is == nil || is.GetSince() != was.GetSince() {
			a.batch.Delete(membersKey(old.GetId(), was.GetId()))
		}
	}
}

// Joined returns how many members of a group are stored, nil if none were ever reported.
func Joined(r raftstore.Reader, l *link.Link, slot uint32) (*uint32, error) {
	id, err := ParseID(l.ID)
	if err != nil {
		return nil, err
	}
	value, found, err := r.Get(membersKey(id, slot))
	if err != nil || !found {
		return nil, err
	}
	return new(uint32(len(value) / memberSize)), nil
}

// GroupMembers returns the stored members of a live code's groups, nil if none were ever reported.
func GroupMembers(r raftstore.Reader, l *link.Link) (map[GroupMember]bool, error) {
	id, err := ParseID(l.ID)
	if err != nil || l.Live == nil {
		return nil, err
	}
	var members map[GroupMember]bool
	for _, s := range l.Live.Slots {
		value, found, err := r.Get(membersKey(id, s.ID))
		if err != nil {
			return nil, err
		}
		if found && members == nil {
			members = map[GroupMember]bool{}
		}
		for one := range slices.Chunk(value, memberSize) {
			members[GroupMember(one)] = true
		}
	}
	return members, nil
}
