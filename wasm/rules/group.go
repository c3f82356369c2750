package rules

import (
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"

	"suodi/wasm/abi"
)

// A URL may have groups of the patterns in its rule's condition, by their numbers or names. The module only says
// whether a pattern matches; the host finds the groups, for the one rule that decides.

const maxGroup = 9

var groupNumber = regexp.MustCompile(`^[1-9]$`)

// noteMatched keeps a pattern of the current condition for the groups in the rule's URL.
func (g *generator) noteMatched(p abi.Pattern) {
	if p.Of == decodedPath.of && p.Decoded && g.mergesSlashes {
		p.Of = abi.AskMergedPath
	}
	if !slices.Contains(g.matched, p) {
		g.matched = append(g.matched, p)
	}
}

// groupNames returns the names of a pattern's groups by their numbers, from 1; most are empty.
func groupNames(p abi.Pattern) []string {
	tree, err := syntax.Parse(p.Matches, syntax.Perl)
	if err != nil {
		return nil
	}
	return tree.CapNames()
}

// group returns the placeholder for a group of the pattern in the condition that has it.
func (g *generator) group(number int) (string, error) {
	having := slices.DeleteFunc(
		slices.Clone(g.matched),
		func(p abi.Pattern) bool { return len(groupNames(p)) <= number },
	)
	// Version 0.3 took no groups from the query, so they make none of its rule sets ambiguous.
	others := slices.DeleteFunc(slices.Clone(having), func(p abi.Pattern) bool { return p.Of == abi.OfQuery })
	if len(others) > 0 {
		having = others
	}
	if len(having) > 1 { // Which of them matches a visit is not known here.
		return "", fmt.Errorf("several patterns in the condition have the group {%d}; write one rule for each, or (?:…) for groups that the URL does not need", number)
	}
	if len(having) == 0 {
		return "", fmt.Errorf(
			"{%d} is a group of a pattern in the condition, as in visit.path.matches(\"^/docs/(.*)\"); the condition has no such group",
			number,
		)
	}
	return g.groupOf(having[0], number)
}

// namedGroup returns the placeholder for a group with a name, if a pattern in the condition has one.
func (g *generator) namedGroup(name string) (placeholder string, isGroup bool, err error) {
	having := slices.DeleteFunc(slices.Clone(g.matched), func(p abi.Pattern) bool {
		return name == "" || !slices.Contains(groupNames(p), name)
	})
	if len(having) == 0 {
		return "", false, nil
	}
	if len(having) > 1 {
		return "", true, fmt.Errorf("several patterns in the condition have the group {%s}; give each its own name", name)
	}
	number := slices.Index(groupNames(having[0]), name)
	if number > maxGroup {
		return "", true, fmt.Errorf("{%s} comes after %d other groups; write (?:…) for those that the URL does not need", name, maxGroup)
	}
	g.isRecent = true
	placeholder, err = g.groupOf(having[0], number)
	return placeholder, true, err
}

// groupOf returns the placeholder for a group of a pattern, which it adds to the manifest's unless that has it.
func (g *generator) groupOf(p abi.Pattern, number int) (string, error) {
	at := slices.Index(g.patterns, p)
	if at >= 0 {
		return fmt.Sprintf("group.%d.%d", at, number), nil
	}
	if limit := abi.PatternLimit(g.paths); len(g.patterns) == limit {
		return "", fmt.Errorf("{%d} is a group of pattern number %d; the URLs of one rule set can use groups from %d patterns, so put this rule in another one",
			number, limit+1, limit)
	}
	if err := p.Check(); err != nil {
		return "", err
	}
	g.patterns = append(g.patterns, p)
	return g.groupOf(p, number)
}
