package patterns

import (
	"regexp/syntax"
	"strings"
	"unicode"
)

// maxOverlapWork is how many steps all comparisons of one file's expressions may take. From then on, rules whose
// beginnings agree are taken to overlap, which never lets one apply where it should not.
const maxOverlapWork = 20_000_000

// Reach is a rule as far as it takes to tell which others it may share an address with.
type Reach struct {
	rule      *Rule
	beginning string
	// paths are the only ones that it applies to; none: there are many.
	paths []string
}

// Reach returns the reach of a rule, which must not change afterwards.
func (r *Rule) Reach() Reach {
	reach := Reach{rule: r, beginning: r.beginning()}
	for _, t := range r.tests {
		var exact Exact
		if t.subject != path || t.isNegated || !exact.setPath(t.expression) {
			continue
		}
		reach.paths = []string{exact.Path}
		if exact.AnySlash {
			reach.paths = append(reach.paths, exact.Path+"/")
		}
	}
	return reach
}

// MayOverlap reports whether some path may be one that two rules both apply to.
func (b *Budget) MayOverlap(one, other Reach) bool {
	if !b.pair(1) {
		return true
	}
	if !strings.HasPrefix(one.beginning, other.beginning) && !strings.HasPrefix(other.beginning, one.beginning) {
		return false
	}
	if one.paths == nil {
		one, other = other, one
	}
	for _, t := range other.rule.tests {
		if holds, isDecided := b.decide(one, t); isDecided && !holds {
			return false
		}
		if one.paths == nil && !b.mayMeet(one.rule, t) {
			return false
		}
	}
	return true
}

// decide reports whether a test holds wherever a rule applies, or nowhere, if that is easily seen.
func (b *Budget) decide(reach Reach, t test) (holds, isDecided bool) {
	if t.subject == host { // It has been settled.
		return true, true
	}
	for _, own := range reach.rule.tests {
		if own.subject == t.subject && own.expression == t.expression {
			return own.isNegated == t.isNegated, true
		}
	}
	if t.subject != path {
		return false, false
	}
	if reach.paths == nil {
		return !t.isNegated, matchesAllBelow(t.expression, reach)
	}
	compiled, err := b.compile(t.expression)
	if err != nil {
		return false, false
	}
	first, last := compiled.MatchString(reach.paths[0]), compiled.MatchString(reach.paths[len(reach.paths)-1])
	return first != t.isNegated, first == last
}

// matchesAllBelow reports whether an expression is one of the usual ones for every path, or for every path but the
// bare domain's if a rule is not for that.
func matchesAllBelow(expression string, reach Reach) bool {
	_, expression = cutFlags(expression)
	switch strings.TrimSuffix(expression, "$") {
	case ".*", "^.*", "(.*)", "^(.*)", "^/.*", "^/(.*)":
		return true
	case "^/.+", "^/(.+)":
		return len(reach.beginning) > len("/")
	}
	return expression == "^" || expression == "^/" || expression == "^/.?" ||
		expression == "^/." && len(reach.beginning) > len("/")
}

// mayMeet reports whether a test of the path may hold together with each of a rule's.
func (b *Budget) mayMeet(rule *Rule, t test) bool {
	if t.subject != path || t.isNegated {
		return true
	}
	for _, own := range rule.tests {
		if own.subject == path && !own.isNegated && !b.mayBothMatch(own.expression, t.expression) {
			return false
		}
	}
	return true
}

// program returns the program that reads a whole text in which an expression matches; nil if there is none.
func (b *Budget) program(expression string) *syntax.Prog {
	if program, isKnown := b.programs[expression]; isKnown {
		return program
	}
	if _, err := b.compile(expression); err != nil {
		return nil
	}
	tree, err := syntax.Parse("(?s:.*)(?:"+expression+")(?s:.*)", syntax.Perl)
	if err != nil {
		return nil
	}
	if b.programs == nil {
		b.programs = map[string]*syntax.Prog{}
	}
	b.programs[expression], _ = syntax.Compile(tree.Simplify()) // It has been compiled above.
	return b.programs[expression]
}

// meeting is where two programs are after the same text.
type meeting struct {
	at [2]uint32
	// hasRead says that the text is not empty, and hasEnded that one of them has required its end.
	hasRead, hasEnded bool
}

// mayBothMatch reports whether some text may match two expressions. It runs their programs side by side, and takes
// word boundaries to be anywhere.
func (b *Budget) mayBothMatch(one, other string) bool {
	programs := [2]*syntax.Prog{b.program(one), b.program(other)}
	if programs[0] == nil || programs[1] == nil {
		return true
	}
	seen := map[meeting]bool{}
	open := []meeting{{at: [2]uint32{uint32(programs[0].Start), uint32(programs[1].Start)}}}
	for len(open) > 0 {
		here := open[len(open)-1]
		open = open[:len(open)-1]
		if seen[here] {
			continue
		}
		seen[here] = true
		b.compared++
		first, second := &programs[0].Inst[here.at[0]], &programs[1].Inst[here.at[1]]
		if b.compared > maxOverlapWork || first.Op == syntax.InstMatch && second.Op == syntax.InstMatch {
			return true
		}
		open = here.appendNext(open, first, second)
	}
	return false
}

// appendNext appends where the programs may be after one more instruction.
func (m meeting) appendNext(open []meeting, first, second *syntax.Inst) []meeting {
	for side, instruction := range [...]*syntax.Inst{first, second} {
		next := m
		next.at[side] = instruction.Out
		switch instruction.Op {
		case syntax.InstAlt, syntax.InstAltMatch:
			m.at[side] = instruction.Arg
			return append(open, next, m)
		case syntax.InstCapture, syntax.InstNop:
			return append(open, next)
		case syntax.InstEmptyWidth:
			asked := syntax.EmptyOp(instruction.Arg)
			if asked&syntax.EmptyBeginText != 0 && m.hasRead {
				return open
			}
			next.hasEnded = m.hasEnded || asked&syntax.EmptyEndText != 0
			return append(open, next)
		default:
		}
	}
	if m.hasEnded || !readSame(first, second) {
		return open
	}
	return append(open, meeting{at: [2]uint32{first.Out, second.Out}, hasRead: true})
}

// readSame reports whether there is a character that two instructions both read.
func readSame(first, second *syntax.Inst) bool {
	if len(second.Rune) == 1 {
		first, second = second, first
	}
	if len(first.Rune) == 1 {
		own := first.Rune[0]
		for other := unicode.SimpleFold(own); other != own; other = unicode.SimpleFold(other) {
			if first.MatchRune(other) && second.MatchRune(other) {
				return true
			}
		}
		return second.MatchRune(own)
	}
	for i := 0; i < len(first.Rune); i += 2 {
		for j := 0; j < len(second.Rune); j += 2 {
			if first.Rune[i] <= second.Rune[j+1] && second.Rune[j] <= first.Rune[i+1] {
				return true
			}
		}
	}
	return false
}
