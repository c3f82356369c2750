package patterns

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"

	"suodi/wasm/rules/steps"
)

const (
	// maxExpression is the longest regular expression, in bytes.
	maxExpression = 4 << 10
	// maxSteps is the size of the largest one's program. Rule sets take no larger one.
	maxSteps = 20_000
	// maxFileSteps is for all that are kept for one file. A step takes up to 200 bytes.
	maxFileSteps = 600_000
)

var errOverBudget = errors.New("comes after more regular expressions than one import can hold; " +
	"import it in a file of its own, or use fewer repetitions")

// Budget bounds the expressions in the sets of one file. Its zero value is unused.
type Budget struct {
	spent    int // steps of programs
	compared int // steps of comparing them
	pairs    int // of rules or locations that have been compared
	compiled map[string]*regexp.Regexp
	programs map[string]*syntax.Prog
}

// maxPairs is how many pairs of rules or locations are compared for one file.
const maxPairs = 50_000_000

// pair charges some pairs, and reports whether the budget has them.
func (b *Budget) pair(count int) bool {
	b.pairs += count
	return b.pairs <= maxPairs
}

// compile is the package's compile for an expression that is kept.
func (b *Budget) compile(expression string) (*regexp.Regexp, error) {
	if compiled, isKnown := b.compiled[expression]; isKnown {
		return compiled, nil
	}
	if b.spent > maxFileSteps {
		return nil, errOverBudget
	}
	size, err := measure(expression)
	if err != nil {
		return nil, err
	}
	b.spent += size
	compiled, err := regexp.Compile(expression)
	if err != nil {
		return nil, err
	}
	if b.compiled == nil {
		b.compiled = map[string]*regexp.Regexp{}
	}
	b.compiled[expression] = compiled
	return compiled, nil
}

// compile compiles an expression, or says why rules cannot use it.
func compile(expression string) (*regexp.Regexp, error) { return new(Budget).compile(expression) }

// measure returns the size of an expression's program, or why rules cannot use it.
func measure(expression string) (size int, err error) {
	if len(expression) > maxExpression {
		return 0, fmt.Errorf("has a regular expression of more than %d bytes; split it", maxExpression)
	}
	tree, err := syntax.Parse(expression, syntax.Perl)
	if wrong, isWrong := errors.AsType[*syntax.Error](err); isWrong {
		return 0, fmt.Errorf("has %.40s in its regular expression, which rules cannot use: they have RE2's syntax, without look-around and back references; write the rule by hand", wrong.Expr)
	}
	if err != nil {
		return 0, err
	}
	size = steps.Weighted(tree)
	if size > maxSteps {
		return 0, fmt.Errorf("has a regular expression of more than %d steps; use fewer repetitions", maxSteps)
	}
	return size, nil
}
