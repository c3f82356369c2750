package rules

import (
	"encoding/binary"

	"cel.dev/cel-go/common/ast"
)

// minListed is from how many texts on a list is a hash table: the time that it takes does not
// depend on their number.
const minListed = 9

// hashFactor spreads the bits of hashText: the odd number next to 2^64 divided by the golden ratio.
const hashFactor = 0x9e3779b97f4a7c15

// listed generates a in ["…", …] with a table: how many slots it has, less one, then the slots,
// each 0 or the reference to a text. A text is in the first free slot from its hash on.
func (g *generator) listed(a value, s subject, items []ast.Expr) (code, error) {
	refs := map[string]uint32{}
	var blank code // whether the empty text, which has no reference, is in the list
	for _, e := range items {
		item, err := g.value(e)
		if err != nil {
			return nil, err
		}
		if _, ok := item.literalText(); !ok {
			return nil, g.errorf(e, "not supported: a list of anything but string literals here")
		}
		if err := g.checkAgentTest(a, item, equal); err != nil {
			return nil, err
		}
		for _, spelling := range []value{item, item.asSent(a)} {
			literal, _ := spelling.literalText()
			if literal == "" {
				if blank, err = s.compare(g, opI32Eq, item, ""); err != nil {
					return nil, err
				}
				continue
			}
			if refs[literal], err = g.literal(literal); err != nil {
				return nil, g.errorf(e, "%v", err)
			}
		}
	}
	slots := 1
	for slots < 2*len(refs) {
		slots *= 2
	}
	table := make([]byte, 4+4*slots)
	binary.LittleEndian.PutUint32(table, uint32(slots-1))
	for _, literal := range keys(refs) {
		slot := int(hashText(literal)) & (slots - 1)
		for binary.LittleEndian.Uint32(table[4+4*slot:]) != 0 {
			slot = (slot + 1) & (slots - 1)
		}
		binary.LittleEndian.PutUint32(table[4+4*slot:], refs[literal])
	}
	at, err := g.table(table)
	if err != nil {
		return nil, g.errorf(a.expr, "%v", err)
	}
	var c code
	c.add(s.ref)
	c.i32(int32(at))
	call := helperCall{helper: helperListed, text: a.length(), probes: longestProbe(table[4:])}
	for literal := range refs {
		call.other = max(call.other, int64(len(literal)))
	}
	g.callHelper(&c, call)
	if blank != nil {
		c.add(blank)
		c.op(opI32Or)
	}
	return c, nil
}

// longestProbe returns how many slots a search looks at until it finds a free one, at most.
func longestProbe(slots []byte) (longest int64) {
	taken := int64(0)
	for at := 0; at < 2*len(slots); at += 4 { // twice, because a search goes on at the beginning
		taken++
		longest = max(longest, taken)
		if binary.LittleEndian.Uint32(slots[at%len(slots):]) == 0 {
			taken = 0
		}
	}
	return longest
}

// hashText mixes eight bytes at a time; of the last ones, those that are missing are shifted out.
func hashText(s string) uint32 {
	h := uint64(len(s))
	for len(s) > 0 {
		var word [8]byte
		n := copy(word[:], s)
		h = (h ^ binary.LittleEndian.Uint64(word[:])<<(64-8*n)) * hashFactor
		h ^= h >> 32
		s = s[n:]
	}
	return uint32(h)
}

// listedHelper is hashText for a, then the search in the table.
func listedHelper(f *function, same uint32) {
	n, p, slot, entry := f.local(i32), f.local(i32), f.local(i32), f.local(i32)
	h, x := f.local(i64), f.local(i64)
	c := &f.body
	c.length(paramA, false)
	c.index(opLocalTee, n)
	c.op(opI64Extend)
	c.index(opLocalSet, h)
	c.offset(paramA)
	c.index(opLocalSet, p)

	c.open(opBlock, none)
	c.open(opLoop, none)
	c.get(n)
	c.op(opI32Eqz)
	c.index(opBrIf, 1)
	c.at(opI64Load, p, 0)
	c.index(opLocalSet, x)
	c.get(n)
	c.i32(8)
	c.op(opI32LtU)
	c.open(opIf, none)
	c.get(x)
	c.i64(64)
	c.get(n)
	c.op(opI64Extend)
	c.i64(3)
	c.op(opI64Shl, opI64Sub, opI64Shl)
	c.index(opLocalSet, x)
	c.i32(8)
	c.index(opLocalSet, n)
	c.op(opEnd)
	c.get(h, x)
	c.op(opI64Xor)
	factor := uint64(hashFactor)
	c.i64(int64(factor))
	c.op(opI64Mul)
	c.index(opLocalTee, h)
	c.get(h)
	c.i64(32)
	c.op(opI64ShrU, opI64Xor)
	c.index(opLocalSet, h)
	c.advance(p, 8)
	c.advance(n, -8)
	c.index(opBr, 0)
	c.op(opEnd, opEnd)

	c.get(h)
	c.op(opI32Wrap)
	c.index(opLocalSet, slot)
	c.open(opLoop, none)
	c.get(slot, paramB)
	c.load(opI32Load, 0)
	c.op(opI32And)
	c.index(opLocalTee, slot)
	c.i32(2)
	c.op(opI32Shl)
	c.get(paramB)
	c.op(opI32Add)
	c.load(opI32Load, 4)
	c.index(opLocalTee, entry)
	c.op(opI32Eqz)
	c.answer(0)
	c.length(entry, false)
	c.length(paramA, false)
	c.op(opI32Eq)
	c.open(opIf, none)
	c.get(paramA, entry)
	c.index(opCall, same)
	c.answer(1)
	c.op(opEnd)
	c.advance(slot, 1)
	c.index(opBr, 0)
	c.op(opEnd)
	c.i32(0)
}
