package state

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"slices"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Data of communities is stored beside a link under its id, so that it need not move when the link
// gets another slug: pictures of its week, the members of its groups, and how many joined.
const (
	partPicture  = 'p'
	partPictures = 'l'
	partMembers  = 'm'
	partJoined   = 'j'
)

const (
	// MaxWeekPicture is the maximum size of a week's picture, in bytes: it must fit into a command.
	MaxWeekPicture = 256 << 10
	// keepPictures is how many pictures a link may have that its week does not use, 4 MiB at most,
	// so that changes can be undone. It must be the same on all nodes.
	keepPictures = 16
)

// besideKey is the key of a part of the data stored beside a link; without a part, the key marks
// that there is any.
func besideKey(id uint64, part ...byte) []byte {
	return key(prefixBeside, binary.BigEndian.AppendUint64(nil, id), part)
}

// deleteBeside removes the data stored beside a deleted link.
func (a *applier) deleteBeside(id uint64) error {
	first := besideKey(id)
	_, found, err := a.batch.Get(first)
	if found {
		a.batch.DeleteRange(first, end(first))
	}
	return err
}

// putWeekPicture stores a picture that an entry of the link's week uses. An earlier operation of
// the same command updates the week: if that was refused, the picture is refused too.
func (a *applier) putWeekPicture(op *statepb.PutWeekPicture) (*statepb.Outcome, error) {
	_, stored, _, err := a.findLink(op.GetDomain(), op.GetSlug())
	if err != nil {
		return nil, err
	}
	if stored == nil || stored.GetDeletedAt() != 0 {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, linkName(op.GetDomain(), op.GetSlug())), nil
	}
	if len(op.GetPicture()) == 0 || len(op.GetPicture()) > MaxWeekPicture {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "the picture"), nil
	}
	sum := sha256.Sum256(op.GetPicture())
	name := hex.EncodeToString(sum[:])
	if !slices.ContainsFunc(stored.GetWeek().GetEntries(), func(e *statepb.Entry) bool { return e.GetPicture() == name }) {
		return refuse(statepb.Refusal_REFUSAL_CHANGED, "the picture, which its week does not name"), nil
	}
	if err := a.listPicture(stored, sum); err != nil {
		return nil, err
	}
	a.batch.Set(besideKey(stored.GetId()), nil)
	a.batch.Set(append(besideKey(stored.GetId(), partPicture), sum[:]...), op.GetPicture())
	return a.done(), nil
}

// listPicture adds a picture to the list of a link's pictures, and deletes those that its week has
// not used for longest once there are too many. The list has only names, so that no picture is
// read.
func (a *applier) listPicture(stored *statepb.Link, added [sha256.Size]byte) error {
	k := besideKey(stored.GetId(), partPictures)
	list, _, err := a.batch.Get(k)
	if err != nil {
		return err
	}
	named := map[string]bool{}
	for _, e := range stored.GetWeek().GetEntries() {
		if sum, err := hex.DecodeString(e.GetPicture()); err == nil {
			named[string(sum)] = true
		}
	}
	var rest, last []byte // pictures in use are last
	for sum := range slices.Chunk(list, sha256.Size) {
		switch {
		case bytes.Equal(sum, added[:]):
		case named[string(sum)]:
			last = append(last, sum...)
		default:
			rest = append(rest, sum...)
		}
	}
	for ; len(rest) > keepPictures*sha256.Size; rest = rest[sha256.Size:] {
		a.batch.Delete(append(besideKey(stored.GetId(), partPicture), rest[:sha256.Size]...))
	}
	a.batch.Set(k, slices.Concat(rest, last, added[:]))
	return nil
}

// WeekPicture returns the picture that an entry of a link's week uses, nil for none.
func WeekPicture(r raftstore.Reader, l *link.Link, name string) ([]byte, error) {
	id, err := ParseID(l.ID)
	sum, wrong := hex.DecodeString(name)
	if err != nil || wrong != nil || len(sum) != sha256.Size {
		return nil, err
	}
	picture, found, err := r.Get(append(besideKey(id, partPicture), sum...))
	if !found {
		return nil, err
	}
	return bytes.Clone(picture), err
}
