package rules

// helper is a function that is added to the module when a rule needs it. Strings are
// references as the package comment describes them; their bytes are at
// visitAddress plus the low 16 bits.
type helper uint8

const (
	helperSame     helper = iota // (a, b) i32: does a begin with b? a is at least as long
	helperEqual                  // (a, b) i32: a == b
	helperPrefix                 // (a, b) i32: a.startsWith(b)
	helperSuffix                 // (a, b) i32: a.endsWith(b)
	helperContains               // (a, b) i32: a.contains(b)
	helperHas                    // (a, b, table) i32: the same, with the table of a search for b
	helperScan                   // (a, b) i32: the same, or gaveUp
	helperLinear                 // (a, b) i32: the same, slowly but in linear time
	helperMatches                // (a, table) i32: a.matches(…)

	// The same for strings that may be folded.
	helperFoldSame
	helperFoldEqual
	helperFoldPrefix
	helperFoldSuffix
	helperFoldContains
	helperFoldHas
	helperFoldScan
	helperFoldLinear
	helperFoldMatches

	helperSearch   // (a, table) i64: the marks of the parts that a contains
	helperVersion  // (a, b) i32: versionLess and so on
	helperInt      // (a) i64: int(a), or notANumber
	helperHash     // (a) i64: hash(a)
	helperRunes    // (a) i64: size(a)
	helperOverflow // (x, y i64) i32: x * y overflows int64
	helperZone     // (time i64, table, entries i32) i64: seconds east of UTC
	// Of (params, key), with the key written "name": as in canonical JSON; 0 if it is
	// missing.
	helperFind      // i32: where the value begins
	helperParamBool // i32
	helperParamText // i32
	helperParamInt  // i64

	helperQuery  // (query, "name=") i32: the value of name in the query
	helperHost   // (url) i32: its host
	helperListed // (a, table) i32: is a one of the texts in a table of listed?
	helperDate   // (days i64) i64: year*10000 + month*100 + day

	helperPick  // (record, node, path, decoded path) i32: the first rule of the index that holds
	helperHolds // (record, decoded path) i32: does that rule hold?
)

// folding is the difference between a helper and its variant that folds.
const folding = helperFoldSame - helperSame

// unfolded returns the helper that h is the folding variant of, or else h.
func (h helper) unfolded() (plain helper, folds bool) {
	if h >= helperFoldSame && h <= helperFoldMatches {
		return h - folding, true
	}
	return h, false
}

// foldedIf returns the folding variant of a helper if that is wanted and there is one, or else h.
func (h helper) foldedIf(folds bool) helper {
	if folds && h < helperFoldSame {
		return h + folding
	}
	return h
}

// Parameters of helpers.
const (
	paramA     = 0
	paramB     = 1
	paramTable = 2
)

// signature returns the type of a helper that does not fold.
func (h helper) signature() signature {
	switch h {
	case helperRunes, helperInt, helperHash:
		return signature{params: []valueType{i32}, result: i64}
	case helperHost:
		return signature{params: []valueType{i32}, result: i32}
	case helperParamInt, helperSearch:
		return signature{params: []valueType{i32, i32}, result: i64}
	case helperHas:
		return signature{params: []valueType{i32, i32, i32}, result: i32}
	case helperPick:
		return signature{params: []valueType{i32, i32, i32, i32}, result: i32}
	case helperOverflow:
		return signature{params: []valueType{i64, i64}, result: i32}
	case helperZone:
		return signature{params: []valueType{i64, i32, i32}, result: i64}
	case helperDate:
		return signature{params: []valueType{i64}, result: i64}
	}
	return signature{params: []valueType{i32, i32}, result: i32}
}

// helper returns the index of h's function, which it adds if it is new. Rules call it by callHelper; a helper that
// gets another loop or calls another one needs its line in worstCost changed.
func (g *generator) helper(h helper) uint32 {
	if i, ok := g.helpers[h]; ok {
		return i
	}
	plain, folds := h.unfolded()
	f := &function{signature: plain.signature()}
	i := uint32(len(g.module.functions))
	g.module.functions = append(g.module.functions, f)
	g.helpers[h] = i
	inner := func(other helper) uint32 { return g.helper(other.foldedIf(folds)) }
	c := &f.body
	switch plain {
	case helperSame:
		if folds {
			foldSame(f)
		} else {
			same(f)
		}
	case helperEqual:
		afterLengths(f, opI32Eq, inner(helperSame), false, folds)
	case helperPrefix, helperSuffix:
		afterLengths(f, opI32GeU, inner(helperSame), plain == helperSuffix, folds)
	case helperContains:
		scanFirst(f, inner(helperScan), func() {
			c.get(paramA, paramB)
			c.index(opCall, inner(helperLinear))
		})
	case helperHas:
		scanFirst(f, inner(helperScan), func() {
			c.get(paramA, paramTable)
			c.index(opCall, inner(helperSearch))
			c.op(opI32Wrap)
		})
	case helperScan, helperFind:
		scan(f, inner(helperSame), folds, plain == helperFind)
	case helperLinear:
		linearSearch(f, folds)
	case helperSearch:
		searching(f)
	case helperParamBool:
		paramBool(f, inner(helperFind))
	case helperParamText:
		paramText(f, inner(helperFind))
	case helperParamInt:
		paramInt(f, inner(helperFind))
	case helperMatches:
		matching(f, folds)
	case helperVersion:
		versionOrder(f)
	case helperInt:
		parseInt(f)
	case helperHash:
		hashing(f)
	case helperRunes:
		runes(f)
	case helperOverflow:
		overflows(f)
	case helperZone:
		zoneOffset(f)
	case helperDate:
		civil(f)
	case helperQuery:
		queryHelper(f, inner(helperSame))
	case helperHost:
		hostHelper(f)
	case helperPick:
		picking(f, inner(helperHolds))
	case helperHolds:
		holding(f, inner(helperMatches))
	case helperListed:
		listedHelper(f, inner(helperSame))
	}
	return i
}

// get and the functions below append the instructions of helpers.
func (c *code) get(locals ...uint32) {
	for _, l := range locals {
		c.index(opLocalGet, l)
	}
}

// length pushes the length of the string in a local, which may be folded.
func (c *code) length(local uint32, fold bool) {
	c.get(local)
	c.i32(16)
	c.op(opI32ShrU)
	if fold {
		c.i32(foldBit>>16 - 1)
		c.op(opI32And)
	}
}

// offset pushes where the string in a local begins, from visitAddress.
func (c *code) offset(local uint32) {
	c.get(local)
	c.i32(0xffff)
	c.op(opI32And)
}

// advance adds n to a local.
func (c *code) advance(local uint32, n int32) {
	c.get(local)
	c.i32(n)
	c.op(opI32Add)
	c.index(opLocalSet, local)
}

// answer returns n from an i32 function if the condition on the stack holds.
func (c *code) answer(n int32) {
	c.open(opIf, none)
	c.i32(n)
	c.op(opReturn, opEnd)
}

// at reads at the address in a local, offset bytes on.
func (c *code) at(load opcode, local uint32, offset uint32) {
	c.get(local)
	c.load(load, visitAddress+offset)
}

// same compares eight bytes at a time, then the rest by 4, 2 and 1.
func same(f *function) {
	n := f.local(i32)
	c := &f.body
	c.length(paramB, false)
	c.index(opLocalSet, n)
	for _, p := range []uint32{paramA, paramB} {
		c.offset(p)
		c.index(opLocalSet, p)
	}
	c.open(opBlock, none)
	c.open(opLoop, none)
	c.get(n)
	c.i32(8)
	c.op(opI32LtU)
	c.index(opBrIf, 1)
	c.at(opI64Load, paramA, 0)
	c.at(opI64Load, paramB, 0)
	c.op(opI64Ne)
	c.answer(0)
	c.advance(paramA, 8)
	c.advance(paramB, 8)
	c.advance(n, -8)
	c.index(opBr, 0)
	c.op(opEnd, opEnd)
	for _, part := range []struct {
		size int32
		load opcode
	}{{4, opI32Load}, {2, opI32Load16}, {1, opI32Load8}} {
		c.get(n)
		c.i32(part.size)
		c.op(opI32And)
		c.open(opIf, none)
		c.at(part.load, paramA, 0)
		c.at(part.load, paramB, 0)
		c.op(opI32Ne)
		c.answer(0)
		if part.size > 1 {
			c.advance(paramA, part.size)
			c.advance(paramB, part.size)
		}
		c.op(opEnd)
	}
	c.i32(1)
}

// afterLengths compares the lengths and, if that holds, the beginning or end
// of a with b.
func afterLengths(f *function, lengths opcode, same uint32, end, fold bool) {
	c := &f.body
	c.length(paramA, fold)
	c.length(paramB, fold)
	c.op(lengths)
	c.open(opIf, i32)
	c.get(paramA)
	if end {
		c.length(paramA, fold)
		c.op(opI32Add)
		c.length(paramB, fold)
		c.op(opI32Sub)
	}
	c.get(paramB)
	c.index(opCall, same)
	c.op(opElse)
	c.i32(0)
	c.op(opEnd)
}

// every and top are 0x01 and 0x80 in each byte of a word.
const (
	every = 0x0101010101010101
	top   = -0x7f7f7f7f7f7f7f80 // 0x8080808080808080
)

// scan searches a for the first byte of b, eight bytes at a time, and compares where
// it occurs. (x - every) & ^x & top marks the zero bytes of x, the lowest mark being
// exact; x is a's bytes xor b's first byte in each. It may read seven bytes after a,
// which are in memory, but ignores them. With behind set it returns the offset after b
// instead of 1, and never gives up.
func scan(f *function, same uint32, fold, behind bool) {
	p, last := f.local(i32), f.local(i32)
	pattern, x := f.local(i64), f.local(i64)
	c := &f.body
	folder := newFolder(f, fold)
	c.length(paramB, fold)
	c.op(opI32Eqz)
	c.answer(1)
	c.length(paramA, fold)
	c.length(paramB, fold)
	c.op(opI32LtU)
	c.answer(0)
	// last = the last place where b could begin
	c.offset(paramA)
	c.index(opLocalTee, p)
	c.length(paramA, fold)
	c.op(opI32Add)
	c.length(paramB, fold)
	c.op(opI32Sub)
	c.index(opLocalSet, last)
	c.offset(paramB)
	c.load(opI64Load8, visitAddress)
	folder.fold(paramB)
	c.i64(every)
	c.op(opI64Mul)
	c.index(opLocalSet, pattern)

	c.open(opLoop, none)
	c.get(p, last)
	c.op(opI32GtU)
	c.answer(0)
	c.at(opI64Load, p, 0)
	folder.fold(paramA)
	c.get(pattern)
	c.op(opI64Xor)
	c.index(opLocalTee, x)
	c.i64(every)
	c.op(opI64Sub)
	c.get(x)
	c.i64(-1)
	c.op(opI64Xor, opI64And)
	c.i64(top)
	c.op(opI64And)
	c.index(opLocalTee, x)
	c.op(opI64Eqz)
	c.open(opIf, none)
	c.advance(p, 8)
	c.index(opBr, 1)
	c.op(opEnd)
	c.get(p, x)
	c.op(opI64Ctz, opI32Wrap)
	c.i32(3)
	c.op(opI32ShrU, opI32Add)
	c.index(opLocalTee, p)
	c.get(last)
	c.op(opI32GtU)
	c.answer(0)
	c.get(p)
	folder.keep(paramA)
	c.get(paramB)
	c.index(opCall, same)
	if behind {
		c.open(opIf, none)
		c.get(p)
		c.length(paramB, fold)
		c.op(opI32Add, opReturn, opEnd)
	} else {
		c.answer(1)
		falseStarts := f.local(i32)
		c.advance(falseStarts, 1)
		c.get(falseStarts)
		c.i32(maxFalseStarts)
		c.op(opI32Eq)
		c.answer(gaveUp)
	}
	c.advance(p, 1)
	c.index(opBr, 0)
	c.op(opEnd)
	c.i32(0)
}
