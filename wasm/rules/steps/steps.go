// Package steps measures regular expressions before they are compiled. Parsing one takes time and memory by its length,
// but compiling it by its repetitions: 4 KB can stand for a program of 300,000 steps. It must know nothing of rules.
package steps

import "regexp/syntax"

// Of returns about how many steps the program of an expression has.
func Of(e *syntax.Regexp) int { return measure(e, func([]rune) int { return 1 }) }

// rangesPerStep is how many ends of ranges take as much memory as a step.
const rangesPerStep = 16

// Weighted is Of for package regexp, which may copy the ranges of a class for each step that reads it.
func Weighted(e *syntax.Regexp) int {
	return measure(e, func(ranges []rune) int { return 1 + len(ranges)/rangesPerStep })
}

// measure cannot overflow, because the parser refuses repetitions that multiply to more than 1,000.
func measure(e *syntax.Regexp, ofClass func(ranges []rune) int) int {
	inner := 0
	for _, part := range e.Sub {
		inner += measure(part, ofClass)
	}
	switch e.Op {
	case syntax.OpLiteral:
		return len(e.Rune)
	case syntax.OpCharClass:
		return ofClass(e.Rune)
	case syntax.OpConcat:
		return inner
	case syntax.OpAlternate:
		return inner + len(e.Sub) - 1
	case syntax.OpCapture:
		return inner + 2
	case syntax.OpRepeat:
		if e.Max < 0 {
			return inner*max(e.Min, 1) + 1
		}
		return max(inner*e.Max+e.Max-e.Min, 1)
	default:
		return inner + 1
	}
}
