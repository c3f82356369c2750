package feed

import (
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"suodi/control/protocol/clicks"
)

// VisitorsKey is the key in BucketChain of the VisitorKeys.
const VisitorsKey = "visitors"

// VisitorKey is the key for hashes of one day's visitors. All edges use the same key. It
// is deleted when the day is over: from then on hashes can neither be traced to visitors
// nor recomputed to recognize them.
type VisitorKey struct {
	Day clicks.Day
	Key [16]byte
}

// VisitorKeys are the keys of several days, in ascending order. Each is encoded as its
// day (2 bytes, big-endian) and the key; changing this breaks compatibility.
type VisitorKeys []VisitorKey

const visitorKeySize = 2 + 16

// Bytes encodes the keys.
func (k VisitorKeys) Bytes() []byte {
	b := make([]byte, 0, len(k)*visitorKeySize)
	for _, key := range k {
		b = append(binary.BigEndian.AppendUint16(b, uint16(key.Day)), key.Key[:]...)
	}
	return b
}

// ErrVisitorKeys says that encoded VisitorKeys are malformed.
var ErrVisitorKeys = errors.New("malformed visitor keys")

// ParseVisitorKeys is the inverse of VisitorKeys.Bytes.
func ParseVisitorKeys(b []byte) (keys VisitorKeys, err error) {
	for ; len(b) >= visitorKeySize; b = b[visitorKeySize:] {
		key := VisitorKey{Day: clicks.Day(binary.BigEndian.Uint16(b)), Key: [16]byte(b[2:])}
		if len(keys) > 0 && keys[len(keys)-1].Day >= key.Day {
			return nil, ErrVisitorKeys
		}
		keys = append(keys, key)
	}
	if len(b) > 0 {
		return nil, ErrVisitorKeys
	}
	return keys, nil
}

// For returns the key of a day. If there is none yet, as when an edge has been offline for
// long, it is derived from the last key before that day, identically on all edges.
func (k VisitorKeys) For(day clicks.Day) (key [16]byte, found bool) {
	for i := len(k) - 1; i >= 0; i-- {
		switch last := k[i]; {
		case last.Day == day:
			return last.Key, true
		case last.Day < day:
			mac := hmac.New(sha256.New, last.Key[:])
			mac.Write(binary.BigEndian.AppendUint16(nil, uint16(day)))
			return [16]byte(mac.Sum(nil)), true
		}
	}
	return key, false
}

// Renew returns the keys of all days that are current in some time zone, and of the next day for edges
// that go offline. Existing keys are kept, including those of days that are current by the last
// confirmed time: so a returning visitor is still counted once if a clock was wrong for a while.
func (k VisitorKeys) Renew(now, confirmed time.Time) (keys VisitorKeys) {
	today, _ := clicks.DayOf(now.UTC())
	sure, _ := clicks.DayOf(confirmed.UTC())
	for _, key := range k {
		if today <= key.Day+1 && key.Day <= today+2 || sure <= key.Day+1 && key.Day <= sure+2 {
			keys = append(keys, key)
		}
	}
	for day := today - 1; day <= today+2; day++ {
		i, found := slices.BinarySearchFunc(keys, day, func(key VisitorKey, day clicks.Day) int { return cmp.Compare(key.Day, day) })
		if !found {
			key := VisitorKey{Day: day}
			_, _ = rand.Read(key.Key[:]) // never returns an error
			keys = slices.Insert(keys, i, key)
		}
	}
	return keys
}
