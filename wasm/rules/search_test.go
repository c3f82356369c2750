package rules_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"suodi/wasm/abi"
)

// repetitive returns a text of few letters, in which parts nearly match again and again.
func repetitive(random *rand.Rand, longest int) string {
	var text strings.Builder
	unit := []string{"a", "ab", "aab", "Ab", "aba"}[random.IntN(5)]
	for length := 1 + random.IntN(longest); text.Len() < length; {
		if random.IntN(8) == 0 {
			text.WriteByte("abAc"[random.IntN(4)])
		} else {
			text.WriteString(unit)
		}
	}
	return text.String()
}

// Texts on which a scan gives up get the same answer from the searches that follow it.
func TestBudgetContainsAfterFalseStarts(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(5, 6))
	runtime := newRuntime(t)
	same := func(s string) string { return s }
	for when, folds := range map[string][2]func(string) string{
		`visit.path.contains(visit.slug)`:              {same, same},
		`visit.path.lowerAscii().contains(visit.slug)`: {strings.ToLower, same},
		`visit.path.contains(visit.slug.lowerAscii())`: {same, strings.ToLower},
	} {
		_, m := compile(t, oneRule(when))
		g, _ := start(t, runtime, m)
		found := 0
		for range 60_000 {
			text, part := strings.Repeat("aA", 40)+repetitive(random, 150), repetitive(random, 25)
			want := strings.Contains(folds[0](text), folds[1](part))
			got := g.run(t, &abi.Visit{Facts: abi.KnownFacts, Path: []byte(text), Slug: []byte(part)}).
				Action() ==
				abi.Deny
			if got != want {
				t.Fatalf("%s is %t for %q and %q", when, got, text, part)
			}
			if want {
				found++
			}
		}
		if found < 5000 || found > 55_000 {
			t.Errorf("%s: %d were found", when, found)
		}
	}
}

// searchCondition makes a condition of searches in a few texts.
func searchCondition(random *rand.Rand, depth int) string {
	if depth == 0 || random.IntN(6) == 0 {
		text := []string{"visit.slug", "visit.slug", "visit.slug.lowerAscii()", "visit.host"}[random.IntN(4)]
		return fmt.Sprintf("%s.contains(%s)", text, strconv.Quote(repetitive(random, 14)))
	}
	left, right := searchCondition(random, depth-1), searchCondition(random, depth-1)
	return fmt.Sprintf(
		[]string{"(%s || %s)", "(%s || %s)", "(!%s && !%s)", "(%s && %s)", "(!%s || %s)"}[random.IntN(5)],
		left,
		right,
	)
}

// Many searches in one text, however they are joined, agree with cel-go.
func TestBudgetSearchesAgreeWithCEL(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(7, 8))
	r, runtime := newReference(t), newRuntime(t)
	for set := range 150 {
		source := "name: searches\nrules:\n"
		var whens []string
		for i := range 1 + set%30 {
			whens = append(whens, searchCondition(random, 1+random.IntN(4)))
			source += fmt.Sprintf("  - {then: deny, when: '%s && visit.asn == %d'}\n", whens[i], i)
		}
		_, m := compile(t, source)
		g, _ := start(t, runtime, m)
		for i, when := range whens {
			program := r.program(t, when)
			for range 10 {
				v := &abi.Visit{
					Facts: abi.KnownFacts,
					ASN:   uint32(i),
					Slug:  []byte(repetitive(random, 200)),
					Host:  []byte(repetitive(random, 9)),
				}
				want, _ := r.holds(program, v, nil)
				if got := g.run(t, v).Action() == abi.Deny; got != want {
					t.Fatalf("%s is %t for %q and %q", when, got, v.Slug, v.Host)
				}
			}
		}
	}
}
