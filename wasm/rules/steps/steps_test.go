package steps_test

import (
	"fmt"
	"math/rand/v2"
	"regexp/syntax"
	"testing"

	"suodi/wasm/rules/steps"
)

func expression(random *rand.Rand, depth int) string {
	if depth == 0 {
		return []string{"a", "tea", "[a-z]", ".", `\pL`, "^", `\b`}[random.IntN(7)]
	}
	x, y := expression(random, depth-1), expression(random, depth-1)
	least := random.IntN(4)
	return []string{
		x + y, x + "|" + y, "(" + x + ")", "(" + x + ")*", "(" + x + ")+" + y, "(" + x + ")?",
		fmt.Sprintf("(%s){%d,}", x, least), fmt.Sprintf("(%s){%d,%d}", x, least, least+random.IntN(3)),
	}[random.IntN(8)]
}

func TestStepsAreThoseOfTheProgram(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		text := expression(random, random.IntN(4))
		tree, err := syntax.Parse(text, syntax.Perl)
		if err != nil {
			t.Fatal(err)
		}
		program, err := syntax.Compile(tree.Simplify())
		if err != nil {
			t.Fatal(err)
		}
		const failAndMatch = 2
		got, want := steps.Of(tree), len(program.Inst)-failAndMatch
		if 2*got < want || got > 2*want || steps.Weighted(tree) < got {
			t.Errorf("%s: %d steps, weighted %d; the program has %d", text, got, steps.Weighted(tree), want)
		}
	}
}
