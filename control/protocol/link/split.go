package link

import (
	"encoding/binary"
	"math"
	"math/bits"
)

// ShareFields is a target of a split in a record.
type ShareFields struct {
	Weight uint16
	To     string
}

const (
	splitHead = 6 // u8 sticky, u8 count, u32 sum of the weights
	shareHead = 4 // u16 weight, u16 length of the URL
)

// Targets reads a link's weighted split in place.
type Targets struct{ body []byte }

// Split returns the link's weighted split.
func (r Record) Split() Targets {
	if !r.HasTargets() {
		return Targets{}
	}
	return Targets{r.section(sectionSplit)}
}

// Len returns the number of targets; 0 means no split.
func (t Targets) Len() int {
	if len(t.body) == 0 {
		return 0
	}
	return int(t.body[1])
}

// ByCookie reports whether a cookie with the target's number keeps a visitor at
// the same target; otherwise only the visit hash does.
func (t Targets) ByCookie() bool { return len(t.body) > 0 && t.body[0] == 1 }

// Pick returns the index of the target for a visit hash, -1 if there is no
// split. The same hash picks the same target until weights change.
func (t Targets) Pick(hash uint64) int {
	if len(t.body) == 0 {
		return -1
	}
	// Mix the hash so that the split is independent of canaries, which are
	// selected by the same hash.
	hash ^= hash >> 30
	hash *= 0xbf58476d1ce4e5b9 // the finalizer of SplitMix64 (Steele, Lea, Flood 2014)
	hash ^= hash >> 27
	hash *= 0x94d049bb133111eb
	hash ^= hash >> 31
	sum := binary.LittleEndian.Uint32(t.body[2:])
	drawn, _ := bits.Mul64(hash, uint64(sum))
	for i, rest := 0, t.body[splitHead:]; len(rest) > 0; i++ {
		weight := uint64(binary.LittleEndian.Uint16(rest))
		if drawn < weight {
			return i
		}
		drawn -= weight
		rest = rest[shareHead+int(binary.LittleEndian.Uint16(rest[2:])):]
	}
	return -1 // unreachable for a checked record
}

// Target returns the URL and weight of the target with an index, nil if there
// is none.
func (t Targets) Target(i int) (url []byte, weight int) {
	if i < 0 || len(t.body) == 0 {
		return nil, 0
	}
	for rest := t.body[splitHead:]; len(rest) > 0; i-- {
		end := shareHead + int(binary.LittleEndian.Uint16(rest[2:]))
		if i == 0 {
			return rest[shareHead:end:end], int(binary.LittleEndian.Uint16(rest))
		}
		rest = rest[end:]
	}
	return nil, 0
}

// Weights returns the sum of all weights.
func (t Targets) Weights() int {
	if len(t.body) == 0 {
		return 0
	}
	return int(binary.LittleEndian.Uint32(t.body[2:]))
}

func appendSplit(b []byte, shares []ShareFields, byCookie bool) ([]byte, error) {
	if len(shares) == 0 {
		return b, nil
	}
	if len(shares) > MaxSplit {
		return b, malformed("it has too many targets")
	}
	le, head, sum := binary.LittleEndian, len(b), uint32(0)
	b = appendSectionHead(b, sectionSplit, flagMust, 0)
	sticky := byte(0)
	if byCookie {
		sticky = 1
	}
	for i := range shares {
		sum += uint32(shares[i].Weight)
	}
	b = le.AppendUint32(append(b, sticky, byte(len(shares))), sum)
	for i := range shares {
		s := &shares[i]
		if len(s.To) > MaxURL {
			return b, malformed("a target is too long")
		}
		b = append(le.AppendUint16(le.AppendUint16(b, s.Weight), uint16(len(s.To))), s.To...)
	}
	if len(b)-head > math.MaxUint16 {
		return b, malformed("its targets are too long")
	}
	le.PutUint16(b[head+2:], uint16(len(b)-head-sectionHead))
	return b, nil
}

// checkSplit checks the body of a section of targets.
func checkSplit(body []byte) error {
	if len(body) < splitHead || body[0] > 1 || body[1] == 0 || body[1] > MaxSplit {
		return malformed("it has no targets or too many")
	}
	le, sum, n := binary.LittleEndian, uint32(0), 0
	rest := body[splitHead:]
	for ; len(rest) > 0; n++ {
		if len(rest) < shareHead || shareHead+int(le.Uint16(rest[2:])) > len(rest) {
			return malformed("a target is cut off")
		}
		end := shareHead + int(le.Uint16(rest[2:]))
		if to := rest[shareHead:end]; len(to) > MaxURL || !safeTarget(to) {
			return malformed("a target is not safe to serve")
		}
		sum += uint32(le.Uint16(rest))
		rest = rest[end:]
	}
	if n != int(body[1]) || sum == 0 || sum != le.Uint32(body[2:]) {
		return malformed("its targets do not match their header")
	}
	return nil
}

func (t Targets) fields() (shares []ShareFields) {
	for i := range t.Len() {
		to, weight := t.Target(i)
		shares = append(shares, ShareFields{Weight: uint16(weight), To: string(to)})
	}
	return shares
}
