package clicks

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"slices"
)

const (
	// MaxExact is the largest number of visitors that is counted exactly.
	MaxExact = 1024
	// registers is the number of HyperLogLog registers; the standard error is
	// 0.8 %.
	registers     = 1 << registerBits
	registerBits  = 14
	registerBytes = registers / 2
	// rankBits is the number of hash bits from which a register's rank is computed: 15,
	// the largest four-bit value, means that all of them are 0.
	rankBits = 14
)

// Visitors counts the unique visitors of a day by 32-bit hashes, which must be the
// same on all edges: exactly up to MaxExact, then with a HyperLogLog. The zero value
// is empty.
//
// The upper 14 bits of a hash select one of 16,384 four-bit registers, of which the even
// ones are the lower halves of bytes. A register stores the largest number of zeros before
// the first 1 in the next 14 bits, plus 1.
type Visitors struct {
	exact     []uint32 // in ascending order
	registers []byte   // nil: all hashes are in exact
}

// Add counts a visitor.
func (v *Visitors) Add(hash uint32) {
	if v.registers != nil {
		v.register(hash)
		return
	}
	if i, found := slices.BinarySearch(v.exact, hash); !found {
		v.exact = slices.Insert(v.exact, i, hash)
	}
	v.convert()
}

// Reset removes all visitors, but keeps the allocated memory.
func (v *Visitors) Reset() { v.exact, v.registers = v.exact[:0], nil }

// convert switches to registers if there are too many hashes.
func (v *Visitors) convert() {
	if len(v.exact) <= MaxExact {
		return
	}
	v.registers = make([]byte, registerBytes)
	for _, hash := range v.exact {
		v.register(hash)
	}
	v.exact = nil
}

func (v *Visitors) register(hash uint32) {
	rank := byte(min(bits.LeadingZeros32(hash<<registerBits), rankBits) + 1)
	v.raise(int(hash>>(32-registerBits)), rank)
}

// raise sets a register to at least rank.
func (v *Visitors) raise(register int, rank byte) {
	shift := register & 1 * 4
	b := &v.registers[register/2]
	if *b>>shift&15 < rank {
		*b = *b&^(15<<shift) | rank<<shift
	}
}

// Merge adds the visitors of other that v does not have.
func (v *Visitors) Merge(other *Visitors) {
	switch {
	case other.registers == nil && v.registers != nil:
		for _, hash := range other.exact {
			v.register(hash)
		}
	case other.registers == nil:
		v.exact = union(v.exact, other.exact)
		v.convert()
	case v.registers == nil:
		mine := v.exact
		*v = Visitors{registers: slices.Clone(other.registers)}
		for _, hash := range mine {
			v.register(hash)
		}
	default:
		for i, two := range other.registers {
			if two != v.registers[i] {
				v.registers[i] = max(v.registers[i]&0xf0, two&0xf0) | max(v.registers[i]&15, two&15)
			}
		}
	}
}

// union returns the union of two ascending slices, in ascending order.
func union(a, b []uint32) []uint32 {
	if len(b) == 0 {
		return a
	}
	all := make([]uint32, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		next := min(a[0], b[0])
		all = append(all, next)
		if a[0] == next {
			a = a[1:]
		}
		if b[0] == next {
			b = b[1:]
		}
	}
	return append(append(all, a...), b...)
}

// Count returns the number of visitors, which is exact up to MaxExact.
func (v *Visitors) Count() uint64 {
	if v.registers == nil {
		return uint64(len(v.exact))
	}
	var having [rankBits + 2]int // registers by their value
	for _, two := range v.registers {
		having[two&15]++
		having[two>>4]++
	}
	return uint64(math.Round(estimate(having)))
}

// IsEstimate reports whether there are too many visitors for Count to be exact.
func (v *Visitors) IsEstimate() bool { return v.registers != nil }

// estimate is the improved raw estimator of Otmar Ertl, "New cardinality estimation
// algorithms for HyperLogLog sketches" (2017), algorithm 6. It needs no corrections for
// small or large numbers.
func estimate(having [rankBits + 2]int) float64 {
	const m = float64(registers)
	z := m * tau(1-float64(having[rankBits+1])/m)
	for rank := rankBits; rank >= 1; rank-- {
		z = (z + float64(having[rank])) / 2
	}
	z += m * sigma(float64(having[0])/m)
	return m * m / (2 * math.Ln2 * z)
}

func sigma(x float64) float64 {
	if x == 1 {
		return math.Inf(1)
	}
	y, z := 1.0, x
	for {
		x *= x
		last := z
		z += x * y
		y += y
		if z == last {
			return z
		}
	}
}

func tau(x float64) float64 {
	if x == 0 || x == 1 {
		return 0
	}
	y, z := 1.0, 1-x
	for {
		x = math.Sqrt(x)
		last := z
		y /= 2
		z -= (1 - x) * (1 - x) * y
		if z == last {
			return z / 3
		}
	}
}

// append appends the encoded visitors to b.
func (v *Visitors) append(b []byte) []byte {
	if v.registers != nil {
		return append(binary.AppendUvarint(b, MaxExact+1), v.registers...)
	}
	b = binary.AppendUvarint(b, uint64(len(v.exact)))
	for _, hash := range v.exact {
		b = binary.BigEndian.AppendUint32(b, hash)
	}
	return b
}

// visitors reads encoded visitors, into to unless it is nil.
func (r *reader) visitors(to *Visitors) error {
	n := r.number()
	switch {
	case n > MaxExact+1:
		return fmt.Errorf("%w: %d visitors", ErrMalformed, n)
	case n == MaxExact+1:
		if b := r.bytes(registerBytes); to != nil {
			to.registers = slices.Clone(b)
		}
		return nil
	}
	b := r.bytes(4 * n)
	if to != nil {
		to.exact = make([]uint32, 0, len(b)/4)
	}
	for last := int64(-1); len(b) > 0; b = b[4:] {
		hash := binary.BigEndian.Uint32(b)
		if last >= int64(hash) {
			return fmt.Errorf("%w: visitors are not in order", ErrMalformed)
		}
		last = int64(hash)
		if to != nil {
			to.exact = append(to.exact, hash)
		}
	}
	return nil
}
