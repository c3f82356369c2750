package rules

import (
	"maps"
	"slices"
	"strconv"
)

// Internals for the differential test: the environment, in which cel-go evaluates, and
// the list of facts.
var (
	NewEnvironment = newEnvironment
	FactNames      = factNames
)

// Hints returns the names for which the compiler says what to write instead, and what it says.
func Hints() map[string]string {
	hints := maps.Clone(instead)
	for name, same := range synonyms {
		hints[name] = instead[same]
	}
	return hints
}

// AskedKinds returns the kinds of the facts that are asked for, by their names.
func AskedKinds() map[string]string {
	kinds := map[string]string{}
	for _, f := range askedFacts {
		kinds[f.name] = f.kind.String()
	}
	return kinds
}

// LiteralFor returns a literal that an asked fact may equal, other than its usual value.
func LiteralFor(name string) string {
	f := factNamed(name)
	switch {
	case f.kind == boolean:
		return "true"
	case f.kind == integer && f.numbers.says != "":
		return strconv.FormatInt(f.numbers.high, 10)
	case f.kind == integer:
		return "5000000000"
	}
	isUnusual := func(word string) bool { return word != f.asked().Usual }
	if i := slices.IndexFunc(f.words, isUnusual); i >= 0 {
		return strconv.Quote(f.words[i])
	}
	return `"example"`
}

// VisitFields returns the fields that a test's visit may have.
func VisitFields() []string { return slices.Collect(maps.Keys(new(reader).visitFields(&Case{}))) }

// Pattern is a compiled pattern, matched in Go as in a module.
type Pattern struct{ p *pattern }

func NewPattern(expression string) (*Pattern, error) {
	work := maxWork
	p, err := compilePattern(expression, &work)
	return &Pattern{p}, err
}

func (p *Pattern) Size() int { return len(p.p.table) }

func (p *Pattern) Match(text string) bool { return p.p.matches(text) }

// FunctionNames are the functions that have names.
func FunctionNames() []string { return callable[slices.Index(callable, "intersects"):] }
