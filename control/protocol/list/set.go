package list

import (
	"cmp"
	"encoding/binary"
	"net/netip"
	"slices"
	"unique"

	"suodi/control/protocol/safety"
	"suodi/wasm/visit/parts"
)

// Set finds entries of a list. It is immutable; a nil one is empty. Words and hosts are found as those of
// block lists are. Networks are merged into ranges, whose limits are sorted: an address is in the list if an
// odd number of limits is not above it.
type Set struct {
	kind  Kind
	texts *safety.Set
	parts *parts.Automaton // nil for other kinds
	four  []uint32
	// from has the index in four of the first limit for each of the first 16 bits, so that few limits are
	// searched.
	from []int32
	// near has a bit for each /24 that is not entirely outside the list, so that most misses take one look; nil:
	// the list is short.
	near []uint64
	six  [][2]uint64
}

// Sets are lists by name.
type Sets map[unique.Handle[string]]*Set

// Listed reports whether a text, or the address if it is not nil, is on a list.
func (s Sets) Listed(name unique.Handle[string], text []byte, address *[16]byte) bool {
	if address != nil {
		return s[name].HasAddress(address)
	}
	return s[name].Has(text)
}

// Builder builds a Set.
type Builder struct {
	kind     Kind
	texts    *safety.Builder
	networks []netip.Prefix
	parts    []parts.Part
	size     int // of the parts
}

// NewBuilder returns a builder of a list.
func NewBuilder(kind Kind) *Builder {
	b := &Builder{kind: kind, texts: safety.NewBuilder()}
	b.texts.List(safety.Rule{})
	return b
}

// Add adds a part of the list, as package safety encodes them.
func (b *Builder) Add(part safety.Part, content []byte) error {
	if b.kind == Parts {
		return safety.EachEntry(part, content, b.addPart)
	}
	if b.kind != Networks {
		return b.texts.Add(part, content)
	}
	return safety.EachEntry(part, content, func(entry []byte) {
		if network, err := netip.ParsePrefix(string(entry)); err == nil {
			b.networks = append(b.networks, network)
		}
	})
}

// addPart leaves out what exceeds the limit, as a list may for a moment while it is being replaced.
func (b *Builder) addPart(entry []byte) {
	if len(entry) > 0 && b.size+len(entry) <= parts.MaxBytes {
		b.size += len(entry)
		b.parts = append(b.parts, parts.Part{Text: string(entry), Marks: 1})
	}
}

// Set returns the set of all that was added.
func (b *Builder) Set() *Set {
	s := &Set{kind: b.kind, texts: b.texts.Set()}
	if b.kind == Parts {
		s.parts, _ = parts.New(b.parts, true) // It fails only for parts that are too long.
	}
	slices.SortFunc(b.networks, func(x, y netip.Prefix) int {
		return cmp.Or(x.Addr().Compare(y.Addr()), cmp.Compare(x.Bits(), y.Bits())) // the largest first
	})
	var last netip.Prefix
	for _, n := range b.networks {
		if last.IsValid() && last.Contains(n.Addr()) {
			continue
		}
		last = n
		if n.Addr().Is4() {
			begin := binary.BigEndian.Uint32(n.Addr().AsSlice())
			s.four = appendRange(s.four, begin, begin+uint32(1<<(32-n.Bits())), func(x uint32) bool { return x == 0 })
			continue
		}
		begin := words(n.Addr().As16())
		end := [2]uint64{begin[0], begin[1] + 1<<(128-n.Bits())} // a shift by 64 or more is 0
		if n.Bits() <= 64 {
			end = [2]uint64{begin[0] + 1<<(64-n.Bits()), 0}
		} else if end[1] == 0 {
			end[0]++
		}
		s.six = appendRange(s.six, begin, end, func(x [2]uint64) bool { return x == [2]uint64{} })
	}
	if s.four != nil {
		s.from = make([]int32, 1<<16+1)
		for i := range s.from {
			at, _ := slices.BinarySearchFunc(s.four, uint64(i)<<16, func(x uint32, y uint64) int { return cmp.Compare(uint64(x), y) })
			s.from[i] = int32(at)
		}
		s.markNear()
	}
	return s
}

// minNear is from how many limits on a list has the bits for each /24: they take 2 MB.
const minNear = 1 << 14

func (s *Set) markNear() {
	if len(s.four) < minNear {
		return
	}
	s.near = make([]uint64, 1<<(24-6))
	for i := 0; i < len(s.four); i += 2 {
		last := uint32(1<<32 - 1)
		if i+1 < len(s.four) {
			last = s.four[i+1] - 1
		}
		for n := s.four[i] >> 8; n <= last>>8; n++ {
			s.near[n>>6] |= 1 << (n & 63)
		}
	}
}

// appendRange appends a range, which ends before end; over reports an end behind the last address.
func appendRange[T comparable](limits []T, begin, end T, over func(T) bool) []T {
	if len(limits) > 0 && limits[len(limits)-1] == begin { // it continues the last one
		limits = limits[:len(limits)-1]
	} else {
		limits = append(limits, begin)
	}
	if over(end) {
		return limits
	}
	return append(limits, end)
}

func words(address [16]byte) [2]uint64 {
	return [2]uint64{binary.BigEndian.Uint64(address[:8]), binary.BigEndian.Uint64(address[8:])}
}

// Set returns the set of a list that is given as text.
func (k Kind) Set(text []byte) (*Set, error) {
	entries, _, _, err := k.Parse(text)
	if err != nil {
		return nil, err
	}
	b := NewBuilder(k)
	for part, content := range entries.Parts() {
		if err := b.Add(part, content); err != nil {
			return nil, err
		}
	}
	return b.Set(), nil
}

// Has reports whether a text is on the list; a host also if a parent domain of it is, and any text if it contains one
// of a list's parts. It does not allocate.
func (s *Set) Has(text []byte) bool {
	if s != nil && s.parts != nil {
		return s.parts.Any(text)
	}
	return s != nil && s.texts.Has(text, s.kind == Hosts)
}

// LimitsIn returns the addresses of a network at which the list's ranges begin, and those that follow their ends.
func (s *Set) LimitsIn(network netip.Prefix) []netip.Addr {
	if s == nil {
		return nil
	}
	first := network.Masked().Addr()
	if first.Is4() {
		from, _ := slices.BinarySearch(s.four, binary.BigEndian.Uint32(first.AsSlice()))
		return within(network, s.four[from:], binary.BigEndian.AppendUint32)
	}
	from, _ := slices.BinarySearchFunc(s.six, words(first.As16()), func(x, y [2]uint64) int {
		return slices.Compare(x[:], y[:])
	})
	return within(network, s.six[from:], func(to []byte, limit [2]uint64) []byte {
		return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(to, limit[0]), limit[1])
	})
}

// within returns sorted limits as addresses, up to the first that is outside a network.
func within[T any](network netip.Prefix, limits []T, appendTo func([]byte, T) []byte) (addresses []netip.Addr) {
	for _, limit := range limits {
		address, _ := netip.AddrFromSlice(appendTo(nil, limit)) // It has the length of an address.
		if !network.Contains(address) {
			break
		}
		addresses = append(addresses, address)
	}
	return addresses
}

// HasAddress reports whether an address, IPv4 as ::ffff:a.b.c.d, is in one of the list's networks.
func (s *Set) HasAddress(address *[16]byte) bool {
	if s == nil {
		return false
	}
	a := words(*address)
	if a[0] != 0 || a[1]>>32 != 0xffff {
		at, found := slices.BinarySearchFunc(s.six, a, func(x, y [2]uint64) int { return cmp.Or(cmp.Compare(x[0], y[0]), cmp.Compare(x[1], y[1])) })
		return (at&1 == 1) != found
	}
	if s.four == nil {
		return false
	}
	four := uint32(a[1])
	if s.near != nil && s.near[four>>14]>>(four>>8&63)&1 == 0 {
		return false
	}
	low, high := int(s.from[four>>16]), int(s.from[four>>16+1])
	for low < high {
		if middle := (low + high) / 2; s.four[middle] <= four {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low&1 == 1
}
