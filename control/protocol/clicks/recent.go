package clicks

import (
	"encoding/binary"
	"fmt"
	"slices"
)

const (
	// RecentDays is how many days a link's Recent covers: enough to compare this month with
	// the last one.
	RecentDays = 62
	// RecentMinutes is how many minutes a subject's Recent covers.
	RecentMinutes = 240
)

// Recent counts the clicks of the last days or minutes, numbered from 1970 on, so that links
// can be compared, and their last hours shown, without reading the sums of each day. The
// zero value is empty. It is encoded as the newest number (4 bytes, big-endian), then its
// count and those before it, encoded as in sums, back to the oldest with clicks. The highest
// bit of the number says that people clicked at a time that is no longer covered. Changing
// this breaks compatibility.
type Recent struct {
	newest  uint32
	counts  []Count // newest first
	earlier bool    // people clicked before the time covered by counts
}

// earlierBit is the bit of the encoded newest number that stores earlier.
const earlierBit = 1 << 31

// Add adds clicks, and drops days or minutes beyond the newest keep. Existing counts later than
// latest come from a wrong clock and are dropped: otherwise clicks would not count until that
// time.
func (r *Recent) Add(at, latest uint32, count Count, keep int) {
	if count == (Count{}) {
		return
	}
	if len(r.counts) > 0 && r.newest > latest {
		ahead := min(int(r.newest-latest), len(r.counts))
		r.drop(r.counts[:ahead])
		r.newest, r.counts = r.newest-uint32(ahead), r.counts[ahead:]
	}
	at = min(at, latest)
	if len(r.counts) == 0 {
		r.newest = at
	}
	if at > r.newest {
		ahead := int(min(at-r.newest, uint32(keep)))
		r.newest, r.counts = at, slices.Insert(r.counts, 0, make([]Count, ahead)...)
		most := min(len(r.counts), keep)
		r.drop(r.counts[most:])
		r.counts = r.counts[:most]
	}
	ago := int(r.newest - at)
	if ago >= keep {
		r.drop([]Count{count})
		return
	}
	for len(r.counts) <= ago {
		r.counts = append(r.counts, Count{})
	}
	r.counts[ago].Add(count)
}

// drop records whether people clicked in counts that are dropped.
func (r *Recent) drop(counts []Count) { r.earlier = r.earlier || hasPeople(counts) }

func hasPeople(counts []Count) bool {
	return slices.ContainsFunc(counts, func(count Count) bool { return count.People > 0 })
}

// Append appends the encoded counts to b.
func (r *Recent) Append(b []byte) []byte {
	newest := r.newest
	if r.earlier {
		newest |= earlierBit
	}
	b = binary.BigEndian.AppendUint32(b, newest)
	last := len(r.counts)
	for last > 0 && r.counts[last-1] == (Count{}) {
		last--
	}
	for _, count := range r.counts[:last] {
		b = count.append(b)
	}
	return b
}

// AppendRecent applies Add to an encoded Recent and appends the result to b; recent is empty if there
// is none yet.
func AppendRecent(b, recent []byte, at, latest uint32, count Count, keep int) ([]byte, error) {
	if len(recent) > 4 && binary.BigEndian.Uint32(recent)&^earlierBit == at && at <= latest { // the most common case
		newest, before, err := cutCount(recent[4:])
		if err != nil {
			return b, err
		}
		newest.Add(count)
		return append(newest.append(append(b, recent[:4]...)), before...), nil
	}
	var r Recent
	if len(recent) > 0 {
		var err error
		if r, err = DecodeRecent(recent); err != nil {
			return b, err
		}
	}
	r.Add(at, latest, count, keep)
	return r.Append(b), nil
}

// ClickedBefore reports whether people ever clicked, according to an encoded
// Recent.
func ClickedBefore(recent []byte) (clicked bool, err error) {
	err = EachRecent(recent, func(_ uint32, count Count) bool {
		clicked = count.People > 0
		return !clicked
	})
	return clicked || err == nil && recent[0]&(earlierBit>>24) != 0, err
}

// DecodeRecent decodes a Recent from all of b. It does not alias b.
func DecodeRecent(b []byte) (r Recent, err error) {
	err = EachRecent(b, func(at uint32, count Count) bool {
		if len(r.counts) == 0 {
			r.newest = at
		}
		r.counts = append(r.counts, count)
		return true
	})
	r.earlier = err == nil && b[0]&(earlierBit>>24) != 0
	return r, err
}

// CountRecent returns the number of clicks in an encoded Recent from one day or minute to
// another, inclusive. It does not allocate, as lists call it for each link.
func CountRecent(b []byte, from, to uint32) (total Count, err error) {
	at, b, err := cutNewest(b)
	for ; len(b) > 0 && at >= int64(from) && err == nil; at-- {
		var count Count
		if people := b[0]; people < 0x80 && people&1 == 0 { // the most common case
			count.People, b = uint64(people>>1), b[1:]
		} else {
			count, b, err = cutCount(b)
		}
		if at <= int64(to) {
			total.Add(count)
		}
	}
	return total, err
}

// EachRecent calls yield with each day or minute of an encoded Recent, newest first, until it
// returns false.
func EachRecent(b []byte, yield func(at uint32, count Count) bool) error {
	at, b, err := cutNewest(b)
	for ; len(b) > 0 && err == nil; at-- {
		var count Count
		if count, b, err = cutCount(b); err == nil && at < 0 {
			err = errRecent
		}
		if err == nil && !yield(uint32(at), count) {
			return nil
		}
	}
	return err
}

var errRecent = fmt.Errorf("%w: recent clicks", ErrMalformed)

// cutNewest returns the newest day or minute of an encoded Recent, and its counts.
func cutNewest(b []byte) (at int64, counts []byte, err error) {
	if len(b) < 4 {
		return 0, nil, errRecent
	}
	return int64(binary.BigEndian.Uint32(b) &^ earlierBit), b[4:], nil
}

// cutCount decodes the first count of b.
func cutCount(b []byte) (count Count, rest []byte, err error) {
	people, size := binary.Uvarint(b)
	bots, more := uint64(0), 0
	if people&1 != 0 && size > 0 {
		bots, more = binary.Uvarint(b[size:])
	}
	if size <= 0 || more < 0 || people&1 != 0 && more == 0 {
		return count, nil, errRecent
	}
	return Count{People: people >> 1, Bots: bots}, b[size+more:], nil
}
