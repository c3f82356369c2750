package rules

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"suodi/wasm/abi"
	"suodi/wasm/meter"
)

// The rules' own code has no loops, so what a visit can cost follows from the helpers that they call and the lengths
// of the texts that these read. The meter says what a round of each loop costs; worstCost knows how many there can be.

// extent says how long a text can be.
type extent struct {
	// most is its greatest length in bytes.
	most int64
	// fact names the string of the visit that it is part of; "" for none. Those share one buffer, so that only one of
	// them can be as long as most.
	fact string
}

// helperCall is a place where the rules call a helper.
type helperCall struct {
	helper helper
	rule   int    // from 1
	text   extent // the first operand
	other  int64  // the greatest length of the second, or of the texts in a table
	probes int64  // of helperListed: how many slots it looks at
	// beginning is what a fact must begin with for a pattern to read on; "": it always does.
	beginning string
}

// callHelper appends the call of a helper, whose operands are on the stack.
func (g *generator) callHelper(c *code, call helperCall) {
	call.rule = g.ruleNumber
	g.calls = append(g.calls, call)
	c.index(opCall, g.helper(call.helper))
}

// cost is fuel as a function of a text's length.
type cost struct{ fixed, perByte int64 }

func (c cost) plus(other cost) cost { return cost{c.fixed + other.fixed, c.perByte + other.perByte} }

// fixed is a cost that does not depend on the text.
func fixed(fuel int64) cost { return cost{fixed: fuel} }

// forEvery is the cost of something that happens once, and again for every few bytes of the text.
func forEvery(bytes, fuel int64) cost { return cost{fixed: fuel, perByte: (fuel + bytes - 1) / bytes} }

// prices has what the meter charges for each helper of a module.
type prices map[helper]meter.Cost

// worstCost returns the most that a call can cost, with the calls that the helper makes itself.
func (p prices) worstCost(call helperCall) cost {
	own := p[call.helper]
	plain, folds := call.helper.unfolded()
	// inner is the cost of calling another helper with the same operands.
	inner := func(h helper) cost {
		next := call
		next.helper = h.foldedIf(folds)
		return p.worstCost(next)
	}
	total := fixed(own.Once)
	switch plain {
	case helperSame:
		return total.plus(fixed(own.Loops[0] * (min(call.text.most, call.other)/8 + 2)))
	case helperEqual, helperPrefix, helperSuffix:
		return total.plus(inner(helperSame))
	case helperScan:
		starts := fixed((maxFalseStarts + 1) * (own.Loops[0] + inner(helperSame).fixed))
		return total.plus(forEvery(8, own.Loops[0])).plus(fixed(own.Loops[0])).plus(starts)
	case helperLinear:
		suffix := fixed(own.Loops[0] * (2*min(call.text.most, call.other) + 2))
		return total.plus(suffix).plus(forEvery(1, 2*own.Loops[1]+own.Loops[2]))
	case helperContains:
		return total.plus(inner(helperScan)).plus(inner(helperLinear))
	case helperHas:
		return total.plus(inner(helperScan)).plus(inner(helperSearch))
	case helperSearch:
		return total.plus(forEvery(searchStride, own.Loops[0])).plus(fixed(searchStride * own.Loops[1]))
	case helperMatches, helperRunes, helperHash:
		return total.plus(forEvery(1, own.Loops[0]))
	case helperHost:
		return total.plus(forEvery(1, max(own.Loops[0], own.Loops[1]))).plus(fixed(own.Loops[1]))
	case helperQuery: // Only pairs that are as long as the name are compared with it.
		return total.plus(forEvery(1, own.Loops[0]+own.Loops[1])).plus(forEvery(call.other, inner(helperSame).fixed))
	case helperListed:
		probes := fixed(call.probes * (own.Loops[1] + inner(helperSame).fixed))
		return total.plus(forEvery(8, own.Loops[0])).plus(fixed(own.Loops[0])).plus(probes)
	case helperFind: // It compares at quotation marks, of which a parameter has at most four.
		starts := 4 * MaxParams * (own.Loops[0] + inner(helperSame).fixed)
		return total.plus(forEvery(8, own.Loops[0])).plus(fixed(own.Loops[0] + starts))
	case helperParamBool:
		return total.plus(inner(helperFind))
	case helperParamText, helperParamInt:
		return total.plus(inner(helperFind)).plus(forEvery(1, own.Loops[0]))
	}
	// The others read a short text, or halve a table.
	for _, round := range own.Loops {
		total.fixed += round * shortRounds
	}
	return total
}

// shortRounds is more than any loop runs over a version, a number or the changes of a time zone.
const shortRounds = 2 * (maxVersion + 1)

// stretch is a string of the visit, if it has a beginning.
type stretch struct{ fact, beginning string }

// worstPass returns the most that helpers can cost while the filter tries its rules up to one.
func (p prices) worstPass(calls []helperCall, lastRule int) int64 {
	var sum int64
	perByte := map[stretch]int64{}
	for _, call := range calls {
		if call.rule > lastRule {
			break
		}
		c := p.worstCost(call)
		if call.text.fact == "" {
			sum += c.fixed + c.perByte*call.text.most
			continue
		}
		sum += c.fixed + c.perByte*int64(len(call.beginning))
		perByte[stretch{call.text.fact, call.beginning}] += c.perByte
	}
	return sum + dearestByte(perByte)*maxFact
}

// dearestByte returns the most that one byte of the visit's strings can cost. It belongs to one string, which has some
// of the beginnings only if each of them begins the next.
func dearestByte(perByte map[stretch]int64) (dearest int64) {
	sorted := slices.SortedFunc(maps.Keys(perByte), func(a, b stretch) int {
		return strings.Compare(a.fact+"\x00"+a.beginning, b.fact+"\x00"+b.beginning)
	})
	var nested []stretch
	var sum int64
	for _, s := range sorted {
		for len(nested) > 0 {
			last := nested[len(nested)-1]
			if last.fact == s.fact && strings.HasPrefix(s.beginning, last.beginning) {
				break
			}
			sum -= perByte[last]
			nested = nested[:len(nested)-1]
		}
		nested = append(nested, s)
		sum += perByte[s]
		dearest = max(dearest, sum)
	}
	return dearest
}

// worstCase works out the fuel of a rule set.
type worstCase struct {
	prices prices
	calls  []helperCall
	counts []abi.Counted
	index  *index
	// own is what a call costs without the helpers.
	own int64
}

func (g *generator) worstCase() (*worstCase, error) {
	costs, err := meter.Costs(g.module.encode())
	if err != nil {
		return nil, fmt.Errorf("compile: %w", err)
	}
	w := &worstCase{prices: prices{}, calls: g.calls, counts: g.counts, index: g.index}
	isHelper := map[uint32]bool{}
	for h, index := range g.helpers {
		w.prices[h] = costs[index]
		isHelper[index] = true
	}
	for index, c := range costs {
		if !isHelper[uint32(index)] {
			w.own += c.Once
		}
	}
	return w, nil
}

// upTo returns the most that a visit can cost until a rule has been tried. Each rule that has it counted makes the
// host call the filter anew.
func (w *worstCase) upTo(lastRule int) int64 {
	always := w.own + w.prices.worstPick(w.index, lastRule)
	sum := always + w.prices.worstPass(w.calls, lastRule)
	for _, count := range w.counts {
		if count.Rule <= lastRule {
			sum += always + w.prices.worstPass(w.calls, count.Rule)
		}
	}
	return sum
}

// excess returns the error about the first rule with which the rules may need more than they can get; nil if none.
func (w *worstCase) excess(rs *RuleSet) *Error {
	at := sort.Search(len(rs.Rules), func(i int) bool { return w.upTo(i+1) > meter.MaxClaim })
	if at == len(rs.Rules) {
		return nil
	}
	when := rs.Rules[at].when
	return rs.source.errorAt(place{when.Line, when.Column},
		"from this rule on, a long request can use more fuel than a rule set gets (%d million units of %d million), and the filter then fails; begin patterns with ^ and a text of their own, or move rules into another rule set",
		(w.upTo(len(rs.Rules))+999_999)/1_000_000, meter.MaxClaim/1_000_000)
}
