package details

import (
	"encoding/binary"
	"errors"
	"math/bits"
	"slices"
	"sort"
	"unsafe"
)

// packed is a section of a file: numbers of the same width.
type packed struct {
	data  []byte
	n     int
	width uint
	mask  uint64 // of the lowest bits, as many as the width
}

func (p *packed) at(i int) uint32 {
	bit := uint(i) * p.width
	return uint32(binary.LittleEndian.Uint64(p.data[bit>>3:]) >> (bit & 7) & p.mask)
}

// find returns the index of the last number that is not above v. The numbers ascend from 0.
func (p *packed) find(v int) int {
	return sort.Search(p.n, func(i int) bool { return int(p.at(i)) > v }) - 1
}

// view returns the numbers of a section as a slice of their type, or bits as words.
func view[T uint32 | uint64](p packed) []T {
	var one T
	width := 8 * int(unsafe.Sizeof(one))
	return unsafe.Slice((*T)(unsafe.Pointer(&p.data[0])), (p.n*int(p.width)+width-1)/width)
}

// sizeOf returns the length of a section in bytes: any number can be read as a part of eight of them.
func sizeOf(n, width int) int { return (n*width/8 + 16) &^ 7 }

// appendSection appends a section, whose numbers the caller writes into data.
func appendSection(b []byte, n, width int) (all, data []byte) {
	b = binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(b, uint32(n)), uint32(width))
	all = append(b, make([]byte, sizeOf(n, width))...)
	return all, all[len(b):]
}

// appendPacked appends numbers as narrowly as the largest one allows.
func appendPacked(b []byte, numbers []uint32) []byte {
	width := 1
	if len(numbers) > 0 {
		width = max(bits.Len32(slices.Max(numbers)), 1)
	}
	return appendWidth(b, numbers, width)
}

func appendWidth(b []byte, numbers []uint32, width int) []byte {
	b, data := appendSection(b, len(numbers), width)
	for i, n := range numbers {
		at := data[i*width>>3:]
		binary.LittleEndian.PutUint64(at, binary.LittleEndian.Uint64(at)|uint64(n)<<(i*width&7))
	}
	return b
}

var errDamaged = errors.New("damaged click file")

// cutPacked returns the first section of b, and what follows it.
func cutPacked(b []byte) (p packed, rest []byte, err error) {
	if len(b) < 8 {
		return p, nil, errDamaged
	}
	p.n, p.width = int(binary.LittleEndian.Uint32(b)), uint(binary.LittleEndian.Uint32(b[4:]))
	size := sizeOf(p.n, int(p.width))
	if p.width-1 >= 32 || size > len(b)-8 {
		return p, nil, errDamaged
	}
	p.data, p.mask = b[8:8+size], 1<<p.width-1
	return p, b[8+size:], nil
}
