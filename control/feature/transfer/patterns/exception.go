package patterns

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// files says whether the old server had to have a file at the path.
type files int

const (
	anyFile files = iota
	noFile
	someFile
)

// Exception is something that the old server did instead of trying later redirects: a location that serves pages, a
// rewrite within the site, a rule that only stops the others. Its paths stay the origin's.
//
// It does not become a rule of its own. Each redirect that it could keep from applying gets its tests, negated, so no
// redirect can be in force without its exceptions.
type Exception struct {
	Row uint64
	// Doubt says why some of its conditions are not known; nil: all are. It then applies to fewer visits than its tests
	// say.
	Doubt error
	// IsIdle says that its row does nothing else.
	IsIdle bool
	Rule

	// isForStage says that it only stops the rules of its own stage.
	isForStage bool
	reach      Reach
}

// On returns the exception as it applies in a place, unless it does not.
func (e Exception) On(place Place) (placed *Exception, applies bool) {
	e.to = ""
	e.tests = slices.DeleteFunc(slices.Clone(e.tests), func(t test) bool {
		_, err := measure(t.expression)
		e.Doubt = cmp.Or(e.Doubt, err)
		return err != nil
	})
	rule, err := e.Rule.On(place)
	e.Rule = rule
	e.reach = e.Reach()
	return &e, err == nil
}

// doubt notes why a condition is not known, and reports whether the exception may apply at all.
func (e *Exception) doubt(err error) (mayApply bool) {
	e.Doubt = cmp.Or(e.Doubt, err)
	return !errors.Is(err, ErrOnlyHTTP)
}

// HeldBackError refuses a redirect that would take pages which the old server left alone.
type HeldBackError struct {
	// Row is that of the exception.
	Row uint64
	// IsCovered says that the exception has all of the redirect's addresses.
	IsCovered bool
}

func (e HeldBackError) Error() string {
	if e.IsCovered {
		return fmt.Sprintf("never applied: row %d comes first and matches the same path", e.Row)
	}
	return fmt.Sprintf("is held back: row %d keeps it from applying to some pages, which rules cannot tell apart; "+
		"write the rule by hand", e.Row)
}

// Except returns a rule without what exceptions keep from it, as alternatives, and reports whether it has other tests
// now. An exception that leaves nothing of it, or cannot be kept, gives a HeldBackError.
func Except(rule Rule, exceptions []*Exception, budget *Budget) (left []Rule, isNarrowed bool, err error) {
	if len(exceptions) == 0 {
		return []Rule{rule}, false, nil
	}
	reaches := []Reach{rule.Reach()}
	for _, e := range exceptions {
		if !budget.pair(1) {
			return nil, false, errOverBudget
		}
		if reaches, err = e.narrowAll(reaches, budget); err != nil {
			return nil, false, err
		}
	}
	for _, reach := range reaches {
		left = append(left, *reach.rule)
	}
	return left, len(left) > 1 || len(left[0].tests) > len(rule.tests), nil
}

// narrowAll returns the alternatives that are left of some.
func (e *Exception) narrowAll(reaches []Reach, budget *Budget) (left []Reach, err error) {
	for _, reach := range reaches {
		if !e.concerns(reach, budget) {
			left = append(left, reach)
			continue
		}
		pieces, err := e.narrow(reach, budget)
		if err != nil {
			return nil, err
		}
		if !budget.pair(len(pieces) * len(reach.rule.tests)) { // Each piece is a copy of all tests so far.
			return nil, errOverBudget
		}
		left = append(left, reachesOf(pieces)...)
	}
	if len(left) == 0 || len(left) > maxAlternatives {
		return nil, HeldBackError{Row: e.Row, IsCovered: len(left) == 0}
	}
	return left, nil
}

func reachesOf(rules []Rule) []Reach {
	reaches := make([]Reach, len(rules))
	for i := range rules {
		reaches[i] = rules[i].Reach()
	}
	return reaches
}

// concerns reports whether the exception may keep a rule from applying to a visit.
func (e *Exception) concerns(reach Reach, budget *Budget) bool {
	isOtherStage := e.isForStage && reach.rule.Rank.stage != e.Rank.stage
	isOtherFile := e.files == someFile && reach.rule.IfMissing()
	return !isOtherStage && !isOtherFile && budget.MayOverlap(reach, e.reach)
}

// maxRuleTests is how many tests a rule may have with those of its exceptions.
const maxRuleTests = 200

// narrow returns the alternatives that are left of a rule.
func (e *Exception) narrow(reach Reach, budget *Budget) (pieces []Rule, err error) {
	rule := reach.rule
	var open []test
	for _, t := range e.tests {
		holds, isDecided := budget.decide(reach, t)
		switch {
		case !isDecided:
			open = append(open, t)
		case !holds:
			return []Rule{*rule}, nil
		}
	}
	leavesOnlyPages := e.files == noFile && !rule.IfMissing()
	if e.Doubt != nil || leavesOnlyPages || len(rule.tests)+len(open) > maxRuleTests {
		return nil, HeldBackError{Row: e.Row}
	}
	if e.files == someFile {
		return e.spareFiles(rule, open), nil
	}
	for _, t := range open {
		piece := rule.clone()
		t.isNegated = !t.isNegated
		piece.require(t)
		pieces = append(pieces, piece)
	}
	return pieces, nil
}

// spareFiles returns a rule that asks the origin first where some tests hold, and the rule itself for the rest.
func (e *Exception) spareFiles(rule *Rule, open []test) []Rule {
	within := rule.clone()
	within.files = noFile
	within.tests = append(within.tests, open...)
	within.Remarks = append(within.Remarks, e.Remarks...)
	if len(open) == 0 {
		return []Rule{within}
	}
	return []Rule{within, *rule}
}
